import { describe, expect, test } from 'vitest'
import { type Configuration, configurationEntry, configurationOf } from '#raft/core/configuration'
import type { Entry } from '#raft/core/messages'
import type { Progress } from '#raft/core/state'
import { hasCaughtUp, mayChange, newestIn, nextConfiguration, towards } from '#raft/membership'
import { expectFor, show, showOnFailure } from '../harness/input.ts'
import { leaderWith } from './fixtures/leader-fixture.ts'

const command: Entry = { term: 1, command: Uint8Array.of(1) }
const change = (voters: string): Entry => configurationEntry(configurationOf([...voters]), 1)

describe('the newest configuration in a log', () => {
  const entries = [command, change('abcd'), command, change('abc'), command]
  const showLog = (log: readonly Entry[], upTo: number) => {
    const kinds = log.map((entry, at) => `${at + 1} ${entry === command ? 'command' : 'configuration'}`)
    showOnFailure(() => `Input: newestIn up to ${upTo}, in the log ${kinds.join(', ')}`)
  }

  test('is that of the last configuration entry, committed or not', () => {
    showLog(entries, 5)
    const rule =
      'newestIn must return the last configuration up to `upTo` with its index, where the first entry has index 1'
    expect(newestIn({ entries }, 5), rule).toEqual({ index: 4, configuration: configurationOf(['a', 'b', 'c']) })
  })

  test('is the previous one after the log is truncated', () => {
    showLog(entries.slice(0, 3), 3)
    const found = newestIn({ entries: entries.slice(0, 3) }, 3)
    expect(found?.index, 'newestIn must search only the entries from index `upTo` down to 1').toBe(2)
  })

  test('is searched for only up to the given index', () => {
    showLog(entries, 3)
    expect(newestIn({ entries }, 3)?.index, 'newestIn must search only the entries from index `upTo` down to 1').toBe(2)
    showLog(entries, 1)
    expect(
      newestIn({ entries }, 1),
      'newestIn must search only the entries from index `upTo` down to 1',
    ).toBeUndefined()
  })
})

/** Returns the leader of term 3 with the log 1 3 3, and its newest configuration at `configurationIndex`. */
function leader(committed: number, configurationIndex: number, configuration: Partial<Configuration> = {}) {
  const { raft, role } = leaderWith({ term: 3, terms: [1, 3, 3], durable: 3, matched: [3, 3], committed })
  const whole = { ...configurationOf(['a', 'b', 'c']), ...configuration }
  Object.assign(raft.state, { configurationIndex, configuration: whole })
  showOnFailure(() => `Input: the leader of term 3, with the configuration ${show(whole)}`)
  return { raft, role }
}

describe('a leader may start a membership change', () => {
  const committedEntry = 'an entry from the current term 3, at index 2 or later, must be committed'
  test.each([
    [
      'when the last change and an entry from its own term are committed',
      3,
      3,
      true,
      'a change must be allowed once the commit index has reached both the last change and an entry of the current term',
    ],
    [
      'when there was no earlier change, and its no-op is committed',
      2,
      0,
      true,
      'a change must be allowed once the commit index has reached both the last change and an entry of the current term',
    ],
    [
      'but not while the last change is uncommitted',
      2,
      3,
      false,
      'the last change must be committed first, because two overlapping changes can produce disjoint majorities',
    ],
    [
      'but not before an entry from its own term is committed',
      1,
      1,
      false,
      `${committedEntry}. Until then, a previous leader's change may be in progress without its knowledge`,
    ],
  ] as const)('%s', (_, committed, configurationIndex, expected, rule) => {
    const change = configurationIndex === 0 ? 'no change' : `the last change in entry ${configurationIndex}`
    const seen = `the log has ${change}, and is committed up to ${committed}`
    const { state } = leader(committed, configurationIndex).raft
    expect(mayChange(state), `${seen}; ${rule}`).toBe(expected)
  })

  test('even if its whole log is compacted', () => {
    const { state } = leader(0, 0).raft
    state.log.entries.length = 0
    state.start = { index: 7, term: 3 }
    const rule = 'entry 7, from the current term 3, is committed and in the snapshot: use committedTerm(state)'
    expect(mayChange(state), rule).toBe(true)
    state.start = { index: 7, term: 2 }
    expect(
      mayChange(state),
      'a change may start only if the last committed entry is from the current term, even if that entry is in the snapshot',
    ).toBe(false)
  })
})

describe('changing the voters', () => {
  const now = { ...configurationOf(['a', 'b', 'c']), learners: ['d', 'e'] }

  test.each([
    ['adding one voter takes a single step', ['a', 'b', 'c', 'd'], []],
    ['removing one voter takes a single step', ['a', 'b'], []],
    ['adding two voters needs joint consensus', ['a', 'b', 'c', 'd', 'e'], ['a', 'b', 'c']],
    ['replacing one voter is two changes, and needs joint consensus', ['a', 'b', 'd'], ['a', 'b', 'c']],
    ['removing two voters needs joint consensus', ['a'], ['a', 'b', 'c']],
    ['replacing one voter with two needs joint consensus', ['a', 'b', 'd', 'e'], ['a', 'b', 'c']],
    ['replacing two voters with one needs joint consensus', ['a', 'd'], ['a', 'b', 'c']],
  ])('%s', (_, voters, formerVoters) => {
    const next = towards(now, voters)
    const rule =
      formerVoters.length === 0
        ? `every majority of a, b, c overlaps every majority of ${voters.join(', ')}, so formerVoters must be empty`
        : `a majority of a, b, c and a majority of ${voters.join(', ')} may be disjoint, so formerVoters must be a, b, c`
    expect(
      [next.voters, next.formerVoters],
      `a change needs joint consensus exactly if the added and the removed voters together are more than one (${rule})`,
    ).toEqual([voters, formerVoters])
  })

  test('a learner that is promoted through joint consensus is no longer a learner', () => {
    const rule = 'a learner that becomes a voter must leave `learners`, in a joint configuration too (d replaces c)'
    expect(towards(now, ['a', 'b', 'd']).learners, rule).toEqual(['e'])
  })

  test('a promoted learner is no longer a learner, and the others remain learners', () => {
    expect(
      towards(now, ['a', 'b', 'c', 'd']).learners,
      'a learner that becomes a voter must leave `learners`, and the others must stay',
    ).toEqual(['e'])
  })
})

describe('a learner has caught up', () => {
  /** Returns whether the learner b has caught up with a leader that has three entries. */
  function learner(progress: Partial<Progress>, { silentMs = 0, start = 0 } = {}) {
    const { raft, role } = leader(3, 3)
    raft.nowMs = 1_000
    raft.state.start = { index: start, term: start === 0 ? 0 : 1 }
    raft.state.heardAtMs.set('b', 1_000 - silentMs)
    Object.assign(role.followers.get('b') ?? {}, progress)
    return hasCaughtUp(raft, role, 'b')
  }

  test('when it has the whole log, or lacks no more than fits in one append', () => {
    expect(
      learner({ matchIndex: 3 }),
      'a responsive learner has caught up exactly if it lacks at most entriesMax entries (b has all three entries, and replied a moment ago)',
    ).toBe(true)
    expect(
      learner({ matchIndex: 2 }),
      'a responsive learner has caught up exactly if it lacks at most entriesMax entries (b lacks one entry, and an append holds up to 64)',
    ).toBe(true)
  })

  test('but not when it has been silent for longer than the minimum election timeout', () => {
    const rule =
      'a learner must have replied within electionTimeoutMsMin, because it may otherwise be down (b has been silent for 151 ms)'
    expect(learner({ matchIndex: 3 }, { silentMs: 151 }), rule).toBe(false)
    expect(
      learner({ matchIndex: 3 }, { silentMs: 150 }),
      'a learner may be silent for up to and including electionTimeoutMsMin, 150 ms here',
    ).toBe(true)
  })

  test('but not when it lacks compacted entries, however short the log is', () => {
    const rule =
      'a learner whose knownMatchIndex is -1 has not caught up, because no append can deliver the entries in the snapshot'
    expect(learner({ matchIndex: 0 }, { start: 900 }), rule).toBe(false)
  })

  test('but not when it lacks more entries than fit in one append', () => {
    const terms = Array.from({ length: 100 }, () => 3)
    const { raft, role } = leaderWith({ term: 3, terms, durable: 100, matched: [35, 36] })
    for (const id of ['b', 'c']) raft.state.heardAtMs.set(id, 0)
    expect(
      hasCaughtUp(raft, role, 'b'),
      'a responsive learner has caught up exactly if it lacks at most entriesMax entries (b has 35 of 100 entries, and an append holds only 64)',
    ).toBe(false)
    expect(
      hasCaughtUp(raft, role, 'c'),
      'a responsive learner has caught up exactly if it lacks at most entriesMax entries (c has 36 of 100 entries, so the other 64 fit in one append)',
    ).toBe(true)
  })
})

describe('once a change is committed, the leader', () => {
  test('leaves joint consensus, and changes nothing else', () => {
    const { raft, role } = leader(3, 3, { formerVoters: ['a', 'x', 'y'], learners: ['b'] })
    const rule =
      'a joint configuration must be followed by the same one with empty formerVoters, before any learner is promoted'
    expect(nextConfiguration(raft, role), rule).toEqual({ ...raft.state.configuration, formerVoters: [] })
  })

  test('promotes a learner that has caught up', () => {
    const { raft, role } = leader(3, 3, { voters: ['a', 'b'], learners: ['x', 'c'] })
    raft.state.heardAtMs.set('c', 0)
    expect(
      nextConfiguration(raft, role)?.voters,
      'the leader must promote a learner that has caught up, and skip those that have not (x has never replied)',
    ).toEqual(['a', 'b', 'c'])
  })

  test('does not promote two learners in a single step', () => {
    const { raft, role } = leader(3, 3, { voters: ['a'], learners: ['b', 'c'] })
    for (const id of ['b', 'c']) raft.state.heardAtMs.set(id, 0)
    const { voters = [], formerVoters = [] } = nextConfiguration(raft, role) ?? {}
    const input = `both learners have caught up, and the result has the voters ${show(voters)}`
    expectFor(voters.length, input, 'the leader must promote a learner that has caught up').toBeGreaterThan(1)
    if (voters.length === 2) return
    expectFor(
      formerVoters,
      input,
      'the leader must promote one learner at a time, because adding two voters at once needs joint consensus, with the old voters in formerVoters',
    ).toEqual(['a'])
  })

  test('does nothing if no step remains', () => {
    const { raft, role } = leader(3, 3)
    expect(
      nextConfiguration(raft, role),
      'with no former voters and no learner to promote, the result must be undefined',
    ).toBeUndefined()
  })
})
