/** The end of a failure's text: what the program printed last, and where its exceptions were thrown. */
import type { Place } from '#minikv-checks/report'
import type { Entry } from '#sim/recording'
import { oneLine } from '#sim/report/message'

const COLUMNS = 76
const LINES_MAX = 3
const PLACES_MAX = 3
const SHOWN_COLUMNS_MAX = 200

/** How many lines of debugging output a job reports. */
export const SHOWN_LINES_MAX = 40

/** An entry of the recording for something that the program printed or threw. */
export interface Output {
  readonly atMs: number
  readonly kind: 'log'
  readonly host: string
  /** `bare` with its places, for the replay. */
  readonly text: string
  /** The text without a stack trace. */
  readonly bare: string
  readonly origin: 'printed' | 'thrown' | 'uncaught'
  /** The stack of the exception that the text is about, the innermost frame first. */
  readonly places: readonly Place[]
  /** Whether that exception is a mistake in the code, such as a call of `undefined`. */
  readonly isMistake: boolean
  /** Whether the process then exited with an error. */
  readonly isFatal?: boolean
  /** Set if a reader who writes the core has printed it. */
  readonly isDebug?: true
}

/** Returns the first or the last lines of debugging output. In a cluster, each has its time and its node. */
export function formatDebugOutput(outputs: readonly Output[], end: 'first' | 'last'): string | undefined {
  const take = <T>(all: readonly T[], count: number) => (end === 'first' ? all.slice(0, count) : all.slice(-count))
  const lines = take(outputs, SHOWN_LINES_MAX + 1).flatMap(({ host, atMs, text }) =>
    text
      .split(/\r?\n|[\u2028\u2029]/)
      .map((line) => (host === 'minikv' ? line : `${Math.round(atMs)} ms  ${host}: ${line}`)),
  )
  if (lines.length === 0) return undefined
  const shown = take(lines, SHOWN_LINES_MAX).map((line) => cut(oneLine(line.replaceAll('\t', '  ')), SHOWN_COLUMNS_MAX))
  const gap = shown.length < lines.length ? ['…'] : []
  return (end === 'first' ? [...shown, ...gap] : [...gap, ...shown]).join('\n')
}

/** Appends an exception's places to a text. */
export function withPlaces(text: string, places: readonly Place[]): string {
  return places.length === 0 ? text : `${text} (${formatPlaces(places)})`
}

/** Returns the place of the exception that most likely explains a failure, if the program caught one. */
export function outputPlace(recording: readonly Entry[]): Place | undefined {
  return outputStack(recording)[0]
}

/** Returns the innermost places of that exception's stack. */
export function outputStack(recording: readonly Entry[]): readonly Place[] {
  return mainException(reportable(recording))?.places.slice(0, PLACES_MAX) ?? []
}

/**
 * Returns the last distinct output in at most `linesMax` lines. An exception that may explain the failure has priority,
 * however early it was. `clean` removes what differs between machines.
 */
export function lastOutput(
  recording: readonly Entry[],
  clean: (text: string) => string,
  linesMax = LINES_MAX,
): readonly string[] {
  // A check's report has the debugging output in a field of its own.
  const all = reportable(recording).filter(({ isDebug, places }) => !isDebug || places.length > 0)
  const groups = new Map<string, Output[]>()
  for (const output of all) {
    const group = groups.get(keyOf(output)) ?? []
    group.push(output)
    groups.delete(keyOf(output)) // the latest comes last
    groups.set(keyOf(output), group)
  }
  const main = mainException(all)
  const latestFirst = [...groups.values()].reverse()
  const hasMain = (group: readonly Output[]) => Number(main !== undefined && group.includes(main))
  const shown = new Map<readonly Output[], readonly string[]>()
  let room = linesMax
  for (const group of latestFirst.toSorted((one, other) => hasMain(other) - hasMain(one))) {
    if (room <= 0) break
    const lines = describe(group, clean, room)
    shown.set(group, lines)
    room -= lines.length
  }
  return latestFirst.reverse().flatMap((group) => shown.get(group) ?? [])
}

/** Leaves out a crash, which a failure's message describes, and the throwing of an exception that was also printed. */
function reportable(recording: readonly Entry[]): readonly Output[] {
  const all = recording.filter((entry): entry is Output => 'bare' in entry)
  const known = new Set(all.filter(({ origin }) => origin !== 'thrown').map(({ places }) => formatPlaces(places, 1)))
  return all.filter(
    ({ origin, places }) => origin === 'printed' || (origin === 'thrown' && !known.has(formatPlaces(places, 1))),
  )
}

function mainException(all: readonly Output[]): Output | undefined {
  const placed = all.filter(({ places }) => places.length > 0)
  return placed.find(({ isMistake }) => isMistake) ?? placed.findLast(({ isFatal }) => isFatal)
}

function keyOf({ bare, places }: Output): string {
  return `${formatPlaces(places, 1)} ${bare}`
}

function describe(group: readonly Output[], clean: (text: string) => string, room: number): readonly string[] {
  const [first] = group
  if (first === undefined) return []
  const hosts = [...new Set(group.map(({ host }) => host))].sort().join(', ')
  const verb = first.origin === 'thrown' ? 'threw and caught' : 'printed'
  const times = new Set(group.map(({ host }) => host)).size < group.length ? ` ${group.length} times` : ''
  const text = oneLine(clean(first.bare).replace(/\s+/g, ' ').trim())
  const whole = `${hosts === 'minikv' ? 'It' : hosts} ${verb}${times}: ${text}`
  const stack = first.places.length > 0 && room > 1 ? [cut(oneLine(`    ${formatPlaces(first.places)}`))] : []
  const mayWrap = (stack.length > 0 || first.isFatal) && room - stack.length > 1 && whole.length > COLUMNS
  if (!mayWrap) return [cut(whole), ...stack]
  const space = whole.lastIndexOf(' ', COLUMNS)
  const end = space > COLUMNS / 2 ? space : COLUMNS
  return [whole.slice(0, end), cut(`  ${whole.slice(end).trim()}`), ...stack]
}

function formatPlaces(places: readonly Place[], countMax = PLACES_MAX): string {
  const distinct = [...new Set(places.map(({ file, line }) => `${file}:${line}`))]
  return `at ${distinct.slice(0, countMax).join(', from ')}`
}

function cut(line: string, columns = COLUMNS): string {
  return line.length <= columns ? line : `${line.slice(0, columns - 1)}…`
}
