/**
 * The nodes of one run, with the faults and the commands that a scenario can aim at them.
 *
 * A scenario reacts to what the nodes do, so its run is shrunk by skipping its actions. Skipping never adds a fault, and
 * a leader is demanded only of a majority that can communicate. So a correct program passes whatever is skipped.
 */
import type { Random } from '#message-passing/random'
import { Connections } from '#minikv-checks/cluster/connections.node'
import { forbidFloods } from '#minikv-checks/cluster/flood.node'
import { Membership } from '#minikv-checks/cluster/membership'
import { Monitor } from '#minikv-checks/cluster/monitor.node'
import { list, type Nodes, PeerNetwork } from '#minikv-checks/cluster/network.node'
import type { ClientOptions } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { PORT, serverArgs } from '#minikv-checks/harness/program.node'
import type { Command } from '#minikv-checks/harness/reply'
import { Inspector } from '#minikv-checks/inspection/inspector.node'

/** The nodes a, b and c have different ports, as on one machine. Further hosts use the same ones again. */
const PEER_PORTS = { first: 7401, count: 3 }
/** The time within which a majority must have a leader that answers. */
export const RECOVERY_MS = 5_000
/** The reply to a command that shrinking has left out. */
export const SKIPPED = '(no reply: not sent)'

/** The ways in which a node can go down. */
export type Crash = 'kill' | 'power failure' | 'torn write'

/** Returns the cluster that a run has created, if any. */
export function clusterIn(lab: Lab): Cluster | undefined {
  return lab.parts.find((part) => part instanceof Cluster)
}

/** Returns 0 for the node a, 1 for b, and so on. */
function placeOf(node: string): number {
  return node.charCodeAt(0) - 'a'.charCodeAt(0)
}

/** Returns a node's ID and address, as `--peers` and `MEMBER ADD` take them. */
export function peerOf(node: string): string {
  return `${node}=${node}:${PEER_PORTS.first + (placeOf(node) % PEER_PORTS.count)}`
}

export class Cluster {
  readonly lab: Lab
  /** All hosts, including the spare ones, which can join later. */
  readonly nodes: Nodes
  readonly membership: Membership
  readonly random: Random
  readonly network: PeerNetwork
  readonly monitor: Monitor
  readonly inspector: Inspector
  /** How long to wait for an election that need not happen. It grows with the time that the first one took. */
  patienceMs = 1_500
  /** Additional flags for every node that starts from now on. */
  flags: readonly string[] = []
  /** Numbers the next action, and returns false if it is skipped. */
  readonly acts: () => boolean
  readonly #connections: Connections
  readonly #faultyDisks = new Set<string>()
  /** The flags with which each founder, and each spare host that has been started, finds its peers. */
  readonly #peerFlags: Map<string, readonly string[]>

  constructor(lab: Lab, nodes: Nodes, random: Random, acts: () => boolean, founders: Nodes = nodes) {
    this.lab = lab
    this.nodes = nodes
    this.membership = new Membership(nodes, founders)
    this.#peerFlags = new Map(founders.map((node) => [node, ['--peers', founders.map(peerOf).join()]]))
    this.random = random
    this.acts = acts
    this.network = new PeerNetwork(lab, nodes)
    this.#connections = new Connections(lab)
    this.monitor = new Monitor(lab, nodes)
    this.inspector = new Inspector(lab, nodes, founders)
    lab.parts.push(this)
    forbidFloods(lab, nodes)
    this.network.onNews = (node) => this.monitor.onNews(node)
    this.inspector.onState = (node, state) => this.monitor.onPublished(node, state)
  }

  get nowMs(): number {
    return this.lab.sim.nowMs
  }

  /** The members after the changes that are known to be committed. */
  get members(): Nodes {
    return this.membership.members
  }

  /** All nodes except the spare hosts that have never been started. */
  get inUse(): Nodes {
    return this.nodes.filter((node) => this.#peerFlags.has(node))
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.random.integer(0, choices.length)] as T // the index is in range
  }

  /** Returns the members other than `excluded`, in random order. */
  others(...excluded: Nodes): string[] {
    const order: string[] = []
    for (const node of this.members)
      if (!excluded.includes(node)) order.splice(this.random.integer(0, order.length + 1), 0, node)
    return order
  }

  /** Starts those of the nodes that are down. A spare host gets `--join`, and keeps the `--peers` of its first start. */
  async start(...nodes: Nodes): Promise<void> {
    const start = async (node: string) => {
      const peers = this.#peerFlags.get(node) ?? ['--join', '--peers', [...this.members, node].map(peerOf).join()]
      this.#peerFlags.set(node, peers)
      await this.lab.program(node).start([...serverArgs(PORT + placeOf(node)), '--id', node, ...peers, ...this.flags])
      await this.lab.listening(node)
      this.monitor.refresh(node)
    }
    await Promise.all(nodes.filter((node) => !this.lab.program(node).isRunning).map(start))
  }

  crash(how: Crash, ...nodes: Nodes): void {
    for (const node of nodes) {
      if (!this.acts()) continue
      if (how === 'kill') this.lab.program(node).kill()
      else this.lab.program(node).powerFailure({ loseAll: how === 'power failure' })
    }
  }

  /** Crashes nodes, and starts them at once with a working disk. Their peers notice at once, too. */
  async reboot(how: Crash, ...nodes: Nodes): Promise<void> {
    for (const node of nodes) {
      if (!this.acts()) continue
      this.network.reset(node)
      if (how === 'kill') this.lab.program(node).kill()
      else this.lab.program(node).powerFailure({ loseAll: how === 'power failure' })
    }
    this.repairDisks(...nodes)
    await this.start(...nodes)
  }

  breakDisk(node: string, fault: 'stalls' | 'is full' | 'fails a write' | 'fails a sync'): void {
    if (!this.acts()) return
    const { disk } = this.lab.program(node)
    this.#faultyDisks.add(node)
    if (fault === 'stalls') disk.delaySyncs(Infinity)
    else if (fault === 'is full') disk.failWrites(Infinity)
    else if (fault === 'fails a write') disk.failWrites(1)
    else disk.failSyncs(1)
  }

  repairDisks(...nodes: Nodes): void {
    for (const node of nodes.filter((each) => this.#faultyDisks.has(each))) {
      const { disk } = this.lab.program(node)
      disk.delaySyncs(0)
      disk.failWrites(0)
      disk.failSyncs(0)
    }
  }

  pause(...nodes: Nodes): void {
    for (const node of nodes) if (this.acts()) this.lab.sim.pause(node)
  }

  resume(...nodes: Nodes): void {
    for (const node of nodes) this.lab.sim.resume(node)
  }

  reset(...nodes: Nodes): void {
    if (!this.acts()) return
    this.lab.noteFault(`the peer connections of ${list(nodes)} are reset`)
    for (const node of nodes) this.network.reset(node)
  }

  /** From now on, only nodes of the same group can communicate. A node that is in no group is alone. */
  split(...groups: readonly Nodes[]): void {
    if (!this.acts()) return this.heal()
    const alone = this.inUse.filter((node) => !groups.some((group) => group.includes(node)))
    const sides = [...groups, ...alone.map((node) => [node])].map(list)
    const isOneAlone = groups.length === 1 && alone.length === 1
    const text = isOneAlone ? `only ${alone} is cut off` : `the network splits: ${sides.toSorted().join(' | ')}`
    this.network.set((from, to) => !groups.some((group) => group.includes(from) && group.includes(to)), text)
  }

  /** Cuts one node off, and connects all others. */
  isolate(node: string): void {
    this.split(this.nodes.filter((other) => other !== node))
  }

  /** Also blocks the messages from some nodes to others. */
  block(some: Nodes, others: Nodes): void {
    if (!this.acts()) return
    const isBlocked = (from: string, to: string) =>
      !this.network.isOpen(from, to) || (some.includes(from) && others.includes(to))
    this.network.set(isBlocked, `messages from ${list(some)} to ${list(others)} are held up`)
  }

  unblock(some: Nodes, others: Nodes): void {
    const isBlocked = (from: string, to: string) =>
      !this.network.isOpen(from, to) && !(some.includes(from) && others.includes(to))
    const [senders, receivers] = [list(some), list(others)]
    const route = senders === receivers ? `between ${senders}` : `from ${senders} to ${receivers}`
    this.network.set(isBlocked, `messages ${route} arrive again`)
  }

  heal(): void {
    this.network.set(() => false, 'the network heals')
  }

  /** Ends every fault. */
  async recover(): Promise<void> {
    this.heal()
    this.resume(...this.nodes)
    this.repairDisks(...this.nodes)
    await this.start(...this.inUse)
  }

  /** Returns the node among these that leads the latest term that has had a leader. */
  leaderAmong(nodes: Nodes): string | undefined {
    const { monitor } = this
    return nodes.find((node) => monitor.isLeader(node) && monitor.term(node) >= monitor.lastTerm)
  }

  /** The nodes that run, and are not paused. */
  get working(): Nodes {
    return this.nodes.filter((node) => this.lab.program(node).isRunning && !this.lab.world.isPaused(node))
  }

  /** A majority of working nodes with working disks that can all communicate, and have no link to another working node. */
  get majority(): Nodes | undefined {
    const { working, network } = this
    const sideOf = (node: string) => working.filter((other) => network.isOpen(node, other))
    const fits = (node: string, side: Nodes) => {
      const disk = this.lab.world.disks.get(node)
      if (disk?.syncDelayMs === Infinity || disk?.failing.writes === Infinity) return false
      return working.every((other) =>
        [network.isOpen(node, other), network.isOpen(other, node)].every((isOpen) => isOpen === side.includes(other)),
      )
    }
    return working
      .map(sideOf)
      .find((side) => this.membership.isMajority(side) && side.every((node) => fits(node, side)))
  }

  /** Waits for a leader. Fails if a majority can communicate and elects none. Without such a majority, returns any node. */
  async leader(): Promise<string> {
    const { majority } = this
    const nodes = majority ?? this.working
    await this.lab.until(() => this.leaderAmong(nodes) !== undefined, majority ? RECOVERY_MS : this.patienceMs)
    const leader = this.leaderAmong(nodes)
    if (leader !== undefined || majority === undefined) return leader ?? this.pick(this.members)
    const seen = `${list(majority)} could communicate for 5 s, and elected no leader.`
    return this.lab.fail('a majority has a leader within 5 s', seen)
  }

  /** Sends a command on a connection on which no other waits, unless shrinking skips it. */
  async send(node: string, ...command: Command): Promise<string> {
    return this.acts() ? this.request(node, command) : SKIPPED
  }

  /** Sends a command on a connection on which no other waits. */
  request(node: string, command: Command, options: ClientOptions = {}): Promise<string> {
    return this.#connections.request(node, command, { name: `at ${node}`, timeoutMs: 30_000, ...options })
  }

  /** Waits for a promise, but not for longer than `timeoutMs`. */
  within<T>(timeoutMs: number, promise: Promise<T>): Promise<T | undefined> {
    return Promise.race([promise, this.lab.sleep(timeoutMs).then(() => undefined)])
  }
}
