/** The direct checks of `follower.ts`: every append of a small log, at every small log. */

import { isDeepStrictEqual } from 'node:util'
import type * as Follower from '#minikv/follower'
import type { AppendReply } from '#minikv/messages'
import type { Entry } from '#minikv/raft-state'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import {
  agreementOf,
  canCoexist,
  entriesOf,
  FakeLog,
  LOGS,
  longLog,
  showEntries,
  type Terms,
  TWO_DIGIT_LOG,
} from '#minikv-checks/contracts/fake-log'
import { product, range } from '#minikv-checks/contracts/inputs'
import type { ShownLog } from '#minikv-checks/contracts/log-table'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { FOLLOWER_MISTAKES } from '#minikv-checks/contracts/raft-mistakes'
import { countOf, listOf, spanOf } from '#minikv-checks/contracts/wording'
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
  // Each index and term has one digit in some cases, and two in others.
  for (const own of [TWO_DIGIT_LOG.slice(0, 9), TWO_DIGIT_LOG.slice(0, 10), Array(10).fill(9)]) {
    const agreed = agreementOf(own, TWO_DIGIT_LOG)
    for (const [previous, end, leaderCommit] of product(range(8, 10), range(9, 11), [9, 10]))
      if (previous <= end) yield { own, ownCommit: 8, leader: TWO_DIGIT_LOG, leaderCommit, agreed, previous, end }
  }
  // A follower that was away for long: it lacks many entries, or has many of a deposed leader.
  const leader = longLog(300, 0, 900)
  for (const [own, previous] of product([longLog(300), longLog(300, 400)], [9, 300, 600]))
    yield { own, ownCommit: 9, leader, leaderCommit: 1_000, agreed: 300, previous, end: leader.length }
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
      `commitIndex ${commitIndex}`,
    ]
    const isLate = end < each.agreed && end > previousIndex
    return `the follower gets ${isLate ? 'a late copy of ' : ''}an append with ${listOf(fields)}`
  }
  const reply = probe.call('acceptAppend', input, () =>
    follower.acceptAppend(log, { type: 'append', previousIndex, previousTerm, entries, commitIndex }),
  )
  probe.logs = () => logsOf(each, log)
  noteMisplaced(probe, log)
  return { log, reply: reply?.type === 'appendReply' ? reply : {} }
}

function logsOf(each: Case, log: FakeLog): readonly ShownLog[] {
  const { own, ownCommit, leader, agreed, previous, end } = each
  const terms = log.entries.map((entry) => entry?.term)
  const isWrong = (index: number) => {
    const source = previous <= agreed && index <= end ? leader : own
    const isInPlace = terms[index - 1] === source[index - 1] && log.entries[index - 1]?.request?.oldest === index - 1
    return !isInPlace || (index > provenCommit(each) && index <= log.commitIndex)
  }
  return [
    { label: 'log before', terms: own, commitIndex: ownCommit },
    { label: 'append', terms: leader.slice(previous, end), firstIndex: previous + 1 },
    { label: 'log after', terms, commitIndex: log.commitIndex, isWrong },
  ]
}

function checkCommit(demand: Demand, each: Case, { commitIndex }: FakeLog): void {
  const proven = provenCommit(each)
  demand(
    commitIndex === proven,
    () => expectCommit(each),
    undefined,
    commitIndex > proven ? FOLLOWER_MISTAKES.commitsTooMuch : FOLLOWER_MISTAKES.commitsTooLittle,
  )
}

function provenCommit({ ownCommit, leaderCommit, agreed, previous, end }: Case): number {
  return previous > agreed ? ownCommit : Math.max(ownCommit, Math.min(leaderCommit, end))
}

/** Entries of the same term look alike in a report, so this names one that is at the wrong index. */
function noteMisplaced(probe: Probe, { entries }: FakeLog): void {
  const at = entries.findIndex((entry, each) => entry?.request && entry.request.oldest !== each)
  const origin = entries[at]?.request?.oldest
  if (origin !== undefined) probe.note(`index ${at + 1} now holds the leader's entry ${origin + 1}`)
}

function describeDropped({ own }: Case, { lastIndex }: FakeLog): string | undefined {
  return lastIndex < own.length ? `it dropped ${spanOf(lastIndex + 1, own.length)}` : undefined
}

function expectStored({ own, leader, agreed, previous, end }: Case): string {
  if (end === previous) return 'leave the log as it is, because the append has no entries'
  const entries = showEntries(leader.slice(previous, end), previous + 1)
  if (agreed < Math.min(own.length, end))
    return `end up with the leader's ${entries}. Its own entry ${agreed + 1} has another term, which is a conflict, so it must replace that entry`
  return `end up with the leader's ${entries}, once and in order: the append's first entry belongs at index ${previous + 1}`
}

function expectKept({ own, agreed, previous, end }: Case): string {
  if (previous > agreed) return 'leave the log as it is, because it rejects this append'
  return `keep ${spanOf(1, own.length)}, because nothing in the append conflicts with the log, even if the append ends earlier (at index ${end}). log.setEntry drops all later entries, so it must not be called for an entry that the log already has`
}

function expectAnswer({ own, agreed, previous }: Case): string {
  const reply = `return an appendReply with accepted: ${previous <= agreed}`
  if (previous === 0) return `${reply}, because an append with previousIndex 0 fits every log`
  if (previous > own.length) return `${reply}, because the follower has no entry ${previous}`
  const relation = previous <= agreed ? 'equals' : 'differs from'
  return `${reply}, because the term of the follower's entry ${previous} ${relation} previousTerm`
}

function expectCommit(each: Case): string {
  const { own, ownCommit, leaderCommit, agreed, previous, end } = each
  if (previous > agreed) return `leave the commit index at ${ownCommit}, because a rejected append proves nothing`
  const unproven =
    own.length > end && leaderCommit > end
      ? `. The append says nothing about the follower's ${spanOf(end + 1, own.length)}`
      : ''
  const limit = `the lower of the leader's commitIndex (${leaderCommit}) and the index at which this append ends (${end})`
  return `end with commit index ${provenCommit(each)}, by committing up to ${limit}${unproven}`
}

/** Delivers the kinds of entry that later checkpoints add, once the reader has reached those. */
function checkLaterEntries(probe: Probe, follower: typeof Follower, matches: Demand): void {
  const entries: Entry[] = []
  if (hasReached(probe.position, '5b.8')) entries.push({ term: 1, request: null })
  if (hasReached(probe.position, '7d.3'))
    entries.push({ term: 1, request: null, membership: { members: [], removed: ['x'] } })
  for (const entry of entries) {
    const log = new FakeLog([])
    probe.call('acceptAppend', `a follower with an empty log gets an append with the first entry, ${show(entry)}`, () =>
      follower.acceptAppend(log, {
        type: 'append',
        previousIndex: 0,
        previousTerm: 0,
        entries: [entry],
        commitIndex: 0,
      }),
    )
    matches(
      isDeepStrictEqual(log.entries, [entry]),
      'store the entry as it is, with all of its fields',
      `the log's entries are ${show(log.entries)}`,
      FOLLOWER_MISTAKES.differs,
    )
  }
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
      // From 5b.4 on, later contracts report these mistakes, of which a wrong index or commit index is only the effect.
      const isRejectedOrUnstored = reply.accepted === false || !log.startsWith(leader, end)
      if (isRejectedOrUnstored && hasReached(probe.position, '5b.4')) continue
      if (isInOrder || reply.accepted)
        namesEnd(
          reply.index === end,
          () =>
            `return an appendReply with index ${end}, where the append ends: it follows index ${previous}, and has ${countOf(end - previous, 'entry', 'entries')}`,
        )
      if (!isInOrder) continue
      appends(log.startsWith(leader, end) && log.lastIndex === end, () => expectStored(each))
      checkCommit(commits, each, log)
    }
  }),

  contract('5b.4', (probe, follower, { ownIndex, rejectsGap, acceptsLate }) => {
    for (const each of cases()) {
      const { own, ownCommit, leader, agreed, previous, end } = each
      if (agreed < own.length) continue
      const { log, reply } = deliver(probe, follower, each)
      if (previous > own.length) {
        rejectsGap(
          reply.accepted === false && reply.index === own.length,
          () =>
            `return an appendReply with accepted: false and index ${own.length}, where its log ends, because it lacks entry ${previous}`,
        )
        rejectsGap(
          log.lastIndex === own.length && log.startsWith(own) && log.commitIndex === ownCommit,
          'reject the append before it stores or commits anything',
        )
        continue
      }
      acceptsLate(
        reply.accepted === true,
        'return an appendReply with accepted: true, because the log reaches previousIndex, so there is no gap',
        undefined,
        FOLLOWER_MISTAKES.rejectsMatch,
      )
      ownIndex(log.startsWith(leader, Math.max(log.lastIndex, end)), () => expectStored(each))
      acceptsLate(
        log.lastIndex >= own.length,
        () => expectKept(each),
        describeDropped(each, log),
        FOLLOWER_MISTAKES.drops,
      )
    }
  }),

  contract('5b.5', (probe, follower, { matches, goesBack, keeps }) => {
    for (const each of cases()) {
      const { own, leader, agreed, previous, end } = each
      const { log, reply } = deliver(probe, follower, each)
      const { accepted, index = Number.NaN } = reply
      const fits = previous <= agreed
      const mistake = fits ? FOLLOWER_MISTAKES.rejectsMatch : FOLLOWER_MISTAKES.acceptsMismatch
      matches(accepted === fits, () => expectAnswer(each), undefined, mistake)
      if (accepted) matches(log.startsWith(leader, end), () => expectStored(each), undefined, FOLLOWER_MISTAKES.differs)
      else
        goesBack(
          Number.isInteger(index) && index >= 0 && index < previous,
          () =>
            `reject with an index that is below previousIndex (${previous}) and not negative, so that the leader's next append begins earlier`,
        )
      if (!accepted || end <= agreed) keeps(log.startsWith(own), () => expectKept(each), describeDropped(each, log))
    }
    checkLaterEntries(probe, follower, matches)
  }),

  contract('5b.6', (probe, follower, { commitsProven }) => {
    for (const each of cases()) {
      const { log } = deliver(probe, follower, each)
      checkCommit(commitsProven, each, log)
    }
  }),
]
