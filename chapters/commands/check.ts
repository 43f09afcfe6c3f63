/**
 * `npm run check 1.1` runs the checks of one exercise on your files, and `npm run check 1` those of a chapter. `npm run
 * check` continues where you last worked.
 */
import { join } from 'node:path'
import { readCommand, runMain, seedOf } from './command-line.ts'
import type { RunOptions } from './exercise-runner/messages.ts'
import { renderOverview, renderReport } from './exercise-runner/print.ts'
import type { CheckReport } from './exercise-runner/report.ts'
import { CheckRunner } from './exercise-runner/runner.ts'
import { withTypeCheck } from './exercise-runner/type-errors.ts'
import { type Chapter, type Exercise, findChapter, findExercise, readBook } from './exercises.ts'
import { forShell } from './for-shell.ts'
import { announceDebugger, DEBUG_FLAGS, inspectPortOf } from './inspect-flags.ts'
import { recordProgress } from './progress.ts'
import { Rechecker } from './recheck.ts'
import { wrap } from './wrap.ts'

const usage = `npm run check 1.1                 run the checks of exercise 1.1 on your files
npm run check 1.1 1.2             run the checks of both exercises
npm run check 1                   run the checks of every exercise of chapter 1
npm run check FILE                run the checks of the exercise that this file belongs to
npm run check                     continue with the exercise that you last worked on
npm run check 1.1 -- -t NAME      run only the checks whose name contains NAME (also --name)
npm run check 1.5 -- --seed 17    use only seed 17 in checks that run many seeds
npm run check 1.1 -- --inspect    wait for a debugger on 127.0.0.1:9229, and run without time limits
npm run check 1.1 -- --inspect-port 9230   the same on another port`

const command = {
  name: 'npm run check',
  options: {
    seed: { type: 'string' },
    ...DEBUG_FLAGS,
    help: { type: 'boolean' },
  },
  positionals: [Number.POSITIVE_INFINITY, 'exercises and chapters'],
} as const

/** Returns the exercises that the arguments select. Throws an error that lists the valid numbers. */
export function chooseExercises(book: readonly Chapter[], choices: readonly string[]): readonly Exercise[] {
  const chosen = choices.flatMap((choice) => {
    if (/[\\/]|\.[a-z]+$/.test(choice)) return [exerciseOfFile(book, choice)]
    return choice.includes('.') ? [findExercise(book, choice)] : findChapter(book, choice).exercises
  })
  return [...new Set(chosen)]
}

/** Returns the exercise to continue with, if any is unfinished. Optional exercises come after the main reading path. */
async function continuation(root: string, book: readonly Chapter[], runner: CheckRunner): Promise<readonly Exercise[]> {
  const exercises = book.flatMap((chapter) => chapter.exercises)
  const rechecker = new Rechecker({ root, exercises, check: (each) => runner.check(each), print: console.log })
  const onPath = exercises.filter(({ way }) => way === 'do')
  const next = (await rechecker.continuation(onPath)) ?? (await rechecker.continuation(exercises))
  return next === undefined ? [] : [next]
}

/** Returns the exercise that a file belongs to, which is one of the reader's files or a file of checks. */
function exerciseOfFile(book: readonly Chapter[], path: string): Exercise {
  const file = `/${path.replaceAll('\\', '/')}`
  const exercise = book
    .flatMap((chapter) => chapter.exercises)
    .find(({ modules, checks }) =>
      [...modules.map(({ mine }) => mine), ...checks].some((own) => file.endsWith(`/${own}`)),
    )
  if (exercise !== undefined) return exercise
  throw new Error(`${path} does not belong to an exercise; choose an exercise file in chapters/, or one of its checks`)
}

/** Runs the command on the book in `root`, and returns the exit code. */
export async function main(root: string, args: readonly string[]): Promise<number> {
  const { values, positionals } = readCommand(args, command)
  if (values.help) {
    console.log(forShell(usage))
    return 0
  }
  const port = inspectPortOf(values)
  const options: RunOptions = {
    seed: values.seed === undefined ? undefined : seedOf({ flags: { seed: values.seed } }),
    name: values.name,
    inspectPort: port,
  }
  const runner = new CheckRunner(root, { onWaitingForDebugger: (url) => announceDebugger(url) })
  runner.prepare()
  const book = readBook(root)
  const chosen = positionals.length > 0 ? chooseExercises(book, positionals) : await continuation(root, book, runner)
  if (chosen.length > 1 && (options.name !== undefined || port !== undefined)) {
    const flag = port === undefined ? '-t' : '--inspect'
    throw new Error(`${flag} needs a single exercise, such as ${chosen[0]?.number}, but ${chosen.length} are selected`)
  }
  if (chosen.length === 0)
    console.log('All exercises are finished. To run the checks of chapter 1 again, use npm run check 1.')
  // A run with one seed, with some of the checks or without time limits does not prove that an exercise is finished.
  const isFullRun = Object.values(options).every((option) => option === undefined)
  const runs: { readonly exercise: Exercise; readonly report: CheckReport }[] = []
  for (const exercise of chosen) {
    const report = await withTypeCheck(root, exercise, runner.check(exercise, options))
    if (isFullRun) recordProgress(root, report)
    console.log(`\n${forShell(wrap(renderReport(exercise, report)))}`)
    runs.push({ exercise, report })
  }
  const passed = runs.every(({ report }) => report.state === 'passed')
  if (!passed && runs.length > 1) console.log(forShell(wrap(renderOverview(runs))))
  await runner.close()
  return passed ? 0 : 1
}

if (process.argv[1] === import.meta.filename) {
  runMain(() => main(join(import.meta.dirname, '../..'), process.argv.slice(2)))
}
