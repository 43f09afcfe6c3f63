/** Checks a history of transactions against a consistency model, and names the anomaly that it finds. */
import { formatMs, formatValue, type History, type Operation, type Violation } from '#challenges/harness/workload'
import { dependenciesOf, realtimeDependencies } from '#challenges/workloads/txn/dependencies'
import { type Edge, findCycle } from '#challenges/workloads/txn/graph'
import {
  findCorruption,
  findDirtyRead,
  findFutureRead,
  findIncompatibleOrder,
  findInterleavedWrite,
  findInternal,
  findLostUpdate,
  findNothingStored,
  type KeyCheck,
} from '#challenges/workloads/txn/reads'
import {
  type Anomaly,
  type Dependency,
  keyHistoriesOf,
  type MicroOperation,
  type Transaction,
  type WriteType,
} from '#challenges/workloads/txn/transaction'

/** The consistency models. Each forbids all that the earlier ones forbid. */
export const CONSISTENCY_MODELS = [
  'read-uncommitted',
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const

/** The name of a consistency model. */
export type ConsistencyModel = (typeof CONSISTENCY_MODELS)[number]

/** Each check, with the weakest model that needs it. */
const KEY_CHECKS: readonly (readonly [ConsistencyModel, KeyCheck])[] = [
  ['read-uncommitted', findCorruption],
  ['read-uncommitted', findInterleavedWrite],
  ['read-committed', findDirtyRead],
  ['read-committed', findFutureRead],
  ['snapshot-isolation', findInternal],
  ['snapshot-isolation', findLostUpdate],
  ['read-committed', findIncompatibleOrder],
]

/** What each anomaly is commonly called, and the page that teaches how to prevent it. */
const ANOMALIES: Readonly<Record<string, readonly [lesson: string, meaning?: string]>> = {
  'duplicate elements': ['/07-key-value-service/7.2-session'],
  G0: ['/11-transactions/11.3-two-phase-commit', 'dirty write'],
  G1a: ['/11-transactions/11.4-recovery', 'aborted read'],
  G1b: ['/11-transactions/11.3-two-phase-commit', 'intermediate read'],
  G1c: ['/11-transactions/11.3-two-phase-commit', 'circular information flow'],
  'G-single': ['/11-transactions/11.2-mvcc', 'read skew'],
  'G2-item': ['/11-transactions/11.2-mvcc', 'write skew'],
  'G-single-realtime': ['/05-raft/5.7-reads', 'stale read or lost write'],
}
const DEFAULT_LESSON = '/11-transactions/11.3-two-phase-commit'

/** Returns the strongest model in a comma-separated list. Throws a `RangeError` for an unknown name. */
export function consistencyModelOf(list: string): ConsistencyModel {
  const names = list.split(',').map((name) => name.trim())
  const unknown = names.find((name) => !CONSISTENCY_MODELS.some((model) => model === name))
  const strongest = CONSISTENCY_MODELS.findLast((model) => names.includes(model))
  if (unknown === undefined && strongest !== undefined) return strongest
  throw new RangeError(`unknown consistency model ${formatValue(unknown)}: use ${CONSISTENCY_MODELS.join(', ')}`)
}

/** Returns a violation if the history has an anomaly that `model` forbids. */
export function checkTransactions(
  { operations }: History,
  writeType: WriteType,
  model: ConsistencyModel,
): Violation | undefined {
  const malformed = operations.map((each) => checkReply(each, writeType)).find((each) => each !== undefined)
  if (malformed !== undefined) return malformed
  const anomaly = findAnomaly(operations.map(transactionOf), writeType, model)
  if (anomaly === undefined) return undefined
  const [lesson = DEFAULT_LESSON, meaning] = ANOMALIES[anomaly.name] ?? []
  return {
    rule: `transactions are ${model === 'snapshot-isolation' ? 'snapshot-isolated' : model}`,
    seen: `${anomaly.text} (${anomaly.name}${meaning === undefined ? '' : `: ${meaning}`})`,
    operations: [...new Set(anomaly.transactions.map(({ operation }) => operation))],
    lesson,
    note: anomaly.note,
  }
}

function stepsOf(body: Operation['reply']): readonly MicroOperation[] {
  return body?.txn as readonly MicroOperation[] // the workload built the request, and `checkReply` validates the reply
}

function checkReply(operation: Operation, writeType: WriteType): Violation | undefined {
  if (operation.outcome !== 'ok') return undefined
  const [asked, answered] = [stepsOf(operation.request), stepsOf(operation.reply)]
  const matches = ([type, key, value]: MicroOperation, step: MicroOperation | undefined): boolean => {
    if (!Array.isArray(step) || step.length !== 3 || step[0] !== type || step[1] !== key) return false
    return type === 'r' ? writeType === 'w' || step[2] === null || Array.isArray(step[2]) : step[2] === value
  }
  const index = asked.findIndex((step, at) => !matches(step, answered[at]))
  if (index === -1 && answered.length === asked.length) return undefined
  const what =
    index === -1
      ? `${asked.length} steps with ${answered.length}`
      : `${formatValue(asked[index])} with ${formatValue(answered[index])}`
  return {
    rule: `a reply repeats the transaction, with ${writeType === 'w' ? 'a value' : 'a list'} or null in each read`,
    seen: `${operation.node} answered ${what}`,
    operations: [operation],
  }
}

function transactionOf(operation: Operation, index: number): Transaction {
  const steps =
    operation.outcome === 'ok' ? stepsOf(operation.reply) : stepsOf(operation.request).filter(([type]) => type !== 'r')
  return { index, operation, steps }
}

function findAnomaly(
  transactions: readonly Transaction[],
  writeType: WriteType,
  model: ConsistencyModel,
): Anomaly | undefined {
  const includes = (weaker: ConsistencyModel): boolean =>
    CONSISTENCY_MODELS.indexOf(weaker) <= CONSISTENCY_MODELS.indexOf(model)
  const keys = keyHistoriesOf(transactions, writeType)
  for (const [weakest, check] of KEY_CHECKS) {
    for (const key of includes(weakest) ? keys : []) {
      const anomaly = check(key, writeType)
      if (anomaly !== undefined) return anomaly
    }
  }
  const dependencies = keys.flatMap((key) => dependenciesOf(key, writeType, includes('snapshot-isolation')))
  const cycle =
    forbiddenCycle(dependencies, includes) ??
    (includes('strict-serializable')
      ? forbiddenCycle([...dependencies, ...realtimeDependencies(transactions)], includes)
      : undefined)
  return cycle === undefined ? findNothingStored(keys, writeType) : describeCycle(cycle)
}

/** Looks for the most severe kind of cycle first. */
function forbiddenCycle(
  dependencies: readonly Dependency[],
  includes: (model: ConsistencyModel) => boolean,
): readonly Dependency[] | undefined {
  const edges = dependencies.map((label) => ({ from: label.from.index, to: label.to.index, label }))
  const any = findCycle(edges)
  if (any === undefined) return undefined
  const without = (...kinds: string[]): Edge<Dependency>[] => edges.filter(({ label }) => !kinds.includes(label.kind))
  return (
    findCycle(without('wr', 'rw')) ??
    (includes('read-committed') ? findCycle(without('rw')) : undefined) ??
    (includes('snapshot-isolation')
      ? (findCycle(edges, ({ kind }) => kind === 'rw') ?? findCycle(withoutAdjacentReadWrites(edges)))
      : undefined) ??
    (includes('serializable') ? any : undefined)
  )
}

/**
 * Snapshot isolation allows only cycles with two `rw` edges in a row. This graph has none of those: an `rw` edge leads
 * to an odd copy of its target, which no `rw` edge leaves.
 */
function withoutAdjacentReadWrites(edges: readonly Edge<Dependency>[]): readonly Edge<Dependency>[] {
  return edges.flatMap(({ from, to, label }) =>
    label.kind === 'rw'
      ? [{ from: 2 * from, to: 2 * to + 1, label }]
      : [2 * from, 2 * from + 1].map((copy) => ({ from: copy, to: 2 * to, label })),
  )
}

function describeCycle(found: readonly Dependency[]): Anomaly {
  const cycle: Dependency[] = []
  const first = found.findIndex(({ kind }) => kind !== 'realtime')
  for (const next of [...found.slice(first), ...found.slice(0, first)]) {
    const last = cycle.at(-1)
    if (last?.kind === 'realtime' && next.kind === 'realtime') cycle[cycle.length - 1] = { ...last, to: next.to }
    else cycle.push(next)
  }
  const transactions = [...new Set(cycle.map(({ from }) => from))].sort((left, right) => left.index - right.index)
  const label = (transaction: Transaction): string => `T${transactions.indexOf(transaction) + 1}`
  const names = transactions.map(
    (each) => `${label(each)} (${each.operation.node}, ${formatMs(each.operation.startMs)})`,
  )
  const clauses = cycle.map(({ from, to, explain }) => explain(label(from), label(to)))
  const text = `no order fits ${names.slice(0, -1).join(', ')} and ${names.at(-1)}: ${clauses.join('; ')}`
  return { name: nameOfCycle(cycle.map(({ kind }) => kind)), text, transactions }
}

function nameOfCycle(kinds: readonly Dependency['kind'][]): string {
  const suffix = kinds.includes('realtime') ? '-realtime' : ''
  const count = kinds.filter((kind) => kind === 'rw').length
  if (count === 0) return `${kinds.includes('wr') ? 'G1c' : 'G0'}${suffix}`
  if (count === 1) return `G-single${suffix}`
  const areAdjacent = kinds.some((kind, index) => kind === 'rw' && kinds.at(index - 1) === 'rw')
  return `${areAdjacent ? 'G2-item' : 'G-nonadjacent'}${suffix}`
}
