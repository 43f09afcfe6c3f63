import { describe, expect, test } from 'vitest'
import type { Message, Term } from '#raft/core/messages'
import { OneServer } from './fixtures/one-server.ts'

const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g']

function granted(term: Term): Message {
  return { kind: 'vote', term, granted: true }
}

function refused(term: Term): Message {
  return { kind: 'vote', term, granted: false }
}

function append(term: Term): Message {
  return { kind: 'append', term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 }
}

describe('Figure 2, Candidates 1: on conversion to candidate, start election', () => {
  test('a server whose election timeout expires becomes a candidate in the next term, and votes for itself', () => {
    const server = new OneServer({ term: 3, votedFor: 'b' }).timesOut()
    expect(server.roleAndTerm, 'startElection must increment the term, and make the server a candidate').toBe(
      'candidate in term 4',
    )
    expect(server.state.votedFor, 'a candidate must record its vote for itself in votedFor').toBe('a')
  })

  test('a candidate resets its election timer, in case there is no winner', () => {
    const server = new OneServer({ term: 3 }).timesOut()
    const rule =
      'draw a new deadline in startElection: the old one has passed, so the server would start elections endlessly'
    expect(server.waitMs, rule).toBeGreaterThanOrEqual(150)
  })

  test('a server becomes a candidate when its election timeout expires, and not before', () => {
    const server = new OneServer({ term: 3 })
    server.passes(server.waitMs - 1)
    expect(server.roleAndTerm, 'one millisecond remains').toBe('follower in term 3')
    expect(server.passes(1).roleAndTerm, 'the election timeout has expired').toBe('candidate in term 4')
  })

  test('a candidate sends one RequestVote to each other member', () => {
    const members = ['a', 'b', 'c', 'd', 'e']
    const server = new OneServer({ members, log: [1, 3], term: 3 }).timesOut()
    const requests = server.messages.filter(({ kind }) => kind === 'requestVote')
    const request = { kind: 'requestVote', term: 4, lastIndex: 2, lastTerm: 3 }
    const rule = 'every other member must get one request, with the new term and the index and term of the last entry'
    expect(
      [...requests].sort((x, y) => (x.to < y.to ? -1 : 1)),
      rule,
    ).toEqual(['b', 'c', 'd', 'e'].map((to) => ({ to, ...request })))
  })

  test('a candidate requests all other votes, regardless of its position in the member list', () => {
    for (const id of ['a', 'b', 'c']) {
      const server = new OneServer({ id, members: ['a', 'b', 'c'] }).timesOut()
      const requests = server.messages.filter(({ kind }) => kind === 'requestVote').map(({ to }) => to)
      const others = ['a', 'b', 'c'].filter((member) => member !== id)
      expect([...requests].sort(), `${id} must request votes from the other two of a, b and c`).toEqual(others)
    }
  })

  test('a candidate persists its own vote before it requests votes', () => {
    const server = new OneServer({ term: 3 }).timesOut()
    const rule = 'a candidate that crashes must not vote for another server in the same term: call markVote'
    expect(server.save, rule).toMatchObject({ term: 4, votedFor: 'a' })
    for (const { to, afterSave } of server.sends) {
      expect(afterSave, `the message to ${to} must wait for the save: use sendWhenSaved`).toBe(server.save?.save)
    }
  })

  test('a candidate sends its own vote to itself, and counts it on arrival', () => {
    const server = new OneServer({ term: 3, members: ['a', 'b'] }).timesOut()
    expect(
      server.messages,
      'a candidate must send its own vote to itself, as a granted vote in the new term',
    ).toContainEqual({
      to: 'a',
      ...granted(4),
    })
    server.receives('b', granted(4))
    const early =
      "the candidate's own vote is not on disk yet, and b is one of two. Do not count the own vote in startElection"
    expect(server.roleAndTerm, early).toBe('candidate in term 4')
    expect(
      server.settles().roleAndTerm,
      'a candidate must become leader as soon as its votes, including its own, reach the quorum',
    ).toBe('leader in term 4')
  })

  test('the server of a single-node cluster becomes leader as soon as its own vote is on disk', () => {
    const server = new OneServer({ members: ['a'] }).timesOut()
    expect(server.roleAndTerm, 'the vote is not on disk yet').toBe('candidate in term 1')
    expect(
      server.settles().roleAndTerm,
      'a candidate must become leader as soon as its votes, including its own, reach the quorum',
    ).toBe('leader in term 1')
  })
})

describe('Figure 2, Candidates 2: votes of a majority', () => {
  test.each([
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [6, 4],
    [7, 4],
  ])('in a cluster of %d, a candidate needs %d votes, including its own', (size, quorum) => {
    const server = new OneServer({ members: names.slice(0, size) }).startsElection()
    for (let votes = 2; votes <= quorum; votes++) {
      const enough = `${votes - 1} of ${size} votes are not a majority: another candidate could get as many`
      expect(server.roleAndTerm, enough).toBe('candidate in term 1')
      server.receives(names[votes - 1] ?? '', granted(1))
    }
    expect(
      server.roleAndTerm,
      `a candidate must become leader as soon as its votes reach the quorum (${quorum} of ${size} votes are a majority)`,
    ).toBe('leader in term 1')
  })

  test('a vote counts once, however often it arrives', () => {
    const server = new OneServer({ members: names.slice(0, 5) }).startsElection()
    for (let times = 0; times < 3; times++) server.receives('b', granted(1))
    const rule = 'the network may duplicate a message. Two of five servers have voted: count servers, not messages'
    expect(server.roleAndTerm, rule).toBe('candidate in term 1')
  })

  test('a candidate counts its own vote once, even if it started two elections before the first save completed', () => {
    const server = new OneServer({}).timesOut().timesOut().settles()
    expect(server.roleAndTerm, 'a vote may count only if its term is the candidate’s current term').toBe(
      'candidate in term 2',
    )
  })

  test('a denial does not count as a vote', () => {
    const server = new OneServer({}).startsElection()
    for (const from of ['b', 'c']) server.receives(from, refused(1))
    expect(server.roleAndTerm, 'a reply may count as a vote only if `granted` is true').toBe('candidate in term 1')
  })

  test('a denial does not revoke an earlier vote', () => {
    const server = new OneServer({ members: names.slice(0, 5) }).startsElection()
    server.receives('b', granted(1)).receives('b', refused(1)).receives('c', granted(1))
    const rule = "b's vote is valid for the whole term, so a, b and c make three of five"
    expect(server.roleAndTerm, rule).toBe('leader in term 1')
  })

  test('counting a vote does not reset the election timer', () => {
    const server = new OneServer({ members: names.slice(0, 5) }).startsElection().passes(100)
    const dueMs = server.node.wakeAtMs
    server.receives('b', granted(1))
    const rule = 'two of five votes elect no leader, and onVote must keep the deadline from startElection'
    expect(server.node.wakeAtMs, rule).toBe(dueMs)
  })

  test('counting a vote causes no save', () => {
    const server = new OneServer({ members: names.slice(0, 5) }).startsElection().receives('b', granted(1))
    const rule = "counting a vote must cause no save, because this server's own term and vote are unchanged"
    expect(server.save, rule).toBeUndefined()
  })

  test('a vote from an earlier term does not count in the current term', () => {
    const server = new OneServer({ term: 3 }).startsElection().startsElection()
    for (const from of ['b', 'c']) server.receives(from, granted(4))
    expect(server.roleAndTerm, 'a vote may count only if its term is the candidate’s current term').toBe(
      'candidate in term 5',
    )
  })

  test('votes from two terms do not add up', () => {
    const server = new OneServer({ members: names.slice(0, 5) })
      .startsElection()
      .receives('b', granted(1))
      .startsElection()
    server.receives('c', granted(2))
    expect(
      server.roleAndTerm,
      'the candidate has two of five votes in term 2: each election starts with an empty set of votes',
    ).toBe('candidate in term 2')
    expect(server.receives('d', granted(2)).roleAndTerm, 'the candidate now has three of five votes').toBe(
      'leader in term 2',
    )
  })

  test('a vote from a non-member does not count', () => {
    const server = new OneServer({}).startsElection().receives('z', granted(1))
    expect(server.roleAndTerm, 'z is not a member').toBe('candidate in term 1')
  })

  test('votes do not elect a server that is no longer a candidate', () => {
    const server = new OneServer({}).startsElection().receives('c', append(1)).receives('b', granted(1))
    expect(server.roleAndTerm, 'a server that is no longer a candidate must ignore votes').toBe('follower in term 1')
  })

  test('a leader ignores a late vote', () => {
    const server = new OneServer({}).winsElection()
    const before = server.logTerms
    server.receives('c', granted(1))
    expect(server.roleAndTerm, 'a server that is no longer a candidate must ignore votes').toBe('leader in term 1')
    expect(server.logTerms, 'a server that is no longer a candidate must ignore votes').toEqual(before)
    expect(server.effects, 'a server that is no longer a candidate must ignore votes').toEqual([])
  })

  test('a new leader sends an append to all followers immediately, to prevent another election', () => {
    const server = new OneServer({ members: names.slice(0, 5) }).winsElection()
    const recipients = server.messages.filter(({ kind }) => kind === 'append').map(({ to }) => to)
    expect([...recipients].sort(), 'each follower must get an append').toEqual(['b', 'c', 'd', 'e'])
  })
})

describe('Figure 2, Candidates 3 and 4: how a candidate can fail to win', () => {
  test('a candidate becomes a follower when it receives an append from the leader of its term', () => {
    const server = new OneServer({ term: 3 }).startsElection().receives('b', append(4))
    expect(server.roleAndTerm, 'b has won term 4').toBe('follower in term 4')
    expect(server.leader, 'b is the leader').toBe('b')
  })

  test('a candidate stays a candidate when it receives an append from an earlier term', () => {
    const server = new OneServer({ term: 3 }).startsElection().receives('b', append(3))
    expect(server.roleAndTerm, 'b was the leader of term 3, which has ended').toBe('candidate in term 4')
  })

  test('a candidate that is not elected retries in the next term', () => {
    const server = new OneServer({ term: 3 }).startsElection()
    expect(server.timesOut().roleAndTerm, 'term 4 had no winner').toBe('candidate in term 5')
    const terms = server.messages.filter(({ kind }) => kind === 'requestVote').map(({ term }) => term)
    expect(terms, 'the candidate must request votes for term 5, in which no server has voted yet').toEqual([5, 5])
  })

  test('a candidate whose requests are denied keeps waiting until its election timeout expires', () => {
    const server = new OneServer({ term: 3 }).startsElection()
    const dueMs = server.node.wakeAtMs
    for (const from of ['b', 'c']) server.receives(from, refused(4))
    expect(server.roleAndTerm, 'a denial does not end the election, because another vote may still arrive').toBe(
      'candidate in term 4',
    )
    expect(server.node.wakeAtMs, 'a denial must not reset the election timer').toBe(dueMs)
  })
})
