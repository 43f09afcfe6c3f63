/** Asks the server who waits for whom. */
import type { Backend } from '#sim/postgres/backend.node'

/** What a backend is waiting for. */
export interface LockWait {
  /** Such as `a row lock`. */
  readonly lock: string
  /** The backends that hold the lock, or are ahead in its queue. */
  readonly blockers: readonly number[]
}

const LOCK_NAMES: Readonly<Record<string, string>> = {
  transactionid: 'a row lock',
  tuple: 'a row lock',
  relation: 'a table lock',
  advisory: 'an advisory lock',
  virtualxid: 'the transaction',
  SafeSnapshot: 'the transaction',
}

/** Runs once on the connection that the functions below are given. */
export const PREPARE_WAITS = `prepare waits as select pid, wait_event, array_to_string(pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(pid), ' ')
  from pg_stat_get_activity(null) where wait_event_type = 'Lock' or wait_event = 'SafeSnapshot'`

const HOLDERS = `with locks as (select pid, granted,
    (locktype, database, relation, page, tuple, virtualxid, transactionid, classid, objid, objsubid)::text as tag from pg_locks)
  select waiter.pid, holder.pid from locks waiter join locks holder using (tag)
  where not waiter.granted and holder.granted and holder.pid = any (pg_blocking_pids(waiter.pid))`

/** Returns the backends that are asleep on a lock which they have not been granted, by their process IDs. */
export async function lockWaits(admin: Backend): Promise<ReadonlyMap<number, LockWait>> {
  const waits = new Map<number, LockWait>()
  for (const [pid, event = '', blockers] of await admin.query('execute waits'))
    if (blockers)
      waits.set(Number(pid), { lock: LOCK_NAMES[event] ?? 'a lock', blockers: blockers.split(' ').map(Number) })
  return waits
}

/** A backend sends an error before it rolls back. This waits until it has released its locks, and is waiting for input. */
export async function awaitRollback(admin: Backend, pid: number): Promise<void> {
  const busy = `select from pg_stat_get_activity(${pid}) where wait_event is distinct from 'ClientRead'`
  while ((await admin.query(busy)).length > 0);
}

/** A deadlock is *soft* if it depends on the order of a lock's queue. PostgreSQL then reorders the queue, and aborts no transaction. */
export async function findDeadlock(admin: Backend, pid: number): Promise<'hard' | 'soft' | undefined> {
  const waits = await lockWaits(admin)
  if (!isOnCycle(pid, (waiter) => waits.get(waiter)?.blockers ?? [])) return undefined
  const edges = (await admin.query(HOLDERS)).map((row) => row.map(Number))
  const holders = (waiter: number) => edges.flatMap(([from, to = 0]) => (from === waiter ? [to] : []))
  if (isOnCycle(pid, holders)) return 'hard'
  return [...waits.keys()].some((other) => isOnCycle(other, holders)) ? undefined : 'soft'
}

function isOnCycle(start: number, successors: (pid: number) => readonly number[]): boolean {
  const reached = new Set(successors(start))
  for (const pid of reached) for (const next of successors(pid)) reached.add(next)
  return reached.has(start)
}
