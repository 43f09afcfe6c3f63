/** When `init` runs, what a function gets, and how a dump is fitted to the host's one database. The server is a mock. */
import { afterEach, describe, expect, test, vi } from 'vitest'
import { interception } from '#sim/intercept/interception.node'
import { Dump } from '#sim/postgres/dump.node'
import { initialize } from '#sim/postgres/init.node'
import { provisioner } from '#sim/postgres/provisioner.node'
import { PostgresServer } from '#sim/postgres/server.node'
import { MockServer } from './mock-server.ts'
import { connect } from './support.ts'

afterEach(() => void vi.restoreAllMocks().useRealTimers())

test('one server copies the result of init for each run, until a role changes or another simulation begins', async () => {
  const [server, init, simulation] = [new MockServer(), vi.fn(), {}]
  const start = vi.spyOn(PostgresServer, 'start').mockResolvedValue(server.asReal)
  const fresh: typeof provisioner = Reflect.construct(provisioner.constructor, [])
  const run = async (role: string, owner = simulation) => {
    server.rowsOf = (sql) =>
      sql.includes('pg_authid') ? [[role]] : sql.includes('setconfig') ? [['restore settings']] : []
    await fresh.provide([{ name: 'db', init: () => init() }, { name: 'other' }], owner)
    expect(server.queries.splice(0).slice(-3).join()).toMatch(
      /"db" template "run template 0".*"other" template "run template 1".*restore settings/,
    )
    return init.mock.calls.length
  }
  expect([await run('clerk'), await run('clerk'), await run('boss'), await run('boss', {})]).toEqual([1, 1, 2, 3])
  expect(start).toHaveBeenCalledOnce()
})

test('a run first drops what the last one has left, and other SQL in init drops the template too', async () => {
  const server = new MockServer()
  vi.spyOn(PostgresServer, 'start').mockResolvedValue(server.asReal)
  const fresh: typeof provisioner = Reflect.construct(provisioner.constructor, [])
  const dropsOf = async (init: string, ...objects: string[]) => {
    server.rowsOf = (sql) => {
      if (sql.includes('pg_authid'))
        return objects.includes('role') && !server.queries.includes('role') ? [['new']] : []
      return sql.includes('drop database') ? objects.map((each) => [each]) : []
    }
    await fresh.provide([{ name: 'db', init }], {})
    return server.queries.splice(0).filter((sql) => objects.includes(sql))
  }
  await dropsOf('', 'template')
  expect(await dropsOf('', 'template', 'copy')).toEqual(['copy'])
  expect(await dropsOf('', 'template', 'copy', 'role')).toEqual(['copy', 'role'])
  expect(await dropsOf('\n', 'template', 'copy')).toEqual(['template', 'copy'])
})

describe('an init function', () => {
  const run = (server: MockServer, init: (url: string) => unknown) =>
    interception.during(
      () => {},
      () => initialize(server.asReal, 'db', init),
    )

  test('gets the URL of a Unix socket, and reaches the private database at any address, a second before the run', async () => {
    const server = new MockServer()
    await run(server, async (url) => {
      expect(new URL(url).searchParams.get('host')).toBe(server.folder)
      for (const address of [url, 'postgres://ada@production.invalid:1/shop'])
        await (await connect(address)).ask('delete from t')
    })
    expect(server.events).toEqual(['postgres@db', 'ada@db', 'end 101', 'end 102'])
    expect(server.statements.map(({ clockMs }) => clockMs)).toEqual(
      Array(2).fill(expect.closeTo(Date.UTC(2030, 0) - 1_000, 1)),
    )
  })

  test('has the clock keywords rewritten in what a child process has defined', async () => {
    const server = new MockServer()
    server.rowsOf = () => [['create or replace view v as select current_date']]
    await run(server, () => {})
    expect(server.queries.at(-1)).toBe('create or replace view v as select  "current_date"()')
  })

  test('can close its connection, and fails with an exception in a timer', async () => {
    const init = async (url: string) => {
      await (await connect(url)).end()
      await new Promise(() => setTimeout(() => expect.fail(new Date().toISOString())))
    }
    await expect(run(new MockServer(), init)).rejects.toThrow('failed: 2029-12-31T23:59:59.000Z')
  })

  test('leads to a warning for a function with several queries that a child process has defined', async () => {
    const server = new MockServer()
    server.rowsOf = () => [['create function f() returns void as $$ delete from t; delete from u $$ language sql']]
    await run(server, () => {})
    expect(server.routines.get('db')?.observe('select f()')).toEqual([expect.stringContaining('without interruption')])
  })

  test('that fails shows the end of its output', async () => {
    const init = async () => {
      for (const text of ['.'.repeat(10_000), 'step 7', 'set SECRET']) console.log(text)
      throw new Error('no key')
    }
    await expect(run(new MockServer(), init)).rejects.toThrow(/"db"\) failed: no key.*step 7\nset SECRET$/s)
  })

  test('has two minutes', async () => {
    vi.useFakeTimers()
    const onError = vi.fn()
    initialize(new MockServer().asReal, 'db', () => new Promise(() => {})).catch(onError)
    await vi.advanceTimersByTimeAsync(119_999)
    expect(onError).not.toHaveBeenCalled()
    await vi.advanceTimersByTimeAsync(1)
    expect(String(onError.mock.lastCall)).toContain('had not finished')
  })
})

describe('a script', () => {
  test("from pg_dump gives the host's database its owner, and is read as UTF-8", async () => {
    const server = new MockServer()
    server.rowsOf = () => [[]]
    const dump = new Dump(server.asReal, 'db', '-- PostgreSQL database dump')
    const adapt = (sql: string) => dump.adapt(sql, server.asReal.admin)
    await dump.connect('db', 'postgres')
    await adapt('alter table t owner to clerk')
    expect(server.queries.at(-1)).toMatch(/set datdba = e'"clerk"'.*datname = e'db'/s)
    expect(await adapt('create database db owner clerk')).toBe('alter database "db" owner to "clerk"')
    expect(await adapt("set client_encoding = 'LATIN1'")).toBe("set names 'UTF8'")
  })

  test.each([
    ['-- PostgreSQL database dump', ['create role "clerk" login'], 'alter role clerk nologin'],
    ['-- PostgreSQL database cluster dump', ['create role "clerk" login'], 'alter role clerk nologin'],
    ['-- the schema', [], undefined],
  ])('that begins with "%s" and names an unknown role runs %j', async (header, created, later) => {
    const server = new MockServer()
    server.rowsOf = (sql) => (sql.endsWith("'postgres'") ? [[]] : [])
    const dump = new Dump(server.asReal, 'db', `--\n${header}\n`)
    const adapt = (sql: string) => dump.adapt(sql, server.asReal.admin)
    for (const sql of ['grant all on t to postgres, clerk', 'alter table t owner to clerk']) {
      expect(await adapt(sql)).toBeUndefined()
      expect(server.queries.splice(0).filter((each) => each.startsWith('create'))).toEqual(created)
    }
    expect([await adapt('create role clerk nologin'), await adapt('create role postgres')]).toEqual([later, ''])
    expect([await adapt('drop database db'), await adapt("create database shop locale 'xx' owner clerk")]).toEqual([
      '',
      'create database "shop" owner "clerk"',
    ])
  })

  test.each([
    ['shop, table, reports, table', ['shop']],
    ['reports, shop, table', ['shop']],
    ['shop, reports, shop, table', ['shop']],
    ['postgres, table, shop, table', ['shop']],
    ['create database shop, table', []],
    ['create database other, shop, reports', ['shop', 'reports']],
    ['create database shop', ['shop']],
    ['create database shop, create database reports', []],
  ])('with the connections and statements "%s" takes its settings from %j', async (steps, expected) => {
    const server = new MockServer()
    const dump = new Dump(server.asReal, 'db', '')
    for (const step of ['db', ...steps.split(', ')]) {
      if (step.startsWith('create')) await dump.adapt(step, server.asReal.admin)
      else if (step !== 'table') await dump.connect(step, 'postgres')
      dump.observe(step === 'table' ? 'CREATE TABLE' : 'SET')
    }
    server.queries.length = 0
    await dump.finish()
    expect(server.sourcesOfSettings()).toEqual(expected)
  })
})
