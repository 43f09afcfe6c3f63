/** The direct check of `pipeline.ts`: every short mix of commands and ready replies. */

import { isDeepStrictEqual } from 'node:util'
import type { Command } from '#minikv/command'
import type * as Pipeline from '#minikv/pipeline'
import type { Reply } from '#minikv/reply'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { range, sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { betweenCalls } from '#minikv-checks/contracts/shared-state.node'

type Item = Command | Reply

const INCR: Command = { name: 'INCR', key: 'a' }
const PONG: Reply = { type: 'status', text: 'PONG' }
const ITEMS: readonly Item[] = [INCR, PONG, { name: 'GET', key: 'b' }, { type: 'error', text: 'ERR' }]
/** More than the commands in a chunk of 64 KiB. */
const LONG_PIPELINE = range(1, 10_000).map((number) => (number % 3 === 0 ? PONG : INCR))
const ITEMS_SHOWN_MAX = 4

function replyAt(position: number): Reply {
  return { type: 'status', text: `reply ${position + 1}` }
}

/** Describes what should be a list of items, and may be anything. */
function list(items: unknown): string {
  if (!Array.isArray(items)) return show(items)
  const shown = Array.from(items.slice(0, ITEMS_SHOWN_MAX), (item) =>
    item?.name ? `${item.name} ${item.key}` : (item?.text ?? show(item)),
  )
  const rest = items.length > shown.length ? `, and ${(items.length - shown.length).toLocaleString('en')} more` : ''
  return `[${shown.join(', ')}${rest}]`
}

/** Each connection has its own pipeline in progress, and either may get its replies first. */
async function checkOverlap(
  probe: Probe,
  executePipeline: typeof Pipeline.executePipeline,
  inPlace: Demand,
): Promise<void> {
  const [one, other] = [
    [INCR, PONG],
    [PONG, INCR, INCR],
  ]
  for (const firstMs of [5, 20]) {
    probe.begin(
      'executePipeline',
      `two calls at once, with the items ${list(one)} and ${list(other)}. execute takes ${firstMs} ms for the first, and 10 ms for the second`,
    )
    const start = (name: string, items: readonly Item[], executeMs: number, replies: readonly Reply[]) => {
      const execute = () => probe.sleep(executeMs).then(() => [...replies])
      return probe.watch(
        () =>
          executePipeline(
            items.map((item) => ({ ...item })),
            execute,
          ),
        name,
      )
    }
    const calls = [
      [start('the first call', one, firstMs, [replyAt(0)]), [replyAt(0), PONG]],
      [start('the second call', other, 10, [replyAt(1), replyAt(2)]), [PONG, replyAt(1), replyAt(2)]],
    ] as const
    await probe.outcome(async () => void (await Promise.all(calls.map(([{ done }]) => done))))
    for (const [at, [{ value }, expected]] of calls.entries())
      betweenCalls(inPlace)(
        isDeepStrictEqual(value, expected),
        `resolve the ${at === 0 ? 'first' : 'second'} call to ${list(expected)}`,
      )
  }
}

/** The check of `executePipeline`. */
export const PIPELINE_CONTRACT: Contract = contractsOf<typeof Pipeline>('pipeline.ts')(
  '3b.4',
  async (probe, { executePipeline }, { oneRequest, inPlace, noEmptyRequest, hidesNoBug }) => {
    for (const shared of [...sequences(ITEMS, 1, 3), [], LONG_PIPELINE]) {
      const items = shared.map((item) => ('name' in item ? { ...item } : item))
      const commands = shared.filter((item) => 'name' in item)
      let next = 0
      const expected = shared.map((item) => ('name' in item ? replyAt(next++) : item))
      probe.begin(
        'executePipeline',
        () =>
          `the items ${list(shared)}${commands.length < shared.length ? ' (PONG and ERR are replies already)' : ''}`,
      )
      const requests: Command[][] = []
      const execute = async (request: Command[]) => {
        const copy = [...request]
        const replies = copy.map((_, at) => replyAt(at))
        requests.push(copy)
        probe.note(() => `execute got ${list(copy)}, and answered ${list(replies)}`)
        await probe.sleep(1)
        return [...replies]
      }
      let result: unknown
      const { state } = await probe.outcome(async () => {
        result = await executePipeline(items, execute)
      })
      inPlace(state === 'resolved', () => `resolve to ${list(expected)}`)
      if (commands.length === 0) noEmptyRequest(requests.length === 0, 'answer without calling execute')
      else oneRequest(isDeepStrictEqual(requests, [commands]), () => `call execute once, with ${list(commands)}`)
      inPlace(
        isDeepStrictEqual(result, expected),
        () => `resolve to ${list(expected)}`,
        () => `the result was ${list(result)}`,
      )
    }
    await checkOverlap(probe, executePipeline, inPlace)

    probe.begin('executePipeline', 'the command INCR a, for which execute rejects with a TypeError')
    const bug = new TypeError('a typo in the server')
    const { error } = await probe.outcome(() => executePipeline([{ ...INCR }], () => Promise.reject(bug)))
    hidesNoBug(error === bug, 'reject with that TypeError')

    probe.begin('executePipeline', 'the command INCR a, for which execute takes minutes')
    let calls = 0
    const stalled = probe.stall()
    const executeSlowly = () => {
      oneRequest(
        ++calls === 1,
        'call execute once, however long it takes',
        'it called execute again',
        'The first call may still take effect, so the INCR would count twice.',
      )
      return stalled.then(() => [replyAt(0)])
    }
    const { state, value } = await probe.outcome(() => executePipeline([{ ...INCR }], executeSlowly))
    inPlace(
      state === 'rejected' || isDeepStrictEqual(value, [replyAt(0)]),
      'wait for the reply from execute',
      undefined,
      'The command may still take effect, so a reply that you make up may be false.',
    )
  },
)
