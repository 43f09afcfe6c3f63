/** Stage 7's rules in our minikv's Raft: snapshots, reads, trial elections and changes of members. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { Command } from '#minikv/command'
import { changeMembers, parseChange } from '#minikv/members'
import type { Snapshot } from '#minikv/messages'
import { RaftState } from '#minikv/raft-state'
import { Sessions } from '#minikv/sessions'
import { leaderWith, membersOf, nodeWith, settledLeader } from './raft-node.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

type Node = ReturnType<typeof nodeWith>

const READ = { type: 'read', from: 'a', request: { id: 'read', commands: [] } } as const
const read = ({ raft }: Node) => raft.read({ ...READ, request: { id: 'read', commands: [] } })
const keysOf = (count: number): Command[] =>
  Array.from({ length: count }, (_, key) => ({ name: 'SET', key: `${key}`, value: 'x'.repeat(40_000) }))

function snapshotAt(index: number, term: number, commands: Command[] = []): Snapshot {
  return { index, term, commands, membership: { members: membersOf('abc'), removed: [] } }
}

function install(node: Node, snapshot: Snapshot, offset = 0, total = snapshot.commands.length, term = 3) {
  return node.receive({ type: 'install', from: 'b', term, snapshot, offset, total })
}

/** Returns the error, or the new members. */
function change({ raft, state }: Node, words: string) {
  const parsed = parseChange(['MEMBER', ...words.split(' ')])
  const result = 'id' in parsed ? changeMembers(parsed, raft, state) : parsed
  return 'text' in result ? result.text : raft.members.join('')
}

describe('a snapshot', () => {
  test('is restored with the vote and the later entries, and decides votes when the log is empty', () => {
    const node = nodeWith([1, 2, 2])
    node.grants('c', 3)
    node.state.compact(snapshotAt(2, 2, keysOf(2)))
    const state = new RaftState(node.state.allChanges(), membersOf('abc'))
    expect(state).toMatchObject({ term: 3, votedFor: 'c', lastIndex: 3, snapshot: node.state.snapshot })
    node.state.compact(snapshotAt(3, 2))
    const empty = nodeWith([], 'abc', new RaftState(node.state.allChanges(), membersOf('abc')))
    expect([empty.raft.commitIndex, empty.grants('b', 4, 9, 1), empty.grants('b', 4, 3, 2)]).toEqual([3, false, true])
  })

  test('leaves the entries since the previous one in memory', () => {
    const { state } = nodeWith([1, 1, 2, 2, 3])
    for (const index of [2, 4]) state.compact(snapshotAt(index, state.termAt(index)))
    expect([state.start, state.terms()]).toEqual([{ index: 2, term: 1 }, [2, 2, 3]])
  })

  test.each([
    ['the log has its last entry', 2, 1, [1, 1, 1]],
    ['the log has another entry there', 2, 2, []],
    ['the log is shorter', 5, 2, []],
  ])('is confirmed if %s', (_, index, term, log) => {
    const node = nodeWith([1, 1, 1])
    expect(install(node, snapshotAt(index, term))).toMatchObject([{ accepted: true, index }])
    expect([node.log(), node.raft.commitIndex]).toEqual([log, index])
  })

  test('that is older than the installed one changes nothing, and neither does an older append', () => {
    const node = nodeWith([])
    install(node, snapshotAt(5, 2))
    node.append(3, [5, 2], [3])
    install(node, snapshotAt(4, 2))
    expect(node.append(3, [1, 1], [1])).toMatchObject([{ accepted: true, index: 5 }])
    expect([node.state.start.index, node.log(), node.raft.commitIndex]).toEqual([5, [3], 5])
  })

  test.each([
    ['index', 6, 3],
    ['term', 5, 4],
  ])('is not completed by a piece with another %s', (_, index, term) => {
    const node = nodeWith([])
    expect(install(node, snapshotAt(5, 2, keysOf(1)), 0, 2)).toMatchObject([{ accepted: true, received: 1 }])
    expect(install(node, snapshotAt(index, 2, keysOf(1)), 1, 2, term)).toMatchObject([{ accepted: false, received: 0 }])
  })

  test('is sent one piece at a time, is resent after a loss, and is finished although there is a newer one', () => {
    const leader = leaderWith([1, 1, 1])
    const follower = nodeWith([], 'ab')
    leader.reply('c', 4)
    for (const index of [2, 3]) leader.state.compact(snapshotAt(index, 1, keysOf(5)))
    const toB = (sent: ReturnType<Node['wait']>) => sent.filter(({ to }) => to === 'b')
    const deliver = (sent: ReturnType<Node['wait']>) =>
      toB(
        sent
          .flatMap((message) => follower.receive({ ...message, from: 'b' }))
          .flatMap((reply) => leader.receive({ ...reply, from: 'b' })),
      )
    const [lost] = deliver(toB(leader.reply('b', 0, false)))
    expect(lost).toMatchObject({ offset: 2, snapshot: { commands: { length: 2 } } })
    leader.state.compact(snapshotAt(4, 2))
    const heartbeat = toB(leader.wait(100))
    expect(heartbeat).toMatchObject([{ offset: 4, snapshot: { index: 3, commands: [] } }])
    const resent = deliver(heartbeat)
    expect(resent).toEqual([lost])
    expect(deliver(deliver(resent))).toMatchObject([{ type: 'append', previousIndex: 3 }])
    expect(follower.state.snapshot).toEqual(snapshotAt(3, 1, keysOf(5)))
  })
})

describe('a session', () => {
  const admits = (sessions: Sessions, id: string, oldest?: number) =>
    sessions.admit({ id, commands: [], ...(oldest !== undefined && { oldest }) })

  test('admits a request that was overtaken, and no copy, even after it has forgotten the number', () => {
    const first = new Sessions()
    expect([admits(first, 's/2', 1), admits(first, 's/2', 1), admits(first, 't/2', 2)]).toEqual([true, false, true])
    const sessions = new Sessions(first.snapshot())
    expect([admits(sessions, 's/1', 1), admits(sessions, 's/2', 1)]).toEqual([true, false])
    expect([admits(sessions, 's/4', 4), admits(sessions, 's/1', 1), admits(sessions, 's/3', 1)]).toEqual([
      true,
      false,
      false,
    ])
    expect(sessions.snapshot()[0]).toEqual(['s', 4, [4]])
  })

  test('of a log without numbers keeps its IDs until a numbered request follows', () => {
    const sessions = new Sessions()
    expect([admits(sessions, 'x'), admits(sessions, 'y'), admits(sessions, 'x')]).toEqual([true, true, false])
    admits(sessions, 's/1', 1)
    expect(sessions.oldIds.size).toBe(0)
  })
})

describe('a read', () => {
  test('waits for a reply to a round that began after it, and shares the next round with others', () => {
    const node = settledLeader()
    read(node)
    expect(node.wait(0)).toMatchObject([{ round: 1 }, { round: 1 }])
    read(node)
    read(node)
    expect([node.reply('b', 1), node.raft.confirmedReads]).toEqual([[], []])
    expect(node.reply('b', 1, true, 1, 1)).toMatchObject([{ round: 2 }, { round: 2 }])
    expect(node.raft.confirmedReads.splice(0)).toEqual([READ])
    node.reply('c', 1, true, 1, 2)
    expect([node.raft.confirmedReads, node.state.lastIndex]).toEqual([[READ, READ], 1])
  })

  test('at a new leader waits until its empty entry is committed', () => {
    const node = leaderWith([1])
    read(node)
    node.wait(0)
    node.reply('b', 1, true, 2, 1)
    expect(node.raft.confirmedReads).toEqual([])
    node.reply('b', 2, true, 2, 1)
    expect(node.raft.confirmedReads).toEqual([READ])
  })
})

describe('leadership', () => {
  test("ends after a second without a majority's replies, for which requests for votes don't count", () => {
    const node = settledLeader()
    node.wait(900)
    node.reply('b', 1)
    node.wait(1_000)
    expect([node.grants('b', 1, 9, 9, true), node.raft.leader]).toEqual([false, 'a'])
    node.wait(1)
    expect([node.raft.leader, node.state.term, node.state.votedFor]).toEqual([undefined, 1, 'a'])
  })

  test('is defended by a follower for the shortest election timeout, and a trial vote saves nothing', () => {
    const node = nodeWith([1])
    node.append(1, [1, 1], [])
    node.state.takeUnsaved()
    vi.advanceTimersByTime(399)
    expect(node.grants('c', 1, 9, 9, true)).toBe(false)
    vi.advanceTimersByTime(1)
    node.raft.timeoutAt = Infinity
    expect([node.grants('c', 1, 0, 0, true), node.grants('c', 1, 9, 9, true)]).toEqual([false, true])
    expect(node.state.takeUnsaved()).toEqual([])
  })

  test('is not won by trial votes', () => {
    const node = nodeWith([])
    node.timeOut()
    expect(node.state.term).toBe(0)
    node.vote('b', 0, true)
    node.vote('c', 1, true)
    expect([node.raft.role.name, node.state.term]).toEqual(['candidate', 1])
  })
})

describe('a change of members', () => {
  test.each([
    ['ADD', 'ERR usage'],
    ['DROP c', 'ERR usage'],
    ['ADD d', 'ERR a peer must have the form ID=HOST:PORT, got "d"'],
    ['ADD d=d:0', 'ERR a port must be'],
    ['ADD d=d:1\r\n+OK', String.raw`ERR "d=d:1\r\n+OK" is not`],
    ['ADD b=d:1', 'ERR b is already a member'],
    ['ADD d=b:7000', 'ERR b listens there'],
    ['remove d', 'ERR d is not a member'],
  ])('%j is refused with the reason', (words, reason) => {
    expect(change(settledLeader(), words)).toContain(reason)
  })

  test("waits for a commit in the leader's term, and for the previous change", () => {
    const node = leaderWith([], 'abcd')
    node.reply('b', 1)
    expect(change(node, 'REMOVE d')).toMatch(/^NOTDONE .* just been elected/)
    node.reply('c', 1)
    expect([change(node, 'REMOVE d'), change(node, 'REMOVE c')]).toEqual([
      'abc',
      'NOTDONE another change is in progress',
    ])
    node.reply('d', 2)
    expect(node.raft.commitIndex, 'the removed node does not count').toBe(1)
    node.reply('b', 2)
    expect([change(node, 'ADD d=e:1'), change(node, 'REMOVE c')]).toEqual([expect.stringContaining('new ID'), 'ab'])
  })

  test('is undone if its entry is overwritten', () => {
    const node = settledLeader()
    change(node, 'REMOVE c')
    node.append(2, [1, 1], [2])
    expect(node.raft.members).toEqual([...'abc'])
  })

  test('needs the new node, and a majority of the new members, to have answered', () => {
    const node = leaderWith([])
    node.reply('b', 1)
    expect([change(node, 'REMOVE b'), change(node, 'ADD d=d:1')]).toEqual([
      'NOTDONE no majority would be up',
      'NOTDONE d is down, or catching up',
    ])
    node.reply('d', 1)
    expect([node.raft.members.length, change(node, 'ADD d=d:1')]).toEqual([3, 'abcd'])
  })

  test('keeps sending to a silent learner for 10 s, because a large message may be on its way', () => {
    const node = settledLeader()
    change(node, 'ADD d=d:1')
    const sendsToLearner = Array.from({ length: 22 }, () => {
      node.reply('b', 1)
      return node.wait(500).some(({ to }) => to === 'd')
    })
    expect(sendsToLearner).toEqual([...Array(21).fill(true), false])
  })

  test('does not count what a learner confirmed before it was started with an empty log', () => {
    const node = settledLeader()
    change(node, 'ADD d=d:1')
    node.reply('d', 1)
    node.reply('d', 0, false)
    expect(change(node, 'ADD d=d:1')).toBe('NOTDONE d is down, or catching up')
    node.reply('d', 1)
    expect(change(node, 'ADD d=d:1')).toBe('abcd')
  })

  test('that removes a leader which had joined is finished by that leader after a restart', () => {
    const before = new RaftState([], [])
    before.setTerm(1, 'a')
    before.setEntry(1, { term: 1, request: null, membership: { members: membersOf('ab'), removed: [] } })
    before.setEntry(2, { term: 1, request: null, membership: { members: membersOf('b'), removed: ['a'] } })
    const node = nodeWith([], '', before)
    node.campaign()
    expect(node.raft.leader, 'its own vote does not count').toBeUndefined()
    node.vote('b')
    expect(node.raft.leader).toBe('a')
    expect(node.reply('b', 3)).toMatchObject([{ commitIndex: 3 }])
    expect([node.raft.leader, node.timeOut()]).toEqual([undefined, []])
  })

  test('leaves no new node ahead of the term of those that need its vote', () => {
    const [joining, member] = [nodeWith([], ''), nodeWith([1])]
    joining.grants('c', 5)
    for (const request of member.timeOut())
      for (const answer of joining.receive({ ...request, from: 'b' })) member.receive({ ...answer, from: 'b' })
    expect(member.state.term).toBe(5)
  })

  test('must come before a node that is joining campaigns', () => {
    expect(nodeWith([], '').timeOut()).toEqual([])
  })
})
