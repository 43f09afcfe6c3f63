/** What a figure shows of the box office at one time, and the sentence that describes it. */
import { listOf } from '../../list-of.ts'
import type { ClusterSnapshot } from '../cluster/scene.ts'
import { serverNames } from '../cluster/setups.ts'
import {
  type Answer,
  type Call,
  CUSTOMERS,
  type Customer,
  type Input,
  type OfficeEvent,
  START_MS,
  seatSoldTwice,
  sideOf,
} from './events.ts'

export interface CustomerView {
  readonly name: Customer
  readonly side: readonly string[]
  /** The answer to the latest order, once it has arrived. */
  readonly answer: Answer | undefined
}

export interface OfficeView {
  readonly scene: ClusterSnapshot
  /** The running servers that believe that they lead. */
  readonly leaders: readonly string[]
  readonly customers: readonly CustomerView[]
  /** The seats that were ordered, each with the customers who hold a ticket for it. */
  readonly seats: readonly { readonly seat: number; readonly holders: readonly Customer[] }[]
  readonly soldTwice: number | undefined
  /** The latest call of the rule by each leader and candidate. */
  readonly calls: readonly Call[]
}

/** Combines a snapshot of the servers with the inputs and events up to its time. */
export function viewOf(scene: ClusterSnapshot, inputs: readonly Input[], events: readonly OfficeEvent[]): OfficeView {
  const actions = inputs.filter(({ atMs }) => atMs <= scene.atMs).map(({ action }) => action)
  const past = events.filter(({ atMs }) => atMs <= scene.atMs)
  const answers = past.filter((event) => event.kind === 'answer')
  const calls = past.filter((event) => event.kind === 'call')
  const ordered = actions.flatMap((action) => (action.kind === 'order' ? action.seat : []))
  const cut = scene.cuts.filter(({ from }) => from === 'a').map(({ to }) => to)
  const cluster = scene.servers.map(({ id }) => id)
  const running = scene.servers.filter(({ condition }) => condition === 'up')
  const holdersOf = (seat: number) =>
    answers.filter((each) => each.seat === seat && each.owner === each.customer).map(({ customer }) => customer)
  return {
    scene,
    leaders: running.filter(({ role }) => role === 'leader').map(({ id }) => id),
    customers: CUSTOMERS.map((name) => ({
      name,
      side: sideOf(name, cluster, cut),
      answer: answers.find(({ customer, seat }) => customer === name && seat === ordered.at(-1)),
    })),
    seats: ordered.map((seat) => ({ seat, holders: holdersOf(seat) })),
    soldTwice: seatSoldTwice(answers),
    calls: running.flatMap(({ id, role }) =>
      role === 'follower' ? [] : (calls.findLast(({ server }) => server === id) ?? []),
    ),
  }
}

/** The picture before a run has been recorded: server a leads a healthy cluster. */
export function openingScene(servers: number): ClusterSnapshot {
  const same = { condition: 'up', term: 1, votedFor: 'a', terms: [1], firstIndex: 1, commitIndex: 1 } as const
  return {
    atMs: START_MS,
    servers: serverNames(servers).map((id) => ({ ...same, id, role: id === 'a' ? 'leader' : 'follower', waitLeft: 1 })),
    flights: [],
    cuts: [],
    broken: undefined,
  }
}

/** Describes a view in a sentence or two. */
export function captionOf({ scene, leaders, customers, seats, soldTwice }: OfficeView): string {
  if (soldTwice !== undefined) return `Ada and Ben both have a ticket for seat ${soldTwice}.`
  const latest = seats.at(-1)
  const waiting = customers.filter(({ answer }) => answer === undefined).map(({ name }) => name)
  const [leader, ...rivals] = leaders
  let lead = `Server ${leader} is the leader.`
  if (leader === undefined) lead = 'There is no leader.'
  else if (rivals.length > 0) lead = `Servers ${listOf(leaders)} each act as the leader.`
  else if (scene.cuts.length > 0) lead = `Server ${leader} is the leader, but only one side can hear it.`
  if (latest === undefined) return lead
  const [holder] = latest.holders
  if (holder === undefined) return `${lead} Seat ${latest.seat} is not sold yet.`
  return `${lead} Seat ${latest.seat} is ${holder}’s${waiting.length === 0 ? '' : `, and ${waiting} waits for an answer`}.`
}
