/** Tests the bounds on what runs of processes keep on the disk. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { RunFolder } from '#challenges/processes/run-folder.node'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const LIMITS = { runs: 2, totalBytes: 200_000, logBytes: 100_000, historyBytes: 1_000 }

test.each([
  [10, ['20200102T000000000Z-echo']],
  [300_000, []],
])('of two older runs of %i bytes, %j remain, and so does a renamed one', (bytes, kept) => {
  const parent = temporaryFolder('runs')
  for (const name of ['20200101T000000000Z-echo', '20200102T000000000Z-echo', 'my-best']) {
    mkdirSync(join(parent, name))
    writeFileSync(join(parent, name, 'history.jsonl'), 'x'.repeat(bytes))
  }
  const folder = new RunFolder(parent, 'echo', ['n0'], LIMITS)
  folder.close()
  expect(readdirSync(parent).sort()).toEqual([...kept, basename(folder.path), 'my-best'])
})

test('a run whose name has gained a suffix remains', () => {
  const parent = temporaryFolder('runs')
  mkdirSync(join(parent, '20200101T000000000Z-echo-best'))
  new RunFolder(parent, 'echo', ['n0'], { ...LIMITS, runs: 1 }).close()
  expect(readdirSync(parent)).toContain('20200101T000000000Z-echo-best')
})

test('a log that outgrows its share keeps its end', () => {
  const folder = new RunFolder(temporaryFolder('runs'), 'echo', ['n0'], LIMITS)
  for (let line = 1; line <= 30_000; line++) folder.log('n0', `line ${line}\n`)
  folder.close()
  const text = ['n0.log.1', 'n0.log'].map((file) => readFileSync(join(folder.path, 'node-logs', file), 'utf8')).join('')
  expect(text.length).toBeLessThanOrEqual(LIMITS.logBytes)
  expect(text).toMatch(/line 27000\n.*line 30000\n$/s)
})

test('a folder that cannot be written reports why, and does not throw', () => {
  const file = join(temporaryFolder('runs'), 'file')
  writeFileSync(file, '')
  const folder = new RunFolder(file, 'echo', ['n0'])
  folder.close()
  expect(folder.problem).toContain(file)
})
