/** Tests the gossip figure: what the peers of node b believe after a crash, a pause and a cut link. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/gossip/caption.ts'
import {
  beginGossip,
  type GossipAction,
  type GossipPicture,
  HISTORY_PERIODS,
} from '../../.vitepress/theme/figures/gossip/run.ts'

/** Returns a function that applies an action, and then steps through some periods. */
function startFigure(relayCount = 3): (action: GossipAction, periods: number) => Promise<GossipPicture> {
  const advance = beginGossip()
  const actions: GossipAction[] = []
  return (action, periods) => {
    actions.push(action, ...Array<GossipAction>(periods).fill('step'))
    return advance({ beginning: 0, start: { relayCount }, actions, atMs: 0 })
  }
}

const statusesIn = ({ history }: GossipPicture) => [...new Set(history.flat().map(({ status }) => status))]

test('a crashed node is suspected, then declared dead, and returns by refuting its death', async () => {
  const play = startFigure()
  const crashed = await play('crash', 18)
  expect(statusesIn(crashed)).toEqual(['alive', 'suspect', 'dead'])
  expect(captionOf(crashed)).toContain('all its peers list it as dead')
  const restarted = await play('restart', 8)
  expect(captionOf(restarted)).toContain('with “alive 1”, and all its peers list it as alive again')
  expect(restarted.history).toHaveLength(HISTORY_PERIODS)
})

test('a short pause causes a suspicion that is refuted in time', async () => {
  const play = startFigure()
  expect(captionOf(await play('pause', 5))).toMatch(/^Node b is only paused.* suspect/)
  const resumed = await play('resume', 10)
  expect(statusesIn(resumed)).toEqual(['alive', 'suspect'])
  expect(captionOf(resumed)).toContain('alive again')
})

test('a cut link causes a suspicion only without relays', async () => {
  expect(statusesIn(await startFigure(3)('link', 18))).toEqual(['alive'])
  expect(statusesIn(await startFigure(0)('link', 18))).toEqual(['alive', 'suspect'])
})

test('a crashed node can’t be paused', async () => {
  const play = startFigure()
  await play('crash', 0)
  expect((await play('pause', 0)).condition).toBe('crashed')
})
