/** Planted mistakes in recovery, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'removes the primary’s lock without raising the fence',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'Math.max(primary.fenceTs, startTs)',
    replace: 'primary.fenceTs',
    caughtBy: 'fences off a prewrite that has not arrived',
  },
  {
    name: 'treats a primary without a lock as rolled back',
    file: 'solutions/11-transactions/recovery.ts',
    find: "startTs <= primary.fenceTs ? { kind: 'rolled back' } : { kind: 'pending' }",
    replace: "{ kind: 'rolled back' }",
    caughtBy: 'aborts if its prewrite of the primary arrives after the rollback',
  },
  {
    name: 'lowers the fence',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'fenceTs: Math.max(primary.fenceTs, startTs)',
    replace: 'fenceTs: startTs',
    caughtBy: 'never lowers the fence',
  },
  {
    name: 'removes another transaction’s lock from the primary',
    file: 'solutions/11-transactions/recovery.ts',
    find: '...removeLock(primary, startTs),',
    replace: '...primary, lock: null,',
    caughtBy: 'keeps another transaction’s lock',
  },
  {
    name: 'rolls back without waiting for the coordinator',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'clock.now() >= deadlineMs',
    replace: 'true',
    caughtBy: 'after the timeout',
  },
  {
    name: 'assumes that its rollback won the race with the commit',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'const status = statusOf(decided, startTs)',
    replace: "const status: Status = isExpired ? { kind: 'rolled back' } : statusOf(decided, startTs)",
    caughtBy: 'commits during the rollback',
  },
  {
    name: 'rolls forward at the start timestamp',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'commitLock(record, startTs, status.commitTs)',
    replace: 'commitLock(record, startTs, startTs)',
    caughtBy: 'at its commit timestamp',
  },
  {
    name: 'counts polls instead of reading the clock',
    file: 'solutions/11-transactions/recovery.ts',
    find: '  do {\n    const isExpired = clock.now() >= deadlineMs',
    replace: '  let polls = 0\n  do {\n    const isExpired = polls++ * POLL_MS >= lockTimeoutMs',
    caughtBy: 'times out by the clock',
  },
  {
    name: 'keeps waiting when another transaction has locked the key',
    file: 'solutions/11-transactions/recovery.ts',
    find: '(await records.read(key)).lock?.startTs === startTs)',
    replace: '(await records.read(key)).lock !== null)',
    caughtBy: 'stops blocking a client once another',
  },
  {
    name: 'ignores a failed write to the locked key',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'removeLock(record, startTs),\n      )',
    replace: 'removeLock(record, startTs),\n      ).catch(() => {})',
    caughtBy: 'is not reported as resolved',
  },
  {
    name: 'mistakes the horizon for a fence',
    file: 'solutions/11-transactions/recovery.ts',
    find: 'startTs <= primary.fenceTs ?',
    replace: 'startTs <= Math.max(primary.fenceTs, primary.history.horizonTs) ?',
    caughtBy: 'a later horizon, but no fence',
  },
  {
    name: 'restarts the timeout whenever the primary changes',
    file: 'solutions/11-transactions/recovery.ts',
    find: '    await sleep(clock, POLL_MS)\n',
    replace:
      '    await sleep(clock, POLL_MS)\n    if (JSON.stringify(await records.read(primary)) !== JSON.stringify(decided)) return resolveLock(context, key, lock)\n',
    caughtBy: 'times out even if other transactions keep changing its primary',
  },
]
