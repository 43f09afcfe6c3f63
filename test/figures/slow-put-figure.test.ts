/** Tests the slow-put figure: how each fault shows in the put's phases, and the captions. */
import { describe, expect, test } from 'vitest'
import { CHOICES, captionOf } from '../../.vitepress/theme/figures/slow-put/caption.ts'
import { runSlowPut, type SlowPut, TROUBLES } from '../../.vitepress/theme/figures/slow-put/run.ts'
import { gateRuns } from '../harness/exhaustive.ts'

const OPENING_SEED = 15

const lengthOf = ({ fromMs, untilMs }: SlowPut['parts'][number]) => untilMs - fromMs

describe('a slow put', () => {
  gateRuns().each([6, 100])('spends most of its time in the phase of its fault, with %i seeds', async (seeds) => {
    const longestOf = { disk: 'disk', pause: 'way to a follower', link: 'commit', election: 'way to the leader' }
    const seen = new Set<string>()
    for (let seed = OPENING_SEED; seed < OPENING_SEED + seeds; seed++) {
      const { situation, tookMs, parts } = await runSlowPut(seed)
      const [longest] = parts.toSorted((one, other) => lengthOf(other) - lengthOf(one))
      if (longest === undefined) throw new Error(`the put of seed ${seed} has no parts`)
      expect(longest.what, `seed ${seed}`).toBe(longestOf[situation.trouble])
      expect(lengthOf(longest), `seed ${seed}`).toBeGreaterThan(tookMs / 2)
      if (situation.trouble === 'disk' || situation.trouble === 'pause') expect(longest.node).toBe(situation.faultyNode)
      seen.add(situation.trouble)
    }
    expect(seen.size).toBe(TROUBLES.length)
  })

  test('is deterministic for the same seed', async () => {
    expect(await runSlowPut(6)).toEqual(await runSlowPut(6))
  })
})

describe('the figure', () => {
  test.each([
    [1, 'The disk on node a took 387 ms. Node b was down, so the put needed both a and c.'],
    [
      2,
      'Node b had the entry on disk after 26 ms, but its responses to c were lost. Node a was down, so the put needed both b and c.',
    ],
    [4, 'The disk on node a took 156 ms. Node c was down, so the put needed both a and b.'],
    [5, 'Node b was paused, and got the entry after 387 ms. Node c was down, so the put needed both a and b.'],
    [6, 'The leader a had crashed. After 340 ms, b became leader and accepted the put.'],
  ])('explains why the put with seed %i was slow', async (seed, reason) => {
    const put = await runSlowPut(seed)
    expect(captionOf(put, put.situation.trouble)).toBe(`Yes. ${reason}`)
  })

  test('opens with a put whose longest phase shares no word with the right diagnosis', async () => {
    const { situation, parts } = await runSlowPut(OPENING_SEED)
    const [longest] = parts.toSorted((one, other) => lengthOf(other) - lengthOf(one))
    const diagnosis = CHOICES[situation.trouble].split(' ')
    expect(longest?.what.split(' ').filter((word) => diagnosis.includes(word))).toEqual([])
  })

  test('asks for a diagnosis, and explains why a wrong one doesn’t fit', async () => {
    const put = await runSlowPut(1)
    expect(captionOf(put, undefined)).toBe('This put took 401 ms. What was wrong?')
    expect(captionOf(put, 'election')).toBe(
      'No. During an election there is no leader, so the way to the leader would have taken longest.',
    )
  })
})
