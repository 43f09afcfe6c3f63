/** Tests the quorum figure: what two reads return, depending on the replicas that each request reaches. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/quorums/caption.ts'
import { type QuorumSetup, runQuorums } from '../../.vitepress/theme/figures/quorums/run.ts'

/** `reached` has one word for each client, such as `'ab bc ac'`. */
function setupOf(w: number, r: number, reached: string, losesRepairs = false): QuorumSetup {
  return { w, r, reachable: reached.split(' ').map((word) => [...word]), losesRepairs }
}

test.each([
  ['every read quorum includes', setupOf(2, 2, 'ab bc ac'), ['acknowledged', 'wine', 'wine']],
  ['Ben misses an acknowledged write', setupOf(2, 1, 'ab c a'), ['acknowledged', 'empty cart', 'wine']],
  ['only by luck', setupOf(2, 1, 'ab b a'), ['acknowledged', 'wine', 'wine']],
  ['Ben reaches fewer than R = 2', setupOf(2, 2, 'ab c ac'), ['acknowledged', 'no quorum', 'wine']],
  ['Ada got an error, yet Ben reads her wine', setupOf(2, 2, 'a ab bc'), ['no quorum', 'wine', 'wine']],
  ['then Eve doesn’t, although R + W > N', setupOf(2, 2, 'a ab bc', true), ['no quorum', 'wine', 'empty cart']],
  ['so it isn’t acknowledged', setupOf(1, 1, ' a b'), ['no quorum', 'empty cart', 'empty cart']],
])('the caption says “%s” when that happens', async (caption, setup, outcomes) => {
  const operations = await runQuorums(setup)
  expect(operations.map(({ outcome }) => outcome)).toEqual(outcomes)
  expect(captionOf(setup, operations)).toContain(caption)
})

test('a reply after the quorum doesn’t count, but its replica is repaired', async () => {
  const [, read] = await runQuorums(setupOf(2, 2, 'ac abc abc'))
  expect(read?.parts.map(({ role }) => role)).toEqual(['counted', 'late', 'counted'])
  expect(read?.parts[1]).toMatchObject({ hadWine: false, hasWine: true })
})
