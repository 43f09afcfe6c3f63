/** The terms in which the checker reasons about transactions. The names of anomalies are Adya's and Elle's. */
import { formatMs, type Operation } from '#challenges/harness/workload'

/** The write of `txn-list-append`, or that of `txn-rw-register`. */
export type WriteType = 'append' | 'w'

/** One step of a transaction. A read's value is null in a request. */
export type MicroOperation = readonly [type: 'r' | WriteType, key: number, value: unknown]

/** A transaction, with the reads that its client received. */
export interface Transaction {
  /** Its position in the history. */
  readonly index: number
  readonly operation: Operation
  /** Without a successful reply, only the writes. */
  readonly steps: readonly MicroOperation[]
}

/** A write of a value. Values are unique for each key. */
export interface Write {
  readonly transaction: Transaction
  readonly value: unknown
  /** Whether it is the transaction's last write to the key. */
  readonly isLast: boolean
}

/** A read by a committed transaction. */
export interface Read {
  readonly transaction: Transaction
  /** What it returned: the list, or the register's value as a list of one element or none. */
  readonly values: readonly unknown[]
  /** `values` without the transaction's own writes at the end. Undefined if its own write hides a register's value. */
  readonly external: readonly unknown[] | undefined
  /** The transaction's writes to the key before this read. */
  readonly ownWrites: readonly unknown[]
}

/** Everything that the history says about one key. */
export interface KeyHistory {
  readonly key: number
  /** By value. */
  readonly writes: Map<unknown, Write>
  readonly reads: Read[]
}

/**
 * A reason why `from` must precede `to`: `to` overwrote (`ww`) or read (`wr`) what `from` wrote, `from` read a state
 * without the write of `to` (`rw`), or `from` was over before `to` began.
 */
export interface Dependency {
  readonly kind: 'ww' | 'wr' | 'rw' | 'realtime'
  readonly from: Transaction
  readonly to: Transaction
  /** Returns the evidence as a clause, given the names of `from` and `to`. */
  explain(from: string, to: string): string
}

/** Something that a consistency model forbids. */
export interface Anomaly {
  readonly name: string
  readonly text: string
  readonly note?: string
  readonly transactions: readonly Transaction[]
}

/** Names a transaction in a sentence, so that a reader can find it in the report's timeline. */
export function nameOf({ operation }: Transaction): string {
  return `the transaction on ${operation.node} at ${formatMs(operation.startMs)}`
}

/** Groups the reads and writes by key. */
export function keyHistoriesOf(transactions: readonly Transaction[], writeType: WriteType): readonly KeyHistory[] {
  const histories = new Map<number, KeyHistory>()
  for (const transaction of transactions) {
    const own = new Map<number, unknown[]>()
    for (const [type, key, value] of transaction.steps) {
      const history: KeyHistory = histories.get(key) ?? { key, writes: new Map(), reads: [] }
      histories.set(key, history)
      const ownWrites = own.get(key) ?? []
      if (type !== 'r') {
        const previous = history.writes.get(ownWrites.at(-1))
        if (previous !== undefined) history.writes.set(previous.value, { ...previous, isLast: false })
        history.writes.set(value, { transaction, value, isLast: true })
        own.set(key, [...ownWrites, value])
        continue
      }
      const values = value === null ? [] : writeType === 'append' && Array.isArray(value) ? value : [value]
      const external = values.slice(0, values.findLastIndex((each) => !ownWrites.includes(each)) + 1)
      const isHidden = writeType === 'w' && ownWrites.length > 0
      history.reads.push({ transaction, values, external: isHidden ? undefined : external, ownWrites })
    }
  }
  return [...histories.values()]
}
