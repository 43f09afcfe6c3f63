/** The direct checks of `election.ts`. */
import type * as Election from '#minikv/election'
import type { Body, LogEnd } from '#minikv/messages'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { LOGS, TERM, type Terms } from '#minikv-checks/contracts/fake-log'
import { type Effects, FakeNode, type Setup } from '#minikv-checks/contracts/fake-node.node'
import { product, range } from '#minikv-checks/contracts/inputs'
import type { Probe } from '#minikv-checks/contracts/probe.node'
import { hasReached } from '#minikv-checks/step-order'

const TIMEOUT_MS = 400
const CLUSTERS = ['abc', 'a', 'ab', 'abcd', 'abcde'].map((ids) => [...ids])
/** One log for each way in which a log can end. */
const ENDINGS = LOGS.filter((terms) => terms.slice(0, -1).every((term) => term === 1))
const ELECTION = { start: 'startElection', count: 'onVote' } as const
const TRIAL = { start: 'startPreVote', count: 'onPreVote' } as const

const contract = contractsOf<typeof Election>('election.ts')

/** Returns the states that a node can be in at the reader's checkpoint. */
function setupsAt({ position }: Probe): readonly Setup[] {
  const setups: Setup[] = [{}, { role: 'candidate', votedFor: 'a' }]
  if (hasReached(position, '5a.6')) setups.push({ votedFor: 'c' }, { role: 'leader', votedFor: 'a' })
  if (hasReached(position, '5a.7')) setups.push({ leader: 'c' })
  if (hasReached(position, '7c.4')) setups.push({ role: 'precandidate' })
  return setups
}

function nonLeadersAt(probe: Probe): readonly Setup[] {
  return setupsAt(probe).filter(({ role }) => role !== 'leader')
}

function leaderOf({ role }: FakeNode): string | undefined {
  return role.name === 'follower' ? role.leader : undefined
}

function endOf(log: Terms): LogEnd {
  return { lastIndex: log.length, lastTerm: log.at(-1) ?? 0 }
}

function isAsRecent(log: Terms, other: Terms): boolean {
  return (endOf(log).lastTerm - endOf(other).lastTerm || log.length - other.length) >= 0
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
  return node.handle('onVoteRequest', { type: 'voteRequest', from, ...endOf(log) })
}

/** Starts an election or a trial, and delivers each voter's answer twice, until the node has a majority. */
function campaign(
  node: FakeNode,
  kind: typeof ELECTION | typeof TRIAL,
  voters: readonly string[],
  majority: Demand,
  copies: Demand = majority,
): void {
  const { term } = node.state
  const agreed: string[] = []
  for (const voter of [node.id, ...voters]) {
    const effects = voter === node.id ? node.handle(kind.start) : node.handle(kind.count, voter)
    if (node.members.includes(voter)) agreed.push(voter)
    const hasMajority = agreed.length > node.members.length / 2
    const hasWon = kind === ELECTION ? effects.hasWon && node.role.name === 'leader' : node.state.term === term + 1
    majority(hasWon === hasMajority, `${agreed.length} of the ${node.members.length} members have agreed this time`)
    if (voter !== node.id) copies(node.handle(kind.count, voter).isUnchanged, `this was a copy of ${voter}'s answer`)
    if (hasMajority) return
  }
}

/** Among five members, the answer to one campaign must not count for the next. */
function campaignTwice(node: FakeNode, kind: typeof ELECTION | typeof TRIAL, demand: Demand): void {
  campaign(node, kind, ['b'], demand)
  campaign(node, kind, ['c', 'b'], demand)
}

/** The checks of terms, votes and the timer. */
export const ELECTION_CONTRACTS: readonly Contract[] = [
  contract('5a.4', (probe, election, { randomTimeout, asksPeers, restartsTimer }) => {
    const timeouts =
      probe.call('chooseTimeoutMs', '100 calls', () => range(1, 100).map(() => election.chooseTimeoutMs())) ?? []
    const [least, most] = [Math.min(...timeouts), Math.max(...timeouts)]
    const isSpread = new Set(timeouts).size >= 10 && most - least >= TIMEOUT_MS / 10
    const detail = `they range from ${Math.floor(least)} to ${Math.ceil(most)} ms, and the limits are ${TIMEOUT_MS} and ${2 * TIMEOUT_MS}`
    randomTimeout(least >= TIMEOUT_MS && most <= 2 * TIMEOUT_MS && isSpread, detail)
    for (const setup of nonLeadersAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      const effects = node.handle('startElection')
      asksPeers(node.role.name === 'candidate' && node.state.term === TERM + 1)
      asksPeers(hasSent(effects, 'voteRequest', node.peers, TERM + 1))
      restartsTimer(effects.hasRestartedTimer)
    }
  }),

  contract('5a.5', (probe, election, { dropsOlder, follows, ignoresOthers }) => {
    for (const [setup, term] of product(setupsAt(probe), range(TERM - 1, TERM + 2))) {
      const node = new FakeNode(probe, election, setup)
      const { returned, isUnchanged } = node.handle('acceptTerm', term)
      if (term <= TERM) ignoresOthers(isUnchanged)
      dropsOlder(returned === term >= TERM && node.state.term === Math.max(term, TERM))
      if (term > TERM) follows(node.role.name === 'follower')
    }
  }),

  contract('5a.6', (probe, election, { oneVote, firstAsker, timer, majority, lateVotes }) => {
    for (const [setup, isBehind] of product(setupsAt(probe), [false, true])) {
      const node = new FakeNode(probe, election, isBehind ? { ...setup, log: [1] } : setup)
      const effects = askForVote(node, 'b')
      const hasVoted = hasSent(effects, 'vote', ['b'])
      if (hasVoted) oneVote(setup.votedFor === undefined && node.state.votedFor === 'b' && node.state.term === TERM)
      else firstAsker(setup.votedFor !== undefined || isBehind)
      timer(hasVoted ? effects.hasRestartedTimer : effects.isUnchanged && effects.sent.length === 0)
      node.handle('acceptTerm', TERM + 1)
      oneVote(node.state.votedFor === null)
      node.handle('startElection')
      oneVote(node.state.votedFor === node.id)
    }
    for (const members of CLUSTERS)
      campaign(new FakeNode(probe, election, { members }), ELECTION, members.slice(1), majority, lateVotes)
    campaignTwice(new FakeNode(probe, election, { members: [...'abcde'] }), ELECTION, majority)
    for (const setup of setupsAt(probe).filter(({ role }) => role !== 'candidate'))
      lateVotes(new FakeNode(probe, election, setup).handle('onVote', 'b').isUnchanged)
  }),

  contract('5a.7', (probe, election, { follows, deposedWaits, othersDont }) => {
    for (const setup of nonLeadersAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      follows(node.handle('onHeartbeat', 'c').hasRestartedTimer && leaderOf(node) === 'c' && node.state.term === TERM)
      follows(setup.votedFor === undefined || node.state.votedFor === setup.votedFor)
    }
    for (const setup of setupsAt(probe)) {
      const node = new FakeNode(probe, election, setup)
      const { hasRestartedTimer } = node.handle('acceptTerm', TERM + 1)
      follows(leaderOf(node) === undefined)
      if (setup.role === 'leader') deposedWaits(hasRestartedTimer)
      else othersDont(!hasRestartedTimer)
    }
  }),

  contract('5b.7', (probe, election, { saysEnd, recentLog }) => {
    for (const log of ENDINGS) saysEnd(hasSentEnd(new FakeNode(probe, election, { log }).handle('startElection'), log))
    const voters = setupsAt(probe).filter(({ votedFor }) => votedFor === undefined)
    for (const [setup, log, other] of product(voters, ENDINGS, ENDINGS)) {
      const effects = askForVote(new FakeNode(probe, election, { ...setup, log }), 'b', other)
      recentLog(hasSent(effects, 'vote', ['b']) === isAsRecent(other, log))
    }
  }),

  contract('7c.4', (probe, election, { asksFirst, saysYes, changesNothing, countsApart }) => {
    for (const setup of nonLeadersAt(probe)) {
      const log = [1, 1]
      const node = new FakeNode(probe, election, { ...setup, log })
      const effects = node.handle('startPreVote')
      asksFirst(hasSent(effects, 'preVoteRequest', node.peers) && hasSentEnd(effects, log) && effects.hasRestartedTimer)
      asksFirst(node.role.name === 'precandidate' && node.state.votedFor === (setup.votedFor ?? null))
      countsApart(node.handle('onVote', 'b').isUnchanged)
      const won = node.handle('onPreVote', 'b')
      countsApart(!won.hasWon)
      asksFirst(hasSent(won, 'voteRequest', node.peers, TERM + 1))
    }
    for (const setup of setupsAt(probe).filter(({ role }) => role !== 'precandidate'))
      countsApart(new FakeNode(probe, election, setup).handle('onPreVote', 'b').isUnchanged)
    for (const members of CLUSTERS)
      campaign(new FakeNode(probe, election, { members }), TRIAL, members.slice(1), asksFirst)
    campaignTwice(new FakeNode(probe, election, { members: [...'abcde'] }), TRIAL, countsApart)

    const ask = (setup: Setup, log: Terms, isYes: boolean) => {
      const request = { type: 'preVoteRequest', from: 'b', ...endOf(log) } as const
      const effects = new FakeNode(probe, election, setup).handle('onPreVoteRequest', request)
      changesNothing(effects.isUnchanged)
      saysYes(hasSent(effects, 'preVote', isYes ? ['b'] : []))
    }
    for (const setup of setupsAt(probe)) ask(setup, [], setup.role !== 'leader')
    for (const [setup, silenceMs] of product([{ leader: 'c' }, {}], [0, TIMEOUT_MS - 1, TIMEOUT_MS + 1]))
      ask({ ...setup, silenceMs }, [], silenceMs > TIMEOUT_MS)
    for (const [log, other] of product(ENDINGS, ENDINGS)) ask({ log }, other, isAsRecent(other, log))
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
      answersStrangers(hasSent(trial, 'preVote', ['x']))
      answersStrangers(hasSent(askForVote(node, 'x'), 'vote', ['x']))
      answersStrangers(node.handle('onHeartbeat', 'x').hasRestartedTimer && leaderOf(node) === 'x')
    }
  }),
]
