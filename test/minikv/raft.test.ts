/** The rules of our minikv's Raft, one at a time. A simulated cluster reaches some of them only in rare runs. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { RaftState } from '#minikv/raft-state'
import { leaderWith, membersOf, nodeWith, settledLeader } from './raft-node.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const EMPTY = { id: '', oldest: 0, commands: [] }

describe('an election', () => {
  test('a candidate saves its own vote, and votes for no rival', () => {
    const node = nodeWith([1, 2, 2])
    expect(node.campaign()).toMatchObject([...'bc'].map((to) => ({ to, term: 3, lastIndex: 3, lastTerm: 2 })))
    expect(node.grants('b', 3)).toBe(false)
    const restarted = new RaftState(node.state.takeUnsaved(), membersOf('abc'))
    expect([restarted.term, restarted.votedFor, restarted.lastIndex]).toEqual([3, 'a', 3])
  })

  test('a node votes once in each term, even after a heartbeat', () => {
    const node = nodeWith([])
    expect([node.grants('b', 1), node.grants('c', 1), node.grants('b', 1)]).toEqual([true, false, true])
    node.append(1, [], [])
    expect([node.grants('c', 1), node.grants('c', 2), node.grants('c', 1)]).toEqual([false, true, false])
    expect(new RaftState(node.state.takeUnsaved(), membersOf('abc')).votedFor).toBe('c')
    expect(node.grants('stranger', 3), 'it may be a member that this node has not heard of').toBe(true)
  })

  test.each([
    [9, 1, false],
    [2, 2, false],
    [3, 2, true],
    [1, 3, true],
  ])('a log that ends at index %i in term %i is as new as 1, 2, 2: %s', (lastIndex, lastTerm, isGranted) => {
    expect(nodeWith([1, 2, 2]).grants('b', 4, lastIndex, lastTerm)).toBe(isGranted)
  })

  test.each(['abcd', 'abcde'])('a candidate among %s needs three distinct votes of its current term', (members) => {
    const node = nodeWith([], members)
    node.campaign()
    node.vote('d', 1)
    node.campaign()
    node.vote('c', 1)
    for (const from of ['b', 'b', 'stranger']) node.vote(from, 2)
    expect(node.raft.leader).toBeUndefined()
    node.vote('c', 2)
    expect(node.raft.leader).toBe('a')
  })

  test('a candidate follows a leader of its term, and a leader steps down in a newer term', () => {
    const candidate = nodeWith([])
    candidate.campaign()
    candidate.append(1, [], [])
    candidate.vote('c', 1)
    expect(candidate.raft.leader).toBe('b')
    const leader = leaderWith([1])
    leader.reply('b', 0, false, 3)
    expect([leader.raft.role.name, leader.state.term, leader.wait(399)]).toEqual(['follower', 3, []])
  })

  test('each election has a new random timeout of 400 to 800 ms', () => {
    const node = nodeWith([])
    const timeouts = Array.from({ length: 100 }, () => node.timeOut() && node.raft.timeoutAt - performance.now())
    expect([Math.min(...timeouts), Math.max(...timeouts)].map((ms) => Math.floor(ms / 100))).toEqual([4, 7])
  })

  test('nodes that start together time out at different times, even if the system time jumps', () => {
    const nodes = Array.from({ length: 20 }, () => nodeWith([]))
    vi.setSystemTime(Date.now() + 60_000)
    vi.advanceTimersByTime(399)
    expect(nodes.flatMap((node) => node.wait(0))).toEqual([])
    expect(new Set(nodes.map(({ raft }) => raft.timeoutAt)).size).toBeGreaterThan(1)
  })

  test('a candidate takes no request, and any message of a newer term makes it a follower without a vote', () => {
    const { raft, state, campaign, vote } = nodeWith([])
    campaign()
    raft.propose(EMPTY)
    vote('b', 5)
    expect([raft.role.name, state.term, state.votedFor, state.lastIndex]).toEqual(['follower', 5, null, 0])
  })

  test('a node that is alone elects itself, and commits by itself', () => {
    const { raft, state, timeOut, wait } = nodeWith([1], 'a')
    timeOut()
    wait(0)
    expect([raft.leader, state.commitIndex]).toEqual(['a', 2])
  })

  test('a newer term is saved even without a vote, and its leader is not yet known', () => {
    const node = nodeWith([1])
    node.append(1, [1, 1], [])
    node.state.takeUnsaved()
    node.grants('c', 2, 0, 0)
    expect([node.raft.leader, node.state.takeUnsaved()]).toEqual([
      undefined,
      [{ type: 'term', term: 2, votedFor: null, members: 'a,b,c' }],
    ])
  })

  test('a vote or a heartbeat postpones the next election, and a refusal does not', () => {
    const node = nodeWith([1])
    for (const postpone of [() => node.grants('b', 2), () => node.append(2, [7, 2], [])]) {
      vi.advanceTimersByTime(800)
      postpone()
      expect([node.wait(399), node.state.term]).toEqual([[], 2])
    }
    const { timeoutAt } = node.raft
    expect([node.grants('c', 3, 0, 0), node.raft.timeoutAt]).toEqual([false, timeoutAt])
  })
})

describe('a follower', () => {
  test('rejects entries that do not continue its log, and tells an old leader only its term', () => {
    const node = nodeWith([1, 2])
    expect(node.append(3, [2, 3], [3], 2)).toMatchObject([{ accepted: false }])
    expect(node.append(3, [500, 3], [3], 2)).toMatchObject([{ accepted: false, index: 2 }])
    expect(node.append(3, [2, 1], [], 2)).toMatchObject([{ accepted: false }])
    expect(node.append(2, [2, 2], [2], 2)).toMatchObject([{ type: 'newerTerm', term: 3 }])
    expect([node.log(), node.state.commitIndex]).toEqual([[1, 2], 0])
  })

  test('that only lacks entries asks for those, and for none that it has', () => {
    expect(nodeWith(Array(250).fill(1)).append(1, [260, 1], [])).toMatchObject([{ accepted: false, index: 250 }])
  })

  test.each([3, 250])('with %i entries sends its leader back before a conflict at the last one', (length) => {
    const [reply] = nodeWith(Array(length).fill(1)).append(2, [length, 2], [])
    expect(reply).toMatchObject({ accepted: false, index: Math.max(0, length - 100) })
  })

  test('replaces an entry of a later term too, if the leader has an earlier one there', () => {
    const node = nodeWith([1, 3, 3])
    node.append(4, [1, 1], [2])
    expect(node.log()).toEqual([1, 2])
  })

  test('removes entries only at a conflict, and commits only what it has compared', () => {
    const node = nodeWith([1, 1, 1, 1])
    expect(node.append(2, [], [1], 3)).toMatchObject([{ accepted: true, index: 1 }])
    expect([node.log(), node.state.commitIndex]).toEqual([[1, 1, 1, 1], 1])
    node.append(2, [1, 1], [2, 2], 2)
    node.append(2, [], [1])
    node.raft.propose(EMPTY)
    expect([node.log(), node.state.commitIndex]).toEqual([[1, 2, 2], 2])
    expect(new RaftState(node.state.takeUnsaved(), membersOf('abc')).lastIndex).toBe(3)
  })
})

describe('a leader', () => {
  test('commits what a majority has confirmed, and older entries only with one of its own', () => {
    const node = leaderWith([1, 1], 'abcde')
    expect(node.log()).toEqual([1, 1, 2])
    node.reply('b', 2)
    node.reply('c', 2)
    node.reply('b', 3)
    node.reply('d', 3, false)
    node.reply('e', 3, true, 1)
    node.reply('b', 1)
    expect(node.state.commitIndex).toBe(0)
    expect(node.reply('c', 3)).toMatchObject([...'bc'].map((to) => ({ to, commitIndex: 3 })))
    expect(node.reply('e', 3), 'a slower follower gets the news too').toMatchObject([{ to: 'e', commitIndex: 3 }])
  })

  test('sends new entries at once and only once, and a steady load does not postpone its heartbeat', () => {
    const node = settledLeader()
    node.raft.propose(EMPTY)
    expect(node.wait(50)).toMatchObject([...'bc'].map((to) => ({ to, previousIndex: 1, entries: [{ term: 1 }] })))
    expect([node.reply('b', 1), node.wait(49), node.wait(1).length]).toEqual([[], [], 2])
  })

  test('sends no entry before the logs are known to match, and forgets what followers confirmed in its earlier term', () => {
    const node = leaderWith([1, 1], 'abcde')
    node.reply('b', 3)
    node.append(3, [1, 1], [3])
    node.campaign()
    const sent = [...'cd'].flatMap((from) => node.vote(from, 4))
    expect(sent).toMatchObject(Array(4).fill({ previousIndex: 2, previousTerm: 3, entries: [] }))
    expect(node.reply('c', 2)).toMatchObject([{ to: 'c', entries: [{ term: 4 }] }])
    node.reply('c', 3)
    expect(node.state.commitIndex).toBe(0)
  })

  test('that has gone back skips ahead at a late confirmation, and ignores a late rejection', () => {
    const node = leaderWith([1, 1, 1])
    expect(node.reply('b', 1, false)).toMatchObject([{ previousIndex: 1, entries: [] }])
    expect([node.reply('b', 1, false), node.reply('b', 3, false)]).toEqual([[], []])
    expect(node.reply('b', 3)).toMatchObject([{ previousIndex: 3, entries: [{ term: 2 }] }])
  })

  test('sends each entry once to repair a conflict of 20,000 entries', () => {
    const leader = leaderWith([1, ...Array(20_000).fill(3)])
    const follower = nodeWith([1, ...Array(20_000).fill(2)], 'ab')
    const appends = leader.wait(100)
    let sent = 0
    for (const append of appends) {
      if (append.type !== 'append' || append.to !== 'b') continue
      sent += append.entries.length
      for (const reply of follower.receive({ ...append, from: 'b' }))
        appends.push(...leader.receive({ ...reply, from: 'b' }))
    }
    expect(follower.log()).toEqual(leader.log())
    expect(sent).toBe(20_001) // with the leader's empty entry
  })

  test.each([
    [1, 3],
    [0, 2],
  ])('whose next two entries are %i bytes short of 64 KiB sends %i entries', (shortBytes, length) => {
    const node = settledLeader()
    const idLength = 2 ** 15 - JSON.stringify({ term: 1, request: { id: '', oldest: 0, commands: [] } }).length
    for (const each of [idLength, idLength - shortBytes, 1])
      node.raft.propose({ id: 'x'.repeat(each), oldest: 0, commands: [] })
    expect(node.wait(0).map((sent) => 'entries' in sent && sent.entries.length)).toEqual([length, length])
  })

  test('compares numbers, not digits, to find what a majority has', () => {
    const node = leaderWith([])
    for (let count = 0; count < 10; count++) node.raft.propose(EMPTY)
    node.reply('b', 9)
    node.reply('c', 10)
    expect(node.state.commitIndex).toBe(10)
  })

  test('has one append with entries in flight to a follower, and resends it if it was lost', () => {
    const node = settledLeader()
    const command = { name: 'SET', key: 'k', value: 'x'.repeat(300_000) } as const
    for (const id of ['1', '2']) node.raft.propose({ id, oldest: 0, commands: [command] })
    const appendOf = (id: string) => ({ to: 'b', entries: [{ request: { id } }] })
    expect(node.wait(0)[0]).toMatchObject(appendOf('1'))
    expect(node.wait(100)[0]).toMatchObject({ to: 'b', previousIndex: 2, entries: [] })
    expect(node.reply('b', 1, false)).toMatchObject([appendOf('1')])
    expect(node.reply('b', 2)).toMatchObject([appendOf('2')])
  })
})

test('a saved state belongs to its members, in whatever order they are listed', () => {
  const saved = nodeWith([1]).state.takeUnsaved()
  expect(new RaftState(saved, membersOf('cab')).lastIndex).toBe(1)
  expect(() => new RaftState(saved, membersOf('a'))).toThrow('a,b,c before, and now a')
})
