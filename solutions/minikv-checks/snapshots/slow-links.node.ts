/** Links with a limited bandwidth. The simulator's TCP doesn't know a packet's size, so this paces the sockets' writes. */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import type { KernelSocket } from '#sim/network/socket'

const PACKET_BYTES = 8_000

/**
 * Slows down what the other nodes send to one node. Each connection gets the whole bandwidth, so a design with a second
 * connection for its snapshots is at no disadvantage. Connections that are already open stay fast.
 */
export class SlowLinks {
  /** How many bytes the other nodes have written to the node. */
  sentBytes = 0
  /** It may change at any time. `Infinity` makes the links fast. */
  bytesPerMs: number
  readonly #cluster: Cluster
  readonly #paced = new WeakSet<KernelSocket>()
  /** When each packet leaves its queue, and its size. */
  #packets: { readonly atMs: number; readonly bytes: number }[] = []
  /** How long the packet that is being sent waits in its queue. */
  #waitMs = 0

  constructor(cluster: Cluster, node: string, bytesPerMs: number) {
    this.#cluster = cluster
    this.bytesPerMs = bytesPerMs
    const { network, tcp } = cluster.lab.world
    const senders = cluster.nodes.filter((other) => other !== node)
    for (const sender of senders) {
      const link = network.link(sender, node)
      const { latencyMs } = link.settings
      link.change({ latencyMs: (random) => latencyMs(random) + this.#waitMs })
    }
    const { onAttempt } = tcp
    tcp.onAttempt = (attempt) => {
      onAttempt(attempt)
      if (attempt.problem !== undefined || !cluster.nodes.includes(attempt.host)) return
      for (const socket of tcp.kernelOf(attempt.host).sockets) {
        for (const end of [socket, socket.peer])
          if (senders.includes(end.host) && end.peer.host === node) this.#pace(end)
      }
    }
  }

  /** Whether the last second has used at least half of the bandwidth, counting what is still queued. */
  get isBusy(): boolean {
    this.#packets = this.#packets.filter(({ atMs }) => atMs > this.#cluster.nowMs - 1_000)
    return this.#packets.reduce((sum, { bytes }) => sum + bytes, 0) >= 500 * this.bytesPerMs
  }

  /** How long the last packet will still wait, whatever the bandwidth is from now on. */
  get backlogMs(): number {
    return this.#packets.reduce((most, { atMs }) => Math.max(most, atMs - this.#cluster.nowMs), 0)
  }

  #pace(socket: KernelSocket): void {
    if (this.#paced.has(socket)) return
    this.#paced.add(socket)
    const { write } = socket
    let busyUntilMs = 0
    socket.write = (bytes, joins) => {
      if (this.bytesPerMs === Infinity) return write.call(socket, bytes, joins)
      if (!socket.isOpen) return false
      const { nowMs } = this.#cluster
      let hasRoom = true
      for (let at = 0; at < bytes.length; at += PACKET_BYTES) {
        const packet = bytes.subarray(at, at + PACKET_BYTES)
        busyUntilMs = Math.max(busyUntilMs, nowMs) + packet.length / this.bytesPerMs
        this.#packets.push({ atMs: busyUntilMs, bytes: packet.length })
        this.#waitMs = busyUntilMs - nowMs
        hasRoom = write.call(socket, packet, false)
        this.#waitMs = 0
      }
      this.sentBytes += bytes.length
      return hasRoom
    }
  }
}
