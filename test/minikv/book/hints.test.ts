/** Which of minikv's hints a reader gets, and how they are printed. */
import { cpSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, test } from 'vitest'
import type { CheckReport } from '#minikv-checks/report'
import { TASKS } from '#minikv-checks/tasks/tasks'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { readText } from '../../../chapters/commands/files/text-file.ts'
import { formatHelp, type Help } from '../../../chapters/commands/hint/help.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { currentHelp, helpAt, hintsBelow } from '../../../chapters/commands/minikv/hint.ts'
import { fingerprintOfMine, readState } from '../../../chapters/commands/minikv/progress/passes.ts'
import { record } from '../../../chapters/commands/minikv/progress/results.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { plainText } from '../../../chapters/commands/terminal/plain-text.ts'
import { edit, readerAt, startedAt, withPages } from '../core-reader.ts'

/** Code, a link, emphasis, a tag, a table, a container or a block quote. */
const MARKUP = /`|\]\(|\*\w|<\/?(?:details|summary|a|span)\b|^[|>]|:::/m

/** Returns what a reader sees who asks for each hint in turn. */
function allOf(help: Help): string {
  const numbers = Array.from({ length: Math.max(1, help.hints.length) }, (_, index) => index + 1)
  return stripVTControlCharacters(numbers.map((number) => formatHelp(help, number, 'ask again')).join('\n'))
}

const hint = (root: string) => allOf(currentHelp(root, readState(root)))
const hintAt = (root: string, id: string) => allOf(helpAt(root, readState(root), findStep(id)))
const titles = (text: string) => text.match(/^Hint.* for (?:task \S+ [^\s:]+|.*)/gm) ?? []
const bothOf = (task: string) => [`Hint 1 for task ${task}`, `Hint 2 for task ${task}`]
const change = (root: string, file: string) => edit(root, file, (text) => `${text}export const n${text.length} = 1\n`)

function failureOf(step: string, task?: { readonly checkpoint: string; readonly file: string }) {
  const failure = { text: 'wrong', ...(task && { task }) }
  const check: CheckReport = { step: findStep(step).stepId, checkpoint: step, name: 'works', state: 'failed', failure }
  return { step, passed: false, checks: [check] }
}

function blame(root: string, step: string, checkpoint: string, file: string): void {
  record(root, failureOf(step, { checkpoint, file }), fingerprintOfMine(root))
}

function writingEverythingAt(id: string): string {
  const root = withPages(startedAt(id))
  change(root, 'main.ts')
  return root
}

describe('a reader who writes the core', () => {
  test('can print both hints of every task, in 80 columns and without markup', async () => {
    const root = withPages(await readerAt('1b.1'))
    const state = readState(root)
    for (const task of TASKS) {
      const help = helpAt(root, state, findStep(task.checkpoint))
      const name = `${task.checkpoint} ${task.file}`
      expect(
        help.hints.filter((each) => each.task === task),
        name,
      ).toHaveLength(2)
      expect(allOf(help), name).not.toMatch(MARKUP)
      expect(allOf(help), name).not.toMatch(/^(?!.*npm start).{81}/m)
    }
  })

  test('gets the first unwritten task, and then compare and solve', async () => {
    const root = withPages(await readerAt('5b.4'))
    expect(hint(root)).toMatch(
      /^Hint 1 for task 5b\.4, follower\.ts: where to look\n(?:.+\n)+\nFor the next hint, ask again\nHint 2 .*: what to do\nIf append\.previousIndex is [\s\S]*\n\nThat was the last hint\.\n.*minikv compare\n.*minikv solve follower\.ts$/,
    )
    change(root, 'follower.ts')
    expect(titles(hint(root))).toEqual(bothOf('5b.4, indexes.ts'))
  })

  test('gets a task that still has a stub, although its file was edited', async () => {
    const root = withPages(await readerAt('2b'))
    change(root, 'durable.ts')
    expect(titles(hint(root))).toEqual(bothOf('2b, durable.ts'))
  })

  test('gets the earlier task that a result blames, until the code changes', async () => {
    const root = withPages(await readerAt('5b.4'))
    change(root, 'election.ts')
    blame(root, '5b.4', '5a.6', 'election.ts')
    expect(hint(root)).toMatch(/^Hint 1 for task 5a\.6, election\.ts: [\s\S]*solve election\.ts$/)
    change(root, 'election.ts')
    expect(titles(hint(root))).toEqual(bothOf('5b.4, follower.ts'))
    blame(root, '5a.5', '5a.5', 'election.ts')
    expect(titles(hint(root)), 'a check by name').toEqual(bothOf('5a.5, election.ts'))
  })

  test('gets the latest task of an earlier file that cannot be loaded', async () => {
    const root = withPages(await readerAt('2a.1'))
    edit(root, 'channel.ts', (text) => `${text}let = = 1\n`)
    const failure = { text: 'wrong', isLoadError: true, place: { file: 'channel.ts', line: 1 } }
    const { checks, ...report } = failureOf('2a.1')
    record(root, { ...report, checks: checks.map((check) => ({ ...check, failure })) }, fingerprintOfMine(root))
    expect(hint(root)).toMatch(/^Hint 1 for task 1b\.2, channel\.ts: [\s\S]*compare\n.*solve channel\.ts$/)
  })

  test('gets the open task of their checkpoint by its ID, and all tasks by any other ID', async () => {
    const root = withPages(await readerAt('5b.4'))
    solve(root, 'follower.ts')
    expect(titles(hintAt(root, '5b.4'))).toEqual(bothOf('5b.4, indexes.ts'))
    expect(titles(hintAt(root, '5b.3'))).toHaveLength(6)
    expect(titles(hintAt(root, '5b'))).toHaveLength(4)
    change(root, 'election.ts')
    blame(root, '5b.4', '5a.6', 'election.ts')
    expect(titles(hintAt(root, '5b.4')), 'while an earlier task is blamed').toEqual([
      ...bothOf('5b.4, follower.ts'),
      ...bothOf('5b.4, indexes.ts'),
    ])
  })

  test('keeps a failing task while they edit another file, and gets all tasks if none is known to fail', async () => {
    const root = withPages(await readerAt('5b.4'))
    for (const file of ['follower.ts', 'indexes.ts']) change(root, file)
    expect(titles(hint(root))).toHaveLength(4)
    expect(hint(root)).toMatch(/minikv solve$/)
    blame(root, '5b.4', '5b.4', 'indexes.ts')
    change(root, 'follower.ts')
    expect(titles(hint(root))).toEqual(bothOf('5b.4, indexes.ts'))
  })

  test("gets no later checkpoint's hint for their own step, and no solve for a task ahead", async () => {
    const root = withPages(await readerAt('5b.5'))
    expect(titles(hintAt(root, '5b'))).toEqual(bothOf('5b.5, follower.ts'))
    expect(hintAt(root, '5c')).toMatch(/^Hint 1 for task 5c, turn\.ts: [\s\S]*minikv compare 5c$/)
  })

  test('gets the folds that the page shows to them, and no others', async () => {
    const root = withPages(await readerAt('5b.8'))
    expect(titles(hint(root))).toEqual([
      ...bothOf('5b.8, commit.ts'),
      "Hint for checkpoint 5b.8: a check fails that isn't about old entries",
    ])
    expect(titles(hintAt(root, '5a.7'))).toEqual(bothOf('5a.7, election.ts'))
  })

  function recordGuess(root: string, task: { checkpoint: string; file: string }) {
    const { checks, ...report } = failureOf('5b.4', task)
    const guessed = checks.map((check) => ({
      ...check,
      failure: { text: 'wrong', ...check.failure, isGuess: true as const },
    }))
    record(root, { ...report, checks: guessed }, fingerprintOfMine(root))
  }

  test('sees in the title that the task is only a guess', async () => {
    const root = withPages(await readerAt('5b.4'))
    change(root, 'election.ts')
    recordGuess(root, { checkpoint: '5a.7', file: 'election.ts' })
    expect(hint(root)).toMatch(/^Hint 1 for task 5a\.7, election\.ts \(our guess\): [\s\S]*solve election\.ts$/)
  })

  test('sees that too after naming their checkpoint, if the guess chooses among its tasks', async () => {
    const root = withPages(await readerAt('5b.4'))
    change(root, 'indexes.ts')
    recordGuess(root, { checkpoint: '5b.4', file: 'indexes.ts' })
    expect(hintAt(root, '5b.4')).toMatch(/^Hint 1 for task 5b\.4, indexes\.ts \(our guess\): /)
  })

  test('is not advised to solve a file that has our code', async () => {
    const root = withPages(await readerAt('5b.4'))
    solve(root)
    expect(hint(root)).toMatch(/minikv compare$/)
    change(root, 'indexes.ts')
    expect(hint(root)).toMatch(/minikv compare\n.*minikv solve indexes\.ts$/)
  })

  test('is sent to the page at a checkpoint without a task', async () => {
    const root = withPages(await readerAt('5d'))
    expect(hint(root)).toMatch(/^Step 5d has no hint\.\nRead \S+\/05-raft\/minikv-restarts#step-5d\n[\s\S]*compare$/)
  })

  test('gets the hint from a page with CRLF line endings', async () => {
    const root = await readerAt('4b')
    const page = 'docs/04-actors/minikv.md'
    cpSync(join(book, page), join(root, page))
    writeFileSync(join(root, page), readText(join(book, page)).replaceAll('\n', '\r\n'))
    expect(hint(root)).toContain('\nWrite a helper that returns a new promise')
  })

  test('sees a hint again below a failure of its task, or of no task at its checkpoint', async () => {
    const root = withPages(await readerAt('5b.4'))
    const { hints } = currentHelp(root, readState(root))
    const reports = [
      failureOf('5b.4', { checkpoint: '5b.4', file: 'follower.ts' }),
      failureOf('5b.4'),
      failureOf('5b.4', { checkpoint: '5b.4', file: 'indexes.ts' }),
      failureOf('5b.5', { checkpoint: '5b.5', file: 'follower.ts' }),
      failureOf('5b.5'),
      { step: '5b.4', passed: true, checks: [] },
    ]
    expect(reports.map((report) => hintsBelow(report, hints).length)).toEqual([2, 2, 0, 0, 0, 0])
  })
})

describe('a reader who writes everything', () => {
  test("gets their checkpoint's folds, and no advice to solve", () => {
    expect(hint(writingEverythingAt('6b'))).toMatch(
      /^Hint 1 for step 6b: the loop\n[\s\S]*\nHint 2 for step 6b: which error\?\n[\s\S]*minikv compare$/,
    )
  })

  test("can print each of the pages' folds at one checkpoint, without markup", () => {
    const root = writingEverythingAt('1a')
    const texts = CHECKPOINTS.map(({ id }) => hintAt(root, id))
    const pages = readdirSync(join(book, 'docs'), { recursive: true, encoding: 'utf8' })
    const markdown = pages
      .filter((page) => /minikv.*\.md$/.test(page))
      .map((page) => readText(join(book, 'docs', page)))
    expect(texts.flatMap(titles)).toHaveLength(markdown.join('\n').match(/^:+ details Hint/gm)?.length ?? 0)
    for (const text of texts) expect(text).not.toMatch(MARKUP)
    expect(titles(hintAt(root, '1a'))).toEqual(['Hint for checkpoint 1a.1: why not readline?'])
    expect(titles(hintAt(root, '1a.2'))).toEqual(['Hint for checkpoint 1a.2: if voilà loses its last letter'])
  })
})

test.for([
  ['Call [`send`](./a.md#b) *before* **that**.', 'Call send before that.'],
  ['Use `a * b * c`, or `[x](y)`, for 2 * 3 * 4.', 'Use a * b * c, or [x](y), for 2 * 3 * 4.'],
  ['| state | result |\n|---|---|\n| `open` | throws |', '– state: open\n  result: throws'],
  ['Try:\n```ts\nlog(`*a*`)\n```', 'Try:\n```ts\nlog(`*a*`)\n```'],
] as const)('%j is printed as %j', ([markdown, text]) => {
  expect(stripVTControlCharacters(plainText(markdown))).toBe(text)
})
