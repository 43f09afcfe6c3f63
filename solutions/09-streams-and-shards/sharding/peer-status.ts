/** Polls the other nodes of the cluster for their status, so that clients are redirected only to running nodes. */
import { decodeBody, json } from '#key-value-service/http/message'
import type { PeerClient } from '#key-value-service/http/peer-client'
import { type Routes, syncHandler } from '#key-value-service/http/route'
import type { StorageStatus } from '#key-value-service/service'
import { type CancelTimer, type Clock, sleep } from '#message-passing/clock'
import type { Address } from '#networking/transport'
import type { ServerId, Term } from '#raft/core/messages'

/** The status of a replica, as reported by its node. */
export interface ReplicaReport {
  readonly shard: number
  readonly id: ServerId
  readonly isLeader: boolean
  readonly term: Term
  /** The initial members of the replica's Raft group. */
  readonly founders: readonly ServerId[]
  /** The group's membership, as this replica knows it. */
  readonly voters: readonly ServerId[]
  readonly learners: readonly ServerId[]
  readonly retired: readonly ServerId[]
  /** The number of client requests in flight. */
  readonly underWay: number
  /** Whether the replica redirects its clients to the other replicas. */
  readonly isSentAway: boolean
  readonly keys: number
  /** The replica's usage and quota. */
  readonly storage: StorageStatus
}

/** The status that a node reports. */
export interface NodeReport {
  readonly id: ServerId
  /** The node's address for Redis clients. */
  readonly clients: Address
  readonly replicas: readonly ReplicaReport[]
  /** The limit that the node divides among its replicas, or 0 for no limit. */
  readonly maxMemoryBytes: number
}

const PATH = '/shards/here'

/** How often the other nodes are polled. */
const POLL_INTERVAL_MS = 500
/** The timeout of each poll. */
const POLL_TIMEOUT_MS = 400
const STARTUP_POLL_INTERVAL_MS = 20

/** A node that has not responded for this long is considered down. */
const SILENCE_MS_MAX = 1_500

/** The last known status of the other nodes. */
export class PeerStatusPoller {
  readonly #clock: Clock
  readonly #others: PeerClient
  readonly #id: ServerId
  readonly #own: () => NodeReport
  readonly #members: () => readonly ServerId[]
  readonly #reports = new Map<ServerId, { readonly atMs: number; readonly report: NodeReport }>()
  #cancel: CancelTimer = () => {}

  constructor(
    id: ServerId,
    clock: Clock,
    others: PeerClient,
    own: () => NodeReport,
    members: () => readonly ServerId[],
  ) {
    this.#id = id
    this.#clock = clock
    this.#others = others
    this.#own = own
    this.#members = members
  }

  /** The route that serves this node's status to its peers. */
  get routes(): Routes {
    return { [PATH]: { GET: syncHandler(() => json(this.#own())) } }
  }

  /** Starts polling. */
  start(): void {
    void this.poll()
    this.#cancel = this.#clock.schedule(POLL_INTERVAL_MS, () => this.start())
  }

  /** Resolves when every connected peer has reported its status, or after `msMax`. */
  async waitForPeers(msMax: number): Promise<void> {
    const byMs = this.#clock.now() + msMax
    for (;;) {
      await this.poll()
      const isMissing = (node: ServerId) =>
        node !== this.#id && this.#others.transport.reaches(node) && !this.reportOf(node)
      if (!this.#members().some(isMissing) || this.#clock.now() >= byMs) return
      await sleep(this.#clock, STARTUP_POLL_INTERVAL_MS)
    }
  }

  stop(): void {
    this.#cancel()
  }

  /** Polls all connected peers once. Resolves when each has responded or timed out. */
  async poll(): Promise<void> {
    const others = this.#members().filter((node) => node !== this.#id && this.#others.transport.reaches(node))
    await Promise.all(others.map((node) => this.#pollOne(node)))
  }

  async #pollOne(node: ServerId): Promise<void> {
    const answer = await this.#others.request(node, { method: 'GET', target: PATH }, POLL_TIMEOUT_MS)
    if (answer.status !== 200) return
    const report = JSON.parse(decodeBody(answer.body)) as NodeReport // the body that `routes` sends
    this.#reports.set(node, { atMs: this.#clock.now(), report })
  }

  /** Returns a node's latest status, or `undefined` if it is down. */
  reportOf(node: ServerId): NodeReport | undefined {
    if (node === this.#id) return this.#own()
    const last = this.#reports.get(node)
    if (last === undefined || !this.#others.transport.reaches(node)) return undefined
    return this.#clock.now() - last.atMs > SILENCE_MS_MAX ? undefined : last.report
  }

  /** Returns a node's client address, even if the node is down. */
  addressOf(node: ServerId): Address | undefined {
    return node === this.#id ? this.#own().clients : this.#reports.get(node)?.report.clients
  }
}
