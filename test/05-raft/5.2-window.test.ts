import { describe, expect, test } from 'vitest'
import { describeSentTo } from './fixtures/append-messages.ts'
import { OneServer } from './fixtures/one-server.ts'

const inFlightMax = 3
const entriesMax = 2

/** Returns the leader of term 1. Its only entry is the no-op, which b has acknowledged. c never replies. */
function leader(): OneServer {
  const server = new OneServer({ entriesMax, inFlightMax }).winsElection().settles()
  return server.receives('b', { kind: 'appended', term: 1, matchIndex: 1 })
}

/** Formats the last step's appends to b: `3-4, after 4` is one append with entries 3 and 4, and an empty one. */
function appendsToB(server: OneServer): string {
  const appends = server.messages.flatMap((message) => {
    if (message.to !== 'b' || message.kind !== 'append') return []
    const { prevIndex, entries } = message
    return entries.length === 0 ? [`after ${prevIndex}`] : [`${prevIndex + 1}-${prevIndex + entries.length}`]
  })
  return appends.join(', ') || 'nothing'
}

function acknowledges(server: OneServer, matchIndex: number): string {
  return appendsToB(server.receives('b', { kind: 'appended', term: 1, matchIndex }))
}

function rejects(server: OneServer, prevIndex: number, logEnd: number): string {
  return appendsToB(server.receives('b', { kind: 'refused', term: 1, prevIndex, conflictIndex: logEnd + 1 }))
}

const twelve = Array.from({ length: 12 }, (_, n) => `command ${n}`)

describe('a streaming leader sends appends without waiting for replies', () => {
  test('each proposal is sent immediately', () => {
    const server = leader()
    const sent = ['x', 'y', 'z'].map((command) => appendsToB(server.proposes(command)))
    expect(
      sent,
      'a streaming leader must send each new entry at once, and advance nextIndex past it without waiting for a reply',
    ).toEqual(['2-2', '3-3', '4-4'])
  })

  test('many entries are sent in consecutive appends of entriesMax entries', () => {
    const rule = `a streaming leader must send consecutive appends of entriesMax (${entriesMax}) entries until exactly inFlightMax (${inFlightMax}) are in flight`
    expect(appendsToB(leader().proposes(...twelve)), rule).toBe('2-3, 4-5, 6-7')
  })

  test('entries proposed during probing are sent after the acknowledgement', () => {
    const server = new OneServer({ entriesMax, inFlightMax }).winsElection().proposes('x', 'y', 'z')
    expect(
      acknowledges(server, 1),
      'an acknowledgement must end the probing, and the leader must then send the entries that follow the matchIndex in the reply',
    ).toBe('2-3, 4-4')
  })

  test('each append identifies the entry before its first', () => {
    const server = leader().proposes('x').proposes('y')
    const rule = 'the follower must be able to detect a gap'
    expect(describeSentTo('b', server), rule).toBe('append an entry of term 1 after 2 of term 1, committed 1')
  })
})

describe('at most inFlightMax appends are in flight', () => {
  test('nothing is sent while the window is full', () => {
    const server = leader().proposes(...twelve)
    const rule = `${inFlightMax} appends are unacknowledged, and more would pile up in a stalled network`
    expect(appendsToB(server.proposes('one more')), rule).toBe('nothing')
  })

  test('each acknowledgement makes room for one append', () => {
    const server = leader().proposes(...twelve)
    expect(
      acknowledges(server, 3),
      'an acknowledgement must remove every append whose last index is at most matchIndex from inFlight, and the leader must then fill the window with entries that it has not sent yet: while streaming, nextIndex must not move back',
    ).toBe('8-9')
    expect(
      acknowledges(server, 5),
      'an acknowledgement must remove every append whose last index is at most matchIndex from inFlight, and the leader must then fill the window with entries that it has not sent yet: while streaming, nextIndex must not move back',
    ).toBe('10-11')
  })

  test('acknowledging an append also acknowledges all earlier ones', () => {
    const server = leader().proposes(...twelve)
    expect(
      acknowledges(server, 5),
      'an acknowledgement must remove every append whose last index is at most matchIndex from inFlight, and the leader must then fill the window with entries that it has not sent yet: while streaming, nextIndex must not move back',
    ).toBe('8-9, 10-11')
  })

  test('a partly acknowledged append stays in the window', () => {
    const server = leader().proposes(...twelve)
    const rule = 'append 2-3 is acknowledged, 4-5 only partly, and 6-7 not at all, so there is room for one'
    expect(acknowledges(server, 4), rule).toBe('8-9')
  })

  test('a duplicate acknowledgement makes room only once', () => {
    const server = leader().proposes(...twelve)
    acknowledges(server, 3)
    expect(
      acknowledges(server, 3),
      'an acknowledgement must free only the appends whose last index it covers, so a duplicate frees none',
    ).toBe('nothing')
    expect(
      acknowledges(server, 1),
      'an acknowledgement must free only the appends whose last index it covers, so a duplicate frees none',
    ).toBe('nothing')
  })

  test('a heartbeat is sent even if the window is full, and follows the last entry sent', () => {
    const server = leader()
      .proposes(...twelve)
      .timesOut()
    expect(appendsToB(server), 'a heartbeat has no entries, so it needs no room').toBe('after 7')
  })
})

describe('when a message was lost', () => {
  test('the rejection of a later append returns the leader to probing', () => {
    const server = leader().proposes(...twelve)
    expect(
      rejects(server, 3, 1),
      'while streaming, any rejection above matchIndex must return the leader to probing, and send a probe',
    ).toBe('2-3')
    expect(
      rejects(server, 5, 1),
      'while probing, the leader must ignore a rejection unless its prevIndex is nextIndex - 1',
    ).toBe('nothing')
    expect(
      appendsToB(server.proposes('one more')),
      'after a rejection the leader must probe, with only one append in flight',
    ).toBe('nothing')
  })

  test('the rejection of a heartbeat reveals that the last append was lost', () => {
    const server = leader().proposes('x').timesOut()
    expect(
      rejects(server, 2, 1),
      'while streaming, any rejection above matchIndex must return the leader to probing, and send a probe',
    ).toBe('2-2')
  })

  test('the whole window is free again after probing', () => {
    const server = leader().proposes(...twelve)
    rejects(server, 7, 1)
    const rule = 'the earlier appends were lost or will be rejected, so they no longer count as in flight'
    expect(acknowledges(server, 3), rule).toBe('4-5, 6-7, 8-9')
  })

  test('the acknowledgement of a heartbeat makes up for lost acknowledgements', () => {
    const server = leader()
      .proposes(...twelve)
      .timesOut()
    const rule = 'all three appends arrived before the heartbeat, but their replies were lost'
    expect(acknowledges(server, 7), rule).toBe('8-9, 10-11, 12-13')
  })
})
