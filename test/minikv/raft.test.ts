/** The rules of our minikv's Raft, one at a time. A simulated cluster reaches some of them only in rare runs. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Raft } from '#minikv/raft'
import { RaftState } from '#minikv/raft-state'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const entriesOf = (...terms: number[]) => terms.map((term) => ({ term, request: null }))

/** Node a, whose log has entries of these terms. Each method runs one turn, and returns the messages that it sent. */
function nodeWith(terms: number[], members = 'abc') {
  const state = new RaftState([])
  state.setTerm(terms.at(-1) ?? 0, null)
  for (const [offset, entry] of entriesOf(...terms).entries()) state.setEntry(offset + 1, entry)
  const raft = new Raft('a', [...members], state)
  function wait(forMs: number) {
    vi.advanceTimersByTime(forMs)
    raft.endTurn()
    return raft.outbox.splice(0).map(({ to, message }) => ({ to, ...message }))
  }
  function receive(message: Parameters<Raft['receive']>[0]) {
    raft.receive(message)
    return wait(0)
  }
  return {
    raft,
    state,
    wait,
    receive,
    log: () => Array.from({ length: state.lastIndex }, (_, offset) => state.termAt(offset + 1)),
    timeOut: () => wait(Math.ceil(raft.timeoutAt - performance.now())),
    grants: (from: string, term: number, lastIndex = 9, lastTerm = 9) =>
      receive({ type: 'voteRequest', from, term, lastIndex, lastTerm }).length > 0,
    append: (term: number, [previousIndex = 0, previousTerm = 0]: number[], added: number[], commitIndex = 0) =>
      receive({
        type: 'append',
        from: 'b',
        term,
        previousIndex,
        previousTerm,
        entries: entriesOf(...added),
        commitIndex,
      }),
    reply: (from: string, index: number, accepted = true, term = state.term) =>
      receive({ type: 'appendReply', from, term, accepted, index }),
  }
}

function leaderWith(terms: number[], members = 'abc') {
  const node = nodeWith(terms, members)
  node.timeOut()
  for (const from of members.slice(1)) node.receive({ type: 'vote', from, term: node.state.term })
  return node
}

describe('an election', () => {
  test('a candidate saves its own vote, and votes for no rival', () => {
    const node = nodeWith([1, 2, 2])
    expect(node.timeOut()).toMatchObject([...'bc'].map((to) => ({ to, term: 3, lastIndex: 3, lastTerm: 2 })))
    expect(node.grants('b', 3)).toBe(false)
    const restarted = new RaftState(node.state.takeUnsaved())
    expect([restarted.term, restarted.votedFor, restarted.lastIndex]).toEqual([3, 'a', 3])
  })

  test('a node votes once in each term, even after a heartbeat', () => {
    const node = nodeWith([])
    expect([node.grants('b', 1), node.grants('c', 1), node.grants('b', 1)]).toEqual([true, false, true])
    node.append(1, [], [])
    expect([node.grants('c', 1), node.grants('c', 2), node.grants('c', 1)]).toEqual([false, true, false])
    expect(new RaftState(node.state.takeUnsaved()).votedFor).toBe('c')
    expect([node.grants('stranger', 3), node.state.term]).toEqual([false, 2])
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
    node.timeOut()
    node.receive({ type: 'vote', from: 'd', term: 1 })
    node.timeOut()
    node.receive({ type: 'vote', from: 'c', term: 1 })
    for (const from of ['b', 'b', 'stranger']) node.receive({ type: 'vote', from, term: 2 })
    expect(node.raft.leader).toBeNull()
    node.receive({ type: 'vote', from: 'c', term: 2 })
    expect(node.raft.leader).toBe('a')
  })

  test('a candidate follows a leader of its term, and a leader steps down in a newer term', () => {
    const candidate = nodeWith([])
    candidate.timeOut()
    candidate.append(1, [], [])
    candidate.receive({ type: 'vote', from: 'c', term: 1 })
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
    const { raft, state, timeOut, receive } = nodeWith([])
    timeOut()
    raft.propose(null)
    receive({ type: 'vote', from: 'b', term: 5 })
    expect([raft.role.name, state.term, state.votedFor, state.lastIndex]).toEqual(['follower', 5, null, 0])
  })

  test('a node that is alone elects itself, and commits by itself', () => {
    const { raft, timeOut, wait } = nodeWith([1], 'a')
    timeOut()
    wait(0)
    expect([raft.leader, raft.commitIndex]).toEqual(['a', 2])
  })

  test('a newer term is saved even without a vote, and its leader is not yet known', () => {
    const node = nodeWith([1])
    node.append(1, [1, 1], [])
    node.state.takeUnsaved()
    node.grants('c', 2, 0, 0)
    expect([node.raft.leader, node.state.takeUnsaved()]).toEqual([null, [{ type: 'term', term: 2, votedFor: null }]])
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
  test('rejects entries that do not continue its log, and ignores an old leader', () => {
    const node = nodeWith([1, 2])
    expect(node.append(3, [2, 3], [3], 2)).toMatchObject([{ accepted: false }])
    expect(node.append(3, [500, 3], [3], 2)).toMatchObject([{ accepted: false, index: 2 }])
    expect(node.append(3, [2, 1], [], 2)).toMatchObject([{ accepted: false }])
    expect(node.append(2, [2, 2], [2], 2)).toEqual([])
    expect([node.log(), node.raft.commitIndex]).toEqual([[1, 2], 0])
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
    expect([node.log(), node.raft.commitIndex]).toEqual([[1, 1, 1, 1], 1])
    node.append(2, [1, 1], [2, 2], 2)
    node.append(2, [], [1])
    node.raft.propose(null)
    expect([node.log(), node.raft.commitIndex]).toEqual([[1, 2, 2], 2])
    expect(new RaftState(node.state.takeUnsaved()).lastIndex).toBe(3)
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
    expect(node.raft.commitIndex).toBe(0)
    expect(node.reply('c', 3)).toMatchObject([...'bcde'].map((to) => ({ to, commitIndex: 3 })))
  })

  test('sends new entries at once and only once, and a steady load does not postpone its heartbeat', () => {
    const node = leaderWith([1])
    node.raft.propose(null)
    expect(node.wait(50)).toMatchObject([...'bc'].map((to) => ({ to, previousIndex: 2, entries: [{ term: 2 }] })))
    expect([node.reply('b', 1), node.wait(49), node.wait(1).length]).toEqual([[], [], 2])
  })

  test('sends only its empty entry at first, and forgets what followers confirmed in its earlier term', () => {
    const node = leaderWith([1, 1], 'abcde')
    node.reply('b', 3)
    node.append(3, [1, 1], [3])
    node.timeOut()
    const sent = [...'cd'].flatMap((from) => node.receive({ type: 'vote', from, term: 4 }))
    expect(sent).toMatchObject(Array(4).fill({ previousIndex: 2, previousTerm: 3, entries: entriesOf(4) }))
    node.reply('c', 3)
    expect(node.raft.commitIndex).toBe(0)
  })

  test.each([
    ['confirmation', true, 3],
    ['rejection', false, 1],
  ])(
    'that has gone back to index 1, and then gets a late %s of index 3, skips ahead: %s',
    (_, accepted, previousIndex) => {
      const node = leaderWith([1, 1, 1])
      node.raft.receive({ type: 'appendReply', from: 'b', term: 2, accepted: false, index: 1 })
      expect(node.reply('b', 3, accepted)).toMatchObject([{ previousIndex }])
    },
  )

  test.each([
    [1, 3],
    [0, 2],
  ])('whose next two entries are %i bytes short of 256 KiB sends %i entries', (shortBytes, length) => {
    const node = leaderWith([])
    const idLength = 2 ** 17 - JSON.stringify({ term: 1, request: { id: '', commands: [] } }).length
    for (const each of [idLength, idLength - shortBytes, 1]) node.raft.propose({ id: 'x'.repeat(each), commands: [] })
    expect(node.wait(0).map((sent) => 'entries' in sent && sent.entries.length)).toEqual([length, length])
  })

  test('compares numbers, not digits, to find what a majority has', () => {
    const node = leaderWith([])
    for (let count = 0; count < 10; count++) node.raft.propose(null)
    node.reply('b', 9)
    node.reply('c', 10)
    expect(node.raft.commitIndex).toBe(10)
  })

  test('sends heartbeats, and resends in bounded appends what a follower lacks', () => {
    const node = leaderWith([1])
    expect(node.wait(100)).toMatchObject([...'bc'].map((to) => ({ to, previousIndex: 2, entries: [] })))
    const command = { name: 'SET', key: 'k', value: 'x'.repeat(300_000) } as const
    for (const id of ['1', '2']) node.raft.propose({ id, commands: [command] })
    const resent = node.reply('b', 1, false).find(({ to }) => to === 'b')
    expect(resent).toMatchObject({
      previousIndex: 1,
      previousTerm: 1,
      entries: [{ term: 2 }, { request: { id: '1' } }],
    })
  })
})
