import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Placement } from '#streams-and-shards/spread'
import { checkProperty } from '../harness/property.ts'
import { format, formatCall, loadsOf, spreadShown } from './fixtures/placements.ts'

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g']

/** Counts the copies that are on a place that did not have that part before. */
function movedIn(placement: Placement, now: Placement): number {
  return placement.flatMap((owners, part) => owners.filter((place) => !now[part]?.includes(place))).length
}

describe('an initial assignment', () => {
  test.each([
    [16, 4, 1],
    [8, 3, 1],
    [7, 5, 3],
    [2, 7, 3],
  ])('balances %i parts over %i places with %i copies each', (parts, count, copies) => {
    const places = NAMES.slice(0, count)
    const placement = spreadShown(parts, places, copies)
    expect(placement.length, 'the result must have one list per part').toBe(parts)
    const loads = loadsOf(placement, places)
    const rule = `the number of parts per place must differ by at most 1, but the loads are ${loads.join(', ')}`
    expect(Math.max(...loads) - Math.min(...loads), rule).toBeLessThanOrEqual(1)
  })

  test('puts the copies of a part on distinct places', () => {
    const placement = spreadShown(8, ['a', 'b', 'c', 'd'], 3)
    for (const [part, owners] of placement.entries())
      expect(new Set(owners).size, `the number of distinct places of part ${part}`).toBe(3)
  })

  test('puts every part on all places if there are fewer places than copies', () => {
    expect(
      spreadShown(2, ['b', 'a'], 3).map((owners) => [...owners].sort()),
      'the places of each part, sorted',
    ).toEqual([
      ['a', 'b'],
      ['a', 'b'],
    ])
    expect(spreadShown(2, [], 3), 'without places, every part has an empty list').toEqual([[], []])
  })
})

describe('when a place', () => {
  const planned = () => spreadShown(16, ['a', 'b', 'c', 'd'], 1)

  test('joins, it gets its share and nothing else moves', () => {
    const now = planned()
    const next = spreadShown(16, ['a', 'b', 'c', 'd', 'e'], 1, now)
    expect(loadsOf(next, ['e'])[0], 'the number of parts on e, with 16 parts on five places').toBe(3)
    expect(movedIn(next, now), 'the number of parts that move (only those that e gets)').toBe(3)
  })

  test('joins and each part has three copies, most copies stay', () => {
    const now = spreadShown(16, ['a', 'b', 'c', 'd'], 3)
    const next = spreadShown(16, ['a', 'b', 'c', 'd', 'e'], 3, now)
    const rule = 'with 48 copies on five places, e gets 9 or 10, and at most 12 may move'
    expect(movedIn(next, now), rule).toBeLessThanOrEqual(12)
  })

  test('leaves, only its parts move', () => {
    const now = planned()
    const next = spreadShown(16, ['a', 'b', 'd'], 1, now)
    expect(loadsOf(next, ['c'])[0], 'the number of parts on c, which has left').toBe(0)
    expect(movedIn(next, now), 'the number of parts that move (only the four of c)').toBe(4)
  })
})

const places = fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 7 })
const placements = fc.array(fc.uniqueArray(fc.constantFrom(...NAMES), { maxLength: 4 }), { maxLength: 12 })

describe('from any current assignment', () => {
  test('the result is balanced, and no place has two copies of a part', () =>
    checkProperty(
      fc.tuple(fc.nat(12), places, fc.integer({ min: 1, max: 4 }), placements),
      300,
      async (example, story) => {
        const [parts, places, copies, now] = example
        const before = format(now)
        story.record(formatCall(parts, places, copies, now))
        const next = spreadShown(parts, places, copies, now)
        story.record(`returns ${format(next)}`)
        const loads = loadsOf(next, places)
        expect(
          Math.max(...loads) - Math.min(...loads),
          'the number of parts per place must differ by at most 1',
        ).toBeLessThanOrEqual(1)
        const count = Math.min(copies, places.length)
        const isApart = next.every((owners) => owners.length === count && new Set(owners).size === count)
        expect(isApart, `each of the ${parts} parts must be on ${count} distinct places`).toBe(true)
        const unknownPlaces = next.flat().filter((place) => !places.includes(place))
        expect(
          [unknownPlaces, next.length],
          'the result must have one list per part, and use only the given places',
        ).toEqual([[], parts])
        expect(format(now), '`now` must not be modified, because the caller may still use it').toBe(before)
      },
    ))

  test('as few parts as possible move if each has one copy', () => {
    const one = fc.array(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 16 })
    return checkProperty(fc.tuple(places, one), 300, async ([places, owners], story) => {
      const now = owners.map((owner) => [owner])
      const next = spreadShown(now.length, places, 1, now)
      story.record(`the parts were on ${format(now)}`)
      story.record(`the places are now ${places.join(', ')}, and the result is ${format(next)}`)
      const least = leastMoves(now, places)
      const moved = movedIn(next, now)
      expect(moved, `${moved} parts move, but ${least} would be enough`).toBe(least)
    })
  })

  test('nothing moves if the assignment is already balanced for the same places', () =>
    checkProperty(fc.tuple(fc.nat(12), places, places, fc.integer({ min: 1, max: 3 })), 300, async (example, story) => {
      const [parts, before, places, copies] = example
      const now = spreadShown(parts, places, copies, spreadShown(parts, before, copies))
      story.record(`${format(now)} was computed for ${places.join(', ')}`)
      const next = spreadShown(parts, places, copies, now)
      story.record(`a second call returns ${format(next)}`)
      expect(movedIn(next, now), 'no place joined or left, so nothing may move').toBe(0)
    }))

  test('the order of the places does not affect the result', () =>
    checkProperty(
      fc.tuple(fc.nat(12), places, fc.integer({ min: 1, max: 3 }), placements),
      300,
      async (example, story) => {
        const [parts, places, copies, now] = example
        const [plan, other] = [places, places.toReversed()].map((each) => format(spreadShown(parts, each, copies, now)))
        story.record(formatCall(parts, places, copies, now))
        story.record(`for ${places.join(', ')} the result is ${plan}`)
        story.record(`for ${places.toReversed().join(', ')} it is ${other}`)
        expect(other, 'two workers that compute the assignment independently must agree').toBe(plan)
      },
    ))
})

/** Returns the minimum number of moves. The fullest places get the larger quotas, and each shortfall is a move. */
function leastMoves(now: Placement, places: readonly string[]): number {
  const kept = [...loadsOf(now, places)].sort((one, other) => other - one)
  const [share, rest] = [Math.floor(now.length / places.length), now.length % places.length]
  return kept.reduce((sum, load, at) => sum + Math.max(0, share + (at < rest ? 1 : 0) - load), 0)
}
