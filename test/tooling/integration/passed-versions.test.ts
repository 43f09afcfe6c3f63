/** On disk, a text that passed its checks stays among its file's earlier versions. */
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { keepEarlierPasses } from '../../../.vitepress/dev-server/earlier-passes.ts'
import { ReaderFile } from '../../../.vitepress/dev-server/reader-file.ts'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { CheckRunner } from '../../../chapters/commands/exercise-runner/runner.ts'
import {
  fingerprintOf,
  readStoredProgress,
  recordProgress,
  storeOutcome,
} from '../../../chapters/commands/progress/progress.ts'
import { recordChallenge } from '../../../chapters/commands/progress/record-challenge.ts'
import { VersionFolder } from '../../../chapters/commands/reader-files/version-folder.ts'
import { type EarlierVersion, VERSIONS_MAX } from '../../../chapters/commands/reader-files/version-history.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const file = 'chapters/01-boxes/box.ts'
const work = { number: '1.1', modules: [{ mine: file }] }
const PASSING = 'const isFull = size >= capacity\n'
const BROKEN = 'const isFull = size < capacity\n'
let root: string

beforeEach(() => {
  root = temporaryFolder('passed')
  mkdirSync(join(root, 'chapters/01-boxes'), { recursive: true })
  writeFileSync(join(root, file), 'stub\n')
  save(PASSING)
})

function save(text: string): void {
  const box = new ReaderFile(root, file)
  box.replace(box.read().version, text)
}

function earlierTexts(): readonly string[] {
  return new ReaderFile(root, file).earlier().map(({ text }) => text)
}

function passedVersions(path = file, book = root): readonly EarlierVersion[] {
  return new VersionFolder(book, path).list().filter(({ hasPassed }) => hasPassed)
}

/** Records a run of the checks, as every command does. */
function check(state: 'passed' | 'failed', text = PASSING): void {
  const checked = { files: fingerprintOf([text]), texts: { [file]: text }, tested: [file] }
  recordProgress(root, { exercise: '1.1', state, ...checked, checks: [], printed: [], durationMs: 1 })
}

/** Records a pass without keeping its text, as a terminal did up to 0.18.0. */
function recordEarlierPass(text: string): void {
  storeOutcome(root, '1.1', { state: 'passed', passed: 1, failed: 0, files: fingerprintOf([text]) }, expect.unreachable)
}

test('a small edit replaces a text that failed, but not one that passed', () => {
  check('failed')
  save(BROKEN)
  expect(earlierTexts()).not.toContain(PASSING)
  save(PASSING)
  check('passed')
  save(BROKEN)
  expect(earlierTexts()).toContain(PASSING)
})

test('the text that was checked is kept, even if an edit was saved before the verdict arrived', async () => {
  using clone = new TemporaryClone()
  const runner = new CheckRunner(clone.root)
  onTestFinished(() => runner.close())
  const mine = 'chapters/01-message-passing/channel.ts'
  const solution = clone.read('solutions/01-message-passing/channel.ts')
  // The file saves the edit itself, which is certain to be after it has loaded and before the run ends.
  const checked = `${solution}
process.getBuiltinModule('node:fs').writeFileSync(import.meta.filename, ${JSON.stringify(BROKEN)})
`
  clone.write(mine, checked)
  const report = await runner.check(findExercise(readBook(clone.root), '1.1'))
  expect(clone.read(mine)).toBe(BROKEN)
  recordProgress(clone.root, report)
  expect(passedVersions(mine, clone.root)).toMatchObject([{ text: checked }])
})

test('a small edit that passes replaces the text that passed, with the line endings of the editor', () => {
  check('passed')
  check('passed', `${PASSING}// a note\r\n`)
  expect(passedVersions()).toMatchObject([{ text: `${PASSING}// a note\n` }])
})

test('a challenge’s text is kept once it has passed all levels, even in separate runs', () => {
  const passLevel = (level: number) => {
    recordChallenge(root, { name: 'echo', levelCount: 2, text: PASSING, verdicts: [{ level, isPassed: true }] })
    return passedVersions('chapters/challenges/echo.ts').length
  }
  expect([passLevel(1), passLevel(2)]).toEqual([0, 1])
})

test('a pass is recorded even if its text cannot be kept', () => {
  root = temporaryFolder('passed')
  writeFileSync(join(root, '.mine-backups'), 'a file in place of the folder')
  check('passed')
  expect(readStoredProgress(root)['1.1']?.state).toBe('passed')
})

test('the limit on versions does not drop it, and passing again stores no copy', () => {
  check('passed')
  check('passed')
  for (let n = 0; n <= VERSIONS_MAX; n++) save(`${n} is a rewrite of the whole file, number ${n}`)
  expect(earlierTexts().filter((text) => text === PASSING)).toHaveLength(1)
  expect(earlierTexts()).toHaveLength(VERSIONS_MAX + 1)
})

test.each([
  ['this text keeps it, with the time when it was saved', PASSING, [{ text: PASSING, keptMs: 1_600_000_000_000 }]],
  ['another text keeps nothing', BROKEN, []],
])('a pass that an earlier release recorded for %s', (_, recorded, expected) => {
  utimesSync(join(root, file), 1_600_000_000, 1_600_000_000)
  recordEarlierPass(recorded)
  keepEarlierPasses(root, [work])
  expect(passedVersions()).toMatchObject(expected)
})

test('the versions of 0.18.0 are listed, and only a new pass changes a time', () => {
  const folder = join(root, '.mine-backups', file)
  writeFileSync(join(folder, '1700000000000.txt'), 'from an earlier release\n')
  writeFileSync(join(folder, '1700000000001.passed.txt'), PASSING)
  writeFileSync(join(folder, '1700000000002.passed.txt'), `${PASSING}//`)
  const before = readdirSync(folder)
  recordEarlierPass(PASSING)
  keepEarlierPasses(root, [work])
  expect(readdirSync(folder)).toEqual(before)
  const startedMs = Date.now()
  check('passed')
  expect(earlierTexts()).toContain('from an earlier release\n')
  expect(passedVersions()).toMatchObject([{ keptMs: 1_700_000_000_002 }, { text: PASSING }])
  expect(passedVersions().at(-1)?.keptMs).toBeGreaterThanOrEqual(startedMs)
})
