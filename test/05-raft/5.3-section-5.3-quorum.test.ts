import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { quorumIndex } from '#raft/commit'
import type { ServerId } from '#raft/core/messages'
import { checkProperty, listed } from '../harness/property.ts'
import { counted, followerAt, leaderWith } from './fixtures/leader-fixture.ts'

/** Returns the quorum index for these durable indexes, the leader's first. The leader probes the given followers. */
function quorumOfDisks([durable = 0, ...matched]: readonly number[], probing: readonly ServerId[] = []): number {
  const terms = Array.from({ length: Math.max(durable, ...matched) }, () => 1)
  const { raft, role } = leaderWith({ term: 1, terms, durable, matched, probing })
  return quorumIndex(raft, role)
}

describe('the quorum index', () => {
  test("counts only the durable part of the leader's own log", () => {
    const { raft, role } = leaderWith({ term: 1, terms: [1, 1, 1, 1], durable: 1, matched: [4, 2] })
    const rule =
      'the quorum index must be the highest index on a majority of the disks: the matchIndex of each follower (4 and 2), ' +
      'and state.durableIndex for the leader (1, although its log has 4 entries)'
    expect(quorumIndex(raft, role), rule).toBe(2)
  })

  test("may be ahead of the leader's disk, if the followers alone form a majority", () => {
    const { raft, role } = leaderWith({ term: 1, terms: [1, 1, 1], durable: 0, matched: [3, 3] })
    expect(quorumIndex(raft, role), 'any majority of the disks must count, even one without the leader’s').toBe(3)
  })

  const rows: readonly (readonly [string, readonly number[], number])[] = [
    ['of a single server is what its own disk has', [4], 4],
    ['of two servers is what both have', [5, 3], 3],
    ['of three servers is what two have, the leader and one follower', [5, 5, 0], 5],
    ['of three servers is what two have, even if one is far ahead', [5, 3, 1], 3],
    ['of four servers is what three have, because two are not a majority', [7, 7, 2, 1], 2],
    ['of five servers is what three have', [9, 8, 7, 2, 1], 7],
    ['of five servers does not depend on their order', [2, 9, 7, 1, 8], 7],
    ['of six servers is what four have, because three are not a majority', [6, 6, 6, 4, 3, 3], 4],
    ['of seven servers is what four have', [1, 2, 3, 4, 5, 6, 7], 4],
    ['is 0 while only the leader has entries', [6, 0, 0, 0, 0], 0],
    ['compares indexes as numbers, not as strings, so 9 is less than 10', [10, 9, 2], 9],
  ]
  test.each(rows)('%s', (_rule, disks, expected) => {
    const seen = `the disks have ${listed(disks)}, the leader's first, so a majority has ${expected}`
    expect(
      quorumOfDisks(disks),
      `the quorum index must be the highest index that more than half of the disks have (${seen})`,
    ).toBe(expected)
  })

  test('counts what a follower has acknowledged, even while the leader is probing it', () => {
    const { raft, role } = leaderWith({ term: 1, terms: [1, 1], durable: 1, matched: [1, 0], probing: ['b', 'c'] })
    const rule =
      'the leader and b have entry 1 on disk. b rejected a later append after a lost one, so the ' +
      'leader is probing it, but acknowledged entries stay on its disk: use matchIndex in every mode'
    expect(quorumIndex(raft, role), rule).toBe(1)
  })

  test('is the highest index that more than half of the disks have, for any disks', () => {
    const disk = fc.record({ index: fc.nat(12), isProbed: fc.boolean() })
    return checkProperty(fc.array(disk, { minLength: 1, maxLength: 7 }), 300, async (disks, story) => {
      const indexes = disks.map(({ index }) => index)
      const probing = disks.slice(1).flatMap(({ isProbed }, n) => (isProbed ? [followerAt(n)] : []))
      const has = (index: number) => indexes.filter((each) => each >= index).length
      let expected = 0
      while (has(expected + 1) * 2 > indexes.length) expected += 1
      story.record(`${counted(disks.length, 'server')} with entries up to ${listed(indexes)}, the leader's disk first`)
      if (probing.length > 0) story.record(`the leader is probing ${listed(probing)}`)
      const index = quorumOfDisks(indexes, probing)
      story.record(`quorumIndex returns ${index}, which is on ${counted(has(index), 'disk')}`)
      expect(index, `quorumIndex should be ${expected}, the highest index that more than half of the disks have`).toBe(
        expected,
      )
    })
  })

  test("does not modify the leader's state", () => {
    const { raft, role } = leaderWith({ term: 1, terms: [1, 1, 1], durable: 1, matched: [2, 3] })
    quorumIndex(raft, role)
    const matched = [...role.followers].map(([id, { matchIndex }]) => `${id} ${matchIndex}`)
    expect(matched, "quorumIndex must not change the followers' progress").toEqual(['b 2', 'c 3'])
    expect(raft.state.durableIndex, 'quorumIndex must not change durableIndex').toBe(1)
  })
})
