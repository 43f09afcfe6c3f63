/** One node of our minikv's Raft, whose peers the test plays. It needs Vitest's fake timers. */
import { vi } from 'vitest'
import { MemberChanger } from '#minikv/member-changer'
import { parseMemberCommand } from '#minikv/member-command'
import type { Message } from '#minikv/messages'
import { Raft } from '#minikv/raft'
import { RaftState } from '#minikv/raft-state'
import type { Reply } from '#minikv/reply'
import type { Read } from '#minikv/request'

type WithoutRound<T> = T extends unknown ? Omit<T, 'round'> & { round?: number } : never

/** Empty entries of these terms. */
export const entriesOf = (...terms: number[]) => terms.map((term) => ({ term, request: null }))

/** The terms of a log's entries. */
export const termsOf = ({ entries }: RaftState) => entries.map(({ term }) => term)

/** A member for each letter. */
export const membersOf = (ids: string) => [...ids].map((id) => ({ id, address: { host: id, port: 7000 } }))

/** Node a, whose log has entries of these terms. Each method runs one turn, and returns the messages that it sent. */
export function nodeWith(terms: number[], members = 'abc', state = new RaftState([], membersOf(members))) {
  if (state.term === 0) state.setTerm(terms.at(-1) ?? 0, null)
  for (const [offset, entry] of entriesOf(...terms).entries()) state.setEntry(offset + 1, entry)
  const raft = new Raft('a', state)
  const changer = new MemberChanger(raft, state)
  const confirmedReads: Read[] = []
  function wait(forMs: number) {
    vi.advanceTimersByTime(forMs)
    changer.tryWaiting()
    raft.endTurn()
    confirmedReads.push(...(raft.leadership?.takeConfirmedReads() ?? []))
    changer.answerIfCommitted()
    return raft.outbox.splice(0).map(({ to, message }) => ({ to, ...message }))
  }
  function receive(message: WithoutRound<Message>) {
    raft.receive({ round: 0, ...message })
    return wait(0)
  }
  const timeOut = () => wait(Math.ceil(raft.timeoutAt - performance.now()))
  const vote = (from: string, term = state.term, isPre = false) =>
    receive({ type: isPre ? 'preVote' : 'vote', from, term })
  return {
    raft,
    state,
    wait,
    receive,
    timeOut,
    vote,
    confirmedReads,
    /** Takes a read, without ending the turn. */
    read: (id = 'read') =>
      raft.leadership?.reads.add({ type: 'read', from: 'a', request: { id, oldest: 0, commands: [] } }),
    /** Takes a MEMBER command, without ending the turn. The returned list gets the text of its reply. */
    member(words: string) {
      const replies: string[] = []
      const respond = (reply: Reply) => void replies.push('text' in reply ? reply.text : reply.type)
      changer.submit({ type: 'changeMembers', change: parseMemberCommand(['MEMBER', ...words.split(' ')]), respond })
      return replies
    },
    /** Times out, and wins the trial election. */
    campaign() {
      timeOut()
      const term = state.term
      return state.memberIds.flatMap((from) => (from === 'a' || state.term > term ? [] : vote(from, term, true)))
    },
    log: () => termsOf(state),
    grants: (from: string, term: number, lastIndex = 9, lastTerm = 9, isPre = false) =>
      receive({ type: isPre ? 'preVoteRequest' : 'voteRequest', from, term, lastIndex, lastTerm }).some(
        ({ type }) => type === (isPre ? 'preVote' : 'vote'),
      ),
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
    reply: (from: string, index: number, accepted = true, term = state.term, round = 0) =>
      receive({ type: 'appendReply', from, term, accepted, index, round }),
  }
}

/** Node a has just been elected. */
export function leaderWith(terms: number[], members = 'abc') {
  const node = nodeWith(terms, members)
  node.campaign()
  for (const from of members.slice(1)) node.vote(from)
  return node
}

/** All followers have confirmed the leader's whole log, and know that it is committed. */
export function settledLeader(members = 'abc') {
  const node = leaderWith([], members)
  for (const follower of members.slice(1)) node.reply(follower, 1)
  return node
}
