/** The direct checks of `member-rules.ts`. */
import { isDeepStrictEqual } from 'node:util'
import type * as Rules from '#minikv/member-rules'
import type { LoggedMembership, Membership } from '#minikv/membership'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { FakeLog, LEADER_LOGS, TERM } from '#minikv-checks/contracts/fake-log'
import { product, range, subsets } from '#minikv-checks/contracts/inputs'
import { show } from '#minikv-checks/contracts/probe.node'

/** What a membership can say about the node `a`, in the order of that node's life. */
const STANDINGS = ['unknown', 'a member', 'removed'] as const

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
  return `[${logged.map((each) => `${nameOf(each?.membership)} at ${each?.index}`).join(', ')}]`
}

/** The checks of the membership in force, and of the conditions for a change. */
export const MEMBER_CONTRACTS: readonly Contract[] = [
  contract('7d.3', (probe, rules, { tracks, inForce }) => {
    for (const [indexes, index] of product(subsets([2, 3, 5]), range(1, 6))) {
      const input = `the memberships ${showLogged(loggedAt(indexes))}, index ${index}`
      for (const membership of [undefined, membershipOf(['NEW'])]) {
        probe.begin('trackMembership', `${input}, and ${nameOf(membership)}`)
        const result = rules.trackMembership(loggedAt(indexes), index, membership)
        const kept = loggedAt(indexes.filter((each) => each < index))
        const expected = membership === undefined ? kept : [...kept, { index, membership }]
        tracks(isDeepStrictEqual(result, expected), () => `returned ${showLogged(result)}`)
      }
      probe.begin('membershipInForce', `${input}, and M0 in the snapshot`)
      const logged = loggedAt(indexes)
      const name = nameOf(rules.membershipInForce(logged, index, membershipOf(['M0'])))
      inForce(name === `M${indexes.findLast((each) => each <= index) ?? 0}`, `returned ${name}`)
      tracks(isDeepStrictEqual(logged, loggedAt(indexes)), () => `changed the list to ${showLogged(logged)}`)
    }
  }),

  contract('7d.4', (probe, rules, { waits, nothingElse }) => {
    for (const terms of LEADER_LOGS) {
      for (const [commitIndex, index] of product(range(0, terms.length), range(0, terms.length))) {
        const log = new FakeLog(terms, commitIndex)
        const input = `in term ${TERM}, ${log}; membershipIndex ${index}`
        const reason = probe.call('reasonToWait', input, () => rules.reasonToWait(log, index))
        if (index > commitIndex || log.termAt(commitIndex) !== TERM) waits(typeof reason === 'string')
        else nothingElse(reason === undefined)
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
        const input = () => show({ before, after, ready })
        const reason = probe.call('reasonToRefuse', input, () => rules.reasonToRefuse([...before], [...after], isReady))
        if (after.some((id) => !before.includes(id) && !isReady(id))) joinsReady(typeof reason === 'string')
        else canCommit(typeof reason === (after.filter(isReady).length > after.length / 2 ? 'undefined' : 'string'))
      }
    }
  }),

  contract('7d.7', (probe, rules, { onlyMembers, seesThrough }) => {
    const having = (standing: (typeof STANDINGS)[number]) =>
      membershipOf(standing === 'a member' ? ['b', 'a'] : ['b'], standing === 'removed' ? ['x', 'a'] : ['x'])
    for (const [latest, committed] of product(STANDINGS, STANDINGS)) {
      if (STANDINGS.indexOf(committed) > STANDINGS.indexOf(latest)) continue
      const hasForgotten = latest === 'removed' && committed === 'unknown'
      const why = hasForgotten ? ', because a restart has taken its commit index back to before it joined' : ''
      const input = `a node that is ${latest} in latest, and ${committed} in committed${why}`
      const result = probe.call('mayLead', input, () => rules.mayLead('a', having(latest), having(committed)))
      if (latest === 'removed') seesThrough(result === (committed !== 'removed'))
      else onlyMembers(result === (latest === 'a member'))
    }
  }),
]
