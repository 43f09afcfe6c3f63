/**
 * Derives minikv's progress from the reader's folder. Git changes the folder and its position, but not
 * `.progress.json`, so the stored records may be missing, or may describe another branch.
 */
import { join } from 'node:path'
import type { ExerciseProgress, Progress } from '../../progress-record.ts'
import { checkpointsOf, PROGRESS_KEYS, progressKeyOf, recordOf, type Step, spanOf } from '../find-step.ts'
import { type Files, fingerprintOfFiles, MINE, readSources } from '../folder.ts'
import { CHECKPOINTS, STEPS } from '../steps.ts'
import { isStarter } from '../versions/program.ts'
import { isSupplied, withOwnAnswers, withRecordedOrigins } from './authorship.ts'
import { type Position, readPosition } from './position.ts'

/** It has no fingerprint, so it doesn't count as verified. */
const UNCHECKED_PASS: ExerciseProgress = { state: 'passed', passed: 0, failed: 0 }
const NOT_RUN: ExerciseProgress = { state: 'failed', passed: 0, failed: 0 }

/** Replaces minikv's records with those of the folder. They take the place of the latest one in the order. */
export function matchFolder(root: string, stored: Progress): Progress {
  const records = recordsOfFolder(root, stored)
  if (records === undefined) return stored
  const entries = Object.entries(stored)
  const end = entries.findLastIndex(([key]) => PROGRESS_KEYS.includes(key)) + 1
  const earlier = entries.slice(0, end).filter(([key]) => !PROGRESS_KEYS.includes(key))
  return Object.fromEntries([...earlier, ...Object.entries(records), ...entries.slice(end)])
}

/** Returns only minikv's records. */
export function minikvRecords(progress: Progress): Progress {
  return Object.fromEntries(Object.entries(progress).filter(([key]) => PROGRESS_KEYS.includes(key)))
}

/** Returns the records after `start` at this step. Earlier checkpoints without a pass count as given. */
export function recordsAtStart(before: Progress, step: Step): Progress {
  const [first = step] = checkpointsOf(step)
  if (first === CHECKPOINTS[0]) return {}
  return recordsUpTo(before, first, (checkpoint, record) => {
    if (checkpoint === first) return NOT_RUN
    return record?.state === 'passed' ? record : withOrigin(UNCHECKED_PASS, true)
  })
}

/** Returns `undefined` if the folder doesn't tell, as for a reader who writes everything. */
function recordsOfFolder(root: string, stored: Progress): Progress | undefined {
  try {
    const [position, sources] = [readPosition(root), readSources(join(root, MINE))]
    if (position !== undefined) return recordsOfPosition(root, stored, withRecordedOrigins(position, stored), sources)
    return isStarter(root, sources) ? {} : undefined
  } catch {
    return undefined // minikv's own commands report a damaged position
  }
}

/** A run of this very code decides. Without one, the earlier checkpoints are done, and the current one is not. */
function recordsOfPosition(root: string, stored: Progress, position: Position, sources: Files): Progress {
  const files = fingerprintOfFiles(sources)
  return recordsUpTo(stored, position.checkpoint, (checkpoint, record) => {
    const run = record?.files === files ? record : undefined
    if (checkpoint === position.checkpoint)
      return run === undefined ? NOT_RUN : withOrigin(run, isSupplied(withOwnAnswers(root, position), checkpoint))
    const pass = record?.state === 'passed' ? record : UNCHECKED_PASS
    return withOrigin(run ?? pass, isSupplied(position, checkpoint))
  })
}

/** Returns what `update` makes of each checkpoint's record up to `last`, and a record for each step that has passed. */
function recordsUpTo(
  before: Progress,
  last: Step,
  update: (checkpoint: Step, record: ExerciseProgress | undefined) => ExerciseProgress,
): Progress {
  const checkpoints: Record<string, ExerciseProgress> = {}
  for (const each of CHECKPOINTS.slice(0, spanOf(last).last + 1))
    checkpoints[progressKeyOf(each)] = update(each, recordOf(before, each))
  const steps: Record<string, ExerciseProgress> = {}
  for (const step of STEPS) {
    const [key, own] = [progressKeyOf(step), checkpointsOf(step).map((each) => checkpoints[progressKeyOf(each)])]
    if (key in checkpoints || own.some((record) => record?.state !== 'passed')) continue
    const isGiven = own.every((record) => record?.isGiven)
    steps[key] = withOrigin(before[key]?.state === 'passed' ? before[key] : UNCHECKED_PASS, isGiven)
  }
  return { ...steps, ...checkpoints }
}

function withOrigin({ isGiven: _stored, ...record }: ExerciseProgress, isGiven: boolean): ExerciseProgress {
  return isGiven ? { ...record, isGiven } : record
}
