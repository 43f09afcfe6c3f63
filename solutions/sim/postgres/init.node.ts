/** Runs the option `init` of `sim.postgres`, with a fixed time and seed, so that every process gets the same initial state. */

import { errorMessage } from '#message-passing/error-message'
import { Random } from '#message-passing/random'
import type { Connection, ConnectionHandler } from '#networking/transport'
import type { PostgresOptions } from '#sim/api'
import { AwakeTimer } from '#sim/awake-time.node'
import { EPOCH_MS, HostProcess, type OperatingSystem, outsideHosts } from '#sim/host-process.node'
import type { Backend } from '#sim/postgres/backend.node'
import { Engine } from '#sim/postgres/engine.node'
import { rewrite } from '#sim/postgres/rewrite'
import { Routines } from '#sim/postgres/routines'
import { INIT_AGE_MS, runScript } from '#sim/postgres/script.node'
import { POSTGRES_PORT, type PostgresServer, SUPERUSER } from '#sim/postgres/server.node'
import { Session } from '#sim/postgres/session.node'
import { concatenate } from '#sim/postgres/wire'

/** In real time. */
const INIT_MS_MAX = 120_000
/** How much of a function's last output an error shows. */
const OUTPUT_LENGTH_MAX = 4_000
const SOCKET_ADVICE =
  "\nThe program ignored the URL's ?host=. Call the migration library in the function itself, or give the program new URL(url).searchParams.get('host') as its database host."

/** The statements that define again whatever may contain a clock keyword. OIDs from 16384 are the user's. */
const DEFINITIONS = `select definition from (
  select oid, format('alter table only %s alter %I set default %s', adrelid::regclass, attname, pg_get_expr(adbin, adrelid))
    from pg_attrdef join pg_attribute on (attrelid, attnum) = (adrelid, adnum)
  union all select oid, pg_get_functiondef(oid) from pg_proc where prokind in ('f', 'p') and pronamespace <> 'pg_catalog'::regnamespace
  union all select oid, format('create or replace view %s %s as %s', oid::regclass,
    'with (' || array_to_string(reloptions, ',') || ')', pg_get_viewdef(oid)) from pg_class where relkind = 'v'
  union all select oid, format('alter table %s drop constraint %I, add constraint %2$I %s not valid', conrelid::regclass, conname,
    pg_get_constraintdef(oid)) from pg_constraint where contype = 'c' and conrelid <> 0 and coninhcount = 0
  union all select oid, format('alter policy %I on %s %s %s', polname, polrelid::regclass,
    'using (' || pg_get_expr(polqual, polrelid) || ')', 'with check (' || pg_get_expr(polwithcheck, polrelid) || ')') from pg_policy
  union all select oid, format('alter domain %s set default %s', oid::regtype, typdefault) from pg_type where typtype = 'd'
  union all select oid, format('alter domain %s drop constraint %I; alter domain %1$s add constraint %2$I %s not valid',
    contypid::regtype, conname, pg_get_constraintdef(oid)) from pg_constraint where contype = 'c' and contypid <> 0
  union all select oid, regexp_replace(pg_get_triggerdef(oid), '^CREATE TRIGGER', 'create or replace trigger') from pg_trigger
    where not tgisinternal and tgparentid = 0
  union all select oid, regexp_replace(pg_get_ruledef(oid), '^CREATE', 'create or replace') from pg_rewrite where rulename <> '_RETURN'
  -- Only a plain view can be replaced without losing its dependents and privileges.
  union all select oid, format($$update pg_class set relkind = 'v' where oid = %s; create or replace view %s as %s
    update pg_class set relkind = 'm' where oid = %1$s; refresh materialized view %2$s with %4$s data$$,
    oid, oid::regclass, pg_get_viewdef(oid), case when not relispopulated then 'no' end) from pg_class where relkind = 'm'
) as objects (id, definition) where id >= 16384 order by id`

/** Fills an empty database. */
export async function initialize(server: PostgresServer, database: string, init: PostgresOptions['init'] = '') {
  const atMs = EPOCH_MS - INIT_AGE_MS
  server.setTurn({ transactionMs: atMs, statementMs: atMs, clockMs: atMs, session: 0, pid: 0 })
  server.routines.set(database, new Routines(server.parser))
  let output = ''
  const log = (text: string) => {
    output = `${output}\n${text}`.slice(-OUTPUT_LENGTH_MAX)
  }
  try {
    if (typeof init === 'string') return await runScript(server, database, init.replace(/^\uFEFF/, ''))
    await new InitHost(server, database, log).run(init)
    await server.inDatabase(database, (backend) => rewriteDefinitions(server, database, backend))
  } catch (cause) {
    const hint = `${errorMessage(cause)} ${Object(cause).stdout}`.includes(`${database}.invalid`) ? SOCKET_ADVICE : ''
    const printed = output && `\nIts output:${output}`
    throw new Error(`the init of sim.postgres("${database}") failed: ${errorMessage(cause)}${hint}${printed}`, {
      cause,
    })
  }
}

/** A child process talks to the server directly, so its SQL has not been rewritten. */
async function rewriteDefinitions(server: PostgresServer, database: string, backend: Backend): Promise<void> {
  for (const [definition = ''] of await backend.query(DEFINITIONS)) {
    const { sql, hasHiddenListen } = rewrite(server.parser, definition)
    server.hasHiddenListen ||= hasHiddenListen
    server.routines.get(database)?.observe(definition)
    if (sql !== definition) await backend.query(sql)
  }
}

/**
 * The machine on which an `init` function runs. Its timers are real, because migration tools load modules and start child
 * processes. Every connection that it opens leads to the private database.
 */
class InitHost {
  readonly #engine: Engine
  readonly #url: string
  readonly #random = new Random(0).fork('init')
  readonly #flushes = new Map<Session, () => void>()
  readonly #process: HostProcess
  #queue = Promise.resolve()
  #fail = (_error: unknown): void => {}

  constructor(server: PostgresServer, database: string, log: (text: string) => void) {
    this.#engine = new Engine(server, database, { note() {}, suspect() {}, warn() {} })
    // A child process that ignores the socket's folder must not find a real host instead.
    this.#url = `postgres://${SUPERUSER}:${SUPERUSER}@${database}.invalid:${POSTGRES_PORT}/${database}?host=${server.folder}`
    this.#process = new HostProcess('init', this.#random.fork(database), this.#operatingSystem(log))
    this.#process.hasUnixSockets = true
  }

  async run(init: (url: string) => unknown): Promise<void> {
    const timer = new AwakeTimer(INIT_MS_MAX, () =>
      this.#fail(new Error(`it had not finished after ${INIT_MS_MAX} ms`)),
    )
    try {
      await new Promise((resolve, reject) => {
        this.#fail = reject
        this.#process.run(() => void Promise.resolve(init(this.#url)).then(resolve, reject))
      })
    } finally {
      timer.stop()
      this.#process.end()
      await this.#queue
      await this.#engine.shutDown()
    }
  }

  #operatingSystem(log: (text: string) => void): OperatingSystem {
    const schedule = (delayMs: number, wake: () => void) => {
      const timer = outsideHosts(() => setTimeout(wake, delayMs).unref())
      return () => clearTimeout(timer)
    }
    return {
      clock: { now: () => 0, schedule },
      wallClockMs: () => -INIT_AGE_MS,
      lookUp: () => '127.0.0.1',
      connect: async (_address, _isTls, onConnection) => this.#connect(onConnection),
      listen: () => Promise.reject(new Error('init cannot listen on a port')),
      fail: (error) => this.#fail(error),
      log,
      waitFor() {},
      waitForImport() {},
      suspect() {},
    }
  }

  #connect(onConnection: ConnectionHandler): Connection {
    // With pauses, a long `init` would end after the start of the run.
    const session = new Session(this.#process.nextId(), 'init', this.#random.uniform(), 'none')
    const end = () => this.#step(() => this.#engine.disconnect(session))
    const write = (bytes: Uint8Array) => {
      this.#step(() => this.#engine.receive(session, bytes))
      return true
    }
    const connection = {
      remote: `127.0.0.1:${POSTGRES_PORT}`,
      unsentBytes: 0,
      write,
      end,
      abort: end,
      pause() {},
      resume() {},
    }
    const events = onConnection(connection)
    this.#flushes.set(session, () => {
      if (session.output.length > 0) events.onBytes(concatenate(session.output.splice(0)))
      if (session.isEnded && this.#flushes.delete(session)) events.onEnd?.()
    })
    return connection
  }

  #step(work: () => unknown): void {
    const step = async () => {
      await work()
      await this.#engine.settle(0, EPOCH_MS - INIT_AGE_MS)
      while ([...this.#flushes.keys()].some(({ wait, isEnded }) => wait && wait.kind !== 'lock' && !isEnded))
        await this.#engine.settle(this.#engine.deadlineMs, EPOCH_MS - INIT_AGE_MS)
      for (const flush of this.#flushes.values()) flush()
    }
    this.#queue = outsideHosts(() => this.#queue.then(step).catch(this.#fail))
  }
}
