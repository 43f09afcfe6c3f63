/** Runs a challenge's levels on a TypeScript file, in the simulator. */
import { existsSync, readFileSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { Challenge } from '#challenges/harness/challenge'
import { loadSolutionFile } from '#challenges/harness/files.node'
import { type LevelOptions, type LevelProgress, levelOf, runLevel } from '#challenges/harness/level'
import type { NodeProgram } from '#challenges/node'
import { CommandLineError } from '../command-line.ts'
import type { LevelVerdict } from '../level-progress.ts'
import { recordChallenge } from '../record-challenge.ts'
import { root } from '../root.ts'
import { starterOf } from '../starters.ts'
import { encodingError, readText } from '../text-file.ts'
import { type Flags, millisecondsOf, numberOf } from './arguments.ts'
import { ProgressLine, printDetails, printFailure, printVerdict } from './output.ts'
import { searchSeeds } from './thorough.ts'

/** A level that passes prints this many lines of its first run's log. */
const LOG_LINES_MAX = 5

/** Loads the reader's file for a challenge, or the file at an absolute path. */
export function loadFile(name: string, path = resolve(root, starterOf(name).mine)): Promise<NodeProgram> {
  const below = relative(root, path)
  if (!existsSync(path))
    throw new CommandLineError(
      `${path} does not exist${below.startsWith('chapters') ? `; npm run reset ${name} restores the challenge's file` : ''}`,
    )
  return loadSolutionFile(root, below.startsWith('..') || isAbsolute(below) ? path : below, (file) => {
    const problem = encodingError('it', readFileSync(file))
    if (problem !== undefined) throw new Error(problem)
    return readText(file)
  })
}

/** Runs the levels, and explains the first failure. Returns whether all levels passed. */
export async function testInSimulator(challenge: Challenge, flags: Flags, cwd: string): Promise<boolean> {
  const { name, levels } = challenge
  const only = numberOf(flags, 'level', 1, levels.length)
  const seed = numberOf(flags, 'seed', 0, 2 ** 32 - 1)
  const seeds = numberOf(flags, 'seeds', 1, 1_000_000)
  const thoroughMs = millisecondsOf(flags, 'thorough', 1)
  const mine = resolve(root, starterOf(name).mine)
  const path = flags.file === undefined ? mine : resolve(cwd, flags.file)
  const text = existsSync(mine) ? readText(mine) : ''
  const program = await loadFile(name, path)
  const subject = {
    challenge,
    program,
    heartbeat: startLoopWatchdog(),
    fileFlag: path === mine ? '' : ` --file "${path}"`,
  }
  const chosen = only === undefined ? levels.map((_, index) => index + 1) : [only]
  const verdicts: LevelVerdict[] = []
  const allPassed = (): boolean => verdicts.every(({ isPassed }) => isPassed)
  for (const level of chosen) {
    verdicts.push({ level, isPassed: await testLevel(subject, level, { seed, seeds, shrinks: allPassed() }) })
    if (path === mine && seed === undefined && seeds === undefined)
      recordChallenge(root, { name, levelCount: levels.length, text, verdicts })
  }
  if (thoroughMs === undefined) return allPassed()
  const passed = verdicts.filter(({ isPassed }) => isPassed).map(({ level }) => level)
  const adversarial = passed.filter((level) => levelOf(challenge, level).adversary !== undefined)
  if (!allPassed() && adversarial.length === 0) {
    console.log('--thorough tried no new seeds, because the usual ones already fail')
    return false
  }
  const failed = await searchSeeds(name, path, adversarial.length > 0 ? adversarial : passed, thoroughMs)
  if (failed !== undefined)
    await testLevel(subject, failed.level, { seed: failed.seed, shrinks: true, onLog: () => {} })
  return allPassed() && failed === undefined
}

interface Subject {
  readonly challenge: Challenge
  readonly program: NodeProgram
  readonly heartbeat: (progress: LevelProgress) => void
  /** What the command that repeats a run needs to find the file. */
  readonly fileFlag: string
}

/** Runs a level and prints its verdict. Only a failure that is shrunk is explained in full. */
async function testLevel(
  { challenge, program, heartbeat, fileFlag }: Subject,
  level: number,
  options: LevelOptions,
): Promise<boolean> {
  const { title, budget, seeds } = levelOf(challenge, level)
  const progress = new ProgressLine()
  const log: string[] = []
  const {
    failure,
    figures,
    runs,
    tried = [],
  } = await runLevel(challenge, level, program, {
    onProgress(now) {
      heartbeat(now)
      progress.show(`level ${level}, ${now.phase} seed ${now.seed}`, now.share)
    },
    onLog(line) {
      if (options.seed !== undefined) {
        progress.clear()
        printDetails([line])
      } else if (log.length <= LOG_LINES_MAX)
        log.push(log.length < LOG_LINES_MAX ? line : `for the whole log, add -- --level ${level} --seed 1`)
    },
    ...options,
  })
  progress.clear()
  printVerdict(`level ${level}: ${title}`, failure === undefined, figures, Object.keys(budget), budget)
  if (failure === undefined)
    printDetails([...tried, ...(runs < seeds ? [`skipped: the rest of the level's ${seeds} seeds`] : []), ...log])
  else if (options.shrinks) printFailure({ ...failure, command: failure.command + fileFlag })
  else console.log(`    broken rule: ${failure.rule} (for the details, add -- --level ${level})`)
  return failure === undefined
}

/** Starts a thread that ends this process if it computes for too long between two calls of the returned function. */
export function startLoopWatchdog(): (progress: LevelProgress) => void {
  const beats = new Int32Array(new SharedArrayBuffer(8)) // the number of calls, and whether the checker is running
  new Worker(new URL('loop-watchdog.mjs', import.meta.url), {
    workerData: beats,
    execArgv: [],
    trackUnmanagedFds: false,
  }).unref()
  return ({ isChecking }) => {
    Atomics.add(beats, 0, 1)
    Atomics.store(beats, 1, isChecking ? 1 : 0)
  }
}
