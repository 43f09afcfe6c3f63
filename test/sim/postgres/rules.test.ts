/** When `sim.postgres` pauses a query, times it out or refuses it. These rules need no server. */
import { describe, expect, test, vi } from 'vitest'
import { REQUEST_CODE } from '#sim/postgres/catalog'
import { Engine } from '#sim/postgres/engine.node'
import { loadLibpgQuery } from '#sim/postgres/libpg-query.node'
import { findDeadlock } from '#sim/postgres/locks.node'
import { Parser } from '#sim/postgres/parser'
import { asSimpleReplies, type Pausing, planPauses } from '#sim/postgres/pauses'
import { rewrite } from '#sim/postgres/rewrite'
import { Routines } from '#sim/postgres/routines'
import { Session } from '#sim/postgres/session.node'
import { parseTimeoutMs, TIMEOUTS } from '#sim/postgres/timeouts'
import { errorFrame, type Frame, frame, noticeFields, OPENING, OPENING_CODES, readQuery } from '#sim/postgres/wire'

const parser = new Parser(await loadLibpgQuery())

describe('a query', () => {
  /** Returns the SQL with a `|` for each pause between statements or before the commit. */
  function withPauses(sql: string, pausing: Pausing = 'without-ddl', isAutocommit = true): string {
    const { first, rest = [] } = planPauses(parser, [frame('Q', sql)], sql, isAutocommit, pausing)
    const sent = first[0]?.type === 'Q' ? readQuery(first[0]).sql : sql
    return sent.replaceAll('\n;call pg_catalog.sim_pause()', '|') + (rest.length > 0 ? '|' : '')
  }

  test.each([
    'insert into t select 1 where not exists (select from t)|',
    'update t set a = 1|',
    'delete from t|',
    'with gone as (delete from t returning a) select a from gone|',
    'merge into t using u on true when matched then delete|',
    'insert into t values (1)|; set work_mem = 64; execute q|',
    'do $$ begin create table t (); end $$',
    'select book(1)|',
    'call book(1)|',
    'do $$ begin null; end $$|',
    'select count(*), now() from t',
    'begin',
    'begin; select 1|; update t set a = 1|; commit',
    'create table t ()',
    'create table t (); insert into t default values',
  ])('outside a transaction pauses like this: %s', (marked) => {
    expect(withPauses(marked.replaceAll('|', ''))).toBe(marked)
  })

  test('inside a transaction pauses only between its statements', () => {
    const queries = ['delete from t', 'select 1; delete from t']
    const expected = ['delete from t', 'select 1|; delete from t|']
    expect(queries.map((sql) => withPauses(sql, 'without-ddl', false))).toEqual(expected)
  })

  test('that creates an object pauses under harsh', () => {
    for (const sql of ['create table t ()', 'create index on t (a)', 'do $$ begin create table t (); end $$'])
      expect(withPauses(sql, 'all')).toBe(`${sql}|`)
  })

  test('pauses after only its last 20 statements', () => {
    expect(withPauses('select 1;'.repeat(22))).toBe('select 1;'.repeat(2) + 'select 1|;'.repeat(20))
  })

  test('whose commit fails reports no result', () => {
    const typesOf = (types: string) => asSimpleReplies([...types].map((type) => frame(type))).map(({ type }) => type)
    expect([typesOf('12nCZ'), typesOf('12nCEZ')].map((types) => types.join(''))).toEqual(['CZ', 'EZ'])
  })

  test.each([
    'alter system set work_mem = 1',
    "prepare transaction 'a'",
    'create extension dblink',
    'create extension if not exists postgres_fdw',
    'select pid from pg_locks',
    'select pg_terminate_backend(pid) from pg_stat_activity',
    'select pg_blocking_pids(1)',
  ])('fails the run: %s', (sql) => expect(rewrite(parser, sql).unsupported).toHaveLength(1))

  test('keeps the precision of a clock keyword', () => {
    const { sql } = rewrite(parser, 'select CURRENT_TIMESTAMP(3),localtime,localtimestamp')
    expect(sql).toBe('select  "current_timestamp"(3), "localtime"(), "localtimestamp"()')
  })
})

describe('a timeout', () => {
  test('is read in the units of PostgreSQL, and 0 disables it', () => {
    const values = ['500', '2000us', '5ms', '1.5s', '2 min', '1h', '1d', '0', '0s', 'soon', TIMEOUTS.deadlock_timeout]
    const expected = [500, 2, 5, 1_500, 120_000, 3_600_000, 86_400_000, Infinity, Infinity, undefined, 1_000]
    expect(values.map(parseTimeoutMs)).toEqual(expected)
  })

  test.each([
    ["set local lock_timeout = '2s'; select 1", [['lock_timeout', '2s']]],
    ['reset deadlock_timeout; select 1', [['deadlock_timeout', '1s']]],
    ['select 1; set statement_timeout = 5', []],
  ])('in "%s" is kept from the server, and limits that query by %j', (sql, timeouts) => {
    expect(rewrite(parser, sql)).toMatchObject({ sql: sql.replace(/\w+_timeout/, 'sim.$&'), timeouts })
  })

  test('counts from the start of its transaction, statement, wait or idle time', async () => {
    const session = new Session(1, 'shop', 0, 'none')
    for (const name of Object.keys(TIMEOUTS)) session.configure(name, '1s')
    const due = () => Object.fromEntries(session.deadlines.map(([atMs, what]) => [what, atMs]))
    function send(sql: string, atMs: number) {
      session.exchange.onSent(session.beginBatch(parser, [frame('Q', sql)], atMs, 0))
    }
    async function finish(tag: string, status: string, atMs: number) {
      session.wait = undefined
      for (const reply of [frame('C', tag), frame('Z', Buffer.from(status))]) session.hold(reply)
      await session.endTurn(atMs)
    }
    send('begin', 10)
    await finish('BEGIN', 'T', 20)
    expect(due()).toEqual({ transaction_timeout: 1_010, idle_in_transaction_session_timeout: 1_020 })
    send('delete from t', 30)
    session.wait = { kind: 'lock', sinceMs: 40, isChecked: false }
    const waiting = { statement_timeout: 1_030, lock_timeout: 1_040, deadlock_timeout: 1_040 }
    expect(due()).toEqual({ transaction_timeout: 1_010, ...waiting })
    await finish('DELETE 1', 'T', 50)
    send('commit', 60)
    await finish('COMMIT', 'I', 70)
    expect(due()).toEqual({ idle_session_timeout: 1_070 })
  })
})

test('a write outside a transaction commits 3 ms after it has run', async () => {
  const session = new Session(1, 'shop', 0, 'without-ddl')
  const [sql, sync] = ['delete from t', frame('S')]
  session.statements.set('', sql)
  const sent = session.beginBatch(parser, [frame('B', '', '', new Uint8Array(6)), frame('E', '', 0), sync], 10, 0)
  await session.endTurn(10)
  expect(sent.map(({ type }) => type)).toEqual(['B', 'E', 'H'])
  expect(session.wait).toEqual({ kind: 'pause', untilMs: 13, rest: [sync] })
})

describe('a session', () => {
  test.each([
    ['rollback to savepoint a', 'ROLLBACK', 5_010],
    ['rollback and chain', 'ROLLBACK', 5_030],
    ['commit and chain', 'COMMIT', 5_030],
  ])('after "%s" with the tag %s has a transaction from %i on its skewed clock', (last, tag, transactionMs) => {
    const session = new Session(1, 'shop', 0, 'none')
    session.exchange.onSent(session.beginBatch(parser, [frame('Q', 'begin')], 10, 5_000))
    session.beginBatch(parser, [frame('Q', last)], 30, 5_000)
    session.hold(frame('C', tag))
    expect(session.timestamps).toEqual({ transactionMs, statementMs: 5_030 })
  })

  test('keeps listening after another statement, and holds its replies while it waits', () => {
    const session = new Session(1, 'shop', 0, 'none')
    for (const tag of ['LISTEN', 'SELECT 1']) session.hold(frame('C', tag))
    const counts = [{ kind: 'sleep', untilMs: 1 } as const, undefined].map((wait) => {
      session.wait = wait
      session.release()
      return session.output.length
    })
    expect([session.isListening, counts]).toEqual([true, [0, 2]])
  })
})

test.each([
  ['12 23', '12 23', undefined],
  ['12 23 31', '12 23 31', 'hard'],
  ['12 23 32', '12 23 32', undefined],
  ['12 21', '12', 'soft'],
])('with the waits %s, of which %s are for a holder, the deadlock of backend 1 is %s', async (waits, held, kind) => {
  const rowsOf = (edges: string, ...middle: string[]) => edges.split(' ').map(([from, to]) => [from, ...middle, to])
  const query = async (sql: string) => (sql === 'execute waits' ? rowsOf(waits, 'tuple') : rowsOf(held))
  expect(await findDeadlock(Object({ query }), 1)).toBe(kind)
})

test('a write that triggers a function with several queries gets its warning, and a read does not', () => {
  const routines = new Routines(parser)
  routines.observe(`create function f() returns trigger as $$ begin update a set n = 1; update b set n = 2; end $$;
    create trigger audit after insert on orders execute function f()`)
  expect(routines.observe('select 1 from orders')).toEqual([])
  expect(routines.observe('insert into orders values (1)')).toEqual([expect.stringContaining('without interruption')])
})

describe('the engine', () => {
  const ready = (status: string) => frame('Z', Buffer.from(status))
  const opening = (...parameters: string[]) => frame(OPENING, OPENING_CODES.startup, ...parameters, '')

  /** Connects the session 7 to a mock server that has only the role `postgres`, and on which it waits for itself. */
  async function connected(...parameters: string[]) {
    const starts: object[] = []
    const backend = {
      pid: 1,
      start: async (given: { user?: string }) => {
        starts.push(given)
        if (given.user !== 'postgres') return [errorFrame('FATAL', '28000', `role "${given.user}" does not exist`)]
        return [frame('K', 1, 0), ready('I')]
      },
      ask: async () => [],
      send: () => backend.onFrame(ready('T')),
      signal: (name: string) => {
        if (name === 'SIGCONT')
          for (const reply of [errorFrame('ERROR', 'other', ''), ready('I')]) backend.onFrame(reply)
      },
      onFrame: (_: Frame) => {},
    }
    const query = async (sql: string) => (sql === 'execute waits' ? [['1', 'tuple', '1']] : [['1', '1']])
    const server = {
      parser,
      admin: { query },
      routines: new Map(),
      connect: () => backend,
      retire() {},
      setTurn: vi.fn(),
    }
    const warn = vi.fn()
    const engine = new Engine(Object({ ...server, setRewritten() {} }), 'db', { note() {}, suspect() {}, warn })
    const session = new Session(7, 'shop', 0, 'none')
    const send = (request: Frame) => engine.receive(session, request.bytes).then(() => engine.settle(0, 0))
    await send(opening('user', 'postgres', ...parameters))
    const errors = () =>
      session.output.flatMap((bytes) => (bytes[0] === 'E'.charCodeAt(0) ? noticeFields({ type: 'E', bytes }).C : []))
    /** Plays a notice from one of the server's replaced functions. */
    const request = (text: string) => backend.onFrame({ ...errorFrame('ERROR', REQUEST_CODE, text), type: 'N' })
    return { engine, session, server, backend, starts, send, errors, request, warn }
  }

  test.each([
    ['statement_timeout', 'waiting', '57014', false],
    ['lock_timeout', 'waiting', '55P03', false],
    ['deadlock_timeout', 'waiting', '40P01', false],
    ['transaction_timeout', 'waiting', '25P04', true],
    ['idle_in_transaction_session_timeout', 'in a transaction', '25P03', true],
    ['idle_session_timeout', 'idle', '57P05', true],
  ])('a %s while %s returns %s, and ends the session: %s', async (timeout, state, code, isEnded) => {
    const { engine, session, send, errors } = await connected()
    session.configure(timeout, '1s')
    if (state !== 'idle') await send(frame('Q', 'begin'))
    if (state === 'waiting') {
      session.exchange.onSent([frame('Q', 'delete from t')])
      session.wait = { kind: 'lock', sinceMs: 0, isChecked: false }
    }
    await engine.settle(999, 0)
    expect(errors()).toEqual([])
    await engine.settle(1_001, 0)
    expect([errors(), session.isEnded]).toEqual([[code], isEnded])
  })

  test('tells its clients of a shutdown with 57P01', async () => {
    const { engine, errors } = await connected()
    await engine.shutDown()
    expect(errors()).toEqual(['57P01'])
  })

  test("leads any user and database to the host's own, keeps timeouts from the server, and hides its process ID", async () => {
    const given = { user: 'ada', database: 'other', lock_timeout: '5', options: '-c statement_timeout=9' }
    const { starts, session } = await connected(...Object.entries(given).flat())
    const sent = { user: 'ada', database: 'db', 'sim.lock_timeout': '5', options: '-c sim.statement_timeout=9' }
    expect(starts).toEqual([sent, { ...sent, user: 'postgres' }])
    expect(session.output[0]).toEqual(frame('K', 7, 0).bytes)
  })

  test('refuses a replication connection and an unsupported statement by name', async () => {
    await expect(connected('replication', 'true')).rejects.toThrow('shop used a replication connection')
    const { send } = await connected()
    await expect(send(frame('Q', 'alter system reset all'))).rejects.toThrow('shop used ALTER SYSTEM')
    await send(frame('P', '', 'alter system reset all', new Uint8Array(2)))
    await expect(send(frame('S'))).rejects.toThrow('shop used ALTER SYSTEM')
  })

  test('warns of an unsupported statement in EXECUTE', async () => {
    const { request, warn } = await connected()
    request(`rewrite hash ${Buffer.from('alter system reset all').toString('hex')}`)
    expect(warn.mock.calls).toEqual([[expect.stringContaining('ALTER SYSTEM')]])
  })

  test('refuses a deadlock that the order of a queue causes', async () => {
    const { engine, session, server } = await connected()
    server.admin.query = async (sql) => (sql === 'execute waits' ? [['1', 'tuple', '1']] : [])
    session.configure('deadlock_timeout', '1s')
    session.exchange.onSent([frame('Q', 'lock t')])
    session.wait = { kind: 'lock', sinceMs: 0, isChecked: false }
    await expect(engine.settle(1_000, 0)).rejects.toThrow('shop used a lock whose queue has to be reordered')
  })

  test('ends the session of a client that has disconnected', async () => {
    const { engine, session } = await connected()
    engine.disconnect(session)
    await engine.settle(0, 0)
    expect(session.isEnded).toBe(true)
  })

  test.each([
    ['sleep 1.5', 1_500],
    ['pause', 3],
    ['set idle_session_timeout 2 s', 2_000],
  ])('after the request "%s" is due at %i ms', async (text, dueMs) => {
    const { engine, session, request } = await connected()
    if (text.startsWith('sleep')) session.exchange.onSent([frame('Q', 'select pg_sleep(1.5)')])
    request(text)
    expect(engine.deadlineMs).toBeCloseTo(dueMs)
  })

  test.each([
    ['terminate 7', ['57P01']],
    ['terminate 8', []],
    ['cancel 7', []],
  ])('after the request "%s" sends an idle session the errors %j', async (text, codes) => {
    const { engine, request, errors } = await connected()
    request(text)
    await engine.settle(0, 0)
    expect(errors()).toEqual(codes)
  })

  test('agrees to TLS, and cancels a waiting statement at the request of another connection', async () => {
    const { engine, session, errors } = await connected()
    const other = new Session(8, 'shop', 0, 'none')
    session.exchange.onSent([frame('Q', 'select pg_sleep(9)')])
    session.wait = { kind: 'sleep', untilMs: 9_000 }
    for (const request of [frame(OPENING, OPENING_CODES.tls), frame(OPENING, OPENING_CODES.cancel, 7, 0)]) {
      await engine.receive(other, request.bytes)
      await engine.settle(0, 0)
    }
    expect([other.output.join(), errors().length, session.wait]).toEqual(['S', 1, undefined])
  })

  test('applies a timeout to the rest of the query that sets it', async () => {
    const { engine, backend, send, request } = await connected()
    backend.send = () => request('sleep 9')
    await send(frame('Q', 'set statement_timeout = 500; select pg_sleep(9)'))
    expect(engine.deadlineMs).toBeCloseTo(500)
  })

  test.each([
    ['sleep 1', 1_000, ['CALL', 'SELECT 1']],
    ['pause', 3, ['SELECT 1']],
  ])('continues after the request "%s" at %i ms, and passes on the results %j', async (text, dueMs, tags) => {
    const { engine, session, backend, send, request, server } = await connected()
    const repliesOf = (all: string[]) => [...all.map((tag) => frame('C', tag)), ready('I')]
    backend.send = () => request(text)
    await send(frame('Q', 'call wait(); select 1'))
    server.setTurn.mockImplementation(() => repliesOf(['CALL', 'SELECT 1']).forEach(backend.onFrame))
    await engine.settle(dueMs + 0.01, 0)
    expect(session.output.slice(2)).toEqual(repliesOf(tags).map(({ bytes }) => bytes))
  })

  test.each([
    ['listen jobs', 'LISTEN', 1],
    ['do $$ begin listen jobs; end $$', 'DO', 1],
    ['select 1', 'SELECT 1', 0],
  ])('after "%s" with the tag %s waits for notifications %i times', async (sql, tag, count) => {
    const { backend, send } = await connected()
    const ask = vi.spyOn(backend, 'ask')
    backend.send = () => [frame('C', tag), ready('I')].forEach(backend.onFrame)
    await send(frame('Q', sql))
    expect(ask.mock.calls).toEqual(Array(count).fill([[frame('S')]]))
  })

  test('passes on the rows of a COPY once they are complete', async () => {
    const { backend, send } = await connected()
    const sent = vi.spyOn(backend, 'send').mockImplementationOnce(() => backend.onFrame(frame('G')))
    const [query, row, done] = [frame('Q', 'copy t from stdin'), frame('d', '1'), frame('c')]
    for (const request of [query, row, row, done]) await send(request)
    expect(sent.mock.calls).toEqual([[[query]], [[row, row, done]]])
  })

  test('changes no string after standard_conforming_strings is turned off', async () => {
    const { backend, send } = await connected()
    const sent = vi.spyOn(backend, 'send')
    const query = frame('Q', "select '\\', current_date --'")
    backend.onFrame(frame('S', 'standard_conforming_strings', 'off'))
    await send(query)
    expect(sent.mock.calls).toEqual([[[query]]])
  })

  test("names a notification's sender by the ID that clients see", async () => {
    const { session, backend } = await connected()
    backend.onFrame(frame('A', backend.pid, 'jobs', 'new'))
    session.release()
    expect(session.output.at(-1)).toEqual(frame('A', 7, 'jobs', 'new').bytes)
  })
})
