/** Explains a failed run, as text and as a file for the replay page. */
import { type Fault, stoppedHost } from '#challenges/harness/faults'
import { replayEventsOf } from '#challenges/harness/replay'
import type { RunResult } from '#challenges/harness/run'
import { counted, formatBody, formatMs, type Operation, type Violation } from '#challenges/harness/workload'
import { describeFault } from '#message-passing/simulation/fault'
import { REPLAY_MAX, replayLines } from '#message-passing/simulation/replay-excerpt'
import type { Scenario } from '#message-passing/simulation/scenario'
import type { Trace } from '#message-passing/simulation/trace'

/** A failed run. */
export interface Failure extends Pick<Violation, 'rule' | 'seen'> {
  readonly seed: number
  /** The rule, what happened instead, and the run's faults and operations, as plain text. */
  readonly text: string
  /** The command that repeats the run. */
  readonly command: string
  /** The page that teaches the missing idea. */
  readonly lesson: string | undefined
  /** The run as JSON Lines, and the name under which `/replay?run=NAME` finds it. Reading `lines` can take seconds. */
  readonly replay: { readonly name: string; readonly lines: string }
}

/** Where a failure was found. */
export interface FailureContext {
  /** The name of the replay. */
  readonly name: string
  /** The title of the replay. */
  readonly check: string
  readonly command: string
  /** The number of the search that found the run, if one did. */
  readonly search?: number | undefined
  /** The scenario before shrinking. */
  readonly found: Scenario
  readonly lesson: string | undefined
}

/** A replay of a long run keeps about this many events. */
export const REPLAY_EVENTS_MAX: number = REPLAY_MAX.events

/** A history up to this length is listed in full. Of a longer one, the report lists the violation's operations. */
const OPERATIONS_MAX = 14
const FAULTS_MAX = 12
const LOG_LINES_MAX = 8

/** Describes a run that has a violation. */
export function failureOf(result: RunResult, trace: Trace, context: FailureContext): Failure {
  const { scenario, violation: { rule, seen, lesson = context.lesson } = { rule: '', seen: '' } } = result
  const { name, check, command } = context
  const text = [
    rule,
    `  but ${seen}`,
    ...(result.violation?.note === undefined ? [] : [`  ${result.violation.note}`]),
    '',
    describeRun(result, context),
    ...timeline(result),
    ...(seen.includes('its standard error:') ? [] : logLines(trace)),
  ].join('\n')
  const faults = scenario.faults.map((fault) => ({
    ...fault,
    text: `at ${formatMs(fault.atMs)} ${describe(fault)}`,
  }))
  const { seed, hosts, durationMs } = scenario
  const replay = {
    name,
    get lines(): string {
      const events = replayEventsOf(trace, result.history.operations, result.violation)
      return replayLines(events, { check, rule, seen, command, seed, hosts, durationMs, faults })
    },
  }
  return { rule, seen, seed, text, command, lesson, replay }
}

function describeRun({ scenario, history }: RunResult, { found, search }: FailureContext): string {
  const size = ({ hosts, faults }: Scenario): string =>
    `${counted(hosts.length, 'node')}, ${counted(faults.length, 'fault')}`
  const name = search === undefined ? `Seed ${scenario.seed}` : `A run of search ${search}`
  const run = `${name} fails with ${size(scenario)} and ${counted(history.operations.length, 'operation')}`
  return size(found) === size(scenario) ? `${run}.` : `${run} (shrunk from ${size(found)}).`
}

/** An adversary's times have fractions, which would only distract. */
function describe(fault: Fault): string {
  const untilMs = Math.round(fault.untilMs)
  return fault.kind === 'hold' && fault.isStraggler
    ? `one message from ${fault.from} to ${fault.to} is delayed until ${untilMs} ms`
    : describeFault({ ...fault, untilMs })
}

/** Lists faults and operations by time. In a complete history, a `>` marks the violation's operations. */
function timeline({ scenario, history, violation, simulatedMs }: RunResult): string[] {
  const involved =
    violation?.operations ?? (violation?.events ? [] : history.operations.filter(({ isPending }) => isPending))
  const isComplete = history.operations.length <= OPERATIONS_MAX
  const operations = isComplete ? history.operations : involved.slice(0, OPERATIONS_MAX)
  const faults = scenario.faults.filter(({ atMs }) => atMs <= simulatedMs)
  const rows = [
    ...faults.slice(0, FAULTS_MAX).map((fault) => ({ atMs: fault.atMs, mark: ' ', text: describe(fault) })),
    ...faults.slice(0, FAULTS_MAX).flatMap((fault) =>
      fault.stallAtMs !== undefined
        ? [
            {
              atMs: fault.stallAtMs,
              mark: ' ',
              text: `the disk of ${stoppedHost(fault)} stalls: no sync completes until the crash`,
            },
          ]
        : [],
    ),
    ...(violation?.events ?? []).slice(-OPERATIONS_MAX).map((event) => ({ ...event, mark: ' ' })),
    ...operations.map((each) => ({
      atMs: each.startMs,
      mark: involved.includes(each) ? '>' : ' ',
      text: describeOperation(each),
    })),
  ].sort((left, right) => left.atMs - right.atMs)
  const omitted = history.operations.length - operations.length + Math.max(0, faults.length - FAULTS_MAX)
  return [
    ...rows.map(({ atMs, mark, text }) => `${mark}${formatMs(atMs).padStart(9)}  ${text}`),
    ...(omitted > 0
      ? [`  The replay has ${rows.length === 0 ? 'all' : 'the other'} ${omitted} operations and faults.`]
      : []),
  ]
}

function describeOperation({ client, node, request, reply, endMs, startMs, isPending }: Operation): string {
  if (isPending) return `${client} to ${node}: ${formatBody(request)} → no reply yet`
  const end = Math.round(endMs) === Math.round(startMs) ? '' : ` at ${formatMs(endMs)}`
  return `${client} to ${node}: ${formatBody(request)} → ${reply === undefined ? 'timeout' : formatBody(reply)}${end}`
}

function logLines(trace: Trace): string[] {
  const notes = trace.events().filter((event) => event.kind === 'note')
  const lines = notes
    .filter((note) => !('topic' in note))
    .slice(-LOG_LINES_MAX)
    .map(({ atMs, host, text }) => ` ${formatMs(atMs).padStart(9)}  ${host}: ${text}`)
  return lines.length === 0 ? [] : ['', 'The last lines of the log:', ...lines]
}
