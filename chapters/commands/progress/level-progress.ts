/** Computes a challenge's progress record. This module does no I/O, so that a published site can use it too. */
import type { ExerciseProgress, Fingerprints } from './progress-record.ts'

/** Whether a level has passed. */
export interface LevelVerdict {
  /** Counts from 1. */
  readonly level: number
  readonly isPassed: boolean
}

/** Adds verdicts on the code with these fingerprints to a record. A record of other code is replaced. */
export function withVerdicts(
  before: ExerciseProgress | undefined,
  checked: Fingerprints,
  levelCount: number,
  verdicts: readonly LevelVerdict[],
): ExerciseProgress {
  const isSameCode = before !== undefined && before.files === checked.files && before.helpers === checked.helpers
  const earlier = isSameCode && Array.isArray(before.levels) ? before.levels : []
  const levels = Array.from({ length: levelCount }, (_, index) => index + 1).filter(
    (level) => verdicts.findLast((each) => each.level === level)?.isPassed ?? earlier.includes(level),
  )
  const failed = levelCount - levels.length
  // A solved challenge stays solved when the book adds a level, until a level fails.
  const staysPassed = isSameCode && before.state === 'passed' && verdicts.every(({ isPassed }) => isPassed)
  return { state: failed === 0 || staysPassed ? 'passed' : 'failed', passed: levels.length, failed, ...checked, levels }
}
