/** Gives the actors' steps their times and sentences. */
import { listOf } from '../../list-of.ts'
import type { ActorsShot, BankCalls, Guest, State, Step } from './shots.ts'

const BEAT_MS = 1_100
/** The messages of one order that follow each other at once share a sentence, so each needs less time. */
const HOP_MS = 600
const CHAIN_MS_MIN = 1_100
const CHAIN_MAX = 3

export function shotsOf(steps: readonly Step[]): readonly ActorsShot[] {
  let nextMs = 0
  return chainsOf(steps).flatMap((chain) =>
    chain.map(({ state, clockMs, sentence, beats, hop, callsBank }) => {
      const atMs = nextMs
      nextMs += Math.round(hop ? Math.max(HOP_MS, CHAIN_MS_MIN / chain.length) : beats * BEAT_MS)
      return {
        ...state,
        atMs,
        clockMs,
        sentence: hop ? describe(chain) : callsBank ? sentence.replace(/\.$/, ', and calls the bank.') : sentence,
      }
    }),
  )
}

/** Groups the hops that pass one order on. Every other step is a group by itself. */
function chainsOf(steps: readonly Step[]): readonly (readonly Step[])[] {
  const chains: Step[][] = []
  for (const step of steps) {
    const chain = chains.at(-1) ?? []
    const last = chain.at(-1)
    const [before, next] = [last?.hop?.letter, step.hop?.letter]
    const isOnward = before && next?.from === before.to && next.order === before.order
    if (isOnward && last?.clockMs === step.clockMs && !last.callsBank && chain.length < CHAIN_MAX) chain.push(step)
    else chains.push([step])
  }
  return chains
}

function describe(chain: readonly Step[]): string {
  const hops = chain.flatMap(({ hop }) => hop ?? [])
  const parts = hops.map(({ letter: { label, from, to }, isToNewActor }, index) => {
    const recipient = isToNewActor ? `the new ${to}` : to
    if (index === 0) return `${from || 'The program'} sends “${label}” to ${recipient}`
    return label === hops[index - 1]?.letter.label ? `, and on to ${recipient}` : `. “${label}” goes to ${recipient}`
  })
  return `${parts.join('')}${chain.at(-1)?.callsBank ? ', which calls the bank' : ''}.`
}

/** Sums up a run that reached its end. `paid` are the orders that the bank says it has charged, if it says so. */
export function verdictOf(
  guests: readonly Guest[],
  paid: readonly string[] | undefined,
  leftovers: readonly string[],
): string {
  const booked = guests.filter(({ hasBooked }) => hasBooked)
  const clause = (some: readonly Guest[], rest: string) =>
    some.length > 0 ? [`${listOf(some.map(({ name }) => name))} ${rest}.`] : []
  const seats = [...new Set(booked.map(({ seat }) => seat))].map((seat) => booked.filter((each) => each.seat === seat))
  const faults = [
    ...seats.flatMap((rivals) => (rivals.length > 1 ? clause(rivals, 'booked the same seat') : [])),
    ...clause(
      guests.filter(({ answer }) => answer === 'gives up'),
      'never got an answer',
    ),
    ...clause(
      guests.filter(({ order, hasBooked }) => !hasBooked && paid?.includes(order)),
      'paid, and got no seat',
    ),
    ...clause(
      booked.filter(({ order }) => paid?.includes(order) === false),
      'booked without paying',
    ),
  ]
  if (faults.length > 0) return [...faults, ...leftovers].join(' ')
  const rest = leftovers.join(' ') || 'Every customer got an answer, and no seat was booked twice.'
  return `${clause(booked, 'booked').join('') || 'Nobody booked.'} ${rest}`
}

/** Lists the work that was repeated, or unfinished in the state `closing`, just before the program stopped its actors. */
export function leftoversOf(
  guests: readonly Guest[],
  bankCalls: ReadonlyMap<string, BankCalls>,
  closing: State,
): readonly string[] {
  const repeated = guests.flatMap(({ name, order }) => {
    const calls = bankCalls.get(order)
    return calls?.isRepeated ? [{ name, count: calls.count }] : []
  })
  const [most] = repeated.toSorted((one, other) => other.count - one.count)
  const orders = repeated.length > 1 ? `${repeated.length} decided orders were` : 'A decided order was'
  const answeredAgain = guests.filter(({ answers }) => answers > 1).map(({ name }) => name)
  const children = closing.actors.filter(({ path, isStopped }) => path.lastIndexOf('/') > 0 && !isStopped).length
  const letters = closing.letters.filter(({ state }) => state !== 'lost').length
  const unfinished = [
    ...(children > 0 ? [`${children} child ${children > 1 ? 'actors were' : 'actor was'} still running`] : []),
    ...(letters > 0 ? [`${letters} ${letters > 1 ? 'messages were' : 'message was'} unfinished`] : []),
  ]
  return [
    most && `${orders} sent back to the bank: ${most.name}’s went there ${most.count} times.`,
    answeredAgain.length > 0 && `${listOf(answeredAgain)} got more than one answer.`,
    unfinished.length > 0 && `At closing time, ${listOf(unfinished)}.`,
  ].flatMap((sentence) => sentence || [])
}
