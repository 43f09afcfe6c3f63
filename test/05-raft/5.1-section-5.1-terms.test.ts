import { describe, expect, test } from 'vitest'
import type { Message, Term } from '#raft/core/messages'
import { OneServer } from './fixtures/one-server.ts'

/** Returns one message of each kind for this term, from a sender with an empty log. */
function messagesOf(term: Term): readonly Message[] {
  return [
    { kind: 'requestVote', term, lastIndex: 0, lastTerm: 0 },
    { kind: 'vote', term, granted: false },
    { kind: 'append', term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 },
    { kind: 'appended', term, matchIndex: 0 },
    { kind: 'refused', term, prevIndex: 0, conflictIndex: 1 },
  ]
}

/** A server in term 3 in each role. Its role must not matter when it enters a higher term. */
const roles: readonly (readonly [string, () => OneServer])[] = [
  ['a follower of b', () => new OneServer({ term: 3, votedFor: 'b' }).receives('b', append(3))],
  ['a candidate', () => new OneServer({ term: 2 }).startsElection()],
  ['the leader', () => new OneServer({ term: 2 }).winsElection()],
]

describe('Figure 2, All Servers 2: a higher term', () => {
  const rule = 'A server that receives a higher term must adopt it and become a follower (enterTerm)'

  test('a follower adopts a higher term from any kind of message', () => {
    for (const message of messagesOf(9)) {
      const server = new OneServer({ term: 3, votedFor: 'c' }).receives('b', message)
      expect(server.roleAndTerm, `received ${message.kind} with term 9. ${rule}`).toBe('follower in term 9')
    }
  })

  test('a candidate becomes a follower when any message has a higher term', () => {
    for (const message of messagesOf(9)) {
      const server = new OneServer({ term: 3 }).startsElection().receives('b', message)
      expect(server.roleAndTerm, `received ${message.kind} with term 9. ${rule}`).toBe('follower in term 9')
    }
  })

  test('a leader steps down when any message has a higher term', () => {
    for (const message of messagesOf(9)) {
      const server = new OneServer({ term: 3 }).winsElection().receives('b', message)
      const why = `received ${message.kind} with term 9. ${rule}, or two servers accept commands`
      expect(server.roleAndTerm, why).toBe('follower in term 9')
    }
  })

  test('a new term has no known leader until an append arrives', () => {
    for (const [role, inTerm3] of roles) {
      const server = inTerm3().receives('b', refusal(9))
      expect(
        server.leader,
        `entering a new term must clear the known leader, or the real leader of term 9 would be ignored (the server was ${role})`,
      ).toBeUndefined()
      server.receives('c', append(9))
      expect(server.leader, `the server was ${role}, and c has won term 9`).toBe('c')
    }
  })

  test('a server has not voted in a new term, regardless of its previous vote', () => {
    for (const [role, inTerm3] of roles) {
      const server = inTerm3().receives('b', refusal(9))
      expect(
        server.state.votedFor,
        `entering a new term must clear votedFor, because a vote is valid for one term only (the server was ${role})`,
      ).toBeUndefined()
      server.receives('c', { kind: 'requestVote', term: 9, lastIndex: 9, lastTerm: 8 })
      expect(
        server.replies,
        `a server that has not voted must grant its vote to a candidate whose log is at least as up to date, and reply with its current term (it was ${role})`,
      ).toEqual(['yes to c in term 9'])
    }
  })

  test('a new term is persisted before any message reports it', () => {
    const server = new OneServer({ log: [1, 2], term: 3, votedFor: 'b' })
    server.receives('c', { kind: 'requestVote', term: 4, lastIndex: 1, lastTerm: 1 })
    expect(
      server.replies,
      'a candidate whose log is less up to date must get a denial, which carries the voter’s current term',
    ).toEqual(['no to c in term 4'])
    const asked =
      'a new term must be saved with markVote, or after a crash the server could vote again in an earlier term'
    expect(server.save?.term, asked).toBe(4)
    expect(
      server.sends[0]?.afterSave,
      'a denial also reports the term, so it must wait for the save: use sendWhenSaved',
    ).toBe(server.save?.save)
  })

  test('a message of the current term starts no new term and causes no save', () => {
    const server = new OneServer({ term: 3, votedFor: 'b' })
    server.receives('c', { kind: 'vote', term: 3, granted: false })
    expect(server.state.term, 'the server is already in term 3').toBe(3)
    expect(server.save, 'nothing has changed, so there is nothing to save').toBeUndefined()
  })

  test('a server may skip terms', () => {
    const server = new OneServer({ term: 3 }).receives('b', append(1_000))
    expect(server.state.term, 'adopt the term of the message instead of incrementing the term').toBe(1_000)
  })
})

describe('Raft basics: a higher term alone does not reset the election timer', () => {
  test('a follower keeps its election deadline when it learns of a higher term but no leader', () => {
    const server = new OneServer({ term: 3, log: [3] }).passes(100)
    const dueMs = server.node.wakeAtMs
    server.receives('b', { kind: 'requestVote', term: 4, lastIndex: 0, lastTerm: 0 })
    const rule =
      'a follower must keep its election deadline when it enters a new term or denies a vote, or a candidate that cannot win delays one that can'
    expect(server.node.wakeAtMs, rule).toBe(dueMs)
  })

  test('a candidate keeps its election deadline when it learns of a higher term but no leader', () => {
    const server = new OneServer({ term: 3 }).startsElection().passes(100)
    const dueMs = server.node.wakeAtMs
    server.receives('b', { kind: 'vote', term: 5, granted: false })
    expect(
      server.node.wakeAtMs,
      'only a former leader draws a new election deadline when it enters a term: a candidate must keep its own',
    ).toBe(dueMs)
  })

  test('a leader that steps down starts its election timer', () => {
    const server = new OneServer({ term: 3 }).winsElection().passes(20)
    server.receives('b', { kind: 'appended', term: 9, matchIndex: 0 })
    const rule =
      'a leader has no election deadline, so draw a full election timeout instead of reusing the heartbeat time'
    expect(server.waitMs, rule).toBeGreaterThanOrEqual(150)
    expect(server.waitMs, rule).toBeLessThanOrEqual(300)
  })
})

describe('Raft basics: a message from an earlier term', () => {
  test('does not depose a leader', () => {
    for (const message of messagesOf(2)) {
      const server = new OneServer({ term: 3 }).winsElection()
      const before = server.roleAndTerm
      server.receives('b', message)
      expect(
        server.roleAndTerm,
        `a message from an earlier term must not change the role or the term (received ${message.kind} with the stale term 2)`,
      ).toBe(before)
    }
  })

  test("does not reset a follower's election timer", () => {
    for (const message of messagesOf(2)) {
      const server = new OneServer({ term: 3 }).passes(100)
      const dueMs = server.node.wakeAtMs
      server.receives('b', message)
      const rule = `${message.kind} with term 2 is stale and says nothing about term 3, so keep the deadline`
      expect(server.node.wakeAtMs, rule).toBe(dueMs)
    }
  })

  test('gets a reply with the current term if it is a vote request', () => {
    const server = new OneServer({ term: 3 })
    server.receives('b', { kind: 'requestVote', term: 2, lastIndex: 9, lastTerm: 2 })
    expect(
      server.replies,
      'a request from an earlier term must get a denial that carries the voter’s own term, so that the candidate gives up',
    ).toEqual(['no to b in term 3'])
    expect(server.state.votedFor, 'a stale request must not use up the vote of term 3').toBeUndefined()
  })
})

function refusal(term: Term): Message {
  return { kind: 'vote', term, granted: false }
}

function append(term: Term): Message {
  return { kind: 'append', term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 }
}
