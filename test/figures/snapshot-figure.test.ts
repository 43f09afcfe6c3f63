/** Tests the snapshot isolation figure on every interleaving of its transactions. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/snapshot-isolation/caption.ts'
import { runSnapshot, type SnapshotSetup } from '../../.vitepress/theme/figures/snapshot-isolation/run.ts'

/** Returns the last captions of all interleavings that continue `setup` until both transactions have committed. */
async function verdictsOf(setup: SnapshotSetup): Promise<readonly string[]> {
  const run = await runSnapshot(setup)
  const unfinished = [0, 1].filter((index) => run.attempts[index]?.state !== 'committed')
  if (unfinished.length === 0) return [captionOf(setup, run)]
  const verdicts = new Set<string>()
  for (const index of unfinished) {
    for (const verdict of await verdictsOf({ ...setup, order: [...setup.order, index] })) verdicts.add(verdict)
  }
  return [...verdicts].sort()
}

const start = (situation: SnapshotSetup['situation'], forUpdate = false) => ({ situation, forUpdate, order: [] })

test('the report’s total is always 200', async () => {
  const sums = (await verdictsOf(start('read-skew'))).map((verdict) => /\d+ \+ \d+ = \d+/.exec(verdict)?.[0])
  expect(new Set(sums)).toEqual(new Set(['100 + 100 = 200', '70 + 130 = 200']))
})

test('no payment is ever lost', async () => {
  expect(await verdictsOf(start('lost-update'))).toEqual([
    expect.stringMatching(/is 120 .* Now let both begin/),
    expect.stringMatching(/is 120 .* The retry/),
  ])
})

test('the second committer aborts, and the caption names the version that it missed', async () => {
  const setup = { ...start('lost-update'), order: [0, 1, 0, 1, 0, 1, 0, 1] }
  expect(captionOf(setup, await runSnapshot(setup))).toContain(
    'gift aborts: key ada has a version at 5, after snapshot 4',
  )
})

test('both ushers can go home, unless they read for update', async () => {
  const stays = expect.stringContaining('One usher stays')
  expect(await verdictsOf(start('write-skew'))).toEqual([expect.stringContaining('no usher is on duty'), stays])
  expect(await verdictsOf(start('write-skew', true))).toEqual([stays, stays])
})
