/** Which of minikv's texts become earlier versions that passed. No dev server runs. */
import { rmSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keepEarlierPasses } from '../../../.vitepress/dev-server/earlier-passes.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { fingerprintOfMine, recordReport } from '../../../chapters/commands/minikv/progress/passes.ts'
import { POSITION } from '../../../chapters/commands/minikv/progress/position.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { VERSIONS_FOLDER, VersionFolder } from '../../../chapters/commands/reader-files/version-folder.ts'
import { edit, readerAt, recordRun } from '../core-reader.ts'

const OWN = 'export const channel = "a design of my own, which passes"\n'

/** Saves the task's file, a second after the last command. */
function save(root: string, text: string): void {
  edit(root, 'channel.ts', () => Buffer.from(text).toString('latin1'))
  const commandTime = new Date(statSync(join(root, MINE, 'channel.ts')).mtimeMs - 1_000)
  utimesSync(join(root, POSITION), commandTime, commandTime)
}

function passedTexts(root: string): readonly string[] {
  return new VersionFolder(root, `${MINE}/channel.ts`).list().flatMap(({ text, hasPassed }) => (hasPassed ? text : []))
}

/** Records that the checkpoint's own checks have passed, while those of the earlier steps still run. */
function passOwnChecks(root: string): void {
  const checks = [{ step: '1b', checkpoint: '1b.1', name: 'it works', state: 'passed' } as const]
  recordReport(root, { step: '1b.1', passed: true, checks, isUnfinished: true }, fingerprintOfMine(root))
}

test('the reader’s text is kept when it passes, and ours is not, although they keep their credit', async () => {
  const root = await readerAt('1b.1')
  save(root, OWN)
  recordRun(root, 'failed')
  recordRun(root, 'passed', '1a.2')
  expect(passedTexts(root)).toEqual([])
  recordRun(root, 'passed')
  solve(root)
  recordRun(root, 'passed')
  keepEarlierPasses(root, [])
  expect(passedTexts(root)).toEqual([OWN])
})

test('a text that the reader types is kept, even if it equals ours', async () => {
  const root = await readerAt('1b.1')
  const ours = programAfter(root, '1b.1').get('channel.ts') ?? ''
  save(root, ours)
  recordRun(root, 'passed')
  expect(passedTexts(root)).toEqual([ours])
})

test('the first pass is kept at once, and an edit replaces it only after the earlier steps have passed', async () => {
  const root = await readerAt('1b.1')
  save(root, OWN)
  passOwnChecks(root)
  save(root, `${OWN}void 1`)
  passOwnChecks(root)
  expect(passedTexts(root)).toEqual([OWN])
  recordRun(root, 'passed')
  expect(passedTexts(root)).toEqual([`${OWN}void 1`])
})

test.each([
  ['is kept', OWN, [OWN]],
  ['does not count for a later edit', `${OWN}void 1`, []],
])('a pass that an earlier release recorded %s', async (_, present, expected) => {
  const root = await readerAt('1b.1')
  save(root, OWN)
  recordRun(root, 'passed')
  rmSync(join(root, VERSIONS_FOLDER), { recursive: true })
  save(root, present)
  keepEarlierPasses(root, [])
  expect(passedTexts(root)).toEqual(expected)
})
