/** Leads a fake node through elections and trials, and checks at each answer whether it has won. */

import type { Demand } from '#minikv-checks/contracts/contract'
import type { FakeNode } from '#minikv-checks/contracts/fake-node.node'
import { countOf, listOf } from '#minikv-checks/contracts/wording'

/** The functions that start a real election, and count its votes. */
export const ELECTION = { start: 'startElection', count: 'onVote' } as const
/** The same for PreVote's trial. */
export const TRIAL = { start: 'startPreVote', count: 'onPreVote' } as const

type Campaign = typeof ELECTION | typeof TRIAL

/** Starts an election or a trial, and delivers each voter's answer twice, until the node has a majority. */
export function campaign(
  node: FakeNode,
  kind: Campaign,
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
    majority(hasWon === hasMajority, () => {
      const action = kind === ELECTION ? 'call becomeLeader()' : 'start the election'
      const { length } = node.members
      return `${hasMajority ? `${action} now` : `not ${action} yet`}: a majority of ${countOf(length, 'member')} is ${Math.floor(length / 2) + 1}, and since the latest ${kind.start}, ${countOf(agreed.length, 'member has', 'members have')} agreed (${listOf(agreed)})${node.members.includes(node.id) ? ', counting the node itself' : '. Node a is no member, so it does not count'}`
    })
    if (voter !== node.id)
      copies(
        node.handle(kind.count, voter).isUnchanged,
        `change nothing, because this is a copy of ${voter}'s answer, which it has already counted`,
      )
    if (hasMajority) return
  }
}

/** Among five members, the answer to one campaign must not count for the next. */
export function campaignTwice(node: FakeNode, first: Campaign, second: Campaign, demand: Demand): void {
  campaign(node, first, ['b'], demand)
  campaign(node, second, ['c', 'b'], demand)
}

/** Among five members, the node wins a trial, and then needs two votes, from whichever nodes said yes. */
export function electAfterTrial(node: FakeNode, voters: readonly string[], countsApart: Demand): void {
  campaign(node, TRIAL, ['b', 'c'], countsApart)
  for (const [at, voter] of voters.entries()) {
    const voted = [node.id, ...voters.slice(0, at + 1)]
    const hasMajority = voted.length > node.members.length / 2
    countsApart(
      node.handle('onVote', voter).hasWon === hasMajority,
      `${hasMajority ? 'call becomeLeader() now' : 'not call becomeLeader() yet'}: a majority is 3, and ${listOf(voted)} have voted in this election. That b and c said yes in the trial before it doesn't count`,
    )
  }
}
