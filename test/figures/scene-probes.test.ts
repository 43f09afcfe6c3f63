/** A scene's probes don't change what a program does or prints. */
import { expect, onTestFinished, test } from 'vitest'
import { macrotask } from '#message-passing/macrotask'
import { type Changes, exampleNamed, trace } from '../../.vitepress/scenes/record.ts'
import { race } from '../../.vitepress/theme/scenes/race/script.ts'
import type { Probes } from '../../.vitepress/theme/scenes/trace/events.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { edit, runScene } from './scene-films.ts'

/** Inserts statements into the example, before its bookings. */
function inserted(code: string): Changes {
  const helpers =
    "const fail = async () => { await sleep(clock, 1); throw new Error('no') }; const start = () => fail()"
  return edit('test/01-message-passing/programs/oversold.ts', ['await Promise.all', `${helpers}; ${code}; $&`])
}

/** Returns all that a reader can observe of a run. */
async function behaviourOf(changes: Changes, probes: Probes) {
  const unhandled: string[] = []
  const note = (reason: unknown) => void unhandled.push(String(reason))
  process.on('unhandledRejection', note) // Vitest leaves the event to a test that listens for it
  onTestFinished(() => void process.off('unhandledRejection', note))
  const { output, error } = await trace(root, exampleNamed(root, 'oversold'), probes, changes)
  await macrotask()
  return { output, error, unhandled: [...unhandled] }
}

const ABORTED = "const stop = new AbortController(); sleep(clock, 5, stop.signal); stop.abort(new Error('no'))"

gateRuns('never awaited', 'one that is caught', 'the order of tasks', 'a name that the probes use').each<
  [string, string, number]
>([
  ['a failed task that is never awaited', 'start()', 1],
  ['one that two functions pass on', 'const again = () => start(); again()', 1],
  ['one with a handler only for its result', 'start().then(() => {})', 1],
  ['an aborted sleep that is never awaited', ABORTED, 1],
  ['a failed task that is awaited', 'try { await start() } catch (error) { print(String(error)) }', 0],
  ['one that is caught', 'start().catch((error) => print(String(error)))', 0],
  [
    'one that is caught before it is returned',
    'const guarded = () => { const task = fail(); task.catch(() => {}); return task }; guarded()',
    0,
  ],
  [
    'a new promise that is caught before it is returned',
    "const guarded = () => { const task = new Promise((_, reject) => reject(new Error('no'))); task.catch(() => {}); return task }; guarded()",
    0,
  ],
  ['one that is caught, and then passed on', 'const task = start(); task.catch(() => {}); (() => task)()', 0],
  ['one that has lost a race', 'await Promise.race([start(), 1])', 0],
  ['one that an async function returns', 'await (async () => start())().catch(() => {})', 0],
  [
    'the order of tasks, and a promise’s identity',
    'const p = Promise.resolve(); const get = () => p; get().then(() => print(String(get() === p))); await 0; print("next")',
    0,
  ],
  [
    'a function that is declared twice',
    'function twice() { return 1 } function twice() { return 2 } print(twice())',
    0,
  ],
  ['a function and a var of one name', 'var both = 1; function both() {} print(both)', 0],
  ['a name that the probes use', 'const $f1 = 1; print($f1)', 0],
])('the probes change nothing about %s', async (_, code, unhandled) => {
  const plain = await behaviourOf(inserted(code), {})
  expect(plain.error).toBeUndefined()
  expect(plain.unhandled).toHaveLength(unhandled)
  expect(await behaviourOf(inserted(code), race.probes)).toEqual(plain)
})

test('a file that must run without its probes is not drawn', async () => {
  const { film } = await runScene(race, 'oversold', inserted('async function book() {}'))
  expect(film).toContain('can’t follow the code in oversold.ts')
})
