/** The locks and fenced values that `quorum/client` exports. They validate their arguments, and use the real clock. */

import { setMaxListeners } from 'node:events'
import type { BasicClient } from '#client/api'
import { invalid, requireFunction, requireNonEmpty, requireString } from '#client/arguments'
import {
  type AbortOptions,
  abortableStore,
  nameOf,
  parseAbortOptions,
  requireClient,
  requireUnicode,
} from '#client/client-keys'
import { FENCED_PREFIX } from '#client/key-formats'
import { DEFAULT_LEASE_MS } from '#client/leases/lease-timing'
import { ExpiringLock, type Grant } from '#client/locks/expiring-lock'
import { type HeldLock, LockHolder } from '#client/locks/held-lock'
import { QuorumError } from '#client/quorum-error'
import { abortedBy, throwIfAborted } from '#client/translate-error'
import { keepOpen } from '#client/wrapped-client'
import { RealClock } from '#message-passing/clock.node'
import { within } from '#networking/deadline'
import { describeType } from '#transactions/describe-type'
import { FencedValue as FencedKey } from '#transactions/fencing'
import type { Lease as BareLease } from '#transactions/lock'

/** How long after its lease has ended the holder of a `distributedLock` can still renew or release it. */
const GRACE_MS = 3_600_000

/** The options of `withLock`. */
export interface LockOptions {
  /** How long the lock outlives a holder that has crashed (default: 10,000). */
  readonly leaseMs?: number | undefined
  /** How long to wait while another client holds the lock (default: `Infinity`). With 0, there is one attempt. */
  readonly waitMs?: number | undefined
  /** Ends the wait. Once the work has started, it aborts the work's signal instead. */
  readonly signal?: AbortSignal | undefined
}

/** Proof that a client acquired a lock. The lease might have expired since then. */
export interface Lease extends BareLease {
  /** The name of the lock. */
  readonly name?: string
}

/** A lock whose holder renews and releases it explicitly. */
export interface DistributedLock {
  /** Acquires the lock for `leaseMs`. Returns `undefined` if another client still holds it after `waitMs`. */
  acquire(leaseMs: number, waitMs: number, options?: AbortOptions): Promise<Lease | undefined>
  /** Restarts the lease period. Returns `undefined` if the lock was released or taken over, or expired an hour ago. */
  renew(lease: Lease, options?: AbortOptions): Promise<Lease | undefined>
  /** Frees the lock. Returns false, and changes nothing, where `renew` returns `undefined`. */
  release(lease: Lease, options?: AbortOptions): Promise<boolean>
}

/** A string that only the latest holder of a lock can use. Both methods reject an earlier token with `StaleToken`. */
export interface FencedValue {
  /** Returns the value, or `undefined` if none was written, and shuts out all earlier holders. */
  read(token: number, options?: AbortOptions): Promise<string | undefined>
  write(token: number, value: string, options?: AbortOptions): Promise<void>
}

/**
 * Acquires the lock, runs `work`, releases the lock, and returns the result of `work`. Rejects with `LOCK_HELD` if the
 * lock isn't free within `waitMs`, and with `LOCK_LOST` if the lock was lost before `work` ended.
 */
export async function withLock<T>(
  client: BasicClient,
  name: string,
  options: LockOptions,
  work: (lock: HeldLock) => T | Promise<T>,
): Promise<T> {
  requireClient(client)
  const lockName = nameOf(name, 'the name of a lock')
  const signal = parseAbortOptions(options, ['leaseMs', 'waitMs'])
  requireFunction(work, 'work')
  const { leaseMs = DEFAULT_LEASE_MS, waitMs = Infinity } = options
  const problem = problemWith(leaseMs, waitMs)
  if (problem !== undefined) throw invalid(problem)
  throwIfAborted(signal)
  if (signal) setMaxListeners(0, signal)
  return keepOpen(client, async (kept, closing) => {
    const stop = new AbortController()
    let mayHaveHappened = false
    const onAbort = () => stop.abort(signal && abortedBy(signal, mayHaveHappened))
    const onClose = () => stop.abort(new QuorumError('CLOSED', 'the client is closing', { mayHaveHappened }))
    signal?.addEventListener('abort', onAbort)
    closing.addEventListener('abort', onClose)
    if (closing.aborted) onClose()
    try {
      const grant = await acquire(kept, lockName, { leaseMs, waitMs, graceMs: 0 }, stop.signal).catch(
        (error: unknown) => {
          throw stop.signal.aborted ? stop.signal.reason : error
        },
      )
      if (grant === undefined)
        throw new QuorumError(
          'LOCK_HELD',
          `another client still holds the lock ${JSON.stringify(lockName)} after ${waitMs} ms`,
        )
      const start = (held: HeldLock) => {
        mayHaveHappened = true
        return work(held)
      }
      return await new LockHolder(lockOf(kept, lockName, 0), new RealClock(), grant).run(start, stop.signal)
    } finally {
      signal?.removeEventListener('abort', onAbort)
      closing.removeEventListener('abort', onClose)
    }
  })
}

/** Returns the lock with this name. It is the same lock that `withLock` takes. */
export function distributedLock(client: BasicClient, name: string): DistributedLock {
  requireClient(client)
  const lockName = nameOf(name, 'the name of a lock')
  return {
    async acquire(leaseMs, waitMs, options = {}) {
      const problem = problemWith(leaseMs, waitMs)
      if (problem !== undefined) throw new RangeError(problem)
      const grant = await acquire(client, lockName, { leaseMs, waitMs, graceMs: GRACE_MS }, parseAbortOptions(options))
      return grant && { ...grant.lease, name: lockName }
    },
    async renew(lease, options = {}) {
      requireLease(lease, lockName)
      const renewed = await lockOf(client, lockName, GRACE_MS).renew(lease, parseAbortOptions(options))
      return renewed && { ...renewed, name: lockName }
    },
    async release(lease, options = {}) {
      requireLease(lease, lockName)
      const signal = parseAbortOptions(options)
      return keepOpen(client, (kept) => lockOf(kept, lockName, GRACE_MS).release(lease, signal))
    },
  }
}

/** Returns the value with this name, which rejects stale fencing tokens. */
export function fencedValue(client: BasicClient, name: string): FencedValue {
  requireClient(client)
  const what = 'the name of a fenced value'
  const valueName = nameOf(name, what)
  const open = (token: number, options: AbortOptions) => {
    requireUnicode(valueName)
    if (!(Number.isSafeInteger(token) && token >= 0))
      throw invalid(`token must be the fencing token of a lock, got ${describeNumber(token)}`)
    return new FencedKey(abortableStore(client, parseAbortOptions(options)), valueName)
  }
  return {
    async read(token, options = {}) {
      const fenced = open(token, options)
      // A read creates a missing value. Releases before 0.18.0 stored one with the empty name, which stays readable.
      const isStored = valueName === '' && (await client.get(FENCED_PREFIX, { signal: options.signal })) !== undefined
      if (!isStored) requireNonEmpty(valueName, what)
      return fenced.read(token)
    },
    async write(token, value, options = {}) {
      requireNonEmpty(valueName, what)
      requireString(value, 'value')
      await open(token, options).write(token, value)
    },
  }
}

/** Rejects as soon as the signal is aborted. If the lock is granted after that, releases it in the background. */
async function acquire(
  client: BasicClient,
  name: string,
  { leaseMs, waitMs, graceMs }: Readonly<Record<'leaseMs' | 'waitMs' | 'graceMs', number>>,
  signal: AbortSignal | undefined,
): Promise<Grant | undefined> {
  requireNonEmpty(name, 'the name of a lock')
  throwIfAborted(signal)
  if (signal) setMaxListeners(0, signal)
  const lock = lockOf(client, name, graceMs)
  const granted = lock.acquire(leaseMs, waitMs, signal)
  const result = within(new RealClock(), { signal }, () => granted)
  const release = async (kept: BasicClient) => {
    const grant = await result.then(
      () => undefined, // the caller has received the lease
      () => granted,
    )
    if (grant !== undefined) await lockOf(kept, name, graceMs).release(grant.lease)
  }
  // This starts within the abort, because the caller may close the client next. If it fails, the lease expires by itself.
  const onAbort = () => void keepOpen(client, release).catch(() => {})
  if (signal?.aborted) onAbort()
  signal?.addEventListener('abort', onAbort)
  try {
    return await result
  } catch (error) {
    throw signal?.aborted ? abortedBy(signal, lock.isTaking) : error
  } finally {
    signal?.removeEventListener('abort', onAbort)
  }
}

function lockOf(client: BasicClient, name: string, graceMs: number): ExpiringLock {
  requireUnicode(name)
  return new ExpiringLock(client, new RealClock(), name, graceMs)
}

function problemWith(leaseMs: number, waitMs: number): string | undefined {
  if (!(Number.isFinite(leaseMs) && leaseMs > 0))
    return `leaseMs must be a positive, finite number, got ${describeNumber(leaseMs)}`
  return typeof waitMs === 'number' && waitMs >= 0
    ? undefined
    : `waitMs must be 0 or more, got ${describeNumber(waitMs)}`
}

/** Without a revision, the write of a renewal or a release would be unconditional. */
function requireLease(lease: Lease, name: string): void {
  const { token, revision, leaseMs, name: owner = name } = lease ?? {}
  const isLease = [token, revision].every((each) => Number.isSafeInteger(each) && each > 0)
  if (!isLease || problemWith(leaseMs, 0) !== undefined)
    throw invalid(`expected the lease that acquire returned, got ${describeType(lease)}`)
  if (owner !== name)
    throw invalid(`the lease belongs to the lock ${JSON.stringify(owner)}, not to ${JSON.stringify(name)}`)
}

function describeNumber(value: unknown): string {
  return typeof value === 'number' ? String(value) : describeType(value)
}
