import { describe, expect, test } from 'vitest'
import type { Message } from '#raft/core/messages'
import type { Progress } from '#raft/core/state'
import { describeSent, describeSentTo } from './fixtures/append-messages.ts'
import { OneServer } from './fixtures/one-server.ts'

/** Returns the leader of term 4 in the cluster a, b, c. `log` is on its disk, and is followed by its no-op. */
function leaderOf4(log: readonly number[], options: { entriesMax?: number; inFlightMax?: number } = {}): OneServer {
  return new OneServer({ ...options, term: 3, log }).winsElection()
}

function appended(matchIndex: number, term = 4): Message {
  return { kind: 'appended', term, matchIndex }
}

function refused(prevIndex: number, conflictIndex: number, conflictTerm?: number, term = 4): Message {
  return { kind: 'refused', term, prevIndex, conflictIndex, conflictTerm }
}

/** Returns the progress that the leader has recorded for b. */
function progressOfB({ state: { role } }: OneServer): Progress | undefined {
  return role.kind === 'leader' ? role.followers.get('b') : undefined
}

describe('at the start of a term', () => {
  test('the leader sends each follower the no-op, after its last earlier entry', () => {
    const leader = leaderOf4([1, 1, 3])
    const rule = 'a probing leader that is not waiting for a reply must send one append, with up to entriesMax entries'
    const first = 'append an entry of term 4 after 3 of term 3, committed 0'
    expect(describeSentTo('b', leader), rule).toBe(first)
    expect(describeSentTo('c', leader), rule).toBe(first)
  })

  test("the first append does not wait for the leader's disk", () => {
    const leader = leaderOf4([1])
    const waitsFor = leader.sends.map(({ afterSave }) => afterSave)
    expect(waitsFor, "an append promises nothing about its sender's disk").toEqual([0, 0])
  })
})

describe('while the leader is probing', () => {
  test('only one append is in flight to a follower, whatever is proposed', () => {
    const leader = leaderOf4([1, 1]).proposes('x')
    const rule =
      'after sending a probe, the leader must set isWaiting, and send no more entries until the reply arrives'
    expect(describeSentTo('b', leader), rule).toBe('nothing')
    leader.proposes('y')
    expect(describeSentTo('b', leader), rule).toBe('nothing')
  })

  test('a rejection causes one probe further back', () => {
    const leader = leaderOf4([1, 1, 3, 3]).receives('b', refused(4, 2, 2))
    const rule =
      'a rejection must move nextIndex back to nextAfterConflict, switch to probing with isWaiting false, and send the next probe'
    expect(describeSentTo('b', leader), rule).toBe('append entries of terms 1 3 3 4 after 1 of term 1, committed 0')
    expect(describeSentTo('c', leader), 'a rejection must cause a probe only to the follower that sent it').toBe(
      'nothing',
    )
    leader.receives('b', refused(1, 1))
    expect(
      describeSentTo('b', leader),
      'the rejection of the latest probe, whose prevIndex is nextIndex - 1, must cause a new probe further back',
    ).toBe('append entries of terms 1 1 3 3 4 after the beginning, committed 0')
    leader.proposes('x')
    expect(describeSentTo('b', leader), 'after a rejection the leader must probe, with only one append in flight').toBe(
      'nothing',
    )
  })

  test('after a rejection with a term, the leader retries after its own last entry of that term', () => {
    const leader = leaderOf4([1, 1, 3, 3]).receives('b', refused(4, 1, 1))
    const rule = 'the follower has term 1 from index 1, and the leader has it up to index 2: use nextAfterConflict'
    expect(describeSentTo('b', leader), rule).toBe('append entries of terms 3 3 4 after 2 of term 1, committed 0')
  })

  test.each([
    ['without a term', refused(4, 1_000)],
    ['with a term', refused(4, 1_000, 2)],
  ])('the leader backtracks even if a rejection %s has a conflictIndex that is too high', (_, refusal) => {
    const leader = leaderOf4([1, 1, 3, 3]).receives('b', refusal)
    const tries = leader.messages.flatMap((message) => (message.kind === 'append' ? [message.prevIndex] : []))
    expect(tries.length, `expected exactly one probe, but b gets: ${describeSentTo('b', leader)}`).toBe(1)
    expect(
      tries[0],
      'prevIndex 4 was rejected, so the next probe must be further back, whatever the rejection says',
    ).toBeLessThan(4)
  })

  test('a rejection of any append but the latest probe is ignored', () => {
    const leader = leaderOf4([1, 1, 3, 3]).receives('b', refused(4, 2, 2))
    for (const late of [refused(4, 2, 2), refused(3, 1, 2), refused(0, 1)]) {
      leader.receives('b', late)
      expect(
        describeSent(leader),
        'while probing, the leader must ignore a rejection unless its prevIndex is nextIndex - 1',
      ).toBe('nothing')
    }
    leader.receives('b', appended(5))
    expect(
      progressOfB(leader)?.matchIndex,
      'an acknowledgement must raise the follower’s matchIndex to the index in the reply',
    ).toBe(5)
  })

  test('a rejection from further back than the latest probe is ignored', () => {
    const leader = leaderOf4([1, 1, 3, 3]).receives('b', refused(4, 4)).receives('b', refused(2, 1))
    const rule = 'the probe after index 3 is still in flight, and only a rejection at nextIndex - 1 counts'
    expect(describeSent(leader), rule).toBe('nothing')
    expect(progressOfB(leader)?.nextIndex, rule).toBe(4)
  })

  test('if the probe is lost, the acknowledgement of a heartbeat ends the probing', () => {
    const leader = leaderOf4([1, 1]).proposes('x').timesOut()
    expect(
      describeSentTo('b', leader),
      'sending a probe must not advance nextIndex, so the heartbeat has the same prevIndex',
    ).toBe('append nothing after 2 of term 1, committed 0')
    leader.receives('b', appended(2))
    expect(
      describeSentTo('b', leader),
      'an acknowledgement must end the probing, and the leader must then send the entries that follow the matchIndex in the reply',
    ).toBe('append entries of terms 4 4 after 2 of term 1, committed 0')
  })

  test('if the probe is lost, the rejection of a heartbeat causes the next probe', () => {
    const leader = leaderOf4([1, 1]).timesOut().receives('b', refused(2, 1))
    expect(
      describeSentTo('b', leader),
      'the rejection of the latest probe, whose prevIndex is nextIndex - 1, must cause a new probe further back',
    ).toBe('append entries of terms 1 1 4 after the beginning, committed 0')
  })

  test('no append has more than entriesMax entries', () => {
    const leader = leaderOf4([1, 1, 3, 3], { entriesMax: 2 }).receives('b', refused(4, 1))
    expect(describeSentTo('b', leader), 'a probe must carry at most entriesMax entries').toBe(
      'append entries of terms 1 1 after the beginning, committed 0',
    )
  })
})

describe("the leader's record of a follower's progress", () => {
  test('matchIndex is what the follower acknowledged, not what was sent', () => {
    const leader = leaderOf4([1, 1]).proposes('x').proposes('y').receives('b', appended(3))
    const rule =
      'use the acknowledged index. The leader has 5 entries and may have sent them all, but messages can be lost'
    expect(progressOfB(leader)?.matchIndex, rule).toBe(3)
    leader.receives('b', appended(4))
    expect(progressOfB(leader)?.matchIndex, rule).toBe(4)
  })

  test('matchIndex never decreases', () => {
    const leader = leaderOf4([1, 1]).receives('b', appended(3)).receives('b', appended(2))
    expect(
      progressOfB(leader)?.matchIndex,
      'matchIndex must never decrease, because an older reply can arrive late',
    ).toBe(3)
  })

  test('acknowledged entries are never resent, whatever a rejection says', () => {
    const leader = leaderOf4([1, 1, 1]).proposes('x').receives('b', appended(4))
    leader.receives('b', refused(5, 1))
    const rule = 'a rejection above matchIndex must cause a new probe, with nextIndex no lower than matchIndex + 1'
    expect(describeSentTo('b', leader), rule).toBe('append an entry of term 4 after 4 of term 4, committed 0')
    expect(progressOfB(leader)?.matchIndex, `${rule}, and matchIndex must not change`).toBe(4)
  })

  test('acknowledged entries are not resent when an older acknowledgement arrives late', () => {
    const leader = leaderOf4([1, 1, 1]).proposes('x').receives('b', appended(4)).receives('b', refused(5, 1))
    leader.receives('b', appended(3))
    const again = leader.messages.filter((message) => message.kind === 'append' && message.prevIndex < 4)
    expect(
      again.length,
      `streaming must resume after the highest acknowledged index, even if this reply has a lower one (b has acknowledged 4 entries, but now gets: ${describeSentTo('b', leader)})`,
    ).toBe(0)
    expect(progressOfB(leader)?.nextIndex, 'nextIndex must be past all acknowledged entries').toBeGreaterThan(4)
  })

  test('a rejection that is older than an acknowledgement is ignored', () => {
    const leader = leaderOf4([1, 1, 1]).receives('b', appended(4))
    for (const late of [refused(3, 1), refused(4, 2, 1)]) {
      leader.receives('b', late)
      expect(
        describeSent(leader),
        'a rejection whose prevIndex is at or below matchIndex is stale, and must change nothing',
      ).toBe('nothing')
    }
    leader.proposes('x')
    expect(
      describeSentTo('b', leader),
      'a rejection whose prevIndex is at or below matchIndex is stale, and must change nothing',
    ).toBe('append an entry of term 4 after 4 of term 4, committed 0')
  })

  test.each([
    ['an acknowledgement', appended(3, 3)],
    ['a rejection', refused(2, 1, undefined, 3)],
  ])('%s from an earlier term is ignored', (_, answer) => {
    const leader = leaderOf4([1, 1]).receives('b', answer)
    expect(
      describeSent(leader),
      'a reply from another term must be ignored, because the logs may have changed since',
    ).toBe('nothing')
    expect(
      progressOfB(leader)?.matchIndex,
      'a reply from another term must be ignored, because the logs may have changed since',
    ).toBe(0)
  })

  test("an acknowledgement past the end of the leader's log is ignored", () => {
    const leader = leaderOf4([1, 1]).receives('b', appended(9))
    expect(
      progressOfB(leader)?.matchIndex,
      'an acknowledgement whose matchIndex is past the end of the leader’s log must be ignored',
    ).toBe(0)
  })

  test('a server that is no longer the leader ignores replies', () => {
    for (const answer of [appended(3), refused(2, 1)]) {
      const server = new OneServer({ term: 4, log: [1, 1, 4] }).receives('b', answer)
      expect(describeSent(server), 'only a leader sends entries').toBe('nothing')
    }
  })
})

describe('an entry that a majority has acknowledged', () => {
  test('is committed as soon as the deciding reply arrives', () => {
    const leader = leaderOf4([1, 1]).settles().receives('b', appended(3))
    expect(
      leader.state.commitIndex,
      'an acknowledgement may commit entries, so the leader must call onMatch after it updates matchIndex',
    ).toBe(3)
  })

  test('is committed even if the follower lacks later entries', () => {
    const leader = leaderOf4([1, 1], { entriesMax: 1 }).proposes('x', 'y', 'z').settles()
    for (const matchIndex of [3, 4, 5]) {
      leader.receives('b', appended(matchIndex))
      const rule = `a and b have ${matchIndex} of 6 entries. Under load a follower never has them all, so waiting for that commits nothing`
      expect(leader.state.commitIndex, rule).toBe(matchIndex)
    }
  })

  test('is reported as committed in the next append', () => {
    const leader = leaderOf4([1, 1]).proposes('x').settles().receives('b', appended(3))
    const toB = leader.messages.filter((message) => message.to === 'b')
    const committed = toB.flatMap((message) => (message.kind === 'append' ? [message.commitIndex] : []))
    const rule = 'this reply commits entry 3, so call onMatch before you send the append with entry 4'
    expect(committed, rule).toEqual([3])
  })
})
