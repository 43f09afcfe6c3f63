/** The faults from which the random checks draw. Each has its own end, so that any of them can overlap. */

import type { Random } from '#message-passing/random'
import type { Cluster, Crash } from '#minikv-checks/cluster/cluster.node'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { diskOf } from '#minikv-checks/single/disk-faults.node'
import { slowDownSyncs } from '#minikv-checks/snapshots/disk.node'
import { showSize } from '#minikv-checks/snapshots/sizes.node'
import { SlowLinks } from '#minikv-checks/snapshots/slow-links.node'

/** How long all data takes on a slow disk or a slow link. That leaves time for an election, or for another fault. */
const SLOW_MS = 400
/** How long a call takes at most on a slow disk, besides its bytes. That widens the gaps between a snapshot's calls. */
const SLOW_CALL_MS = 12
/** How long the one disk call takes that `hangs`. Meanwhile, a node can restart its replica or install a snapshot. */
const HANG_MS = 1_200

/** What can happen to a node. Nothing reaches a `deaf` node, and nothing leaves a `mute` one. */
export type Fault =
  | Crash
  | 'crash of all'
  | 'is full'
  | 'fails a write'
  | 'fails a sync'
  | 'stalls'
  | 'hangs'
  | 'cut'
  | 'deaf'
  | 'mute'
  | 'one link'
  | 'pair'
  | 'all cut'
  | 'reset'
  | 'pause'
  | 'late from'
  | 'late to'
  | 'slow link'
  | 'slow disk'

/** The faults that test what a node saves. */
export const STORAGE_FAULTS: readonly Fault[] = [
  'kill',
  'power failure',
  'torn write',
  'crash of all',
  'is full',
  'fails a write',
  'fails a sync',
  'fails a sync',
  'stalls',
]

/** The faults that test what a node sends, and what it believes about the others. */
export const NETWORK_FAULTS: readonly Fault[] = [
  'cut',
  'cut',
  'deaf',
  'deaf',
  'mute',
  'one link',
  'pair',
  'pause',
  'reset',
  'late from',
  'late to',
  'kill',
  'power failure',
]

/** Ends a fault. Only the first call has an effect. */
export type End = () => Promise<void>

type Block = (from: string, to: string) => boolean

export class Faults {
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #slowBytesPerMs: number
  readonly #links: ReadonlyMap<string, SlowLinks>
  /** For a node whose disk is slow, the function that returns the delay of its next call. */
  readonly #callDelays = new Map<string, () => number>()
  /** The nodes whose next disk call hangs. */
  readonly #hanging = new Set<string>()
  readonly #blocks = new Set<Block>()
  readonly #ongoing = new Set<End>()
  /** Each function delivers the messages of a connection that has broken. */
  readonly #late: (() => void)[] = []

  /** Create it before any node starts. `dataBytes` is the size of the store. */
  constructor(cluster: Cluster, dataBytes: number) {
    this.#cluster = cluster
    this.#random = cluster.random.fork('faults')
    this.#slowBytesPerMs = dataBytes / SLOW_MS
    this.#links = new Map(cluster.nodes.map((node) => [node, new SlowLinks(cluster, node, Infinity)]))
    for (const node of cluster.nodes) {
      const disk = diskOf(cluster.lab, node)
      const { drawLatencyMs } = disk
      disk.drawLatencyMs = (kind) =>
        drawLatencyMs.call(disk, kind) + (this.#hanging.delete(node) ? HANG_MS : (this.#callDelays.get(node)?.() ?? 0))
    }
  }

  /**
   * Starts a fault at once, so it can strike inside a disk call. `peer` is the other end for a fault of one link.
   * A `slow disk` must start before any aim at that disk, and end after it.
   */
  start(fault: Fault, node: string, peer: string): End {
    const finish = this.#cluster.lab.program(node).isRunning ? this.#inject(fault, node, peer) : undefined
    const end = async () => {
      if (this.#ongoing.delete(end)) await finish?.()
    }
    this.#ongoing.add(end)
    return end
  }

  /** Ends all faults, the latest first. Late messages stay on their way. */
  async endAll(): Promise<void> {
    for (const end of [...this.#ongoing].toReversed()) await end()
  }

  /** Call it once the nodes have recovered. */
  forbidExits(): void {
    for (const node of this.#cluster.working) this.#cluster.lab.program(node).mayExit = false
  }

  /** Delivers the messages of the connections that have broken. Returns false if there are none. */
  deliverLate(): boolean {
    const deliveries = this.#late.splice(0)
    for (const deliver of deliveries) deliver()
    return deliveries.length > 0
  }

  #inject(fault: Fault, node: string, peer: string): (() => unknown) | undefined {
    const cluster = this.#cluster
    const others = cluster.inUse.filter((each) => each !== node)
    switch (fault) {
      case 'kill':
      case 'power failure':
      case 'torn write':
        return this.#crash(fault, [node])
      case 'crash of all':
        return this.#crash(this.#random.chance(0.7) ? 'power failure' : 'torn write', cluster.working)
      case 'is full':
      case 'fails a write':
      case 'fails a sync':
      case 'stalls':
        return this.#breakDisk(node, fault)
      case 'hangs':
        return this.#hang(node)
      case 'cut':
        return this.#cut([node], others)
      case 'one link':
        return this.#cut([node], [peer])
      case 'pair':
        return this.#cut(
          [node, peer],
          others.filter((each) => each !== peer),
        )
      case 'all cut':
        return this.#block(() => true, 'all links are cut', 'the links work again')
      case 'deaf':
        return this.#hold(others, [node])
      case 'mute':
        return this.#hold([node], others)
      case 'reset':
        return void cluster.reset(node)
      case 'pause':
        return this.#pause(node)
      case 'late from':
        return this.#strand(node, peer)
      case 'late to':
        return this.#strand(peer, node)
      case 'slow link':
        return this.#slowDownLinks(node)
      case 'slow disk':
        return this.#slowDownDisk(node)
    }
  }

  #crash(how: Crash, nodes: Nodes): End {
    const cluster = this.#cluster
    cluster.crash(how, ...nodes)
    return async () => {
      const stopped = nodes.filter((node) => !cluster.lab.program(node).isRunning)
      // Otherwise the peers notice only when they next send, or when they give up.
      if (this.#random.chance(0.8)) for (const node of stopped) cluster.network.reset(node)
      cluster.repairDisks(...stopped)
      await cluster.start(...stopped)
    }
  }

  /** A program may exit if its disk fails while it starts or recovers, so any exit is allowed until `forbidExits`. */
  #breakDisk(node: string, fault: Parameters<Cluster['breakDisk']>[1]): End {
    const cluster = this.#cluster
    const program = cluster.lab.program(node)
    program.mayExit ||= fault !== 'stalls'
    cluster.breakDisk(node, fault)
    return async () => {
      cluster.repairDisks(node)
      if (program.exit !== undefined) await cluster.start(node)
    }
  }

  #hang(node: string): End | undefined {
    const { lab } = this.#cluster
    if (!this.#cluster.acts()) return undefined
    lab.noteFault(`the next disk call of ${node} takes ${HANG_MS / 1_000} s`)
    this.#hanging.add(node)
    const hung = lab.sleep(HANG_MS - 1) // its end is awaited until just before the call returns
    return () => hung.then(() => void this.#hanging.delete(node))
  }

  #cut(some: Nodes, others: Nodes): (() => void) | undefined {
    const leads: Block = (from, to) => some.includes(from) && others.includes(to)
    const subject = `the links between ${list(some)} and ${others.length > 1 ? 'the others' : others}`
    const end = this.#block((from, to) => leads(from, to) || leads(to, from), `${subject} are cut`, `${subject} work`)
    return () => {
      // What the links have held is lost with the connections, or it arrives now.
      if (this.#random.chance(0.5)) this.#cluster.reset(...some)
      end?.()
    }
  }

  #hold(senders: Nodes, receivers: Nodes): (() => void) | undefined {
    const subject = `messages from ${list(senders)} to ${list(receivers)}`
    const block: Block = (from, to) => senders.includes(from) && receivers.includes(to)
    return this.#block(block, `${subject} are held up`, `${subject} arrive again`)
  }

  #block(block: Block, text: string, textAtEnd: string): (() => void) | undefined {
    if (!this.#cluster.acts()) return undefined
    const isBlocked: Block = (from, to) => [...this.#blocks].some((each) => each(from, to))
    this.#blocks.add(block)
    this.#cluster.network.set(isBlocked, text)
    return () => {
      this.#blocks.delete(block)
      this.#cluster.network.set(isBlocked, textAtEnd)
    }
  }

  #pause(node: string): () => void {
    this.#cluster.pause(node)
    return () => this.#cluster.resume(node)
  }

  /** Breaks a connection once it has a message, which then waits for `deliverLate`. */
  #strand(from: string, to: string): () => Promise<void> {
    const { lab, network } = this.#cluster
    const strand = async () => {
      const [count, end] = [network.sent(from, to), this.#hold([from], [to])]
      if (end !== undefined && (await lab.until(() => network.sent(from, to) > count, 2 * ROUND_MS))) {
        await lab.sleep(this.#random.integer(1, ROUND_MS / 2))
        const release = network.strand(from, to)
        lab.noteFault(`${from}'s connection to ${to} breaks, with its messages still on their way`)
        this.#late.push(() => {
          lab.noteFault(`${from}'s old messages reach ${to}`)
          release()
        })
      }
      end?.()
    }
    const stranded = strand()
    return () => stranded
  }

  #slowDownLinks(node: string): (() => void) | undefined {
    const [{ lab }, links] = [this.#cluster, this.#links.get(node)]
    if (links === undefined || !this.#cluster.acts()) return undefined
    links.bytesPerMs = this.#slowBytesPerMs
    lab.noteFault(`the links to ${node} carry ${showSize(1_000 * links.bytesPerMs)}/s`)
    return () => {
      links.bytesPerMs = Infinity
      // A design that resends on a timer can queue many seconds of data, and the fault would last that long.
      const isCongested = links.backlogMs > SLOW_MS
      if (isCongested) this.#cluster.network.reset(node)
      lab.note(`the links to ${node} are fast again${isCongested ? ', and its connections are reset' : ''}`)
    }
  }

  #slowDownDisk(node: string): (() => void) | undefined {
    const { lab } = this.#cluster
    if (!this.#cluster.acts()) return undefined
    lab.noteFault(`the disk of ${node} syncs ${showSize(1_000 * this.#slowBytesPerMs)}/s`)
    const random = this.#random.fork(`disk ${node} ${lab.sim.nowMs}`)
    this.#callDelays.set(node, () => random.uniform() * SLOW_CALL_MS)
    const speedUp = slowDownSyncs(lab, node, this.#slowBytesPerMs)
    return () => {
      this.#callDelays.delete(node)
      speedUp()
    }
  }
}
