/** A driver's way through `sim.postgres` to a mock server, and what the timeline and the summary say about it. */
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { type Sim, simulate } from 'quorum/sim'
import { expect, onTestFinished, test, vi } from 'vitest'
import { REQUEST_CODE } from '#sim/postgres/catalog'
import { provisioner } from '#sim/postgres/provisioner.node'
import { errorFrame, frame } from '#sim/postgres/wire'
import { passingRun, runWith } from '../single-run.ts'
import { CALM } from '../support.ts'
import { MockServer, rowFrame } from './mock-server.ts'
import { connect } from './support.ts'

function mockServer(): MockServer {
  const server = new MockServer()
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(provisioner, 'provide').mockResolvedValue(server.asReal)
  return server
}

const asClient = (program: (sim: Sim) => unknown) => (sim: Sim) => [
  sim.postgres('db'),
  sim.client('ada', () => program(sim)),
]

/** A notice from one of the server's replaced functions. */
const request = (text: string) => frame('N', `C${REQUEST_CODE}`, `M${text}`, '')

test('a timeline shows statements with their parameters, rows and errors, and who waits for whose lock', async () => {
  const server = mockServer()
  const seats = [
    frame('T', Uint8Array.of(0, 1), 'buyer', new Uint8Array(18)),
    rowFrame(['ada']),
    frame('C', 'SELECT 1'),
  ]
  const results = { 'table seats': seats, 'table none': [errorFrame('ERROR', '42P01', 'no table')] }
  server.resultOf = (sql) => (sql.startsWith('lock') ? 'waits' : Reflect.get(results, sql))
  server.rowsOf = (sql) =>
    sql === 'execute waits' && server.statements.at(-1)?.sql !== 'commit' ? [['102', 'relation', '101']] : []
  const timeline = await passingRun(
    asClient(async () => {
      const [first, second] = [await connect(), await connect(undefined, { ssl: true })]
      await first.ask('update seats set buyer = $2, note = $3 -- sold\n where id = $1', [12, "o'neil", null])
      expect([await first.ask('table seats'), await second.ask('table none')]).toEqual(['ada', 'error 42P01'])
      await Promise.all([second.ask('lock seats'), setTimeout(100).then(() => first.ask('commit'))])
    }),
  )
  expect(timeline).toMatchInlineSnapshot(`
    [
      "ada → db #1 update seats set buyer = 'o''neil', note = NULL where id = 12",
      "db → ada #1 UPDATE SEATS (to UPDATE seats)",
      "ada → db #1 table seats",
      "db → ada #1 1 row {buyer: 'ada'} (to TABLE)",
      "ada → db #2 table none",
      "db → ada #2 ERROR 42P01: no table (to TABLE)",
      "ada → db #2 lock seats",
      "db ada #2 waits for a table lock of ada #1",
      "ada → db #1 commit",
      "db → ada #1 COMMIT (to COMMIT)",
      "db → ada #2 LOCK SEATS (to LOCK)",
    ]
  `)
  expect(server.statements.map(({ session }) => session)).toEqual([1, 1, 2, 2, 1])
  expect(server.events.filter((each) => each.startsWith('SIG'))).toEqual(['SIGSTOP', 'SIGCONT'])
})

test("a statement gets its host's time of day, and its keywords become calls, also in EXECUTE", async () => {
  const server = mockServer()
  server.resultOf = () => [
    request(`rewrite md5 ${Buffer.from('select localtime').toString('hex')}`),
    frame('C', 'SELECT 0'),
  ]
  await passingRun(
    asClient(async (sim) => {
      await setTimeout(60_000, sim.skew('db', 5_000))
      await (await connect()).ask('select current_date')
    }),
  )
  const nowMs = expect.closeTo(Date.UTC(2030, 0, 1, 0, 1, 5), -2)
  expect(server.statements).toMatchObject([
    { sql: 'select  "current_date"()', pid: 101, clockMs: nowMs, statementMs: nowMs, transactionMs: nowMs },
  ])
  expect(server.events).toContain('md5 select  "localtime"()')
})

test("each session's random numbers follow the seed", async () => {
  const server = mockServer()
  await simulate(
    CALM,
    asClient(async () => [await connect(), await connect()]),
  )
  const seeds = server.queries.flatMap((sql) => /^set seed = 0\.\d+/.exec(sql) ?? [])
  expect(
    seeds.map((seed) => seeds.indexOf(seed)),
    'two calm runs, and seed 1',
  ).toEqual([0, 1, 0, 1, 4, 5])
})

test.each([
  ['its role', 'select 1', /^set seed/],
  ['SET', 'set idle_session_timeout = 7000', /^show/],
])('a timeout from %s expires on simulated time, and closes the connection', async (_, sql, reading) => {
  mockServer().rowsOf = (query) => (reading.test(query) ? Array(6).fill(['7s']) : [])
  await passingRun(
    asClient(async (sim) => {
      const db = await connect()
      await db.ask(sql)
      await new Promise<void>((resolve) => db.on('end', resolve))
      expect(sim.nowMs).toBeCloseTo(7_000, -2)
    }),
  )
})

test.each([
  ['deploy', '57P01'],
  ['crash', 'ECONNRESET'],
] as const)('a %s ends each backend, and its client gets %s', async (fault, code) => {
  const server = mockServer()
  await passingRun(
    asClient(async (sim) => {
      const failed = once(await connect(), 'error')
      sim[fault]('db')
      expect(await failed).toMatchObject([{ code }])
      await setTimeout(200)
      if (fault === 'crash') sim.restart('db')
      await connect()
      expect(server.events).toEqual(['postgres@db', 'end 101', 'postgres@db'])
    }),
  )
})

test.each([
  ['create table t ()', false, ['in db, two connections created the same table at once']],
  ['create table t ()', true, []],
  ['select pg_advisory_xact_lock(1); create table t ()', false, []],
  ['do $$ begin delete from t; delete from u; end $$', false, ['in db, a DO block ran without interruption']],
])('"%s" on several connections, with harsh %s, gets the warnings %j', async (sql, harsh, warnings) => {
  mockServer().resultOf = () => [request('create table'), frame('C', 'CREATE TABLE')]
  const { databaseWarnings, violation } = await runWith(
    [],
    { harsh },
    asClient(async () => Promise.all([await connect(), await connect(), await connect()].map((db) => db.ask(sql)))),
  )
  expect([violation, databaseWarnings]).toEqual([undefined, warnings.map((text) => expect.stringContaining(text))])
})

test('SQL that cannot be simulated fails the run, even if its client ignores errors', async () => {
  mockServer()
  const { violation, suspects } = await runWith(
    [],
    {},
    asClient(async () => (await connect()).ask('select pid from pg_locks')),
  )
  expect([violation?.seen, suspects]).toEqual([
    expect.stringContaining('ada used the column pid'),
    ['db used pg_locks'],
  ])
})

test('a crash ends a waiting backend before the holder of its lock, so that it cannot commit', async () => {
  const server = mockServer()
  server.resultOf = () => 'waits'
  server.rowsOf = (sql) => (sql === 'execute waits' ? [['102', 'relation', '101']] : [])
  await passingRun(
    asClient(async (sim) => {
      const [, waiter] = [await connect(), await connect()]
      await Promise.all([waiter.ask('lock seats'), setTimeout(100).then(() => sim.crash('db'))])
    }),
  )
  expect(server.events.slice(2)).toEqual(['SIGSTOP', 'end 102', 'end 101'])
})

test('each database gets its own init, and all runs count as one simulation', async () => {
  mockServer()
  await simulate(CALM, (sim) => [...'ab'].map((name) => sim.postgres(name, { init: `table ${name}` })))
  const { calls } = vi.mocked(provisioner.provide).mock
  expect(calls[0]?.[0].map(({ name, init }) => `${name}: ${init}`)).toEqual(['a: table a', 'b: table b'])
  expect(new Set(calls.map(([, simulation]) => simulation)).size).toBe(1)
})
