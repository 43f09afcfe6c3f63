/** Chooses what the replay of a long run keeps: the faults, and the events closest to those that the report cites. */
import { isFault, NO_HOST, type ReplayEvent } from '#message-passing/simulation/replay'
import { Trace } from '#message-passing/simulation/trace'

/** An amount of events, and of their JSON. */
export interface ExcerptSize {
  readonly events: number
  readonly characters: number
}

/** The size of a replay, not counting the events that are always kept. */
export const REPLAY_MAX: ExcerptSize = { events: 50_000, characters: 20_000_000 }

/** Returns a replay file. */
export function replayLines(events: readonly ReplayEvent[], header: Readonly<Record<string, unknown>>): string {
  const kept = excerpt(events, REPLAY_MAX)
  const trace = new Trace(kept.length + 1)
  for (const event of kept) trace.record(event)
  return trace.toJsonLines(header)
}

/** Replaces the events that don't fit with notes. Of those, it keeps the last change to each state and disk key. */
export function excerpt(
  events: readonly ReplayEvent[],
  size: ExcerptSize,
  isNeeded: (event: ReplayEvent) => boolean = () => false,
): ReplayEvent[] {
  const kept = closestToCited(events, size)
  if (kept.size === events.length) return [...events]
  /** For each host, the last omitted event that set each key of its disk. The key `undefined` is its state. */
  const latest = new Map<string, Map<string | undefined, number>>()
  for (const [index, event] of events.entries()) {
    if (kept.has(index) || isFault(event) || event.cited !== undefined || event.kind === 'broken') {
      kept.add(index)
      for (const keys of latest.values()) for (const change of keys.values()) kept.add(change)
      latest.clear()
    } else if (isNeeded(event)) kept.add(index)
    else if (event.kind === 'state' || event.disk !== undefined) {
      const keys = latest.get(event.host) ?? new Map()
      latest.set(event.host, keys)
      for (const { key } of event.disk ?? [{ key: undefined }]) keys.set(key, index)
    }
  }
  return events.flatMap((event, index): ReplayEvent[] => {
    if (kept.has(index)) return [event]
    if (index > 0 && !kept.has(index - 1)) return []
    return [{ atMs: event.atMs, kind: 'note', host: NO_HOST, topic: 'gap', text: 'events are omitted here' }]
  })
}

/** Searches breadth-first from the cited events and from the end, and returns the indexes that fit. */
function closestToCited(events: readonly ReplayEvent[], size: ExcerptSize): Set<number> {
  const queue = [...events.keys()].filter((index) => events[index]?.cited !== undefined || index === events.length - 1)
  const kept = new Set<number>()
  let characters = 0
  for (const index of queue) {
    if (kept.size >= size.events || characters >= size.characters) break
    if (kept.has(index) || events[index] === undefined) continue
    kept.add(index)
    characters += JSON.stringify(events[index]).length
    queue.push(index - 1, index + 1)
  }
  return kept
}
