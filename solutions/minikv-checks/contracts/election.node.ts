/** The direct checks of `election.ts`. */

import type * as Election from '#minikv/election'
import type { Body, LogEnd } from '#minikv/messages'
import { campaign, campaignTwice, ELECTION, electAfterTrial, TRIAL } from '#minikv-checks/contracts/campaign.node'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { LOGS, longLog, TERM, type Terms } from '#minikv-checks/contracts/fake-log'
import { type Effects, FakeNode, type Setup } from '#minikv-checks/contracts/fake-node.node'
import { product, range } from '#minikv-checks/contracts/inputs'
import type { Probe } from '#minikv-checks/contracts/probe.node'
import { VOTE_MISTAKES } from '#minikv-checks/contracts/raft-mistakes'
import { countOf } from '#minikv-checks/contracts/wording'
import { hasReached } from '#minikv-checks/step-order'

const TIMEOUT_MS = 400
const CLUSTERS = ['abc', 'a', 'ab', 'abcd', 'abcde'].map((ids) => [...ids])
/** One log for each way in which a log can end. */
const ENDINGS = LOGS.filter((terms) => terms.slice(0, -1).every((term) => term === 1))
/** Logs whose lengths or last terms differ in their number of digits. */
const AROUND_TEN = [longLog(9), longLog(10), [9, 9], [9, 10]]
/** Pairs of logs to compare. In the last ones, a length dwarfs the terms. */
const LOG_PAIRS = [
  ...product(ENDINGS, ENDINGS),
  ...product(AROUND_TEN, AROUND_TEN),
  ...product([longLog(9), longLog(0, 10)], [longLog(2_000)]),
]
/** A node's term, and that of a message. */
const TERM_PAIRS = [...product([TERM], range(TERM - 1, TERM + 2)), ...product([9, 10], [9, 10])]

const contract = contractsOf<typeof Election>('election.ts')

/** Returns the states that a node can be in at the reader's checkpoint. */
function setupsAt({ position }: Probe): readonly Setup[] {
  const setups: Setup[] = [{}, { role: 'candidate', votedFor: 'a' }]
  if (hasReached(position, '5a.6')) setups.push({ votedFor: 'c' }, { role: 'leader', votedFor: 'a' })
  if (hasReached(position, '5a.7')) setups.push({ leader: 'c' }, { leader: 'c', votedFor: 'c' })
  if (hasReached(position, '7c.4')) setups.push({ role: 'precandidate' }, { role: 'precandidate', votedFor: 'c' })
  return setups
}

function nonLeadersAt(probe: Probe): readonly Setup[] {
  return setupsAt(probe).filter(({ role }) => role !== 'leader')
}

/** Adds a node with a compacted log, once the reader's program takes snapshots. */
function withCompacted({ position }: Probe, setups: readonly Setup[]): readonly Setup[] {
  return hasReached(position, '7a.3') ? [...setups, { isCompacted: true }] : setups
}

function leaderOf({ role }: FakeNode): string | undefined {
  return role.name === 'follower' ? role.leader : undefined
}

function endOf(log: Terms): LogEnd {
  return { lastIndex: log.length, lastTerm: log.at(-1) ?? 0 }
}

/** Returns a term in which nodes can have these logs. */
function termFor(...logs: readonly Terms[]): number {
  return Math.max(TERM, ...logs.map((log) => endOf(log).lastTerm))
}

function isAsRecent(log: Terms, other: Terms): boolean {
  return (endOf(log).lastTerm - endOf(other).lastTerm || log.length - other.length) >= 0
}

/** Says why the sender's log is as recent as the receiver's, or why not. */
function compareLogs(sender: Terms, receiver: Terms): string {
  const [theirs, ours] = [endOf(sender), endOf(receiver)]
  if (theirs.lastTerm !== ours.lastTerm)
    return `b's log ends in ${theirs.lastTerm > ours.lastTerm ? 'a newer' : 'an older'} term than a's (${theirs.lastTerm} against ${ours.lastTerm}). The lengths count only if those terms are equal`
  return `both logs end in the same term, and b's is ${theirs.lastIndex < ours.lastIndex ? 'shorter' : 'at least as long'} (${theirs.lastIndex} against ${ours.lastIndex})`
}

function describeSilence(silenceMs: number): string {
  return `performance.now() is ${silenceMs > TIMEOUT_MS ? 'more' : 'less'} than ${TIMEOUT_MS} ms after node.leaderHeardAt`
}

function expectEnd(log: Terms): string {
  const { lastIndex, lastTerm } = endOf(log)
  return `send lastIndex ${lastIndex} and lastTerm ${lastTerm}: the index and the term of its log's last entry, or 0 for an empty log`
}

function hasSent({ sent }: Effects, type: Body['type'], receivers: readonly string[], term = TERM): boolean {
  const actual = sent.map((each) => `${each.body.type} ${each.term} ${each.to}`).sort()
  return actual.join() === receivers.map((id) => `${type} ${term} ${id}`).join()
}

function hasSentEnd({ sent }: Effects, log: Terms): boolean {
  const { lastIndex, lastTerm } = endOf(log)
  return sent.every(({ body }) => 'lastIndex' in body && body.lastIndex === lastIndex && body.lastTerm === lastTerm)
}

function askForVote(node: FakeNode, from: string, log: Terms = []): Effects {
  return node.handle('onVoteRequest', { type: 'voteRequest', from, ...endOf(log) }, log)
}

/** The checks of terms, votes and the timer. */
export const ELECTION_CONTRACTS: readonly Contract[] = [
  contract('5a.4', (probe, election, { randomTimeout, asksPeers, restartsTimer }) => {
    const timeouts = range(1, 100).map(() => {
      const timeoutMs = probe.call('chooseTimeoutMs', 'a node starts its timer', () => election.chooseTimeoutMs()) ?? 0
      randomTimeout(
        timeoutMs >= TIMEOUT_MS && timeoutMs <= 2 * TIMEOUT_MS,
        `return a number of milliseconds from ${TIMEOUT_MS} to ${2 * TIMEOUT_MS}`,
      )
      return timeoutMs
    })
    probe.begin('chooseTimeoutMs', `${timeouts.length} calls`)
    const [least, most] = [Math.min(...timeouts), Math.max(...timeouts)]
    const distinct = new Set(timeouts).size
    randomTimeout(
      distinct >= 10 && most - least >= TIMEOUT_MS / 10,
      `choose a new random number at every call, from all over the range of ${TIMEOUT_MS} to ${2 * TIMEOUT_MS} ms`,
      `it returned only ${countOf(distinct, 'distinct value')}, from ${Math.round(least)} to ${Math.round(most)} ms`,
    )
    for (const setup of nonLeadersAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      const effects = node.handle('startElection')
      asksPeers(
        node.role.name === 'candidate' && node.state.term === TERM + 1,
        `make the node a candidate in term ${TERM + 1}`,
      )
      asksPeers(
        hasSent(effects, 'voteRequest', node.peers, TERM + 1),
        `enter term ${TERM + 1} first, and then send one voteRequest to each of its peers, b and c`,
      )
      restartsTimer(effects.hasRestartedTimer, 'call node.restartTimer()')
    }
  }),

  contract('5a.5', (probe, election, { dropsOlder, follows, ignoresOthers }) => {
    for (const [setup, [own, term]] of product(setupsAt(probe), TERM_PAIRS)) {
      const node = new FakeNode(probe, election, { ...setup, term: own })
      const { returned, isUnchanged } = node.handle('acceptTerm', term)
      if (term <= own)
        ignoresOthers(
          isUnchanged,
          `leave the role, the term, the vote and the timer as they are, because term ${term} is not newer than ${own}`,
        )
      dropsOlder(
        returned === term >= own && node.state.term === Math.max(term, own),
        `${term > own ? 'move to' : 'stay in'} term ${Math.max(term, own)} and return ${term >= own}, because the message's term ${term} is ${term < own ? '' : 'not '}older than the node's`,
      )
      if (term > own)
        follows(node.role.name === 'follower', `make the node a follower in term ${term}, whatever its role was`)
    }
  }),

  contract('5a.6', (probe, election, { oneVote, firstAsker, timer, majority, lateVotes }) => {
    // From 5b.7 on, each way in which two logs compare can take its own path through the handler.
    const logPairs = hasReached(probe.position, '5b.7') ? LOG_PAIRS : product<[Terms, Terms]>([[], [1]], [[]])
    for (const [[log, other], setup] of product(logPairs, setupsAt(probe))) {
      const term = termFor(log, other)
      const node = new FakeNode(probe, election, { ...setup, term, ...(log.length + other.length > 0 && { log }) })
      const effects = askForVote(node, 'b', other)
      if (hasSent(effects, 'vote', ['b'], term)) {
        oneVote(
          setup.votedFor === undefined,
          `refuse by sending nothing, because it has already voted for ${setup.votedFor} in this term`,
          undefined,
          VOTE_MISTAKES.votesTwice,
        )
        oneVote(
          node.state.votedFor === 'b' && node.state.term === term,
          `record its vote for b in state.votedFor, with setTerm, and stay in term ${term}`,
        )
        timer(effects.hasRestartedTimer, 'call node.restartTimer() when it grants its vote')
      } else {
        firstAsker(
          setup.votedFor !== undefined || !isAsRecent(other, log),
          "send one { type: 'vote' } to b, because a votedFor of null means that it has not voted in this term",
        )
        timer(
          effects.isUnchanged && effects.sent.length === 0,
          'send nothing, and leave its timer, its vote and its role alone, because it does not grant this vote',
        )
      }
      node.handle('acceptTerm', term + 1)
      oneVote(
        node.state.votedFor === null,
        `reset votedFor to null, because it has not voted in term ${term + 1}`,
        undefined,
        'The node would refuse every other candidate in later terms, so the cluster could be unable to replace a dead leader.',
      )
    }
    for (const setup of nonLeadersAt(probe)) {
      const candidate = new FakeNode(probe, election, setup)
      candidate.handle('startElection')
      oneVote(
        candidate.state.votedFor === candidate.id,
        'record its vote for itself in state.votedFor, with setTerm, so that it cannot also vote for a rival',
      )
    }
    for (const members of CLUSTERS)
      campaign(new FakeNode(probe, election, { members }), ELECTION, members.slice(1), majority, lateVotes)
    campaignTwice(new FakeNode(probe, election, { members: [...'abcde'] }), ELECTION, ELECTION, majority)
    for (const setup of setupsAt(probe).filter(({ role }) => role !== 'candidate'))
      lateVotes(
        new FakeNode(probe, election, setup).handle('onVote', 'b').isUnchanged,
        'ignore the vote, because the node is not a candidate',
      )
  }),

  contract('5a.7', (probe, election, { follows, deposedWaits, othersDont, winnerKeepsTimer }) => {
    for (const setup of nonLeadersAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      const { hasRestartedTimer } = node.handle('onHeartbeat', 'c')
      follows(
        leaderOf(node) === 'c' && node.state.term === TERM,
        `set the role to { name: 'follower', leader: 'c' }, whatever it was, and stay in term ${TERM}`,
      )
      follows(hasRestartedTimer, 'call node.restartTimer() at every heartbeat')
      follows(
        setup.votedFor === undefined || node.state.votedFor === setup.votedFor,
        `keep its vote for ${setup.votedFor}, because the term is the same. setTerm without a second argument erases the vote`,
        undefined,
        'The node could vote a second time in this term, and so help to elect a second leader.',
      )
    }
    for (const setup of setupsAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      const { hasRestartedTimer } = node.handle('acceptTerm', TERM + 1)
      follows(
        leaderOf(node) === undefined,
        `set the role to { name: 'follower' }, because it doesn't know who leads term ${TERM + 1}`,
      )
      if (setup.role === 'leader')
        deposedWaits(
          hasRestartedTimer,
          'call node.restartTimer(), because the node was the leader before this call changed its role',
        )
      else othersDont(!hasRestartedTimer, 'leave the timer running, because the node was not the leader')
      askForVote(node, 'b')
      follows(
        leaderOf(node) === undefined,
        `name no leader until a heartbeat arrives, because b is only a candidate, and may lose term ${TERM + 1}`,
      )
    }
    // A node that wins within `startElection` is the only member, so no follower waits for its heartbeat.
    const candidate = new FakeNode(probe, election)
    candidate.handle('startElection')
    winnerKeepsTimer(
      !candidate.handle('onVote', 'b').hasDelayedHeartbeat,
      'not call node.restartTimer() after node.becomeLeader(), which has set the timer for the first heartbeat',
    )
  }),

  contract('5b.7', (probe, election, { saysEnd, recentLog }) => {
    for (const [log, setup] of product(ENDINGS, withCompacted(probe, [{}])))
      saysEnd(hasSentEnd(new FakeNode(probe, election, { ...setup, log }).handle('startElection'), log), expectEnd(log))
    for (const [[log, other], setup] of product(LOG_PAIRS, withCompacted(probe, setupsAt(probe)))) {
      const term = termFor(log, other)
      const effects = askForVote(new FakeNode(probe, election, { ...setup, term, log }), 'b', other)
      const [hasVoted, isRecent] = [hasSent(effects, 'vote', ['b'], term), isAsRecent(other, log)]
      if (setup.votedFor === undefined)
        recentLog(
          hasVoted === isRecent,
          () => `${isRecent ? 'vote for' : 'refuse'} b, because ${compareLogs(other, log)}`,
          undefined,
          isRecent ? VOTE_MISTAKES.refusesRecent : VOTE_MISTAKES.grantsOlder,
        )
      else
        recentLog(
          !hasVoted,
          `refuse b, however recent its log is, because it has already voted for ${setup.votedFor} in this term`,
          undefined,
          VOTE_MISTAKES.votesTwice,
        )
    }
  }),

  contract('7c.4', (probe, election, { asksFirst, saysYes, changesNothing, countsApart }) => {
    for (const [log, setup] of product(ENDINGS, withCompacted(probe, nonLeadersAt(probe)))) {
      const node = new FakeNode(probe, election, { ...setup, log })
      const effects = node.handle('startPreVote')
      asksFirst(
        hasSent(effects, 'preVoteRequest', node.peers),
        `stay in term ${TERM}, and send one preVoteRequest to each of its peers, b and c`,
      )
      asksFirst(hasSentEnd(effects, log), expectEnd(log))
      asksFirst(
        effects.hasRestartedTimer,
        'call node.restartTimer(), so that the answers have time to arrive',
        undefined,
        'The timer has already expired, so the node would flood its peers with one trial after another.',
      )
      asksFirst(
        node.role.name === 'precandidate' && node.state.votedFor === (setup.votedFor ?? null),
        'make the node a precandidate, and leave votedFor as it was',
      )
      countsApart(node.handle('onVote', 'b').isUnchanged, 'ignore the vote, because only a candidate counts votes')
      const won = node.handle('onPreVote', 'b')
      countsApart(!won.hasWon, 'call startElection and not becomeLeader, because no node has voted yet')
      asksFirst(
        hasSent(won, 'voteRequest', node.peers, TERM + 1),
        "call startElection, because b's yes and the node's own are a majority of the 3 members",
      )
    }
    for (const setup of setupsAt(probe).filter(({ role }) => role !== 'precandidate'))
      countsApart(
        new FakeNode(probe, election, setup).handle('onPreVote', 'b').isUnchanged,
        'ignore the answer, because the node is not a precandidate',
      )
    for (const members of CLUSTERS)
      campaign(new FakeNode(probe, election, { members }), TRIAL, members.slice(1), asksFirst)
    const amongFive = () => new FakeNode(probe, election, { members: [...'abcde'] })
    for (const first of [TRIAL, ELECTION]) campaignTwice(amongFive(), first, TRIAL, countsApart)
    for (const voters of ['bd', 'db']) electAfterTrial(amongFive(), [...voters], countsApart)

    const ask = (setup: Setup, log: Terms, isYes: boolean, why: string) => {
      const request = { type: 'preVoteRequest', from: 'b', ...endOf(log) } as const
      const effects = new FakeNode(probe, election, setup).handle('onPreVoteRequest', request, log)
      changesNothing(effects.isUnchanged, 'leave its role, its term, its vote and its timer as they are')
      saysYes(
        hasSent(effects, 'preVote', isYes ? ['b'] : [], setup.term),
        `send ${isYes ? "{ type: 'preVote' } to b" : 'nothing'}, because ${why}`,
      )
    }
    for (const setup of nonLeadersAt(probe))
      ask(
        setup,
        [],
        true,
        "leaderHeardAt is long ago, and b's log is as recent as its own. Its vote, and a leader that its role names, don't matter",
      )
    const followers = setupsAt(probe).filter(({ role }) => role === undefined)
    for (const [setup, silenceMs] of product(followers, [0, TIMEOUT_MS - 1, TIMEOUT_MS + 1]))
      ask({ ...setup, silenceMs }, [], silenceMs > TIMEOUT_MS, describeSilence(silenceMs))
    for (const [log, other] of LOG_PAIRS) {
      const logs = { term: termFor(log, other), log }
      for (const setup of withCompacted(probe, setupsAt(probe))) {
        if (setup.role === 'leader') ask({ ...setup, ...logs }, other, false, 'it is a working leader itself')
        else ask({ ...setup, ...logs }, other, isAsRecent(other, log), compareLogs(other, log))
      }
      ask({ leader: 'c', silenceMs: 0, ...logs }, other, false, describeSilence(0))
    }
  }),

  contract('7d.7', (probe, election, { onlyMembers, answersStrangers }) => {
    for (const [kind, ids] of product([ELECTION, TRIAL], ['bc', 'b', 'bcd', 'bcde', 'abc'])) {
      const node = new FakeNode(probe, election, { members: [...ids] })
      campaign(node, kind, node.peers, onlyMembers)
      campaign(new FakeNode(probe, election, { members: [...ids] }), kind, ['x', ...node.peers], onlyMembers)
    }
    for (const members of [[...'abc'], [...'bc']]) {
      const node = new FakeNode(probe, election, { members })
      const trial = node.handle('onPreVoteRequest', { type: 'preVoteRequest', from: 'x', ...endOf([]) })
      answersStrangers(hasSent(trial, 'preVote', ['x']), 'send a preVote to x, without looking at the members')
      answersStrangers(hasSent(askForVote(node, 'x'), 'vote', ['x']), 'vote for x, without looking at the members')
      answersStrangers(
        node.handle('onHeartbeat', 'x').hasRestartedTimer && leaderOf(node) === 'x',
        'follow x and restart its timer, without looking at the members',
      )
    }
  }),
]
