/**
 * `npm run alternatives` runs the checks on other correct solutions, to verify that they assert only what the page
 * promises. Each folder `test/alternatives/NN-name/<alternative>/` contains files named like the reader's, which
 * replace the reference in memory. `npm run alternatives 2` selects chapter 2, and `--only text` the alternatives whose
 * name contains the text. `--suite gate` selects the first of each chapter, and `--suite exhaustive` the others.
 * `--json FILE` writes the results in the format of Vitest's JSON report.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import pc from 'picocolors'
import { readCommand, runMain } from '../chapters/commands/command-line.ts'
import { type Chapter, type Exercise, findChapter, readBook } from '../chapters/commands/contents/exercises.ts'
import type { Substitutes } from '../chapters/commands/exercise-runner/messages.ts'
import { renderReport } from '../chapters/commands/exercise-runner/print.ts'
import type { CheckReport } from '../chapters/commands/exercise-runner/report.ts'
import { filesBelow } from '../chapters/commands/files/files.ts'
import { MutantWorker } from './harness/mutant-worker.ts'
import { itemsOfSuite, parseSuite } from './harness/suites.ts'

/** Each lane is a process that runs checks. */
const LANES_MAX = 4

/** An alternative solution. */
export interface Alternative {
  readonly name: string
  readonly substitutes: Substitutes
  /** The exercises that at least one of its files belongs to. */
  readonly exercises: readonly Exercise[]
}

/** The result of one exercise's checks on an alternative, with the fields of Vitest's report that `.ci/run` reads. */
export interface AlternativeResult {
  readonly name: string
  readonly status: 'passed' | 'failed'
  readonly assertionResults: readonly {
    readonly title: string
    readonly status: 'passed' | 'failed'
    readonly failureMessages: readonly string[]
  }[]
}

/** Reads a chapter's alternatives. Throws if one of their files does not correspond to an exercise file. */
export function readAlternatives(root: string, chapter: Chapter): readonly Alternative[] {
  const folder = join(root, 'test/alternatives', chapter.folder)
  if (!existsSync(folder)) return []
  return readdirSync(folder)
    .sort()
    .map((name) => {
      const files = filesBelow(join(folder, name), '.ts')
      const substitutes = Object.fromEntries(
        files.map((file) => [referenceOf(chapter, name, file), readFileSync(join(folder, name, file), 'utf8')]),
      )
      const exercises = chapter.exercises.filter((each) =>
        each.modules.some(({ reference }) => reference in substitutes),
      )
      return { name, substitutes, exercises }
    })
}

/** Returns the reference file that an alternative's file replaces. */
function referenceOf(chapter: Chapter, alternative: string, file: string): string {
  const mine = `chapters/${chapter.folder}/${file}`
  const module = chapter.exercises.flatMap(({ modules }) => modules).find((each) => each.mine === mine)
  if (module === undefined)
    throw new Error(`the alternative ${alternative} contains ${file}, but ${mine} is not an exercise file`)
  return module.reference
}

async function main(root: string): Promise<number> {
  const { values, positionals } = readCommand(process.argv.slice(2), {
    name: 'npm run alternatives',
    options: { only: { type: 'string' }, json: { type: 'string' }, suite: { type: 'string', default: 'all' } },
    positionals: [1, 'one chapter'],
  })
  const [chapterNumber] = positionals
  const suite = parseSuite(values.suite)
  const book = readBook(root)
  const chapters = chapterNumber === undefined ? book : [findChapter(book, chapterNumber)]
  const alternatives = chapters.flatMap((chapter) =>
    itemsOfSuite(suite, readAlternatives(root, chapter), () => chapter),
  )
  const chosen = alternatives.filter(({ name }) => name.includes(values.only ?? ''))
  if (chosen.length === 0) throw new Error(`no alternative has "${values.only}" in its name`)
  const lanes = Math.min(availableParallelism(), LANES_MAX, chosen.length)
  const queue = chosen.values()
  const testResults = (await Promise.all(Array.from({ length: lanes }, () => checkAll(queue)))).flat()
  if (values.json !== undefined) writeFileSync(values.json, JSON.stringify({ testResults }))
  return testResults.every(({ status }) => status === 'passed') ? 0 : 1
}

/** Checks alternatives from a shared queue until it is empty. */
async function checkAll(queue: Iterable<Alternative>): Promise<readonly AlternativeResult[]> {
  const runner = new MutantWorker()
  const results: AlternativeResult[] = []
  for (const { name, substitutes, exercises } of queue) {
    for (const exercise of exercises) {
      const report = await runner.check('reader', exercise, substitutesFor(exercise, substitutes))
      const passed = report.state === 'passed'
      results.push(toResult(`test/alternatives/${exercise.folder}/${name}`, report))
      console.log(
        `${passed ? pc.green('passed') : pc.red('FAILED')}  ${exercise.number} ${name}, ${report.checks.length} checks`,
      )
      if (!passed) console.log(renderReport(exercise, report, undefined, { isListed: true }))
    }
  }
  await runner.close()
  return results
}

/** Describes a run as a test file with one test, which is named after the first check that did not pass. */
export function toResult(folder: string, { exercise, state, checks, problem }: CheckReport): AlternativeResult {
  const status = state === 'passed' ? 'passed' : 'failed'
  const check = checks.find((each) => each.state === 'failed') ?? checks.find((each) => each.state === 'skipped')
  const failureMessages = [check?.failure, problem].filter((message) => message !== undefined)
  const title = check?.name ?? `the checks of ${exercise}`
  return { name: folder, status, assertionResults: [{ title, status, failureMessages }] }
}

/** Returns the substitutes for the exercise's own modules, which its checks always load. */
function substitutesFor(exercise: Exercise, substitutes: Substitutes): Substitutes {
  const own = exercise.modules.map((module) => module.reference)
  return Object.fromEntries(Object.entries(substitutes).filter(([file]) => own.includes(file)))
}

if (process.argv[1] === import.meta.filename) {
  runMain(() => main(join(import.meta.dirname, '..')))
}
