import { describe, expect, test } from 'vitest'
import type { Effect } from '#raft/core/effects'
import { formatSave, startedServer, write } from './fixtures/log-changes.ts'
import { entryOf, OneServer } from './fixtures/one-server.ts'

const heartbeat = { kind: 'append', term: 2, prevIndex: 3, prevTerm: 2, entries: [], commitIndex: 0 } as const
const fourth = { ...heartbeat, entries: [entryOf(2, 4)] }
const request = { kind: 'requestVote', term: 5, lastIndex: 3, lastTerm: 2 } as const

describe('a message waits for the save that makes it true', () => {
  test('a vote is sent once the term and the vote are on disk, in one save', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.receives('b', request)
    expect(
      savesIn(a.effects),
      'take must return one save, numbered from 1, with both the current term and the vote, and no entries if the log is unchanged',
    ).toEqual(['save 1: term 5, vote for b, log unchanged'])
    const rule =
      'while there are unsaved changes, afterSave must be the number of the next save, which will contain them'
    expect(sendsOf(a), rule).toEqual(['vote to b after save 1'])
  })

  test('a candidate requests votes once its own vote is on disk', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.timesOut()
    expect(a.save, 'the save must have the new term and the vote for itself').toMatchObject({
      save: 1,
      term: 3,
      votedFor: 'a',
    })
    const rule = 'a candidate that forgets its own vote may vote for another server in this term'
    const expected = ['requestVote to b after save 1', 'requestVote to c after save 1', 'vote to a after save 1']
    expect(sendsOf(a), rule).toEqual(expected)
  })

  test('a denial contains the term, so it waits until the term is on disk', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.receives('b', { ...request, lastIndex: 1, lastTerm: 1 })
    expect(a.save, 'the server has entered term 5 without voting').toMatchObject({ term: 5 })
    expect(a.save?.votedFor, 'neither a vote from an earlier term nor a denied vote may be saved').toBeUndefined()
    expect(sendsOf(a), 'a message must wait for the save that will contain the changes of its step').toEqual([
      'vote to b after save 1',
    ])
  })

  test('entries are acknowledged once they are on disk, in one save with the new term', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.receives('b', { ...fourth, term: 6, entries: [entryOf(6, 4), entryOf(6, 5)] })
    const rule =
      'every save must have the current term and vote, along with the entries from the first changed index on, where the first entry has index 1'
    expect(savesIn(a.effects), rule).toEqual([
      'save 1: term 6, vote for no server, from 4 on: 4 of term 6, 5 of term 6',
    ])
    expect(sendsOf(a), 'a message must wait for the save that will contain the changes of its step').toEqual([
      'appended to b after save 1',
    ])
  })

  test('entries that are already being saved are acknowledged after that save', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.receives('b', fourth)
    const rule =
      'with no new changes, afterSave must be the number of the last requested save, which may still be in flight'
    a.receives('b', fourth)
    expect(sendsOf(a), `the append is a duplicate; ${rule}`).toEqual(['appended to b after save 1'])
    a.receives('b', { ...heartbeat, prevIndex: 4 })
    expect(sendsOf(a), `a heartbeat followed; ${rule}`).toEqual(['appended to b after save 1'])
  })

  test('a vote that is granted twice waits for the same save', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.receives('b', request).receives('b', request)
    expect(
      sendsOf(a),
      'with no new changes, afterSave must be the number of the last requested save, which may still be in flight',
    ).toEqual(['vote to b after save 1'])
  })
})

describe('a save', () => {
  test('is requested only when something has changed', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    const rule = 'take must return undefined if the term, the vote and the log are unchanged'
    a.receives('b', heartbeat)
    expect(a.save, `a heartbeat; ${rule}`).toBeUndefined()
    a.receives('b', { ...heartbeat, prevIndex: 0, prevTerm: 0, entries: [entryOf(1, 1)] })
    expect(a.save, `an append of known entries; ${rule}`).toBeUndefined()
    a.proposes('x = 1')
    expect(a.save, `a declined proposal; ${rule}`).toBeUndefined()
    a.receives('c', { ...request, term: 1 })
    expect(a.save, `a request from an earlier term; ${rule}`).toBeUndefined()
  })

  test('contains the changes since the previous save, and has the next number', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    const requested: string[] = []
    const fifth = { ...heartbeat, prevIndex: 4, entries: [entryOf(2, 5)] }
    for (const message of [fourth, fifth, { ...request, lastIndex: 5 }] as const) {
      requested.push(...savesIn(a.receives('b', message).effects))
    }
    const rule = 'each save must have the next number, and only the entries that changed since the previous take'
    expect(requested, rule).toEqual([
      'save 1: term 2, vote for no server, from 4 on: 4 of term 2',
      'save 2: term 2, vote for no server, from 5 on: 5 of term 2',
      'save 3: term 5, vote for b, log unchanged',
    ])
  })

  test('contains the log from the lowest changed index, however often the log changed', () => {
    const { state, unsaved } = startedServer([1, 1, 1, 1])
    write(state, unsaved, 4, [2])
    write(state, unsaved, 2, [3, 3])
    write(state, unsaved, 4, [3])
    const rule = 'a save must start at the lowest index that markLog got since the previous take (it got 4, 2 and 4)'
    expect([formatSave(unsaved.take())], rule).toEqual([
      'save 1: term 1, vote for no server, from 2 on: 2 of term 3, 3 of term 3, 4 of term 3',
    ])
    expect(
      unsaved.take(),
      'take must forget the changes that it returns, so that the next call returns undefined',
    ).toBeUndefined()
  })
})

describe('a leader', () => {
  test('sends entries before they are on its own disk', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.winsElection()
    for (const from of ['b', 'c']) a.receives(from, { kind: 'appended', term: 3, matchIndex: 4 })
    a.proposes('x = 1')
    expect(a.save, 'the leader must save the entry').toMatchObject({ from: 5 })
    const rule =
      "an append promises nothing about its sender's disk, so the leader writes in parallel with its followers"
    expect(sendsOf(a), rule).toEqual(['append to b after save 0', 'append to c after save 0'])
  })

  test('counts itself only for entries on its own disk', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.winsElection()
    a.receives('b', { kind: 'appended', term: 3, matchIndex: 4 })
    expect(
      a.state.commitIndex,
      'durableIndex may advance only when a save completes, and not when it is requested',
    ).toBe(0)
    a.proposes('x = 1')
    a.saves()
    expect(
      a.state.commitIndex,
      'a completed save must advance durableIndex to the last index that take recorded for it in state.pending',
    ).toBe(4)
    expect(
      a.state.durableIndex,
      'a completed save must advance durableIndex only to its own lastIndex in state.pending, because the log may have grown since',
    ).toBe(4)
  })

  test('commits with two followers an entry that is not yet on its own disk', () => {
    const a = new OneServer({ log: [1, 1, 2] })
    a.winsElection()
    for (const from of ['b', 'c']) a.receives(from, { kind: 'appended', term: 3, matchIndex: 4 })
    expect(
      a.state.durableIndex,
      'durableIndex may advance only when a save completes, and not when it is requested',
    ).toBe(3)
    expect(a.state.commitIndex, "b and c are a majority of three, so the leader's disk may finish last").toBe(4)
  })
})

/** Formats the saves among these effects. */
function savesIn(effects: readonly Effect[]): readonly string[] {
  return effects.filter((effect) => effect.kind === 'save').map(formatSave)
}

/** Formats the messages of the last step, such as `vote to b after save 1`. */
function sendsOf({ sends }: OneServer): readonly string[] {
  return sends.map(({ to, message, afterSave }) => `${message.kind} to ${to} after save ${afterSave}`)
}
