/**
 * Scripts for three sessions, which run both in the simulator and on a plain server. A step starts with its session's letter.
 * After a colon, the next step follows once the statement has finished or waits for a lock. After `!`, it has to finish.
 */
import { connect } from './support.ts'

export const SCHEMA = 'create table shows (id int primary key, seats int)'

const set = (id: number, seats: number) => `update shows set seats = ${seats} where id = ${id}`
const get = (id: number) => `select seats from shows where id = ${id}`
const ALL = 'select seats from shows order by id'
const SOLD_OUT = 'select count(*) from shows where seats = 0'

/** The anomalies in the table of https://github.com/ept/hermitage. Each occurred if the transcript matches its `sign`. */
export const ANOMALIES: Readonly<Record<string, { readonly steps: readonly string[]; readonly sign: RegExp }>> = {
  G0: {
    steps: [
      `a: ${set(1, 1)}`,
      `b: ${set(1, 2)}`,
      `b: ${set(2, 2)}`,
      `a: ${set(2, 1)}`,
      'a: commit',
      'b: commit',
      `c: ${ALL}`,
    ],
    sign: /c (?:1 2|2 1)$/,
  },
  G1a: { steps: [`a: ${set(1, 7)}`, `b: ${get(1)}`, 'a: rollback', `b: ${get(1)}`, 'b: commit'], sign: /b 7/ },
  G1b: { steps: [`a: ${set(1, 7)}`, `b: ${get(1)}`, `a: ${set(1, 8)}`, 'a: commit', `b: ${get(1)}`], sign: /b 7/ },
  G1c: {
    steps: [`a: ${set(1, 7)}`, `b: ${set(2, 8)}`, `a: ${get(2)}`, `b: ${get(1)}`, 'a: commit', 'b: commit'],
    sign: /a 8, b 7/,
  },
  OTV: {
    steps: [
      `a: ${set(1, 7)}; ${set(2, 7)}`,
      `b: ${set(1, 8)}`,
      'a: commit',
      `c: ${ALL}`,
      `b: ${set(2, 8)}`,
      'b: commit',
      `c: ${ALL}`,
    ],
    sign: /c (\d+) (?!\1)/,
  },
  PMP: {
    steps: [`a: ${SOLD_OUT}`, 'b: insert into shows values (3, 0)', 'b: commit', `a: ${SOLD_OUT}`],
    sign: /a 0.*a 1/,
  },
  P4: {
    steps: [`a: ${get(1)}`, `b: ${get(1)}`, `a: ${set(1, 49)}`, `b: ${set(1, 49)}`, 'a: commit', 'b: commit'],
    sign: /a COMMIT.*b COMMIT/,
  },
  'G-single': {
    steps: [`a: ${get(1)}`, `b: ${set(1, 40)}; ${set(2, 60)}`, 'b: commit', `a: ${get(2)}`],
    sign: /a 50.*a 60/,
  },
  'G2-item': {
    steps: [`a: ${ALL}`, `b: ${ALL}`, `a: ${set(1, 0)}`, `b: ${set(2, 0)}`, 'a: commit', 'b: commit'],
    sign: /a COMMIT, b COMMIT/,
  },
  G2: {
    steps: [
      `a: ${SOLD_OUT}`,
      `b: ${SOLD_OUT}`,
      'a: insert into shows values (3, 0)',
      'b: insert into shows values (4, 0)',
      'a: commit',
      'b: commit',
    ],
    sign: /a COMMIT, b COMMIT/,
  },
}

const CLAIM = 'select id from shows order by id limit 1 for update'

/** Locks, timeouts and the SQL that the simulator rewrites. */
export const FEATURES: Readonly<Record<string, readonly string[]>> = {
  'skip locked': [
    `a: ${CLAIM} skip locked`,
    `b: ${CLAIM} skip locked`,
    `c: ${CLAIM} skip locked`,
    `c: ${CLAIM} nowait`,
  ],
  'advisory locks': [
    'a: select pg_advisory_xact_lock(1)',
    'b: select pg_try_advisory_lock(1)',
    'b: select pg_advisory_xact_lock(1)',
    'c: select pg_advisory_xact_lock(1)',
    'a: commit',
    'b: commit',
  ],
  'unique key': ['a: insert into shows values (3, 1)', 'b: insert into shows values (3, 2)', 'a: commit'],
  deadlock: [
    `a: set local deadlock_timeout = '1h'; ${set(1, 1)}`,
    `b: set local deadlock_timeout = 5; ${set(2, 2)}`,
    `a: ${set(2, 1)}`,
    `b! ${set(1, 2)}`,
  ],
  'lock timeout': [
    'a: lock shows',
    `b! set local lock_timeout = '5ms'; ${ALL}; set lock_timeout = 0`,
    'b: rollback',
    `b: ${ALL}`,
    'a: commit',
  ],
  set_config: ['a: lock shows', `b: select set_config('lock_timeout', '5ms', true)`, `b! ${ALL}`],
  savepoint: [
    `a: set local lock_timeout to '2s'; savepoint s; set lock_timeout = '3s'`,
    'a: rollback to s; show lock_timeout',
    `a: select current_setting('lock_timeout')`,
  ],
  'invalid timeout': [`a: set statement_timeout = 'soon'`],
  'statement timeout': ['a! set local statement_timeout = 50; select pg_sleep(60)'],
  autocommit: [
    'a: create temp table late (id int unique deferrable initially deferred); commit',
    'a: insert into late values (1), (1)',
    'a: insert into late values (1 / 0)',
    'a: insert into late values (2) returning id',
    'a: rollback; select id from late',
  ],
  'several statements': [
    `a: commit; ${set(1, 1)}; select 1 / 0`,
    `a: begin; set transaction isolation level serializable; ${ALL}; ${set(1, 2)}; commit; ${ALL} -- the end`,
    'a: insert into shows values ($1, 1)',
  ],
  'clock after a commit': [
    'a: commit; select now() = statement_timestamp(); begin',
    `a: rollback and chain; select set_config('test.at', now()::text, true) is null; savepoint s`,
    'a: rollback to s',
    `a: select now()::text = current_setting('test.at'); commit`,
    `a: do $$ declare first timestamptz := now(); begin perform pg_sleep(0.01); commit; perform pg_sleep(0.01);
      assert now() - first > '9 ms' and clock_timestamp() - now() > '9 ms'; end $$`,
  ],
  signals: [
    'a: select pg_terminate_backend(99999999), pg_cancel_backend(99999999)',
    'a: select pg_cancel_backend(pg_backend_pid()), pg_sleep(1)',
  ],
  clock: [
    'a: select current_timestamp = now(), current_date = now()::date, localtimestamp(0) = now()::timestamp(0), pg_typeof(current_time), pg_typeof(localtime)',
    'a: select pg_sleep(0.01); select now() < statement_timestamp(), statement_timestamp() < clock_timestamp()',
    `a: select 'current_date', $$localtime$$, 'now', t.current_date, t."localtime" is null from (select 1 as current_date, localtime) t`,
  ],
}

/** Runs each script with all sessions in a transaction at `level`, and returns what the sessions saw. */
export async function transcripts(url: string, level: string, scripts: Readonly<Record<string, readonly string[]>>) {
  const monitor = await connect(url)
  const clients = { a: await connect(url), b: await connect(url), c: await connect(url) }
  const results: Record<string, string> = {}
  for (const [name, steps] of Object.entries(scripts)) {
    await monitor.query('delete from shows; insert into shows values (1, 50), (2, 50)')
    for (const client of Object.values(clients)) await client.query(`begin isolation level ${level}`)
    const [seen, finished]: [string[], string[]] = [[], []]
    const busy = new Map<string, Promise<void>>()
    const isSettled = async (count: number) =>
      Number(await monitor.ask('select count(*) from pg_locks where not granted')) === count && count === busy.size
    for (const step of steps) {
      const letter = step[0] as keyof typeof clients // see the scripts
      const done: Promise<void> = Promise.resolve(busy.get(letter)).then(async () => {
        finished.push(`${letter} ${await clients[letter].ask(step.slice(3))}`)
        if (finished.at(-1)?.includes('error')) await clients[letter].query('') // an error precedes the release of locks
        if (busy.get(letter) === done) busy.delete(letter)
      })
      busy.set(letter, done)
      if (step[1] === '!') await done
      while (busy.size > 0 && !(await isSettled(busy.size)));
      seen.push(...finished.splice(0).sort(), ...(busy.has(letter) ? [`${letter} waits`] : []))
    }
    for (const client of Object.values(clients)) await client.query('rollback')
    results[name] = seen.join(', ')
  }
  for (const client of [monitor, ...Object.values(clients)]) await client.end()
  return results
}
