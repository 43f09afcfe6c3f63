import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Term } from '#raft/core/messages'
import { isUpToDate } from '#raft/election'
import { lastIndexOf, lastTermOf } from '#raft/log'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { entryOf, OneServer } from './fixtures/one-server.ts'

type Terms = readonly Term[]

/** Returns whether the log `theirs` is at least as up to date as `own`. A log is given as the terms of its entries. */
function mayWin(theirs: Terms, own: Terms): boolean {
  const [theirLog, ownLog] = [theirs, own].map((log) => new OneServer({ log: [...log] }).state)
  if (theirLog === undefined || ownLog === undefined) throw new Error('expected two logs')
  showOnFailure(() => '') // the messages name both logs, and these two servers take no steps
  return isUpToDate(ownLog, lastIndexOf(theirLog.log), lastTermOf(theirLog.log))
}

function format(log: Terms): string {
  return log.length === 0 ? 'an empty log' : log.join(' ')
}

const rows: readonly (readonly [string, Terms, Terms, boolean])[] = [
  ['two empty logs: granted', [], [], true],
  ['identical logs: granted', [1, 1, 2], [1, 1, 2], true],
  ['the same last term and a longer log: granted', [1, 1, 1], [1, 1], true],
  ['the same last term and a shorter log: denied', [1, 1], [1, 1, 1], false],
  ['an empty log, and a voter with an entry: denied', [], [1], false],
  ['one entry, and a voter with an empty log: granted', [1], [], true],
  ['a higher last term and the same length: granted', [1, 2], [1, 1], true],
  ['a lower last term and the same length: denied', [1, 1], [1, 2], false],
  ['a higher last term wins, even if the log is shorter', [2], [1, 1, 1], true],
  ['a lower last term loses, even if the log is longer', [1, 1, 1, 1], [1, 2], false],
  ['a shorter log with a higher last term wins after a common prefix', [1, 1, 3], [1, 1, 2, 2, 2], true],
  ['only the last term matters, not the sum or the number of terms', [1, 2, 3], [4], false],
]

describe('Election restriction: a log at least as up to date (Figure 2, RequestVote, receiver 2)', () => {
  const rule = 'the log with the higher last term is more up to date. Compare lengths only if the last terms are equal'

  test.each(rows)('%s', (_, theirs, own, expected) => {
    const seen = `The candidate's log has the terms ${format(theirs)}, the voter's ${format(own)}`
    expect(mayWin(theirs, own), `${rule}. ${seen}`).toBe(expected)
  })

  test('onRequestVote grants and denies votes by this rule', () => {
    for (const [, theirs, own, granted] of rows) {
      const voter = new OneServer({ term: 5, log: [...own] })
      voter.receives('b', { kind: 'requestVote', term: 6, lastIndex: theirs.length, lastTerm: theirs.at(-1) ?? 0 })
      const seen = `The candidate's log has the terms ${format(theirs)}, the voter's ${format(own)}`
      expect(voter.replies, `${rule}. ${seen}`).toEqual([`${granted ? 'yes' : 'no'} to b in term 6`])
    }
  })

  test("a RequestVote contains the index and term of the candidate's last entry", () => {
    for (const log of [[], [1], [1, 1, 4]]) {
      const request = new OneServer({ term: 4, log }).timesOut().messages.find(({ kind }) => kind === 'requestVote')
      const rule = 'a RequestVote has the index and term of the last entry, or 0 for both if the log is empty'
      expect(request, rule).toMatchObject({
        kind: 'requestVote',
        term: 5,
        lastIndex: log.length,
        lastTerm: log.at(-1) ?? 0,
      })
    }
  })

  test('a denied request does not use up the vote, so another candidate can get it in the same term', () => {
    const voter = new OneServer({ term: 2, log: [1, 2] })
    voter.receives('b', { kind: 'requestVote', term: 3, lastIndex: 1, lastTerm: 1 })
    voter.receives('c', { kind: 'requestVote', term: 3, lastIndex: 2, lastTerm: 2 })
    const rule =
      'b was denied because of its log, so the server has not voted in term 3. Compare the logs before you set votedFor'
    expect(voter.replies, rule).toEqual(['yes to c in term 3'])
  })

  /** Returns a server with one entry whose save is still in progress. */
  const saving = () => {
    const append = { kind: 'append' as const, term: 1, prevIndex: 0, prevTerm: 0, commitIndex: 0 }
    return new OneServer({ term: 1 }).receives('b', { ...append, entries: [entryOf(1, 1)] })
  }

  test('a voter compares its whole log, including entries that are not yet on disk', () => {
    const voter = saving().receives('c', { kind: 'requestVote', term: 2, lastIndex: 0, lastTerm: 0 })
    const lost = 'the voter is about to acknowledge entry 1 to b, which may commit it. c lacks it and must not win'
    expect(voter.replies, `${lost}: compare with state.log, not with its durable part`).toEqual(['no to c in term 2'])
  })

  test('a candidate reports the end of its whole log, including entries that are not yet on disk', () => {
    const candidate = saving().timesOut()
    const request = candidate.messages.find(({ kind }) => kind === 'requestVote')
    const why = 'entry 1 is in state.log, and will be on disk by the time the request is sent'
    expect(request, why).toMatchObject({ lastIndex: 1, lastTerm: 1 })
  })

  test('a candidate with an outdated log is denied every time, in every term', () => {
    const voter = new OneServer({ term: 2, log: [1, 2] })
    for (const term of [3, 3, 4, 9]) {
      voter.receives('b', { kind: 'requestVote', term, lastIndex: 7, lastTerm: 1 })
      const rule = 'a higher current term does not make a log more up to date: b may lack committed entries'
      expect(voter.messages, rule).toMatchObject([{ kind: 'vote', granted: false }])
    }
  })
})

describe('Figure 7: seven servers as the leader of term 8 comes to power', () => {
  const logs: Readonly<Record<string, Terms>> = {
    top: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
    a: [1, 1, 1, 4, 4, 5, 5, 6, 6],
    b: [1, 1, 1, 4],
    c: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    d: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    e: [1, 1, 1, 4, 4, 4, 4],
    f: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  }
  const votersFor = (candidate: string) => {
    const voters = Object.keys(logs).filter((voter) => mayWin(logs[candidate] ?? [], logs[voter] ?? []))
    const lines = Object.entries(logs).map(([id, log]) => `  ${id.padEnd(3)} ${format(log)}`)
    showOnFailure(() => [`Input: the candidate is ${candidate}, and the logs have these terms:`, ...lines].join('\n'))
    return voters
  }

  test('the server at the top can get five of seven votes, but not those of c and d, which have later entries', () => {
    expect(votersFor('top'), "expected the servers whose logs are no more up to date than the candidate's").toEqual([
      'top',
      'a',
      'b',
      'e',
      'f',
    ])
  })

  test('f cannot win although its log is longer than the top one, and e gets two votes besides its own', () => {
    expect(votersFor('f'), 'term 3 is the lowest of all last terms').toEqual(['f'])
    expect(votersFor('e'), 'b has fewer entries of term 4, and f ends in term 3').toEqual(['b', 'e', 'f'])
  })
})

describe('Election restriction: properties of the comparison that the safety proof needs', () => {
  const log = fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 5 }).map((terms) => terms.sort((a, b) => a - b))

  test('of two logs, at least one is as up to date as the other, and both are only if they end in the same index and term', () =>
    checkProperty(fc.tuple(log, log), 200, async ([one, other], story) => {
      const [forward, back] = [mayWin(one, other), mayWin(other, one)]
      story.record(`${format(one)} is ${forward ? '' : 'not '}as up to date as ${format(other)}`)
      story.record(`${format(other)} is ${back ? '' : 'not '}as up to date as ${format(one)}`)
      const isAlike = one.length === other.length && one.at(-1) === other.at(-1)
      if (!forward && !back) expect.fail('neither server could ever vote for the other')
      if (forward && back !== isAlike) expect.fail('two logs with different ends are each as up to date as the other')
    }))

  test('the comparison is transitive', () =>
    checkProperty(fc.tuple(log, log, log), 300, async ([one, two, three], story) => {
      if (!mayWin(one, two) || !mayWin(two, three)) return
      story.record(`${format(one)} is as up to date as ${format(two)}, which is as up to date as ${format(three)}`)
      if (!mayWin(one, three)) expect.fail(`${format(one)} is not as up to date as ${format(three)}`)
    }))

  test('a log is at least as up to date as each of its prefixes', () =>
    checkProperty(fc.tuple(log, fc.nat(5)), 200, async ([whole, length], story) => {
      const part = whole.slice(0, length)
      story.record(`${format(whole)} has the prefix ${format(part)}`)
      if (!mayWin(whole, part)) expect.fail("a log that contains all of the voter's entries must be up to date")
    }))
})
