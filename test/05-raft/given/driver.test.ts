import { beforeEach, describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Save } from '#raft/core/effects'
import { COMMAND_BYTES_MAX, type Entry, type Message, type ServerId, type Term } from '#raft/core/messages'
import type { Saved } from '#raft/disk/storage'
import { Driver, type DriverOptions, type Outcome } from '#raft/driver/driver'

/** A disk whose saves complete only when the test says so. */
class SlowDisk {
  readonly pendingSaves: { readonly save: Save; readonly done: () => void }[] = []
  readonly saved: Saved | undefined

  constructor(saved?: Saved) {
    this.saved = saved
  }

  save(save: Save, done: () => void): void {
    this.pendingSaves.push({ save, done })
  }

  /** Completes the oldest save. */
  finish(): void {
    const oldest = this.pendingSaves.shift()
    if (oldest === undefined) throw new RangeError('nothing is being saved')
    oldest.done()
  }

  /** Completes all saves, including those that the completions cause. */
  finishAll(): void {
    while (this.pendingSaves.length > 0) this.finish()
  }
}

let clock: VirtualClock
let disk: SlowDisk
let sent: string[]
let applied: string[]
let driver: Driver

function start(
  members: readonly ServerId[] = ['a', 'b', 'c'],
  saved?: Saved,
  options: Pick<DriverOptions, 'atTurnEnd' | 'isStable' | 'leases'> = {},
): void {
  clock = new VirtualClock()
  disk = new SlowDisk(saved)
  sent = []
  applied = []
  driver = new Driver({
    id: 'a',
    members,
    clock,
    random: new Random(1),
    storage: disk,
    send: (to, message) => sent.push(`${to}: ${message.kind} ${message.term}`),
    apply: (index, { term }) => applied.push(`${index} of term ${term}`),
    ...options,
  })
}

beforeEach(() => start())

/** Makes a the leader, with the vote of b. */
function lead(): void {
  driver.campaign()
  disk.finishAll()
  driver.receive('b', { kind: 'vote', term: driver.state.term, granted: true })
  expect(driver.state.role.kind).toBe('leader')
  disk.finishAll()
}

function receiveAppend(
  term: Term,
  prevIndex: number,
  prevTerm: Term,
  terms: readonly Term[],
  commitIndex: number,
): void {
  const entries = terms.map((each) => ({ term: each }))
  driver.receive('b', { kind: 'append', term, prevIndex, prevTerm, entries, commitIndex })
}

/** Proposes a command. Returns an array that collects every outcome reported for it. */
function propose(): Outcome[] {
  const outcomes: Outcome[] = []
  driver.propose(Uint8Array.of(1), (outcome) => outcomes.push(outcome))
  return outcomes
}

describe('a message', () => {
  test('that promises something waits for the save that makes it true', () => {
    driver.campaign()
    expect(sent, 'the term and the vote are not on disk').toEqual([])
    disk.finish()
    expect(sent, 'the term and the vote are now on disk').toEqual(['b: requestVote 1', 'c: requestVote 1'])
  })

  test('that waits for an earlier save does not wait for a later one', () => {
    driver.receive('b', { kind: 'requestVote', term: 1, lastIndex: 0, lastTerm: 0 })
    driver.receive('c', { kind: 'requestVote', term: 2, lastIndex: 0, lastTerm: 0 })
    expect(disk.pendingSaves.length, 'each vote is saved').toBe(2)
    disk.finish()
    expect(sent, 'the vote of term 1 is on disk, but that of term 2 is not').toEqual(['b: vote 1'])
    disk.finish()
    expect(sent, 'the vote of term 2 is now on disk too').toEqual(['b: vote 1', 'c: vote 2'])
  })

  test('that changes nothing still waits for the save in progress', () => {
    const request: Message = { kind: 'requestVote', term: 1, lastIndex: 0, lastTerm: 0 }
    driver.receive('b', request)
    driver.receive('b', request)
    expect(disk.pendingSaves.length, 'the vote was already granted').toBe(1)
    expect(sent, 'the vote is not on disk').toEqual([])
    disk.finish()
    expect(sent, 'the replies are sent in the order of the requests').toEqual(['b: vote 1', 'b: vote 1'])
  })

  test('that promises nothing new is sent immediately, so a leader replicates entries before they are on its own disk', () => {
    lead()
    sent = []
    driver.receive('b', { kind: 'appended', term: 1, matchIndex: 1 })
    propose()
    expect(disk.pendingSaves.length, 'the command is being saved').toBe(1)
    expect(sent, 'the command is already in flight to b').toEqual(['b: append 1'])
  })

  test('to the server itself never reaches the network', () => {
    lead()
    expect(
      sent.filter((line) => line.startsWith('a')),
      "the server's vote for itself",
    ).toEqual([])
  })
})

describe('time', () => {
  test('starts an election when no leader makes contact, and a heartbeat resets the timeout', async () => {
    const dueMs = clock.nextAtMs ?? 0
    expect(dueMs, 'a timeout is drawn at startup').toBeGreaterThanOrEqual(150)
    await clock.advance(dueMs - 1)
    receiveAppend(1, 0, 0, [], 0)
    await clock.advance(140)
    expect(driver.state.role.kind, 'the server received a heartbeat').toBe('follower')
    await clock.advance(200)
    expect(driver.state.role.kind, 'no heartbeat arrived for longer than any election timeout').toBe('candidate')
    expect(clock.pending, 'one timer is set, and earlier ones are cancelled').toBe(1)
  })

  test('is tracked with one timer, which is not rescheduled by every message that delays the election', async () => {
    const firstMs = clock.nextAtMs ?? 0
    await clock.advance(140)
    receiveAppend(1, 0, 0, [], 0)
    expect(clock.nextAtMs, 'the timer keeps its original time').toBe(firstMs)
    await clock.advance(firstMs - 140)
    expect(driver.state.role, 'the timer fires without starting an election').toMatchObject({
      kind: 'follower',
      electionDueMs: clock.nextAtMs,
    })
  })

  test('makes a leader send heartbeats', async () => {
    lead()
    sent = []
    await clock.advance(100)
    expect(sent, 'a heartbeat is due every 50 ms').toEqual(['b: append 1', 'c: append 1', 'b: append 1', 'c: append 1'])
  })
})

describe("the state on a server's disk", () => {
  test('is restored at startup', () => {
    const entries: Entry[] = [{ term: 1 }, { term: 3 }]
    start(['a', 'b', 'c'], { term: 4, votedFor: 'c', log: { entries } })
    driver.receive('b', { kind: 'requestVote', term: 4, lastIndex: 9, lastTerm: 4 })
    expect(driver.state.votedFor, 'the server has already voted in term 4').toBe('c')
    receiveAppend(4, 2, 3, [], 2)
    expect(applied, 'committed entries are applied starting from the first').toEqual(['1 of term 1', '2 of term 3'])
  })
})

describe('a proposal', () => {
  test('is reported as committed when it is, and not before', () => {
    lead()
    const outcomes = propose()
    disk.finishAll()
    expect(outcomes, 'only the leader has the entry').toEqual([])
    driver.receive('b', { kind: 'appended', term: 1, matchIndex: 2 })
    expect(outcomes, 'a majority has the entry on disk').toEqual([{ kind: 'committed', index: 2 }])
    expect(applied, 'the entry must be applied to the state machine').toEqual(['1 of term 1', '2 of term 1'])
    driver.receive('c', { kind: 'appended', term: 1, matchIndex: 2 })
    expect(outcomes.length, 'once').toBe(1)
  })

  test("is declined immediately by a follower, with the leader's name if it is known", () => {
    expect(propose(), 'no leader is known').toEqual([{ kind: 'declined', leader: undefined }])
    receiveAppend(1, 0, 0, [], 0)
    expect(propose(), 'b is the leader').toEqual([{ kind: 'declined', leader: 'b' }])
    expect(driver.state.log.entries, 'the command must not be in the log').toEqual([])
  })

  test('is reported as replaced when another entry is committed at its index', () => {
    lead()
    const outcomes = propose()
    receiveAppend(2, 1, 1, [2], 1)
    disk.finishAll()
    expect(
      outcomes,
      'index 2 has another entry, which may itself be overwritten, so the outcome is still open',
    ).toEqual([])
    receiveAppend(2, 2, 2, [], 2)
    expect(outcomes, 'entry 2 of term 2 is committed, so the command never will be').toEqual([{ kind: 'replaced' }])
  })

  test('gets its outcome even if the server has since accepted another command at the same index', () => {
    lead()
    const earlier = [propose(), propose(), propose()]
    receiveAppend(2, 1, 1, [2], 1) // truncates the log after entry 1
    disk.finishAll()
    lead() // in term 3, with the no-op at index 3
    const later = propose()
    disk.finishAll()
    driver.receive('b', { kind: 'appended', term: 3, matchIndex: 4 })
    expect(later, 'the command of term 3 is committed at 4').toEqual([{ kind: 'committed', index: 4 }])
    const rule = 'the commands of term 1 at indexes 2, 3 and 4 were replaced, and their proposers are still waiting'
    expect(earlier, rule).toEqual([[{ kind: 'replaced' }], [{ kind: 'replaced' }], [{ kind: 'replaced' }]])
  })

  test('is reported as committed even if another leader commits it', () => {
    lead()
    const outcomes = propose()
    receiveAppend(2, 2, 1, [2], 3)
    expect(outcomes, 'b also has the command, and committed it in term 2').toEqual([{ kind: 'committed', index: 2 }])
  })

  test('gets its own outcome, in order with other proposals', () => {
    lead()
    const reported: string[] = []
    for (const name of ['x', 'y', 'z']) {
      driver.propose(Uint8Array.of(1), (outcome) => reported.push(`${name} ${outcome.kind}`))
    }
    receiveAppend(2, 3, 1, [2, 2], 5)
    expect(reported, "x and y are in the next leader's log, and z is not").toEqual([
      'x committed',
      'y committed',
      'z replaced',
    ])
  })

  test('is declined immediately if it is too long for the log, without affecting the rest of its batch', () => {
    lead()
    const reported: string[] = []
    const long = new Uint8Array(COMMAND_BYTES_MAX + 1)
    driver.proposeAll([Uint8Array.of(1), long, Uint8Array.of(2)], ({ kind }, place) =>
      reported.push(`${place} ${kind}`),
    )
    expect(reported, 'the command must not be in the log').toEqual(['1 declined'])
    expect(driver.state.log.entries.length, 'the no-op, and two commands').toBe(3)
    disk.finishAll()
    driver.receive('b', { kind: 'appended', term: 1, matchIndex: 3 })
    expect(reported).toEqual(['1 declined', '0 committed', '2 committed'])
  })

  test('in a large batch shares one save, and one message to each follower', () => {
    lead()
    for (const from of ['b', 'c']) driver.receive(from, { kind: 'appended', term: 1, matchIndex: 1 })
    sent = []
    driver.proposeAll(
      Array.from({ length: 50 }, (_, n) => Uint8Array.of(n)),
      () => {},
    )
    expect(disk.pendingSaves.length).toBe(1)
    expect(sent).toEqual(['b: append 1', 'c: append 1'])
  })
})

test('every ReadIndex request is confirmed, even if a lease serves a later request first', () => {
  start(['a', 'b', 'c'], undefined, { isStable: true, leases: true })
  lead()
  driver.receive('b', { kind: 'appended', term: 1, matchIndex: 1 })
  const results: string[] = []
  const ask = (name: string) => driver.confirm((index) => results.push(`${name}: ${index}`))
  ask('first')
  ask('second')
  driver.receive('b', { kind: 'confirmed', term: 1, round: 1 })
  expect(results, 'b has not acknowledged the second round').toEqual(['first: 1'])
  ask('third')
  expect(results, 'the lease has started').toEqual(['first: 1', 'second: 1', 'third: 1'])
  driver.receive('b', { kind: 'confirmed', term: 1, round: 2 })
  expect(results.length, 'each request is confirmed once').toBe(3)
})

test.each([
  ['serves a read', 140, [1, 1]],
  ['serves no read', 150, [1]],
])('if the shortest election timeout is 150 ms, a lease %s after %i ms', async (_, afterMs, expected) => {
  start(['a', 'b', 'c'], undefined, { isStable: true, leases: true })
  lead()
  driver.receive('b', { kind: 'appended', term: 1, matchIndex: 1 })
  const results: unknown[] = []
  driver.confirm((index) => results.push(index))
  driver.receive('b', { kind: 'confirmed', term: 1, round: 1 })
  await clock.advance(afterMs)
  driver.confirm((index) => results.push(index))
  expect([driver.state.role.kind, results]).toEqual(['leader', expected])
})

test('the changes of one turn form one save, and the next turn’s save does not wait for the disk', () => {
  const tasks: (() => void)[] = []
  const endTurn = () => {
    for (const task of tasks.splice(0)) task()
  }
  start(['a', 'b', 'c'], undefined, { atTurnEnd: (task) => tasks.push(task) })
  receiveAppend(1, 0, 0, [1], 0)
  receiveAppend(1, 1, 1, [1, 1], 0)
  expect(disk.pendingSaves.length, 'the turn has not ended').toBe(0)
  endTurn()
  receiveAppend(1, 3, 1, [1], 0)
  endTurn()
  expect(disk.pendingSaves.map(({ save: { from, entries } }) => [from, entries.length])).toEqual([
    [1, 3],
    [4, 1],
  ])
  disk.finish()
  expect(sent, 'both replies waited for the same save').toEqual(['b: appended 1', 'b: appended 1'])
  disk.finish()
  expect(sent.length).toBe(3)
})
