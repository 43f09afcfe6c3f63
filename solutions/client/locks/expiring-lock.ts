/**
 * The lock that `quorum/client` exports. It differs from the lock of exercise 11.1 in two ways. The store times the
 * lease, so a dead holder's lock becomes free even if no client waits for a whole lease. And a holder is recognized by
 * its token, so any of its leases can renew or release the lock.
 *
 * `solutions/client/README.md` explains the lease, its timer and its sighting.
 */

import type { SetOptions } from '#client/api'
import { lockKey, lockSightingKey, lockTimerKey } from '#client/key-formats'
import { type LeaseClient, LeaseTimer, setWithHeadroom, ttlOf } from '#client/leases/lease-timer'
import { throwIfAborted } from '#client/translate-error'
import { type Clock, sleep } from '#message-passing/clock'
import { within } from '#networking/deadline'
import { parseDocument } from '#transactions/documents'
import { type Lease, type LockState, POLL_MS } from '#transactions/lock'

/** The requests that a lock makes. */
export type LockClient = LeaseClient

/** A lease, and the time at which the write that began it was sent. The lease lasts at least `leaseMs` from then. */
export interface Grant {
  readonly lease: Lease
  readonly sentMs: number
}

/** What the lock's key holds. Release 0.1.0 reads and writes only `leaseMs`. */
interface LockRecord extends LockState {
  /** Whether the key expires when the lease ends. */
  readonly hasTtl?: true
  /** For how long the key outlives the lease. Releases before 0.4.0 don't say. */
  readonly graceMs?: number
  /** The holder's token. Until the first renewal it is absent, and the token is the key's revision. */
  readonly token?: number
}

/** How long a sighting outlives a lease whose key may never expire. A yearly job must still find it. */
const SIGHTING_TTL_MS = 400 * 24 * 3_600_000

/** The maximum number of times that a holder's write starts over because another of its own writes came first. */
const ATTEMPTS_MAX = 100

/** If a request fails, a method rejects, and the lease expires by itself. */
export class ExpiringLock {
  readonly name: string
  readonly #client: LockClient
  readonly #clock: Clock
  readonly #key: string
  readonly #sightingKey: string
  readonly #graceMs: number
  #isTaking = false

  /** For `graceMs` after a lease has ended, its holder can still renew or release a lock that has had no new holder. */
  constructor(client: LockClient, clock: Clock, name: string, graceMs = 0) {
    this.#graceMs = graceMs
    this.name = name
    this.#client = client
    this.#clock = clock
    this.#key = lockKey(name)
    this.#sightingKey = lockSightingKey(name)
  }

  /** Whether `acquire` has sent a write that may have taken the lock. */
  get isTaking(): boolean {
    return this.#isTaking
  }

  /**
   * Returns `undefined` if another client still holds the lock after `waitMs`. The signal doesn't interrupt the write
   * that takes the lock, so that the caller learns of the lease and can release it.
   */
  async acquire(leaseMs: number, waitMs: number, signal?: AbortSignal): Promise<Grant | undefined> {
    const deadlineMs = this.#clock.now() + waitMs
    let seen = { revision: -1, sinceMs: 0 }
    for (;;) {
      const { record, revision } = await this.#read(signal)
      if (revision !== seen.revision) seen = { revision, sinceMs: this.#clock.now() }
      const isLastAttempt = this.#clock.now() >= deadlineMs
      const isFree =
        this.#clock.now() - seen.sinceMs >= record.leaseMs ||
        (!record.hasTtl && (await this.#hasOutlivedLease(record, revision, isLastAttempt, signal)))
      if (isFree) {
        throwIfAborted(signal)
        const sentMs = this.#clock.now()
        this.#isTaking = true
        const token = await this.#write({ leaseMs }, revision, { hadTimer: revision > 0 && !record.hasTtl })
        this.#isTaking = token !== undefined
        if (token !== undefined) return { lease: { token, revision: token, leaseMs }, sentMs }
      }
      if (isLastAttempt) return undefined
      await sleep(this.#clock, POLL_MS, signal).catch(() => throwIfAborted(signal))
    }
  }

  /** Restarts the lease period. Returns `undefined` if the lock has expired, was taken over or was released. */
  async renew({ token, revision, leaseMs }: Lease, signal?: AbortSignal): Promise<Lease | undefined> {
    const options = { hadTimer: this.#graceMs > 0, useHeadroom: true, signal } // the first renewal adds the token
    const write = (ifRevision: number) => this.#write({ leaseMs, token }, ifRevision, options)
    const written = await this.#asHolder(token, revision, write, signal)
    return written === undefined ? undefined : { token, revision: written, leaseMs }
  }

  /** Deletes the lock's key, which a full store allows. Returns false where `renew` returns `undefined`. */
  async release({ token, revision }: Lease, signal?: AbortSignal): Promise<boolean> {
    const remove = async (ifRevision: number) => {
      if (!(await this.#client.delete(this.#key, { ifRevision, signal }))) return undefined
      if (this.#graceMs > 0) await this.#stopTimer(ifRevision, signal).catch(() => {}) // both keys also expire
      return true
    }
    return (await this.#asHolder(token, revision, remove, signal)) ?? false
  }

  /** Makes a conditional write at the holder's latest revision. Returns `undefined` if the holder has lost the lock. */
  async #asHolder<T>(
    token: number,
    knownRevision: number,
    write: (ifRevision: number) => Promise<T | undefined>,
    signal: AbortSignal | undefined,
  ): Promise<T | undefined> {
    let ifRevision = knownRevision
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const result = await write(ifRevision)
      if (result !== undefined) return result
      const { record, revision } = await this.#read(signal)
      if (record.token !== token) return undefined
      ifRevision = revision
    }
    throw new Error(`too many concurrent renewals of lock ${JSON.stringify(this.name)}; renew it from one place`)
  }

  /** Returns whether the timer of a lease has expired. If there is no timer yet, and `mayStart`, starts it. */
  async #hasOutlivedLease(record: LockRecord, revision: number, mayStart: boolean, signal?: AbortSignal) {
    const seen = await this.#client.get(this.#sightingKey, { signal })
    if (seen?.value === String(revision)) return !(await this.#timerOf(revision).isRunning({ signal }))
    const hasChanged = async () => (await this.#read(undefined)).revision !== revision
    if (!mayStart || (Number(seen?.value) > revision && (await hasChanged()))) return false
    // The holder may release the lock before these writes arrive. An abort must not come between them and the check.
    throwIfAborted(signal)
    const { leaseMs, graceMs = SIGHTING_TTL_MS } = record
    await this.#startTimer(revision, leaseMs, graceMs, { ifRevision: seen?.revision ?? 0 })
    if (await hasChanged()) await this.#stopTimer(revision)
    return false
  }

  /** `options.ifRevision` applies to the sighting. */
  async #startTimer(revision: number, leaseMs: number, keepMs: number, options: SetOptions): Promise<void> {
    await this.#timerOf(revision).start(leaseMs, { ...options, ifRevision: 0 })
    const ttlMs = ttlOf(leaseMs + keepMs)
    await setWithHeadroom(this.#client, this.#sightingKey, String(revision), { ...options, ttlMs })
  }

  /** Deletes the timer of a revision that the lock no longer has, and any sighting but that of a later revision. */
  async #stopTimer(revision: number, signal?: AbortSignal): Promise<void> {
    const key = this.#sightingKey
    const [seen] = await Promise.all([this.#client.get(key, { signal }), this.#timerOf(revision).stop({ signal })])
    if (seen !== undefined && Number(seen.value) <= revision)
      await this.#client.delete(key, { ifRevision: seen.revision, signal })
  }

  #timerOf(revision: number): LeaseTimer {
    return new LeaseTimer(this.#client, lockTimerKey(this.name, revision))
  }

  async #read(signal: AbortSignal | undefined): Promise<{ readonly record: LockRecord; readonly revision: number }> {
    const entry = await this.#client.get(this.#key, { signal })
    if (entry === undefined) return { record: { leaseMs: 0 }, revision: 0 }
    return { record: parseDocument<LockRecord>(this.#key, entry.value), revision: entry.revision }
  }

  /** `hadTimer` says whether the lease that this write replaces may have a timer. */
  async #write(
    record: LockRecord,
    ifRevision: number,
    { hadTimer, ...options }: SetOptions & { readonly hadTimer: boolean },
  ): Promise<number | undefined> {
    const [{ leaseMs }, graceMs] = [record, this.#graceMs]
    const value = JSON.stringify({
      format: 1,
      document: { ...record, ...(graceMs > 0 ? { graceMs } : { hasTtl: true }) },
    })
    const ttlMs = ttlOf(leaseMs + graceMs)
    const revision = await setWithHeadroom(this.#client, this.#key, value, { ...options, ifRevision, ttlMs })
    if (revision === undefined || (graceMs === 0 && !hadTimer)) return revision
    const { signal } = options
    const replaceTimer = async () => {
      if (graceMs === 0) return this.#stopTimer(ifRevision, signal)
      await Promise.all([
        this.#startTimer(revision, leaseMs, graceMs, { useHeadroom: true, signal }),
        hadTimer && this.#timerOf(ifRevision).stop({ signal }),
      ])
    }
    // The lock is held even if this fails. Without a timer, the next client only has to wait longer.
    await within(this.#clock, { timeoutMs: leaseMs / 2 }, replaceTimer).catch(() => {})
    return revision
  }
}
