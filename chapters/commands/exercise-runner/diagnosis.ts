/** Chooses the failure that a report shows, and the functions to look in. */
import type { Calls } from './check-meta.ts'
import { type CheckResult, isUnwritten } from './report.ts'

/** A check that calls the reader's code more often than this is too long to follow by hand. */
const SHORT_CHECK_CALLS_MAX = 100

/** The number of the reader's functions that a failure names. */
export const PLACES_MAX = 3

/** Returns the failures that are not due to an unwritten part, in their own order, but with seeded and long checks last. */
export function failuresOf(checks: readonly CheckResult[]): readonly CheckResult[] {
  return checks.filter(isMistake).sort((left, right) => Number(isHardToFollow(left)) - Number(isHardToFollow(right)))
}

function isMistake({ state, failure }: CheckResult): boolean {
  return state === 'failed' && !isUnwritten(failure)
}

function isHardToFollow({ broken, callCount = 0, failure = '' }: CheckResult): boolean {
  return broken !== undefined || /^(?:rerun|Counterexample):/m.test(failure) || callCount > SHORT_CHECK_CALLS_MAX
}

/**
 * Adds to each failure the functions that its check called. Those that many failed checks and few passed checks call come
 * first (the Ochiai score), and among equals the one that ran last.
 */
export function withSuspects(
  checks: readonly { readonly result: CheckResult; readonly calls: Calls | undefined }[],
): readonly CheckResult[] {
  const failed = checks.filter(({ result }) => isMistake(result))
  const finished = [...failed, ...checks.filter(({ result }) => result.state === 'passed')]
  const callers = (among: typeof checks, place: string) =>
    among.filter(({ calls }) => calls?.places.includes(place)).length
  const score = (place: string) => callers(failed, place) / Math.sqrt(callers(finished, place))
  return checks.map(({ result, calls }) => {
    if (calls === undefined || !isMistake(result)) return result
    const suspects = calls.places.toSorted((left, right) => score(right) - score(left)).slice(0, PLACES_MAX)
    return { ...result, suspects, callCount: calls.count }
  })
}

/** A function of the exercise that is still a stub. */
export interface UnwrittenPart {
  /** `'1.1a'`. Several functions may share a part. */
  readonly part: string
  readonly what: string
  /** Empty if the stub was not found in the reader's files. */
  readonly place: string
  /** The number of checks that stopped there. */
  readonly waiting: number
}

/** Returns the stubs that the checks reached, in the order of their parts. */
export function unwrittenParts(checks: readonly CheckResult[]): readonly UnwrittenPart[] {
  const failures = checks.flatMap(({ failure = '' }) => (isUnwritten(failure) ? [failure] : []))
  return [...new Set(failures)].sort().map((failure) => {
    const [message = '', place = ''] = failure.split('\n')
    const [part = '', what = ''] = message.split(' is not written yet: ')
    const waiting = failures.filter((each) => each === failure).length
    return { part, what, place: place.replace(/^\s*at /, ''), waiting }
  })
}
