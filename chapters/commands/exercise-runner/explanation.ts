/** Sorts a failure's text into the parts that the terminal and the page label. */
import type { CheckResult } from './report.ts'

/** Why a check failed. A part that the failure doesn't have is empty. */
export interface Explanation {
  /** The message of a failure that compares no values, such as an exception or a timeout. */
  readonly reason: string
  readonly rule: string
  readonly input: string
  readonly actual: string
  readonly expected: string
  /** A diff of long values, or the diagram of a simulated run. */
  readonly figure: string
  /** An uncaught error during the same check. */
  readonly also: string
  /** The place of the exception, or of the stub. */
  readonly thrownAt: string
  /** The place of the assertion. */
  readonly checkAt: string
  /** The command that repeats the seed. */
  readonly rerun: string
  /** The path of the page that replays a simulated run. */
  readonly replay: string
}

/** Matches the first line of an input: a title that `test/harness` or fast-check writes, or any title of numbered steps. */
const INPUT_START =
  /\n(?=Input\b|Smallest failing case:|The last events:|Seed \d+ fails|\{ seed:|\S.*\n {2}(?:1\. |\.{3}\n))/

export function explain({ failure = '', assertion, broken }: CheckResult): Explanation {
  let rest = failure
  /** Removes the match from the text, and returns its group. */
  const take = (pattern: RegExp): string => {
    const [, part = ''] = pattern.exec(rest) ?? []
    rest = rest.replace(pattern, '').trimEnd()
    return part
  }
  const also = take(/\n\nThere was also (an .*)$/s)
  const thrownAt = take(/\n {2}at (\S+:\d+(?:, in .*)?)$/)
  const checkAt = take(/\n {2}the check: (.*)$/)
  const diff = take(/\n\n(- Expected.*)$/s)
  const rerun = take(/\nrerun: +(.*)/)
  const replay = take(/\nreplay: (?:npm start, then )?(.*)/)
  const figure = broken === undefined ? diff : take(/\n\n(?<=\nSeed \d+ fails.*)(.*)$/s)
  const common = { also, thrownAt, checkAt, rerun, replay }
  if (assertion !== undefined) {
    take(/\n\nIf it should pass with deep equality.*\n\nExpected: .*\nReceived: .*/) // Vitest's advice to a test's author
    const isRedundant = figure === diff && !`${assertion.actual}${assertion.expected}`.includes('…')
    const input = withoutLabel(take(/\n(.*)$/s))
    return { ...common, ...assertion, reason: '', input, figure: isRedundant ? '' : figure }
  }
  const actual = broken === undefined ? '' : take(/\n {2}but (.*)/)
  const start = INPUT_START.exec(rest)?.index ?? rest.length
  const message = rest.slice(0, start).trimEnd()
  const [reason, rule] = actual === '' ? [message, ''] : ['', message]
  return { ...common, reason, rule, input: withoutLabel(rest.slice(start)), actual, expected: '', figure }
}

function withoutLabel(input: string): string {
  return input.replace(/^\n*(?:Input:[ \n]?)?/, '')
}
