/** Decides when each message is drawn in flight, and which messages are news instead of routine heartbeats. */
import type { Message, Run } from '#minikv-checks/playground/protocol'
import type { Flight } from '../figures/cluster/scene.ts'
import { countUpTo, lastUpTo } from '../sorted.ts'

/** A message, as a list shows it. */
export interface Sent {
  readonly atMs: number
  readonly message: Message
  /** The program's own name for it, or an empty string. */
  readonly name: string
  readonly isNews: boolean
}

/**
 * A time in which a message is drawn. TCP holds a message back while its link is cut, so such a message has two legs:
 * it fades when it is sent, and it crosses when the link is repaired.
 */
export interface Leg extends Sent {
  readonly endMs: number
  readonly isLost: boolean
}

export interface Flights {
  readonly sent: readonly Sent[]
  readonly legs: readonly Leg[]
  /** The time that a message usually takes. */
  readonly latencyMs: number
  readonly longestMs: number
}

const NAME = /\b(?:type|kind|t|k|op|rpc|tag|method)"?:\s*"?([\w-]{1,20})/
/** A message that takes this many times the usual latency was held up. */
const HELD_FACTOR = 4
const LATENCY_MS = 10
/** A message is routine if its link has carried a similar one within this time. */
const RECENT_MS = 500

export function indexFlights({ messages, cuts }: Pick<Run, 'messages' | 'cuts'>): Flights {
  const durationsMs = messages.flatMap(({ sentMs, endMs, isLost }) => (isLost || !endMs ? [] : [endMs - sentMs]))
  // The lower quartile is a usual latency even if most messages were held up.
  const latencyMs = Math.max(1, durationsMs.sort((a, b) => a - b)[durationsMs.length >> 2] ?? LATENCY_MS)
  const longestMs = HELD_FACTOR * latencyMs
  const sent = classify(messages)
  const legs = sent.flatMap((each): readonly Leg[] => {
    const { from, to, sentMs, endMs = Infinity, isLost = false } = each.message
    if (!isLost && endMs - sentMs <= longestMs) return [{ ...each, endMs, isLost }]
    const isCut = lastUpTo(cuts, sentMs + latencyMs)?.links.some((link) => link.from === from && link.to === to)
    const first = { ...each, endMs: sentMs + latencyMs, isLost: isLost || isCut === true }
    if (isLost || endMs === Infinity) return [first]
    return [first, { ...each, atMs: endMs - latencyMs, endMs, isLost: false }]
  })
  return { sent, legs: legs.sort((a, b) => a.atMs - b.atMs), latencyMs, longestMs }
}

/** News is a vote, a refusal, entries, a kind of message that is new on its link, and the response to any of these. */
function classify(messages: readonly Message[]): readonly Sent[] {
  const lastSeenMs = new Map<string, number>()
  const awaitsResponse = new Set<string>()
  return messages.map((message) => {
    const { from, to, sentMs, text, term, isVote, entries = 0, isYes } = message
    const name = NAME.exec(text)?.[1] ?? ''
    const hasContent = isVote === true || entries > 0 || isYes === false
    const likeness = `${from} ${to} ${message.isLost} ${hasContent ? text : `${name} ${term}`}`
    const isNew = sentMs - (lastSeenMs.get(likeness) ?? -Infinity) > RECENT_MS
    lastSeenMs.set(likeness, sentMs)
    const isResponse = isYes !== undefined && awaitsResponse.delete(`${from} ${to}`)
    if (isNew && isYes === undefined) awaitsResponse.add(`${to} ${from}`)
    return { atMs: sentMs, message, name, isNews: isNew || isResponse }
  })
}

/** Returns the messages in flight at `nowMs`. A flight's `id` is the index of its leg. */
export function flightsAt({ legs, longestMs }: Flights, nowMs: number): readonly Flight[] {
  const first = countUpTo(legs, nowMs - longestMs)
  return legs.slice(first, countUpTo(legs, nowMs)).flatMap(({ atMs, endMs, isLost, message }, offset) => {
    const share = (nowMs - atMs) / (endMs - atMs)
    if (nowMs >= endMs || (isLost && share > 0.5)) return []
    const { from, to, term = 0, entries = 0, isVote, isYes } = message
    const kind = isVote && isYes === undefined ? 'requestVote' : ''
    return [{ id: first + offset, message: first + offset, from, to, kind, entries, isYes, term, share, isLost }]
  })
}
