/** What a run shows at each time, where playback stops, and how fast it plays. */
import type { Run } from '#minikv-checks/playground/protocol'
import { countUpTo, lastUpTo } from '../sorted.ts'
import { type Flights, indexFlights } from './flights.ts'
import { type KeyEvents, keyEventsOf } from './key-events/index.ts'
import { type Happening, narrate } from './narration.ts'

/** A run with its indexes. */
export interface Timeline extends KeyEvents {
  readonly run: Run
  readonly flights: Flights
  readonly happenings: readonly Happening[]
  /** The times at which stepping stops. */
  readonly marksMs: readonly number[]
  /** The times at which playback stops: when a promise breaks, in a lull after the key events, and at the last event. */
  readonly stopsMs: readonly number[]
}

/** The real time for which a message is in flight on the screen, if it is news and if it is routine. */
const NEWS_SHOWN_MS = 440
const ROUTINE_SHOWN_MS = 80
const QUIET_PACE = 0.7
/** A longer wait for the next event is a lull, which plays fast. It is longer than a usual election timeout. */
const LULL_MS = 1_200
const LULL_PACE = 1.5
/** The steps promise a leader or a reply within 5 s. After a longer lull, the console only gives up on a reply. */
const OUTCOME_MS_MAX = 5_500
/** Outside a cluster, playback slows down towards each event, so that the reader sees a write before its sync. */
const APPROACH_MS = 90
const CLOSE_PACE = 0.02

export function timelineOf(run: Run, situation?: string): Timeline {
  const { keyEvents, outcomeMs } = keyEventsOf(run, situation)
  const flights = indexFlights(run)
  const happenings = run.mode === 'cluster' ? narrate(run) : []
  const lines = run.lines.filter(({ kind }) => run.mode === 'prompt' || (kind !== 'stdout' && kind !== 'stderr'))
  const eventsMs = [...happenings, ...lines, ...run.files, ...run.chunks, ...run.flags, ...keyEvents].map(
    ({ atMs }) => atMs,
  )
  const lastOutputMs = run.mode === 'server' ? run.lines.slice(-1).map(({ atMs }) => atMs) : []
  const marksMs = [...new Set([...eventsMs, ...lastOutputMs])].sort((a, b) => a - b)
  const lullsMs = lullsOf(run, happenings, marksMs).filter((ms) => ms >= (keyEvents.at(-1)?.atMs ?? 0))
  const stopsMs = [...run.flags.map(({ atMs }) => atMs), ...lullsMs, ...marksMs.slice(-1)]
  return { run, flights, happenings, keyEvents, outcomeMs, marksMs, stopsMs }
}

/** Returns the times after which nothing happens for a while, unless the latest action still awaits its outcome. */
function lullsOf(
  { lines, readyMs }: Run,
  happenings: readonly Happening[],
  marksMs: readonly number[],
): readonly number[] {
  const actions = lines.filter(({ kind }) => kind === 'command' || kind === 'fault')
  const outcomes: readonly (readonly { readonly atMs: number }[])[] = [
    happenings.filter(({ isOutcome }) => isOutcome),
    lines.filter(({ kind }) => kind === 'reply'),
  ]
  return marksMs.filter((ms, at) => {
    const gapMs = (marksMs[at + 1] ?? ms) - ms
    if (ms < readyMs || gapMs < LULL_MS) return false
    if (gapMs > OUTCOME_MS_MAX) return true
    const actionMs = lastUpTo(actions, ms)?.atMs ?? 0
    return outcomes.some((list) => (lastUpTo(list, ms)?.atMs ?? 0) > actionMs)
  })
}

/** Returns the simulated time that passes per real time at `nowMs`. */
export function paceAt({ run, flights, marksMs }: Timeline, nowMs: number): number {
  const nextMs = marksMs.find((ms) => ms > nowMs)
  if (run.mode !== 'cluster') return Math.max(CLOSE_PACE, ((nextMs ?? run.endMs) - nowMs) / APPROACH_MS)
  if (nextMs !== undefined && nextMs - nowMs > LULL_MS) return LULL_PACE
  const { legs, latencyMs } = flights
  // A frame at the quiet pace could skip most of a flight, so look a little ahead.
  const soon = legs.slice(countUpTo(legs, nowMs - flights.longestMs), countUpTo(legs, nowMs + latencyMs / 2))
  const shown = soon.filter(({ atMs, endMs, isLost }) => (isLost ? (atMs + endMs) / 2 : endMs) > nowMs)
  if (shown.length === 0) return QUIET_PACE
  return latencyMs / (shown.some(({ isNews }) => isNews) ? NEWS_SHOWN_MS : ROUTINE_SHOWN_MS)
}

/** Formats a time for lists and the clock. */
export function formatTime(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`
}
