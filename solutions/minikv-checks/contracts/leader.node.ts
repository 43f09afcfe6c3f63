/** The direct checks of a leader's rules: `indexes.ts`, `commit.ts` and `read-queue.ts`. */

import type * as Commit from '#minikv/commit'
import type * as IndexRules from '#minikv/indexes'
import type { Indexes } from '#minikv/raft-views'
import type * as Reads from '#minikv/read-queue'
import type { Read } from '#minikv/request'
import { type Contract, contractsOf, type Demand, type Demands } from '#minikv-checks/contracts/contract'
import {
  FakeLog,
  LEADER_LOGS,
  longLog,
  showLog,
  TERM,
  type Terms,
  TWO_DIGIT_LOG,
} from '#minikv-checks/contracts/fake-log'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { COMMIT_MISTAKES } from '#minikv-checks/contracts/raft-mistakes'
import { betweenInstances, checkTwoInstances } from '#minikv-checks/contracts/shared-state.node'
import { countOf } from '#minikv-checks/contracts/wording'
import { hasReached } from '#minikv-checks/step-order'

type Reply = readonly [accepted: boolean, index: number]

const LAST_INDEX = 3
/** Where the leader's log ends, and the indexes that replies name. In the second, they differ in their number of digits. */
const REPLY_RANGES = [
  { last: LAST_INDEX, named: range(0, LAST_INDEX) },
  { last: 11, named: range(8, 10) },
]
/** Match indexes in a long log, with different numbers of digits. */
const FAR_APART = [
  [9, 1_000],
  [200, 30],
]
const MANY_READS = 1_500

const indexes = contractsOf<typeof IndexRules>('indexes.ts')
const commit = contractsOf<typeof Commit>('commit.ts')
const reads = contractsOf<typeof Reads>('read-queue.ts')

/** Returns the indexes from before the reply. */
function reply(probe: Probe, rules: typeof IndexRules, follower: Indexes, accepted: boolean, index: number): Indexes {
  const before = { ...follower }
  const kind = accepted ? 'confirms' : 'rejects'
  // The reader's replies have no `accepted` before 5b.4, but a solution that is ahead reads it.
  const shown = hasReached(probe.position, '5b.4') ? { accepted, index } : { index }
  probe.begin(
    'onAppendReply',
    () => `the leader has ${show(before)} for a follower, which ${kind} an append with the reply ${show(shown)}`,
  )
  probe.attempt(() => rules.onAppendReply(follower, { type: 'appendReply', accepted, index }))
  probe.note(() => `the follower object now holds ${show(follower)}`)
  return before
}

/** Returns where the leader's log ends, and up to three replies. Only the states that a rule reaches by itself are fair. */
function replyRuns(outcomes: readonly boolean[]): (readonly [last: number, replies: Reply[]])[] {
  return REPLY_RANGES.flatMap(({ last, named }) => product([last], sequences(product(outcomes, named), 1, 3)))
}

function majorityOf(values: readonly number[]): number {
  return Math.max(...values.filter((value) => values.filter((each) => each >= value).length > values.length / 2))
}

function explainMajority(values: readonly number[]): string {
  const majority = Math.floor(values.length / 2) + 1
  const sorted = values.toSorted((one, other) => other - one)
  return `a majority of ${countOf(values.length, 'value')} is ${majority}, so the answer is in place ${majority} when they are sorted from highest to lowest (${sorted.join(', ')})`
}

/**
 * Tries the followers' match indexes: by default, all of them for up to three followers, the usual two first. The leader's
 * own index takes each place among them.
 */
function checkCommits(
  probe: Probe,
  rules: typeof Commit,
  terms: Terms,
  demand: Demand,
  matchIndexes = [2, 0, 1, 3].flatMap((count) => sequences(range(0, terms.length), count)),
): void {
  const cases = matchIndexes.flatMap((followers) => product([followers], range(0, followers.length), [0, 1]))
  for (const [followers, place, before] of cases) {
    const all = followers.toSpliced(place, 0, terms.length)
    const [log, reached] = [new FakeLog(terms, before), majorityOf(all)]
    probe.begin(
      'advanceCommitIndex',
      () => `the leader of term ${log.term} has commit index ${before}, and indexes is ${show(all)}`,
    )
    probe.attempt(() => rules.advanceCommitIndex(log, [...all]))
    const isOwn = log.termAt(reached) === log.term
    const expected = Math.max(before, isOwn ? reached : 0)
    // No leader can overwrite what every member has, so a rule may commit that too.
    const safe = Math.max(expected, Math.min(...all))
    const { commitIndex } = log
    probe.logs = () => [
      { label: 'leader after', terms, commitIndex, isWrong: (index) => index > safe && index <= commitIndex },
      ...followers.map((match, at) => ({ label: `follower ${at + 1}`, terms: terms.slice(0, match) })),
    ]
    const tooMuch = commitIndex > reached ? COMMIT_MISTAKES.noMajority : COMMIT_MISTAKES.earlierTerm
    const describeExpected = () => {
      const action = expected > before ? `call log.commit(${expected})` : `leave the commit index at ${before}`
      if (reached === 0) return `${action}, because no entry is on more than half of the members`
      const term = isOwn ? '' : `, and that entry is of term ${log.termAt(reached)}, not of the current term`
      return `${action}, because the last entry that more than half of the members have is entry ${reached}${term}`
    }
    demand(
      commitIndex >= expected && commitIndex <= safe,
      describeExpected,
      () => `the commit index is ${commitIndex === before ? 'still' : 'now'} ${commitIndex}`,
      commitIndex > safe ? tooMuch : COMMIT_MISTAKES.tooLittle,
    )
  }
}

function readOf(id: string): Read {
  return { type: 'read', from: 'a', request: { id, oldest: 0, commands: [] } }
}

/** The calls in one turn, and the age in turns of the latest message that a majority has answered by its end. */
const TURNS = [...product([['add'], []], [Infinity, 1, 0]), [['add', 'startRound', 'add'], 1] as const]

/** Calls `takeConfirmed`, and removes its reads from `waiting`, which has the round that each read needs. */
function checkTaking(
  probe: Probe,
  { laterRound, knowsCommits, promptly }: Demands<'7c.1'>,
  queue: Reads.ReadQueue,
  log: FakeLog,
  answered: number,
  waiting: Map<string, number>,
): void {
  const hasOwnCommit = log.termAt(log.commitIndex) === log.term
  // Just before its first commit, the leader may already have committed all earlier terms, so both answers are right.
  const knowsAll = hasOwnCommit || log.termAt(log.commitIndex + 1) === log.term
  probe.name = 'ReadQueue.takeConfirmed'
  const result = queue.takeConfirmed(answered, log)
  promptly(
    Array.isArray(result),
    'return an array on every path, which is empty if no read is confirmed',
    () => `takeConfirmed(${answered}) returned ${show(result)}`,
  )
  const taken = result.map((read: Read | undefined) => read?.request?.id ?? show(read))
  probe.note(`takeConfirmed(${answered}) at commit index ${log.commitIndex} returned ${taken.join(', ') || 'no read'}`)
  for (const id of taken) {
    laterRound(
      (waiting.get(id) ?? 0) <= answered,
      () =>
        `hold ${id} until a majority has answered round ${waiting.get(id)}, the first that was sent after the read arrived`,
    )
    knowsCommits(
      knowsAll,
      `keep all reads waiting until the entry at the commit index is of the leader's own term, ${log.term}, because an earlier leader may have committed entry ${log.commitIndex + 1}`,
    )
    promptly(waiting.delete(id), 'return only reads that were added, and remove each from the queue when it does')
  }
  for (const [id, needed] of waiting)
    promptly(
      !hasOwnCommit || needed > answered,
      () =>
        `return ${id} now: a majority has answered round ${needed}, which was sent after that read arrived, and an entry of the leader's term is committed`,
    )
}

function checkTwoQueues(probe: Probe, ReadQueue: typeof Reads.ReadQueue, promptly: Demand): void {
  const apart = betweenInstances(
    promptly,
    'A node gets a new queue each time that it becomes the leader, which must not continue with the reads and rounds of an earlier term.',
  )
  checkTwoInstances(probe, 'ReadQueue.add', 'round, add(read 1), takeConfirmed(round)', apart, function* () {
    const queue = new ReadQueue()
    yield queue.round
    yield void queue.add(readOf('read 1'))
    yield queue.takeConfirmed(queue.round, new FakeLog([1, TERM], 2)).map(({ request }) => request.id)
  })
}

/** The checks of the indexes, the commit rule and reads. */
export const LEADER_CONTRACTS: readonly Contract[] = [
  indexes('5b.3', (probe, rules, { assumes, highest, keepsNext }) => {
    for (const last of range(0, LAST_INDEX)) {
      const initial = probe.call('initialIndexes', `a new leader whose log ends at index ${last}`, () =>
        rules.initialIndexes(last),
      )
      assumes(
        initial?.nextIndex === last + 1 && initial.matchIndex === 0,
        `return { nextIndex: ${last + 1}, matchIndex: 0 }: the leader sends what follows its last entry, and the follower has confirmed nothing yet`,
      )
    }
    for (const [last, replies] of replyRuns(hasReached(probe.position, '5b.4') ? [true, false] : [true])) {
      const follower = rules.initialIndexes(last)
      for (const [accepted, index] of replies) {
        const before = reply(probe, rules, follower, accepted, index)
        if (!accepted) continue
        const expected = Math.max(before.matchIndex, index)
        highest(
          follower.matchIndex === expected,
          `end with follower.matchIndex ${expected}, the higher of its old value and the reply's index, because a reply can be late`,
        )
        // Every reply here is below `nextIndex`, where 5b.4's rule agrees. No scenario of 5b.3 makes one arrive late.
        if (index >= before.matchIndex)
          keepsNext(
            follower.nextIndex === before.nextIndex,
            `leave follower.nextIndex at ${before.nextIndex}, because the leader has already sent the entries before that index, whether or not they are confirmed`,
          )
      }
    }
  }),

  indexes('5b.4', (probe, rules, { goesBack, skips }) => {
    for (const [last, replies] of replyRuns([false, true])) {
      const follower = rules.initialIndexes(last)
      for (const [accepted, index] of replies) {
        const { nextIndex, matchIndex } = reply(probe, rules, follower, accepted, index)
        const limit = accepted ? Math.max : Math.min
        const [least, most] = [limit(nextIndex, index + 1), limit(nextIndex, Math.max(index, matchIndex) + 1)]
        const isRight = follower.nextIndex >= least && follower.nextIndex <= most
        const demand = accepted ? skips : goesBack
        demand(
          isRight,
          () =>
            `end with nextIndex ${least}, the ${accepted ? 'higher' : 'lower'} of its old value (${nextIndex}) and the index after the reply's (${index + 1})`,
        )
        goesBack(
          accepted || follower.matchIndex === matchIndex,
          () => `leave matchIndex at ${matchIndex}, because only a confirmation changes it`,
        )
      }
    }
  }),

  commit('5b.3', (probe, rules, { median, commitsMajority }) => {
    for (const values of [
      ...[3, 4, 5, 1, 2].flatMap((count) => sequences([0, 9, 10], count)),
      ...sequences([2.1, -Infinity, Infinity], 1, 3),
    ]) {
      const input = () => `the values ${show(values)}, one for each member`
      const result = probe.call('reachedByMajority', input, () => rules.reachedByMajority([...values]))
      median(result === majorityOf(values), () => {
        const isTextOrder = result === values.toSorted()[Math.floor((values.length - 1) / 2)]
        const hint = isTextOrder ? '. Note that sort() without a comparator orders numbers as text' : ''
        return `return ${majorityOf(values)}: ${explainMajority(values)}${hint}`
      })
    }
    checkCommits(probe, rules, [TERM, TERM, TERM], commitsMajority)
    checkCommits(probe, rules, longLog(0, 0, 1_200), commitsMajority, FAR_APART)
  }),

  commit('5b.8', (probe, rules, { ownTerm }) => {
    for (const terms of LEADER_LOGS) checkCommits(probe, rules, terms, ownTerm)
    checkCommits(probe, rules, TWO_DIGIT_LOG, ownTerm, sequences([8, 9, 10], 2))
    checkCommits(probe, rules, longLog(600, 0, 600), ownTerm, FAR_APART)
  }),

  reads('7c.1', (probe, { ReadQueue }, demands) => {
    const { rises, laterRound, promptly } = demands
    checkTwoQueues(probe, ReadQueue, promptly)
    const runs = [
      ...product([[1, TERM]], sequences(TURNS, 1, 3), [2, 0]),
      ...product([[1, 1, TERM]], sequences(TURNS, 1, 2), [1]),
      ...product([[1, TERM, TERM]], sequences(TURNS, 1, 2), [2]),
      ...product([[9, 9, 10]], sequences(TURNS, 1), [1]),
    ]
    for (const [terms, turns, firstCommit] of runs) {
      probe.begin(
        'ReadQueue.round',
        () =>
          `a new queue at the leader of term ${terms.at(-1)}, which has ${showLog(terms)}, and the calls below. takeConfirmed gets the highest round that a majority has answered`,
      )
      const queue = new ReadQueue()
      rises(queue.round === 0, 'start with round 0', () => `round is ${queue.round}`)
      const sentRounds = [0]
      /** The first round that was sent after each waiting read. */
      const waiting = new Map<string, number>()
      let [answered, count] = [0, 0]
      for (const [turn, [calls, age]] of turns.entries()) {
        const added: string[] = []
        for (const call of calls) {
          const before = queue.round
          probe.name = `ReadQueue.${call}`
          if (call === 'add') {
            const id = `read ${++count}`
            added.push(id)
            probe.note(`add(${id})`)
            queue.add(readOf(id))
          } else {
            const started = queue.startRound()
            probe.note(`startRound() returned ${started}`)
            rises(
              started > before && started === queue.round,
              'raise round first, and return the raised value',
              () => `round went from ${before} to ${queue.round}`,
            )
          }
        }
        const [round, last] = [queue.round, sentRounds.at(-1) ?? 0]
        probe.note(`the leader sends round ${round}`)
        rises(round >= last, () => `keep round at ${last} or above`)
        laterRound(
          added.length === 0 || round > last,
          () =>
            `start a new round when a read is added, because the messages from before the read had round ${last} too`,
        )
        sentRounds.push(round)
        for (const id of added) waiting.set(id, round)

        answered = Math.max(answered, sentRounds.at(-1 - age) ?? 0)
        const log = new FakeLog(terms, Math.min(terms.length, firstCommit + turn))
        checkTaking(probe, demands, queue, log, answered, waiting)
      }
    }
    probe.begin(
      'ReadQueue.takeConfirmed',
      `${MANY_READS} reads arrive, and then a majority replies to the latest round`,
    )
    const queue = new ReadQueue()
    for (const number of range(1, MANY_READS)) queue.add(readOf(`read ${number}`))
    const { length } = queue.takeConfirmed(queue.round, new FakeLog([1, TERM], 2))
    promptly(length === MANY_READS, `return all ${MANY_READS} reads`, `it returned ${length}`)
  }),
]
