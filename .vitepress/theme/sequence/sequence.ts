/** Chooses the steps of a run that its picture shows. */
import { isRecord } from '../replay/changes.ts'
import type { Header } from '../replay/read.ts'
import { cutLoops, foldPolls, without } from './fold.ts'
import { isQuoted, placeOf, type RunEvent, type Step, type StepOf, stepsOf } from './steps.ts'

/** Times that are closer than this are the same, apart from rounding. */
const INSTANT_MS = 0.001

/** A run, as plain data. */
export interface Sequence {
  readonly title: string
  /** The hosts that have a lane of their own. All others share the margin. */
  readonly lanes: readonly string[]
  /** The hosts that stand for people. */
  readonly clients: readonly string[]
  /** The keys or customers that the reader can follow. */
  readonly subjects: readonly string[]
  /** The state at which the picture starts. */
  readonly initial: readonly StepOf<'state'>[]
  readonly steps: readonly Step[]
  /** The IDs of the steps that show what has gone wrong. */
  readonly harm?: readonly number[]
}

/**
 * What the picture is for. `evidence` shows no faults, because a trace from production would not announce them. A `failure`
 * always keeps its last events.
 */
export type Purpose = 'evidence' | 'recording' | 'failure'

/** Applies the `View` in the header. */
export function sequenceOf(header: Header, events: readonly RunEvent[], purpose: Purpose): Sequence {
  const servers = namesIn(header.hosts).filter((host) => !namesIn(header.clients).includes(host))
  const lanes = Array.isArray(header.lanes) ? namesIn(header.lanes) : servers
  const subjects = Object.entries(isRecord(header.subjects) ? header.subjects : {})
  const all = stepsOf(
    events,
    subjects.map(([, marks]) => namesIn(marks)),
  )
  const untilMs = typeof header.untilMs === 'number' && purpose !== 'failure' ? header.untilMs : Infinity
  const isHidden = (step: Step) =>
    (step.kind === 'fault' && purpose === 'evidence') ||
    (step.kind === 'state' && !lanes.includes(step.host)) ||
    (step.kind !== 'arrival' && isQuoted(step, namesIn(header.omit)))
  const shown = without(
    all.filter(({ atMs }) => atMs <= untilMs),
    all.filter(isHidden).map(({ id }) => id),
  )
  const start = startOf(shown, typeof header.fromMs === 'number' ? header.fromMs : 0)
  const steps = cutLoops(foldPolls(tail(shown, start), namesIn(header.polls)), purpose === 'failure')
  const harmMs = Array.isArray(header.harmMs) && purpose === 'failure' ? header.harmMs.map(Number) : []
  return {
    title: typeof header.title === 'string' ? header.title : 'The trace',
    lanes,
    clients: namesIn(header.clients),
    subjects: subjects.map(([subject]) => subject),
    initial: stateAfter(shown.slice(0, start)),
    steps,
    harm: steps.filter((step) => harmMs.some((atMs) => takesEffectAt(step, atMs))).map(({ id }) => id),
  }
}

/** A message takes effect when it arrives. */
export function takesEffectAt(step: Step, atMs: number): boolean {
  const effectMs = step.kind === 'send' ? (step.arrivedMs ?? step.atMs) : step.atMs
  return step.kind !== 'fold' && Math.abs(effectMs - atMs) < INSTANT_MS
}

/** A run that has failed before `fromMs` is shown from its beginning. */
function startOf(steps: readonly Step[], fromMs: number): number {
  const start = steps.findIndex(({ atMs, kind }) => atMs >= fromMs && (kind !== 'state' || atMs > fromMs))
  if (start >= 0) return start
  return fromMs > 0 ? startOf(steps, 0) : steps.length
}

/** Returns the steps from `start`, after the messages that are then still on their way. */
export function tail(steps: readonly Step[], start: number): readonly Step[] {
  const arriving = new Set(steps.slice(start).flatMap((step) => (step.kind === 'arrival' ? [step.sent] : [])))
  return steps.filter(({ id }, index) => index >= start || arriving.has(id))
}

/** Returns the entries that exist after these steps. */
export function stateAfter(steps: readonly Step[]): readonly StepOf<'state'>[] {
  const entries = new Map<string, StepOf<'state'>>()
  for (const step of steps) {
    if (step.kind === 'state') entries.set(placeOf(step), step)
    if (step.kind === 'process') for (const [place, { host }] of entries) if (host === step.host) entries.delete(place)
  }
  return [...entries.values()].filter(({ value }) => value !== undefined)
}

function namesIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String) : []
}
