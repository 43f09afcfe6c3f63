/** The process that checks planted mistakes and alternatives reports its own failures, instead of falling silent. */
// @module-tag exhaustive
import { afterAll, expect, test } from 'vitest'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { MutantWorker } from '../../harness/mutant-worker.ts'

const exercise = findExercise(readBook(root), '1.1')
const worker = new MutantWorker()
afterAll(() => worker.close())

test('an error outside the checks is reported as the problem of the run', async () => {
  const report = await worker.check('reader', exercise, {}, { name: 1 as never }) // not a string, so the runner throws
  expect(report).toMatchObject({ state: 'broken', problem: expect.stringMatching(/could not run: TypeError/) })
}, 120_000)

test('a thread that exits is reported as a crash', async () => {
  const report = await worker.check('reader', exercise, { 'solutions/01-message-passing/channel.ts': 'process.exit()' })
  expect(report).toMatchObject({ state: 'broken', crashed: true })
}, 120_000)
