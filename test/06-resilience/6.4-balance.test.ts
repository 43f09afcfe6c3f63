import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { betterOfTwo, inTurn, type Load, leastLoaded, type Pick } from '#resilience/balance'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'

interface Server extends Load {
  readonly name: string
}

/** Returns servers named a, b, c, … with the given numbers of calls in flight. */
function servers(underWay: readonly number[], weights: readonly number[] = []): readonly Server[] {
  return underWay.map((count, n) => ({
    name: String.fromCharCode(97 + n),
    underWay: count,
    weight: weights[n] ?? 1,
    credit: 0,
  }))
}

/** Picks a server `times` times without changing the load, and returns the names. */
function picks(pick: Pick, among: readonly Server[], times: number): readonly string[] {
  const loads = among.map(({ name, underWay, weight }) => `${name} has ${underWay} calls and weight ${weight}`)
  showOnFailure(() => `Input: ${times} picks by ${pick.name}, where ${loads.join('; ')}`)
  const random = new Random(1)
  return Array.from({ length: times }, () => pick(among, random).name)
}
const countOf = (name: string, all: readonly string[]) => all.filter((each) => each === name).length

describe('weighted round robin', () => {
  test('picks each server in order, and then starts over', () => {
    const rule =
      'on each pick, every server must gain its weight in credit, and the first one with the most credit must win and pay the sum of all weights'
    expect(picks(inTurn, servers([0, 0, 0]), 7).join(' '), rule).toBe('a b c a b c a')
  })

  test('gives a server with more weight more turns, spread over the round', () => {
    const round =
      'turns must be spread by weight: every server first gains its weight in credit, and the one with the most then pays the sum of all weights'
    expect(picks(inTurn, servers([0, 0], [2, 1]), 6).join(' '), round).toBe('a b a a b a')
    const rule = 'a must get five of seven turns, but not consecutively'
    expect(picks(inTurn, servers([0, 0, 0], [5, 1, 1]), 7).join(' '), rule).toBe('a a b a c a a')
  })

  test('picks each server in proportion to its weight, for any weights', () =>
    checkProperty(
      fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 8 }),
      100,
      async (weights, story) => {
        story.record(`the weights are ${weights.join(', ')}`)
        const round = weights.reduce((sum, weight) => sum + weight)
        const all = servers(
          weights.map(() => 0),
          weights,
        )
        const turns = picks(inTurn, all, 3 * round)
        story.record(`turns: ${turns.join(' ')}`)
        for (const { name, weight } of all)
          expect(
            countOf(name, turns),
            `in three rounds, ${name} must get three times as many turns as its weight`,
          ).toBe(3 * weight)
      },
    ))
})

describe('least loaded', () => {
  test('picks the server with the fewest calls', () => {
    const rule = 'leastLoaded must pick a server with the lowest load'
    expect(picks(leastLoaded, servers([3, 1, 2]), 5), rule).toEqual(['b', 'b', 'b', 'b', 'b'])
  })

  test('compares calls relative to weight', () => {
    const rule = 'servers must be compared by their calls relative to their weight, as loadOf computes'
    expect(picks(leastLoaded, servers([4, 2], [4, 1]), 3), rule).toEqual(['a', 'a', 'a'])
  })

  test('breaks ties uniformly at random', () => {
    const picked = picks(leastLoaded, servers([5, 0, 0, 0]), 300)
    for (const name of ['b', 'c', 'd']) {
      const rule = `${name} is one of three idle servers, but is picked too rarely. Break ties at random`
      expect(countOf(name, picked), rule).toBeGreaterThan(60)
    }
    expect(
      countOf('a', picked),
      'a tie must be broken only among the least loaded servers (the picks of the busy server a)',
    ).toBe(0)
  })
})

describe('power of two choices', () => {
  test('never picks the server with the most calls', () => {
    const picked = picks(betterOfTwo, servers([1, 9, 1, 1]), 500)
    expect(
      countOf('b', picked),
      'the two servers must be different, and the less loaded one must win, so the busiest is never picked (the picks of b)',
    ).toBe(0)
  })

  test('picks the server with the fewest calls only when it is drawn', () => {
    const picked = picks(betterOfTwo, servers([0, 1, 1, 1, 1, 1, 1, 1, 1, 1]), 1_000)
    const rule = 'two of ten servers are drawn, so a should be picked one time in five'
    expect(countOf('a', picked), rule).toBeGreaterThan(120)
    expect(countOf('a', picked), rule).toBeLessThan(280)
  })

  test('compares calls relative to weight', () => {
    const rule = 'servers must be compared by their calls relative to their weight, as loadOf computes'
    expect(picks(betterOfTwo, servers([4, 2], [4, 1]), 3), rule).toEqual(['a', 'a', 'a'])
  })

  test('draws every pair with equal probability', () => {
    const picked = picks(betterOfTwo, servers([0, 1, 2, 3, 4]), 10_000)
    const shares = [0.4, 0.3, 0.2, 0.1, 0]
    for (const [n, name] of [...'abcde'].entries()) {
      const share = shares[n] ?? 0
      const found = countOf(name, picked) / 10_000
      const rule = `${name} wins ${10 * share} of the ten pairs of a to e. Draw the second server from all the others`
      expect(Math.abs(found - share), `${name} got ${found} of the calls. ${rule}`).toBeLessThan(0.03)
    }
  })

  test('returns the only server if there is one', () => {
    expect(picks(betterOfTwo, servers([7]), 2), 'a single server must be returned without drawing a second').toEqual([
      'a',
      'a',
    ])
  })

  test('spreads calls much more evenly than a random choice', () => {
    const all = servers(Array(1_000).fill(0))
    const random = new Random(1)
    for (let call = 0; call < 1_000; call++) betterOfTwo(all, random).underWay += 1
    const most = Math.max(...all.map(({ underWay }) => underWay))
    expect(
      most,
      'with 1,000 calls on 1,000 servers, only a random choice should give a server five or more',
    ).toBeLessThanOrEqual(4)
  })
})
