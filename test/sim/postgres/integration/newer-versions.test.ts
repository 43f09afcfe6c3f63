/**
 * The features of PostgreSQL 16 to 18. On an older server, stubs let the catalog's replacements run anyway.
 * To test the real functions, set `SIM_POSTGRES_BIN` to the programs of version 18.
 */
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { simulate } from 'quorum/sim'
import { expect, onTestFinished, test } from 'vitest'
import { CATALOG_SQL, formatTurn, TURN_FILE } from '#sim/postgres/catalog'
import { findPrograms } from '#sim/postgres/programs.node'
import { launch } from '#sim/postgres/server.node'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { CALM } from '../../support.ts'
import { type Client, connect, withDatabase } from '../support.ts'

/** The first one raises the error of the type's input function, as the real one does for the simulator's dates and times. */
const STUBS = {
  'pg_input_is_valid(text, text)': ['boolean', `execute format('select %L::%s', $1, $2); return true`],
  'uuidv4()': ['uuid', 'return null'],
  'uuidv7()': ['uuid', 'return null'],
  'uuidv7(interval)': ['uuid', 'return null'],
}

const UNDEFINED_FUNCTION = 'error 42883'

const minuteOf = (uuid: string) =>
  `date_trunc('minute', to_timestamp(('x' || left(replace(${uuid}::text, '-', ''), 12))::bit(48)::bigint / 1000))`

const CASES: readonly (readonly [sinceVersion: number, sql: string, expected: string])[] = [
  [16, `select pg_input_is_valid(day, 'date') from unnest('{today,2030-02-30,soon,null}'::text[]) as day`, 't f f '],
  [16, `select pg_input_is_valid('12:00+99', 'timetz')`, 'f'],
  [16, `select pg_input_is_valid('7', 'int'), pg_input_is_valid('7', 'date'), pg_input_is_valid('x', 'text')`, 't,f,t'],
  [16, `select pg_input_is_valid('7', 'missing')`, 'error 42704'],
  [18, `select uuidv4()::text ~ '^.{14}4.{4}[89ab]', uuidv7()::text ~ '^.{14}7.{4}[89ab]', uuidv7(null)`, 't,t,'],
  [18, `select ${minuteOf('uuidv7()')}`, '2030-01-01 00:00:00+00'],
  [18, `select ${minuteOf(`uuidv7('1 day')`)}`, '2030-01-02 00:00:00+00'],
  [18, `select ${minuteOf(`uuidv7(shift => '-1 hour')`)}`, '2029-12-31 23:00:00+00'],
  [
    18,
    `select array_agg(n order by id) = array_agg(n order by n), count(distinct right(id::text, 9))
      from (select n, uuidv7() as id from generate_series(1, 300) as n) as ids`,
    't,300',
  ],
]

const versionOf = async (db: Client) => Number.parseInt(await db.ask('show server_version'), 10)

async function askCases(db: Client): Promise<string[]> {
  const results: string[] = []
  for (const [, sql] of CASES) results.push(await db.ask(sql))
  return results
}

test('the replacements validate input and make ordered UUIDs, on any version', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  const settings = ['listen_addresses=', 'port=5432', 'timezone=UTC', 'fsync=off']
  const { folder, stop } = await launch(findPrograms(process.env, process.platform), settings)
  onTestFinished(stop)
  const turn = { pid: 0, session: 1, transactionMs: 0, statementMs: 0, clockMs: Date.UTC(2030, 0) }
  writeFileSync(join(folder, TURN_FILE), formatTurn(turn, []))
  chmodSync(join(folder, TURN_FILE), 0o644)
  const db = await connect(`postgres://postgres@localhost:5432/postgres?host=${folder}`)
  for (const [signature, [result, body]] of Object.entries(STUBS)) {
    if ((await db.ask('select to_regprocedure($1) is null', [signature])) === 'f') continue
    await db.query(
      `create function pg_catalog.${signature} returns ${result} language plpgsql as $$ begin ${body}; end $$`,
    )
  }
  await db.query(CATALOG_SQL)
  expect(await askCases(db)).toEqual(CASES.map(([, , expected]) => expected))
})

test("a run has exactly the functions of its server's version", { tags: 'exhaustive', timeout: 180_000 }, async () => {
  const { version, results } = await withDatabase(undefined, async () => {
    const db = await connect()
    return { version: await versionOf(db), results: await askCases(db) }
  })
  expect(results).toEqual(CASES.map(([since, , expected]) => (version >= since ? expected : UNDEFINED_FUNCTION)))
})

gateRuns().each([
  ['random_normal()', 16],
  ['random(1, 1000000000)', 17],
  ['uuidv4()', 18],
  ['right(uuidv7()::text, 9)', 18],
])('%s follows the seed from version %i', { timeout: 180_000 }, async (call, since) => {
  const values = new Set<string>()
  let version = 0
  await simulate(CALM, (sim) => {
    sim.postgres('db')
    sim.client('ada', async () => {
      const db = await connect()
      version = await versionOf(db)
      values.add(await db.ask(`select ${call}`))
    })
  })
  expect([...values]).toEqual(version >= since ? [expect.any(String), expect.any(String)] : [UNDEFINED_FUNCTION])
})

test('from version 17, COPY skips an invalid number, but no invalid date', {
  tags: 'exhaustive',
  timeout: 180_000,
}, async () => {
  const { version, results } = await withDatabase('create table days (n int, day date)', async () => {
    const db = await connect()
    const copy = (row: string) => db.ask(`copy days from program 'echo ${row}' (format csv, on_error ignore)`)
    const results = [await copy('1,today'), await copy('x,today'), await copy('1,2030-02-30')]
    return { version: await versionOf(db), results }
  })
  expect(results).toEqual(version >= 17 ? ['COPY 1', 'COPY 0', 'error 22008'] : results.map(() => 'error 42601'))
})
