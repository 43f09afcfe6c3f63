/** Under `npm start`, a text that passed its checks stays among its file's earlier versions. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { checkAndKeep, keepRecordedPasses } from '../../../.vitepress/dev-server/passed-versions.ts'
import { ReaderFile } from '../../../.vitepress/dev-server/reader-file.ts'
import { VERSIONS_MAX } from '../../../.vitepress/theme/editor/version-history.ts'
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import { fingerprintOf } from '../../../chapters/commands/progress/progress.ts'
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

/** Checks `PASSING`, and calls `meanwhile` before the verdict arrives. */
function check(state: 'passed' | 'failed', meanwhile = () => {}): Promise<CheckReport> {
  return checkAndKeep(root, work, async () => {
    meanwhile()
    const files = fingerprintOf([PASSING])
    return { exercise: '1.1', state, files, checks: [], tested: [file], printed: [], durationMs: 1 }
  })
}

test('a small edit replaces a text that failed, but not one that passed', async () => {
  await check('failed')
  save(BROKEN)
  expect(earlierTexts()).not.toContain(PASSING)
  save(PASSING)
  await check('passed')
  save(BROKEN)
  expect(earlierTexts()).toContain(PASSING)
})

test('the text stays if the edit was saved before the verdict arrived', async () => {
  await check('passed', () => save(BROKEN))
  expect(earlierTexts()).toEqual(['stub\n', BROKEN, PASSING])
})

test('the limit on versions does not drop it, and passing again stores no copy', async () => {
  await check('passed')
  await check('passed')
  for (let n = 0; n <= VERSIONS_MAX; n++) save(`${n} is a rewrite of the whole file, number ${n}`)
  expect(earlierTexts().filter((text) => text === PASSING)).toHaveLength(1)
  expect(earlierTexts()).toHaveLength(VERSIONS_MAX + 1)
})

test.each([
  ['for this text', PASSING, true],
  ['for another text', BROKEN, false],
])('a pass that a terminal recorded %s decides whether it is kept', (_, recorded, isKept) => {
  keepRecordedPasses(root, [work], {
    '1.1': { state: 'passed', passed: 1, failed: 0, files: fingerprintOf([recorded]) },
  })
  save(BROKEN)
  expect(earlierTexts().includes(PASSING)).toBe(isKept)
})

test('the versions of earlier releases are listed beside it, and keep their files', async () => {
  const folder = join(root, '.mine-backups', file)
  writeFileSync(join(folder, '1700000000000.txt'), 'from an earlier release\n')
  const before = readdirSync(folder)
  await check('passed')
  expect(earlierTexts()).toContain('from an earlier release\n')
  expect(readdirSync(folder)).toEqual(expect.arrayContaining(before))
})
