/** How `sim.postgres` finds its programs, and how it starts them. The programs are mocks. */
import childProcess from 'node:child_process'
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import { join } from 'node:path'
import { Readable, Transform } from 'node:stream'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { CATALOG_SQL, formatTurn, REWRITTEN_FILE, TURN_FILE } from '#sim/postgres/catalog'
import { loadLibpgQuery } from '#sim/postgres/libpg-query.node'
import { findPrograms } from '#sim/postgres/programs.node'
import { PostgresServer } from '#sim/postgres/server.node'
import { concatenate, frame } from '#sim/postgres/wire'
import { notOnWindows } from '../../harness/windows.ts'
import { application } from '../support.ts'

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

/** Starts a server whose sockets accept every request, and whose backends have the process ID 7. Signals are only recorded. */
async function startOnMocks() {
  const [folder, sent, unref] = [application({}), Array.of<string>(), vi.fn().mockReturnThis()]
  const reply = concatenate([frame('K', 7, 0).bytes, frame('Z', Buffer.from('I')).bytes])
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true)
  vi.spyOn(net, 'connect').mockImplementation(() => {
    const socket = new Transform({
      transform(bytes, _, done) {
        sent.push(String(bytes))
        done(null, reply)
      },
    })
    return Object(Object.assign(socket, { unref }))
  })
  const [stdin, stderr] = [new Readable(), new Readable({ read() {} })]
  const watchdog = Object.assign(new EventEmitter(), { stdin, stderr })
  for (const handle of [watchdog, stdin, stderr]) Object.assign(handle, { unref })
  stderr.push(`folder: ${folder}\nready to accept connections`)
  const { mock: opened } = vi.spyOn(fs, 'openSync')
  mockPrograms('18.0', 1_000, 0).mockReturnValue(Object(watchdog))
  const server = await PostgresServer.start()
  // A server keeps this file open until its process ends.
  const turnFile = opened.results[opened.calls.findIndex(([path]) => path === join(folder, TURN_FILE))]?.value
  onTestFinished(() => fs.closeSync(turnFile))
  return { server, folder, sent, kill, watchdog, unref }
}

test('a server gets the replaced functions and their files, and does not keep the process alive', async () => {
  const { server, folder, sent, watchdog, unref } = await startOnMocks()
  const parts = ['template1', CATALOG_SQL, 'sim admin', 'prepare waits']
  expect(sent).toEqual(parts.map((text) => expect.stringContaining(text)))
  const turn = { transactionMs: 1, statementMs: 2, clockMs: 3, session: 4, pid: 5 }
  for (const each of [{ ...turn, clockMs: 0 }, turn]) server.setTurn(each, [6])
  server.setRewritten('hash ', 'select 1')
  const files = [TURN_FILE, REWRITTEN_FILE].map((name) => fs.readFileSync(join(folder, name), 'utf8'))
  expect(files).toEqual([formatTurn(turn, [6]), 'hash select 1'])
  const sockets = vi.mocked(net.connect).mock.results.map(({ value }) => value)
  for (const handle of [watchdog, watchdog.stdin, watchdog.stderr, ...sockets])
    expect(unref.mock.contexts).toContain(handle)
})

test("a backend ends even if it is stopped, and the server stops when the simulator's own backend ends", async () => {
  const { server, kill, watchdog } = await startOnMocks()
  expect([kill.mock.calls.join(' '), watchdog.stdin.destroyed]).toEqual(['7,SIGTERM 7,SIGCONT', false])
  server.retire(server.admin)
  await server.retired
  expect(watchdog.stdin.destroyed).toBe(true)
  kill.mockClear()
  for (const withoutProcess of [server.admin, server.connect()]) await withoutProcess.terminate()
  expect(kill).not.toHaveBeenCalled()
  await expect(server.admin.query('')).rejects.toThrow('closed the connection')
})
