/** The SQL of `init` on its way through a Unix socket to a mock server. `psql` is a mock too, or missing. */
import childProcess from 'node:child_process'
import { EventEmitter } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { PassThrough, Readable } from 'node:stream'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { initialize } from '#sim/postgres/init.node'
import { errorFrame } from '#sim/postgres/wire'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { MockServer } from './mock-server.ts'

beforeEach((context) => notOnWindows(context, 'has no sim.postgres'))

/** The server's folder has these further programs, and its subfolder `path` is the PATH. */
function serverWith(...programs: string[]): MockServer {
  const folder = temporaryFolder('pg')
  onTestFinished(() => {
    vi.restoreAllMocks().unstubAllEnvs()
    syncBuiltinESMExports()
    rmSync(folder, { recursive: true })
  })
  mkdirSync(join(folder, 'path'))
  for (const name of ['postgres', ...programs]) writeFileSync(join(folder, name), '')
  vi.stubEnv('PATH', join(folder, 'path')).stubEnv('PGSERVICE', 'production')
  return Object.assign(new MockServer(), { folder, programs: folder })
}

test('the clock starts a second before the run, and advances by a microsecond with each statement', async () => {
  const server = serverWith()
  await initialize(
    server.asReal,
    'db',
    'create table t ();\n\\echo rows\ninsert into t default values; select 1; select 2',
  )
  const microseconds = server.statements.map(({ clockMs = 0 }) => Math.round((clockMs - Date.UTC(2030, 0)) * 1_000))
  expect(microseconds).toEqual([-1_000_000, -1_000_000, -999_999, -999_998])
})

test.each([
  '\\c shop clerk /nowhere 1',
  '\\connect "dbname=shop user=clerk host=/nowhere"',
  '\\c postgres://clerk:secret@/shop?host=/nowhere',
])("%s starts a session in the host's database, whose user is a superuser until the end", async (command) => {
  const server = serverWith()
  server.rowsOf = (sql) => (/rolsuper = true.*'clerk'/s.test(sql) ? [['demote clerk']] : [])
  await initialize(server.asReal, 'db', `select 1;\n${command}\ncreate table t ();\n\\c reports`)
  expect(server.events.slice(0, 3)).toEqual(['postgres@db', 'clerk@db', 'clerk@db'])
  expect(server.statements.map(({ session }) => session)).toEqual([1, 2])
  expect(server.queries.filter((sql) => sql === 'demote clerk')).toHaveLength(2)
  expect(new Set(server.sourcesOfSettings())).toEqual(new Set(['shop']))
})

test.each([
  ['wrong', 'syntax error'],
  ['\\set price 120', 'this needs psql'],
  ['copy t from stdin', 'this needs psql'],
])('without psql, "%s" stops the script, and the error names its line', async (statement, message) => {
  const server = serverWith()
  server.resultOf = (sql) => (sql === 'wrong' ? [errorFrame('ERROR', '42601', 'syntax error')] : undefined)
  await expect(initialize(server.asReal, 'db', `select 1;\n\n${statement};\nselect 2`)).rejects.toThrow(
    `line 3: ${message}`,
  )
  expect(server.statements.map(({ sql }) => sql)).not.toContain('select 2')
})

test.each([
  ['psql', '\\c shop clerk /nowhere 1', '\\connect "shop" "clerk"'],
  ['path/psql', '\\set a 1\n\\c shop clerk /nowhere', '\\set a 1\n\\c shop clerk /nowhere'],
])('%s gets %j as %j, can use no other server, and stops at the first error', async (program, script, input) => {
  const server = serverWith(program)
  const [stdin, stderr] = [new PassThrough(), Readable.from(['psql:<stdin>:7: ERROR:  no table\n'])]
  const child = Object.assign(new EventEmitter(), { stdin, stderr })
  stderr.on('end', () => child.emit('close', 3))
  const spawn = vi.spyOn(childProcess, 'spawn').mockReturnValue(Object(child))
  syncBuiltinESMExports()
  await expect(initialize(server.asReal, 'db', script)).rejects.toThrow('failed: line 7: no table')
  const [, args, { env } = {}] = spawn.mock.lastCall ?? []
  expect([String(stdin.read()), args?.includes('ON_ERROR_STOP=1'), env?.PGSERVICE]).toEqual([input, true, undefined])
  expect(env).toMatchObject({
    PGHOST: server.folder,
    PGDATABASE: 'db',
    PGOPTIONS: expect.stringContaining('only_to_sim'),
  })
})
