/**
 * A node of the key-value service that divides its keys among shards.
 *
 * Every node still has its own replica of the cluster-wide Raft group, as it does without shards. That group stores the
 * membership and the shard map. The keys are in the shards, each of which is a separate Raft group with replicas on
 * some of the nodes.
 */

import { DEFAULT_COPIES } from '#key-value-service/config/storage-layout'
import type { PeerClient } from '#key-value-service/http/peer-client'
import type { HttpService, Routes } from '#key-value-service/http/route'
import type { LogOperation, Query } from '#key-value-service/operation'
import type { Replica } from '#key-value-service/replica/replica'
import type { LogStatus, NotDone, Outcome, Status, StorageStatus } from '#key-value-service/service'
import { type Clock, sleep } from '#message-passing/clock'
import { type Address, formatAddress } from '#networking/transport'
import type { MembersChange } from '#raft/core/configuration'
import type { ServerId } from '#raft/core/messages'
import type { NodeId } from '#streams-and-shards/move'
import { ShardedBackups } from '#streams-and-shards/sharding/backup'
import { type ClusterView, formatRedisAddress } from '#streams-and-shards/sharding/cluster-commands'
import { overviewRoutes, sessionPeerRoutes, shardedRoutes } from '#streams-and-shards/sharding/http-routes'
import {
  addressOfReplica,
  type LocalShard,
  type LocalShards,
  type ShardReplica,
} from '#streams-and-shards/sharding/local-shards'
import { moveCommandRoutes, type Order, sendMoveCommand } from '#streams-and-shards/sharding/move-commands'
import type { NodeHeartbeats } from '#streams-and-shards/sharding/node-heartbeats'
import { type NodeReport, PeerStatusPoller, type ReplicaReport } from '#streams-and-shards/sharding/peer-status'
import { Rebalancer } from '#streams-and-shards/sharding/rebalancer'
import { ShardRouter, type Shards } from '#streams-and-shards/sharding/router'
import { routeOf } from '#streams-and-shards/sharding/routing'
import { initialPlacement, nodeOf, ShardMap, type ShardPlace } from '#streams-and-shards/sharding/shard-map'
import { shardOf, slotsOf } from '#streams-and-shards/sharding/slots'
import { cachedIsMaster, nodesFor } from '#streams-and-shards/sharding/topology'

/** How long a starting node waits for the shard map, which it needs to redirect clients. */
const STARTUP_WAIT_MS = 2_000

/** When the node refreshes its shard map, it accepts a map that is at most this old. */
const MAP_AGE_MS_MAX = 500

/** The node's identity and dependencies. */
export interface ShardedNodeOptions {
  readonly id: NodeId
  /** The number of shards in the cluster. */
  readonly count: number
  /** The replication factor of each shard, limited by the number of nodes. */
  readonly copies: number | undefined
  /** The cluster's initial members. */
  readonly founders: readonly NodeId[]
  /** This node's address for Redis clients. */
  readonly clients: Address
  readonly clock: Clock
  readonly heartbeats: NodeHeartbeats
  readonly others: PeerClient
  readonly local: LocalShards
  /** Returns the node's replica of the cluster-wide group, once it has been opened. */
  own(): Replica
  atTurnEnd(task: () => void): void
  /** Reports a fatal error. */
  fail(error: unknown): void
}

/** Serves clients in place of the node's own replica. */
export class ShardedNode implements HttpService, Shards, ClusterView {
  readonly id: NodeId
  readonly count: number
  readonly atTurnEnd: (task: () => void) => void
  readonly #options: ShardedNodeOptions
  readonly #map: ShardMap
  readonly #rebalancer: Rebalancer
  readonly #service: ShardRouter
  readonly #neighbours: PeerStatusPoller
  readonly #backups: ShardedBackups
  readonly #isMaster = cachedIsMaster(this)
  /** The replicas that accept requests, by shard. */
  #serving: readonly (Replica | undefined)[] = []
  #isStopped = false

  constructor(options: ShardedNodeOptions) {
    const { id, count, copies = DEFAULT_COPIES, clock, heartbeats, others, local, atTurnEnd, own } = options
    this.id = id
    this.count = count
    this.atTurnEnd = atTurnEnd
    this.#options = options
    this.#map = new ShardMap(own, () => this.refreshServing())
    this.#service = new ShardRouter(this, local.room)
    const [report, members] = [() => this.#report, () => this.members]
    this.#neighbours = new PeerStatusPoller(id, heartbeats.clock, others, report, members)
    this.#backups = new ShardedBackups({
      ...{ id, clock, transport: others.transport, count },
      find: (shard) => local.all.get(shard)?.replica,
      nodeWith: (shard) => (this.find(shard) ? id : nodesFor(shard, this).find((each) => each !== id)),
    })
    this.#rebalancer = new Rebalancer({
      ...{ clock: heartbeats.clock, copies, members, map: this.#map, neighbours: this.#neighbours },
      isLeader: () => own().status.role === 'leader',
      execute: (step, seen) =>
        sendMoveCommand(step, seen, { own: id, others, execute: (order) => this.#executeCommand(order) }),
      removeNode: (gone) =>
        new Promise((resolve) =>
          this.own.changeMembers({ kind: 'remove', id: gone }, (end) => resolve(failureReasonOf(end))),
        ),
    })
  }

  /** The node's replica of the cluster-wide group, which stores the membership. */
  get own(): Replica {
    return this.#options.own()
  }

  /** The HTTP routes that sharding adds or replaces. */
  get routes(): Routes {
    return {
      ...shardedRoutes(this, () => this.own, this.#backups),
      ...overviewRoutes(
        () => this.#overview,
        (node) => this.#rebalancer.fullWithout(node),
      ),
    }
  }

  /** Routes that only the other nodes can call. */
  get peerRoutes(): Routes {
    return {
      ...sessionPeerRoutes,
      ...this.#neighbours.routes,
      ...moveCommandRoutes((order) => this.#executeCommand(order)),
    }
  }

  /**
   * Starts the shards, and resolves when they participate in their groups. Call this method once the node's own replica
   * is running. If a shard has run before, it starts even when the cluster has no leader.
   */
  async start(): Promise<void> {
    const { clock, founders, copies = DEFAULT_COPIES, local, heartbeats, fail } = this.#options
    heartbeats.start()
    const known = this.#map.initialize(() => initialPlacement(this.count, founders, copies))
    const found = await local.scanDirectories()
    const present: ShardReplica[] = []
    const joining: ShardReplica[] = []
    for (const [shard, replica] of found)
      if (replica !== undefined) ((await local.hasAnyStarted([shard])) ? present : joining).push(replica)
    if (await local.hasAnyStarted(found.keys())) {
      // A replica that is assigned to this node but has no directory has lost its data. To report the loss, we try to
      // start the replica with `mustExist`, which fails.
      const missing = known.then(() => this.#assignedReplicas.filter(({ shard }) => !found.has(shard)))
      void missing.then((lost) => local.startAll(lost, true)).catch(fail)
      await local.startAll(present, true)
      await Promise.race([known, sleep(clock, STARTUP_WAIT_MS)])
    } else {
      await known
      await local.startAll(this.#assignedReplicas, false)
    }
    void known.then(() => this.#resumeJoining(joining)).catch(fail)
    await this.#backups.serve((error) => fail(error))
    this.#neighbours.start()
    this.#rebalancer.start()
    await this.#neighbours.waitForPeers(STARTUP_WAIT_MS) // needed to redirect clients
  }

  /**
   * Resumes replicas that were still joining when the node stopped. Their Raft groups might have added them as members
   * while the node was down.
   */
  async #resumeJoining(joining: readonly ShardReplica[]): Promise<void> {
    const { local } = this.#options
    for (const replica of joining)
      if (!local.all.has(replica.shard)) await local.join(replica, this.places[replica.shard]?.replicas ?? [])
  }

  /** The replicas that the shard map assigns to this node. */
  get #assignedReplicas(): readonly ShardReplica[] {
    return this.places.flatMap(({ replicas }, shard) => {
      const id = replicas.find((each) => nodeOf(each) === this.id)
      return id === undefined ? [] : { shard, id, founders: replicas }
    })
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#options.heartbeats.stop()
    this.#rebalancer.stop()
    this.#neighbours.stop()
    await Promise.all(Array.from(this.#options.local.all.values(), ({ replica }) => replica.stop()))
  }

  /**
   * Whether any shard with requests in flight has a quorum. If no local replica has requests, they were forwarded to
   * other nodes, and the cluster-wide group decides.
   */
  get hasQuorum(): boolean {
    const busy = [...this.#options.local.all.values()].filter(({ replica }) => replica.requestsInFlight > 0)
    return busy.length > 0 ? busy.some(({ replica }) => replica.hasQuorum) : this.own.hasQuorum
  }

  async handOver(to?: ServerId): Promise<void> {
    const shards = Array.from(this.#options.local.all.values(), ({ replica }) => {
      const successor = to && replica.members.find((each) => nodeOf(each) === to)
      return to === undefined || successor !== undefined ? replica.handOver(successor) : undefined
    })
    await Promise.all([this.own.handOver(to), ...shards])
  }

  /** Reads the shard map again, and retries until that succeeds. */
  refreshMap(): void {
    void this.#map.refresh(MAP_AGE_MS_MAX).then((isRead) => isRead || this.#isStopped || this.refreshMap()) // no leader yet
  }

  get places(): readonly ShardPlace[] {
    return this.#map.places.shards
  }

  /** Recomputes which replicas accept requests. Call it when a replica may have changed, joined or left. */
  refreshServing(): void {
    const serving: (Replica | undefined)[] = new Array(this.count).fill(undefined)
    for (const [shard, local] of this.#options.local.all)
      if (this.#isServing(shard, local)) serving[shard] = local.replica
    this.#serving = serving
  }

  #isServing(shard: number, { id, replica }: LocalShard): boolean {
    return replica.members.includes(id) && !this.places[shard]?.leaving.includes(id)
  }

  /** Each shard's current and planned nodes, leader and key count, according to the latest reports. */
  get #overview(): readonly object[] {
    const reports = this.members.flatMap((node) => this.#neighbours.reportOf(node)?.replicas ?? [])
    return this.places.map(({ replicas, wanted }, shard) => {
      const { first, last } = slotsOf(shard, this.count)
      const leader = reports.find((report) => report.shard === shard && report.isLeader)
      const place = { shard, slots: [first, last], nodes: replicas.map(nodeOf), wanted }
      return { ...place, leader: leader ? nodeOf(leader.id) : null, keys: leader?.keys ?? null }
    })
  }

  /** Executes a command from the rebalancer. Resolves with the reason if it fails. */
  #executeCommand(order: Order): Promise<string | undefined> {
    return this.#perform(order).catch((error: unknown) => String(error)) // the rebalancer's next round retries
  }

  async #perform(order: Order): Promise<string | undefined> {
    const { shard, id } = order
    if (order.kind === 'start') return this.#options.local.join(order, order.voters)
    const replica = this.#options.local.all.get(shard)?.replica
    if (replica?.status.role !== 'leader') return `this node is not the leader of shard ${shard}`
    if (order.kind === 'lead') {
      await replica.handOver(id)
      return undefined
    }
    const change: MembersChange =
      order.kind === 'remove'
        ? { kind: 'remove', id }
        : { kind: 'add', id, address: formatAddress(addressOfReplica(id, shard)) }
    return new Promise((resolve) =>
      replica.changeMembers(change, (outcome) => resolve(failureReasonOf(outcome)), order.seen),
    )
  }

  find(shard: number): Replica | undefined {
    return this.#serving[shard]
  }

  redirectFor(slot: number): NotDone {
    const node = nodesFor(shardOf(slot, this.count), this).find((each) => each !== this.id)
    const address = node === undefined ? undefined : this.addressOf(node)
    if (node === undefined || address === undefined) {
      const reason = `no running node has slot ${slot}`
      return { kind: 'not done', reason, asRedis: `CLUSTERDOWN ${reason}` }
    }
    const asRedis = `MOVED ${slot} ${formatRedisAddress(address)}`
    return { kind: 'not done', reason: `slot ${slot} is on ${node}, not on this node`, asRedis, elsewhere: node }
  }

  readonly logOf = (operation: LogOperation | Query): LogStatus | undefined => {
    const slot = routeOf(operation)
    if (typeof slot !== 'number') return undefined
    const shard = shardOf(slot, this.count)
    const status = this.find(shard)?.status
    if (status === undefined) return undefined
    const { members, leader, appliedIndex } = status
    return { shard, members: members.map(nodeOf), leader: leader && nodeOf(leader), appliedIndex }
  }

  isResponsibleFor(shard: number): boolean {
    return !this.#map.isKnown || this.#isMaster(shard) // without a map, absent shards fail
  }

  get members(): readonly ServerId[] {
    return this.own.members
  }

  isUp(node: ServerId): boolean {
    return node === this.id || this.#neighbours.reportOf(node) !== undefined
  }

  addressOf(node: ServerId): Address | undefined {
    return this.#neighbours.addressOf(node)
  }

  readonly update: HttpService['update'] = (...asked) => this.#service.update(...asked)
  readonly query: HttpService['query'] = (...asked) => this.#service.query(...asked)
  readonly read: HttpService['read'] = (...asked) => this.#service.read(...asked)

  get room() {
    return this.#options.local.room
  }

  capture(): undefined {
    return undefined // `#backups` captures all shards
  }

  /** Changes the membership. Before a node is removed, its shards are moved to other nodes. */
  readonly changeMembers: Replica['changeMembers'] = (change, settle, seen) => {
    const isOneOfMany = change.kind === 'remove' && this.members.length > 1 && this.members.includes(change.id)
    if (!isOneOfMany || this.own.status.role !== 'leader') return this.own.changeMembers(change, settle, seen)
    void this.#rebalancer.decommission(change.id).then(settle)
  }

  /** The cluster's status, with the key counts of the shards that this node is the master of. */
  get status(): Status {
    const keys = { count: 0, expiring: 0 }
    const storage: StorageStatus[] = []
    for (const [shard, { replica }] of this.#options.local.all) {
      const { status } = replica
      for (const { usedBytes, quotaBytes } of status.storage) storage.push({ usedBytes, quotaBytes, shard })
      if (!this.isResponsibleFor(shard)) continue
      keys.count += status.keys?.count ?? 0
      keys.expiring += status.keys?.expiring ?? 0
    }
    const replicas = Array.from(this.#options.local.all, ([shard, { replica }]) => {
      const { role, term, commitIndex, appliedIndex } = replica.status
      return { shard, role, term, commitIndex, appliedIndex }
    })
    return { ...this.own.status, shards: this.count, keys, storage, replicas }
  }

  get #report(): NodeReport {
    const { id, clients } = this.#options
    const replicas = Array.from(this.#options.local.all, ([shard, local]): ReplicaReport => {
      const { id, founders, replica } = local
      const { role, term, members: voters, learners = [], retired = [], keys, storage } = replica.status
      const [isLeader, underWay] = [role === 'leader', replica.requestsInFlight]
      const isSentAway = this.places[shard]?.leaving.includes(id) ?? false
      const group = { term, voters, learners, retired }
      return {
        shard,
        id,
        founders,
        ...group,
        isLeader,
        underWay,
        isSentAway,
        keys: keys?.count ?? 0,
        storage: storage[0],
      }
    })
    return { id, clients, replicas, maxMemoryBytes: this.#options.local.maxMemoryBytes }
  }
}

/** Returns the reason for a failure, if the outcome has one. */
function failureReasonOf(outcome: Outcome): string | undefined {
  return 'reason' in outcome ? outcome.reason : undefined
}
