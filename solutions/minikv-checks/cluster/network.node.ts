/** The links between the nodes. A check can block each direction, and watch the traffic without reading it. */
import type { TraceEvent } from '#message-passing/simulation/trace'
import { CLIENT_HOST, type Lab } from '#minikv-checks/harness/lab.node'
import type { KernelSocket } from '#sim/network/socket'

/** The client is next to every node, so that it can act between two messages of the nodes. */
const CLIENT_LATENCY_MS = 0.02

/** A write of at most this size is a keepalive or a transport's acknowledgement, and doesn't count as a message. */
const KEEPALIVE_BYTES_MAX = 4

/** The names of some nodes. */
export type Nodes = readonly string[]

/** Formats names as in "a, b and c". */
export function list(nodes: Nodes): string {
  return nodes
    .toSorted()
    .join(', ')
    .replace(/, (?=\w+$)/, ' and ')
}

export class PeerNetwork {
  /**
   * Whether a link that is blocked from now on drops its packets, which TCP retransmits up to a second after the repair.
   * Otherwise the link holds them, and delivers them at the moment of the repair.
   */
  dropsPackets = false
  /** Called when a node writes something other than its previous message on a link. */
  onNews = (_from: string): void => {}
  /** Called for every message between two nodes. */
  onMessage: ((from: string, to: string, bytes: Uint8Array) => void) | undefined
  readonly #lab: Lab
  readonly #nodes: Nodes
  /** For each blocked link, its held connections with the functions that release them. */
  readonly #blocked = new Map<string, Map<KernelSocket, () => void> | 'cut'>()
  /** The connections on which a message has been held. */
  readonly #carriers = new WeakSet<KernelSocket>()
  readonly #writes = new Map<string, number>()
  readonly #traffic = new Map<string, { readonly count: number; readonly last: Uint8Array }>()

  constructor(lab: Lab, nodes: Nodes) {
    this.#lab = lab
    this.#nodes = nodes
    const { network, tcp } = lab.world
    for (const node of nodes) {
      for (const link of [network.link(CLIENT_HOST, node), network.link(node, CLIENT_HOST)])
        link.change({ latencyMs: () => CLIENT_LATENCY_MS })
    }
    tcp.onMessage = ({ flow: { from, to }, socket }) => {
      if (from !== CLIENT_HOST && to !== CLIENT_HOST) this.#onMessage(from, to, socket)
    }
  }

  /** How many messages one node has sent to another. */
  sent(from: string, to: string): number {
    return this.#traffic.get(`${from} ${to}`)?.count ?? 0
  }

  /** Like `sent`, but it also counts the writes that are as short as a keepalive. */
  writes(from: string, to: string): number {
    return this.#writes.get(`${from} ${to}`) ?? 0
  }

  isOpen(from: string, to: string): boolean {
    return !this.#blocked.has(`${from} ${to}`)
  }

  /** Blocks exactly the links for which `isBlocked` is true. If that changes any, `text` goes into the story. */
  set(isBlocked: (from: string, to: string) => boolean, text: string): void {
    const { nowMs: atMs, recording } = this.#lab.world
    const events: TraceEvent[] = []
    for (const host of this.#nodes) {
      for (const to of this.#nodes) {
        if (host === to || isBlocked(host, to) !== this.isOpen(host, to)) continue
        events.push({ atMs, kind: this.isOpen(host, to) ? 'cut' : 'repair', host, to })
        if (this.isOpen(host, to)) this.#block(host, to)
        else this.#open(host, to)
      }
    }
    const kind = events.some((event) => event.kind === 'cut') ? 'fault' : 'repair'
    if (events.length > 0) recording.push({ atMs, kind, text, events })
  }

  /** Resets a node's connections to its peers. What they carry is lost. */
  reset(node: string): void {
    for (const socket of this.#sockets(node)) {
      for (const end of [socket, socket.peer]) {
        end.pipe.clear()
        end.lose('connection reset')
      }
    }
  }

  /** Breaks the sender's connections that hold messages. Those arrive when the returned function is called. */
  strand(from: string, to: string): () => void {
    const held = this.#blocked.get(`${from} ${to}`)
    if (held === undefined || held === 'cut') return () => {}
    const releases: (() => void)[] = []
    for (const [socket, release] of held) {
      if (!this.#carriers.has(socket)) continue
      releases.push(release, socket.peer.pipe.hold()) // or the receiver's next write would reset the connection
      socket.lose('timed out')
      held.delete(socket)
    }
    return () => {
      for (const release of releases) release()
    }
  }

  /** From now on, each packet between nodes takes up to `latencyMsMax`. */
  slowDown(latencyMsMax: number): void {
    for (const from of this.#nodes) {
      for (const to of this.#nodes)
        this.#lab.world.network
          .link(from, to)
          .change({ latencyMs: (random) => 1 + random.uniform() * (latencyMsMax - 1) })
    }
  }

  #sockets(node: string): readonly KernelSocket[] {
    return this.#lab.world.tcp.socketsOf(node).filter(({ peer }) => peer.host !== CLIENT_HOST)
  }

  #block(from: string, to: string): void {
    const held = this.#sockets(from).filter(({ peer }) => peer.host === to)
    if (this.dropsPackets) this.#lab.world.network.link(from, to).cut()
    this.#blocked.set(
      `${from} ${to}`,
      this.dropsPackets ? 'cut' : new Map(held.map((each) => [each, each.pipe.hold()])),
    )
  }

  #open(from: string, to: string): void {
    const held = this.#blocked.get(`${from} ${to}`)
    this.#blocked.delete(`${from} ${to}`)
    if (held === 'cut') this.#lab.world.network.link(from, to).repair()
    else for (const release of held?.values() ?? []) release()
  }

  #onMessage(from: string, to: string, socket: KernelSocket): void {
    const link = `${from} ${to}`
    const held = this.#blocked.get(link)
    if (held instanceof Map && !held.has(socket)) held.set(socket, socket.pipe.hold())
    const [before, entry] = [this.#traffic.get(link), this.#lab.world.recording.at(-1)]
    if (entry?.kind === 'write') this.#writes.set(link, this.writes(from, to) + 1)
    if (entry?.kind !== 'write' || entry.bytes.length <= KEEPALIVE_BYTES_MAX) return
    if (held instanceof Map) this.#carriers.add(socket)
    this.#traffic.set(link, { count: (before?.count ?? 0) + 1, last: entry.bytes })
    this.onMessage?.(from, to, entry.bytes)
    if (before === undefined || Buffer.compare(before.last, entry.bytes) !== 0) this.onNews(from)
  }
}
