import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { appendAfter, conflictAt, type Log, matchesAt, nextAfterConflict, termAt } from '#raft/log'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { entriesOf, logOf, named, sharedUpTo, termCount, termsOf, twoLogs } from './fixtures/two-logs.ts'

function expectMatch(terms: readonly number[], index: number, term: number, expected: boolean, why: string): void {
  const log = logOf(...terms)
  const call = `matchesAt(${formatTerms(terms)}, index ${index}, term ${term})`
  expect(matchesAt(log, index, term), `${call} should be ${expected} (${why})`).toBe(expected)
}

function formatTerms(terms: readonly number[]): string {
  return terms.length === 0 ? 'an empty log' : `the log ${terms.join(' ')}`
}

function showAppend(has: readonly number[], prev: number, adds: readonly number[]): void {
  const entries = adds.length === 0 ? 'no entries' : `entries of the terms ${adds.join(' ')}`
  showOnFailure(() => `Input: ${formatTerms(has)} gets ${entries} after index ${prev}`)
}

function showRejection(has: readonly number[], prev: number, conflict: object): void {
  showOnFailure(
    () => `Input: the leader has ${formatTerms(has)}, and is rejected at prevIndex ${prev} with ${show(conflict)}`,
  )
}

describe('matchesAt', () => {
  test('index 0, before the first entry, matches in every log', () => {
    expectMatch([], 0, 0, true, 'an empty log must accept the first entry')
    expectMatch([3, 4], 0, 0, true, 'a log can be replaced starting at its first entry')
  })

  test('an entry with this index and term matches', () => {
    for (const [index, term] of [
      [1, 1],
      [2, 1],
      [3, 4],
    ] as const) // makes each pair a tuple
      expect(
        matchesAt(logOf(1, 1, 4), index, term),
        `a log must match if its entry at the index has the given term, where the first entry has index 1 (the log 1 1 4 has term ${term} at index ${index})`,
      ).toBe(true)
  })

  test('an entry with this index but a different term does not match', () => {
    const rule = 'the entry at the index must also have exactly this term'
    expectMatch([1, 1, 4], 2, 4, false, rule)
    expectMatch([1, 1, 4], 3, 1, false, rule)
    expectMatch([1, 1, 4], 3, 5, false, rule)
  })

  test('no index past the end of the log matches', () => {
    expectMatch([1, 1], 3, 1, false, 'accepting would leave a gap at index 3')
    expectMatch([], 1, 1, false, 'an empty log has no entry at index 1')
    const rule = 'only index 0 has term 0: an index without an entry has no term'
    expectMatch([1, 1], 3, 0, false, rule)
    expectMatch([], 1, 0, false, rule)
  })
})

describe('appendAfter', () => {
  const appends = [
    { has: [], prev: 0, adds: [1], becomes: [1], from: 1, rule: 'the very first entry' },
    { has: [1, 1], prev: 2, adds: [1, 2], becomes: [1, 1, 1, 2], from: 3, rule: 'entries after the end' },
    {
      has: [1, 1],
      prev: 1,
      adds: [1, 1, 2],
      becomes: [1, 1, 1, 2],
      from: 3,
      rule: 'some known entries and some new ones',
    },
    { has: [1, 1, 1], prev: 1, adds: [2], becomes: [1, 2], from: 2, rule: 'a conflict at the first new entry' },
    {
      has: [1, 1, 1, 1],
      prev: 1,
      adds: [1, 2],
      becomes: [1, 1, 2],
      from: 3,
      rule: 'a conflict after a known entry',
    },
    {
      has: [1, 2, 2],
      prev: 1,
      adds: [3, 3, 3],
      becomes: [1, 3, 3, 3],
      from: 2,
      rule: 'a conflict, with more entries than before',
    },
    { has: [2, 2, 3], prev: 0, adds: [4], becomes: [4], from: 1, rule: 'a conflict at index 1' },
  ]
  test.each(
    named(appends, ({ rule, has, becomes }) => `${rule}: ${has.join(' ') || 'nothing'} becomes ${becomes.join(' ')}`),
  )('%s', (_, { has, prev, adds, becomes, from, rule }) => {
    showAppend(has, prev, adds)
    const log = logOf(...has)
    const changedFrom = appendAfter(log, prev, entriesOf(prev + 1, ...adds))
    expect(
      termsOf(log),
      `the sent entries must go right after prevIndex, and the first one whose term differs must replace the entry there and delete all later ones (${rule})`,
    ).toBe(becomes.join(' '))
    expect(log.entries, `${rule}: the log must contain the entries that were sent`).toEqual(logOf(...becomes).entries)
    expect(changedFrom, 'return the first index that changed, because the log must be saved from there').toBe(from)
  })

  const lateOnes = [
    { has: [1, 1, 1], prev: 3, adds: [], rule: 'a heartbeat at the end' },
    { has: [1, 1, 1], prev: 1, adds: [], rule: 'a delayed heartbeat' },
    { has: [1, 1, 1], prev: 0, adds: [1], rule: 'a delayed duplicate of an earlier append' },
    { has: [1, 2, 2, 2], prev: 1, adds: [2, 2], rule: 'a part of a later append' },
    { has: [1, 2, 2], prev: 0, adds: [1, 2, 2], rule: 'a duplicate of the whole log' },
  ]
  test.each(named(lateOnes, ({ rule }) => `${rule} does not truncate or change the log`))(
    '%s',
    (_, { has, prev, adds, rule }) => {
      showAppend(has, prev, adds)
      const log = logOf(...has)
      const changedFrom = appendAfter(log, prev, entriesOf(prev + 1, ...adds))
      const why = `only an entry with the same index and a different term may truncate the log, because later entries may be committed (${rule})`
      expect(termsOf(log), why).toBe(termsOf(logOf(...has)))
      expect(changedFrom, 'return undefined, because nothing needs to be saved').toBeUndefined()
    },
  )

  test('for any order and duplication of appends, only a conflict truncates the log', () => {
    const appends = fc.array(fc.record({ prev: fc.nat(12), count: fc.nat(5) }), { maxLength: 10 })
    return checkProperty(fc.tuple(twoLogs, appends), 300, async ([[leader, follower], sent], story) => {
      story.record(`the leader has ${termsOf(leader)}, the follower ${termsOf(follower)}`)
      for (const { prev, count } of sent) {
        const term = termAt(leader, prev)
        if (term === undefined || termAt(follower, prev) !== term) continue
        const entries = leader.entries.slice(prev, prev + count)
        const before = [...follower.entries]
        const end = prev + entries.length
        const isThere = before.slice(prev, end).map((each) => each.term)
        const isConflict = isThere.some((each, at) => each !== entries[at]?.term)
        const changedFrom = appendAfter(follower, prev, entries)
        story.record(
          `${entries.length} entries after ${prev}: the follower has ${termsOf(follower)}, changed from index ${changedFrom}`,
        )
        const expected = isConflict || end > before.length ? leader.entries.slice(0, end) : before
        expect(termsOf(follower), 'the log must have the sent entries, and keep its own unless they conflict').toBe(
          termsOf({ entries: expected }),
        )
        const first = expected.findIndex((entry, at) => entry.term !== before[at]?.term)
        expect(changedFrom, 'return the first index that changed').toBe(first < 0 ? undefined : first + 1)
      }
    })
  })
})

describe('conflictAt', () => {
  const tooShort = [
    { has: [1, 1], index: 5, conflictIndex: 3 },
    { has: [1, 1], index: 3, conflictIndex: 3 },
    { has: [], index: 1, conflictIndex: 1 },
  ]
  test.each(named(tooShort, ({ has, index }) => `${has.length} entries, prevIndex ${index}`))(
    'reports the end of a log that is too short: %s',
    (_, { has, index, conflictIndex }) => {
      showOnFailure(() => `Input: conflictAt(${formatTerms(has)}, index ${index})`)
      const conflict = conflictAt(logOf(...has), index)
      const rule = "conflictIndex must be the index after the follower's last entry"
      expect(conflict.conflictIndex, rule).toBe(conflictIndex)
      expect(conflict.conflictTerm, 'no entry conflicts, so there is no conflictTerm').toBeUndefined()
    },
  )

  const inTheWay = [
    { has: [1, 2, 2, 2, 3], index: 4, conflictIndex: 2, conflictTerm: 2 },
    { has: [1, 2, 2, 2, 3], index: 2, conflictIndex: 2, conflictTerm: 2 },
    { has: [1, 2, 2, 2, 3], index: 5, conflictIndex: 5, conflictTerm: 3 },
    { has: [4, 4], index: 2, conflictIndex: 1, conflictTerm: 4 },
  ]
  test.each(named(inTheWay, ({ has, index }) => `${has.join(' ')}, prevIndex ${index}`))(
    'reports the term of a conflicting entry, and the first index of that term: %s',
    (_, { has, index, ...conflict }) => {
      const rule = 'a conflict must report the term of the entry at the index, and the first index that has this term'
      expect(conflictAt(logOf(...has), index), rule).toEqual(conflict)
    },
  )
})

describe('nextAfterConflict', () => {
  test.each([1, 2, 3])('retries after the end of a log that is too short: %i', (end) => {
    showRejection([1, 1, 2, 2], 4, { conflictIndex: end })
    const next = nextAfterConflict(logOf(1, 1, 2, 2), 4, { conflictIndex: end })
    expect(next, 'without a conflictTerm, the leader must retry at conflictIndex').toBe(end)
  })

  const shared = [
    { has: [1, 1, 4, 4], other: [1, 1, 1, 1], prev: 4, conflict: { conflictIndex: 1, conflictTerm: 1 }, next: 3 },
    { has: [1, 2, 2, 5], other: [1, 2, 2, 2, 2], prev: 4, conflict: { conflictIndex: 2, conflictTerm: 2 }, next: 4 },
  ]
  test.each(named(shared, ({ has, other }) => `${has.join(' ')} against ${other.join(' ')}`))(
    "retries after the leader's last entry of the conflicting term, if it has one: %s",
    (_, { has, prev, conflict, next }) => {
      showRejection(has, prev, conflict)
      const rule = 'a leader that has entries of conflictTerm must retry at the index after the last of them'
      expect(nextAfterConflict(logOf(...has), prev, conflict), rule).toBe(next)
    },
  )

  const foreign = [
    { has: [1, 3, 3], other: [1, 2, 2], prev: 3, conflict: { conflictIndex: 2, conflictTerm: 2 } },
    { has: [1, 1, 1, 1, 5], other: [1, 3, 3, 3], prev: 4, conflict: { conflictIndex: 2, conflictTerm: 3 } },
    { has: [3, 3], other: [1, 2], prev: 2, conflict: { conflictIndex: 2, conflictTerm: 2 } },
  ]
  test.each(named(foreign, ({ has, other }) => `${has.join(' ')} against ${other.join(' ')}`))(
    'retries before all entries of the conflicting term, if the leader has none: %s',
    (_, { has, other, prev, conflict }) => {
      showRejection(has, prev, conflict)
      const next = nextAfterConflict(logOf(...has), prev, conflict)
      const rule = 'no entry of that term can match, so go back by the whole term, not by one entry'
      expect(next, rule).toBeLessThanOrEqual(conflict.conflictIndex)
      const firstForeign = sharedUpTo(logOf(...has), logOf(...other)) + 1
      expect(next, 'entries that both logs share need not be resent').toBeGreaterThanOrEqual(firstForeign)
    },
  )

  test('returns an index from 1 to prevIndex, whatever the follower reports', () => {
    const cases = fc.record({
      logs: twoLogs,
      prev: fc.integer({ min: 1, max: 20 }),
      conflictIndex: fc.oneof(fc.nat(20), fc.constant(Number.MAX_SAFE_INTEGER)),
      conflictTerm: fc.option(fc.nat(9), { nil: undefined }),
    })
    return checkProperty(cases, 300, async ({ logs: [log], prev, ...conflict }, story) => {
      story.record(`the leader has ${termsOf(log)}, and is rejected at prevIndex ${prev}: ${JSON.stringify(conflict)}`)
      const next = nextAfterConflict(log, prev, conflict)
      story.record(`the leader retries at ${next}`)
      expect(next, 'the result must be at least 1, whatever the follower reports').toBeGreaterThanOrEqual(1)
      expect(next, 'the result must be at most prevIndex, or the leader retries forever').toBeLessThanOrEqual(prev)
    })
  })
})

test("a leader finds the last shared entry with at most one rejection per term in the follower's log, plus one", () =>
  checkProperty(twoLogs, 500, async ([leader, follower], story) => {
    story.record(`the leader has ${termsOf(leader)}, the follower ${termsOf(follower)}`)
    const refusalsMax = termCount(follower) + 1
    let prev = leader.entries.length
    let refusals = 0
    while (!matches(leader, follower, prev)) {
      const conflict = conflictAt(follower, prev)
      prev = nextAfterConflict(leader, prev, conflict) - 1
      refusals += 1
      story.record(`rejected with ${JSON.stringify(conflict)}: the leader retries after ${prev}`)
      expect(
        refusals,
        `the follower's log has ${termCount(follower)} terms, which allows that many rejections plus one`,
      ).toBeLessThanOrEqual(refusalsMax)
    }
    expect(prev, 'the logs match up to this index, so earlier entries need not be sent').toBe(
      sharedUpTo(leader, follower),
    )
  }))

function matches(leader: Log, follower: Log, index: number): boolean {
  return matchesAt(follower, index, termAt(leader, index) ?? 0)
}
