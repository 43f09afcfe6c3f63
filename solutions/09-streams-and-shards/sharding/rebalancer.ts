/**
 * Rebalances shards as nodes join and leave. It runs on the cluster's leader as a stateless reconciliation loop: each
 * round observes the cluster and takes one step (see `nextStep`) for some shards. If the leader crashes during a move,
 * the next leader resumes it.
 */
import type { NotDone, Outcome, StorageStatus } from '#key-value-service/service'
import { type CancelTimer, type Clock, sleep } from '#message-passing/clock'
import { type NodeId, nextStep, type Replica, type ShardState, type Step } from '#streams-and-shards/move'
import type { PeerStatusPoller, ReplicaReport } from '#streams-and-shards/sharding/peer-status'
import {
  type ClusterState,
  findRemovalObstacle,
  planPlacement,
  shardsFullWithout,
} from '#streams-and-shards/sharding/removal-check'
import { nodeOf, type ShardMap, type ShardPlace } from '#streams-and-shards/sharding/shard-map'

/** A shard's state, with the report of its leader. */
export interface ObservedShard extends ShardState {
  readonly shard: number
  readonly report: ReplicaReport
}

/** Options for `Rebalancer`. */
export interface RebalancerOptions {
  readonly clock: Clock
  readonly copies: number
  readonly map: ShardMap
  readonly neighbours: PeerStatusPoller
  /** Returns whether this node is the cluster's leader. */
  isLeader(): boolean
  /** Returns the voting members of the cluster. */
  members(): readonly NodeId[]
  /** Executes a step that changes the replicas. Resolves when the step has started or failed. */
  execute(step: Exclude<Step, { readonly kind: 'drain' | 'serve' | 'wait' }>, seen: ObservedShard): Promise<void>
  /**
   * Removes a node from the cluster, once the node holds no more shards. Resolves with the reason if the removal fails.
   */
  removeNode(node: NodeId): Promise<string | undefined>
}

const ROUND_MS = 250

/** The pause between rounds while every shard is in place. A change of the members or of the map ends it early. */
const BALANCED_ROUND_MS = 1_000

/** How long a request to remove a node waits before it returns the progress so far. */
const DECOMMISSION_WAIT_MS = 4_000

/** How often that request checks for the end. A removed node drains only briefly, and may have to pass the response on. */
const DECOMMISSION_POLL_MS = 25

/** The limit on concurrent shard moves. Each move copies a shard's data, which slows down the other shards. */
const MOVES_MAX = 2

export class Rebalancer {
  readonly #options: RebalancerOptions
  #cancel: CancelTimer = () => {}
  #isStopped = false
  /** Why the last attempt to remove a node without shards failed. */
  #removalError: string | undefined
  /** The node whose removal is in the log and not committed yet. It is already missing from `members`. */
  #removing: NodeId | undefined
  /** What the last round saw and when, if it found nothing to do. */
  #balanced: (Pick<ClusterState, 'places' | 'members'> & { readonly atMs: number }) | undefined

  constructor(options: RebalancerOptions) {
    this.#options = options
  }

  start(): void {
    this.#cancel = this.#options.clock.schedule(
      ROUND_MS,
      () => void this.#round().finally(() => this.#isStopped || this.start()),
    )
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel()
  }

  /** Returns the shards that the removal of `node` would leave full, each with its future quota. */
  fullWithout(node: NodeId): readonly StorageStatus[] {
    return shardsFullWithout(this.#cluster, node, (each) => this.#options.neighbours.reportOf(each))
  }

  /**
   * Removes a node from the cluster once its shards are elsewhere. Resolves when the node has left. If that takes
   * longer than `DECOMMISSION_WAIT_MS`, resolves with the progress so far, and the removal continues in the background.
   * A removal that cannot finish is rejected before it changes anything.
   */
  async decommission(node: NodeId): Promise<Outcome> {
    const { clock, map, members, neighbours } = this.#options
    const byMs = clock.now() + DECOMMISSION_WAIT_MS
    const [isRead] = await Promise.all([map.refresh(0), neighbours.poll()])
    if (!isRead) return { kind: 'not done', reason: 'cannot read the shard map: the cluster has no majority' }
    const isPending = () => members().includes(node) || this.#removing === node
    let mayBeRecorded = false // a write that was not confirmed can still commit
    while (isPending() && !map.places.leavingNodes.includes(node)) {
      const obstacle = findRemovalObstacle(this.#cluster, node)
      // If two nodes are down, the plan may move each node's shards to the other node. Each node is then an obstacle to
      // the removal of the other. This obstacle is tolerated, because otherwise neither node could ever be removed.
      const isTolerated = obstacle?.isOtherNodeDown && !this.#cluster.isUp(node)
      if (obstacle !== undefined && !isTolerated)
        return { kind: mayBeRecorded ? 'perhaps done' : 'not done', reason: obstacle.reason }
      const outcome = await map.tryWrite({ ...map.places, leavingNodes: [...map.places.leavingNodes, node] })
      if (outcome === 'done') break
      mayBeRecorded ||= outcome === 'perhaps done'
      if (clock.now() >= byMs)
        return { kind: 'perhaps done', reason: `the removal of ${node} was not confirmed in time` }
      await sleep(clock, ROUND_MS)
      await map.refresh(0)
    }
    while (isPending() && clock.now() < byMs) await sleep(clock, DECOMMISSION_POLL_MS)
    return isPending() ? this.#progressOf(node) : { kind: 'done' }
  }

  /** Describes a removal that is recorded in the map and has not finished. */
  #progressOf(node: NodeId): NotDone {
    const underWay = { kind: 'not done', isUnderWay: true } as const
    const obstacle = findRemovalObstacle(this.#cluster, node)
    if (obstacle !== undefined) return { ...underWay, isBlocked: true, reason: obstacle.reason }
    const left = this.#options.map.places.shards.filter(({ replicas }) => replicas.map(nodeOf).includes(node)).length
    if (left === 0) return { ...underWay, reason: this.#removalError ?? `${node} is about to leave` }
    return {
      ...underWay,
      reason: `${left} shards are moving from ${node} to other nodes; it will then leave automatically`,
    }
  }

  get #cluster(): ClusterState {
    const { map, members, copies, neighbours } = this.#options
    return { places: map.places, members: members(), copies, isUp: (node) => neighbours.reportOf(node) !== undefined }
  }

  async #round(): Promise<void> {
    const { clock, map, members, neighbours, isLeader } = this.#options
    if (!isLeader() || this.#isIdle) return
    const before = { places: map.places, members: members(), atMs: clock.now() }
    await map.refresh(0) // the previous leader may have changed it
    await neighbours.poll()
    if (!isLeader() || !map.isKnown || !(await this.#plan())) return
    let moves = 0
    let areLeadersInPlace = true
    for (const [shard, { replicas }] of map.places.shards.entries()) {
      const seen = this.#observe(shard)
      areLeadersInPlace &&= seen?.leader === replicas[0]
      if (seen !== undefined && (await this.#advance(seen))) moves += 1
      if (moves === MOVES_MAX) return
    }
    const { leavingNodes, shards } = map.places
    if (moves === 0 && areLeadersInPlace && leavingNodes.length === 0) this.#balanced = before
    const gone = leavingNodes.find((node) => !shards.some(({ replicas }) => replicas.map(nodeOf).includes(node)))
    this.#removing = gone
    this.#removalError = gone === undefined ? undefined : await this.#options.removeNode(gone)
    this.#removing = undefined
  }

  get #isIdle(): boolean {
    const { clock, map, members } = this.#options
    const last = this.#balanced
    return last?.places === map.places && last.members === members() && clock.now() - last.atMs < BALANCED_ROUND_MS
  }

  /** Writes the desired placement to the shard map. Resolves with `true` if the map was already up to date. */
  async #plan(): Promise<boolean> {
    const { map, members } = this.#options
    const { shards, leavingNodes } = map.places
    const leaving = leavingNodes.filter((node) => members().includes(node))
    const present = shards.map((place) => place.wanted)
    const wanted = planPlacement(this.#cluster, leaving)
    if (isSame([leaving, ...wanted], [leavingNodes, ...present])) return true
    const next = shards.map((place, shard) => ({ ...place, wanted: wanted[shard] ?? place.wanted }))
    await map.write({ shards: next, leavingNodes: leaving })
    return false
  }

  /** Returns a shard's state, or `undefined` if its leader is unknown. */
  #observe(shard: number): ObservedShard | undefined {
    const { neighbours, members } = this.#options
    const reports = new Map<string, ReplicaReport>()
    for (const node of members())
      for (const report of neighbours.reportOf(node)?.replicas ?? [])
        if (report.shard === shard) reports.set(report.id, report)
    const leaders = [...reports.values()].filter(({ isLeader }) => isLeader)
    const report = leaders.toSorted((one, other) => other.term - one.term)[0]
    if (report === undefined) return undefined
    const stateOf = (id: string): Replica['state'] => {
      const found = reports.get(id)
      if (found === undefined) return 'down'
      if (!found.isSentAway) return 'serving'
      return found.underWay > 0 ? 'draining' : 'drained'
    }
    const { voters, learners, retired } = report
    const replicas = [
      ...voters.map((id) => ({ id, node: nodeOf(id), state: stateOf(id) })),
      ...learners.map((id) => ({ id, node: nodeOf(id), state: 'catching up' as const })),
    ]
    return { shard, report, replicas, leader: report.id, retired }
  }

  /**
   * Takes a shard's next step, if any. Resolves with whether the shard counts against the limit on concurrent moves.
   */
  async #advance(seen: ObservedShard): Promise<boolean> {
    const { map, execute: carryOut } = this.#options
    const place = map.places.shards[seen.shard]
    if (place === undefined) return false
    const { wanted, leaving } = place
    const replicas = sortByPreference(seen.report.voters, wanted)
    const present = { replicas, leaving: leaving.filter((id) => replicas.includes(id)) }
    if (!isSame([replicas, present.leaving], [place.replicas, leaving])) return map.writeShard(seen.shard, present)
    const step = nextStep(seen, wanted) ?? this.#preferredLeaderStep(seen, place)
    if (step === undefined || this.#needsMissingNode(step, seen)) return false
    if (step.kind === 'drain') await map.writeShard(seen.shard, { leaving: [...new Set([...leaving, step.id])] })
    else if (step.kind === 'serve')
      await map.writeShard(seen.shard, { leaving: leaving.filter((id) => id !== step.id) })
    else if (step.kind !== 'wait') await carryOut(step, seen)
    return step.kind !== 'hand over' // copies no data, and repeats while the target replica lags
  }

  /**
   * Returns whether the shard's move is blocked by a node that is down. Such a move may stay blocked for a long time,
   * so it must not count against the limit on concurrent moves.
   */
  #needsMissingNode(step: Step, { replicas }: ObservedShard): boolean {
    const isUp = (node: NodeId) => this.#options.neighbours.reportOf(node) !== undefined
    if (step.kind === 'add') return !isUp(step.node)
    const isBusy = ({ node, state }: Replica) => state === 'draining' || (state === 'catching up' && isUp(node))
    return step.kind === 'wait' && !replicas.some(isBusy)
  }

  /**
   * Returns a step that transfers leadership to the preferred replica. That replica should lead because clients are
   * directed to it first.
   */
  #preferredLeaderStep({ leader, replicas }: ObservedShard, place: ShardPlace): Step | undefined {
    const [first] = place.replicas
    const isReady = replicas.some(({ id, state }) => id === first && state === 'serving')
    return first === undefined || first === leader || !isReady ? undefined : { kind: 'hand over', to: first }
  }
}

/** Sorts replicas by the order of their nodes in `wanted`. Replicas that will be removed come last. */
function sortByPreference(replicas: readonly string[], wanted: readonly NodeId[]): readonly string[] {
  const rankOf = (id: string) => (wanted.includes(nodeOf(id)) ? wanted.indexOf(nodeOf(id)) : wanted.length)
  return replicas.toSorted((one, other) => rankOf(one) - rankOf(other) || (one < other ? -1 : 1))
}

type Lists = readonly (readonly string[])[]

function isSame(one: Lists, other: Lists): boolean {
  return JSON.stringify(one) === JSON.stringify(other)
}
