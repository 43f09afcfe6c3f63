/**
 * Tells all clients of a namespace since when its slow transactions have been running, so that they postpone the removal
 * of deleted keys. A removal raises the horizon, which fails every earlier transaction that touches a missing key.
 *
 * This only avoids aborts. If an announcement is lost or a clock is wrong, the horizon still keeps snapshots correct.
 */

import type { BasicClient, CallOptions } from '#client/api'
import { announcementKey } from '#client/key-formats'
import { hasCode } from '#client/translate-error'
import { scan } from '#client/wrapped-client'
import type { Clock } from '#message-passing/clock'

/** The interval between checks for slow transactions, and the precision of their start times. */
const TICK_MS = 1_000

/** A transaction is announced at this age, well before the default retention has passed. */
const SLOW_MS = 2_000

/** An application may abandon a transaction without telling the library, so none counts for longer than this. */
const AGE_MS_MAX = 600_000

/** An announcement is written again after `renewalMs`, and outlives a client that has crashed by up to `ttlMs`. */
const ANNOUNCEMENT = { renewalMs: 5_000, ttlMs: 30_000 }

/** The dependencies of `SlowTransactions`. */
export interface SlowTransactionsOptions {
  readonly client: BasicClient
  /** The namespace's prefix. */
  readonly prefix: string
  /** Unique among the namespace's clients. */
  readonly id: string
  /** Its timers must not keep the process alive. */
  readonly clock: Clock
  wallClockMs(): number
}

/** Announces the oldest running transaction of one client in the key `running:ID`, and reads the keys of all clients. */
export class SlowTransactions {
  readonly #options: SlowTransactionsOptions
  /** The number of running transactions that began in each tick, oldest first. */
  readonly #running = new Map<number, { count: number }>()
  #isTicking = false
  #announcedAtMs = -Infinity
  readonly #oldest = { readAtMs: -Infinity, sinceMs: 0 }

  constructor(options: SlowTransactionsOptions) {
    this.#options = options
  }

  /** Counts a transaction as running until the returned function is first called. */
  add(): () => void {
    const sinceMs = Math.floor(this.#options.clock.now() / TICK_MS) * TICK_MS
    const group = this.#running.get(sinceMs) ?? { count: 0 }
    this.#running.set(sinceMs, group)
    group.count += 1
    if (!this.#isTicking) this.#scheduleTick()
    let isRunning = true
    return () => {
      if (isRunning && --group.count === 0) this.#running.delete(sinceMs)
      isRunning = false
    }
  }

  /** Returns a wall-clock time before which no announced transaction began. Never rejects. */
  async oldestMs(call: CallOptions): Promise<number> {
    const { client, prefix, clock, wallClockMs } = this.#options
    if (clock.now() - this.#oldest.readAtMs < TICK_MS) return this.#oldest.sinceMs
    this.#oldest.readAtMs = clock.now()
    try {
      let sinceMs = wallClockMs() + TICK_MS
      for await (const { value } of scan(client, announcementKey(prefix, ''), call))
        sinceMs = Math.min(sinceMs, Number(value) || Infinity)
      this.#oldest.sinceMs = sinceMs
    } catch {
      // The last result still holds.
    }
    return this.#oldest.sinceMs
  }

  #scheduleTick(): void {
    this.#isTicking = true
    this.#options.clock.schedule(TICK_MS, async () => {
      await this.#announce().catch((error: unknown) => {
        if (hasCode(error, 'CLOSED', 'PERMISSION_DENIED')) this.#running.clear()
      })
      this.#isTicking = false
      if (this.#running.size > 0 || this.#announcedAtMs > -Infinity) this.#scheduleTick()
    })
  }

  async #announce(): Promise<void> {
    const { client, prefix, id, clock, wallClockMs } = this.#options
    const [key, nowMs] = [announcementKey(prefix, id), clock.now()]
    for (const sinceMs of this.#running.keys()) if (nowMs - sinceMs > AGE_MS_MAX) this.#running.delete(sinceMs)
    const [sinceMs = nowMs] = this.#running.keys()
    // Without an epoch, no record is removed. And a store that was flushed for a restore must be empty, so an
    // announcement that raced with the flush is withdrawn.
    if (nowMs - sinceMs < SLOW_MS || (await client.get(`${prefix}epoch`)) === undefined) {
      if (this.#announcedAtMs === -Infinity) return
      this.#announcedAtMs = -Infinity
      await client.delete(key)
    } else if (nowMs - this.#announcedAtMs >= ANNOUNCEMENT.renewalMs) {
      const value = String(Math.floor(wallClockMs() - (nowMs - sinceMs)))
      await client.set(key, value, { ttlMs: ANNOUNCEMENT.ttlMs })
      this.#announcedAtMs = nowMs
    }
  }
}
