/** Planted mistakes in membership changes, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/05-raft/core'

export const mutants: readonly Mutant[] = [
  {
    name: 'counts one majority of all servers during joint consensus',
    file: `${folder}/quorum.ts`,
    find: 'Math.min(now, reachedByHalf(formerVoters, reached))',
    replace: 'reachedByHalf([...new Set([...voters, ...formerVoters])], reached)',
    caughtBy: 'a majority of all servers together is not enough',
  },
  {
    name: 'uses the first configuration in the log instead of the newest',
    file: `${folder}/membership.ts`,
    find: 'for (let index = upTo; index > 0; index--)',
    replace: 'for (let index = 1; index <= upTo; index++)',
    caughtBy: 'is that of the last configuration entry, committed or not',
  },
  {
    name: 'starts a change before the previous one is committed',
    file: `${folder}/membership.ts`,
    find: 'state.configurationIndex <= state.commitIndex && committedTerm',
    replace: 'committedTerm',
    caughtBy: 'but not while the last change is uncommitted',
  },
  {
    name: 'starts a change before an entry from its own term is committed',
    file: `${folder}/membership.ts`,
    find: ' && committedTerm(state) === state.term',
    replace: '',
    caughtBy: 'but not before an entry from its own term is committed',
  },
  {
    name: 'allows no change once its whole log is compacted',
    file: `${folder}/membership.ts`,
    find: 'committedTerm(state) === state.term',
    replace: 'state.log.entries[state.commitIndex - 1]?.term === state.term',
    caughtBy: 'even if its whole log is compacted',
  },
  {
    name: 'jumps from one group of servers to another in one step',
    file: `${folder}/membership.ts`,
    find: 'formerVoters: isOne ? [] : now.voters',
    replace: 'formerVoters: []',
    caughtBy: 'adding two voters needs joint consensus',
  },
  {
    name: 'treats the replacement of a server as a single change',
    file: `${folder}/membership.ts`,
    find: 'coming.length + going.length <= 1',
    replace: 'Math.max(coming.length, going.length) <= 1',
    caughtBy: 'replacing one voter is two changes, and needs joint consensus',
  },
  {
    name: 'promotes a learner that lacks the snapshot',
    file: `${folder}/membership.ts`,
    find: 'reach >= 0 && lastIndex',
    replace: 'lastIndex',
    caughtBy: 'but not when it lacks compacted entries, however short the log is',
  },
  {
    name: 'never leaves joint consensus',
    file: `${folder}/membership.ts`,
    find: '  if (configuration.formerVoters.length > 0) return { ...configuration, formerVoters: [] }\n',
    replace: '',
    caughtBy: 'leaves joint consensus, and changes nothing else',
  },
  {
    name: 'keeps a promoted learner among the learners during joint consensus',
    file: `${folder}/membership.ts`,
    find: 'now.learners.filter((id) => !voters.includes(id))',
    replace: 'isOne ? now.learners.filter((id) => !voters.includes(id)) : now.learners',
    caughtBy: 'a learner that is promoted through joint consensus',
  },
  {
    name: "sorts the servers' values as strings",
    file: `${folder}/quorum.ts`,
    find: 'const now = reachedByHalf(voters, reached)',
    replace: 'const now = voters.map(reached).toSorted().at(-quorumOf({ members: voters })) ?? -Infinity',
    caughtBy: 'compares the values as numbers, not as strings',
  },
  {
    name: 'skips joint consensus whenever the number of voters changes by one',
    file: `${folder}/membership.ts`,
    find: 'coming.length + going.length <= 1',
    replace: 'Math.abs(coming.length - going.length) === 1',
    caughtBy: 'replacing one voter with two needs joint consensus',
  },
  {
    name: 'promotes all learners that have caught up in a single step',
    file: `${folder}/membership.ts`,
    find: '  return ready === undefined ? undefined : towards(configuration, [...configuration.voters, ready])',
    replace: `  const voters = [...configuration.voters, ...configuration.learners.filter((id) => hasCaughtUp(raft, role, id))]
  return ready === undefined ? undefined : { ...towards(configuration, voters), formerVoters: [] }`,
    caughtBy: 'does not promote two learners in a single step',
  },
]
