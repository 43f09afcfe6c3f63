/** The live run of the partition figure. Every action is applied to both systems at the same simulated time. */
import { advanceLiveRun } from '../reader-code/live-run.ts'
import {
  type Customer,
  LATENCY_MS,
  leaderlessSystem,
  NODES,
  type OnSend,
  raftSystem,
  type System,
  type WriteOutcome,
} from './systems.ts'

/** The items that each customer adds, in order. */
export const ITEMS: Readonly<Record<Customer, readonly string[]>> = { Ada: ['wine', 'mug'], Ben: ['poster', 'pin'] }
export const CUSTOMERS = ['Ada', 'Ben'] as const
/** Simulated time passes this many times more slowly than real time. */
const SLOWDOWN = 25
/** Long enough for the first election. */
const WARM_UP_MS = 400

export type UserAction =
  { readonly kind: 'cut' | 'heal' } | { readonly kind: 'add'; readonly customer: Customer; readonly quorum: number }

interface Flight {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly hasData: boolean
  readonly sentAtMs: number
  /** Whether the link was cut when the message was sent. */
  readonly isDropped: boolean
}

export interface SidePicture {
  readonly title: string
  readonly nodes: readonly { readonly name: string; readonly isLeader: boolean; readonly items: readonly string[] }[]
  /** `progress` goes from 0 at the sender to 1 at the receiver. */
  readonly messages: readonly (Flight & { readonly progress: number })[]
  /** Each customer's last write. */
  readonly writes: readonly { readonly customer: string; readonly item: string; readonly outcome: string }[]
}

export interface PartitionPicture {
  readonly isCut: boolean
  readonly added: Readonly<Record<Customer, number>>
  readonly sides: readonly SidePicture[]
  readonly sentence: string
}

/** One half of the figure: a system, its messages in flight, and the outcomes of its writes. */
class Side {
  readonly system: System
  readonly outcomes = new Map<string, WriteOutcome>()
  readonly #title: string
  #flights: Flight[] = []
  #sent = 0

  constructor(title: string, create: (onSend: OnSend) => System) {
    this.#title = title
    this.system = create((from, to, hasData) => {
      const { nowMs, network } = this.system.simulation
      this.#flights.push({
        id: this.#sent++,
        from,
        to,
        hasData,
        sentAtMs: nowMs,
        isDropped: network.link(from, to).isCut,
      })
    })
  }

  get hasConverged(): boolean {
    return new Set(NODES.map((node) => this.system.itemsOn(node).join())).size === 1
  }

  async pass(durationMs: number): Promise<void> {
    const { simulation } = this.system
    await simulation.run(simulation.nowMs + durationMs)
    this.#flights = this.#flights.filter((flight) => this.#progressOf(flight) < (flight.isDropped ? 0.55 : 1))
  }

  view(added: PartitionPicture['added']): SidePicture {
    const { system } = this
    return {
      title: this.#title,
      nodes: NODES.map((name) => ({ name, isLeader: system.isLeader(name), items: system.itemsOn(name) })),
      messages: this.#flights.map((flight) => ({ ...flight, progress: this.#progressOf(flight) })),
      writes: CUSTOMERS.map((customer) => {
        const item = ITEMS[customer][added[customer] - 1] ?? ''
        return { customer, item, outcome: this.outcomes.get(item) ?? 'no write yet' }
      }),
    }
  }

  #progressOf({ sentAtMs }: Flight): number {
    return (this.system.simulation.nowMs - sentAtMs) / LATENCY_MS
  }
}

interface World {
  readonly raft: Side
  readonly store: Side
  readonly added: Record<Customer, number>
  isCut: boolean
}

function act(world: World, action: UserAction): void {
  const sides = [world.raft, world.store]
  if (action.kind !== 'add') {
    world.isCut = action.kind === 'cut'
    for (const { network } of sides.map(({ system }) => system.simulation)) {
      if (world.isCut) network.partition(['a', 'b'], ['c'])
      else network.repair()
    }
  } else {
    const item = ITEMS[action.customer][world.added[action.customer]]
    if (item === undefined) return
    world.added[action.customer] += 1
    for (const { system, outcomes } of sides) {
      outcomes.set(item, 'waiting')
      system.add(action.customer, item, action.quorum, (outcome) => outcomes.set(item, outcome))
    }
  }
}

function captionOf({ raft, store, isCut }: World): string {
  const refused = [...raft.outcomes].filter(([, outcome]) => outcome === 'rejected').map(([item]) => item)
  const onlyInStore = refused.filter((item) => store.outcomes.get(item) === 'saved').join(' and ')
  if (isCut) {
    if (onlyInStore !== '')
      return `Raft rejected the ${onlyInStore}. The leaderless store accepted the ${onlyInStore}, so its replicas diverge.`
    if (refused.some((item) => store.outcomes.get(item) === 'rejected')) {
      return 'With R = W = 2, the leaderless store rejects Ben too: c alone is not a quorum.'
    }
    return 'Node c is cut off. Let Ben add his poster there, and Ada her wine on a.'
  }
  if (!(raft.hasConverged && store.hasConverged)) return 'The replicas are exchanging the items that they lack.'
  if (onlyInStore !== '') return `Both systems have converged. Only the leaderless store has the ${onlyInStore}.`
  return 'All replicas agree. Cut the network, and then let Ben add his poster to the cart.'
}

export const beginPartition = () =>
  advanceLiveRun<null, UserAction, World, PartitionPicture>({
    async create() {
      const [raft, store] = [new Side('Raft', raftSystem), new Side('Leaderless store', leaderlessSystem)]
      for (const side of [raft, store]) await side.pass(WARM_UP_MS)
      return { raft, store, added: { Ada: 0, Ben: 0 }, isCut: false }
    },
    act,
    async pass({ raft, store }, durationMs) {
      for (const side of [raft, store]) await side.pass(durationMs / SLOWDOWN)
    },
    view: (world) => ({
      isCut: world.isCut,
      added: { ...world.added },
      sides: [world.raft.view(world.added), world.store.view(world.added)],
      sentence: captionOf(world),
    }),
  })
