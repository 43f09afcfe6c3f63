/**
 * Executes client operations as etcd transactions, with optimistic concurrency control: it reads, plans, commits, and
 * starts over if another gateway changed the keys first. A gateway is stateless, so any number of them can run.
 *
 * Operations run in arrival order. Those that arrive while a transaction is in flight are batched into the next one.
 */
import { REQUEST_TIMEOUT_MS } from '#key-value-service/limits/node-limits'
import type { Query, Update } from '#key-value-service/operation'
import type { NotDone, Outcome, OutcomeCallback } from '#key-value-service/service'
import { type Clock, sleep } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import type { Random } from '#message-passing/random'
import { transactionOf } from '#production/etcd/build-txn'
import type { Etcd, Read, Transaction } from '#production/etcd/etcd'
import { userKeyOf } from '#production/etcd/key-layout'
import { etcdKeysToRead, needsOf, rangesOf, rangesOfQuery, readSetFrom, sessionsOf } from '#production/etcd/plan-reads'
import { answerTo, readKeysAndRanges } from '#production/etcd/queries'
import { type Committed, keysOf } from '#production/etcd/read-set'
import { outcomesOf, plan } from '#production/etcd-plan'

/** etcd's limits for one transaction. */
export interface Limits {
  /** The maximum number of comparisons, and of writes: etcd's `--max-txn-ops`. */
  readonly operationsMax: number
  /** The maximum total size of the keys and values. */
  readonly bytesMax: number
}

/**
 * The default limits. `bytesMax` is slightly below etcd's own limit, because etcd also counts the encoding overhead. A
 * 1 MiB value still fits.
 */
export const LIMITS: Limits = { operationsMax: 128, bytesMax: 1_500_000 }

/**
 * This much of a transaction's session records doesn't count towards `bytesMax`. A restore writes in a session, and must
 * be able to write the largest value that a client wrote without one.
 */
const SESSION_ALLOWANCE_BYTES = 256

/** How many times an update is planned before it fails with `not done`. */
const ATTEMPTS_MAX = 50
/**
 * The maximum backoff after a conflict. A gateway retries immediately after its first conflict. After further conflicts
 * it backs off, so that competing gateways can finish.
 */
const BACKOFF_MS_MAX = 64

/** The outcome of an operation that timed out in the queue and was never sent. */
const TOO_LATE: NotDone = { kind: 'not done', reason: 'timed out waiting for earlier requests to etcd' }

/**
 * Stands in for the result of a read when a batch contains only blind writes. Blind writes depend on no stored value,
 * so they need no read and can be planned at any past revision.
 */
const NOTHING_READ: Read = { revision: 1, entries: [] }

/** A gateway's dependencies. The clock and the randomness matter only under contention. */
export interface GatewayOptions {
  readonly etcd: Etcd
  readonly clock: Clock
  readonly random: Random
  readonly wallClockMs: () => number
  readonly limits?: Limits
}

/** A queued operation. A query is represented as an update that changes nothing. */
interface Item {
  readonly update: Update
  /** The query, if this operation lists keys. Such a query must run on its own, outside any batch. */
  readonly listing: Query | undefined
  readonly settle: OutcomeCallback
  /** The operation's deadline. If the operation is still queued at this time, it is never sent. */
  readonly dueMs: number
}

export class Gateway {
  readonly #options: GatewayOptions
  readonly #limits: Limits
  #waiting: Item[] = []
  #isBusy = false

  constructor(options: GatewayOptions) {
    this.#options = options
    this.#limits = options.limits ?? LIMITS
  }

  /** The number of queued operations. */
  get size(): number {
    return this.#waiting.length
  }

  /** Implements `Service.update`. */
  update(update: Update, settle: OutcomeCallback): void {
    this.#add({ update, listing: undefined, settle })
  }

  /** Implements `Service.query`. */
  query(query: Query, settle: OutcomeCallback): void {
    const listing = rangesOfQuery(query).length > 0 ? query : undefined
    const update: Update = { kind: 'transaction', guards: [], steps: [query], otherwise: [] }
    this.#add({ update, listing, settle: (outcome) => settle(onlyAnswer(outcome)) })
  }

  /** Runs a query immediately, bypassing the queue. For callers that have no other operation in flight. */
  read(query: Query, settle: OutcomeCallback): void {
    answerTo(query, this.#options.etcd, this.#options.wallClockMs()).catch(notDone).then(settle)
  }

  #add(item: Omit<Item, 'dueMs'>): void {
    this.#waiting.push({ ...item, dueMs: this.#options.clock.now() + REQUEST_TIMEOUT_MS })
    if (this.#isBusy) return
    this.#isBusy = true
    void Promise.resolve().then(() => this.#run())
  }

  async #run(): Promise<void> {
    for (;;) {
      this.#failExpired()
      const items = this.#next()
      if (items.length === 0) break
      const outcomes = await this.#perform(items).catch((error: unknown) => items.map(() => notDone(error)))
      this.#waiting = this.#waiting.slice(outcomes.length)
      outcomes.forEach((outcome, at) => {
        items[at]?.settle(outcome)
      })
    }
    this.#isBusy = false
  }

  /**
   * Fails the queued operations whose deadline has passed. While etcd is down, requests arrive faster than they fail.
   * Without this cleanup the queue would keep growing, and expired requests would delay new ones.
   */
  #failExpired(): void {
    const nowMs = this.#options.clock.now()
    const inTime = this.#waiting.findIndex(({ dueMs }) => dueMs > nowMs)
    const late = this.#waiting.splice(0, inTime < 0 ? this.#waiting.length : inTime)
    for (const { settle } of late) settle(TOO_LATE)
  }

  /** Returns the next batch: as many leading operations as fit into one transaction. */
  #next(): readonly Item[] {
    let count = 0
    let operations = 0
    for (const { update, listing } of this.#waiting) {
      const isAlone = listing !== undefined || rangesOf(update).length > 0
      operations += isAlone ? Infinity : keysOf(update).length + 2 * sessionsOf(update).length
      if (count > 0 && operations > this.#limits.operationsMax) break
      count += 1
    }
    return this.#waiting.slice(0, count)
  }

  /** Runs a batch. Returns the outcomes of its leading operations, at least one. */
  async #perform(items: readonly Item[]): Promise<readonly Outcome[]> {
    const [first] = items
    if (first?.listing !== undefined) {
      const answer = await answerTo(first.listing, this.#options.etcd, this.#options.wallClockMs())
      return [{ kind: 'transaction', isHeld: true, answers: [answer], revision: 0 }]
    }
    const updates = items.map(({ update }) => update)
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const outcomes = await this.#attempt(updates)
      if (outcomes !== 'plan again') return outcomes
      const { clock, random } = this.#options
      if (attempt > 0) await sleep(clock, random.integer(0, Math.min(BACKOFF_MS_MAX, 2 ** attempt)))
    }
    return [{ kind: 'not done', reason: 'too much contention on these keys; retry' }]
  }

  async #attempt(updates: readonly Update[]): Promise<readonly Outcome[] | 'plan again'> {
    const { etcd, wallClockMs } = this.#options
    const needs = needsOf(updates)
    const places = etcdKeysToRead(needs)
    const isBlind = places.length + needs.ranges.length === 0 && updates.every((update) => keysOf(update).length > 0)
    const read = isBlind ? NOTHING_READ : await readKeysAndRanges(etcd, places, needs.ranges)
    const nowMs = wallClockMs()
    for (let count = updates.length; ; count = Math.ceil(count / 2)) {
      const first = updates.slice(0, count)
      const found = readSetFrom(read, needsOf(first), nowMs)
      const planned = plan(first, found, nowMs)
      const own = first.slice(0, planned.answers.length)
      const transaction = transactionOf(planned, own, found, needs.ranges, read)
      const limitError = this.#limitErrorFor(transaction)
      if (limitError === undefined) return outcomesOf(planned, found.revision, await this.#commit(transaction, read))
      if (count === 1) return [{ kind: 'not done', reason: limitError, isFinal: true }]
    }
  }

  /**
   * Commits a transaction. A transaction without writes is not sent to etcd. Its responses were computed from a read
   * that was already consistent, so there is nothing left for etcd to check.
   */
  async #commit(transaction: Transaction, { revision }: Read): Promise<Committed> {
    const isWriting = transaction.puts.length + transaction.deletes.length > 0
    if (!isWriting) return { kind: 'done', revision }
    return this.#options.etcd
      .commit(transaction)
      .catch((error: unknown) => ({ kind: 'perhaps done', reason: errorMessage(error) }) as const)
  }

  /**
   * Returns an error message if etcd would reject this transaction as too large. A transaction that writes nothing is
   * never sent to etcd, so no limit applies to it.
   */
  #limitErrorFor({ compare, ranges, puts, deletes }: Transaction): string | undefined {
    const { operationsMax, bytesMax } = this.#limits
    if (puts.length + deletes.length === 0) return undefined
    const advice =
      ranges.length > 0
        ? 'every key that it lists or counts is included, so list or count outside the transaction'
        : 'split it'
    const operations = Math.max(compare.length + ranges.length, puts.length + deletes.length)
    if (operations > operationsMax)
      return `the transaction needs ${operations} keys, but etcd allows ${operationsMax}; ${advice}`
    const parts = [
      ...compare.map(({ key }) => key),
      ...ranges.flatMap(({ from, end }) => [from, end]),
      ...puts.flatMap(({ key, value }) => [key, value]),
      ...deletes,
    ]
    const sessionBytes = puts
      .filter(({ key }) => userKeyOf(key) === undefined)
      .reduce((sum, { key, value }) => sum + 2 * key.length + value.length, 0)
    const bytes = parts.reduce((sum, { length }) => sum + length, 0) - Math.min(sessionBytes, SESSION_ALLOWANCE_BYTES)
    return bytes > bytesMax ? `the transaction needs ${bytes} bytes, but etcd allows ${bytesMax}; ${advice}` : undefined
  }
}

function onlyAnswer(outcome: Outcome): Outcome {
  return outcome.kind === 'transaction' ? (outcome.answers[0] ?? outcome) : outcome
}

function notDone(error: unknown): NotDone {
  return { kind: 'not done', reason: errorMessage(error) }
}
