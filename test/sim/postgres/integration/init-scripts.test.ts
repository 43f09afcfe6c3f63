/** Scripts that were written for a server with several databases and users, loaded with `psql` and without it. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename } from 'node:path'
import { simulate } from 'quorum/sim'
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { CALM } from '../../support.ts'
import { connect, withDatabase } from '../support.ts'

const TABLE = 'create table items (); grant select on items to public;'
const SHOP = `create database shop; alter database shop set work_mem = '5MB';`
const REPORTS = `create database reports; alter database reports set work_mem = '6MB'; revoke all on database reports from public;`
const STATE = `show work_mem; select rolname, rolsuper from pg_tables join pg_roles on rolname = tableowner where tablename = 'items'`

/** Each script, and what `STATE` then returns. The server's address is a folder that doesn't exist. */
const SCRIPTS = {
  'a database beside that of the tables': [`${REPORTS} ${TABLE}`, '4MB; postgres,t'],
  'two databases with tables': [
    `${SHOP} ${REPORTS}\n\\c shop;\n${TABLE}\n\\c reports\ncreate table sums ()`,
    '5MB; postgres,t',
  ],
  'one database and no table': [REPORTS, '6MB; SELECT 0'],
  'a user without rights': [`${SHOP} create role clerk;\n\\c shop clerk /nowhere 1\n${TABLE}`, '5MB; clerk,f'],
  'a connection string': [
    `${SHOP} create role clerk;\n\\connect -reuse-previous=on "dbname='shop' user=clerk host=/nowhere" -- it's here\n${TABLE}`,
    '5MB; clerk,f',
  ],
  'a URL': [`${SHOP} create role clerk;\n\\c postgres://clerk:secret@/shop?host=/nowhere\n${TABLE}`, '5MB; clerk,f'],
  "an unknown owner of the host's database": [
    `create database db owner clerk;\n\\echo Tables\n${TABLE}`,
    '4MB; postgres,t',
  ],
} as const

function testScripts(loader: string): void {
  test.each(Object.entries(SCRIPTS))(
    'loads a script with %s',
    { tags: 'exhaustive' },
    async (_name, [script, expected]) => {
      const init = `create role app login; ${script} -- ${loader}, so that it is loaded again`
      expect(await withDatabase(init, async () => (await connect('postgres://app@db/db')).ask(STATE))).toBe(expected)
    },
  )
}

describe('with psql, init', { timeout: 180_000 }, () => {
  testScripts('psql')

  test("gives a host nothing from another host's databases, whatever their names", { tags: 'exhaustive' }, async () => {
    const seen: string[] = []
    await simulate(CALM, (sim) => {
      sim.postgres('a', {
        init: `${SHOP} create database b; alter database b set work_mem = '7MB';\n\\c shop\n${TABLE}`,
      })
      sim.postgres('b', { init: `create database a; alter database a set work_mem = '8MB';\n\\c shop\n${TABLE}` })
      sim.client('ada', async () => {
        for (const host of 'ab')
          seen.push(await (await connect(`postgres://postgres@${host}/shop`)).ask('show work_mem'))
      })
    })
    expect(seen.slice(-2)).toEqual(['5MB', '4MB'])
  })

  gateRuns().each(['script', 'function'])(
    'of two hosts can create the same roles in a DO block of a %s',
    async (kind) => {
      const sqlOf = (host: string) => `do $$ begin
        create role only_${host}; create role readers;
        execute format('create role %I login in role readers', 'The clerk');
      end $$;
      alter role "The clerk" set work_mem = '5MB';
      create table owned (); alter table owned owner to "The clerk";
      create table notes (host text, secret text); insert into notes values ('${host}'), ('hidden');
      grant select (host) on notes to readers; alter table notes enable row level security;
      create policy visible on notes to readers using (host <> 'hidden');`
      const initOf = (sql: string) => (kind === 'script' ? sql : async (url: string) => (await connect(url)).query(sql))
      const seen = new Map<string, readonly string[]>()
      await simulate(CALM, (sim) => {
        for (const host of 'abc') sim.postgres(host, { init: initOf(sqlOf(host)) })
        sim.client('ada', async () => {
          for (const host of 'abc') {
            const db = await connect(`postgres://The%20clerk@${host}/db`)
            seen.set(host, [
              await db.ask('select host from notes'),
              await db.ask("select tableowner, current_setting('work_mem') from pg_tables where tablename = 'owned'"),
              await db.ask('select count(*) from pg_roles where oid >= 16384'),
              await db.ask("select has_column_privilege('notes', 'secret', 'select')"),
            ])
          }
        })
      })
      expect([...seen.values()]).toEqual([...'abc'].map((host) => [host, 'The clerk,5MB', '5', 'f']))
    },
  )

  test('keeps a text that looks like a command', async () => {
    const text = '\n\\c shop clerk /nowhere\n'
    const init = `\\c shop\ncreate table notes as select '${text}' as quoted, $$${text}$$ as dollars`
    expect(await withDatabase(init, async () => (await connect()).ask('table notes'))).toBe(`${text},${text}`)
  })
})

describe('without psql, init', { timeout: 180_000 }, () => {
  beforeAll(() => {
    const { existsSync } = fs
    const spy = vi
      .spyOn(fs, 'existsSync')
      .mockImplementation((path) => basename(String(path)) !== 'psql' && existsSync(path))
    syncBuiltinESMExports()
    return () => {
      spy.mockRestore()
      syncBuiltinESMExports()
    }
  })

  testScripts('no psql')

  test.each([
    ['select 1;\n\\set price 120', 'line 2: this needs psql'],
    ['create table a (b int);\ncopy a from stdin;\n1\n\\.', 'line 2: this needs psql'],
    ['select 1;\n\ncreate tabel a ()', 'line 3: syntax error'],
  ])('names the line that it cannot load: %#', async (init, expected) => {
    await expect(withDatabase(init, async () => {})).rejects.toThrow(expected)
  })
})
