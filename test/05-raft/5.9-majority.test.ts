import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { configurationOf } from '#raft/core/configuration'
import type { ServerId } from '#raft/core/messages'
import { reachedByMajority } from '#raft/quorum'
import { checkProperty, listed } from '../harness/property.ts'

type Reached = Readonly<Record<ServerId, number>>

/** Formats the value of each server, such as `a 5, b 3`. */
function format(reached: Reached): string {
  return Object.entries(reached)
    .map(([id, index]) => `${id} ${index}`)
    .join(', ')
}

/** Returns the value that a majority of `voters` has reached, and of `formerVoters` if there are any. */
function majority(reached: Reached, voters: string, formerVoters = ''): number {
  const configuration = { ...configurationOf([...voters]), formerVoters: [...formerVoters] }
  return reachedByMajority({ configuration }, (id) => reached[id] ?? 0)
}

describe('the value that a majority has reached', () => {
  test.each([
    ["of one server is that server's value", { a: 4 }, 'a', 4],
    ['of three servers is what two have', { a: 5, b: 3, c: 1 }, 'abc', 3],
    ['of four servers is what three have', { a: 7, b: 7, c: 2, d: 1 }, 'abcd', 2],
    ['compares the values as numbers, not as strings', { a: 10, b: 9, c: 0 }, 'abc', 9],
    ['ignores non-voters', { a: 1, b: 2, c: 3, x: 9, y: 9 }, 'abc', 2],
  ] as const)('%s', (_, reached, voters, expected) => {
    const rule = `the servers have ${format(reached)}, and the voters are ${[...voters].join(', ')}, so a majority has ${expected}`
    expect(
      majority(reached, voters),
      `without former voters, the result must be the highest value that more than half of the voters have reached (${rule})`,
    ).toBe(expected)
  })
})

describe('during joint consensus', () => {
  test.each([
    ['the new voters may be behind', { a: 9, b: 9, c: 9, d: 2, e: 1, f: 0 }, 'def', 'abc', 1],
    ['the former voters may be behind', { a: 3, b: 2, c: 1, d: 9, e: 9, f: 9 }, 'def', 'abc', 2],
    ['each compares numbers, not strings', { a: 10, b: 9, c: 0, d: 100, e: 20, f: 0 }, 'def', 'abc', 9],
    ['a server in both groups counts in each', { a: 5, b: 5, c: 0, d: 0 }, 'abd', 'abc', 5],
  ] as const)('both majorities are needed: %s', (_, reached, voters, former, expected) => {
    const groups = `the voters are ${[...voters].join(', ')}, and the former voters are ${[...former].join(', ')}`
    const rule = `the servers have ${format(reached)}; ${groups}, so a majority of each group has ${expected}`
    expect(
      majority(reached, voters, former),
      `each group needs its own majority, so the result must be the lower of the two groups’ values (${rule})`,
    ).toBe(expected)
  })

  test('a majority of all servers together is not enough', () => {
    const reached = { a: 0, b: 0, c: 0, d: 8, e: 8, f: 8, g: 8, h: 8 }
    const rule = 'five of eight servers have entry 8, but none of a, b and c, which could elect a leader that lacks it'
    expect(majority(reached, 'defgh', 'abc'), rule).toBe(0)
  })

  test('the result is the highest value that more than half of each group has reached, however the groups overlap', () => {
    const group = fc.uniqueArray(fc.constantFrom(...'abcdefg'), { minLength: 1 })
    const numbers = fc.array(fc.nat(6), { minLength: 7, maxLength: 7 })
    return checkProperty(fc.tuple(group, group, numbers), 200, async ([voters, former, numbers], story) => {
      const reached = Object.fromEntries([...'abcdefg'].map((id, at) => [id, numbers[at] ?? 0]))
      const isReached = (value: number) =>
        [voters, former].every((group) => 2 * group.filter((id) => (reached[id] ?? 0) >= value).length > group.length)
      let expected = 0
      while (expected < 7 && isReached(expected + 1)) expected += 1
      story.record(
        `a to g have ${listed(numbers)}; the voters are ${voters.join(' ')}, and the former voters are ${former.join(' ')}`,
      )
      const rule = `${expected} is the highest value that more than half of each group has`
      expect(majority(reached, voters.join(''), former.join('')), rule).toBe(expected)
    })
  })
})
