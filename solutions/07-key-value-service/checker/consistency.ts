/**
 * Consistency models, and a check of which ones allow a history.
 *
 * Each model defines which pairs of operations must keep their order, and who must agree on that order. The stronger
 * models require one total order. The weaker models allow a separate order for each client, which contains all writes
 * and that client's reads.
 *
 * The check tries every order, so it suits examples of about eight operations. For the histories of tests, use
 * `checkLinearizability`, which checks only linearizability. All writes must have distinct values, so that each read
 * identifies the write that it saw.
 */
import type { Operation } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'

/** The models, from strongest to weakest. */
export const CONSISTENCY_MODELS = [
  'linearizable',
  'sequential',
  'causal',
  'PRAM',
  'monotonic reads',
  'read your writes',
] as const

/** The name of a model. */
export type ConsistencyModel = (typeof CONSISTENCY_MODELS)[number]

type KeyOperation = Operation<KeyInput, KeyOutput>
/** Whether one operation must precede another. */
type Precedence = (one: KeyOperation, other: KeyOperation) => boolean

/** Whether a service with this consistency model could have produced the history. */
export function allows(model: ConsistencyModel, history: readonly KeyOperation[]): boolean {
  switch (model) {
    case 'linearizable':
      return hasOrder(history, (one, other) => one.answeredAt < other.calledAt)
    case 'sequential':
      return hasOrder(history, isBeforeInClient)
    case 'causal':
      return eachClientHasOrder(history, causalOrder(history))
    case 'PRAM':
      return eachClientHasOrder(history, isBeforeInClient)
    case 'monotonic reads':
      return eachClientHasOrder(history, (one, other) => isBeforeInClient(one, other) && isRead(one) && isRead(other))
    case 'read your writes':
      return eachClientHasOrder(history, (one, other) => isBeforeInClient(one, other) && !isRead(one) && isRead(other))
  }
}

/** Program order: whether the same client called `one` before `other`. */
function isBeforeInClient(one: KeyOperation, other: KeyOperation): boolean {
  return one.client === other.client && one.calledAt < other.calledAt
}

function isRead({ input }: KeyOperation): boolean {
  return input.kind === 'get'
}

function eachClientHasOrder(history: readonly KeyOperation[], precedes: Precedence): boolean {
  const clients = new Set(history.map(({ client }) => client))
  return [...clients].every((client) =>
    hasOrder(
      history.filter((operation) => !isRead(operation) || operation.client === client),
      precedes,
    ),
  )
}

/** Returns the transitive closure of program order and of "a write precedes the reads that saw it". */
function causalOrder(history: readonly KeyOperation[]): Precedence {
  const causes = new Map<KeyOperation, Set<KeyOperation>>(history.map((operation) => [operation, new Set()]))
  const hasRead = (read: KeyOperation, { input }: KeyOperation) =>
    isRead(read) && 'value' in input && input.key === read.input.key && input.value === read.output
  for (let isGrowing = true; isGrowing;) {
    isGrowing = false
    for (const [operation, own] of causes) {
      const before = own.size
      for (const other of history) {
        if (isBeforeInClient(other, operation) || hasRead(operation, other)) own.add(other)
      }
      for (const cause of [...own]) for (const earlier of causes.get(cause) ?? []) own.add(earlier)
      isGrowing ||= own.size > before
    }
  }
  return (one, other) => causes.get(other)?.has(one) ?? false
}

/** Whether the operations can be arranged in a sequence that respects `precedes` and explains every result. */
function hasOrder(
  left: readonly KeyOperation[],
  precedes: Precedence,
  values: ReadonlyMap<string, string | null> = new Map(),
): boolean {
  if (left.every(({ answeredAt }) => answeredAt === Infinity)) return true
  return left.some((next) => {
    if (left.some((other) => other !== next && precedes(other, next))) return false
    const { key } = next.input
    const after = keyModel.step(values.get(key) ?? null, next.input, next.output)
    if (after === undefined) return false
    const rest = left.filter((other) => other !== next)
    return hasOrder(rest, precedes, new Map(values).set(key, after.state))
  })
}
