import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { commitUpTo, onMatch } from '#raft/commit'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty, listed } from '../harness/property.ts'
import { appliedIn, counted, followerAt, type LeaderSetup, leaderWith, progressOf } from './fixtures/leader-fixture.ts'

/** Calls `onMatch` on a leader in this state, and returns what it committed and applied. */
function runOnMatch(known: LeaderSetup) {
  showOnFailure(() => `Input: a leader with ${show(known)}`)
  const { raft, role } = leaderWith(known)
  onMatch(raft, role)
  return { committed: raft.state.commitIndex, applied: appliedIn(raft.finish()) }
}

describe('a leader that checks what a majority has', () => {
  const of: Omit<LeaderSetup, 'terms' | 'durable' | 'matched'> = { term: 4 }
  const rows: readonly (readonly [string, LeaderSetup, number])[] = [
    ['commits an entry from its own term', { ...of, terms: [4, 4], durable: 2, matched: [2, 0] }, 2],
    ['commits nothing that only it has', { ...of, terms: [4, 4], durable: 2, matched: [0, 0] }, 0],
    [
      'commits no entry from an earlier term by counting replicas',
      { ...of, terms: [1, 2, 4], durable: 3, matched: [2, 2] },
      0,
    ],
    [
      'commits no entry from an earlier term by counting replicas, even if every server has it',
      { ...of, terms: [1, 2, 4], durable: 2, matched: [2, 2] },
      0,
    ],
    [
      'commits entries from earlier terms together with the first from its own term',
      { ...of, terms: [1, 2, 4], durable: 3, matched: [3, 0] },
      3,
    ],
    [
      'commits no further than a majority has, even if it has more entries from its own term',
      { ...of, terms: [1, 4, 4, 4], durable: 4, matched: [2, 1] },
      2,
    ],
    [
      'keeps its commit index when no majority has more',
      { ...of, terms: [1, 4, 4], durable: 3, matched: [1, 1], committed: 2 },
      2,
    ],
  ]
  test.each(rows)('%s', (_rule, known, expected) => {
    const { committed } = runOnMatch(known)
    expect(
      committed,
      'a leader must commit up to the quorum index only if the entry at that index is from its current term, and never lower the commit index',
    ).toBe(expected)
  })

  test('applies newly committed entries, including those from earlier terms', () => {
    const { applied } = runOnMatch({ term: 4, terms: [1, 2, 4, 4], durable: 4, matched: [3, 0], committed: 1 })
    expect(
      applied,
      'the apply effect must start at appliedIndex + 1, and hold every entry up to and including the new commit index. Note that `entriesFrom` takes a first index and a count',
    ).toBe('2 of term 2, 3 of term 4')
  })
})

test('for any acknowledgements, a leader commits as in Figure 2, never uncommits, and applies each entry once', () => {
  const cases = fc.record({
    probed: fc.array(fc.boolean(), { maxLength: 6 }), // for each follower, whether the leader is probing it
    steps: fc.array(fc.nat(2), { minLength: 1, maxLength: 8 }), // the increase in term at each entry
    news: fc.array(fc.record({ server: fc.nat(6), index: fc.nat(8) }), { maxLength: 20 }),
  })
  return checkProperty(cases, 150, async ({ probed, steps, news }, story) => {
    let term = 1
    const terms = steps.map((step) => {
      term += step
      return term
    })
    const disks = [0, ...probed.map(() => 0)]
    const probing = probed.flatMap((isProbed, n) => (isProbed ? [followerAt(n)] : []))
    const { raft, role } = leaderWith({ term, terms, durable: 0, matched: disks.slice(1), probing })
    const start = `${counted(disks.length, 'server')}; the leader of term ${term} has entries of the terms ${listed(terms)}`
    story.record(probing.length > 0 ? `${start}, and is probing ${listed(probing)}` : start)
    let expected = 0
    const applied: string[] = []
    for (const { server, index } of news) {
      const at = server % disks.length
      disks[at] = Math.max(disks[at] ?? 0, Math.min(index, terms.length))
      raft.state.durableIndex = disks[0] ?? 0
      for (const [n, progress] of [...role.followers.values()].entries()) progress.matchIndex = disks[n + 1] ?? 0
      for (const [before, each] of terms.entries()) {
        const holders = disks.filter((disk) => disk > before).length
        if (each === term && holders * 2 > disks.length) expected = Math.max(expected, before + 1)
      }
      onMatch(raft, role)
      const effects = raft.finish()
      const more = appliedIn(effects)
      if (more !== 'nothing') applied.push(...more.split(', '))
      story.record(`the disks have entries up to ${listed(disks)}: ${progressOf(raft.state, effects)}`)
      const why = expected === 0 ? 'none is' : `entry ${expected} is the last that is`
      const rule = `commitIndex should be ${expected}: of the entries of term ${term}, ${why} on a majority of the disks`
      expect(raft.state.commitIndex, rule).toBe(expected)
      const inOrder = terms.slice(0, expected).map((each, before) => `${before + 1} of term ${each}`)
      expect(
        applied,
        'each committed entry must be applied once, in order, so appliedIndex must record how far the log has been applied',
      ).toEqual(inOrder)
    }
  })
})

describe('commitUpTo', () => {
  test('applies entries in order, from the first unapplied one up to the index', () => {
    const { raft } = leaderWith({ term: 2, terms: [1, 1, 2, 2], durable: 4, matched: [0, 0] })
    commitUpTo(raft, 1)
    expect(
      appliedIn(raft.finish()),
      'the apply effect must start at appliedIndex + 1, and hold every entry up to and including the new commit index. Note that `entriesFrom` takes a first index and a count',
    ).toBe('1 of term 1')
    commitUpTo(raft, 3)
    expect(
      appliedIn(raft.finish()),
      'the apply effect must start at appliedIndex + 1, and hold every entry up to and including the new commit index. Note that `entriesFrom` takes a first index and a count',
    ).toBe('2 of term 1, 3 of term 2')
    expect(raft.state.commitIndex, 'state.commitIndex must be the last committed index').toBe(3)
    expect(raft.state.appliedIndex, 'state.appliedIndex must be the last index passed to the state machine').toBe(3)
  })

  test('applies no-ops like any other entry', () => {
    const { raft } = leaderWith({ term: 2, terms: [1], durable: 3, matched: [0, 0] })
    raft.state.log.entries.push({ term: 2 }, { term: 2, command: Uint8Array.of(3) })
    commitUpTo(raft, 3)
    const effects = raft.finish()
    const rule = 'entry 2 is a no-op, an entry without a command. Omitting it would skip an index'
    const all = '1 of term 1, 2 of term 2, 3 of term 2'
    expect(appliedIn(effects), `${rule} (${progressOf(raft.state, effects)})`).toBe(all)
  })

  test('applies all new entries, because entriesMax limits only appends', () => {
    const { raft } = leaderWith({ term: 1, terms: Array.from({ length: 200 }, () => 1), durable: 200, matched: [0, 0] })
    commitUpTo(raft, 190)
    const count = raft.finish().reduce((sum, each) => sum + (each.kind === 'apply' ? each.entries.length : 0), 0)
    expect(
      count,
      'all newly committed entries must be applied, however many there are: entriesMax limits only appends',
    ).toBe(190)
    commitUpTo(raft, 191)
    expect(appliedIn(raft.finish()), 'entry 191 is next').toBe('191 of term 1')
  })

  test('emits no apply effect, not even an empty one, if nothing is newly committed', () => {
    const { raft } = leaderWith({ term: 1, terms: [1, 1], durable: 2, matched: [0, 0] })
    commitUpTo(raft, 0)
    expect(raft.finish(), 'commitUpTo must emit no effect unless the index is above the commit index').toEqual([])
    commitUpTo(raft, 2)
    raft.finish()
    for (const old of [2, 1]) {
      commitUpTo(raft, old)
      const rule = `2 entries were already applied and a heartbeat says ${old}, so an apply effect would be empty`
      expect(raft.finish(), `commitUpTo must do nothing unless the index is above the commit index (${rule})`).toEqual(
        [],
      )
    }
  })

  test('neither uncommits nor reapplies entries when a lower index arrives late', () => {
    const { raft } = leaderWith({ term: 2, terms: [1, 1, 2], durable: 3, matched: [0, 0] })
    commitUpTo(raft, 3)
    raft.finish()
    for (const late of [2, 0, 3]) {
      commitUpTo(raft, late)
      expect(
        raft.state.commitIndex,
        `commitUpTo must do nothing unless the index is above the commit index (3 entries were committed, and then commitUpTo got ${late})`,
      ).toBe(3)
      expect(
        raft.state.appliedIndex,
        `commitUpTo must do nothing unless the index is above the commit index (3 entries were applied, and then commitUpTo got ${late})`,
      ).toBe(3)
      expect(appliedIn(raft.finish()), 'every entry was applied before').toBe('nothing')
    }
  })

  test('applies each entry once and in order when it is called several times in one step', () => {
    const { raft } = leaderWith({ term: 1, terms: [1, 1], durable: 2, matched: [0, 0] })
    commitUpTo(raft, 1)
    commitUpTo(raft, 2)
    commitUpTo(raft, 2)
    expect(appliedIn(raft.finish()), 'each entry must be applied once, in order').toBe('1 of term 1, 2 of term 1')
  })
})
