/** Compares `sim.postgres` with a server that has PostgreSQL's own functions, timers and default settings. */
import { beforeAll, describe, expect, test } from 'vitest'
import { findPrograms } from '#sim/postgres/programs.node'
import { launch } from '#sim/postgres/server.node'
import { ANOMALIES, FEATURES, SCHEMA, transcripts } from '../interleavings.ts'
import { connect, withDatabase } from '../support.ts'

let plainUrl = ''

beforeAll(async () => {
  const { folder, stop } = await launch(findPrograms(process.env, process.platform), ['listen_addresses=', 'port=5432'])
  plainUrl = `postgres://postgres@localhost:5432/postgres?host=${folder}`
  const client = await connect(plainUrl)
  await client.query(SCHEMA)
  await client.end()
  return stop
}, 180_000)

async function compare(level: string, scripts: typeof FEATURES) {
  const simulated = await withDatabase(SCHEMA, () => transcripts('postgres://postgres@db/db', level, scripts))
  expect(simulated).toEqual(await transcripts(plainUrl, level, scripts))
  return simulated
}

describe('like a plain server, sim.postgres', { timeout: 180_000 }, () => {
  test.each([
    ['read committed', ['PMP', 'P4', 'G-single', 'G2-item', 'G2']],
    ['repeatable read', ['G2-item', 'G2']],
    ['serializable', []],
  ])("allows the anomalies of Hermitage's table at %s", async (level, allowed) => {
    const anomalies = Object.entries(ANOMALIES)
    const seen = await compare(level, Object.fromEntries(anomalies.map(([name, { steps }]) => [name, steps])))
    expect(anomalies.filter(([name, { sign }]) => sign.test(seen[name] ?? '')).map(([name]) => name)).toEqual(allowed)
  })

  test('grants locks, ends waits and evaluates the clock keywords', async () => {
    expect(await compare('read committed', FEATURES)).toMatchInlineSnapshot(`
      {
        "advisory locks": "a SELECT 1, b f, b waits, c waits, a COMMIT, b SELECT 1, b COMMIT, c SELECT 1",
        "autocommit": "a CREATE; COMMIT, a error 23505, a error 22012, a 2, a ROLLBACK; 2",
        "clock": "a t,t,t,time with time zone,time without time zone, a SELECT 1; t,t, a current_date,localtime,now,1,f",
        "clock after a commit": "a COMMIT; t; BEGIN, a ROLLBACK; f; SAVEPOINT, a ROLLBACK, a t; COMMIT, a DO",
        "deadlock": "a SET; UPDATE 1, b SET; UPDATE 1, a waits, a UPDATE 1, b error 40P01",
        "invalid timeout": "a error 22023",
        "lock timeout": "a LOCK, b error 55P03, b ROLLBACK, b waits, a COMMIT, b 50 50",
        "savepoint": "a SET; SAVEPOINT; SET, a ROLLBACK; 2s, a 2s",
        "set_config": "a LOCK, b 5ms, b error 55P03",
        "several statements": "a error 22012, a BEGIN; SET; 50 50; UPDATE 1; COMMIT; 2 50, a error 42P02",
        "signals": "a f,f, a error 57014",
        "skip locked": "a 1, b 2, c SELECT 0, c error 55P03",
        "statement timeout": "a error 57014",
        "unique key": "a INSERT 1, b waits, a COMMIT, b error 23505",
      }
    `)
  })
})
