/**
 * The promises of our finished minikv, with one seed of each check. `test/minikv/` tests the rules that need rarer runs, and
 * `test/minikv/integration/checkpoints.ts` runs all seeds.
 */
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkStep, Workers } from '#minikv-checks/check.node'
import { STEP_IDS } from '#minikv-checks/steps'
import { LAST_STEP } from '../../chapters/commands/minikv/find-step.ts'
import { root } from '../../chapters/commands/root.ts'

/** Words from the names of the checks that take the most CPU time. */
const SLOW = [
  'rolling restart',
  'concurrent clients share syncs',
  'two of five nodes',
  "deposed leader's commands",
  'counting its copies',
  'part of its log',
  'elected again',
  'commands are linearizable',
  'overloaded',
  '100 clients',
  'stay overwritten',
  'many other commands',
]

test('minikv passes the checks of every step', { timeout: 300_000 }, async () => {
  const names = new RegExp(`^(?!.*(?:${SLOW.join('|')}))`)
  // Each worker spends seconds on warming up, and other test files keep the second of two cores busy.
  const workers = new Workers(availableParallelism() <= 2 ? 1 : undefined)
  const folder = join(root, 'solutions/minikv')
  const { checks } = await checkStep({ folder, step: LAST_STEP.id, seed: 1, names }, workers)
  expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
  expect(new Set(checks.map(({ step }) => step))).toEqual(new Set(STEP_IDS))
})
