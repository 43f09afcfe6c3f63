import { describe, expect, test } from 'vitest'
import { OneServer, type OneServerOptions } from './fixtures/one-server.ts'

const REQUEST = { kind: 'requestPreVote', term: 3, lastIndex: 2, lastTerm: 2 } as const

/** Returns server a of a cluster of three, in term 3, with the log 1 2. */
function server(options: OneServerOptions = {}): OneServer {
  return new OneServer({ isStable: true, term: 3, log: [1, 2], ...options })
}

/** Returns a server that has received a heartbeat from the leader b a moment ago. */
function following(): OneServer {
  const a = server().passes(149)
  return a.receives('b', { kind: 'append', term: 3, prevIndex: 2, prevTerm: 2, entries: [], commitIndex: 0 }).settles()
}

describe('a server whose election timeout expires', () => {
  test('requests pre-votes from all other members, without starting a term', () => {
    const a = server().timesOut()
    const requests = a.messages.filter(({ to }) => to !== 'a')
    expect(
      requests,
      'every other member must get a request with the current term, not the next, and the index and term of the last entry',
    ).toEqual([
      { to: 'b', ...REQUEST },
      { to: 'c', ...REQUEST },
    ])
    expect(a.roleAndTerm, 'the server must stay a follower in the same term').toBe('follower in term 3')
    expect(a.save, 'PreVote must save nothing, because it changes neither the term nor the vote').toBeUndefined()
  })

  test('starts an election as soon as a majority has granted its pre-vote', () => {
    const a = server().timesOut().settles()
    expect(a.roleAndTerm, 'an election may start only once a majority has granted its pre-vote').toBe(
      'follower in term 3',
    )
    a.receives('b', { kind: 'preVote', term: 3, granted: true })
    expect(
      a.roleAndTerm,
      'an election must start once a majority has granted its pre-vote, including the one that the server sends to itself',
    ).toBe('candidate in term 4')
  })

  test('as a candidate starts another election, again only after PreVote', () => {
    const a = server().timesOut().settles()
    a.receives('b', { kind: 'preVote', term: 3, granted: true }).settles()
    a.timesOut().settles()
    expect(
      a.state.term,
      'a candidate that times out must stay in its term until it has a new majority of pre-votes',
    ).toBe(4)
    a.receives('c', { kind: 'preVote', term: 4, granted: true })
    expect(
      a.roleAndTerm,
      'an election must start once a majority has granted its pre-vote, even if the server was a candidate when it timed out',
    ).toBe('candidate in term 5')
  })

  test('starts an election immediately in a single-node cluster', () => {
    const a = server({ members: ['a'] })
      .timesOut()
      .settles()
    expect(
      a.roleAndTerm,
      'an election must start once a majority has granted its pre-vote, including the one that the server sends to itself',
    ).toBe('leader in term 4')
  })

  test('does not count denials, replies from other terms, or duplicates', () => {
    const a = server({ members: ['a', 'b', 'c', 'd', 'e'] })
      .timesOut()
      .settles()
    a.receives('b', { kind: 'preVote', term: 3, granted: true })
    a.receives('b', { kind: 'preVote', term: 3, granted: true })
    a.receives('c', { kind: 'preVote', term: 3, granted: false })
    a.receives('d', { kind: 'preVote', term: 2, granted: true })
    expect(
      a.roleAndTerm,
      'a pre-vote may count only if it is granted and from the current term, and only once for each server',
    ).toBe('follower in term 3')
    a.receives('e', { kind: 'preVote', term: 3, granted: true })
    expect(
      a.roleAndTerm,
      'an election must start once a majority has granted its pre-vote, including the one that the server sends to itself',
    ).toBe('candidate in term 4')
  })

  test('discards the old pre-votes when it retries', () => {
    const a = server({ members: ['a', 'b', 'c', 'd', 'e'] })
      .timesOut()
      .settles()
    a.receives('b', { kind: 'preVote', term: 3, granted: true })
    a.timesOut().settles()
    a.receives('c', { kind: 'preVote', term: 3, granted: true })
    expect(a.roleAndTerm, 'each PreVote attempt must start with an empty set of pre-votes').toBe('follower in term 3')
  })

  test('forgets its leader, so that clients are not redirected to a server that may be down', () => {
    const a = following()
    expect(a.leader, 'b has sent a heartbeat in term 3').toBe('b')
    a.timesOut()
    expect(a.leader, 'a server that starts PreVote must forget its leader').toBeUndefined()
  })

  test('starts no election if the leader contacts it in the meantime', () => {
    const a = following().timesOut().settles()
    a.receives('b', { kind: 'append', term: 3, prevIndex: 2, prevTerm: 2, entries: [], commitIndex: 0 })
    a.receives('c', { kind: 'preVote', term: 3, granted: true })
    expect(a.roleAndTerm, 'a pre-vote may count only while the server is a follower that knows no leader').toBe(
      'follower in term 3',
    )
    expect(a.leader, 'b has sent a heartbeat in term 3').toBe('b')
  })

  test('adopts a higher term from a denial, and uses it in the next request', () => {
    const a = server().timesOut().settles()
    a.receives('b', { kind: 'preVote', term: 7, granted: false }).timesOut()
    expect(
      a.messages.filter(({ to }) => to === 'b'),
      'a server that keeps its old term would be denied forever',
    ).toEqual([{ to: 'b', ...REQUEST, term: 7 }])
  })
})

describe('a server that receives a pre-vote request', () => {
  test.each([
    ['grants it for an identical log', REQUEST, true],
    ['grants it for a longer log', { ...REQUEST, lastIndex: 5 }, true],
    ['denies it for a shorter log', { ...REQUEST, lastIndex: 1 }, false],
    ['denies it for a log that ends in an earlier term', { ...REQUEST, lastIndex: 9, lastTerm: 1 }, false],
    ['denies it for an earlier term, and reports its own term', { ...REQUEST, term: 1 }, false],
  ] as const)('%s', (_, ask, granted) => {
    const a = server().passes(150)
    expect(
      a.receives('b', ask).messages,
      'every request must get a reply with the receiver’s own term, granted only if the request is from that term and its log is up to date',
    ).toEqual([{ to: 'b', kind: 'preVote', term: 3, granted }])
  })

  test('takes its snapshot into account, as for a real vote', () => {
    const a = server({ snapshot: [2, 2], log: [] }).passes(150)
    const answer = (lastIndex: number, lastTerm: number) =>
      a.receives('b', { ...REQUEST, lastIndex, lastTerm }).messages[0]
    const rule = 'entries 1 and 2 are in the snapshot, so the log is empty. A candidate that lacks either must not win'
    expect(answer(1, 1), rule).toMatchObject({ granted: false })
    expect(answer(2, 2), rule).toMatchObject({ granted: true })
  })

  test('may grant several pre-votes, and keeps its vote and its election deadline', () => {
    const a = server().passes(150)
    const { waitMs } = a
    a.receives('b', REQUEST)
    expect(a.receives('c', REQUEST).messages, 'a pre-vote is not binding, so c must get one too').toEqual([
      { to: 'c', kind: 'preVote', term: 3, granted: true },
    ])
    expect(a.state.votedFor, 'granting a pre-vote must not change votedFor').toBeUndefined()
    expect(
      a.waitMs,
      'granting a pre-vote must not reset the election timer, because the sender may never start an election',
    ).toBe(waitMs)
  })
})

describe('a server with an active leader (leader stickiness)', () => {
  test.each([
    ['a pre-vote request', { ...REQUEST, term: 9 }, 'preVote'],
    ['a vote request', { ...REQUEST, kind: 'requestVote', term: 9 }, 'vote'],
  ] as const)('denies %s, and does not adopt its higher term', (_, message, kind) => {
    const a = following().passes(140)
    expect(
      a.receives('c', message).messages,
      'isLoyal must be true before `loyalUntilMs`, whether or not a leader is known, so that the request is denied',
    ).toEqual([{ to: 'c', kind, term: 3, granted: false }])
    expect([a.roleAndTerm, a.leader], 'b must remain the leader').toEqual(['follower in term 3', 'b'])
  })

  test('may vote again once the minimum election timeout has passed', () => {
    const a = following()
    a.nowMs += 150
    expect(
      a.receives('c', { ...REQUEST, kind: 'requestVote', term: 9 }).replies,
      'a follower’s isLoyal must be false from `loyalUntilMs` on',
    ).toEqual(['yes to c in term 9'])
  })

  test('also denies requests right after a restart, because it may have had a leader before', () => {
    const a = server().passes(100)
    expect(a.receives('c', REQUEST).replies, 'the server started 100 ms ago').toEqual(['preVote to c in term 3'])
    expect(
      a.messages[0],
      'isLoyal must be true before `loyalUntilMs`, whether or not a leader is known, so that the request is denied',
    ).toMatchObject({ granted: false })
  })
})
