/** What `npm run chapter` and `npm run minikv status` tell a reader who returns. */
import { cpSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, test } from 'vitest'
import { readContents } from '../../.vitepress/navigation.ts'
import { allPages } from '../../.vitepress/theme/contents.ts'
import { continuationOf } from '../../.vitepress/theme/continuation.ts'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { root as book } from '../../chapters/commands/files/root.ts'
import { writeFiles } from '../../chapters/commands/minikv/folder.ts'
import { fingerprintOfMine } from '../../chapters/commands/minikv/progress/passes.ts'
import { POSITION } from '../../chapters/commands/minikv/progress/position.ts'
import { record } from '../../chapters/commands/minikv/progress/results.ts'
import { describeStatus } from '../../chapters/commands/minikv/status.ts'
import { listChapters } from '../../chapters/commands/progress/chapter-list.ts'
import { readFacts } from '../../chapters/commands/progress/facts.ts'
import { fingerprintsOf, storeOutcome } from '../../chapters/commands/progress/progress.ts'
import { starterOf } from '../../chapters/commands/reader-files/starters.ts'
import { readStub } from '../../chapters/commands/reader-files/stub.ts'
import { edit, readerAt, recordRun, startedAt } from '../minikv/core-reader.ts'

const chapters = readBook(book)
const order = allPages(readContents(book))

/** Gives a reader's folder the stubs of the exercises that these tests use. */
function withExercises(root: string): string {
  const imports: Record<string, Record<string, string>> = {}
  for (const exercise of ['1.1', '1.7', '2.8'].map((number) => findExercise(chapters, number))) {
    for (const module of exercise.modules) {
      imports[module.specifier] = { [exercise.condition]: `./${module.mine}`, default: `./${module.reference}` }
      cpSync(join(book, module.reference), join(root, module.reference))
      writeFiles(root, new Map([[module.mine, readStub(book, exercise, module)]]))
    }
  }
  writeFiles(root, new Map([['package.json', JSON.stringify({ imports })]]))
  return root
}

/** Edits an exercise or a challenge, and records a run if there is a `state`. */
function work(root: string, name: string, state?: 'passed' | 'failed'): void {
  const files = /^\d/.test(name) ? findExercise(chapters, name).modules.map(({ mine }) => mine) : [starterOf(name).mine]
  writeFiles(root, new Map(files.map((file) => [file, `export const answer = '${state}'\n`])))
  if (state === undefined) return
  storeOutcome(root, name, { state, passed: 1, failed: 1, ...fingerprintsOf(root, files) }, expect.unreachable)
}

function change(root: string, file: string): void {
  edit(root, file, (text) => `${text}export const n${text.length} = 1\n`)
}

/** Returns the end of `npm run chapter` without the page, and asserts that this page is the one of *Continue*. */
async function placeOf(root: string): Promise<readonly string[]> {
  const text = stripVTControlCharacters(await listChapters(root, chapters, 'npm run chapter', { showsAll: false }))
  const lines = text.split('\n\n').at(-1)?.split('\n') ?? []
  const continuation = continuationOf(order, readFacts(root))
  expect(lines).toContain(`Read http://127.0.0.1:5173${continuation?.page.link}${continuation?.hash}`)
  expect(lines.filter((line) => line.length > 80)).toEqual([])
  return lines.filter((line) => !/^Read |npm start/.test(line))
}

const statusOf = (root: string) => stripVTControlCharacters(describeStatus(root, 'npm run minikv'))

test('a task is unchecked, fails, passes, and is unchecked again after an edit', async () => {
  const root = await readerAt('5b.6')
  expect(await placeOf(root)).toEqual([
    'You are at checkpoint 5b.6: How far a follower commits',
    expect.stringMatching(/^ {2}file: {3}chapters\/minikv\/follower\.ts:\d+ \(not written yet\)$/),
    '  state:  unchecked',
    'To continue, run npm run learn',
  ])
  change(root, 'follower.ts')
  recordRun(root, 'failed')
  expect((await placeOf(root)).slice(1, 3)).toEqual([expect.stringMatching(/\.ts:\d+$/), '  state:  fails'])
  recordRun(root, 'passed')
  expect((await placeOf(root)).slice(2)).toEqual([
    '  state:  passes',
    'Next is checkpoint 5b.7: A vote protects committed entries',
    'To continue, run npm run minikv next 5b.7',
  ])
  change(root, 'follower.ts')
  expect((await placeOf(root)).slice(2)).toEqual(['  state:  unchecked', 'To continue, run npm run learn'])
})

test("a failure of an earlier task names that task's file first", async () => {
  const root = await readerAt('5b.6')
  const failure = { text: 'wrong', task: { checkpoint: '5a.6', file: 'election.ts' } }
  const check = { step: '5b', checkpoint: '5b.6', name: 'works', state: 'failed', failure } as const
  record(root, { step: '5b.6', passed: false, checks: [check] }, fingerprintOfMine(root))
  expect((await placeOf(root))[1]).toMatch(/election\.ts:\d+ \(task 5a\.6 fails\)$/)
})

test.for([
  ['5a.1', '5a.3'],
  ['5b.1', '5b.3'],
] as const)('checkpoint %s has no task, so the command leads to %s', async ([id, next]) => {
  const place = await placeOf(await readerAt(id))
  expect([place[1], place.at(-1)]).toEqual([
    '  file:   none, because there is nothing to write here',
    `To continue, run npm run minikv next ${next}`,
  ])
})

test("after a stage, the tour is next, and the command is the incident's", async () => {
  const root = withExercises(await readerAt('1b.2'))
  recordRun(root, 'passed')
  expect((await placeOf(root)).slice(-2)).toEqual([
    'Next is the tour of chapter 1.',
    'Then, for incident 1.7, run npm run learn 1.7',
  ])
  work(root, '1.7', 'failed')
  expect(await placeOf(root)).toEqual([
    expect.stringMatching(/^You are at incident 1\.7: \w/),
    '  file:   chapters/01-message-passing/door-access.node.ts',
    '  state:  fails',
    'To continue, run npm run learn 1.7',
  ])
  work(root, '1.7', 'passed')
  expect((await placeOf(root)).at(-1)).toBe('To continue, run npm run minikv next 2a.1')
})

test('during a lesson, chapter names the lesson, and status names the checkpoint', async () => {
  const root = withExercises(await readerAt('4b'))
  work(root, '2.8', 'failed')
  work(root, '2.8')
  expect((await placeOf(root)).join('\n')).toMatch(/^You are at lesson 2\.8: [\s\S]*unchecked\n.*npm run learn 2\.8$/)
  expect(statusOf(root)).toMatch(/\nYou are at step 4b: [\s\S]*connection\.ts[\s\S]*\nTo continue, run npm run minikv$/)
})

test('a reader who has done only an incident gets the command that starts at the next stage', async () => {
  const root = withExercises(startedAt('1a'))
  work(root, '1.7', 'passed')
  expect((await placeOf(root)).at(-1)).toBe('To continue, run npm run minikv start 2a.1')
})

test.for([
  ['1.1', 'failed', 'npm run learn 1.1'],
  ['1.1', 'passed', 'npm run learn 1.3'],
  ['echo', 'failed', 'npm run challenge echo'],
  ['echo', 'passed', 'npm run challenge unique-ids'],
] as const)('after %s has %s, the command is %s', async ([name, state, command]) => {
  const root = withExercises(await readerAt('1b.1'))
  work(root, name, state)
  const place = await placeOf(root)
  expect(place[0]).toMatch(new RegExp(`^You are at (?:exercise|challenge) ${name}: `))
  expect(place).toContain(`  state:  ${state === 'passed' ? 'passes' : 'fails'}`)
  expect(place.at(-1)).toBe(`To continue, run ${command}`)
})

test('a reader who writes everything moves on with a pass, and an edit makes a failure unchecked', async () => {
  const root = startedAt('5a.4')
  change(root, 'cluster.ts')
  recordRun(root, 'passed')
  recordRun(root, 'failed')
  expect(await placeOf(root)).toEqual([
    'You are at checkpoint 5a.5: The newest term wins',
    '  file:   chapters/minikv/main.ts',
    '  state:  fails',
    'To continue, run npm run learn',
  ])
  change(root, 'cluster.ts')
  expect(statusOf(root)).toMatch(/5a\.4 .* passes\n> {3}5a\.5 .* unchecked\n/)
})

test("status lists the stage's checkpoints with their titles and states", async () => {
  const root = await readerAt('4a.2')
  recordRun(root, 'failed')
  expect(statusOf(root).split('\n').slice(0, 6)).toEqual([
    'Stage 4 of minikv',
    '  ✓ 4a.1  Restarting from the log  passes (given)',
    '> ✗ 4a.2  After a failed sync      fails',
    '    4b    A slow client            not begun',
    '',
    'You are at checkpoint 4a.2: After a failed sync',
  ])
})

test('a reader who has begun nothing gets the general advice, and their first task', async () => {
  const root = startedAt('1a')
  const list = stripVTControlCharacters(await listChapters(root, chapters, 'npm run chapter', { showsAll: false }))
  expect(list).toMatch(/runs the demo.*\n\nStart with checkpoint 1b\.1.*npm run minikv next 1b\.1$/s)
  expect(statusOf(root)).toMatch(/not begun\n\nStart with checkpoint 1b\.1[\s\S]*npm run minikv next 1b\.1$/)
})

test('with a damaged position, chapter still lists the chapters, and says how to repair it', async () => {
  const root = await readerAt('4b')
  writeFiles(root, new Map([[POSITION, '{']]))
  const text = await listChapters(root, chapters, 'npm run chapter', { showsAll: false })
  expect(text).toMatch(/Actors[\s\S]*\.checkpoint\.json is damaged[\s\S]*Restore it/)
})

test('neither command changes a file', async () => {
  const root = withExercises(await readerAt('4b'))
  change(root, 'connection.ts')
  const read = (file: string) => [file, statSync(join(root, file)).mtimeMs, readFileSync(join(root, file), 'utf8')]
  const before = filesBelow(root).map(read)
  await placeOf(root)
  statusOf(root)
  expect(filesBelow(root).map(read)).toEqual(before)
})
