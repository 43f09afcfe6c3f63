/** The direct checks of a leader's rules: `indexes.ts`, `commit.ts` and `read-queue.ts`. */
import type * as Commit from '#minikv/commit'
import type * as IndexRules from '#minikv/indexes'
import type { Indexes } from '#minikv/raft-views'
import type * as Reads from '#minikv/read-queue'
import type { Read } from '#minikv/request'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { FakeLog, LEADER_LOGS, showLog, TERM, type Terms } from '#minikv-checks/contracts/fake-log'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'

const LAST_INDEX = 3

const indexes = contractsOf<typeof IndexRules>('indexes.ts')
const commit = contractsOf<typeof Commit>('commit.ts')
const reads = contractsOf<typeof Reads>('read-queue.ts')

/** Returns the indexes from before the reply. */
function reply(probe: Probe, rules: typeof IndexRules, follower: Indexes, accepted: boolean, index: number): Indexes {
  const before = { ...follower }
  const kind = accepted ? 'confirmation' : 'rejection'
  probe.begin('onAppendReply', () => `${show(before)}, and a ${kind} with index ${index}`)
  rules.onAppendReply(follower, { type: 'appendReply', accepted, index })
  probe.note(() => show(follower))
  return before
}

function majorityOf(values: readonly number[]): number {
  return Math.max(...values.filter((value) => values.filter((each) => each >= value).length > values.length / 2))
}

/** Tries all match indexes of up to three followers. */
function checkCommits(probe: Probe, rules: typeof Commit, terms: Terms, demand: Demand): void {
  for (const [followers, before] of product(sequences(range(0, terms.length), 0, 3), [0, 1])) {
    const all = [terms.length, ...followers]
    const [log, reached] = [new FakeLog(terms, before), majorityOf(all)]
    probe.begin('advanceCommitIndex', () => `in term ${TERM}, ${showLog(terms, before)}; the indexes ${show(all)}`)
    rules.advanceCommitIndex(log, [...all])
    const isOwn = log.termAt(reached) === TERM
    const expected = Math.max(before, isOwn ? reached : 0)
    // No leader can overwrite what every member has, so a rule may commit that too.
    const isSafe = log.commitIndex <= Math.max(expected, Math.min(...all))
    demand(log.commitIndex >= expected && isSafe, () => `the commit index is ${log.commitIndex}, not ${expected}`)
  }
}

/** The calls in one turn, and the age in turns of the latest message that a majority has answered by its end. */
const TURNS = [...product([['add'], []], [Infinity, 1, 0]), [['add', 'startRound', 'add'], 1] as const]

/** The checks of the indexes, the commit rule and reads. */
export const LEADER_CONTRACTS: readonly Contract[] = [
  indexes('5b.3', (probe, rules, { assumes, highest }) => {
    for (const last of range(0, LAST_INDEX)) {
      const initial = probe.call('initialIndexes', `lastIndex ${last}`, () => rules.initialIndexes(last))
      assumes(initial?.nextIndex === last + 1 && initial.matchIndex === 0)
    }
    for (const confirmed of sequences(range(0, LAST_INDEX), 2)) {
      const follower = rules.initialIndexes(LAST_INDEX)
      for (const index of confirmed) {
        const before = reply(probe, rules, follower, true, index)
        highest(follower.matchIndex === Math.max(before.matchIndex, index))
      }
    }
  }),

  indexes('5b.4', (probe, rules, { goesBack, skips }) => {
    // Only the states that the reader's own rule can reach are fair.
    for (const replies of sequences(product([false, true], range(0, LAST_INDEX)), 1, 3)) {
      const follower = rules.initialIndexes(LAST_INDEX)
      for (const [accepted, index] of replies) {
        const { nextIndex, matchIndex } = reply(probe, rules, follower, accepted, index)
        const limit = accepted ? Math.max : Math.min
        const [least, most] = [limit(nextIndex, index + 1), limit(nextIndex, Math.max(index, matchIndex) + 1)]
        const isRight = follower.nextIndex >= least && follower.nextIndex <= most
        if (accepted) skips(isRight)
        else goesBack(isRight && follower.matchIndex === matchIndex)
      }
    }
  }),

  commit('5b.3', (probe, rules, { median, commitsMajority }) => {
    for (const values of [...sequences([0, 9, 10], 1, 5), ...sequences([2.5, -Infinity, Infinity], 1, 3)]) {
      const input = () => show(values)
      const result = probe.call('reachedByMajority', input, () => rules.reachedByMajority([...values]))
      median(result === majorityOf(values), () => `should return ${majorityOf(values)}`)
    }
    checkCommits(probe, rules, [TERM, TERM, TERM], commitsMajority)
  }),

  commit('5b.8', (probe, rules, { ownTerm }) => {
    for (const terms of LEADER_LOGS) checkCommits(probe, rules, terms, ownTerm)
  }),

  reads('7c.1', (probe, { ReadQueue }, { rises, laterRound, knowsCommits, promptly }) => {
    const terms = [1, TERM]
    for (const [turns, firstCommit] of product(sequences(TURNS, 1, 3), [terms.length, 0])) {
      probe.begin('ReadQueue.round', `a new queue, in term ${TERM}, and ${showLog(terms)}`)
      const queue = new ReadQueue()
      rises(queue.round === 0, () => `round is ${queue.round}`)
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
            queue.add({ type: 'read', from: 'a', request: { id, oldest: 0, commands: [] } })
          } else {
            const started = queue.startRound()
            probe.note(`startRound() returned ${started}`)
            rises(started > before && started === queue.round, () => `round went from ${before} to ${queue.round}`)
          }
        }
        const [round, last] = [queue.round, sentRounds.at(-1) ?? 0]
        probe.note(`the leader sends round ${round}`)
        rises(round >= last)
        laterRound(added.length === 0 || round > last, 'its messages before the read had that round too')
        sentRounds.push(round)
        for (const id of added) waiting.set(id, round)

        answered = Math.max(answered, sentRounds.at(-1 - age) ?? 0)
        const log = new FakeLog(terms, Math.min(terms.length, firstCommit + turn))
        const isCurrent = log.commitIndex === terms.length
        probe.name = 'ReadQueue.takeConfirmed'
        const taken = queue
          .takeConfirmed(answered, log)
          .map((read: Read | undefined) => read?.request?.id ?? show(read))
        probe.note(`takeConfirmed(${answered}) at commit index ${log.commitIndex} returned [${taken.join(', ')}]`)
        for (const id of taken) {
          laterRound((waiting.get(id) ?? 0) <= answered)
          knowsCommits(isCurrent)
          promptly(waiting.delete(id))
        }
        promptly(!isCurrent || Math.min(...waiting.values()) > answered)
      }
    }
  }),
]
