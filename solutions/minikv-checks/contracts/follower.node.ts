/** The direct checks of `follower.ts`: every append of a small log, at every small log. */
import type * as Follower from '#minikv/follower'
import type { AppendReply } from '#minikv/messages'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import {
  agreementOf,
  canCoexist,
  entriesOf,
  FakeLog,
  LOGS,
  showLog,
  type Terms,
} from '#minikv-checks/contracts/fake-log'
import { product, range } from '#minikv-checks/contracts/inputs'
import type { Probe } from '#minikv-checks/contracts/probe.node'
import { hasReached } from '#minikv-checks/step-order'

/** An append with the leader's entries after `previous`, up to `end`. The logs are equal up to `agreed`. */
interface Case {
  readonly own: Terms
  readonly ownCommit: number
  readonly leader: Terms
  readonly leaderCommit: number
  readonly agreed: number
  readonly previous: number
  readonly end: number
}

const LEADERS: readonly Terms[] = [
  [1, 1, 1],
  [1, 1, 3],
  [1, 3, 3],
  [1, 2, 2, 4],
]
const MISPLACED = 'an entry is missing, or at another index'

const contract = contractsOf<typeof Follower>('follower.ts')

function* cases(): Generator<Case> {
  for (const [own, leader] of product(LOGS, LEADERS)) {
    if (!canCoexist(own, leader) || Math.max(...own) > Math.max(...leader)) continue
    const agreed = agreementOf(own, leader)
    const commits = product([...new Set([0, agreed])], [0, 1, leader.length])
    for (const previous of range(0, leader.length))
      for (const end of range(previous, leader.length))
        for (const [ownCommit, leaderCommit] of commits)
          yield { own, ownCommit, leader, leaderCommit, agreed, previous, end }
  }
}

function deliver(probe: Probe, follower: typeof Follower, each: Case): { log: FakeLog; reply: Partial<AppendReply> } {
  const { own, ownCommit, leader, leaderCommit: commitIndex, previous: previousIndex, end } = each
  const log = new FakeLog(own, ownCommit)
  const previousTerm = leader[previousIndex - 1] ?? 0
  const entries = entriesOf(leader).slice(previousIndex, end)
  const input = () => {
    const fields = [
      ...(hasReached(probe.position, '5b.4') ? [`previousIndex ${previousIndex}`] : []),
      ...(hasReached(probe.position, '5b.5') ? [`previousTerm ${previousTerm}`] : []),
      end === previousIndex ? 'no entries' : `entries of the terms [${leader.slice(previousIndex, end).join(' ')}]`,
    ]
    return `${showLog(own, ownCommit)}; an append with ${fields.join(', ')}, and commitIndex ${commitIndex}`
  }
  const reply = probe.call('acceptAppend', input, () =>
    follower.acceptAppend(log, { type: 'append', previousIndex, previousTerm, entries, commitIndex }),
  )
  probe.note(() => `left ${log}`)
  return { log, reply: reply?.type === 'appendReply' ? reply : {} }
}

function provenCommit({ ownCommit, leaderCommit, agreed, previous, end }: Case): number {
  return previous > agreed ? ownCommit : Math.max(ownCommit, Math.min(leaderCommit, end))
}

/** Each task admits more of the cases: first the appends in order, then gaps and copies, and then conflicts. */
export const FOLLOWER_CONTRACTS: readonly Contract[] = [
  contract('5b.3', (probe, follower, { appends, namesEnd, commits }) => {
    for (const each of cases()) {
      const { own, leader, agreed, previous, end } = each
      const isInOrder = agreed === own.length && previous === agreed
      if (!isInOrder && !hasReached(probe.position, '5b.4')) continue
      if (previous > agreed || (agreed < own.length && !hasReached(probe.position, '5b.5'))) continue
      const { log, reply } = deliver(probe, follower, each)
      if (isInOrder || reply.accepted) namesEnd(reply.index === end, `the append ends at ${end}`)
      if (!isInOrder) continue
      appends(log.startsWith(leader, end) && log.lastIndex === end, MISPLACED)
      commits(log.commitIndex === provenCommit(each))
    }
  }),

  contract('5b.4', (probe, follower, { ownIndex, rejectsGap, acceptsLate }) => {
    for (const each of cases()) {
      const { own, ownCommit, leader, agreed, previous, end } = each
      if (agreed < own.length) continue
      const { log, reply } = deliver(probe, follower, each)
      if (previous > own.length) {
        rejectsGap(reply.accepted === false && reply.index === own.length)
        rejectsGap(log.lastIndex === own.length && log.startsWith(own) && log.commitIndex === ownCommit)
        continue
      }
      ownIndex(log.startsWith(leader, Math.max(log.lastIndex, end)), MISPLACED)
      acceptsLate(reply.accepted === true && log.lastIndex >= own.length)
    }
  }),

  contract('5b.5', (probe, follower, { matches, goesBack, keeps }) => {
    for (const each of cases()) {
      const { own, leader, agreed, previous, end } = each
      const { log, reply } = deliver(probe, follower, each)
      const { accepted, index = Number.NaN } = reply
      matches(accepted === previous <= agreed)
      if (accepted) matches(log.startsWith(leader, end))
      else goesBack(Number.isInteger(index) && index >= 0 && index < previous)
      if (!accepted || end <= agreed) keeps(log.startsWith(own))
    }
  }),

  contract('5b.6', (probe, follower, { commitsProven }) => {
    for (const each of cases()) {
      const expected = provenCommit(each)
      commitsProven(deliver(probe, follower, each).log.commitIndex === expected, `that index should be ${expected}`)
    }
  }),
]
