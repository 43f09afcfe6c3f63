/** Turns a recording into a timeline: the messages, each with its fate, between the faults and the hosts' notes. */
import { abridge, NO_HOST, type ReplayEvent } from '#message-passing/simulation/replay'
import type { Entry, Flow } from '#sim/recording'
import type { Decompress } from '#sim/report/http'
import { type Message, oneLine } from '#sim/report/message'
import { decodeConnection } from '#sim/report/protocols'
import type { Scripts } from '#sim/report/redis-text'

const CITED_LENGTH_MAX = 120
const STACK_FRAME = /\n +at .*/g

/** A message on the timeline. If it has neither `arrivedMs` nor `isLost`, it was in flight when the run ended. */
export interface Sent {
  readonly kind: 'message'
  readonly atMs: number
  readonly from: string
  readonly to: string
  readonly text: string
  /** Whether the connection's server sent it. */
  readonly isReply: boolean
  readonly answers: string | undefined
  readonly shape?: string | undefined
  readonly isUnanswered: boolean
  arrivedMs: number | undefined
  isLost: boolean
}

/** An event of the timeline. Its time counts from the start of the servers. */
export type Event = Sent | Exclude<Entry, { readonly flow: Flow }>

/** One direction of a connection, while the recording is read. */
interface Progress {
  readonly writes: Uint8Array[]
  messages: readonly Message[]
  readonly sent: Sent[]
  writtenBytes: number
  readBytes: number
  /** The number of messages that have arrived. */
  arrived: number
  isClosed: boolean
}

/** Returns the events in order. A message appears at the time when it was sent. */
export function timelineOf({
  recording,
  originMs,
  scripts,
  decompress,
}: {
  recording: readonly Entry[]
  originMs: number
  scripts?: Scripts
  decompress?: Decompress
}): readonly Event[] {
  const flows = decodeFlows(recording, scripts, decompress)
  const events: Event[] = []
  for (const entry of recording) {
    const atMs = Math.max(0, entry.atMs - originMs)
    if (!('flow' in entry)) {
      events.push({ ...entry, atMs, text: oneLine(entry.text.replace(STACK_FRAME, '')) })
      continue
    }
    const progress = flows.get(entry.flow)
    if (progress === undefined) continue
    const { messages, sent } = progress
    if (entry.kind === 'write') {
      progress.writtenBytes += entry.bytes.length
      for (let next = messages[sent.length]; next && next.start < progress.writtenBytes; next = messages[sent.length]) {
        const [{ from, to }, { text, answers, shape, isUnanswered = false }] = [entry.flow, next]
        const event: Sent = {
          kind: 'message',
          atMs,
          from,
          to,
          text,
          isReply: entry.flow.requests !== undefined,
          answers,
          shape,
          isUnanswered,
          arrivedMs: undefined,
          isLost: progress.isClosed,
        }
        sent.push(event)
        events.push(event)
      }
    } else if (entry.kind === 'read' && !progress.isClosed) {
      progress.readBytes += entry.length
      for (; (messages[progress.arrived]?.end ?? Infinity) <= progress.readBytes; progress.arrived++)
        Object.assign(sent[progress.arrived] ?? {}, { arrivedMs: atMs })
    } else {
      progress.isClosed = true
      for (const event of sent.slice(progress.arrived)) event.isLost = true
    }
  }
  return events
}

function decodeFlows(
  recording: readonly Entry[],
  scripts?: Scripts,
  decompress?: Decompress,
): ReadonlyMap<Flow, Progress> {
  const flows = new Map<Flow, Progress>()
  const progressOf = (flow: Flow) => {
    const fresh = { writes: [], messages: [], sent: [], writtenBytes: 0, readBytes: 0, arrived: 0, isClosed: false }
    const progress: Progress = flows.get(flow) ?? fresh
    flows.set(flow, progress)
    return progress
  }
  const responsesTo = new Map<Flow, Progress | undefined>()
  for (const entry of recording) {
    if (entry.kind !== 'write') continue
    const { flow, bytes } = entry
    progressOf(flow).writes.push(bytes)
    if (flow.requests !== undefined) responsesTo.set(flow.requests, progressOf(flow))
    else if (!responsesTo.has(flow)) responsesTo.set(flow, undefined)
  }
  for (const [flow, responses] of responsesTo) {
    const requests = progressOf(flow)
    const decoded = decodeConnection(requests.writes, responses?.writes ?? [], scripts, decompress)
    requests.messages = decoded.requests
    if (responses !== undefined) responses.messages = decoded.responses
  }
  return flows
}

/** Returns the timeline and the hosts' states as events for the book's replay page, in order. */
export function traceEventsOf(timeline: readonly Event[], states: readonly ReplayEvent[]): readonly ReplayEvent[] {
  const events = timeline.flatMap((event, id): readonly ReplayEvent[] => {
    const [{ atMs }, text] = [event, abridge(event.text)]
    if ('events' in event) {
      if (event.events.length === 0) return [{ atMs, kind: 'note', host: NO_HOST, text, topic: 'fault' }]
      return event.events.map((each) => ({ ...each, atMs, ...(each.kind === 'note' && { topic: 'fault' }) }))
    }
    if (event.kind !== 'message') return [{ atMs, kind: 'note', host: event.host, text }]
    const { from, to, arrivedMs, isLost, isUnanswered, answers } = event
    const reply = answers === undefined ? undefined : { text, to: abridge(answers) }
    const message = reply === undefined ? text : { type: 'reply', inWords: `${text} (to ${reply.to})` }
    const fate = isLost ? '[LOST]' : isUnanswered && arrivedMs !== undefined ? '[NO REPLY]' : undefined
    const cited = fate && { cited: `${from} to ${to}: ${abridge(text, CITED_LENGTH_MAX)} ${fate}` }
    const send: ReplayEvent = { atMs, kind: 'send', host: from, to, id, message, ...(reply && { reply }), ...cited }
    if (arrivedMs !== undefined) return [send, { atMs: arrivedMs, kind: 'receive', host: to, from, id, message }]
    return isLost ? [send, { atMs, kind: 'lose', host: from, to, id, why: 'connection closed' }] : [send]
  })
  return [...events, ...states].sort((left, right) => left.atMs - right.atMs)
}
