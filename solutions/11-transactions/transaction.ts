/** Transactions with snapshot isolation over any keys of a store: the interface that applications use. */

import { type Clock, sleep } from '#message-passing/clock'
import type { Random } from '#message-passing/random'
import { describeType } from '#transactions/describe-type'
import { TransactionAborted, WriteConflict } from '#transactions/errors'
import { readAt } from '#transactions/mvcc'
import { type Lock, Records } from '#transactions/records'
import { type RecoveryContext, resolveLock } from '#transactions/recovery'
import type { Store } from '#transactions/store'
import { commit, type Writes } from '#transactions/two-phase-commit'

/** These limits keep a record, with its versions and decisions, below the service's limit of 1 MiB per value. */
export const LIMITS = { keyBytes: 256, valueBytes: 32_768, writes: 100 } as const

/**
 * The delay before a retry is random. Its upper bound starts at `baseMs` and doubles with each retry, up to `capMs`.
 */
const BACKOFF = { baseMs: 10, capMs: 1_000 }

/** The dependencies and settings of `Transactions`. */
export interface TransactionOptions {
  readonly clock: Clock
  readonly random: Random
  /** How long to wait for another transaction's lock before rolling that transaction back (default: 3,000). */
  readonly lockTimeoutMs?: number
  /** How often `run` tries a transaction (default: 20). */
  readonly attemptsMax?: number
}

/** Throws a `RangeError` if either setting is out of range. */
export function requireRetrySettings(lockTimeoutMs: number, attemptsMax: number): void {
  if (!(Number.isFinite(lockTimeoutMs) && lockTimeoutMs >= 0))
    throw new RangeError(`lockTimeoutMs must be a finite number, 0 or more, got ${lockTimeoutMs}`)
  if (!(Number.isInteger(attemptsMax) && attemptsMax >= 1))
    throw new RangeError(`attemptsMax must be a positive integer, got ${attemptsMax}`)
}

/** Starts transactions on a store. */
export class Transactions {
  readonly #context: RecoveryContext
  readonly #random: Random
  readonly #attemptsMax: number

  constructor(store: Store, { clock, random, lockTimeoutMs = 3_000, attemptsMax = 20 }: TransactionOptions) {
    requireRetrySettings(lockTimeoutMs, attemptsMax)
    this.#context = { records: new Records(store), clock, lockTimeoutMs }
    this.#random = random
    this.#attemptsMax = attemptsMax
  }

  /**
   * Starts a transaction. A transaction holds no locks until you call `commit`, so you can abort it by no longer using
   * it.
   */
  async begin(): Promise<Transaction> {
    return new Transaction(this.#context, await this.#context.records.nextTimestamp())
  }

  /**
   * Calls `work` in a transaction and commits it. Starts over after `TransactionAborted`, so `work` must have no other
   * side effects. Any other error is passed on, including `CommitUnknown`.
   */
  async run<T>(work: (transaction: Transaction) => Promise<T> | T): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        const transaction = await this.begin()
        const result = await work(transaction)
        await transaction.commit()
        return result
      } catch (error) {
        if (!(error instanceof TransactionAborted) || attempt >= this.#attemptsMax) throw error
      }
      const boundMs = Math.min(BACKOFF.capMs, BACKOFF.baseMs * 2 ** (attempt - 1))
      await sleep(this.#context.clock, this.#random.uniform() * boundMs)
    }
  }
}

/** Reads from one snapshot, and buffers its writes until `commit`. */
export class Transaction {
  /** The snapshot's timestamp, and the transaction's ID. */
  readonly startTs: number
  readonly #context: RecoveryContext
  readonly #writes = new Map<string, string | null>()
  #isOpen = true

  constructor(context: RecoveryContext, startTs: number) {
    this.#context = context
    this.startTs = startTs
  }

  /**
   * Returns the value that this transaction wrote to the key. If the transaction has not written the key, returns the
   * value in its snapshot.
   */
  async get(key: string): Promise<string | undefined> {
    this.#requireUsable(key)
    if (this.#writes.has(key)) return this.#writes.get(key) ?? undefined
    for (;;) {
      const { lock, history } = await this.#context.records.read(key)
      // A transaction that began after this snapshot was taken will also commit after it. So that transaction's lock
      // can't affect what the snapshot sees.
      if (lock === null || lock.startTs > this.startTs) return readAt(history, this.startTs)
      await this.resolve(key, lock)
    }
  }

  /** Like `get`, but also writes the value back, so that the commit conflicts with any concurrent write to the key. */
  async getForUpdate(key: string): Promise<string | undefined> {
    const value = await this.get(key)
    if (!this.#writes.has(key)) this.write(key, value ?? null)
    return value
  }

  /** Sets the key when the transaction commits. */
  set(key: string, value: string): void {
    requireString('a value', value, LIMITS.valueBytes)
    this.write(key, value)
  }

  /** Deletes the key when the transaction commits. */
  delete(key: string): void {
    this.write(key, null)
  }

  /** Commits all writes or none. Rejects with `TransactionAborted` or `CommitUnknown`. */
  async commit(): Promise<void> {
    this.#requireOpen()
    this.#isOpen = false
    try {
      await this.commitWrites(this.#writes)
    } catch (error) {
      if (error instanceof WriteConflict) await this.#resolveConflictingLock(error.key).catch(() => {}) // a retry tries again
      throw error
    }
  }

  /**
   * Resolves the lock that caused a conflict, which can mean waiting for the lock's owner. This transaction has already
   * released its own locks, so the wait can't cause a deadlock.
   */
  async #resolveConflictingLock(key: string): Promise<void> {
    const { lock } = await this.#context.records.read(key)
    if (lock !== null) await this.resolve(key, lock)
  }

  /** Resolves once the key no longer has the lock. The client library extends this method and the next two. */
  protected resolve(key: string, lock: Lock): Promise<void> {
    return resolveLock(this.#context, key, lock)
  }

  /** Runs two-phase commit. */
  protected async commitWrites(writes: Writes): Promise<void> {
    await commit(this.#context.records, this.startTs, writes)
  }

  /** Buffers a write. */
  protected write(key: string, value: string | null): void {
    this.#requireUsable(key)
    if (this.#writes.size >= LIMITS.writes && !this.#writes.has(key))
      throw new RangeError(`a transaction can write at most ${LIMITS.writes} keys; split it into smaller ones`)
    this.#writes.set(key, value)
  }

  #requireUsable(key: string): void {
    this.#requireOpen()
    requireString('a key', key, LIMITS.keyBytes)
  }

  #requireOpen(): void {
    if (!this.#isOpen) throw new Error(`commit was already called on transaction ${this.startTs}; begin a new one`)
  }
}

function requireString(what: string, text: string, bytesMax: number): void {
  if (typeof text !== 'string') throw new TypeError(`${what} must be a string, got ${describeType(text)}`)
  const bytes = new TextEncoder().encode(JSON.stringify(text)).length - 2
  if (bytes > bytesMax) throw new RangeError(`${what} must be at most ${bytesMax} bytes in JSON, got ${bytes}`)
}
