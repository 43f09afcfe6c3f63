/** Tests the ring figure: which carts move when a node joins or leaves, and how evenly they are spread. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/ring/caption.ts'
import { CARTS, NODES, type RingSetup, runRing } from '../../.vitepress/theme/figures/ring/run.ts'

const OPENING: RingSetup = { placement: 'ring', tokensPerNode: 1, nodes: ['a', 'b', 'c', 'd'], changed: null }
const joined: RingSetup = { ...OPENING, nodes: NODES, changed: 'e' }
const captionAfter = (setup: RingSetup) => captionOf(setup, runRing(setup))

test('on the ring, only the carts of a node that joins move', () => {
  const { moved, movedNeedlessly, loads } = runRing(joined)
  expect(moved).toBeGreaterThan(0)
  expect(movedNeedlessly).toBe(0)
  expect(loads.at(-1)).toEqual({ node: 'e', count: moved, received: moved })
})

test('under modulo hashing, a fifth node moves four carts in five, mostly between the old nodes', () => {
  const { moved, movedNeedlessly } = runRing({ ...joined, placement: 'modulo' })
  expect(moved / CARTS).toBeCloseTo(0.8, 1)
  expect(movedNeedlessly / CARTS).toBeCloseTo(0.6, 1)
})

test('a node with one token leaves its carts to one neighbour, and a node with many leaves them to all', () => {
  const left: RingSetup = { ...OPENING, changed: 'e' }
  expect(captionAfter(left)).toMatch(/^Node e leaves, .* all of them to [a-d]\./)
  expect(captionAfter({ ...left, tokensPerNode: 64 })).toContain('spread over 4 nodes')
})

test('more tokens even out the load', () => {
  const imbalanceWith = (tokensPerNode: number) => {
    const counts = runRing({ ...joined, tokensPerNode }).loads.map(({ count }) => count)
    return Math.max(...counts) / Math.min(...counts)
  }
  expect(imbalanceWith(1)).toBeGreaterThan(3)
  expect(imbalanceWith(256)).toBeLessThan(1.3)
})
