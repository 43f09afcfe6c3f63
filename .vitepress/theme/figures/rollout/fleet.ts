/**
 * Five nodes receive a new release or a new file while clients buy tickets. The nodes are one simulated Raft group, and
 * `next` decides each step. `next` is the reader's version once that exercise is finished.
 */
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { type NodeId, type NodeView, next, type Step } from '#production/rollout'
import type { Message } from '#raft/core/messages'
import { leaderOf } from '#raft/core/state'
import { Cluster } from '#raft/simulated/cluster'
import { type Reply, type ReplyCounts, Requests, type Token } from '../traffic/requests.ts'

const NAMES: readonly NodeId[] = ['a', 'b', 'c', 'd', 'e']
const CONTROL_INTERVAL_MS = 200
/** A node's startup time. After `TIMEOUT_MS` without becoming ready, it counts as broken. */
const START_MS = 2_000
const TIMEOUT_MS = 4_000
/** Without health checks, the controller moves to the next node after this time. */
const BLIND_MS = 400
/** The time that a leader gets to transfer leadership before it is stopped. */
const HAND_OVER_MS = 50
/** The first leader is elected by this time. */
const ELECTED_MS = 800
/** By this time, requests and responses are in flight on all lanes. */
const OPENING_MS = 3_000
const ORDER_MS = 200
/** A node fails a request that isn't committed within this time. Until then, it looks for a leader at an interval. */
const ANSWER_MS_MAX = 300
const FIND_LEADER_MS = 20

/**
 * What is rolled out:
 * - `release`: a program. The controller stops a node and starts it with the new release, even if it was down.
 * - `file`: data for the program. A running node fetches the file, and doesn't restart.
 */
export type Artifact = 'release' | 'file'

interface Member {
  release: number
  /** The earliest time at which the node can start again. */
  startsAtMs: number
  /** When the node was last ready, or was started. */
  seenMs: number
  /** Whether the reader has broken the machine. */
  isBroken: boolean
  /** How often the node has crashed because of its current release or file. */
  crashes: number
}

/** A node as the figure displays it. */
export interface NodeSummary {
  readonly name: NodeId
  readonly release: number
  readonly state: NodeView['state']
  readonly leads: boolean
  readonly isBroken: boolean
  readonly crashes: number
}

/** The state that the figure displays. */
export interface View {
  readonly artifact: Artifact
  /** Whether the controller checks the nodes' health before each step. */
  readonly checksHealth: boolean
  readonly nodes: readonly NodeSummary[]
  readonly release: number
  /** Whether the latest release or file is faulty. */
  readonly isFaulty: boolean
  /** The controller's latest decision, or `null` before the first rollout. */
  readonly step: Step | null
  readonly tokens: readonly Token[]
  /** The replies since the latest rollout started. One that replaces a faulty version continues that one's counts. */
  readonly counts: ReplyCounts
  /** The time since the last ticket was sold. */
  readonly idleMs: number
}

export class Fleet {
  readonly #simulation = new Simulation<Message>({
    seed: 4,
    copy: (message) => message, // servers never mutate a message
    link: { latencyMs: constant(4) },
  })
  readonly #cluster = new Cluster(this.#simulation, NAMES, {
    ...{ isStable: true, isOpen: true },
    ...{ heartbeatMs: 50, electionTimeoutMsMin: 300, electionTimeoutMsMax: 600 },
  })
  readonly #members = new Map<NodeId, Member>(
    NAMES.map((name) => [name, { release: 1, startsAtMs: 0, seenMs: 0, isBroken: false, crashes: 0 }]),
  )
  readonly #artifact: Artifact
  #release = 1
  readonly #faulty = new Set<number>()
  #step: Step | undefined
  readonly #requests = new Requests(this.#simulation)
  #lastNode = ''
  #soldAtMs = 0
  #blindUntilMs = 0
  #checksHealth: boolean

  /** Creates a fleet, and runs it until it sells tickets. */
  static async begin(artifact: Artifact): Promise<Fleet> {
    const fleet = new Fleet(artifact)
    await fleet.pass(OPENING_MS)
    return fleet
  }

  private constructor(artifact: Artifact) {
    this.#artifact = artifact
    this.#checksHealth = artifact === 'release'
    this.#simulation.host('controller', async ({ clock }) => {
      for (;;) {
        await sleep(clock, CONTROL_INTERVAL_MS)
        this.#control()
      }
    })
    this.#simulation.host('customers', async ({ clock }) => {
      await sleep(clock, ELECTED_MS)
      for (;;) {
        this.#requests.send('', this.#pickNode(), (node, reply) => this.#serve(node, reply))
        await sleep(clock, ORDER_MS)
      }
    })
  }

  pass(durationMs: number): Promise<void> {
    return this.#simulation.run(this.#simulation.nowMs + durationMs)
  }

  /** With checks, `next` decides each step. Without, releases go node by node regardless, and files to all at once. */
  setHealthChecks(checksHealth: boolean): void {
    this.#checksHealth = checksHealth
  }

  /** Starts rolling out the next release or file. A faulty one makes a node crash on every start. */
  deploy(isFaulty: boolean): void {
    if (!this.#faulty.has(this.#release)) this.#requests.counts = { done: 0, retry: 0, failed: 0 }
    this.#release += 1
    if (isFaulty) this.#faulty.add(this.#release)
    this.#step = { kind: 'wait', id: NAMES[0] ?? '' }
  }

  /** Breaks or repairs a machine. */
  toggle(name: NodeId): void {
    const member = this.#members.get(name)
    if (member === undefined) return
    member.isBroken = !member.isBroken
    member.startsAtMs = this.#simulation.nowMs + START_MS
    member.seenMs = this.#simulation.nowMs
    if (this.#simulation.isUp(name)) this.#simulation.crash(name)
  }

  /** Repairs a node by hand: replaces its faulty file with the latest good one, and restarts it. */
  repair(name: NodeId): void {
    const member = this.#members.get(name)
    if (member === undefined || this.#simulation.isUp(name)) return
    while (this.#faulty.has(member.release)) member.release -= 1
    if (!this.#faulty.has(this.#release)) member.release = this.#release
    member.crashes = 0
    member.startsAtMs = this.#simulation.nowMs + START_MS
    member.seenMs = this.#simulation.nowMs
  }

  get #isUnderWay(): boolean {
    return this.#step !== undefined && this.#step.kind !== 'done'
  }

  get view(): View {
    return {
      artifact: this.#artifact,
      checksHealth: this.#checksHealth,
      release: this.#release,
      isFaulty: this.#faulty.has(this.#release),
      step: this.#step ?? null,
      tokens: this.#requests.tokens,
      counts: this.#requests.counts,
      idleMs: Math.round(this.#simulation.nowMs - this.#soldAtMs),
      nodes: this.#checkHealth().map(({ id, state, leads }) => ({
        ...{ name: id, state, leads: leads.length > 0 },
        release: this.#members.get(id)?.release ?? 0,
        isBroken: this.#members.get(id)?.isBroken ?? false,
        crashes: this.#members.get(id)?.crashes ?? 0,
      })),
    }
  }

  /** Returns the result of a health check of each node. */
  #checkHealth(): readonly NodeView[] {
    const { nowMs } = this.#simulation
    const [leader] = this.#cluster.leaders()
    return Array.from(this.#members, ([id, member]) => {
      const isReady = this.#cluster.isServing(id) && leaderOf(this.#cluster.state(id)) !== undefined
      if (isReady) member.seenMs = nowMs
      const state = isReady ? 'ready' : nowMs - member.seenMs < TIMEOUT_MS ? 'starting' : 'broken'
      return {
        id,
        runs: this.#nameOf(member.release),
        state,
        votesIn: ['tickets'],
        leads: id === leader ? ['tickets'] : [],
      }
    })
  }

  /** Restarts the nodes that can start, and takes the next step of the rollout. */
  #control(): void {
    for (const [id, member] of this.#members) {
      if (member.isBroken || this.#simulation.isUp(id) || this.#simulation.nowMs < member.startsAtMs) continue
      if (this.#faulty.has(member.release)) this.#crash(id, member)
      else this.#simulation.restart(id)
    }
    if (!this.#isUnderWay) return
    const wanted = this.#nameOf(this.#release)
    this.#step = this.#checksHealth ? next(this.#checkHealth(), wanted) : this.#nextBlindly()
    if (this.#step.kind === 'change') this.#change(this.#step.id)
  }

  /** Crashes a node with a faulty release or file, and schedules its restart, after which it crashes again. */
  #crash(id: NodeId, member: Member): void {
    if (this.#simulation.isUp(id)) this.#simulation.crash(id)
    member.crashes += 1
    member.startsAtMs = this.#simulation.nowMs + START_MS
  }

  /** Picks the next node by name, regardless of health. A file goes to all running nodes at once. */
  #nextBlindly(): Step {
    if (this.#artifact === 'file') for (const id of this.#members.keys()) this.#fetch(id)
    const { nowMs } = this.#simulation
    const [id] = [...this.#members].find(([, { release }]) => release !== this.#release) ?? []
    const away = this.#checkHealth().find(({ state }) => state !== 'ready')
    if (id === undefined) return away === undefined ? { kind: 'done' } : { kind: 'wait', id: away.id }
    if (this.#artifact === 'file' || nowMs < this.#blindUntilMs) return { kind: 'wait', id }
    this.#blindUntilMs = nowMs + BLIND_MS
    return { kind: 'change', id }
  }

  #change(id: NodeId): void {
    if (this.#artifact === 'file') this.#fetch(id)
    else this.#replace(id)
  }

  /** Makes a running node fetch and load the latest file. */
  #fetch(id: NodeId): void {
    const member = this.#members.get(id)
    if (member === undefined || !this.#simulation.isUp(id) || member.release === this.#release) return
    member.release = this.#release
    member.seenMs = this.#simulation.nowMs
    member.crashes = 0
    if (this.#faulty.has(member.release)) this.#crash(id, member)
  }

  /** Stops a node, and starts it with the new release. A leader transfers leadership first. */
  #replace(id: NodeId): void {
    const member = this.#members.get(id)
    if (member === undefined) return
    const [successor] = this.#checkHealth().filter((each) => each.state === 'ready' && each.id !== id)
    const leads = this.#cluster.leaders()[0] === id
    if (leads && successor !== undefined) this.#cluster.handOver(id, successor.id)
    const stopsAtMs = this.#simulation.nowMs + (leads ? HAND_OVER_MS : 0)
    member.startsAtMs = stopsAtMs + START_MS
    this.#simulation.at(stopsAtMs, () => {
      if (this.#simulation.isUp(id)) this.#simulation.crash(id)
      member.release = this.#release
      member.seenMs = stopsAtMs
      member.crashes = 0
    })
  }

  /** Picks the running nodes in turn, as a load balancer does. If no node is running, picks all of them in turn. */
  #pickNode(): NodeId {
    const running = NAMES.filter((name) => this.#cluster.isServing(name))
    const names = running.length > 0 ? running : NAMES
    this.#lastNode = names.find((name) => name > this.#lastNode) ?? names[0] ?? ''
    return this.#lastNode
  }

  /** Forwards an order to the leader. If the node has stopped, the customer retries on a running node. */
  #serve(node: NodeId, reply: (reply: Reply) => void): void {
    if (!this.#cluster.isServing(node)) {
      const to = this.#pickNode()
      return reply(this.#cluster.isServing(to) ? { kind: 'retry', to } : { kind: 'failed' })
    }
    const deadlineMs = this.#simulation.nowMs + ANSWER_MS_MAX
    this.#simulation.at(deadlineMs, () => reply({ kind: 'failed' }))
    const again = () => this.#simulation.at(this.#simulation.nowMs + FIND_LEADER_MS, propose)
    const propose = (): void => {
      if (this.#simulation.nowMs >= deadlineMs) return
      const [leader] = this.#cluster.leaders()
      if (leader === undefined) return again()
      this.#cluster.propose(leader, Uint8Array.of(1), ({ kind }) => {
        if (kind === 'unknown') return
        if (kind !== 'committed') return again()
        this.#soldAtMs = this.#simulation.nowMs
        reply({ kind: 'done' })
      })
    }
    propose()
  }

  #nameOf(release: number): string {
    return `${this.#artifact} ${release}`
  }
}
