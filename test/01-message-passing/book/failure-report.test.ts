import { expect, test } from 'vitest'
import { uniform } from '#message-passing/distributions'
import { explore } from '../../harness/simulated/explore.ts'
import { formatFailure } from '../../harness/simulated/failure-report.ts'
import { leasedLock } from '../programs/leased-lock.ts'

const link = { latencyMs: uniform(5, 20) }
const location = {
  command: (seed: number) => `npm run check 1.5 -- --seed ${seed}`,
  replay: '/replay?run=1.5-no-two-clients-hold-the-lock-at-once',
}

test('pausing a lock holder violates the invariant, and the failure report fits in 80 columns', async () => {
  const options = { hosts: [3, 5], durationMs: 2_000, link, faults: { pause: 2, drift: 1, loss: 1 } } as const
  const failure = await explore<string>(options, leasedLock)
  expect(failure?.kind === 'broken' && failure.scenario.faults.map(({ kind }) => kind)).toEqual(['pause'])
  if (failure === undefined) return
  const report = `${formatFailure(failure, location)}\n`
  expect(report.split('\n').filter((line) => line.length > 80)).toEqual([])
  await expect(report).toMatchFileSnapshot('../golden/lock-held-twice.txt')
})

test('the lock is safe without pauses or late messages', async () => {
  expect(await explore<string>({ hosts: [3, 5], durationMs: 2_000, link, seeds: 50 }, leasedLock)).toBeUndefined()
})
