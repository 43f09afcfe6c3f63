/** ReadIndex: before a read, the leader must know that it is still the leader and what is committed. */
import { describe, expect, test } from 'vitest'
import { OneServer, type OneServerOptions } from './fixtures/one-server.ts'

/** Returns the leader of term 2, which has committed its no-op. */
function leader(options: OneServerOptions = {}, lastIndex = 3): OneServer {
  const a = new OneServer({ log: [1, 1], ...options }).winsElection().settles()
  const others = a.state.members.slice(1)
  for (const from of others) a.receives(from, { kind: 'appended', term: 2, matchIndex: lastIndex })
  expect(a.state.commitIndex, 'the no-op of term 2 is committed').toBe(3)
  return a
}

const requestRead = (a: OneServer, serial: number) => a.step({ kind: 'confirm', serial })

/** Formats the confirmation requests of the last step with their rounds, such as `b 1, c 1`. */
const roundsOf = ({ messages }: OneServer) =>
  messages.flatMap((message) => (message.kind === 'confirm' ? `${message.to} ${message.round}` : [])).join(', ')

/** Formats the read indexes that the last step confirmed, such as `request 7 at 3`. */
const resultsOf = ({ effects }: OneServer) =>
  effects.flatMap((effect) => (effect.kind === 'confirmed' ? `request ${effect.serial} at ${effect.index}` : []))

const confirmed = (round: number, term = 2) => ({ kind: 'confirmed', term, round }) as const

describe('a leader that gets a ReadIndex request', () => {
  test('queries all followers in a new round, and confirms nothing yet', () => {
    const a = requestRead(leader(), 7)
    expect(roundsOf(a), 'each follower must get a request for round 1').toBe('b 1, c 1')
    expect(
      resultsOf(a),
      'a request may be confirmed only after a majority has replied to its round, because another leader may have been elected',
    ).toEqual([])
    expect(roundsOf(requestRead(a, 8)), 'each request needs a new round, so that replies can be matched to it').toBe(
      'b 2, c 2',
    )
  })

  test('confirms the request once a majority, including itself, has replied', () => {
    const a = requestRead(leader({ members: ['a', 'b', 'c', 'd', 'e'] }), 7)
    expect(
      resultsOf(a.receives('b', confirmed(1))),
      'a request may be confirmed only after a majority has replied to its round, because another leader may have been elected',
    ).toEqual([])
    expect(resultsOf(a.receives('b', confirmed(1))), 'each server must count once, however often it replies').toEqual(
      [],
    )
    expect(
      resultsOf(a.receives('d', confirmed(1))),
      'a request must be confirmed, once, as soon as a majority has replied to its round or a later one',
    ).toEqual(['request 7 at 3'])
    expect(
      resultsOf(a.receives('e', confirmed(1))),
      'a confirmed request must be removed, so that it is confirmed only once',
    ).toEqual([])
  })

  test('confirms it immediately in a single-node cluster', () => {
    const a = new OneServer({ members: ['a'], log: [1] }).startsElection()
    a.settles()
    expect(
      resultsOf(requestRead(a, 7)),
      'ask must itself check whether the request is confirmed, because a single server gets no replies',
    ).toEqual(['request 7 at 2'])
  })

  test('confirms nothing until an entry from its own term is committed', () => {
    const a = new OneServer({ log: [1, 1] }).winsElection().settles()
    requestRead(a, 7)
    for (const from of ['b', 'c']) {
      const rule =
        'a leader must ignore read requests until it has committed an entry of its own term, because its commit index may be out of date'
      expect(resultsOf(a.receives(from, confirmed(1))), rule).toEqual([])
    }
  })

  test('returns the commit index at the time of the request', () => {
    const a = requestRead(leader(), 7)
    a.proposes('x = 1').settles()
    a.receives('b', { kind: 'appended', term: 2, matchIndex: 4 })
    requestRead(a, 8)
    const rule =
      'a reply must confirm every request up to its round, oldest first, each with the commit index from the time of the request'
    expect(resultsOf(a.receives('b', confirmed(2))), rule).toEqual(['request 7 at 3', 'request 8 at 4'])
  })
})

describe('a leader with a compacted log', () => {
  test('returns a cluster-wide index', () => {
    const a = leader({ log: [1, 1], snapshot: [5, 1] }, 8)
    requestRead(a, 7)
    const rule =
      'entries 1 to 5 are in a snapshot, so entry 8 has the local index 3. The reading server may have a longer log: use absoluteIndex'
    expect(resultsOf(a.receives('b', confirmed(1))), rule).toEqual(['request 7 at 8'])
  })

  test('confirms requests even if the log is empty', () => {
    const a = leader().step({ kind: 'compact', index: 3 }).settles()
    requestRead(a, 7)
    const rule =
      'all three entries are in the snapshot, and the last is from the current term: use committedTerm(state)'
    expect(resultsOf(a.receives('b', confirmed(1))), rule).toEqual(['request 7 at 3'])
  })
})

describe('an acknowledgement', () => {
  test('counts for its own round and those before, and not for later ones', () => {
    const a = requestRead(requestRead(leader(), 7), 8)
    const rule =
      'a reply must count only for the round that it names and earlier ones, because another leader may have been elected since'
    expect(resultsOf(a.receives('b', confirmed(1))), rule).toEqual(['request 7 at 3'])
    expect(
      resultsOf(a.receives('c', confirmed(2))),
      'a request must be confirmed, once, as soon as a majority has replied to its round or a later one',
    ).toEqual(['request 8 at 3'])
  })

  test('that is delayed does not lower the recorded round', () => {
    const a = requestRead(requestRead(leader({ members: ['a', 'b', 'c', 'd', 'e'] }), 7), 8)
    a.receives('b', confirmed(2)).receives('b', confirmed(1))
    expect(
      resultsOf(a.receives('c', confirmed(2))),
      'a server’s recorded round must never decrease, because an older reply can arrive late',
    ).toEqual(['request 7 at 3', 'request 8 at 3'])
  })

  test('from a server without a vote does not count', () => {
    const a = leader({ isOpen: true, snapshot: [5, 1] }, 8) // d lacks the snapshot, so it stays a learner
    a.step({ kind: 'change', change: { kind: 'add', id: 'd', address: 'd' } }).settles()
    requestRead(a, 7)
    expect(
      resultsOf(a.receives('d', confirmed(1))),
      'only a majority of the voters may confirm a request, and d has joined as a learner, without a vote: use #confirmedRound',
    ).toEqual([])
    expect(
      resultsOf(a.receives('b', confirmed(1))),
      'a request must be confirmed, with its cluster-wide index, once a majority of the voters a, b and c has replied',
    ).toEqual(['request 7 at 8'])
  })

  test('from an earlier term of the same leader does not count', () => {
    const a = requestRead(leader(), 7)
    a.receives('b', { kind: 'requestVote', term: 3, lastIndex: 9, lastTerm: 2 }).settles()
    a.winsElection().settles()
    for (const from of ['b', 'c']) a.receives(from, { kind: 'appended', term: 4, matchIndex: 4 })
    requestRead(a, 8)
    expect(resultsOf(a.receives('b', confirmed(2, 2))), 'a reply from another term must be ignored').toEqual([])
    expect(
      resultsOf(a.receives('b', confirmed(2, 4))),
      'the request from term 2 must be dropped, because its client retries',
    ).toEqual(['request 8 at 4'])
  })
})

test('a server that is not the leader neither confirms requests nor queries other servers', () => {
  const a = requestRead(leader(), 7)
  a.receives('b', { kind: 'append', term: 3, prevIndex: 3, prevTerm: 2, entries: [], commitIndex: 3 })
  expect(
    resultsOf(a.receives('c', confirmed(1))),
    'a server that is not the leader must ignore read requests and their replies',
  ).toEqual([])
  expect(
    requestRead(a, 8).effects,
    'a server that is not the leader must ignore read requests and their replies',
  ).toEqual([])
})
