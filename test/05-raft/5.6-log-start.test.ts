/** How a snapshot affects a server's log, whether it is the server's own or comes from the leader. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { absoluteIndex } from '#raft/core/log-offset'
import type { Index, Term } from '#raft/core/messages'
import { checkProperty } from '../harness/property.ts'
import { OneServer, type OneServerOptions } from './fixtures/one-server.ts'

/** Returns a follower of b with the given commit index. */
function follower(options: OneServerOptions, committed: Index): OneServer {
  const a = new OneServer({ term: 3, ...options })
  const { start, log } = a.state
  const prevIndex = start.index + log.entries.length
  const prevTerm = log.entries.at(-1)?.term ?? start.term
  return a.receives('b', { kind: 'append', term: 3, prevIndex, prevTerm, entries: [], commitIndex: committed })
}

/** Formats the start of the log and the terms of its entries, such as `after 2 of term 1: 1 2 3`. */
function logOf({ state, logTerms }: OneServer): string {
  return `after ${state.start.index} of term ${state.start.term}: ${logTerms.join(' ') || 'nothing'}`
}

describe('when a server compacts its log', () => {
  test("the log starts after the snapshot's last entry, and keeps the later entries", () => {
    const a = follower({ log: [1, 1, 2, 2, 3] }, 4)
    a.step({ kind: 'compact', index: 3 })
    expect(
      logOf(a),
      'compacting must drop the entries up to and including the index, and record the index and the term of that entry as the log’s start',
    ).toBe('after 3 of term 2: 2 3')
    const committed = absoluteIndex(a.state, a.state.commitIndex)
    expect(committed, 'the cluster-wide commit index must not change').toBe(4)
  })

  test('one save contains the remaining entries and the new start of the log', () => {
    const a = follower({ log: [1, 1, 2, 2, 3] }, 4)
    a.step({ kind: 'compact', index: 3 })
    const saves = a.effects.filter(({ kind }) => kind === 'save')
    expect(saves, 'compacting must save the remaining log once, with saveWindow').toHaveLength(1)
    expect(a.save, 'the save must have the new start, and the two entries after it').toMatchObject({
      from: 1,
      start: { index: 3, term: 2 },
      entries: [{ term: 2 }, { term: 3 }],
    })
  })

  test('a second snapshot continues from the first, and has a cluster-wide index', () => {
    const a = follower({ snapshot: [3, 2], log: [2, 3, 3] }, 5)
    a.step({ kind: 'compact', index: 5 })
    expect(
      logOf(a),
      'the index is cluster-wide, so the number of entries to drop is its distance from state.start.index',
    ).toBe('after 5 of term 3: 3')
  })

  test("an empty compacted log still reports the term of the snapshot's last entry", () => {
    const a = follower({ log: [1, 1, 2] }, 3)
    a.step({ kind: 'compact', index: 3 }).timesOut()
    const request = a.messages.find(({ kind }) => kind === 'requestVote')
    const rule = 'a voter whose last entry is 3 of term 2 must see that this log is as up to date as its own'
    expect(request, rule).toMatchObject({ lastIndex: 3, lastTerm: 2 })
  })

  test('nothing happens if the index is already compacted or not yet applied', () => {
    const a = follower({ snapshot: [3, 2], log: [2, 3, 3] }, 5)
    const before = logOf(a)
    for (const [index, why] of [
      [2, 'an earlier snapshot covers entry 2'],
      [3, 'the log is already compacted up to entry 3'],
      [6, 'entry 6 is not applied, so no snapshot can cover it'],
      [9, 'there is no entry 9'],
    ] as const) {
      a.step({ kind: 'compact', index })
      expect(
        logOf(a),
        `compact must do nothing unless the index is after the log’s start and already applied (${why})`,
      ).toBe(before)
      expect(
        a.save,
        `compact must do nothing unless the index is after the log’s start and already applied (${why}, so nothing may be saved)`,
      ).toBeUndefined()
    }
  })
})

describe("when a server installs its leader's snapshot", () => {
  const installs = (a: OneServer, index: Index, term: Term) =>
    a.step({ kind: 'install', start: { index, term }, from: 'b' })

  test('a log that is too short is discarded, and the new log starts after the snapshot', () => {
    const a = installs(follower({ log: [1, 1, 2] }, 2), 7, 3)
    expect(
      logOf(a),
      'a log that lacks the snapshot’s last entry must be discarded, and must then start after that entry',
    ).toBe('after 7 of term 3: nothing')
    expect(a.save, 'installing must save the log after its start has moved, with saveWindow').toMatchObject({
      from: 1,
      entries: [],
      start: { index: 7, term: 3 },
    })
  })

  test("a log that has the snapshot's last entry keeps all later entries", () => {
    const a = installs(follower({ log: [1, 1, 2, 2, 3] }, 1), 3, 2)
    const rule =
      'a log that has the snapshot’s last entry, with the same term, must keep its later entries, because the leader may have counted them'
    expect(logOf(a), rule).toBe('after 3 of term 2: 2 3')
  })

  test('a log with a different entry at that index is discarded', () => {
    const a = installs(follower({ log: [1, 1, 1, 1, 1] }, 1), 3, 2)
    const rule =
      'a log that has a different term at the snapshot’s last index has diverged, and must be discarded entirely'
    expect(logOf(a), rule).toBe('after 3 of term 2: nothing')
    expect(
      a.state.durableIndex,
      'discarded entries must no longer count as durable, so state.durableIndex must be 0: use forgetLog',
    ).toBe(0)
  })

  test("a log that was compacted before is compared at the snapshot's local index", () => {
    const rule =
      'the snapshot’s index is cluster-wide, so its last entry has the local index start.index - state.start.index. The later entries must be kept exactly if the term there matches'
    const matching = installs(follower({ snapshot: [2, 1], log: [1, 2, 2, 3] }, 2), 4, 2)
    expect(logOf(matching), rule).toBe('after 4 of term 2: 2 3')
    const diverged = installs(follower({ snapshot: [2, 1], log: [1, 1, 1, 1] }, 2), 4, 2)
    expect(logOf(diverged), rule).toBe('after 4 of term 2: nothing')
  })

  test('the snapshot is acknowledged to the leader once the new log is on disk', () => {
    const a = installs(follower({ log: [1] }, 1), 7, 3)
    const [sent] = a.sends
    expect(sent?.message, 'installing must acknowledge the snapshot’s last index to the leader').toMatchObject({
      kind: 'appended',
      matchIndex: 7,
    })
    expect(
      sent?.afterSave,
      'the acknowledgement must wait for the save of the new log, so request that save first',
    ).toBe(a.save?.save)
  })

  test('a snapshot of entries that are already committed changes nothing', () => {
    const a = follower({ snapshot: [3, 2], log: [2, 3, 3] }, 5)
    const before = logOf(a)
    for (const index of [2, 3, 4, 5]) {
      installs(a, index, 2)
      const rule = `a snapshot that ends at or before the commit index must change nothing (entry 5 is committed, and it ends at ${index})`
      expect(logOf(a), rule).toBe(before)
      expect(a.save, rule).toBeUndefined()
    }
  })

  test('for any log and snapshot, there is no gap between them, and no entry that may conflict is kept', () => {
    const terms = fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 6 }).map((all) => all.toSorted())
    const cases = fc
      .tuple(terms, fc.nat(6), fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 3 }))
      .map(([log, done, index, term]) => ({ log, committed: Math.min(done, log.length), index, term }))
      .filter(({ committed, index }) => index > committed)
    return checkProperty(cases, 100, async ({ log, committed, index, term }, steps) => {
      steps.record(`a follower’s log has the terms [${log.join(' ')}], and is committed up to ${committed}`)
      steps.record(`it installs a snapshot up to ${index} of term ${term}`)
      const a = installs(follower({ log }, committed), index, term)
      const kept = log[index - 1] === term ? log.slice(index) : []
      const rule = 'entries after the snapshot must be kept exactly if the log has the snapshot’s last entry'
      expect(logOf(a), rule).toBe(`after ${index} of term ${term}: ${kept.join(' ') || 'nothing'}`)
    })
  })
})
