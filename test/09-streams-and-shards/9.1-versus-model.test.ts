/** Edge cases of exercise 9.1, and a property test that follows a cluster through many changes. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Placement } from '#streams-and-shards/spread'
import { checkProperty } from '../harness/property.ts'
import { format, formatCall, loadsOf, spreadShown } from './fixtures/placements.ts'

/** Names that sort differently as numbers, contain each other, or are properties of every object. */
const NAMES = ['a', 'A', 'ab', 'b', '2', '10', 'node-1', 'node-10', 'node-2', 'constructor', 'x', 'y']

/** A lower bound on the moves: the fullest places get the larger quotas, and every shortfall must be filled. */
function leastMoves(parts: number, places: readonly string[], copies: number, now: Placement): number {
  const total = parts * Math.min(copies, places.length)
  const loads = loadsOf(now.slice(0, parts), places).toSorted((one, other) => other - one)
  const quotaOf = (rank: number) => Math.floor(total / places.length) + (rank < total % places.length ? 1 : 0)
  return loads.reduce((sum, load, rank) => sum + Math.max(0, quotaOf(rank) - load), 0)
}

/** Calls `spread`, checks everything that it promises except stickiness, and counts the copies that moved. */
function rebalance(parts: number, places: readonly string[], copies: number, now: Placement) {
  const [given, before] = [[...places], format(now)]
  const next = spreadShown(parts, given, copies, now)
  expect([given, format(now)], '`places` and `now` must not be modified').toEqual([places, before])
  expect(next.length, 'the result must have one list per part').toBe(parts)
  const count = Math.min(copies, places.length)
  for (const [part, owners] of next.entries()) {
    const isValid = owners.length === count && places.filter((place) => owners.includes(place)).length === count
    if (!isValid) expect.fail(`part ${part} must be on ${count} distinct given places, but is on [${owners}]`)
  }
  const loads = loadsOf(next, places)
  expect(Math.max(...loads) - Math.min(...loads), `the loads ${loads} must differ by at most 1`).toBeLessThanOrEqual(1)
  const moved = next.flatMap((owners, part) => owners.filter((place) => !now[part]?.includes(place))).length
  return { next, moved }
}

test('without places, existing parts become unassigned', () => {
  expect(spreadShown(2, [], 1, [['a'], ['b']]), 'every part must have an empty list').toEqual([[], []])
})

test('parts that are added or removed move no other part unnecessarily', () => {
  const now = [['a'], ['b'], ['b'], ['a'], ['a'], ['a']]
  expect(
    rebalance(4, ['a', 'b'], 1, now).moved,
    'the number of parts that move (parts 0 to 3 are balanced without parts 4 and 5)',
  ).toBe(0)
  expect(
    rebalance(8, ['a', 'b'], 1, now).moved,
    'the number of parts that get a new place (b can take both new parts)',
  ).toBe(2)
})

test('existing copies stay when the number of copies changes', () => {
  const places = NAMES.slice(0, 6)
  const now = Array.from({ length: 60 }, (_, part) =>
    [1, 3, 4].map((n) => places[(Math.floor(part / 10) + n) % 6] ?? ''),
  )
  expect(rebalance(60, places, 2, now).moved, 'new copies after going from 3 copies to 2').toBeLessThanOrEqual(6)
  expect(rebalance(60, places, 4, now).moved, 'new copies after going from 3 copies to 4').toBeLessThanOrEqual(75)
})

test('surviving copies stay when places leave and the number of copies drops at once', () => {
  const example = fc.record({
    copies: fc.constantFrom(1, 1, 2, 3),
    places: fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 3, maxLength: 6 }),
    lostAt: fc.array(fc.array(fc.nat(3), { maxLength: 2 }), { minLength: 1, maxLength: 12 }),
  })
  return checkProperty(example, 60, async ({ copies, places, lostAt }, story) => {
    // The surviving copies are dealt out in turn, so they are already complete and balanced.
    const now = lostAt.map((positions, part) => {
      const owners = Array.from({ length: copies }, (_, copy) => places[(part * copies + copy) % places.length] ?? '')
      for (const [n, position] of positions.entries()) owners.splice(position, 0, `lost-${n}`)
      return owners
    })
    story.record(formatCall(now.length, places, copies, now))
    const { next, moved } = rebalance(now.length, places, copies, now)
    story.record(`returns ${format(next)}`)
    const allowed = copies === 1 ? 0 : 3 + (now.length * copies) / 5
    expect(moved, 'no copy needs to move: a place that has left must not count as a copy').toBeLessThanOrEqual(allowed)
  })
})

test('1,000 parts on one place are spread over twelve with the fewest moves', () => {
  const now = Array.from({ length: 1_000 }, () => ['x'])
  expect(rebalance(1_000, NAMES, 1, now).moved, 'the number of parts that move (x keeps 84 parts)').toBe(916)
})

test('the assignment stays valid, sticky and deterministic while places and parts come and go', () => {
  const change = fc.record({
    parts: fc.constantFrom(0, 1, 5, 12, 12, 13, 40, 100),
    places: fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 12 }),
  })
  const example = fc.tuple(fc.constantFrom(1, 1, 2, 3, 5), fc.array(change, { minLength: 1, maxLength: 4 }))
  return checkProperty(example, 80, async ([copies, changes], story) => {
    let now: Placement = []
    for (const { parts, places } of changes) {
      story.record(`spread(${parts}, [${places.join(', ')}], ${copies}, the previous result)`)
      const { next, moved } = rebalance(parts, places, copies, now)
      story.record(`returns ${format(next)}`)
      const least = leastMoves(parts, places, copies, now)
      const extra = copies === 1 ? 0 : 3 + (parts * copies) / 5
      expect(moved, `${moved} copies move, but about ${least} are enough`).toBeLessThanOrEqual(least + extra)
      const sorted = spreadShown(parts, places.toSorted(), copies, now)
      expect(format(sorted), 'the order of `places` must not affect the result').toBe(format(next))
      now = next
    }
  })
})
