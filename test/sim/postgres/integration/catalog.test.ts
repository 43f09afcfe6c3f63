/** The documented results of the functions and settings that `sim.postgres` replaces in its server. */
import { expect, test } from 'vitest'
import { connect, withDatabase } from '../support.ts'

const INIT = `create role clerk login; create table orders (id serial, at timestamptz default current_timestamp);
  create function try_lock() returns text language plpgsql as $$
    begin perform pg_advisory_lock(1); return 'locked'; exception when query_canceled then return 'canceled'; end $$;
  create function with_set() returns int language plpgsql as $$
    begin set local statement_timeout = 5; perform pg_sleep(1); return 1; end $$;
  create function with_config() returns int language plpgsql as $$
    begin perform set_config('statement_timeout', '5', true); perform pg_sleep(1); return 1; end $$`

const CASES: Readonly<Record<string, string>> = {
  'select transaction_timestamp()::date, statement_timestamp()::date, clock_timestamp()::date':
    '2030-01-01,2030-01-01,2030-01-01',
  "select right(timeofday(), 8), age('2029-01-01'::timestamp)": '2030 UTC,1 year',
  "select date_trunc('second', clock_timestamp())::time, date_trunc('second', statement_timestamp())::time from pg_sleep_until('2030-01-01 00:00:30.5')":
    '00:00:30,00:00:00',
  "select string_agg(name, '' order by name) from unnest('{a,é,B,z}'::text[]) as name": 'Bazé',
  'select pg_get_expr(adbin, adrelid) from pg_attrdef where adnum = 2': '"current_timestamp"()',
  'select with_set()': '1',
  'select with_config()': 'error 57014',
  'set lock_timeout = 2000': 'SET',
  "show lock_timeout; select setting from pg_settings where name = 'lock_timeout'": '2000; 0',
  'select try_lock()': 'canceled',
  'select pg_backend_pid(), pg_cancel_backend(1), pg_terminate_backend(1)': '2,t,t',
}

test('clocks, text order, timeouts and signals behave as documented, for a user without privileges', {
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
