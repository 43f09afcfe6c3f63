/** Tests the cross-region figure: what happens to writes that are acknowledged during a partition. */
import { describe, expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/cross-region/caption.ts'
import { type CoastsSetup, runCoasts, type UserAction } from '../../.vitepress/theme/figures/cross-region/run.ts'

const BEFORE: readonly UserAction[] = ['write', 'write', 'write']
const MEANWHILE: readonly UserAction[] = [...BEFORE, 'cut', 'write', 'write']

const caption = async (setup: CoastsSetup) => captionOf(setup, await runCoasts(setup))

describe('when the primary alone acknowledges writes', () => {
  test('both coasts act as primary, and one has writes that no other site has', async () => {
    const setup: CoastsSetup = { confirmedBy: 'primary', actions: MEANWHILE }
    const { primaries, writes } = await runCoasts(setup)
    expect(primaries).toEqual(['east', 'west'])
    expect(writes.map(({ outcome, sites }) => `${outcome}: ${sites}`)).toEqual([
      ...BEFORE.map(() => 'done: east,west,cloud'),
      'done: east',
      'done: east',
    ])
    expect(await caption(setup)).toBe('2 writes are acknowledged but stored only on the east coast.')
  })

  test('writes acknowledged during the partition are lost after it heals', async () => {
    const setup: CoastsSetup = { confirmedBy: 'primary', actions: [...MEANWHILE, 'repair', 'write'] }
    const { primaries, writes } = await runCoasts(setup)
    expect(primaries).toEqual(['west'])
    expect(writes.map(({ isLost }) => isLost)).toEqual([false, false, false, true, true, false])
    expect(await caption(setup)).toBe('Clients were told that 4 and 5 were written. No read can find them.')
  })

  test('nothing is lost if there are no writes during the partition', async () => {
    expect(await caption({ confirmedBy: 'primary', actions: [...BEFORE, 'cut', 'repair'] })).toContain(
      'Nothing is lost',
    )
  })
})

test('when a majority must acknowledge writes, every acknowledged write survives', async () => {
  const during: CoastsSetup = { confirmedBy: 'majority', actions: MEANWHILE }
  expect(await caption(during)).toBe('The east coast can’t reach a majority, so it acknowledges no writes.')
  const after: CoastsSetup = { ...during, actions: [...MEANWHILE, 'repair', 'write'] }
  const { writes } = await runCoasts(after)
  expect(writes.map(({ outcome }) => outcome)).toEqual(['done', 'done', 'done', 'not done', 'not done', 'done'])
  expect(writes.some(({ isLost }) => isLost)).toBe(false)
  expect(await caption(after)).toContain('Every acknowledged write survived.')
})
