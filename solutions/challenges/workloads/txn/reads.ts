/** The anomalies that the reads of a single key reveal, without a search for cycles. */
import { formatValue } from '#challenges/harness/workload'
import { type Anomaly, type KeyHistory, nameOf, type Read, type WriteType } from '#challenges/workloads/txn/transaction'

/** Looks for one kind of anomaly. */
export type KeyCheck = (history: KeyHistory, writeType: WriteType) => Anomaly | undefined

const STRICTER = 'This check is stricter than Maelstrom, which may accept this history.'

/** Whether `list` begins with `prefix`. */
export function startsWith(list: readonly unknown[], prefix: readonly unknown[]): boolean {
  return prefix.length <= list.length && prefix.every((value, index) => value === list[index])
}

/** Returns the read that returned the longest list. */
export function longestRead({ reads }: KeyHistory): Read | undefined {
  return reads.reduce<Read | undefined>(
    (best, read) => (read.values.length > (best?.values.length ?? -1) ? read : best),
    undefined,
  )
}

/** Formats a state of a key. */
export function formatState(values: readonly unknown[], writeType: WriteType): string {
  if (writeType === 'w' || values.length === 0) return formatValue(values[0] ?? null)
  return formatValue(values)
}

function describe({ transaction, values }: Read, key: number, writeType: WriteType): string {
  return `${nameOf(transaction)} read ${formatState(values, writeType)} from key ${key}`
}

/** Finds a value that no transaction wrote, or that a list contains twice. */
export const findCorruption: KeyCheck = ({ key, reads, writes }, writeType) => {
  for (const read of reads) {
    const seen = new Set<unknown>()
    for (const value of read.values) {
      const writer = writes.get(value)?.transaction
      if (writer !== undefined && !seen.has(value)) {
        seen.add(value)
        continue
      }
      const start = `${describe(read, key, writeType)}, although`
      if (writer === undefined) {
        const text = `${start} no transaction wrote ${formatValue(value)} to that key`
        return {
          name: 'garbage read',
          text,
          transactions: [read.transaction],
          ...(value === 0 && { note: 'A key that does not exist must read as null, not as 0.' }),
        }
      }
      const text = `${start} ${nameOf(writer)} appended ${value} only once`
      return { name: 'duplicate elements', text, transactions: [writer, read.transaction] }
    }
  }
  return undefined
}

/** Finds a read of a value whose transaction was aborted (G1a), or later wrote the key again (G1b). */
export const findDirtyRead: KeyCheck = ({ key, reads, writes }, writeType) => {
  for (const read of reads) {
    const start = (): string => `${describe(read, key, writeType)}, although`
    for (const value of read.values) {
      const writer = writes.get(value)?.transaction
      if (writer?.operation.outcome !== 'failed') continue
      const text = `${start()} ${nameOf(writer)}, which wrote ${value}, was aborted with error ${writer.operation.reply?.code}`
      return { name: 'G1a', text, transactions: [writer, read.transaction] }
    }
    const last = writes.get(read.external?.at(-1))
    if (last === undefined || last.isLast || last.transaction === read.transaction) continue
    const text = `${start()} ${nameOf(last.transaction)} wrote to that key again after ${last.value}`
    return { name: 'G1b', text, transactions: [last.transaction, read.transaction] }
  }
  return undefined
}

/** Finds a read of a value that the same transaction writes later, which is a cycle of one transaction. */
export const findFutureRead: KeyCheck = ({ key, reads, writes }, writeType) => {
  for (const read of reads) {
    const { transaction, values, ownWrites } = read
    const early = values.find((value) => writes.get(value)?.transaction === transaction && !ownWrites.includes(value))
    if (early === undefined) continue
    const text = `${describe(read, key, writeType)} before it wrote ${early} itself`
    return { name: 'internal', text, transactions: [transaction] }
  }
  return undefined
}

/** Finds a read that contradicts the earlier reads and writes of its own transaction. */
export const findInternal: KeyCheck = ({ key, reads }, writeType) => {
  for (const [index, read] of reads.entries()) {
    const { transaction, values, ownWrites, external } = read
    const anomaly = (why: string): Anomaly => ({
      name: 'internal',
      text: `${describe(read, key, writeType)} after it had ${why}`,
      transactions: [transaction],
    })
    const suffix = writeType === 'w' ? ownWrites.slice(-1) : ownWrites
    const isComplete = suffix.length <= values.length && startsWith(values.slice(values.length - suffix.length), suffix)
    if (!isComplete) return anomaly(`written ${suffix.join(' and ')} to that key itself`)
    const before = reads[index - 1]
    if (before?.transaction !== transaction || before.external === undefined || external === undefined) continue
    if (external.length !== before.external.length || !startsWith(external, before.external))
      return anomaly(`read ${formatState(before.values, writeType)} from it`)
  }
  return undefined
}

/** Finds two transactions that read the same state of a key, and then both wrote the key. */
export const findLostUpdate: KeyCheck = ({ key, reads, writes }, writeType) => {
  const writers = new Set([...writes.values()].map(({ transaction }) => transaction))
  const updates = new Map<string, Read>()
  for (const read of reads) {
    if (read.ownWrites.length > 0 || !writers.has(read.transaction)) continue
    const state = JSON.stringify(read.values)
    const other = updates.get(state) ?? read
    updates.set(state, other)
    if (other.transaction === read.transaction) continue
    const text = `${nameOf(other.transaction)} and ${nameOf(read.transaction)} both read ${formatState(read.values, writeType)} from key ${key}, and both then wrote to it`
    return { name: 'lost update', text, transactions: [other.transaction, read.transaction] }
  }
  return undefined
}

/** Finds two states of a list, neither of which can have grown from the other. */
export const findIncompatibleOrder: KeyCheck = (history, writeType) => {
  const longest = longestRead(history)
  if (writeType !== 'append' || longest === undefined) return undefined
  const other = history.reads.find(({ values }) => !startsWith(longest.values, values))
  if (other === undefined) return undefined
  const text = `${describe(other, history.key, writeType)} and ${nameOf(longest.transaction)} read ${formatValue(longest.values)}, and neither list begins with the other`
  return { name: 'incompatible order', text, transactions: [other.transaction, longest.transaction] }
}

/** Finds a write of a register between two writes of another transaction, whose own read proves the order (G0). */
export const findInterleavedWrite: KeyCheck = ({ key, reads, writes }, writeType) => {
  for (const read of writeType === 'w' ? reads : []) {
    const [own, other] = [writes.get(read.ownWrites.at(-1)), writes.get(read.values[0])]
    if (own === undefined || own.isLast || other === undefined || other.transaction === read.transaction) continue
    const { outcome, end } = other.transaction.operation
    if (outcome !== 'ok' || end < read.transaction.operation.start) continue // an old value proves no interleaving
    const text = `${describe(read, key, writeType)} after it wrote ${own.value} and before it wrote that key again, so ${nameOf(other.transaction)} overwrote an uncommitted value`
    return { name: 'G0', text, transactions: [read.transaction, other.transaction], note: STRICTER }
  }
  return undefined
}

/** A store has kept nothing if this many reads came after a write of their key on their node, and none saw any. */
const MISSED_READS_MAX = 20

/** Finds a store that keeps nothing. Models without real time allow any one read to be stale, so they would accept it. */
export function findNothingStored(keys: readonly KeyHistory[], writeType: WriteType): Anomaly | undefined {
  if (keys.some(({ reads }) => reads.some(({ external }) => external?.length))) return undefined
  let missed = 0
  for (const { key, reads, writes } of keys) {
    const committed = [...writes.values()].filter(({ transaction }) => transaction.operation.outcome === 'ok')
    const firstByNode = new Map(committed.reverse().map(({ transaction }) => [transaction.operation.node, transaction]))
    for (const read of reads) {
      const { node, start } = read.transaction.operation
      const writer = firstByNode.get(node)
      if (
        read.external === undefined ||
        writer === undefined ||
        writer.operation.end > start ||
        ++missed < MISSED_READS_MAX
      )
        continue
      const text = `no transaction ever read another one's write: ${describe(read, key, writeType)} after ${nameOf(writer)} had written it`
      return { name: 'nothing stored', text, transactions: [writer, read.transaction], note: STRICTER }
    }
  }
  return undefined
}
