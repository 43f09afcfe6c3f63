/** The direct checks of `member-rules.ts`. */

import { isDeepStrictEqual } from 'node:util'
import type * as Rules from '#minikv/member-rules'
import type { LoggedMembership, Membership } from '#minikv/membership'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { FakeLog, LEADER_LOGS, TWO_DIGIT_LOG } from '#minikv-checks/contracts/fake-log'
import { product, range, subsets } from '#minikv-checks/contracts/inputs'
import { show } from '#minikv-checks/contracts/probe.node'
import { listOf } from '#minikv-checks/contracts/wording'

/** What a membership can say about the node `a`, in the order of that node's life. */
const STANDINGS = ['unknown', 'a member', 'removed'] as const
const LISTINGS = { unknown: 'in neither "members" nor "removed"', 'a member': 'in "members"', removed: 'in "removed"' }

const contract = contractsOf<typeof Rules>('member-rules.ts')

function membershipOf(ids: readonly string[], removed: string[] = []): Membership {
  return { members: ids.map((id) => ({ id, address: { host: id, port: 7401 } })), removed }
}

function loggedAt(indexes: readonly number[]): LoggedMembership[] {
  return indexes.map((index) => ({ index, membership: membershipOf([`M${index}`]) }))
}

function nameOf(membership: Membership | undefined): string {
  return membership?.members?.[0]?.id ?? show(membership)
}

function showLogged(logged: readonly LoggedMembership[]): string {
  if (!Array.isArray(logged)) return show(logged)
  return listOf(logged.map((each) => `${nameOf(each?.membership)} at index ${each?.index}`))
}

/** The checks of the membership in force, and of the conditions for a change. */
export const MEMBER_CONTRACTS: readonly Contract[] = [
  contract('7d.3', (probe, rules, { tracks, inForce }) => {
    for (const [indexes, index] of [
      ...product(subsets([2, 3, 5]), range(1, 6)),
      ...product(subsets([9, 10]), range(9, 11)),
    ]) {
      const input = `the log's memberships, named here after their indexes: ${showLogged(loggedAt(indexes))}`
      for (const membership of [undefined, membershipOf(['NEW'])]) {
        const stored = `${membership === undefined ? 'An ordinary entry' : 'The membership NEW'} is stored at index ${index}`
        const result = probe.call(
          'trackMembership',
          `${input}. ${stored}`,
          () => rules.trackMembership(loggedAt(indexes), index, membership),
          showLogged,
        )
        const kept = loggedAt(indexes.filter((each) => each < index))
        const expected = membership === undefined ? kept : [...kept, { index, membership }]
        tracks(
          isDeepStrictEqual(result, expected),
          () =>
            `return ${expected.length === 0 ? 'an empty list' : showLogged(expected)}, because any new entry replaces all entries from its own index on, with their memberships`,
        )
      }
      const logged = loggedAt(indexes)
      const found = probe.call(
        'membershipInForce',
        `${input}. The snapshot has M0, and the index is ${index}`,
        () => rules.membershipInForce(logged, index, membershipOf(['M0'])),
        nameOf,
      )
      const expected = `M${indexes.findLast((each) => each <= index) ?? 0}`
      inForce(nameOf(found) === expected, `return ${expected}, the latest membership at or before index ${index}`)
      inForce(
        isDeepStrictEqual(logged, loggedAt(indexes)),
        'leave the list as it is, because the node keeps using it. reverse(), sort() and pop() change an array in place',
        () => `it changed the list to ${showLogged(logged)}`,
      )
    }
  }),

  contract('7d.4', (probe, rules, { waits, nothingElse }) => {
    for (const terms of [...LEADER_LOGS, TWO_DIGIT_LOG]) {
      for (const [commitIndex, index] of product(range(0, terms.length), range(0, terms.length))) {
        const log = new FakeLog(terms, commitIndex)
        const input = () =>
          `the leader of term ${log.term} has ${log}. ${index === 0 ? 'No entry changes the members' : `The latest change of the members is entry ${index}`} (membershipIndex ${index})`
        const reason = probe.call('reasonToWait', input, () => rules.reasonToWait(log, index))
        if (index > commitIndex)
          waits(
            typeof reason === 'string',
            `return a reason, because the change in entry ${index} is not committed yet`,
          )
        else if (log.termAt(commitIndex) !== log.term)
          waits(
            typeof reason === 'string',
            "return a reason until the entry at the commit index is of the leader's own term. Before that, an earlier leader's unfinished change may survive in another node's log",
          )
        else
          nothingElse(
            reason === undefined,
            "return undefined, because membershipIndex is not above the commit index, and an entry of the leader's term is committed",
          )
      }
    }
  }),

  contract('7d.6', (probe, rules, { joinsReady, canCommit }) => {
    for (const larger of ['ab', 'abc', 'abcd', 'abcde'].map((ids) => [...ids])) {
      const smaller = larger.slice(0, -1)
      const changes = [
        { before: smaller, after: larger },
        { before: larger, after: smaller },
        { before: larger, after: larger.slice(1) },
      ]
      for (const [{ before, after }, followers] of product(changes, subsets(larger.slice(1)))) {
        const ready = ['a', ...followers]
        const isReady = (id: string) => ready.includes(id)
        const input = () =>
          `the members change from ${listOf(before)} to ${listOf(after)}. isReady is true only for ${listOf(ready)}`
        const reason = probe.call('reasonToRefuse', input, () => rules.reasonToRefuse([...before], [...after], isReady))
        const count = after.filter(isReady).length
        const hasMajority = count > after.length / 2
        if (after.some((id) => !before.includes(id) && !isReady(id)))
          joinsReady(typeof reason === 'string', `return a reason, because the new member ${after.at(-1)} is not ready`)
        else
          canCommit(
            typeof reason === (hasMajority ? 'undefined' : 'string'),
            () =>
              `return ${hasMajority ? 'undefined' : 'a reason'}, because the members after the change must commit it, and ${hasMajority ? '' : 'no '}more than half of those are ready (${count} of ${after.length})`,
          )
      }
    }
  }),

  contract('7d.7', (probe, rules, { onlyMembers, seesThrough }) => {
    // The node is neither the first nor the last of a list.
    const having = (standing: (typeof STANDINGS)[number], alsoRemoved: readonly string[] = []) =>
      membershipOf(standing === 'a member' ? ['b', 'a', 'c'] : ['b', 'c'], [
        ...(standing === 'removed' ? ['x', 'a', 'y'] : ['x', 'y']),
        ...alsoRemoved,
      ])
    for (const [leaving, latest, committed] of product([[], ['z']], STANDINGS, STANDINGS)) {
      if (STANDINGS.indexOf(committed) > STANDINGS.indexOf(latest)) continue
      const hasForgotten = latest === 'removed' && committed === 'unknown'
      const why = hasForgotten ? ', because a restart has taken its commit index back to before it joined' : ''
      const input = `the node is ${LISTINGS[latest]} of the latest membership, and ${LISTINGS[committed]} of the committed one${why}${leaving.length > 0 ? ". Another node's removal is not committed yet" : ''}`
      const result = probe.call('mayLead', input, () => rules.mayLead('a', having(latest, leaving), having(committed)))
      if (latest === 'removed')
        seesThrough(
          result === (committed !== 'removed'),
          committed === 'removed'
            ? 'return false, because its removal is committed'
            : 'return true, because its removal is in latest.removed, but not yet in committed.removed',
        )
      else
        onlyMembers(
          result === (latest === 'a member'),
          latest === 'a member'
            ? 'return true, because latest.members has a member with its id'
            : 'return false, because a node that is neither a member nor removed is waiting to join',
        )
    }
  }),
]
