/** Tests the two-phase commit figure's run and captions. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/two-phase-commit/caption.ts'
import { runCommit, WRITES } from '../../.vitepress/theme/figures/two-phase-commit/run.ts'

test.each([0, 1, 2, 3, 4, 5, 6])('a crash after %i writes keeps the earlier steps, and the total', async (writes) => {
  const [run, whole] = [await runCommit({ writes }), await runCommit({ writes: WRITES })]
  expect(run.steps.slice(0, writes)).toEqual(whole.steps.slice(0, writes))
  expect(captionOf({ writes }, run, writes)).toContain('has crashed')
  expect(captionOf({ writes }, run, run.steps.length)).toContain(writes < 5 ? 'sees 100 and 100' : 'sees 70 and 130')
})

test('the coordinator makes as many writes as the slider offers', async () => {
  const { steps } = await runCommit({ writes: WRITES })
  expect(steps.filter(({ actor }) => actor === 'coordinator')).toHaveLength(WRITES)
})
