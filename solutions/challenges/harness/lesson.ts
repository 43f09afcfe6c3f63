/** Chooses the page that a failure points to. */
import type { RunResult } from '#challenges/harness/run'

/** A run that keeps more faults than this when it is shrunk depends on their timing, so their kinds prove little. */
const TELLING_FAULTS_MAX = 5

/**
 * Returns the lesson for a run that has been shrunk, so that it needs the faults that it has. A checker's own lesson
 * is kept if the history proves the cause.
 */
export function lessonOf({ violation, scenario: { faults } }: RunResult): string | undefined {
  if (violation === undefined || violation.isStatistical || violation.provesCause) return violation?.lesson
  const has = (...kinds: readonly string[]): boolean => faults.some(({ kind }) => kinds.includes(kind))
  const hasOnly = (...kinds: readonly string[]): boolean =>
    faults.length > 0 && faults.every(({ kind }) => kinds.includes(kind))
  if (has('jump')) return '/01-message-passing/1.6-logical-clocks' // it affects only code that reads the wall clock
  if (violation.isLiveness) return violation.lesson
  if (hasOnly('duplication')) return '/07-key-value-service/7.2-session'
  const needsStall = faults.some(({ stallAtMs }) => stallAtMs !== undefined)
  const isAboutDisks = needsStall ? faults.length <= TELLING_FAULTS_MAX : hasOnly('crash') && !violation.lesson
  return isAboutDisks ? '/05-raft/5.4-persistence' : violation.lesson
}
