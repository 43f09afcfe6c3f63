/** The watcher keeps its workers from one save to the next. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { type CheckOptions, checkStep, Workers } from '#minikv-checks/check.node'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const correct = programAfter(join(import.meta.dirname, '../../..'), '2b')
const workers = new Workers(2)
const folder = temporaryFolder('minikv')
afterAll(async () => {
  await workers.end()
  rmSync(folder, { recursive: true })
})

/** Checks a correct program that begins with `code`, and returns the text of its failure. */
async function check(code: string, options: Partial<CheckOptions> = {}): Promise<string | undefined> {
  writeFiles(folder, new Map(correct).set('main.ts', `${code}\n${correct.get('main.ts')}`))
  const { checks } = await checkStep({ folder, step: '1a.1', keepsWorkers: true, ...options }, workers)
  return checks.find(({ state }) => state === 'failed')?.failure?.text
}

test('kept workers check each new version of a program, also after an endless loop', {
  tags: 'exhaustive',
}, async () => {
  expect(await check('throw new Error("first version")')).toContain('first version')
  expect(await check('')).toBeUndefined()
  expect(await check('for (;;);')).toContain('endless loop')
  expect(await check('')).toBeUndefined()
})

test('a signal cancels the jobs of kept workers, which then check the next version', async () => {
  const save = new AbortController()
  const onResult = () => save.abort(new Error('saved again'))
  await expect(check('', { step: '2b', signal: save.signal, onResult })).rejects.toThrow('saved again')
  expect(await check('throw new Error("next version")')).toContain('next version')
})

test('kept workers recover if their temporary folder is deleted', { tags: 'exhaustive' }, async () => {
  expect(await check('')).toBeUndefined()
  rmSync(workers.scratch, { recursive: true })
  expect(await check('')).toBeUndefined()
})
