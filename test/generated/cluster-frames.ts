/** Reduces a run to the events that a static picture needs, because pages have to download them. */
import type { TraceEvent } from '#message-passing/simulation/trace'
import { type ServerView, viewOf } from '../../.vitepress/theme/figures/cluster/state-summaries.ts'

/** A lost message is visible for at most this long. */
const LOST_MS = 10

/** Returns the events needed to reproduce the snapshot at `atMs`, and the timeline of leaders up to then. */
export function enoughFor(events: readonly TraceEvent[], atMs: number): readonly TraceEvent[] {
  const past = events.filter((event) => event.atMs <= atMs)
  const needed = new Set([
    ...statesIn(past),
    ...cutsIn(past),
    ...past.filter(({ kind }) => kind === 'crash' || kind === 'restart' || kind === 'note'),
  ])
  const flying = idsFlying(events, atMs)
  return events.filter((event) => needed.has(event) || ('id' in event && flying.has(event.id)))
}

/** Returns the events needed to reproduce every snapshot from `fromMs` to `toMs`. */
export function enoughBetween(events: readonly TraceEvent[], fromMs: number, toMs: number): readonly TraceEvent[] {
  const needed = new Set([...enoughFor(events, fromMs), ...enoughFor(events, toMs)])
  return events.filter((event) => needed.has(event) || (event.atMs > fromMs && event.atMs <= toMs))
}

/** Formats events as JSON, one per line, with numbers rounded to two decimals. */
export function linesOf(events: readonly TraceEvent[]): string {
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Math.round(value * 100) / 100 : value)
  return `[\n${events.map((event) => `    ${JSON.stringify(event, rounded)}`).join(',\n')}\n  ]`
}

/** Returns each server's last state, the state that started its current timeout, and its leadership changes. */
function statesIn(past: readonly TraceEvent[]): readonly TraceEvent[] {
  const needed: TraceEvent[] = []
  const latest = new Map<
    string,
    { readonly event: TraceEvent; readonly view: ServerView; readonly began: TraceEvent }
  >()
  for (const event of past) {
    const view = event.kind === 'state' ? viewOf(event.state) : undefined
    if (event.kind !== 'state' || view === undefined) continue
    const before = latest.get(event.host)
    if ((before?.view.role === 'leader') !== (view.role === 'leader')) needed.push(event)
    const isSameWait = before?.view.dueMs === view.dueMs
    latest.set(event.host, { event, view, began: isSameWait && before !== undefined ? before.began : event })
  }
  return [...needed, ...[...latest.values()].flatMap(({ event, began }) => [began, event])]
}

/** Returns the last `cut` event of each link that is still cut. */
function cutsIn(past: readonly TraceEvent[]): readonly TraceEvent[] {
  const cuts = new Map<string, TraceEvent>()
  for (const event of past) {
    if (event.kind === 'cut') cuts.set(`${event.host} ${event.to}`, event)
    if (event.kind === 'repair') cuts.delete(`${event.host} ${event.to}`)
  }
  return [...cuts.values()]
}

/** Returns the IDs of the messages in flight. */
function idsFlying(events: readonly TraceEvent[], atMs: number): ReadonlySet<number> {
  const flying = new Set<number>()
  for (const event of events) {
    if (event.kind === 'send' && event.atMs <= atMs) flying.add(event.id)
    if (event.kind === 'receive' && event.atMs <= atMs) flying.delete(event.id)
    if (event.kind === 'lose' && event.atMs <= atMs - LOST_MS) flying.delete(event.id)
  }
  return flying
}
