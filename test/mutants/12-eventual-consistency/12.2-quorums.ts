/** Planted mistakes in writes, merges and quorum reads, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'replaces every sibling that the replica has',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: '!covers(context, sibling.dot)',
    replace: '!covers(known, sibling.dot)',
    caughtBy: 'keeps a sibling that its client has not seen',
  },
  {
    name: 'forgets the context of a write',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: 'merge(stored.seen, context)',
    replace: 'stored.seen',
    caughtBy: 'has not reached the replica yet',
  },
  {
    name: 'treats the empty string as a delete',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: 'value === undefined ? concurrent',
    replace: '!value ? concurrent',
    caughtBy: 'replaces the siblings that its context covers',
  },
  {
    name: 'drops a sibling that both sides have',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: 'onRight.has(formatDot(dot)) || ',
    replace: '',
    caughtBy: 'keeps a sibling that both sides have',
  },
  {
    name: 'responds again for each late reply',
    file: 'solutions/12-eventual-consistency/quorum-read.ts',
    find: 'if (states.size === quorum) actions',
    replace: 'actions',
    caughtBy: 'responds once',
  },
  {
    name: 'ignores replies after the quorum',
    file: 'solutions/12-eventual-consistency/quorum-read.ts',
    find: 'if (states.has(replica)) return',
    replace: 'if (states.has(replica) || states.size === quorum) return',
    caughtBy: 'a late reply',
  },
  {
    name: 'repairs replicas that are up to date',
    file: 'solutions/12-eventual-consistency/quorum-read.ts',
    find: 'if (state === latest) continue',
    replace: '',
    caughtBy: 'only stale replicas',
  },
  {
    name: 'ignores a delete on a replica without siblings',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: '  const known = merge(stored.seen, context)',
    replace:
      '  if (value === undefined && stored.siblings.length === 0) return stored\n  const known = merge(stored.seen, context)',
    caughtBy: 'a delete removes a value that has not',
  },
  {
    name: 'collapses concurrent siblings with equal values',
    file: 'solutions/12-eventual-consistency/versions.ts',
    find: '[...fromLeft, ...fromRight]',
    replace: '[...fromLeft, ...fromRight.filter(({ value }) => !fromLeft.some((each) => each.value === value))]',
    caughtBy: 'tells writes apart by their dots',
  },
  {
    name: 'repairs a replica at most once',
    file: 'solutions/12-eventual-consistency/quorum-read.ts',
    find: 'if (state === latest) continue\n      states.set(each, latest)',
    replace: "if (state === latest || state === 'repaired') continue\n      states.set(each, 'repaired')",
    caughtBy: 'is repaired again',
  },
  {
    name: 'responds again if a replica replies a second time with a newer state',
    file: 'solutions/12-eventual-consistency/quorum-read.ts',
    find: 'if (states.has(replica)) return',
    replace: 'if (states.get(replica) === fingerprint(versions)) return',
    caughtBy: 'responds once',
  },
]
