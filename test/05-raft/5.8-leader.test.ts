import { describe, expect, test } from 'vitest'
import { OneServer, type OneServerOptions } from './fixtures/one-server.ts'

/** Returns server a as the leader of term 1, with its no-op on all disks. */
function leader(options: OneServerOptions = {}): OneServer {
  const a = new OneServer({ isStable: true, ...options })
  a.timesOut().settles()
  const others = a.state.members.filter((id) => id !== 'a')
  for (const id of others) a.receives(id, { kind: 'preVote', term: 0, granted: true })
  a.settles()
  for (const id of others) a.receives(id, { kind: 'vote', term: 1, granted: true })
  a.settles()
  for (const id of others) a.receives(id, { kind: 'appended', term: 1, matchIndex: 1 })
  expect(
    a.roleAndTerm,
    'PreVote must leave the term unchanged, and a majority of granted pre-votes for that term must start exactly one election',
  ).toBe('leader in term 1')
  return a
}

/** Advances time one heartbeat at a time. The given followers reply to each heartbeat. */
function beats(a: OneServer, durationMs: number, answering: readonly string[]): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 50) {
    a.passes(50)
    for (const id of answering) a.receives(id, { kind: 'appended', term: 1, matchIndex: 1 })
  }
}

describe('a leader', () => {
  test('stays in office as long as a majority responds', () => {
    const a = leader({ members: ['a', 'b', 'c', 'd', 'e'] })
    beats(a, 2_000, ['b', 'c'])
    expect(
      a.roleAndTerm,
      'a leader must stay in office while a majority has responded recently, and it always counts itself as responding',
    ).toBe('leader in term 1')
  })

  test('steps down when no majority has responded for the maximum election timeout', () => {
    const a = leader({ members: ['a', 'b', 'c', 'd', 'e'] })
    beats(a, 300, ['b'])
    expect(
      a.roleAndTerm,
      'a response must count as recent for up to and including electionTimeoutMsMax, 300 ms here',
    ).toBe('leader in term 1')
    a.passes(50)
    expect(
      a.roleAndTerm,
      'hearsMajority must be false once no majority has responded within electionTimeoutMsMax (only b has replied for 350 ms)',
    ).toBe('follower in term 1')
    expect(a.leader, 'a leader that steps down knows no leader').toBeUndefined()
    expect(a.messages, 'further heartbeats would keep followers from electing a new leader').toEqual([])
  })

  test('counts any message from its term as a response', () => {
    const a = leader()
    for (let n = 0; n < 20; n++) {
      a.passes(50).receives('b', { kind: 'refused', term: 1, prevIndex: 1, conflictIndex: 1 })
    }
    expect(a.roleAndTerm, 'a rejection also shows that b is reachable').toBe('leader in term 1')
  })

  test('is not deposed by a vote request while a majority responds', () => {
    const a = leader().receives('c', { kind: 'requestVote', term: 8, lastIndex: 9, lastTerm: 7 })
    expect(
      a.roleAndTerm,
      'isLoyal must be true for the leader itself, so that it denies the vote and ignores the request’s term',
    ).toBe('leader in term 1')
    expect(
      a.replies,
      'isLoyal must be true for the leader itself, so that it denies the vote and ignores the request’s term',
    ).toEqual(['no to c in term 1'])
  })

  test('is deposed by a rejected append with a higher term, because that server could otherwise never rejoin', () => {
    const a = leader().receives('c', { kind: 'refused', term: 8, prevIndex: 1, conflictIndex: 1 })
    expect(a.roleAndTerm, 'c has rejected an append in term 8').toBe('follower in term 8')
  })
})

describe('a leader that transfers its leadership', () => {
  const handOver = { kind: 'handOver', to: 'b' } as const

  test('sends TimeoutNow to a target that has the whole log', () => {
    expect(
      leader().step(handOver).messages,
      'the leader must send TimeoutNow once the target’s known match index equals its own last index',
    ).toEqual([{ to: 'b', kind: 'timeoutNow', term: 1 }])
  })

  test('records the transfer, because TimeoutNow may arrive at any time in this term', () => {
    const a = leader().proposes('x').settles().step(handOver)
    const transferTerm = () => a.state.handedOverIn
    expect(
      transferTerm(),
      'until the target has the whole log, the leader must neither send TimeoutNow nor set handedOverIn',
    ).toBe(0)
    a.receives('b', { kind: 'appended', term: 1, matchIndex: 2 })
    const rule =
      'b may now be elected, so this leader must not serve reads from a lease: record the term in handedOverIn'
    expect(transferTerm(), rule).toBe(1)
  })

  test('waits until the target has the whole log, so that it can win without losing entries', () => {
    const a = leader().proposes('x', 'y').settles()
    expect(
      a.step(handOver).messages,
      'until the target has the whole log, the leader must neither send TimeoutNow nor set handedOverIn',
    ).toEqual([])
    a.receives('b', { kind: 'appended', term: 1, matchIndex: 2 })
    expect(
      a.replies,
      'until the target has the whole log, the leader must neither send TimeoutNow nor set handedOverIn',
    ).not.toContain('timeoutNow to b in term 1')
    a.receives('b', { kind: 'appended', term: 1, matchIndex: 3 })
    expect(
      a.replies,
      'the leader must send TimeoutNow once the target’s known match index equals its own last index',
    ).toContain('timeoutNow to b in term 1')
  })

  test('does not send TimeoutNow to a target that lacks compacted entries', () => {
    const a = leader().proposes('x').settles()
    a.receives('c', { kind: 'appended', term: 1, matchIndex: 2 })
    a.step({ kind: 'compact', index: 2 }).settles()
    const rule =
      'the target needs the whole log. Both entries are in a snapshot, and c has them but b lacks one: use knownMatchIndex'
    expect(a.step(handOver).messages, rule).toEqual([])
    expect(a.step({ kind: 'handOver', to: 'c' }).messages, rule).toEqual([{ to: 'c', kind: 'timeoutNow', term: 1 }])
  })

  test('repeats TimeoutNow with each heartbeat, because it may be lost', () => {
    const a = leader().step(handOver).timesOut()
    expect(
      a.replies,
      'TimeoutNow may be lost, so it must be sent again on every call, even if handedOverIn is already set',
    ).toContain('timeoutNow to b in term 1')
  })

  test('declines commands during the transfer, and names its successor', () => {
    const a = leader().step(handOver).proposes('x')
    expect(a.effects, 'b would lack any new entry').toEqual([{ kind: 'declined', leader: 'b' }])
  })

  test('accepts commands again if the transfer has not completed after the maximum election timeout', () => {
    const a = leader().step(handOver)
    beats(a, 300, ['b', 'c'])
    expect(a.proposes('x').effects, 'b has not taken over within 300 ms').toContainEqual({
      kind: 'accepted',
      index: 2,
      count: 1,
      term: 1,
    })
  })

  test('chooses the responsive follower with the most complete log', () => {
    const a = leader({ members: ['a', 'b', 'c', 'd', 'e'] })
    beats(a, 200, ['b', 'c'])
    a.proposes('x').settles()
    a.receives('c', { kind: 'appended', term: 1, matchIndex: 2 })
    expect(
      a.step({ kind: 'handOver', to: undefined }).messages,
      'b and c are responding, and only c has entry 2',
    ).toEqual([{ to: 'c', kind: 'timeoutNow', term: 1 }])
  })
})
