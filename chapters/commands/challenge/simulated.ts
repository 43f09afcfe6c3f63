/** Runs a challenge's levels on a TypeScript file, in the simulator. */
import { existsSync, readFileSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { Challenge } from '#challenges/harness/challenge'
import { loadSolutionFile } from '#challenges/harness/files.node'
import { type LevelOptions, type LevelProgress, levelOf, runLevel } from '#challenges/harness/level'
import type { NodeProgram } from '#challenges/node'
import { encodingError } from '#serialization/bytes/source-encoding'
import { CommandLineError } from '../command-line.ts'
import { root } from '../files/root.ts'
import { withLineFeeds } from '../files/text-file.ts'
import type { LevelVerdict } from '../progress/level-progress.ts'
import { recordChallenge } from '../progress/record-challenge.ts'
import { starterOf } from '../reader-files/starters.ts'
import { type Flags, millisecondsOf, numberOf } from './arguments.ts'
import { searchInBackground } from './background-search.ts'
import {
  formatDetails,
  formatEnding,
  formatFailure,
  formatVerdict,
  ProgressLine,
  printLines,
  type ShownFailure,
  showFailure,
} from './output.ts'
import { type Solution, searchSeeds } from './thorough.ts'

/** A level that passes prints this many lines of its first run's log. */
const LOG_LINES_MAX = 5

/**
 * Loads the reader's file for a challenge, or the file at an absolute path. It reads only the files that `texts` lacks,
 * and adds them to it, so a second load gets the same code even after a save.
 */
export function loadFile(
  name: string,
  path = resolve(root, starterOf(name).mine),
  texts: Solution['texts'] = {},
): Promise<NodeProgram> {
  const below = relative(root, path)
  if (texts[path] === undefined && !existsSync(path))
    throw new CommandLineError(
      `${path} does not exist${below.startsWith('chapters') ? `; npm run reset ${name} restores the challenge's file` : ''}`,
    )
  return loadSolutionFile(root, below.startsWith('..') || isAbsolute(below) ? path : below, (file) => {
    texts[file] ??= readSource(file)
    return texts[file]
  })
}

function readSource(file: string): string {
  const bytes = readFileSync(file)
  const problem = encodingError('it', bytes)
  if (problem !== undefined) throw new Error(problem)
  return withLineFeeds(bytes.toString())
}

/** Runs the levels, and explains the first failure. Returns whether all levels passed. */
export async function testInSimulator(challenge: Challenge, flags: Flags, cwd: string): Promise<boolean> {
  const { name, levels } = challenge
  const only = numberOf(flags, 'level', 1, levels.length)
  const seed = numberOf(flags, 'seed', 0, 2 ** 32 - 1)
  const seeds = numberOf(flags, 'seeds', 1, 1_000_000)
  const search = numberOf(flags, 'search', 1, 2 ** 32 - 1)
  const thoroughMs = millisecondsOf(flags, 'thorough', 1)
  const listed = only === undefined ? levels.map((_, index) => index + 1) : [only]
  const chosen = search === undefined ? listed : withSearch(challenge, listed)
  if (chosen.length === 0) throw new CommandLineError(noSearchMessage(challenge, only))
  const mine = resolve(root, starterOf(name).mine)
  const path = flags.file === undefined ? mine : resolve(cwd, flags.file)
  const solution: Solution = { name, path, texts: {} }
  const program = await loadFile(name, path, solution.texts)
  const { [path]: text = '', ...imported } = solution.texts
  const helpers = Object.fromEntries(Object.entries(imported).map(([file, source]) => [fromRoot(file), source]))
  const subject = {
    challenge,
    program,
    heartbeat: startLoopWatchdog(),
    file: path === mine ? starterOf(name).mine : path,
    fileFlag: path === mine ? '' : ` --file "${path}"`,
  }
  const verdicts: TestedLevel[] = []
  const allPassed = (): boolean => verdicts.every(({ isPassed }) => isPassed)
  const isWhole = (seed ?? seeds ?? search) === undefined
  const background = searchInBackground(solution, isWhole ? withSearch(challenge, chosen) : [])
  try {
    for (const level of chosen) {
      const passedSearch = background.results.get(level)
      verdicts.push(await testLevel(subject, level, { seed, seeds, search, passedSearch, shrinks: allPassed() }))
      if (path === mine && isWhole) recordChallenge(root, { name, levelCount: levels.length, text, helpers, verdicts })
    }
  } finally {
    background.stop()
  }
  const further = thoroughMs === undefined ? undefined : await searchFurther(subject, solution, verdicts, thoroughMs)
  printLines(endingOf(verdicts, further))
  return allPassed() && further?.isPassed !== false
}

function fromRoot(file: string): string {
  return relative(root, file).replaceAll('\\', '/')
}

function withSearch(challenge: Challenge, levels: readonly number[]): readonly number[] {
  return levels.filter((level) => levelOf(challenge, level).adversary?.hasSearch)
}

function noSearchMessage(challenge: Challenge, level: number | undefined): string {
  const levels = withSearch(
    challenge,
    challenge.levels.map((_, index) => index + 1),
  )
  return levels.length === 0
    ? `${challenge.name} has no search; to look for rare bugs, use --thorough`
    : `level ${level} of ${challenge.name} has no search; choose from the levels ${levels.join(', ')}`
}

/** A verdict, with what was printed for it. */
interface Printed {
  readonly isPassed: boolean
  readonly output: string
  /** Set if the output explains a failure in full. */
  readonly failure?: ShownFailure | undefined
}

type TestedLevel = LevelVerdict & Printed

/** Runs `--thorough` on the levels that have passed. */
async function searchFurther(
  subject: Subject,
  solution: Solution,
  verdicts: readonly TestedLevel[],
  durationMs: number,
): Promise<Printed> {
  const { challenge } = subject
  const passed = verdicts.filter(({ isPassed }) => isPassed).map(({ level }) => level)
  const adversarial = passed.filter((level) => levelOf(challenge, level).adversary !== undefined)
  if (passed.length < verdicts.length && adversarial.length === 0) {
    const output = '--thorough tried no new seeds, because the usual ones already fail'
    printLines([output])
    return { isPassed: false, output }
  }
  const levels = adversarial.length > 0 ? adversarial : passed
  const { failed, summary } = await searchSeeds(
    solution,
    { levels, searched: withSearch(challenge, levels) },
    durationMs,
  )
  printLines([summary])
  if (failed === undefined) return { isPassed: true, output: summary }
  const { output, failure } = await testLevel(subject, failed.level, {
    seed: failed.seed,
    search: failed.search,
    shrinks: true,
    onLog: () => {},
  })
  return { isPassed: false, output: `${summary}\n${output}`, failure }
}

/** Returns the last lines of a run in which something failed. */
function endingOf(levels: readonly TestedLevel[], search: Printed | undefined): readonly string[] {
  const all = search === undefined ? levels : [...levels, search]
  const first = all.findIndex(({ failure }) => failure !== undefined)
  const failure = all[first]?.failure
  if (failure === undefined) return []
  const failed = levels.filter(({ isPassed }) => !isPassed).map(({ level }) => level)
  const counts = `${levels.length - failed.length} of ${levels.length} levels passed. Failed: ${failed.join(', ')}`
  const below = all.slice(first + 1).map(({ output }) => output)
  return formatEnding(failure, below, failed.length > 0 && levels.length > 1 ? ['', counts] : [])
}

interface Subject {
  readonly challenge: Challenge
  readonly program: NodeProgram
  readonly heartbeat: (progress: LevelProgress) => void
  readonly file: string
  /** What the command that repeats a run needs to find the file. */
  readonly fileFlag: string
}

/** Runs a level and prints its verdict. Only a failure that is shrunk is explained in full. */
async function testLevel(
  { challenge, program, heartbeat, file, fileFlag }: Subject,
  level: number,
  options: LevelOptions,
): Promise<TestedLevel> {
  const { title, budget, seeds, adversary } = levelOf(challenge, level)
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
      const subject = now.search === undefined ? `seed ${now.seed}` : `search ${now.search}`
      progress.show(`level ${level}, ${now.phase} ${subject}`, now.share)
    },
    onLog(line) {
      if ((options.seed ?? options.search) !== undefined) {
        progress.clear()
        printLines(formatDetails([line]))
      } else if (log.length <= LOG_LINES_MAX)
        log.push(log.length < LOG_LINES_MAX ? line : `for the whole log, add -- --level ${level} --seed 1`)
    },
    commandSuffix: fileFlag,
    ...options,
  })
  progress.clear()
  const isPassed = failure === undefined
  const verdict = formatVerdict(`level ${level}: ${title}`, isPassed, figures, Object.keys(budget), budget)
  const shown = failure && options.shrinks ? showFailure(verdict, failure, file) : undefined
  const skipped = [
    ...(options.search !== undefined
      ? [`the level's ${seeds} seeds`]
      : runs < seeds
        ? [`the rest of the level's ${seeds} seeds`]
        : []),
    ...(adversary?.hasSearch && (options.seed ?? options.seeds) !== undefined ? ['the search'] : []),
  ]
  const details = isPassed
    ? formatDetails([...tried, ...(skipped.length > 0 ? [`skipped: ${skipped.join(', and ')}`] : []), ...log])
    : [`    broken rule: ${failure.rule} (for the details, add -- --level ${level})`]
  const output = shown === undefined ? [verdict, ...details].join('\n') : formatFailure(shown)
  printLines([output])
  return { level, isPassed, output, failure: shown }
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
