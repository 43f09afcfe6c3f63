/**
 * An operation-based CRDT. Each node appends its additions to a log, and the other nodes pull what is new from that
 * log. A node remembers how far it has read each log, so it applies every addition exactly once.
 */
import type { Node } from '#challenges/node'

const PULL_MS = 180

/** Starts a node. */
export function start(node: Node): void {
  const log = node.disk.keys().map((key) => node.disk.get<number>(key) ?? 0)
  let durable = log.length
  let remoteSum = 0
  const positions = new Map<string, number>() // after a restart, the node reads every log from the beginning

  node.on<{ delta: number }>('add', async ({ delta }) => {
    const length = log.push(delta)
    node.disk.set(String(length), delta)
    await node.disk.sync()
    durable = Math.max(durable, length)
  })

  node.on('read', () => ({ value: log.slice(0, durable).reduce((sum, delta) => sum + delta, remoteSum) }))
  node.on<{ position: number }>('pull', ({ position }) => ({ deltas: log.slice(position, durable) }))

  async function pull(peer: string): Promise<void> {
    const position = positions.get(peer) ?? 0
    const { deltas } = await node.rpc<{ deltas: number[] }>(peer, { type: 'pull', position })
    if ((positions.get(peer) ?? 0) !== position) return // another pull was faster
    for (const delta of deltas) remoteSum += delta
    positions.set(peer, position + deltas.length)
  }

  let turn = 0
  node.every(PULL_MS, () => {
    const peer = node.peers[turn++ % node.peers.length]
    if (peer !== undefined) pull(peer).catch(() => {}) // the next turn is the retry
  })
}
