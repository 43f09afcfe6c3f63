/**
 * Watches etcd and reports every change to the listener in revision order, regardless of which client made the change.
 * After a lost connection, the watch resumes where it stopped. If etcd has compacted the missed changes, or if a
 * backup was restored, the listener must resynchronize.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Revision } from '#key-value-service/operation'
import type { Status } from '#key-value-service/service'
import type { Change, Changes } from '#key-value-service/store/change-feed'
import { HISTORY_BYTES_MAX, updateBytes } from '#key-value-service/watch-history'
import { errorMessage } from '#message-passing/error-message'
import type { EtcdClient } from '#production/etcd/client.node'
import { prefixEnd, userKeyOf } from '#production/etcd/key-layout'
import type { WatchResponse } from '#production/etcd/messages'
import { range } from '#production/etcd/methods.node'
import { REVISION_OFFSET_KEY, type RevisionOffset } from '#production/etcd/revision-offset'
import { decodeEntry } from '#production/etcd/value-codec'

/** The delay before reconnecting. */
const PAUSE_MS = 200

/**
 * The longest gap that is recorded in the watch history. A gap is a run of revisions that change none of this cluster's
 * keys, and arises when other applications write to etcd. Each revision of a gap takes space in the history, so a
 * longer gap would push out all older changes.
 */
const GAP_MAX = Math.floor(HISTORY_BYTES_MAX / updateBytes(undefined))

/**
 * If etcd cancels a watch for one of these reasons, the watch is retried. Each attempt starts with a read, which renews
 * the token.
 */
const NEEDS_LOGIN = /invalid auth token|revision of auth store is old|user name is empty/

/** How many causes of an outage are remembered, so that a cause that keeps returning is reported once. */
const CAUSES_MAX = 8

/** Receives changes and connection events. */
export interface Listener {
  onChanges(changes: Changes): void
  /** The connection to etcd works again. */
  onConnected(): void
  /** Called when etcd becomes unusable, and called again if the cause changes. */
  onDisconnected(cause: string): void
  /** The watch has shown that etcd has reached this revision, in etcd's numbering. */
  onRevision(revision: Revision): void
}

export class EtcdWatcher {
  readonly #client: EtcdClient
  readonly #prefix: Uint8Array
  readonly #numbering: RevisionOffset
  readonly #listener: Listener
  readonly #stopping = new AbortController()
  /** The last revision that was delivered, in etcd's numbering. */
  #revision: Revision = 0
  #isConnected = false
  /** The most recent causes of failure that were reported during the current outage. */
  #causes: readonly string[] = []
  #term = 0

  constructor(client: EtcdClient, prefix: Uint8Array, numbering: RevisionOffset, listener: Listener) {
    this.#client = client
    this.#prefix = prefix
    this.#numbering = numbering
    this.#listener = listener
  }

  /** The node's status, with revisions in etcd's numbering. `leader` is absent while etcd is unreachable. */
  get status(): Pick<Status, 'leader' | 'term' | 'commitIndex' | 'appliedIndex'> {
    const leader = this.#isConnected && !this.#stopping.signal.aborted ? 'etcd' : undefined
    return { leader, term: this.#term, commitIndex: this.#revision, appliedIndex: this.#revision }
  }

  /** Starts watching, and resolves with the current revision. Rejects with an `EtcdFailure` if etcd is unreachable. */
  async begin(): Promise<Revision> {
    this.#revision = await this.#readRevision()
    this.#isConnected = true
    void this.#watchForever()
    return this.#numbering.toClientRevision(this.#revision)
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #watchForever(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      try {
        await this.#readRevision()
        await this.#follow()
      } catch (error) {
        if (!signal.aborted) this.#noteDisconnected(errorMessage(error))
      }
      await sleep(PAUSE_MS, undefined, { signal }).catch(() => {})
    }
  }

  #noteConnected(): void {
    if (this.#isConnected) return
    this.#isConnected = true
    this.#causes = []
    this.#listener.onConnected()
  }

  #noteDisconnected(cause: string): void {
    this.#isConnected = false
    if (this.#causes.includes(cause)) return
    this.#causes = [cause, ...this.#causes].slice(0, CAUSES_MAX)
    this.#listener.onDisconnected(cause)
  }

  /** Returns etcd's current revision, and refreshes the revision offset. */
  async #readRevision(): Promise<Revision> {
    const key = new Uint8Array([...this.#prefix, ...REVISION_OFFSET_KEY])
    const request = { key, rangeEnd: new Uint8Array(0), limit: 0, revision: 0, keysOnly: false, countOnly: false }
    const { header, kvs } = await this.#client.call(range, request)
    this.#numbering.read(kvs[0]?.value)
    this.#term = Number(header?.raftTerm ?? 0)
    return header?.revision ?? 0
  }

  /**
   * Follows the watch stream. Resolves when the stream ends, and rejects if etcd refuses the watch.
   *
   * The watch starts at the last revision that was delivered, not at the next one. If etcd was compacted at exactly the
   * next revision, old releases would accept a watch from that revision and omit its deletes. Starting one revision
   * earlier makes those releases report the compaction instead.
   */
  async #follow(): Promise<void> {
    const place = { key: this.#prefix, rangeEnd: prefixEnd(this.#prefix), startRevision: this.#revision }
    const stream = await this.#client.watch({ kind: 'create', ...place, progressNotify: true })
    const { signal } = this.#stopping
    await new Promise<void>((resolve, reject) => {
      const end = () => {
        signal.removeEventListener('abort', end)
        stream.cancel()
        resolve()
      }
      signal.addEventListener('abort', end)
      stream.on('data', (response: WatchResponse) => {
        this.#listener.onRevision(response.header?.revision ?? 0)
        if (!response.canceled) {
          this.#noteConnected()
          return this.#deliver(response)
        }
        if (response.compactRevision > 0) this.#resetTo(response.compactRevision)
        else if (!NEEDS_LOGIN.test(response.cancelReason))
          reject(new Error(`etcd rejected the watch: ${response.cancelReason}`))
        end()
      })
      stream.on('error', () => {
        if (!signal.aborted) this.#client.rotateEndpoint()
        end()
      })
      stream.on('end', end)
    })
  }

  #deliver({ events, header, created }: WatchResponse): void {
    const byRevision = Map.groupBy(events, ({ kv }) => kv?.modRevision ?? 0)
    for (const [revision, changed] of byRevision)
      if (revision > this.#revision) this.#deliverRevision(revision, changed)
    // A response without events is a progress notification: all events up to its revision have been sent. The first
    // response (`created`) is an exception: it carries the current revision, but older events may still follow.
    if (events.length === 0 && !created) this.#skipTo(header?.revision ?? 0)
  }

  #deliverRevision(revision: Revision, events: WatchResponse['events']): void {
    const changes: Change[] = []
    for (const { type, kv } of events) {
      if (kv === undefined) continue
      const { key: place, value, created } = decodeEntry(kv, this.#prefix.length, this.#numbering)
      const key = userKeyOf(place)
      if (key !== undefined)
        changes.push(type === 'put' ? { key, value, created } : { key, value: undefined, created: 0 })
      else if (`${place}` === `${REVISION_OFFSET_KEY}`) {
        this.#numbering.read(value)
        return this.#resetTo(revision)
      }
    }
    this.#skipTo(revision - 1)
    this.#revision = revision
    this.#listener.onChanges({ revision: this.#numbering.toClientRevision(revision), changes })
  }

  /** Advances to revision `until`, skipping revisions that changed none of this cluster's keys. */
  #skipTo(until: Revision): void {
    if (until - this.#revision > GAP_MAX) return this.#resetTo(until)
    while (this.#revision < until) {
      this.#revision += 1
      this.#listener.onChanges({ revision: this.#numbering.toClientRevision(this.#revision), changes: [] })
    }
  }

  #resetTo(revision: Revision): void {
    this.#revision = revision
    this.#listener.onChanges({ revision: this.#numbering.toClientRevision(revision), changes: [], isAnew: true })
  }
}
