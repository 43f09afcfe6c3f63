/** How `sim.postgres` finds its programs, and how it starts them. The programs are mocks. */
import childProcess from 'node:child_process'
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { loadLibpgQuery } from '#sim/postgres/libpg-query.node'
import { findPrograms } from '#sim/postgres/programs.node'
import { PostgresServer } from '#sim/postgres/server.node'
import { notOnWindows } from '../../harness/windows.ts'

await loadLibpgQuery() // while the file system is real

beforeEach((context) => notOnWindows(context, 'has no sim.postgres'))
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  syncBuiltinESMExports()
})

/** Makes it seem that only these folders exist, and that each has the server's programs. */
function install(...folders: string[]): void {
  const files = folders.flatMap((folder) => [`${folder}/initdb/`, `${folder}/postgres/`])
  const below = (path: unknown) =>
    files.filter((file) => file.startsWith(`${path}/`)).map((file) => file.slice(`${path}/`.length).split('/')[0])
  vi.spyOn(fs, 'existsSync').mockImplementation((path) => below(path).length > 0)
  vi.spyOn(fs, 'readdirSync').mockImplementation((path) => Object(below(path)))
  syncBuiltinESMExports()
}

test.each([
  '/usr/lib/postgresql/#/bin',
  '/usr/pgsql-#/bin',
  '/opt/homebrew/opt/postgresql@#/bin',
  '/usr/local/opt/postgresql@#/bin',
  '/Applications/Postgres.app/Contents/Versions/#/bin',
])('the programs are in SIM_POSTGRES_BIN, or on the PATH, or else in the newest %s', (pattern) => {
  install('/chosen', '/listed', ...['9', '18', '14'].map((version) => pattern.replace('#', version)))
  const environments = [{ SIM_POSTGRES_BIN: '/chosen', PATH: '/listed' }, { PATH: '/none:/listed' }, { PATH: '/none' }]
  expect(environments.map((env) => findPrograms(env, 'linux'))).toEqual([
    '/chosen',
    '/listed',
    pattern.replace('#', '18'),
  ])
})

/** Returns the mock of `spawn`, whose server fails to start. */
function mockPrograms(version: string, uid: number, freeBytes: number) {
  vi.stubEnv('SIM_POSTGRES_BIN', '/chosen').stubEnv('PGDATA', '/production')
  vi.spyOn(Object(process), 'getuid').mockReturnValue(uid)
  vi.spyOn(fs, 'statfsSync').mockReturnValue(Object({ bavail: freeBytes, bsize: 1 }))
  const outputs = { '--version': `postgres (PostgreSQL) ${version}`, '-u,nobody': '65534', '-g,nobody': '65533' }
  vi.spyOn(childProcess, 'execFileSync').mockImplementation((_, args) => Reflect.get(outputs, String(args)))
  const child = Object.assign(new EventEmitter(), { stdin: new Readable(), stderr: Readable.from(['no space']) })
  const spawn = vi.spyOn(childProcess, 'spawn').mockReturnValue(Object(child))
  install('/chosen', '/dev/shm')
  return spawn
}

test('version 13 is too old', async () => {
  mockPrograms('13.20', 0, 0)
  await expect(PostgresServer.start()).rejects.toThrow(/13.20.*Install PostgreSQL 14 or later/)
})

test.each([
  [0, 2 ** 30, '/dev/shm', [65_534, 65_533]],
  [1_000, 2 ** 26, '/tmp', [undefined, undefined]],
])(
  'for user %i with %i bytes of shared memory, version 14 starts in %s as %j, without TCP',
  async (uid, free, parent, ids) => {
    const spawn = mockPrograms('14.0', uid, free)
    await expect(PostgresServer.start()).rejects.toThrow('no space')
    const [, args, options] = spawn.mock.lastCall ?? []
    expect(args).toEqual(
      expect.arrayContaining(['/chosen', parent, 'listen_addresses=', 'timezone=UTC', 'sim.deadlock_timeout=1s']),
    )
    expect([options?.uid, options?.gid, options?.detached, options?.env?.PGDATA]).toEqual([...ids, true, undefined])
  },
)
