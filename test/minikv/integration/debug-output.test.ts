/** For a reader who writes the core, printing changes no verdict, and the output is part of the report. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Playground } from '#minikv-checks/playground.node'
import type { CheckOptions, StepReport } from '#minikv-checks/report'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { POSITION } from '../../../chapters/commands/minikv/progress/position.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { edit, readerAt } from '../core-reader.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkStep = checkStepInWarmWorker()

/** Returns a copy with a correct first task, whose `send` begins with this code. */
async function sendingWith(code: string): Promise<string> {
  const root = await readerAt('1b.1')
  solve(root)
  edit(root, 'channel.ts', (text) => text.replace(/async send\(.*\{/, `$&\n${code}\n`))
  return root
}

function check(root: string, step: string, options: Partial<CheckOptions> = {}): Promise<StepReport> {
  return checkStep({ folder: join(root, MINE), step, isCore: true, position: '1b.1', only: true, seed: 1, ...options })
}

gateRuns('console.log', 'stdout.write').for([
  ['console.log("got", { a: 1 })', 'got { a: 1 }'],
  ['console.error("got")', 'got'],
  ['console.dir([1])', '[ 1 ]'],
  ['console.table([{ got: 1 }])', '│ got │'],
  ['console.count()', 'default: 1\ndefault: 2'],
  ['console.trace("got")', 'Trace: got (at channel.ts:'],
  ['process.stdout.write("got")', 'got'],
  ['(await import("node:console")).log("got")', 'got'],
  [String.raw`console.log("a\u2028b\x1b[2J\x08")`, 'a\nb\\x08'],
] as const)('%s is no reply', async ([code, printed]) => {
  const { passed, checks } = await check(await sendingWith(code), '1a.2')
  expect(passed).toBe(true)
  expect(checks[0]?.output).toContain(printed)
})

test("a check that calls the reader's functions itself has their output", async () => {
  const root = await readerAt('1b.2')
  solve(root)
  edit(root, 'channel.ts', (text) => text.replace(/constructor\(.*\{/, '$&\nconsole.log("created")'))
  const { checks } = await check(root, '1b.2', { position: '1b.2' })
  for (const each of checks) expect(each).toMatchObject({ state: 'passed', output: expect.stringContaining('created') })
})

test('a flood of output passes, and is cut off', async () => {
  const root = await sendingWith('for (let n = 0; n < 20_000; n++) console.log(n, process.versions)')
  const { passed, checks } = await check(root, '1a.2')
  expect(passed).toBe(true)
  expect(checks[0]?.output).toMatch(/^0 \{\n(?:.*\n){39}…$/)
})

test('an endless loop that prints is still found, and has its output', { tags: 'exhaustive' }, async () => {
  const { checks } = await check(await sendingWith('for (;;) console.log("again")'), '1b.1')
  expect(checks[0]?.failure?.text).toContain('endless loop')
  expect(checks[0]?.output).toContain('again\n(further output is left out)')
})

test('a failure has the last output of its run', async () => {
  const root = await sendingWith('for (let n = 1; n <= 50; n++) console.log(n)\nthrow new Error("no luck")')
  const { checks } = await check(root, '1a.2')
  expect(checks[0]).toMatchObject({ state: 'failed', output: expect.stringMatching(/…\n11\n.*\n50$/ms) })
})

test('a line that was printed in a scenario and in a direct check appears once', async () => {
  const { checks } = await check(await sendingWith('console.log("got here")\nreturn'), '1b.1')
  const failed = checks.find(({ state }) => state === 'failed')
  expect(failed?.output).toBe('got here')
  expect(failed?.failure?.text).toContain('Broken promise')
  expect(failed?.failure?.text).not.toContain('got here')
})

gateRuns('5a.2').for(['3a.4', '5a.2'])("the given files' messages at %s are not the reader's output", async (id) => {
  const { passed, checks } = await check(await readerAt(id), id, { position: id })
  expect([passed, checks.flatMap(({ output }) => output ?? [])]).toEqual([true, []])
})

test('a reader who has replaced the prompt may reply with console.log', async () => {
  const root = await sendingWith('')
  const prompt = edit(root, 'prompt.ts', (text) =>
    text.replace(/process.*format\(reply.*/, 'console.log(format(reply))'),
  )
  expect(prompt).toContain('console.log')
  expect((await check(root, '1a.1')).passed).toBe(true)
})

test('a reader who writes everything gets the advice to use console.error', async () => {
  const root = await sendingWith('console.log("got here")')
  rmSync(join(root, POSITION))
  const { checks } = await check(root, '1a.2', { isCore: false })
  expect(checks[0]?.failure?.text).toContain('console.error')
})

test('the playground shows the reply after a flood of output', { tags: 'exhaustive' }, async () => {
  const root = await sendingWith('for (let n = 0; n < 20_000; n++) console.log(n)')
  const playground = new Playground()
  onTestFinished(() => playground.close())
  const { run } = await playground.run(() => ({ fingerprint: '', folder: () => join(root, MINE) }), {
    request: { step: '1b.1', actions: [{ afterMs: 0, kind: 'command', text: 'SET a 1' }] },
  })
  expect(run?.flags).toEqual([])
  expect(run?.lines.filter(({ kind }) => kind === 'stdout')).toMatchObject([{ text: 'OK' }])
  expect(run?.lines).toContainEqual(expect.objectContaining({ kind: 'stderr', text: '0' }))
})
