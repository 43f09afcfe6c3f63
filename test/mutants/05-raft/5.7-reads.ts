/** Planted mistakes in linearizable reads, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/05-raft'

export const mutants: readonly Mutant[] = [
  {
    name: 'serves reads without confirming that it is still the leader',
    file: `${folder}/core/read-index.ts`,
    find: 'this.#open[0].round <= confirmed) {\n      const',
    replace: 'this.#open[0].round <= Infinity) {\n      const',
    caughtBy: 'queries all followers in a new round, and confirms nothing yet',
  },
  {
    name: 'serves reads before an entry from its own term is committed',
    file: `${folder}/core/read-index.ts`,
    find: "if (state.role.kind !== 'leader' || committedTerm(state) !== state.term) return",
    replace: "if (state.role.kind !== 'leader') return",
    caughtBy: 'confirms nothing until an entry from its own term is committed',
  },
  {
    name: 'counts an old acknowledgement for a new round',
    file: `${folder}/core/read-index.ts`,
    find: 'this.#answered.set(from, Math.max(round, this.#answered.get(from) ?? 0))',
    replace: 'this.#answered.set(from, this.#round)',
    caughtBy: 'counts for its own round and those before, and not for later ones',
  },
  {
    name: 'returns a read index relative to its compacted log',
    file: `${folder}/core/read-index.ts`,
    find: 'round, index: absoluteIndex(state, state.commitIndex) }',
    replace: 'round, index: state.commitIndex }',
    caughtBy: 'returns a cluster-wide index',
  },
  {
    name: 'confirms no reads once its whole log is compacted',
    file: `${folder}/core/read-index.ts`,
    find: 'committedTerm(state) !== state.term) return',
    replace: 'state.log.entries[state.commitIndex - 1]?.term !== state.term) return',
    caughtBy: 'confirms requests even if the log is empty',
  },
  {
    name: 'reads before the state machine has applied the read index',
    file: `${folder}/driver/waiting-reads.ts`,
    find: 'this.#waiting[0].index <= index) {',
    replace: 'this.#waiting[0].index <= Infinity) {',
    caughtBy: 'a read waits until its index is applied',
  },
  {
    name: 'serves reads with the same index in reverse order',
    file: `${folder}/driver/waiting-reads.ts`,
    find: 'each.index <= index)',
    replace: 'each.index < index)',
    caughtBy: 'reads with the same index are served in order of arrival',
  },
  {
    name: 'measures a lease from the reply instead of from the request',
    file: `${folder}/core/lease.ts`,
    find: 'Math.max(this.#endsAtMs, sentAtMs + safeMs)',
    replace: 'Math.max(this.#endsAtMs, sentAtMs + safeMs) + 5',
    caughtBy: 'is measured from when the request was sent, not from when the reply arrived',
  },
  {
    name: "allows for drift of its own clock, but not of the followers' clocks",
    file: `${folder}/core/lease.ts`,
    find: '(promiseMs * (1 - driftMax)) / (1 + driftMax)',
    replace: 'promiseMs * (1 - driftMax)',
    caughtBy: "allows for drift of both clocks: the leader's may be slow while the followers' are fast",
  },
  {
    name: 'gives up its lease, but renews it with the next acknowledgement',
    file: `${folder}/core/lease.ts`,
    find: '    this.#isGivenUp = true\n',
    replace: '    this.#endsAtMs = -Infinity\n',
    caughtBy: 'that was given up is not restored by an acknowledgement',
  },
  {
    name: 'rounds the length of a lease to the nearest millisecond',
    file: `${folder}/core/lease.ts`,
    find: '(promiseMs * (1 - driftMax)) / (1 + driftMax)',
    replace: 'Math.round((promiseMs * (1 - driftMax)) / (1 + driftMax))',
    caughtBy: 'is not extended by rounding',
  },
  {
    name: 'counts the replies of learners toward the majority',
    file: `${folder}/core/read-index.ts`,
    find: '    const confirmed = this.#confirmedRound(raft)\n',
    replace: `    const rounds = [this.#round, ...this.#answered.values()].sort((one, other) => other - one)
    const confirmed = Math.max(this.#confirmedRound(raft), rounds[Math.floor(raft.state.members.length / 2)] ?? 0)
`,
    caughtBy: 'from a server without a vote does not count',
  },
]
