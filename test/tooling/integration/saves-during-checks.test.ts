/** An exercise's report belongs to the texts that ran, whenever the reader saves. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { CheckRunner } from '../../../chapters/commands/exercise-runner/runner.ts'
import { main as learn } from '../../../chapters/commands/learn.ts'
import { fingerprintOf, readProgress } from '../../../chapters/commands/progress/progress.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

vi.setConfig({ testTimeout: 120_000 })

const MINE = 'chapters/01-message-passing/channel.ts'
const HELPER = 'chapters/01-message-passing/help.ts'
const RIGHT = {
  [MINE]: "import { half } from './help.ts'\nexport const answer = half * 2\n",
  [HELPER]: 'export const half = 21\n',
}
const CHECK = `import { expect, test } from 'vitest'
import { answer } from '#message-passing/channel'
test('the answer is right', () => expect(answer).toBe(42))
`

const clone = new TemporaryClone()
for (const file of findExercise(readBook(clone.root), '1.1').checks) rmSync(join(clone.root, file))
clone.write('test/01-message-passing/1.1-small.test.ts', CHECK)
const exercise = findExercise(readBook(clone.root), '1.1')
const runner = new CheckRunner(clone.root)

beforeEach(() => {
  for (const [file, text] of Object.entries(RIGHT)) clone.write(file, text)
})
afterAll(async () => {
  await runner.close()
  clone[Symbol.dispose]()
})

/** Saves after the runner has read the files, and before its process loads them. */
async function checkDuring(save: () => void) {
  const report = runner.check(exercise)
  await new Promise(setImmediate)
  save()
  return report
}

test.for([MINE, HELPER] as const)('a mistake in %s fails, although it is undone as the run begins', async (file) => {
  const broken = { ...RIGHT, [file]: RIGHT[file].replace('2', '3') }
  clone.write(file, broken[file])
  expect(await checkDuring(() => clone.write(file, RIGHT[file]))).toMatchObject({
    state: 'failed',
    files: fingerprintOf([broken[MINE]]),
    helpers: fingerprintOf([broken[HELPER]]),
  })
  expect((await runner.check(exercise)).state, 'the next run has the restored text').toBe('passed')
})

test.for([MINE, HELPER])('right code passes, although an editor empties %s during the run', async (file) => {
  expect(await checkDuring(() => clone.write(file, ''))).toMatchObject({ state: 'passed' })
})

test.for([MINE, HELPER])('right code passes, although an editor removes %s during the run', async (file) => {
  expect(await checkDuring(() => rmSync(join(clone.root, file)))).toMatchObject({ state: 'passed' })
})

/** Makes the answer depend on a file beside the reader's, which `specifier` imports as `value`. */
function importValue(specifier: string, text: string, answer: string): string {
  const file = `chapters/01-message-passing/${specifier.replace(/\?.*/, '')}`
  clone.write(file, text)
  clone.write(MINE, `import value from './${specifier}'\nexport const answer = ${answer}\n`)
  return file
}

test.for([
  ['note.txt', 'hello world', '/note.txt'],
  ['picture.png', 'not a program', '/picture.png'],
  ['help.ts?url', 'export {}', '/help.ts'],
  ['note.txt?inline', 'hello world', btoa('hello world')],
] as const)('an import of %s is the URL that Vite gives it', async ([specifier, text, part]) => {
  importValue(specifier, text, `value.includes('${part}') ? 42 : value`)
  expect(await runner.check(exercise)).toMatchObject({ state: 'passed' })
})

test.for([
  ['value.json', '42'],
  ['value.json?raw', '42'],
  ['value.txt?raw', '42'],
  ['value.ts?raw', '42'],
  ['value.ts?fresh', 'export default 42'],
] as const)('an import of %s has the text that the report belongs to', async ([specifier, right]) => {
  const wrong = right.replace('42', '43')
  const file = importValue(specifier, wrong, 'Number(value)')
  const report = await checkDuring(() => clone.write(file, right))
  expect(report).toMatchObject({ state: 'failed', helpers: fingerprintOf([wrong]) })
  expect(await checkDuring(() => rmSync(join(clone.root, file)))).toMatchObject({ state: 'passed' })
})

test('learn repeats a run that has read a file in the middle of a save of the same text', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  const original = CheckRunner.prototype.check
  const check = vi.spyOn(CheckRunner.prototype, 'check').mockImplementation(original.bind(runner))
  check.mockImplementationOnce(() => {
    clone.write(MINE, '')
    setImmediate(() => clone.write(MINE, RIGHT[MINE]))
    return original.call(runner, exercise)
  })
  const ended = learn(clone.root, ['1.1'])
  const interrupt = process.listeners('SIGINT').at(-1)
  onTestFinished(async () => {
    interrupt?.('SIGINT')
    await ended
    for (const spy of [log, check]) spy.mockRestore()
  })
  await expect.poll(() => readProgress(clone.root)['1.1']?.state, { timeout: 60_000 }).toBe('passed')
})
