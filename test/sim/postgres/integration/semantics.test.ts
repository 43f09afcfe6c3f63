/** What `sim.postgres` adds to the server: simulated time, seeded randomness, faults, `init` and reports. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { connect as connectSocket } from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setTimeout } from 'node:timers/promises'
import postgres from 'postgres'
import { simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { CALM, failureOf } from '../../support.ts'
import { connect, withDatabase } from '../support.ts'

const ADD_JAM = `insert into orders (item) select 'jam' where not exists (select from orders where item = 'jam')`
const INIT = `\uFEFFcreate database shop; \\connect shop\r
  create extension "uuid-ossp"; create extension pgcrypto;
  create table orders (id serial primary key, item text, at timestamptz default current_timestamp);\r
  create index concurrently on orders (item);
  create unlogged table cache (item text);
  create function today() returns date language plpgsql as $$ begin return current_date; end $$;
  create procedure add_jam() language sql as $$ ${ADD_JAM} $$;
  create function adds_jam() returns void language sql as $$ ${ADD_JAM} $$;
  create role clerk login; alter role clerk set statement_timeout = '7s';
  alter database db set search_path = public, shop;
  insert into orders (item) values ('tea; milk')`

describe('in sim.postgres', { timeout: 180_000 }, () => {
  test('the clock is simulated, in defaults and functions too', async () => {
    const seen = await withDatabase(INIT, async (sim) => {
      const db = await connect()
      await db.query(`select pg_sleep_for('2 minutes')`)
      const minute = await db.ask(`insert into orders default values returning date_trunc('minute', at)`)
      const began = await db.ask('begin; select now()')
      sim.skew('db', 86_400_000)
      expect(`BEGIN; ${await db.ask('select now(); commit')}`, 'now() in one transaction').toBe(`${began}; COMMIT`)
      return [minute, await db.ask('select today(), at from orders where id = 1')]
    })
    expect(seen).toEqual(['2030-01-01 00:02:00+00', '2030-01-02,2029-12-31 23:59:59+00'])
  })

  test("strings such as 'now' are simulated wherever they become a time, and are text elsewhere", {
    tags: 'exhaustive',
  }, async () => {
    const cases: [sql: string, expected: string, values?: string[]][] = [
      ['update orders set item = $1, at = $2 returning item, at = now()', 'today,t', ['today', 'NOW()']],
      [
        `select 'now'::text::timestamp = localtimestamp, 'now'::time = localtime, 'now'::timetz = current_time`,
        't,t,t',
      ],
      [
        `select '{yesterday,tomorrow}'::date[], 'today 12:30'::timestamp`,
        '{2029-12-31,2030-01-02},2030-01-01 12:30:00',
      ],
      [`select lower('[now,)'::tstzrange) = now()`, 't'],
      [
        `create temp table a (at date default 'today'); insert into a default values returning at`,
        'CREATE; 2030-01-01',
      ],
      [`begin; set local timezone = 'America/Lima'; select 'today'::date; commit`, 'BEGIN; SET; 2029-12-31; COMMIT'],
      [`begin; truncate cache; insert into cache values ('Now') returning *; commit`, 'BEGIN; TRUNCATE; Now; COMMIT'],
      [`select evaluate('current_' || 'date'), evaluate('''current_date''')`, '2030-01-01,current_date'],
      ['update stamps set id = 2 returning id, at = now()', '2,t'],
      [`select 'nowhere'::date`, 'error 22007'],
    ]
    const init = `${INIT}; create extension moddatetime; create table stamps as select 1 as id, now() as at;
      create trigger touch before update on stamps for each row execute function moddatetime(at);
      create function evaluate(code text, out result text) language plpgsql as $$ begin execute 'select ' || code into result; end $$`
    const seen = await withDatabase(init, async () => {
      const db = await connect()
      const results: string[] = []
      for (const [sql, , values] of cases) results.push(await db.ask(sql, values))
      return results
    })
    expect(seen).toEqual(cases.map(([, expected]) => expected))
  })

  gateRuns().each([
    ['create table if not exists jobs (); create index if not exists by_id on orders (id)', ['error 23505']],
    ['create schema if not exists jobs', ['error 23505']],
    ['do $$ begin create type mood as enum (); exception when duplicate_object then end $$', ['error 23505']],
    ['select pg_advisory_xact_lock(1); create schema if not exists jobs', []],
  ])('with harsh, two connections collide unless they take a lock: %s', async (sql, expected) => {
    const errors = new Set<string>()
    const { warnings } = await simulate({ ...CALM, harsh: true }, (sim) => {
      sim.postgres('db', { init: INIT })
      sim.client('ada', async () => {
        const results = await Promise.all([await connect(), await connect()].map((db) => db.ask(sql)))
        for (const result of results) if (result.startsWith('error')) errors.add(result)
      })
    })
    expect({ errors: [...errors], warnings }).toEqual({ errors: expected, warnings: [] })
  })

  test('an init script has the commands of psql, a running clock, and the settings of its database', {
    tags: 'exhaustive',
  }, async () => {
    const init = String.raw`\set price 120
      create database shop; alter database shop set work_mem = '5MB'; alter database db set work_mem = '6MB';
      \connect shop
      select 'create table prices (cents int, since timestamptz primary key default now())' \gexec
      insert into prices values (100); select pg_sleep(3600); insert into prices values (:price)`
    const sql = 'select cents, since < now() from prices order by since desc limit 1; show work_mem'
    expect(await withDatabase(init, async () => (await connect()).ask(sql))).toBe('120,t; 5MB')
  })

  test('each run starts from the state after init, and its random values depend only on its seed', async () => {
    const values = new Set<string>()
    await simulate(CALM, (sim) => {
      const { url } = sim.postgres('db', { init: INIT })
      sim.client('ada', async () => {
        const db = await connect(url)
        expect(await db.ask('insert into orders default values returning id; show search_path')).toBe('2; public, shop')
        await db.query('create table added (); create role added; drop table cache')
        await db.query('create database added')
        const random = `random(), gen_random_uuid(), public.gen_random_uuid(), uuid_generate_v4(), gen_random_bytes(20), crypt('a', gen_salt('bf', 4))`
        for (const value of (await db.ask(`select ${random}`)).split(',')) values.add(value)
      })
    })
    expect(values.size, 'six values for each of two seeds').toBe(12)
  })

  test('timeouts from a role, the connection and SET expire on simulated time', { tags: 'exhaustive' }, async () => {
    const seen = await withDatabase(INIT, async (sim) => {
      const timed = async (result: Promise<unknown>) => `${await result} at ${Math.round(sim.nowMs / 1_000)} s`
      const holder = await connect(undefined, { idle_in_transaction_session_timeout: 60_000 })
      await holder.query('begin; select pg_advisory_xact_lock(1)')
      const waiters = [
        await connect('postgres://clerk@db/db'),
        await connect(undefined, { options: '-c lock_timeout=9s' }),
        await connect(),
      ]
      await waiters[2]?.query('begin; set statement_timeout = 100; rollback')
      const results = waiters.map((each) => each.ask('select 1 from pg_advisory_lock(1)'))
      return Promise.all([...results, once(holder, 'error').then(([{ code }]) => code)].map(timed))
    })
    expect(seen).toEqual(['error 57014 at 7 s', 'error 55P03 at 9 s', '1 at 60 s', '25P03 at 60 s'])
  })

  test('a crash keeps what was committed, and drops open transactions, waiting statements and unlogged rows', async () => {
    const seen = await withDatabase(INIT, async (sim) => {
      const [first, second] = [await connect(), await connect()]
      await first.query(`update orders set item = 'kept'; insert into cache values ('lost')`)
      await first.query(`begin; update orders set item = 'open'`)
      const waiting = second.ask(`update orders set item = 'waiting'`)
      await setTimeout(100)
      sim.restart('db')
      const third = await connect()
      const rows = await third.ask('select item from orders union all select item from cache')
      sim.deploy('db')
      return [await waiting, rows, await third.ask('select pg_sleep(1)')]
    })
    expect(seen).toEqual(['error ECONNRESET', 'kept', 'error 57P01'])
  })

  test('a query can be cancelled between its statements', { tags: 'exhaustive' }, async () => {
    const seen = await withDatabase(INIT, async () => {
      const [victim, other] = [await connect(), await connect()]
      const pid = await victim.ask('select pg_backend_pid()')
      const slow = victim.ask(`${'select 1;'.repeat(19)} select pg_sleep(5)`)
      await setTimeout(25)
      await other.ask(`select pg_cancel_backend(${pid})`)
      return [await slow, (await victim.query('select 1')).command]
    })
    expect(seen).toEqual(['error 57014', 'SELECT'])
  })

  test('LISTEN, COPY, cursors, cancelling and TLS work, under any user and database name', async () => {
    const seen = await withDatabase(INIT, async () => {
      const sql = postgres('postgres://shop:secret@db/production', { ssl: 'require' })
      const events: unknown[] = []
      await sql.listen('news', (payload) => events.push(payload))
      const other = await connect(undefined, { ssl: true })
      await other.query(`begin; notify news, 'undone'; rollback; notify news, 'sent'`)
      await pipeline(Readable.from(['a\n', 'b\n']), await sql`copy cache from stdin`.writable())
      events.push(await text(await sql`copy cache to stdout`.readable()))
      for await (const [row] of sql`select item from cache`.cursor()) events.push(row?.item)
      const slow = sql`select pg_sleep(${60})`.execute()
      void setTimeout(100).then(() => slow.cancel())
      events.push(await slow.catch(({ code }) => code))
      const pid = await other.ask('select pg_backend_pid()')
      const [ended] = await Promise.all([other.ask('select pg_sleep(60)'), sql`select pg_terminate_backend(${pid})`])
      return [...events, ended]
    })
    expect(seen).toEqual(['sent', 'a\nb\n', 'a', 'b', '57014', 'error 57P01'])
  })

  test('a notification for a LISTEN inside a function arrives without further statements', {
    tags: 'exhaustive',
  }, async () => {
    const init = 'create procedure subscribe() language plpgsql as $$ begin listen news; end $$'
    const [{ payload }] = await withDatabase(init, async () => {
      const [listener, sender] = [await connect(), await connect()]
      await listener.query('call subscribe()')
      void sender.query(`notify news, 'sent'`)
      return once(listener, 'notification')
    })
    expect(payload).toBe('sent')
  })

  gateRuns().each([
    ['statements', ADD_JAM, []],
    ['statements with parameters', ADD_JAM.replaceAll(`'jam'`, () => '$1'), ['jam']],
    ['procedure calls', 'call add_jam()', []],
    ['function calls', 'select 1, adds_jam()', []],
    ['DO blocks', `do $$ begin ${ADD_JAM}; end $$`, []],
    ['transactions that are one query each', `begin; ${ADD_JAM}; commit`, []],
  ])('two %s can race', async (_, sql, values) => {
    const { invariant } = await failureOf({ ...CALM, seeds: 20 }, (sim) => {
      sim.postgres('db', { init: INIT })
      for (const name of ['ada', 'ben']) sim.client(name, async () => (await connect()).query(sql, values))
      sim.atEnd('one is added', async () => (await (await connect()).ask('select count(*) from orders')) !== '3')
    })
    expect(invariant).toBe('one is added')
  })

  test('a commit can fall between two statements of one query', { tags: 'exhaustive' }, async () => {
    const seen = await withDatabase(INIT, async () => {
      const [reader, writer] = [await connect(), await connect()]
      await writer.query('begin; delete from orders')
      void setTimeout(10).then(() => writer.query('commit'))
      return reader.ask('select count(*) from orders;'.repeat(8))
    })
    expect(seen).toMatch(/^1; .*; 0$/)
  })

  test('a session can terminate itself, which rolls its statement back', { tags: 'exhaustive' }, async () => {
    const sql = 'delete from orders returning pg_terminate_backend(pg_backend_pid())'
    const seen = await withDatabase(INIT, async () => [
      await (await connect()).ask(sql),
      await (await connect()).ask('select id from orders'),
    ])
    expect(seen).toEqual(['error 57P01', '1'])
  })

  test('the summary of a pass says what was not simulated', { tags: 'exhaustive' }, async () => {
    const init = `create table a (at date); create function stamp() returns trigger language plpgsql as $$
      begin perform pid from pg_locks; delete from a; return new; end $$;
      create trigger stamp before insert on a for each row execute function stamp()`
    const { warnings } = await simulate({ ...CALM, seeds: 4 }, (sim) => {
      sim.postgres('db', { init })
      sim.client('ada', async () => {
        const both = [await connect(), await connect()]
        for (const sql of [
          'set client_min_messages = warning', // as Sequelize does
          'create schema if not exists public',
          'select pg_advisory_xact_lock(1); create schema if not exists locked',
          'create table if not exists b ()',
          'insert into a default values',
        ])
          await Promise.all(both.map((db) => db.query(sql)))
      })
    })
    expect(warnings.toSorted()).toMatchInlineSnapshot(`
      [
        "in db, the function stamp contains the column pid of pg_stat_activity or pg_locks, which is not simulated",
        "in db, the function stamp ran without interruption, so races between its queries were not tested",
        "in db, two connections created the same table at once. On a real server, one can fail unless both take a lock first. Set harsh: true to test that",
      ]
    `)
  })

  test('a role that a run disables cannot log in, until the next run', { tags: 'exhaustive' }, async () => {
    const refusal = await withDatabase('create role clerk login', async () => {
      await connect('postgres://clerk@db/db')
      await (await connect()).query('alter role clerk nologin')
      return connect('postgres://clerk@db/db').catch(String)
    })
    expect(refusal).toContain('not permitted to log in')
  })

  test('UUIDs differ between two hosts with the same init, and after setseed', { tags: 'exhaustive' }, async () => {
    const init = 'create role clerk; create table a as select gen_random_uuid()'
    await simulate(CALM, (sim) => {
      const hosts = ['db-1', 'db-2'].map((name) => sim.postgres(name, { init }))
      sim.client('ada', async () => {
        const seen = new Set<string>()
        for (const { url } of [...hosts, ...hosts]) {
          const db = await connect(url)
          seen.add(await db.ask('table a')).add(await db.ask('select setseed(0.5), gen_random_uuid()'))
        }
        expect(seen.size).toBe(6)
      })
    })
  })

  test('a client that speaks another protocol gets an error', { tags: 'exhaustive' }, async () => {
    const send = () => text(connectSocket(5_432, 'db').end('GET / HTTP/1.1\r\n\r\n'))
    expect(await withDatabase(INIT, send)).toContain('invalid message length')
  })

  test('a report shows statements, parameters, rows, errors and waits', async () => {
    const { message } = await failureOf(CALM, (sim) => {
      sim.postgres('db', { init: INIT })
      sim.client('ada', async () => {
        const [first, second] = [await connect(), await connect()]
        await first.ask('listen news; notify news')
        await first.ask('select $1 from missing', [null])
        await first.ask('begin; select id, item from orders -- all\n for update')
        await second.ask('begin; select 1 from pg_advisory_xact_lock(7)')
        const update = second.ask('update orders set item = $2 where id = $1', [1, "it's\n$1"])
        await setTimeout(100)
        await Promise.all([update, first.ask('select 1 from pg_advisory_xact_lock(7), pg_sleep(1)')])
      })
      sim.atEnd('the report is shown', () => false)
    })
    expect(message.match(/(?<= ms {2}).*#\d.*/g)?.join('\n')).toMatchInlineSnapshot(`
      "ada → db  #1 listen news; notify news
      db → ada  #1 LISTEN  (to LISTEN)
      db → ada  #1 NOTIFY  (to NOTIFY)
      db → ada  #1 notification from #1 on news: ''
      ada → db  #1 select NULL from missing
      db → ada  #1 ERROR 42P01: relation "missing" does not exist  (to SELECT missing)
      ada → db  #1 begin; select id, item from orders for update
      db → ada  #1 BEGIN  (to BEGIN)
      db → ada  #1 1 row {id: 1, item: 'tea; milk'}  (to SELECT orders)
      ada → db  #2 begin; select 1 from pg_advisory_xact_lock(7)
      db → ada  #2 BEGIN  (to BEGIN)
      db → ada  #2 1 row {?column?: 1}  (to SELECT pg_advisory_xact_lock)
      ada → db  #2 update orders set item = 'it''s\\n$1' where id = 1
      db        ada #2 waits for a row lock of ada #1
      ada → db  #1 select 1 from pg_advisory_xact_lock(7), pg_sleep(1)
      db        ada #1 waits for an advisory lock of ada #2
      db → ada  #2 ERROR 40P01: deadlock detected  (to UPDATE orders)
      db → ada  #1 1 row {?column?: 1}  (to SELECT pg_advisory_xact_lock)"
    `)
  })

  gateRuns().each([
    ['select txid_current()', [], /runs first differ.*db used txid_current/s],
    ['select pg_blocking_pids(1)', [], /ada used pg_blocking_pids/],
    ['select pid from pg_stat_activity', [], /ada used the column pid/],
  ])('what cannot repeat fails, even if the client ignores errors: %s', async (sql, values, expected) => {
    const { message } = await failureOf(CALM, (sim) => {
      sim.postgres('db', { init: INIT })
      sim.client('ada', async () => (await connect()).ask(sql, values))
    })
    expect(message).toMatch(expected)
  })

  test('an init function runs once, with any driver or a child process, and databases are separate', {
    tags: 'exhaustive',
  }, async () => {
    let calls = 0
    const init = async (url: string) => {
      calls += 1
      const schema = `create table a (at date default current_date check (at <= current_date)); create view v as select current_date as at;
        create materialized view m as select current_date as at; create index on m (at); create view n as table m;
        create trigger t before update on a for each row when (new.at < current_date) execute function suppress_redundant_updates_trigger();
        create rule r as on delete to a where old.at = current_date do instead nothing;
        create domain past as date check (value <= current_date)`
      execFileSync('psql', ['-X', url, '-c', schema])
      await (await connect(url)).query('select pg_sleep(0.1); create table b ()')
      await postgres(url)`insert into b default values`
    }
    await simulate(CALM, (sim) => {
      const [db, empty] = [sim.postgres('db', { init }), sim.postgres('postgres')]
      sim.client('ada', async () => {
        const sql = 'insert into a default values; delete from a; select * from a, b, v, n where v.at::past = a.at'
        expect(await (await connect(db.url)).ask(sql)).toBe('INSERT 1; DELETE 0; 2030-01-01,2030-01-01,2029-12-31')
        expect(await (await connect(empty.url)).ask(sql)).toBe('error 42P01')
      })
    })
    expect(calls).toBe(1)
  })

  test.each([
    [
      'select 1;\n\ncreate tabel a ()',
      'the init of sim.postgres("db") failed: line 3: syntax error at or near "tabel"',
    ],
    ['begin; create table a ()', 'does not commit'],
    ['\\i other.sql', 'line 1: other.sql: No such file'],
    ['create table a (b int); copy a from stdin;\n1\nx\n\\.', 'COPY a, line 2, column b'],
    ['select 1;\nalter system set work_mem = 64', 'line 2: it used ALTER SYSTEM'],
    ['grant all on schema public to clerk', 'role "clerk" does not exist'],
    ['PGDMP\u0001\0', 'pg_restore -f'],
    [Buffer.from('select 1', 'utf16le').toString(), 'save the file as UTF-8'],
    [Buffer.from('select 1') as never, "read the file with the encoding 'utf8'"], // JavaScript can pass it
    [() => Promise.reject(new Error('getaddrinfo ENOTFOUND db.invalid')), "ignored the URL's ?host="],
    [() => Promise.reject(new Error('no such migration')), 'failed: no such migration'],
    [() => process.exit(Number(process.stderr.write('SIGNING_KEY is missing\n'))), 'SIGNING_KEY is missing'],
  ])('a bad init is rejected with its cause: %#', async (init, expected) => {
    await expect(withDatabase(init, async () => {})).rejects.toThrow(expected)
  })
})
