import { describe, expect, test } from 'vitest'
import { formatLog } from '#raft/core/format'
import { append, describeSent, describeSentTerms, describeSentTo } from './fixtures/append-messages.ts'
import { appliedIn } from './fixtures/leader-fixture.ts'
import { OneServer } from './fixtures/one-server.ts'
import { entriesOf, named } from './fixtures/two-logs.ts'

/** Returns a follower in term 4 that knows b as its leader. */
function followerOfB(log: readonly number[]): OneServer {
  const server = new OneServer({ term: 4, log })
  return server.receives('b', append({ term: 4, after: log.length, of: log.at(-1) ?? 0 })).settles()
}

describe('Figure 2, AppendEntries RPC, receiver 1: an append from an earlier term', () => {
  test("is rejected with the receiver's term, and changes nothing", () => {
    const server = new OneServer({ term: 4, log: [1, 2] })
    server.receives('b', append({ term: 3, after: 2, of: 2, adds: [3], committed: 2 }))
    const rule =
      "an append from an earlier term must be refused with the receiver's own term, so that its sender steps down"
    expect(describeSentTerms(server), rule).toBe('to b: refused, term 4')
    expect(server.logTerms, 'entries from a deposed leader must not be appended').toEqual([1, 2])
    const rest = 'the commit index of a rejected append must be ignored'
    expect(appliedIn(server.effects), rest).toBe('nothing')
  })

  test.each([
    ['a follower of another leader', () => followerOfB([1, 2])],
    ['a leader', () => new OneServer({ term: 3, log: [1, 2] }).winsElection().settles()],
  ])('is also rejected by %s', (_, make) => {
    const server = make()
    const log = server.logTerms
    server.receives('c', append({ term: 3, after: 2, of: 2, adds: [3] }))
    const rule =
      'an append from an earlier term must be refused before any other check. Only a second leader of the same term gets no reply'
    expect(describeSentTerms(server), rule).toBe('to c: refused, term 4')
    expect(server.logTerms, 'entries from a deposed leader must not be appended').toEqual(log)
  })

  test('does not reset the election timer, and its sender does not become the known leader', () => {
    const server = new OneServer({ term: 4 })
    const { wakeAtMs } = server.node
    server.nowMs = 100
    server.receives('b', append({ term: 3, after: 0, of: 0 }))
    expect(server.node.wakeAtMs, 'only the leader of the current term resets the election timer').toBe(wakeAtMs)
    expect(
      server.state.role,
      'an append from an earlier term must be rejected before its sender is recorded as the leader',
    ).toMatchObject({ leader: undefined })
  })
})

describe('receiver 2: an append that fails the consistency check', () => {
  test.each(
    named(
      [
        {
          log: [1, 1],
          after: 5,
          of: 1,
          says: 'rejects the append after 5: its log ends before index 3',
          why: 'the log is too short',
        },
        {
          log: [],
          after: 1,
          of: 1,
          says: 'rejects the append after 1: its log ends before index 1',
          why: 'the log is empty',
        },
        {
          log: [1, 2, 2],
          after: 3,
          of: 3,
          says: 'rejects the append after 3: it has term 2 from index 2',
          why: 'the entry there has a lower term',
        },
        {
          log: [1, 3, 3],
          after: 2,
          of: 2,
          says: 'rejects the append after 2: it has term 3 from index 2',
          why: 'the entry there has a higher term',
        },
      ],
      ({ why }) => why,
    ),
  )('is rejected with a description of the conflict: %s', (_, { log, after, of, says }) => {
    const server = followerOfB(log).receives('b', append({ term: 4, after, of, adds: [4], committed: 5 }))
    const rule =
      'unless the log has an entry of prevTerm at prevIndex, the append must be refused with the result of conflictAt'
    expect(describeSentTo('b', server), rule).toBe(says)
    expect(server.logTerms, 'a rejected append must neither append nor truncate entries').toEqual(log)
    const unknown = "the follower doesn't know how far the logs match, so it must not commit anything"
    expect(appliedIn(server.effects), unknown).toBe('nothing')
  })

  test('is rejected only after the new term is on disk', () => {
    const server = new OneServer({ term: 3, log: [1] }).receives('b', append({ term: 4, after: 3, of: 2 }))
    const save = server.save?.save
    expect(save, 'a new term must be saved').toBeDefined()
    const waitsFor = server.sends.map(({ afterSave }) => afterSave)
    expect(waitsFor, 'a rejection reports the term, so it must wait for any pending save: use sendWhenSaved').toEqual([
      save,
    ])
    server.receives('c', append({ term: 3, after: 0, of: 0 }))
    const secondWaitsFor = server.sends.map(({ afterSave }) => afterSave)
    expect(
      secondWaitsFor,
      'a rejection reports the term, so it must wait for any pending save: use sendWhenSaved',
    ).toEqual([save])
  })

  test('still resets the election timer, because it comes from the leader', () => {
    const server = new OneServer({ term: 4, log: [1] })
    server.nowMs = 100
    server.receives('b', append({ term: 4, after: 3, of: 2 }))
    expect(
      server.waitMs,
      'an append from the current term shows that its leader is alive, so call `follow` even if the logs do not match',
    ).toBeGreaterThanOrEqual(150)
    expect(
      server.state.role,
      'an append from the current term shows that its leader is alive, so call `follow` even if the logs do not match',
    ).toMatchObject({ kind: 'follower', leader: 'b' })
  })

  test('makes a candidate of the same term a follower', () => {
    const server = new OneServer({ term: 3, log: [1] }).startsElection()
    server.receives('b', append({ term: 4, after: 3, of: 2 }))
    expect(
      server.roleAndTerm,
      'an append from the current term shows that its leader is alive, so call `follow` even if the logs do not match',
    ).toBe('follower in term 4')
  })
})

describe('receiver 3: an entry that conflicts with a new one', () => {
  test.each(
    named(
      [
        { log: [1, 1, 1], after: 1, of: 1, adds: [4], becomes: [1, 4], from: 2 },
        { log: [1, 2, 2, 2], after: 1, of: 1, adds: [2, 3], becomes: [1, 2, 3], from: 3 },
        { log: [2, 2], after: 0, of: 0, adds: [3, 3, 3], becomes: [3, 3, 3], from: 1 },
      ],
      ({ log, becomes }) => `${log.join(' ')} becomes ${becomes.join(' ')}`,
    ),
  )('is deleted, along with all entries after it: %s', (_, { log, after, of, adds, becomes, from }) => {
    const server = followerOfB(log).receives('b', append({ term: 4, after, of, adds }))
    expect(server.logTerms, "the leader's entry replaces a conflicting one").toEqual(becomes)
    const { save } = server
    const saved = { from: save?.from, terms: save?.entries.map(({ term }) => term) }
    const rule = 'the save must start exactly at the first changed index'
    expect(saved, rule).toEqual({ from, terms: becomes.slice(from - 1) })
  })

  test.each(
    named(
      [
        { after: 1, of: 1, adds: [1], why: 'a duplicate of an earlier append' },
        { after: 1, of: 1, adds: [], why: 'a delayed heartbeat' },
        { after: 0, of: 0, adds: [1, 1, 2], why: 'a duplicate from the start of the log' },
      ],
      ({ why }) => why,
    ),
  )('nothing is deleted without a conflict: %s', (_, { after, of, adds }) => {
    const server = followerOfB([1, 1, 2, 2]).receives('b', append({ term: 4, after, of, adds }))
    const rule =
      'the append was delayed. This server has since acknowledged the later entries, and the leader may have counted them'
    expect(server.logTerms, rule).toEqual([1, 1, 2, 2])
    expect(server.save, 'nothing changed, so there is nothing to save').toBeUndefined()
  })
})

describe('receiver 4, and the reply', () => {
  test('new entries are appended, and known entries are skipped', () => {
    const server = followerOfB([1, 1]).receives('b', append({ term: 4, after: 1, of: 1, adds: [1, 3, 4] }))
    expect(server.logTerms, 'entries that the log already has must be skipped, and the others appended').toEqual([
      1, 1, 3, 4,
    ])
    expect(server.state.log.entries, 'the log must contain the entries that were sent').toEqual(
      entriesOf(1, 1, 1, 3, 4),
    )
  })

  test.each([
    { after: 1, adds: [], covers: 1 },
    { after: 1, adds: [1], covers: 2 },
    { after: 2, adds: [2, 2], covers: 4 },
    { after: 2, adds: [2, 2, 4], covers: 5 },
  ])('the reply acknowledges only what the append covered: $covers', ({ after, adds, covers }) => {
    const server = followerOfB([1, 1, 2, 2]).receives('b', append({ term: 4, after, of: 1, adds }))
    const rule =
      "matchIndex must be prevIndex plus the number of entries in the append, because the follower's later entries may not be in the leader's log"
    expect(describeSentTo('b', server), rule).toBe(`matches up to ${covers}`)
  })

  test('the reply acknowledges entries that were committed long ago', () => {
    const server = followerOfB([1, 1, 1]).receives('b', append({ term: 4, after: 3, of: 1, committed: 3 }))
    server.receives('b', append({ term: 4, after: 1, of: 1, committed: 3 }))
    const rule = 'a matching append must always be acknowledged, even if its entries are already committed'
    expect(describeSentTo('b', server), rule).toBe('matches up to 1')
  })

  test('the reply is sent once the entries are on disk', () => {
    const server = followerOfB([1]).receives('b', append({ term: 4, after: 1, of: 1, adds: [4] }))
    const waitsFor = server.sends.map(({ afterSave }) => afterSave)
    expect(server.save, 'a change of the log must be marked as unsaved, with markLog').toBeDefined()
    expect(waitsFor, 'an acknowledgement must wait until the entries are on disk: use sendWhenSaved').toEqual([
      server.save?.save,
    ])
  })

  test('the reply to a duplicate append also waits for the save that is in progress', () => {
    const entries = append({ term: 4, after: 1, of: 1, adds: [4] })
    const server = followerOfB([1]).receives('b', entries)
    const save = server.save?.save
    server.receives('b', entries)
    const waitsFor = server.sends.map(({ afterSave }) => afterSave)
    expect(
      waitsFor,
      'the entries are in the log but not on disk, so the second reply must wait like the first',
    ).toEqual([save])
  })
})

describe("receiver 5: the leader's commit index", () => {
  test.each(
    named(
      [
        { log: [1, 1, 1], after: 3, adds: [], committed: 2, becomes: 2, why: 'the leader has committed less' },
        { log: [1, 1, 1], after: 3, adds: [4], committed: 4, becomes: 4, why: 'the new entry is committed too' },
        {
          log: [1, 1, 1],
          after: 3,
          adds: [4],
          committed: 9,
          becomes: 4,
          why: 'the leader has committed more than it sent',
        },
        { log: [1, 1, 1], after: 1, adds: [], committed: 3, becomes: 1, why: 'the message covers one entry of three' },
        {
          log: [1, 1, 1],
          after: 1,
          adds: [1],
          committed: 3,
          becomes: 2,
          why: 'the message covers two entries of three',
        },
      ],
      ({ why }) => why,
    ),
  )('is adopted only as far as the append reaches: %s', (_, { log, after, adds, committed, becomes }) => {
    const server = followerOfB(log).receives('b', append({ term: 4, after, of: 1, adds, committed }))
    const { commitIndex } = server.state
    const lesser =
      "commit the smaller of the leader's commit index and the last index of the MESSAGE, because later entries may never have been committed"
    const none = 'nothing was committed: pass the commit index to commitUpTo'
    expect(commitIndex, commitIndex === 0 ? none : lesser).toBe(becomes)
    const applied = server.logTerms.slice(0, becomes).map((term, at) => `${at + 1} of term ${term}`)
    expect(appliedIn(server.effects), 'committed entries must be applied to the state machine').toBe(applied.join(', '))
  })

  test('does not move back when a delayed append has a lower one', () => {
    const server = followerOfB([1, 1, 1]).receives('b', append({ term: 4, after: 3, of: 1, committed: 3 }))
    server.receives('b', append({ term: 4, after: 3, of: 1, committed: 1 }))
    expect(server.state.commitIndex, 'the commit index must never decrease: set it only through commitUpTo').toBe(3)
    expect(appliedIn(server.effects), 'no entry may be applied twice').toBe('nothing')
  })
})

describe('a follower ignores, without a reply, what no correct leader sends', () => {
  function isIgnored(server: OneServer, happen: () => void, rule: string): void {
    const before = formatLog(server.state)
    happen()
    expect(
      describeSent(server),
      `an append that contradicts the known leader or a committed entry, or has impossible terms, must get no reply (${rule})`,
    ).toBe('nothing')
    const unchanged = `${rule}, so neither the log nor the commit index (the bar) may change`
    expect(formatLog(server.state), unchanged).toBe(before)
  }

  test('an append from a second leader of the same term', () => {
    const server = followerOfB([1])
    isIgnored(
      server,
      () => server.receives('c', append({ term: 4, after: 1, of: 1, adds: [4] })),
      'b is the leader of term 4',
    )
    expect(server.state.role, 'a term has only one leader, so check `contradictsLeader` before `follow`').toMatchObject(
      { leader: 'b' },
    )
  })

  test('an append to a leader from its own term', () => {
    const server = new OneServer({ term: 3, log: [1] }).winsElection()
    isIgnored(
      server,
      () => server.receives('b', append({ term: 4, after: 1, of: 1, adds: [4] })),
      'this server is the leader of term 4',
    )
    expect(server.roleAndTerm, 'a term has only one leader, so check `contradictsLeader` before `follow`').toBe(
      'leader in term 4',
    )
  })

  test.each(
    named(
      [
        { adds: [3, 2], why: 'terms never decrease along a log' },
        { adds: [1], why: 'the previous entry is from term 2' },
        { adds: [5], why: 'the leader of term 4 has no entry from a later term' },
      ],
      ({ why }) => why,
    ),
  )('entries with impossible terms: %s', (_, { adds, why }) => {
    const server = followerOfB([1, 2])
    isIgnored(server, () => server.receives('b', append({ term: 4, after: 2, of: 2, adds, committed: 3 })), why)
  })

  test('entries that would replace committed ones', () => {
    const server = followerOfB([1, 1]).receives('b', append({ term: 4, after: 2, of: 1, committed: 2 }))
    isIgnored(
      server,
      () => server.receives('b', append({ term: 4, after: 1, of: 1, adds: [4] })),
      'entry 2 is committed',
    )
  })
})
