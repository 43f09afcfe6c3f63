/** What the checks of a lesson tell a reader who has made a common mistake. */
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { readText } from '../../../chapters/commands/files/text-file.ts'
import { MutantWorker } from '../../harness/mutant-worker.ts'

const worker = new MutantWorker()
afterAll(() => worker.close())

test('lesson 3.7 tells a reader who uses AbortSignal.timeout that it can’t be cleared', {
  tags: 'exhaustive',
}, async () => {
  const file = 'solutions/03-networking/bank-client.node.ts'
  const text = readText(join(root, file)).replace('work(controller.signal)', 'work(AbortSignal.timeout(timeoutMs))')
  const { checks } = await worker.check('reader', findExercise(readBook(root), '3.7'), { [file]: text })
  const { failure } = checks.find(({ state }) => state === 'failed') ?? {}
  expect(failure).toContain('The timer inside AbortSignal.timeout can’t be cleared')
  expect(failure).toContain('the signal is aborted')
})
