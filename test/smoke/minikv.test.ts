/** The promises of our finished minikv. `test/minikv/integration/steps.test.ts` checks its earlier versions. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { STEP_IDS } from '#minikv-checks/report'
import { root } from '../../chapters/commands/root.ts'

test('minikv passes the checks of every step', { timeout: 300_000 }, async () => {
  const { checks } = await checkStep({ folder: join(root, 'solutions/minikv'), step: '6c' })
  expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
  expect(new Set(checks.map(({ step }) => step))).toEqual(new Set(STEP_IDS))
})
