/**
 * The `payments` workload: every order is charged exactly once, through a provider that is slow at times, limits its
 * rate, and forgets idempotency keys. The checker reads the provider's ledger.
 */
import {
  formatBody,
  formatMs,
  formatValue,
  type History,
  type Operation,
  type Violation,
  type WorkloadFactory,
} from '#challenges/harness/workload'
import { ErrorCode, type Fields, type Node, RpcError } from '#challenges/node'

/** The provider's documented limits. */
export const PROVIDER = {
  /** A key is forgotten this long after the request that introduced it. */
  keyLifetimeMs: 4_000,
  /** A charge is in the ledger, if it ever will be, this long after the request arrived. */
  processingMsMax: 1_500,
  requestsPerSecond: 20,
  /** The longest time for which it rejects every request. */
  outageMs: 5_000,
} as const

const USUAL_PROCESSING_MS = { least: 20, end: 80 } as const
/** How often a client repeats a recent order, as a buyer does who presses the button again. */
const REPEAT_PROBABILITY = 0.3
const REPEAT_DISTANCE_MAX = 6

/** An entry of the ledger. */
interface Charge {
  readonly id: string
  readonly order: unknown
  readonly amount: unknown
  readonly key: unknown
  readonly from: string
  readonly requestedMs: number
}

/** Creates the workload. With the option `unreliable`, the provider is slow at times, fails, limits its rate and forgets keys. */
export const paymentsWorkload: WorkloadFactory = ({ options, isAdversarial }, _nodes, random) => {
  const provider = new Provider(options.unreliable === true, isAdversarial ? 0.15 : 0)
  const amountOf = (order: number): number => 5 * random.fork(`order ${order}`).integer(2, 20)
  return {
    replies: {},
    services: { provider: (node) => provider.start(node) },
    act(client, number, own) {
      // An adversary's clients repeat more orders: at once, and long after the provider has forgotten their keys.
      const distanceMax = !isAdversarial ? REPEAT_DISTANCE_MAX : own.chance(0.5) ? 1 : number
      const isRepeat = own.chance(isAdversarial ? 0.5 : REPEAT_PROBABILITY)
      const order = isRepeat ? Math.max(1, number - own.integer(1, distanceMax + 1)) : number
      return client.call({ type: 'pay', order: `order-${order}`, amount: amountOf(order) })
    },
    finish: async () => {}, // the nodes get time to recover, and the ledger is the evidence
    check(history) {
      const violation = checkLedger(history, provider.ledger)
      const order = violation?.operations?.[0]?.request.order
      return violation && { ...violation, events: provider.events.filter((event) => event.order === order) }
    },
    measure: ({ operations }) => ({
      providerRequestsPerOrder:
        provider.requests / Math.max(1, new Set(operations.map(({ request }) => request.order)).size),
    }),
  }
}

class Provider {
  readonly ledger: Charge[] = []
  requests = 0
  readonly #isUnreliable: boolean
  readonly #outageShare: number
  readonly #byKey = new Map<string, Promise<Charge>>()
  /** What the provider did with each order's requests. */
  readonly events: { readonly order: unknown; readonly atMs: number; readonly text: string }[] = []
  readonly #processing = new Set<unknown>()
  #closedUntilMs = 0
  #second = { index: 0, requests: 0 }

  /** `outageShare` is the probability that a request about an order that is already charged begins the outage. */
  constructor(isUnreliable: boolean, outageShare: number) {
    this.#outageShare = outageShare
    this.#isUnreliable = isUnreliable
  }

  start(node: Node): void {
    this.#serve(node, 'charge', async (request, from) => {
      this.#admit(node, request)
      const { key } = request
      if (key !== undefined && typeof key !== 'string')
        throw new RpcError(ErrorCode.malformedRequest, '"key" must be a string')
      if (!Number.isSafeInteger(request.amount))
        throw new RpcError(ErrorCode.malformedRequest, '"amount" must be an integer')
      const known = key === undefined ? undefined : this.#byKey.get(key)
      const charging = known ?? this.#charge(node, request, from)
      if (known === undefined && key !== undefined) {
        this.#byKey.set(key, charging)
        if (this.#isUnreliable) node.clock.schedule(PROVIDER.keyLifetimeMs, () => this.#byKey.delete(key))
      }
      const { id } = await charging
      if (this.#misbehaves(node, 0.1)) throw new RpcError(ErrorCode.crash, 'internal error')
      return { charge: id }
    })
    this.#serve(node, 'lookup', async (request) => {
      this.#admit(node, request)
      // The one outage comes at the worst moment: when a node has been told that a charge in progress doesn't exist.
      if (this.#processing.has(request.order) && this.#closedUntilMs === 0 && this.#misbehaves(node, 0.5))
        this.#closedUntilMs = node.clock.now() + PROVIDER.outageMs
      return { charges: this.ledger.filter(({ order }) => order === request.order).map(({ id }) => id) }
    })
  }

  #serve(node: Node, type: string, handle: (request: Fields, from: string) => Promise<Fields>): void {
    node.on(type, async (request, from) => {
      const atMs = node.clock.now()
      const record = (result: string): void =>
        void this.events.push({
          order: request.order,
          atMs,
          text: `${from} to provider: ${formatBody(request)} → ${result} at ${formatMs(node.clock.now())}`,
        })
      try {
        const reply = await handle(request, from)
        record(formatValue(reply))
        return reply
      } catch (error) {
        if (error instanceof RpcError && !error.isDefinite) record(`error ${error.code}`)
        throw error
      }
    })
  }

  #misbehaves({ random }: Node, probability: number): boolean {
    return this.#isUnreliable && random.chance(probability)
  }

  /** Rejected requests count against the limit too, so clients that retry at once keep the provider closed. */
  #admit(node: Node, { order }: Fields): void {
    this.requests += 1
    if (typeof order !== 'string') throw new RpcError(ErrorCode.malformedRequest, '"order" must be a string')
    const nowMs = node.clock.now()
    if (
      this.#closedUntilMs === 0 &&
      this.#misbehaves(node, this.#outageShare) &&
      this.ledger.some((each) => each.order === order)
    )
      this.#closedUntilMs = nowMs + PROVIDER.outageMs
    const index = Math.floor(nowMs / 1_000)
    const limit = PROVIDER.requestsPerSecond
    if (index !== this.#second.index) {
      const excess = index === this.#second.index + 1 ? Math.max(0, this.#second.requests - 2 * limit) : 0
      this.#second = { index, requests: Math.min(limit, excess) }
    }
    this.#second.requests += 1
    if (this.#isUnreliable && (this.#second.requests > limit || nowMs < this.#closedUntilMs)) {
      const waitMs = Math.ceil((index + 1) * 1_000 - nowMs)
      throw new RpcError(ErrorCode.temporarilyUnavailable, 'rate limit exceeded', { retry_after_ms: waitMs })
    }
    if (this.#misbehaves(node, 0.05)) throw new RpcError(ErrorCode.crash, 'internal error')
  }

  async #charge(node: Node, { order, amount, key }: Fields, from: string): Promise<Charge> {
    const requestedMs = node.clock.now()
    const { least, end } = USUAL_PROCESSING_MS
    this.#processing.add(order)
    const slowMs = node.random.chance(0.5)
      ? PROVIDER.processingMsMax
      : node.random.integer(end, PROVIDER.processingMsMax)
    await node.sleep(this.#misbehaves(node, 0.2) ? slowMs : node.random.integer(least, end))
    const charge = { id: `charge-${this.ledger.length + 1}`, order, amount, key, from, requestedMs }
    this.#processing.delete(order)
    this.ledger.push(charge)
    return charge
  }
}

function checkLedger({ operations }: History, ledger: readonly Charge[]): Violation | undefined {
  const requests = new Map<unknown, Operation[]>()
  for (const each of operations) requests.set(each.request.order, [...(requests.get(each.request.order) ?? []), each])
  const charged = new Map<unknown, Charge>()
  for (const charge of ledger) {
    const own = requests.get(charge.order) ?? []
    const first = charged.get(charge.order)
    if (first !== undefined)
      return {
        rule: 'no order is charged twice',
        seen: describeTwice(first, charge),
        operations: own,
        lesson: '/07-key-value-service/7.2-session',
      }
    charged.set(charge.order, charge)
    if (own.some(({ request, outcome }) => outcome !== 'failed' && request.amount === charge.amount)) continue
    const why =
      own[0] === undefined
        ? 'no client had placed that order'
        : own[0].request.amount === charge.amount
          ? 'every request for it was rejected with a definite error'
          : `the order was for ${own[0].request.amount}`
    const seen = `${charge.from} charged ${charge.amount} for ${formatValue(charge.order)} at ${formatMs(charge.requestedMs)}, and ${why}`
    return { rule: 'every charge matches an order that was not rejected', seen, operations: own }
  }
  const unpaid = operations.find(({ outcome, request }) => outcome === 'ok' && !charged.has(request.order))
  if (unpaid === undefined) return undefined
  const seen = `${unpaid.node} accepted ${unpaid.request.order} at ${formatMs(unpaid.endMs)}, and the provider had not charged it when the run ended`
  return { rule: 'every accepted order is charged', seen, operations: [unpaid] }
}

function describeTwice(first: Charge, second: Charge): string {
  const request = ({ from, requestedMs, key }: Charge): string =>
    `by ${from} at ${formatMs(requestedMs)} ${key === undefined ? 'without a key' : `with the key ${formatValue(key)}`}`
  const isForgotten = first.key !== undefined && first.key === second.key
  const cause = isForgotten ? `. The provider forgets a key after ${formatMs(PROVIDER.keyLifetimeMs)}` : ''
  return `${first.order} was charged ${request(first)}, and ${request(second)}${cause}`
}
