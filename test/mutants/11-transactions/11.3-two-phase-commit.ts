/** Planted mistakes in two-phase commit, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'overwrites a version that it has not seen',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: ' || hasConflict(record.history, lock.startTs)',
    replace: '',
    caughtBy: 'a version that it has not seen',
  },
  {
    name: 'accepts a prewrite at the fence',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'lock.startTs <= record.fenceTs',
    replace: 'lock.startTs < record.fenceTs',
    caughtBy: 'a fence at its own timestamp',
  },
  {
    name: 'reports a timeout at the commit point as an abort',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'throw new CommitUnknown(startTs, failure)',
    replace: 'return false',
    caughtBy: 'with an unknown outcome leaves its secondaries locked',
  },
  {
    name: 'mistakes a pruned version for a rollback',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'if (commitTs >= record.history.horizonTs) return false',
    replace: 'return false',
    caughtBy: 'the version has been pruned',
  },
  {
    name: 'takes the commit timestamp before the keys are locked',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: '    const prewrites = [...writes].map(([key, value]) =>\n      records.update(key, (record) => prewrite(key, record, { startTs, primary, value })),\n    )\n    await Promise.allSettled(prewrites) // no prewrite may still be running when the locks are released\n    await Promise.all(prewrites)\n    commitTs = await records.nextTimestamp()\n',
    replace:
      '    commitTs = await records.nextTimestamp()\n    const prewrites = [...writes].map(([key, value]) =>\n      records.update(key, (record) => prewrite(key, record, { startTs, primary, value })),\n    )\n    await Promise.allSettled(prewrites) // no prewrite may still be running when the locks are released\n    await Promise.all(prewrites)\n',
    caughtBy: 'only when every key is locked',
  },
  {
    name: 'releases its locks while prewrites are still in flight',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'await Promise.allSettled(prewrites)',
    replace: '',
    caughtBy: 'releases its own locks only',
  },
  {
    name: 'records a decision although its lock is gone',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'if (record.lock?.startTs !== startTs) return record',
    replace: 'if (commitTsIn(record, startTs) !== undefined) return record',
    caughtBy: 'fails, and writes nothing',
  },
  {
    name: 'reports an unknown outcome when commitTs equals the horizon',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'commitTs >= record.history.horizonTs',
    replace: 'commitTs > record.history.horizonTs',
    caughtBy: 'the horizon is exactly at commitTs',
  },
  {
    name: 'ignores its decision after a lost response',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'commitTsIn(record, startTs) !== undefined',
    replace: 'record.history.versions.some((each) => each.startTs === startTs)',
    caughtBy: 'only its decision remains',
  },
  {
    name: 'sorts the keys, and so picks another primary',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: '[...writes.keys()]',
    replace: '[...writes.keys()].sort()',
    caughtBy: 'uses its first key as the primary',
  },
  {
    name: 'removes all of the primary’s decisions, and not only its own',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: '  return commitTs\n',
    replace:
      '  await records.update(primary, (record) => (record.decisions.some((each) => each.startTs === startTs) ? record : { ...record, decisions: [] })).catch(() => {})\n  return commitTs\n',
    caughtBy: 'keeps another transaction’s decision on a',
  },
  {
    name: 'tries the commit point once too often',
    file: 'solutions/11-transactions/two-phase-commit.ts',
    find: 'attempt < COMMIT_ATTEMPTS',
    replace: 'attempt <= COMMIT_ATTEMPTS',
    caughtBy: 'gives up after `COMMIT_ATTEMPTS` failed attempts',
  },
]
