/** A model of a sharded cluster behind the client library, with a quota, backups and virtual time. */

import type { CallOptions, Client, Entry } from '#client/api'
import { entryOf } from '#client/connection/json-format'
import { QuorumError } from '#client/quorum-error'
import type { TransactionsOptions } from '#client/transactions/options'
import { SlowTransactions } from '#client/transactions/slow-transactions'
import { ClusterTransactions } from '#client/transactions/transactions'
import { throwIfAborted } from '#client/translate-error'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'

export const SHARDS = 3

const encoder = new TextEncoder()

/** Returns a key's shard. */
export const shardOf = (key: string): number => [...encoder.encode(key)].reduce((sum, byte) => sum + byte, 0) % SHARDS

/** The client's methods that transactions call, with the arguments that they pass. */
type Calls = Pick<Client, 'get' | 'set' | 'delete' | 'increment' | 'scan' | 'transaction' | 'keepOpen'>

export class MemoryCluster {
  readonly clock = new VirtualClock()
  readonly random: Random
  readonly entries = new Map<string, Entry>()
  /** The shards that reject every `set`. */
  readonly full = new Set<number>()
  /** Whether a full shard accepts a `set` with `useHeadroom`. */
  hasHeadroom = false
  /** The probability that a request or its response is lost. */
  faultRate = 0
  requests = 0
  writes = 0
  #clients = 0
  readonly #revisions = Array.from({ length: SHARDS }, () => 0)

  constructor(seed = 1) {
    this.random = new Random(seed)
  }

  transactions(options: TransactionsOptions = {}, client = this.client()): ClusterTransactions {
    const { clock, random } = this
    const wallClockMs = () => 1e12 + Math.floor(clock.now())
    const slowIn = (prefix: string) =>
      new SlowTransactions({ client, prefix, id: `${++this.#clients}`, clock, wallClockMs })
    return new ClusterTransactions(client, { clock, random, wallClockMs, slowIn }, options)
  }

  /** Advances the clock until no timer is left, and returns the result of `work`. */
  async finish<T>(work: Promise<T>): Promise<T> {
    await Promise.allSettled([work, this.clock.runUntilIdle(1_000_000)])
    return work
  }

  /** Writes a key at once, and returns its revision. */
  put(key: string, value: string): number {
    const revision = this.#nextRevision(key)
    this.entries.set(key, entryOf(encoder.encode(key), encoder.encode(value), revision))
    return revision
  }

  /** Captures one shard after another, with a pause between them. */
  async backUp(pauseMs = 0): Promise<readonly Entry[]> {
    const backup: Entry[] = []
    for (let shard = 0; shard < SHARDS; shard++) {
      backup.push(...[...this.entries.values()].filter(({ key }) => shardOf(key) === shard))
      if (pauseMs > 0) await sleep(this.clock, pauseMs)
    }
    return backup
  }

  restore(backup: readonly Entry[]): void {
    this.entries.clear()
    this.#revisions.fill(Math.max(...this.#revisions) + 1e9)
    for (const { key, value } of backup) this.put(key, value)
  }

  /** Loses all data. Revisions start over, as in a new cluster. */
  replace(): void {
    this.entries.clear()
    this.#revisions.fill(0)
  }

  client({ mayWrite = true } = {}): Client {
    const revisionOf = (key: string) => this.entries.get(key)?.revision ?? 0
    const write = <T>(options: CallOptions | undefined, apply: () => T) =>
      this.#send(options, true, () => {
        if (!mayWrite) throw new QuorumError('PERMISSION_DENIED', 'permission denied')
        this.writes += 1
        return apply()
      })
    const list = (prefix: string) => [...this.entries.values()].filter(({ key }) => key.startsWith(prefix))
    const send = this.#send.bind(this)
    const calls: Calls = {
      get: (key, options) => send(options, false, () => this.entries.get(String(key))),
      set: (key, value, options) =>
        write(options, () => {
          const isFull = this.full.has(shardOf(String(key))) && !(this.hasHeadroom && options?.useHeadroom)
          if (isFull) throw new QuorumError('QUOTA_EXCEEDED', 'the quota is exhausted')
          const current = revisionOf(String(key))
          return (options?.ifRevision ?? current) === current ? this.put(String(key), String(value)) : undefined
        }),
      delete: (key, options) =>
        write(options, () => {
          const current = revisionOf(String(key))
          return (options?.ifRevision ?? current) === current && this.entries.delete(String(key))
        }),
      increment: (key, _, options) =>
        write(options, () => {
          const sum = Number(this.entries.get(String(key))?.value ?? 0) + 1
          if (Number.isNaN(sum)) throw new QuorumError('FAILED_PRECONDITION', 'not an integer')
          this.put(String(key), String(sum))
          return BigInt(sum)
        }),
      async *scan(prefix, options) {
        yield* await send(options, false, () => list(String(prefix)))
      },
      transaction: ({ guards: [guard] = [], steps: [step] }, options) => {
        const key = String(step?.key)
        const result = (succeeded: boolean) => ({
          succeeded,
          revision: this.#revisions[shardOf(key)] ?? 0,
          results: [],
        })
        if (guard === undefined) return send(options, false, () => result(true))
        return write(options, () => {
          const entry = this.entries.get(key)
          if (entry === undefined || ('revision' in guard && guard.revision !== entry.revision)) return result(false)
          if ('value' in guard && guard.value !== entry.value) return result(false)
          return result(this.put(key, entry.value) > 0)
        })
      },
      keepOpen: (work) => work(client, new AbortController().signal),
    }
    const client = calls as Client // transactions call no other method
    return client
  }

  async #send<T>(options: CallOptions | undefined, isWrite: boolean, apply: () => T): Promise<T> {
    throwIfAborted(options?.signal)
    this.requests += 1
    const lost = this.random.chance(this.faultRate) ? ['request', 'response'][this.random.integer(0, 2)] : undefined
    const timeout = () => new QuorumError('UNAVAILABLE', 'timed out', { mayHaveHappened: isWrite })
    await sleep(this.clock, this.random.integer(1, this.random.chance(this.faultRate) ? 200 : 4))
    if (lost === 'request') throw timeout()
    const result = apply()
    await sleep(this.clock, this.random.integer(0, 2))
    if (lost === 'response') throw timeout()
    return result
  }

  #nextRevision(key: string): number {
    const revision = (this.#revisions[shardOf(key)] ?? 0) + 1
    this.#revisions[shardOf(key)] = revision
    return revision
  }
}
