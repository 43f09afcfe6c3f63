/** Runs the demo in the simulator and as real processes. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { demo } from '../../../chapters/12-eventual-consistency/demo.ts'
import { editedScene } from '../../harness/edited-demo.ts'
import { outputOf } from '../../harness/program.ts'

const TIMEOUT_MS = 120_000
const simulate = (options = {}) => outputOf(({ clock, print }) => demo({ clock, print, seed: 1, options }))

test('the demo prints the output that the chapter’s first page shows', async () => {
  await expect(await simulate()).toMatchFileSnapshot('../golden/demo.txt')
})

test('three real processes, one of which is killed, print what the simulation prints', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const args = ['chapters/commands/launch.mjs', 'chapters/commands/run.ts', '12', '--engine', 'processes']
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: join(import.meta.dirname, '../../..') })
  expect(stdout).toContain('40 of 40 reads')
  expect(await simulate()).toContain(stdout.slice(0, stdout.lastIndexOf('\nThen ')))
})

test.each([{ keys: '0' }, { engine: 'riak' }])('the demo rejects %o and reports the value', async (options) => {
  const run = demo({ clock: { now: () => 0, schedule: () => () => {} }, print: () => {}, seed: 1, options })
  await expect(run).rejects.toThrow(`not ${Object.values(options)[0]}`)
})

test('after the suggested edit of the demo, the minority side fails to change the cart', {
  tags: 'exhaustive',
}, async () => {
  const scene = await editedScene('12-eventual-consistency')
  expect(scene).toMatch(/fails/)
  await expect(scene).toMatchFileSnapshot('../golden/demo-edited.txt')
})
