/** Tests which lesson a failure suggests, and which seeds check a budget. */
import { expect, test } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { THOROUGH_SEED_MIN } from '#challenges/harness/plan'
import { payments } from '#challenges/levels/payments'
import { uniqueIds } from '#challenges/levels/unique-ids'
import { gateRuns } from '../../harness/exhaustive.ts'
import { editedDesign, program, solutionOf } from '../solutions.ts'

const DESIGNS = 'solutions/challenges/designs'
const INTENT = "await store({ order, amount, state: 'doubtful' })"

gateRuns().each([
  ['is not synced', INTENT.replace('await ', ''), true],
  ['is never made', '', false],
])('a report tells whether a sync is missing, for a write that %s', async (_name, replacement, isSyncMissing) => {
  const solution = await editedDesign(`${DESIGNS}/payments/single-owner.ts`, [[INTENT, replacement]])
  const { failure } = await runLevel(payments, 3, solution)
  expect(failure?.text.includes('passes if crashes undo no writes'), failure?.text).toBe(isSyncMissing)
  expect(failure?.lesson).toContain(isSyncMissing ? 'persistence' : 'session')
})

test("a failure that needs no fault does not suggest the lesson on the level's faults", {
  tags: 'exhaustive',
}, async () => {
  const { failure } = await runLevel(uniqueIds, 3, await solutionOf(program("node.on('generate', () => ({ id: 1 }))")))
  expect(failure).toMatchObject({ rule: 'no ID is issued twice', lesson: undefined })
})

test('every seed checks the budget, except for those of --thorough', { tags: 'exhaustive' }, async () => {
  const solution = await editedDesign(`${DESIGNS}/unique-ids/blocks.ts`, [['SIZE = 1_000', 'SIZE = 2']])
  const ordinary = await runLevel(uniqueIds, 5, solution, { seed: THOROUGH_SEED_MIN - 1 })
  expect(ordinary.failure?.rule).toBe('the run stays within its budget')
  const thorough = await runLevel(uniqueIds, 5, solution, { seed: THOROUGH_SEED_MIN })
  expect(thorough.failure).toBeUndefined()
  expect(thorough.tried?.at(-1)).toContain('skipped: the budget')
})
