/** Records a run for the replay page, and marks the events that its report cites. */
import { formatBody, type Operation, type Violation } from '#challenges/harness/workload'
import type { Fields } from '#challenges/node'
import { abridge, NO_HOST, type ReplayEvent } from '#message-passing/simulation/replay'
import { type ExcerptSize, excerpt } from '#message-passing/simulation/replay-excerpt'
import { Trace } from '#message-passing/simulation/trace'

/** Whenever a trace has grown by this much, it is thinned out to a quarter of this. */
const GROWTH_MAX: ExcerptSize = { events: 400_000, characters: 100_000_000 }
const CLIENT = /^c\d+$/
/** A longer message is stored as abridged text. */
const MESSAGE_CHARACTERS_MAX = 2_000

/** A trace that keeps all events of clients, because only the end of a run tells which ones the report will cite. */
export class ReplayTrace extends Trace {
  readonly #growthMax: ExcerptSize
  #events: ReplayEvent[] = []
  #growth = { events: 0, characters: 0 }

  constructor(growthMax: ExcerptSize = GROWTH_MAX) {
    super()
    this.#growthMax = growthMax
  }

  override record(event: ReplayEvent): void {
    const { events, characters } = this.#growthMax
    this.#events.push(event)
    this.#growth.events += 1
    this.#growth.characters += ('message' in event ? String(event.message) : JSON.stringify(event)).length
    if (this.#growth.events < events && this.#growth.characters < characters) return
    const size = { events: events / 4, characters: characters / 4 }
    this.#events = excerpt(this.#events, size, (each) => 'host' in each && CLIENT.test(each.host))
    this.#growth = { events: 0, characters: 0 }
  }

  override events(): readonly ReplayEvent[] {
    return this.#events
  }
}

/** Returns the events with readable messages, and with the violation's operations and events marked as cited. */
export function replayEventsOf(
  trace: Trace,
  history: readonly Operation[],
  { operations = [], events: further = [] }: Pick<Violation, 'operations' | 'events'> = {},
): readonly ReplayEvent[] {
  const cite = citer(history, new Set(operations.map(({ start }) => start)))
  const events = trace.events().flatMap((event): ReplayEvent[] => {
    if (!('message' in event)) return event.kind === 'end' ? [] : [event] // a node's `start` returns at once
    const json = String(event.message)
    const body: Fields = JSON.parse(json)
    const { type, msg_id, in_reply_to } = body
    const shown = json.length <= MESSAGE_CHARACTERS_MAX ? body : { type, msg_id, in_reply_to, abridged: abridge(json) }
    const cited = cite(event, body)
    return [{ ...event, message: { ...shown, inWords: formatBody(body) }, ...(cited && { cited }) }]
  })
  const notes = further.map(({ atMs, text }): ReplayEvent => ({ atMs, kind: 'note', host: NO_HOST, text, cited: text }))
  return [...events, ...notes].sort((left, right) => left.atMs - right.atMs)
}

/** Returns a function that takes the messages in order, and describes the requests and replies of cited operations. */
function citer(
  history: readonly Operation[],
  citedStarts: ReadonlySet<number>,
): (event: Extract<ReplayEvent, { message: unknown }>, body: Fields) => string | undefined {
  const unsent = new Map<string, Operation[]>()
  for (const operation of history) {
    const key = `${operation.client} ${operation.startMs}`
    unsent.set(key, [...(unsent.get(key) ?? []), operation])
  }
  const unanswered = new Set<string>()
  return (event, body) => {
    if (event.kind === 'receive') {
      const isReply = unanswered.delete(`${event.host} ${body.in_reply_to}`)
      return isReply ? `${event.from} to ${event.host}: ${formatBody(body)}` : undefined
    }
    const operation = unsent.get(`${event.host} ${event.atMs}`)?.shift()
    if (operation === undefined || !citedStarts.has(operation.start)) return undefined
    if (operation.reply !== undefined) unanswered.add(`${event.host} ${body.msg_id}`)
    return `${event.host} to ${event.to}: ${formatBody(body)}${operation.reply === undefined ? ' → timeout' : ''}`
  }
}
