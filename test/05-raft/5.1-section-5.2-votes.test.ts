import { describe, expect, test } from 'vitest'
import type { Message, Term } from '#raft/core/messages'
import { OneServer, type OneServerOptions } from './fixtures/one-server.ts'

function requestVote(term: Term, lastIndex = 0, lastTerm = 0): Message {
  return { kind: 'requestVote', term, lastIndex, lastTerm }
}

function refusal(term: Term): Message {
  return { kind: 'vote', term, granted: false }
}

function append(term: Term): Message {
  return { kind: 'append', term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 }
}

describe('Figure 2, RequestVote, receiver 1: reply false if term < currentTerm', () => {
  test('a request from an earlier term is denied, even if the candidate got the vote in that term', () => {
    const server = new OneServer({ term: 2 }).receives('b', requestVote(3)).settles()
    server.receives('c', requestVote(5)).settles().receives('b', requestVote(3))
    expect(
      server.replies,
      'a request from an earlier term must be denied, and the reply must carry the voter’s own term',
    ).toEqual(['no to b in term 5'])
  })

  test('a request from an earlier term is denied, even if the server has not voted in the current term', () => {
    const server = new OneServer({ term: 4 }).receives('b', requestVote(2))
    expect(
      server.replies,
      'a request from an earlier term must be denied, and the reply must carry the voter’s own term',
    ).toEqual(['no to b in term 4'])
    expect(server.state.votedFor, 'votedFor may change only when the vote is granted').toBeUndefined()
  })
})

describe('Figure 2, RequestVote, receiver 2: votedFor is null or candidateId', () => {
  test('only the first candidate that asks gets the vote in a term', () => {
    const server = new OneServer({ term: 2 }).receives('b', requestVote(3))
    expect(
      server.replies,
      'a server that has not voted must grant its vote if the candidate’s log is at least as up to date, which includes an equal log',
    ).toEqual(['yes to b in term 3'])
    server.receives('c', requestVote(3))
    expect(
      server.replies,
      'a server votes for one candidate per term: it must record the vote in votedFor, and deny every other candidate',
    ).toEqual(['no to c in term 3'])
    expect(server.state.votedFor, 'a denial must not change votedFor').toBe('b')
  })

  test('a server can vote again in a higher term', () => {
    const server = new OneServer({ term: 2 }).receives('b', requestVote(3)).receives('c', requestVote(4))
    expect(server.replies, 'entering a new term must clear votedFor, so that the server can vote again').toEqual([
      'yes to c in term 4',
    ])
  })

  test('a candidate has voted for itself, and denies all other requests', () => {
    const server = new OneServer({ term: 2 }).timesOut().receives('b', requestVote(3))
    expect(
      server.replies,
      'a server votes for one candidate per term: it must record the vote in votedFor, and deny every other candidate',
    ).toEqual(['no to b in term 3'])
    expect(server.roleAndTerm, 'a rival in the same term does not end the election').toBe('candidate in term 3')
  })

  test('a leader has voted for itself, and denies all other requests', () => {
    const server = new OneServer({ term: 2 }).winsElection().receives('c', requestVote(3, 9, 3))
    expect(
      server.replies,
      'a server votes for one candidate per term: it must record the vote in votedFor, and deny every other candidate',
    ).toEqual(['no to c in term 3'])
    expect(server.roleAndTerm, 'a request from the same term does not depose a leader').toBe('leader in term 3')
  })

  test('a restarted server honours the vote on its disk', () => {
    const server = new OneServer({ term: 3, votedFor: 'b' }).receives('c', requestVote(3))
    expect(
      server.replies,
      'a server votes for one candidate per term: it must record the vote in votedFor, and deny every other candidate',
    ).toEqual(['no to c in term 3'])
    server.receives('b', requestVote(3))
    expect(
      server.replies,
      'the candidate in votedFor must get the vote again if it repeats its request, because the first reply may have been lost',
    ).toEqual(['yes to b in term 3'])
  })

  test('a repeated request is granted again', () => {
    const server = new OneServer({ term: 2 }).receives('b', requestVote(3)).settles().receives('b', requestVote(3))
    expect(
      server.replies,
      'the candidate in votedFor must get the vote again if it repeats its request, because the first reply may have been lost',
    ).toEqual(['yes to b in term 3'])
  })
})

describe('Leader election: a vote does not identify the leader', () => {
  test('granting a vote does not make the candidate the known leader', () => {
    const server = new OneServer({ term: 3 }).receives('b', requestVote(4)).settles()
    const rule = 'b may still lose the election. Leave `leader` unchanged, and do not call follow for a vote'
    expect(server.leader, rule).toBeUndefined()
    server.receives('c', append(4))
    const wrongLeader = 'c has won term 4, but a server that treats b as the leader ignores c'
    expect(server.replies, wrongLeader).toEqual(['appended to c in term 4'])
    expect(server.leader, wrongLeader).toBe('c')
  })

  test('granting a late vote does not clear the known leader', () => {
    const server = new OneServer({ term: 3 }).receives('c', append(3)).receives('b', requestVote(3))
    expect(server.replies, 'the server has not voted in term 3').toEqual(['yes to b in term 3'])
    const rule = 'c is still the leader of term 3, and clients are redirected there. Leave `leader` unchanged'
    expect(server.leader, rule).toBe('c')
  })
})

describe('Figure 2, State: on stable storage before responding', () => {
  test('a vote is persisted before it is sent', () => {
    const server = new OneServer({ term: 3 }).receives('b', requestVote(3))
    const rule = 'without a save, the server forgets this vote in a crash and votes again: call markVote'
    expect(server.save, rule).toMatchObject({ term: 3, votedFor: 'b' })
    expect(server.sends[0]?.afterSave, 'the vote must wait for its save: use sendWhenSaved').toBe(server.save?.save)
  })

  test('a vote in a new term is persisted together with the term before it is sent', () => {
    const server = new OneServer({ term: 2 }).receives('b', requestVote(3))
    expect(server.save, 'one save must contain both the term and the vote').toMatchObject({ term: 3, votedFor: 'b' })
    expect(server.sends[0]?.afterSave, 'the vote must wait for this save').toBe(server.save?.save)
  })

  test('a vote that is repeated while its save is in progress also waits for the disk', () => {
    const server = new OneServer({ term: 3 }).receives('b', requestVote(3))
    const save = server.save?.save ?? expect.fail('the vote must be saved: call markVote')
    server.receives('b', requestVote(3))
    expect(server.replies, 'the vote must be granted again').toEqual(['yes to b in term 3'])
    expect(server.sends[0]?.afterSave, 'the vote is not on disk yet: use sendWhenSaved').toBeGreaterThanOrEqual(save)
  })
})

describe('Figure 2, Followers 2: what resets the election timer', () => {
  test('granting a vote resets the election timer', () => {
    const server = new OneServer({ term: 3 }).passes(140).receives('b', requestVote(3))
    const rule = 'granting a vote must draw a new election deadline, to give the candidate time to win'
    expect(server.waitMs, rule).toBeGreaterThanOrEqual(150)
    expect(server.waitMs, rule).toBeLessThanOrEqual(300)
  })

  const refused: readonly (readonly [string, OneServerOptions, Message])[] = [
    ['the server has already voted', { term: 3, votedFor: 'c' }, requestVote(3)],
    ['the log is less up to date', { term: 3, log: [1, 2] }, requestVote(3, 5, 1)],
    ['the log is less up to date, in a new term', { term: 3, log: [1, 2] }, requestVote(4, 5, 1)],
    ['the term is stale', { term: 3 }, requestVote(2, 5, 2)],
  ]
  test.each(refused)('denying a vote does not reset the election timer: %s', (why, setup, message) => {
    const server = new OneServer(setup).passes(100)
    const dueMs = server.node.wakeAtMs
    server.receives('b', message)
    expect(
      server.replies,
      `this vote must be denied: ${why}. A vote needs the current term, no vote for another server, and an up-to-date log, where the last term decides before the length`,
    ).toEqual([`no to b in term ${server.state.term}`])
    const rule =
      'only a granted vote may reset the election timer, or a candidate that cannot win could block all elections'
    expect(server.node.wakeAtMs, rule).toBe(dueMs)
  })

  test('an append from the current leader resets the election timer', () => {
    for (const term of [3, 4]) {
      const server = new OneServer({ term: 3 }).passes(140)
      server.receives('b', append(term))
      const rule = `term ${term} has a leader, so wait a full election timeout`
      expect(server.waitMs, rule).toBeGreaterThanOrEqual(150)
    }
  })
})

describe('Leader election: randomized election timeouts', () => {
  const options = { electionTimeoutMsMin: 400, electionTimeoutMsMax: 500 }
  const waits: readonly (readonly [string, (server: OneServer) => OneServer])[] = [
    ['starting an election', (server) => server.timesOut()],
    ['granting a vote', (server) => server.receives('b', requestVote(server.state.term + 1))],
    ['stepping down', (server) => server.winsElection().receives('b', refusal(server.state.term + 1))],
  ]

  test.each(waits)('the timeout after %s is drawn again each time, within the bounds', (_, begin) => {
    const server = new OneServer(options)
    const drawn = Array.from({ length: 20 }, () => begin(server).settles().waitMs)
    for (const waitMs of drawn) {
      expect(waitMs, 'the timeout must be at least electionTimeoutMsMin').toBeGreaterThanOrEqual(400)
      expect(waitMs, 'the timeout must be at most electionTimeoutMsMax').toBeLessThanOrEqual(500)
    }
    const rule =
      'servers with equal timeouts split the vote forever, so draw a new one each time. Distinct timeouts in 20 draws'
    expect(new Set(drawn).size, rule).toBeGreaterThan(5)
  })
})

describe('Leader election: only members get votes', () => {
  test('a non-member gets no vote, and its term is ignored', () => {
    const server = new OneServer({ term: 3 }).receives('z', requestVote(9))
    expect(server.replies, 'z is not a member').toEqual([])
    expect(server.state.term, 'the term of a non-member must be ignored').toBe(3)
    server.receives('b', requestVote(9))
    expect(server.replies, 'b is a member and sends the same request').toEqual(['yes to b in term 9'])
  })
})
