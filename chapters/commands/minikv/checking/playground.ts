/** Executes a request of the playground on the program that it names: the reader's, or a version of ours. */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { readSavedRun } from '#minikv-checks/harness/saved-run.node'
import type { RunResult, Whose } from '#minikv-checks/playground/protocol'
import { parseRequest } from '#minikv-checks/playground/request'
import type { Play, Playground, Source } from '#minikv-checks/playground.node'
import { isPlumbing } from '../core/ownership.ts'
import { requiredStepAfter, type Step } from '../find-step.ts'
import { fingerprintOfFiles, MINE, writeFiles } from '../folder.ts'
import { fingerprintOfMine, isUnstarted, unfinishedOfMine } from '../progress/passes.ts'
import { readPosition } from '../progress/position.ts'
import { readResult } from '../progress/results.ts'
import { CHECKPOINTS, STEPS } from '../steps.ts'
import { programAfter, programBefore } from '../versions/program.ts'

const IDS = [...new Set([...STEPS, ...CHECKPOINTS].map(({ id }) => id))]

/** Throws a `RangeError` for the reader if the request is not valid. */
export function readRequest(root: string, value: unknown): Play {
  const request = parseRequest(value, IDS)
  if (request.check === undefined) return { request }
  const repeat = readSavedRun(join(root, '.data/replays', request.check))
  if (repeat === undefined || !IDS.includes(repeat.step))
    throw new RangeError(`the run of ${request.check} is no longer saved; run the checks again`)
  return { request: { ...request, step: repeat.step }, repeat }
}

/** `signal` withdraws the request, even if its run has begun. */
export async function runRequest(
  root: string,
  playground: Playground,
  play: Play,
  signal?: AbortSignal,
): Promise<RunResult> {
  const hasBegun = !isUnstarted(root)
  const { step, program = hasBegun ? 'mine' : 'ours' } = play.request
  const played = await playground.run(() => sourceOf(root, program, step), play, signal)
  const unfinished = program === 'mine' ? firstUnpassed(root)?.id : undefined
  return { program, hasBegun, ...(unfinished && { unfinished }), ...played }
}

/** Whether a reader who writes the core is done with their checkpoint. They stay at it until they ask for the next. */
export function hasPassedPosition(root: string): boolean {
  try {
    const step = readPosition(root)?.checkpoint
    if (step === undefined) return false
    if (isPlumbing(step)) return true
    const result = readResult(root, step.id)
    return result?.files === fingerprintOfMine(root) && result.checks.every(({ state }) => state === 'passed')
  } catch {
    return false // the checks report a damaged position
  }
}

function firstUnpassed(root: string): Step | undefined {
  const step = unfinishedOfMine(root)
  return step && hasPassedPosition(root) ? requiredStepAfter(step) : step
}

function sourceOf(root: string, program: Whose, step: string): Source {
  if (program === 'mine') {
    const folder = join(root, MINE)
    return {
      fingerprint: `mine ${fingerprintOfMine(root)}`,
      folder: () => (existsSync(folder) ? realpathSync(folder) : folder),
    }
  }
  const files = (program === 'ours' ? programAfter : programBefore)(root, step)
  return {
    fingerprint: fingerprintOfFiles(files),
    folder(unused) {
      writeFiles(unused, files)
      return unused
    },
  }
}
