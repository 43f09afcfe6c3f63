/** The documented results of the functions and settings that `sim.postgres` replaces in its server. */
// @module-tag exhaustive
import { simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { CALM } from '../../support.ts'
import { connect, withDatabase } from '../support.ts'

const INIT = `create role clerk login; create table orders (id serial, at timestamptz default current_timestamp);
  create function try_lock() returns text language plpgsql as $$
    begin perform pg_advisory_lock(1); return 'locked'; exception when query_canceled then return 'canceled'; end $$;
  create function with_set() returns int language plpgsql as $$
    begin set local statement_timeout = 5; perform pg_sleep(1); return 1; end $$;
  create function with_config() returns int language plpgsql as $$
    begin perform set_config('statement_timeout', '5', true); perform pg_sleep(1); return 1; end $$;
  create function evaluate(code text, out result text) language plpgsql as $$ begin execute 'select ' || code into result; end $$;
  create extension pgcrypto; create extension "uuid-ossp"`

const CASES: Readonly<Record<string, string>> = {
  'select transaction_timestamp()::date, statement_timestamp()::date, clock_timestamp()::date':
    '2030-01-01,2030-01-01,2030-01-01',
  "select right(timeofday(), 8), age('2029-01-01'::timestamp)": '2030 UTC,1 year',
  "select date_trunc('second', clock_timestamp())::time, date_trunc('second', statement_timestamp())::time from pg_sleep_until('2030-01-01 00:00:30.5')":
    '00:00:30,00:00:00',
  "select age('2029-01-01'::timestamptz), 'TOMORROW'::date, 'Yesterday'::timestamptz":
    '1 year,2030-01-02,2029-12-31 00:00:00+00',
  'select transaction_timestamp() = now(), round(extract(epoch from timeofday()::timestamptz - now())) from pg_sleep(2)':
    't,2',
  "select 'now'::text::timestamptz = now(), current_timestamp = now() from pg_sleep(1)": 't,t',
  'select clock_timestamp() = now() from pg_sleep(0) as a, pg_sleep(-1) as b, pg_sleep(null) as c': 't',
  "begin; set local timezone = 'Asia/Kolkata'; select 'now'::timestamptz = now(); commit": 'BEGIN; SET; t; COMMIT',
  'select current_timestamp(0) = now()::timestamptz(0), pg_typeof(localtimestamp)': 't,timestamp without time zone',
  "select * from json_to_record(json_build_object('at', '12:00:00.6')) as (at time(0))": '12:00:01',
  "select '2030-02-30'::date": 'error 22008',
  "select evaluate('CURRENT_DATE'), evaluate('''é'' || current_date + 1')": '2030-01-01,é2030-01-02',
  "select evaluate(format('%L || current_date + %s || 7 %% 4', t, n)) from (values ('a%s', 1), ('it''s 5', 2), ('it''s 5', 2), ('\\', 3)) as v (t, n)":
    "a%s2030-01-023 it's 52030-01-033 it's 52030-01-033 \\2030-01-043",
  "select evaluate(n || ' || /* it''s */ current_date::text -- ' || n) from generate_series(1, 2) as n":
    '12030-01-01 22030-01-01',
  "select prosrc ~ 'sim_rewrite' from pg_proc where proname = 'evaluate'": 't',
  "select count(distinct id), bool_and(id::text ~ '^.{14}4.{4}[89ab]') from (select unnest(array[gen_random_uuid(), uuid_generate_v4()]) as id from generate_series(1, 20)) as ids":
    '40,t',
  "select length(gen_random_bytes(n)) from unnest('{1,16,17,1024}'::int[]) as n": '1 16 17 1024',
  "select gen_salt('bf', 5) ~ '^.2a.05[$].{22}$', gen_salt('md5') ~ '^.1[$].{8}$', left(gen_salt('xdes'), 5), length(gen_salt('des'))":
    't,t,_J9..,2',
  "select upper('é'), current_setting('server_encoding')": 'É,UTF8',
  "select string_agg(name, '' order by name) from unnest('{a,é,B,z}'::text[]) as name": 'Bazé',
  'select pg_get_expr(adbin, adrelid) from pg_attrdef where adnum = 2': '"current_timestamp"()',
  'select with_set()': '1',
  'select with_config()': 'error 57014',
  'set lock_timeout = 2000': 'SET',
  "show lock_timeout; select setting from pg_settings where name = 'lock_timeout'": '2000; 0',
  "select current_setting('Lock_Timeout'), current_setting('lock_timeout', true), current_setting('app.missing', true)":
    '2000,2000,',
  "select set_config('Lock_Timeout', '3s', true), current_setting('lock_timeout'), set_config('app.a', 'a', true), set_config('app.b', 'b', false)":
    '3s,3s,a,b',
  "select current_setting('lock_timeout'), current_setting('app.a'), current_setting('app.b')": '2000,,b',
  'select pg_terminate_backend(pid => 99), pg_terminate_backend(99, timeout => 5)': 'f,f',
  'select try_lock()': 'canceled',
  'select pg_backend_pid(), pg_cancel_backend(1), pg_terminate_backend(1)': '2,t,t',
}

test('clocks, random values, text order, timeouts and signals behave as documented, for a user without privileges', {
  timeout: 180_000,
}, async () => {
  const seen = await withDatabase(INIT, async () => {
    await (await connect()).query('select pg_advisory_lock(1)')
    const clerk = await connect('postgres://clerk@db/db')
    const results: Record<string, string> = {}
    for (const sql of Object.keys(CASES)) results[sql] = await clerk.ask(sql)
    return results
  })
  expect(seen).toEqual(CASES)
})

test('a sequence skips no value in a crash', { timeout: 180_000 }, async () => {
  const insert = async () => (await connect()).ask('insert into orders default values returning id')
  const ids = await withDatabase(INIT, async (sim) => {
    const first = await insert()
    sim.restart('db')
    return [first, await insert()]
  })
  expect(ids).toEqual(['1', '2'])
})

test('the summary names the kind of object that two connections create at once', { timeout: 180_000 }, async () => {
  const statements = {
    function: `create or replace function one() returns int language sql as 'select 1'`,
    index: 'create index if not exists by_id on orders (id)',
    procedure: `create or replace procedure idle() language sql as 'select 1'`,
    schema: 'create schema if not exists shop',
    sequence: 'create sequence if not exists tickets',
    type: 'do $$ begin create type mood as enum (); exception when duplicate_object then end $$',
  }
  const { warnings } = await simulate({ ...CALM, seeds: 4 }, (sim) => {
    sim.postgres('db', { init: INIT })
    sim.client('ada', async () => {
      const both = [await connect(), await connect()]
      for (const sql of [...Object.values(statements), 'create temp table unshared ()'])
        await Promise.all(both.map((db) => db.query(sql)))
    })
  })
  expect(warnings.map((warning) => /the same (\w+)/.exec(warning)?.[1]).toSorted()).toEqual(Object.keys(statements))
})
