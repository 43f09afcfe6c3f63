/** Tests the retry storm figure's simulation and captions for each of the reader's actions. */
import { expect, test, vi } from 'vitest'
import { runStorm, SERVERS, type StormSetup, type UserAction } from '../../.vitepress/theme/figures/overload/storm.ts'
import { captionOf } from '../../.vitepress/theme/figures/overload/storm-caption.ts'

vi.setConfig({ testTimeout: 60_000 }) // a run takes a third of a second, and much longer on a busy machine

const OPENING: StormSetup = { actions: [], budget: false, shedding: false, deadlines: false }

async function after(actions: readonly UserAction[], precautions: Partial<StormSetup> = {}) {
  const storm = await runStorm({ ...OPENING, ...precautions, actions })
  return { serving: storm.at(-1)?.serving, sentence: captionOf(actions, storm) }
}

test('after a brief network failure the overload persists, and adding capacity fails', async () => {
  expect(await after(['cut', 'wait', 'wait', 'wait'])).toEqual({
    serving: 0,
    sentence: 'The network is back up, and none of them serves its clients.',
  })
  expect((await after(['cut', 'wait', 'add'])).sentence).toContain('No capacity was added')
})

test('the figure says that the network never failed only if the reader has not cut it', {
  tags: 'exhaustive',
}, async () => {
  expect((await after(['pause', 'wait'])).sentence).toContain('The network never failed')
  expect((await after(['cut', 'pause', 'wait'])).sentence).toContain('The network is back up')
})

test('the overload returns after a pause alone, and ends for good if capacity is added during the pause', async () => {
  expect(await after(['cut', 'wait', 'pause', 'resume', 'wait'])).toMatchObject({ serving: 0 })
  const fixed: readonly UserAction[] = ['cut', 'wait', 'pause', 'add', 'resume']
  expect(await after(fixed)).toMatchObject({ serving: SERVERS })
  expect(await after([...fixed, 'cut'])).toMatchObject({ serving: SERVERS })
})

test.each(['budget', 'shedding', 'deadlines'])(
  'with %s enabled, the service recovers by itself',
  async (precaution) => {
    expect(await after(['cut', 'wait'], { [precaution]: true })).toMatchObject({ serving: SERVERS })
  },
)
