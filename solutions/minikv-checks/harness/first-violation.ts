/** Finds the reply with which a history stops being linearizable, and explains it. */
import { checkLinearizability } from '#key-value-service/checker/check-history'
import type { Operation } from '#key-value-service/checker/history'
import { KEY_MODEL } from '#minikv-checks/harness/model'
import { type Command, showCommand, showReply } from '#minikv-checks/harness/reply'

type Call = Operation<Command, string>

/** The first reply that no order of the commands explains. */
export interface Violation {
  readonly key: string
  readonly command: Command
  /** How many commands, on any key, had their result before this one. */
  readonly earlierResults: number
  readonly seen: string
}

/** Returns undefined if the history is linearizable. */
export function firstViolation(operations: readonly Call[]): Violation | undefined {
  const verdict = checkLinearizability(KEY_MODEL, operations)
  if (verdict.kind === 'linearizable') return undefined
  const calls = operations.filter(({ input }) => input[1] === verdict.part)
  const answered = calls
    .filter(({ output }) => output !== undefined)
    .sort((one, other) => one.answeredAt - other.answeredAt)
  let [least, most] = [0, answered.length - 1]
  while (least < most) {
    const middle = (least + most) >> 1
    if (isLinearizableUntil(calls, answered[middle]?.answeredAt ?? 0)) least = middle + 1
    else most = middle
  }
  const { input = [], output = '', calledAt = 0, answeredAt = 0 } = answered[least] ?? {}
  const previous = answered.findLast((call) => call.answeredAt < calledAt)
  const after = previous === undefined ? '' : `, after ${KEY_MODEL.describe(previous.input, previous.output)}`
  const seen = `${showCommand(input)} returned ${showReply(output)}${after}. No order of the commands explains that.`
  return {
    key: verdict.part,
    command: input,
    earlierResults: operations.filter((call) => call.answeredAt < answeredAt).length,
    seen,
  }
}

/** Whether the replies up to a moment of the history are linearizable. */
export function isLinearizableUntil(calls: readonly Call[], moment: number): boolean {
  const known = calls.flatMap((call): readonly Call[] => {
    if (call.answeredAt <= moment) return [call]
    return call.calledAt > moment || call.input[0] === 'GET'
      ? []
      : [{ ...call, answeredAt: Infinity, output: undefined }]
  })
  return checkLinearizability(KEY_MODEL, known).kind === 'linearizable'
}
