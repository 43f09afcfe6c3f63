/** The answers to the questions about retries, snapshots, reads and members, from our minikv's Raft and sessions. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { Command } from '#minikv/command'
import { RaftState } from '#minikv/raft-state'
import { Sessions } from '#minikv/sessions'
import type { Snapshot } from '#minikv/snapshot'
import { membersOf, nodeWith, settledLeader } from '../raft-node.ts'
import { questionOn } from './question.ts'
import { among, RaftNetwork } from './raft-network.ts'
import { valueAfter } from './store-commands.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function snapshotAt(index: number, term: number, members = 'abc', commands: Command[] = []): Snapshot {
  return { index, term, commands, sessions: [], membership: { members: membersOf(members), removed: [] } }
}

/** The answer that names these of the two choices. */
function answerFor([first, second]: readonly string[], chosen: readonly string[]): string {
  if (chosen.length === 0) return `Neither ${first} nor ${second}`
  return chosen.length === 1 ? `Only ${chosen[0]}` : `Both ${first} and ${second}`
}

describe('requests', () => {
  test("a node's retry is skipped, and a client's is applied", () => {
    const { cells, right } = questionOn('06-resilience/minikv', 'A node retried')
    const sessions = new Sessions([])
    const admitted = cells().filter((cell) => sessions.admit({ id: `${cell.slice(0, 4)}/1`, oldest: 1, commands: [] }))
    const commands = admitted.map((cell) => cell.slice(5))
    expect(right).toBe(valueAfter(commands, 'x'))
  })

  test('a request is skipped once its session has stopped waiting for it', () => {
    const { cells, right } = questionOn('07-key-value-service/minikv', 'Which of them do the nodes skip')
    const sessions = new Sessions([])
    const skipped = cells().flatMap((cell) => {
      const [, number = '', , oldest] = cell.split(' ')
      return sessions.admit({ id: `session/${number}`, oldest: Number(oldest), commands: [] }) ? [] : [number]
    })
    expect(right).toBe(answerFor(['4', '6'], skipped))
  })
})

describe('snapshots', () => {
  test("a node with an empty log votes by its snapshot's last entry", () => {
    const { log, right } = questionOn('07-key-value-service/minikv', 'its log is empty')
    const { state } = nodeWith([1, 1, 2, 2, 2], 'abcde')
    state.compact(snapshotAt(5, 2, 'abcde'))
    const voter = nodeWith([], 'abcde', new RaftState(state.allChanges(), membersOf('abcde')))
    expect(voter.log()).toEqual([])
    const granted = ['b', 'c'].filter((id, offset) => voter.grants(id, 3 + offset, log(id).length, log(id).at(-1)))
    expect(right).toBe(answerFor(['b', 'c'], granted))
  })

  test("a follower installs a snapshot only if it lacks the snapshot's last entry", () => {
    const { log, right } = questionOn('07-key-value-service/minikv-catch-up', 'Which of them installs it')
    const installing = ['b', 'c'].filter((id) => {
      const follower = nodeWith(log(id))
      follower.receive({ type: 'install', from: 'b', term: 2, snapshot: snapshotAt(4, 2), offset: 0, total: 0 })
      expect(follower.state.commitIndex, id).toBe(4)
      return follower.log().length < log(id).length
    })
    expect(right).toBe(answerFor(['b', 'c'], installing))
  })

  test("a follower drops its pieces for those of a new leader, even if the snapshots' indexes are equal", () => {
    const { right } = questionOn('07-key-value-service/minikv-catch-up', 'in the middle of a transfer')
    const follower = nodeWith([1])
    function sendPiece(from: string, term: number, offset: number) {
      const keys = Array.from({ length: 100 }, (_, at): Command => ({ name: 'SET', key: `${offset + at}`, value: '' }))
      const snapshot = snapshotAt(900, 2, 'abc', keys)
      return follower.receive({ type: 'install', from, term, snapshot, offset, total: 500 })
    }
    sendPiece('c', 2, 0)
    expect(sendPiece('c', 2, 100)).toMatchObject([{ received: 200 }])
    expect(sendPiece('b', 3, 0)).toMatchObject([{ received: Number(right) }])
  })
})

describe('reads and a stable leader', () => {
  const page = '07-key-value-service/minikv-reads'

  test('a read waits for a majority of replies to its own round, including rejections', () => {
    const { cells, right } = questionOn(page, 'starts round 8')
    const leader = settledLeader('abcde')
    function startRound(round: number): void {
      leader.read(`read/${round}`)
      expect(leader.wait(0)[0]).toMatchObject({ round })
    }
    for (let round = 1; round <= 7; round++) {
      startRound(round)
      for (const id of 'cd') leader.reply(id, 1, true, 1, round)
    }
    expect(leader.confirmedReads.splice(0)).toHaveLength(7)
    startRound(8)
    const releasing = cells().find((cell) => {
      const [from = '', , round, verdict] = cell.split(' ')
      leader.reply(from, verdict === 'accepted' ? 1 : 0, verdict === 'accepted', 1, Number(round))
      return leader.confirmedReads.length > 0
    })
    expect(right).toBe(`After ${releasing?.[0]}'s`)
  })

  test('a leader that reaches a majority stays, although the other nodes reach its followers', () => {
    const network = new RaftNetwork('abcde')
    network.elect('a', 'bcde')
    network.run(300, among('abcde'))
    const { term } = network.node('a').state
    network.run(10_000, (from, to) => Math.min(among('abc')(from, to), among('bcde')(from, to)))
    const when = network.node('a').state.term === term ? 'the same' : 'a later'
    expect(questionOn(page, 'Its links to d and e are cut').right).toBe(`Node ${network.leaders}, in ${when} term`)
  })
})

describe('members', () => {
  const page = '07-key-value-service/minikv-members'
  type Leader = ReturnType<typeof settledLeader>

  /** The leader first sends to d, in a new round, and adds it in the turn in which it has caught up. */
  function addD(leader: Leader): void {
    leader.member('ADD d=d:7000')
    leader.reply('d', leader.state.lastIndex, true, 1, 1)
    expect(leader.state.memberIds).toContain('d')
  }

  /** Returns whether the leader's whole log is committed once these nodes have confirmed it. */
  function commitsWith(leader: Leader, ids: string): boolean {
    for (const id of ids) leader.reply(id, leader.state.lastIndex, true, 1, 1)
    return leader.state.commitIndex === leader.state.lastIndex
  }

  test('a new member counts for the entry that adds it', () => {
    const { cells, right } = questionOn(page, 'When is that entry committed')
    const leader = settledLeader()
    addD(leader)
    const followers = cells().slice(1)
    const deciding = followers.map((cell) => cell.slice(-1)).find((id) => commitsWith(leader, id))
    expect(right).toBe(`When node ${deciding} has it`)
  })

  test('a dead member raises the majority until it is removed', () => {
    const surviving = ["Ada's", "Ben's"].filter((owner) => {
      const leader = settledLeader()
      if (owner === "Ben's") leader.member('REMOVE c')
      expect(commitsWith(leader, 'b'), owner).toBe(true)
      addD(leader)
      expect(commitsWith(leader, 'bd'), owner).toBe(true)
      leader.raft.propose({ id: 'write/1', oldest: 1, commands: [{ name: 'INCR', key: 'sold' }] })
      return commitsWith(leader, 'd')
    })
    expect(questionOn(page, 'Ada adds d').right).toBe(answerFor(["Ada's", "Ben's"], surviving))
  })

  test('two of five members elect no leader, which every command needs', () => {
    const network = new RaftNetwork('abcde')
    network.elect('a', 'bcde')
    network.run(300, among('abcde'))
    network.run(10_000, among('de'))
    expect(network.leaders).toEqual([])
    expect(questionOn('07-key-value-service/minikv-end', 'burns down').right).toBe('None of the three')
  })
})
