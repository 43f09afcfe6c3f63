/** The main promises of our finished minikv. `test/minikv/integration/steps.test.ts` runs all checks of every step. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { root } from '../../chapters/commands/root.ts'

const PROMISES = [
  'an acknowledged write survives a power failure',
  'a deposed leader answers nothing from its own copy',
  'the data and the terms survive a crash of all nodes',
  'a command at a follower gets its result, whenever the leader dies',
]

test('minikv is durable, and survives a failover without a stale read or a repeated write', async () => {
  const names = new RegExp(`^(?:${PROMISES.join('|')})$`)
  const { checks } = await checkStep({ folder: join(root, 'solutions/minikv'), step: '6c', names })
  expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
  expect(
    checks
      .filter(({ state }) => state === 'passed')
      .map(({ name }) => name)
      .sort(),
  ).toEqual(PROMISES.toSorted())
})
