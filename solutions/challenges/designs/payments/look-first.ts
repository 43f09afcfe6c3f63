/**
 * Any node charges the orders that it accepts, and nodes never talk to each other. Before each attempt, a node asks the
 * provider whether the order is already charged. The idempotency key only has to cover the short time between that
 * lookup and the charge.
 */
import { type Node, RpcError } from '#challenges/node'

interface Order {
  readonly order: string
  readonly amount: number
}

/** A lookup that takes longer is discarded, because its answer could outlive the key. */
const LOOKUP_TIMEOUT_MS = 700
const CHARGE_TIMEOUT_MS = 2_000
/** Just below the provider's limit. Each node gets an equal share. */
const REQUESTS_PER_SECOND = 19

/** Starts a node. */
export function start(node: Node): void {
  const { disk } = node
  const queue = disk.keys().flatMap((key) => disk.get<Order>(key) ?? [])
  /** A charge can't wait for its turn, so it takes the turn of a later lookup. */
  let borrowedTurns = 0

  node.on<Order>('pay', async ({ order, amount }) => {
    disk.set(order, { order, amount })
    await disk.sync()
    if (!queue.some((each) => each.order === order)) queue.push({ order, amount })
  })

  async function attempt({ order, amount }: Order): Promise<void> {
    try {
      const { charges } = await node.rpc<{ charges: string[] }>(
        'provider',
        { type: 'lookup', order },
        LOOKUP_TIMEOUT_MS,
      )
      if (charges.length === 0) {
        borrowedTurns += 1
        await node.rpc('provider', { type: 'charge', order, amount, key: order }, CHARGE_TIMEOUT_MS)
      }
      disk.delete(order)
    } catch (error) {
      if (!(error instanceof RpcError)) throw error
      queue.push({ order, amount })
    }
  }

  node.every((1_000 * node.ids.length) / REQUESTS_PER_SECOND, () => {
    if (borrowedTurns > 0) {
      borrowedTurns -= 1
      return
    }
    const next = queue.shift()
    if (next !== undefined) void attempt(next)
  })
}
