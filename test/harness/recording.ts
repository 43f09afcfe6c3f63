/** Turns a run of `quorum/sim` into the replay file that `.vitepress/theme/sequence/` draws. */
import { excerpt, replayLines } from '#message-passing/simulation/replay-excerpt'
import { type Event, type Sent, timelineOf, traceEventsOf } from '#sim/report/timeline'
import type { Outcome } from '#sim/run.node'
import type { RunEvent, View } from '../../.vitepress/theme/sequence/steps.ts'
import type { SocketEvent } from './scripted-network.ts'

/** A longer run keeps its end, where it has failed. */
const SIZE_MAX = { events: 4_000, characters: 1_000_000 } as const
/** A message mentions that its connection was idle for at least this long. */
const IDLE_MS_MIN = 1_000

/** How to draw a run. None of this changes the run. */
export interface Picture extends View {
  readonly seed?: number
  /** The times of the events that break a rule. The picture of a failed run marks them. */
  readonly harmMs?: readonly number[] | undefined
  /** The client and the server whose connections are drawn, with their numbers, idle times and FINs. */
  readonly connections?: readonly [client: string, server: string]
  /** Replacements in the messages, the log lines and the values. */
  readonly shorten?: readonly (readonly [pattern: RegExp, replacement: string])[]
}

/** An event, or the opening (with a `value`) or closing of one connection. */
type Change = RunEvent & { readonly connection?: number; readonly value?: string | undefined }

/** Returns the replay file. `sockets` comes from a `ScriptedNetwork`, and only `connections` needs it. */
export function linesOf(outcome: Outcome, picture: Picture, sockets: readonly SocketEvent[] = []): string {
  const { violation, states, originMs, topology } = outcome
  const { title, subjects, fromMs, untilMs, lanes, polls, omit, connections = [], shorten = [] } = picture
  const short = (text: string) => shorten.reduce((each, [pattern, to]) => each.replace(pattern, to), text)
  const timeline = joinTransactions(timelineOf(outcome))
    .filter((event) => !('isRemark' in event)) // the keys and the verdict make the remarks redundant
    .map((event) => rewrite(event, short))
  const snapshots = states
    .events(originMs)
    .map((event) => (event.kind === 'state' ? { ...event, state: mapTexts(event.state, short) } : event))
  const drawn = sockets
    .filter(({ host, peer, isClient }) => (isClient ? [host, peer] : [peer, host]).join() === connections.join())
    .map((event) => ({ ...event, atMs: Math.max(0, event.atMs - originMs) }))
  const events = withConnections(traceEventsOf(timeline, snapshots), drawn, timeline.length)
  const { clients, servers, nodes } = topology
  const view = { title, subjects, fromMs, untilMs, lanes, polls, omit }
  const verdict = violation && { rule: violation.rule, seen: violation.seen, harmMs: picture.harmMs }
  const header = { seed: picture.seed, hosts: [...clients, ...servers, ...nodes], clients, ...view, ...verdict }
  return replayLines(excerpt(events, SIZE_MAX), header)
}

/** Makes one message of the commands from `MULTI` to `EXEC`, if they leave together. Only `EXEC` keeps its reply. */
function joinTransactions(timeline: readonly Event[]): readonly Event[] {
  const joined: Event[] = []
  for (const event of timeline) {
    const last = joined.at(-1)
    if (event.kind !== 'message') joined.push(event)
    else if (event.answers === 'MULTI' || (event.isReply && event.text === 'QUEUED')) continue
    else if (isOpenTransaction(last) && last.atMs === event.atMs && last.from === event.from && last.to === event.to)
      joined[joined.length - 1] = { ...event, text: `${last.text}; ${event.text}` }
    else joined.push(event)
  }
  return joined
}

function isOpenTransaction(event: Event | undefined): event is Sent {
  return event?.kind === 'message' && /^MULTI\b/.test(event.text) && !event.text.endsWith('; EXEC')
}

/** Shortens the texts, and tells the event of a process's end or start how it came about. */
function rewrite(event: Event, short: (text: string) => string): Event {
  if (event.kind === 'message')
    return { ...event, text: short(event.text), answers: event.answers && short(event.answers) }
  if (!('events' in event)) return { ...event, text: short(event.text) }
  if (event.change === undefined) return event
  const { host, kind } = event.change
  const change = {
    atMs: 0,
    kind: kind === 'restart' ? kind : 'crash',
    host,
    how: event.text.slice(host.length + 1),
  } as const
  return { ...event, events: [change] }
}

function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value)
  if (Array.isArray(value)) return value.map((each) => mapTexts(each, change))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [change(key), mapTexts(each, change)]))
}

/** Adds each connection's first FIN or RST, each host's open connections, and each request's connection. */
function withConnections(
  events: readonly RunEvent[],
  sockets: readonly SocketEvent[],
  firstId: number,
): readonly RunEvent[] {
  if (sockets.length === 0) return events
  const added: Change[] = []
  const vias = new Map<string, string[]>()
  const [usedMs, closed] = [new Map<string, number>(), new Set<string>()]
  const closings = new Map<number, { readonly id: number; readonly from: string; readonly message: string }>()
  for (const { atMs, kind, host, peer, isClient, connection } of sockets) {
    const end = `${host} ${connection}`
    const idleMs = atMs - (usedMs.get(end) ?? atMs)
    const via = `connection ${connection}${idleMs < IDLE_MS_MIN ? '' : `, idle for ${(idleMs / 1_000).toFixed(2)} s`}`
    const change = (value?: string) => added.push({ atMs, kind: 'state', host, state: undefined, connection, value })
    const closing = closings.get(connection)
    if (kind === 'write' || kind === 'read') {
      if (!usedMs.has(end) && !closed.has(end)) change('open')
      const key = `${host} ${peer} ${atMs}`
      if (kind === 'write' && isClient && usedMs.get(end) !== atMs) vias.set(key, [...(vias.get(key) ?? []), via])
      usedMs.set(end, atMs)
      continue
    }
    if (kind === 'peer-close' && closing?.from === peer && !closed.has(`${end} received`)) {
      closed.add(`${end} received`)
      added.push({ atMs, kind: 'receive', host, ...closing })
    } else if (kind !== 'peer-close' && closing === undefined && !closed.has(end)) {
      const message = { id: firstId + connection, message: kind }
      closings.set(connection, { ...message, from: host })
      added.push({ atMs, kind: 'send', host, to: peer, ...message, via })
    }
    if (!closed.has(end)) change()
    closed.add(end)
  }
  const tagged = events.map((event) =>
    event.kind === 'send' ? { ...event, via: vias.get(`${event.host} ${event.to} ${event.atMs}`)?.shift() } : event,
  )
  const rank = ({ kind }: RunEvent) => (kind === 'receive' ? 0 : kind === 'state' ? 2 : 1)
  return mergeStates([...tagged, ...added].sort((left, right) => left.atMs - right.atMs || rank(left) - rank(right)))
}

/** A `state` event has a host's whole state, so each gets both the host's variables and its connections. */
function mergeStates(events: readonly Change[]): readonly RunEvent[] {
  const states = new Map<string, { variables: unknown; connection: Record<number, string> }>()
  return events.map((event) => {
    if (event.kind === 'crash') states.delete(event.host)
    if (event.kind !== 'state') return event
    const { atMs, kind, host, connection: number, value } = event
    const state = states.get(host) ?? { variables: {}, connection: {} }
    states.set(host, state)
    if (number === undefined) state.variables = event.state
    else if (value === undefined) delete state.connection[number]
    else state.connection[number] = value
    return { atMs, kind, host, state: { ...Object(state.variables), connection: { ...state.connection } } }
  })
}
