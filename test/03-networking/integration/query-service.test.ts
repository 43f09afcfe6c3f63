import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { type Database, Queries, queryHandlers } from '#networking/query-service'
import { playSimulated, type RpcFixture, serve } from '../fixtures/rpc-fixture.ts'

/** Returns a database with three rows, each of which takes 20 ms to find. `ping` is its health check. */
function database({ serverClock }: RpcFixture, ping: () => Promise<unknown> = async () => {}): Database {
  return {
    async *search(text, { signal }) {
      for (const row of ['Ada Lovelace', 'Alan Turing', 'Grace Hopper']) {
        await sleep(serverClock, 20, signal)
        if (row.includes(text)) yield row
      }
    },
    ping,
  }
}

test('a query returns all matching rows', () =>
  playSimulated(async (scene) => {
    const { client } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene)))
    expect(await client.call.query({ text: 'A', timeout_ms: 100 })).toEqual(['Ada Lovelace', 'Alan Turing'])
  }))

test('a query that takes longer than its timeout_ms fails with "Query timed out"', () =>
  playSimulated(async (scene, simulation) => {
    const { client, log } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene)))
    const startMs = simulation.nowMs
    const error = { message: 'Query timed out', code: 'DEADLINE_EXCEEDED' }
    await expect(client.call.query({ text: 'A', timeout_ms: 50 })).rejects.toMatchObject(error)
    expect(simulation.nowMs - startMs, 'expected 50 ms plus one round trip').toBe(52)
    expect(log).toEqual([])
  }))

test("a response reports the database's execution time, without the round trip", () =>
  playSimulated(async (scene) => {
    const { client } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene)))
    expect(await client.call.execute_query({ text: 'A', timeout_ms: 100 })).toEqual({
      rows: ['Ada Lovelace', 'Alan Turing'],
      execution_time_ms: 60,
    })
  }))

test('rows are streamed one at a time', () =>
  playSimulated(async (scene) => {
    const { client } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene)))
    for await (const row of client.call.rows({ text: 'A' })) {
      expect(row).toBe('Ada Lovelace')
      break
    }
  }))

test('a health check returns healthy when the database responds', () =>
  playSimulated(async (scene) => {
    const { client } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene)))
    expect(await client.call.health_check({})).toBe('healthy')
  }))

test.each([
  ['that fails', () => Promise.reject(new Error('the disk is full')), 'database: the disk is full', 2],
  ['that hangs', () => new Promise(() => {}), 'database: no answer within 1000 ms', 1_002],
] as const)('a health check returns an error for a database %s', (_, ping, message, afterMs) =>
  playSimulated(async (scene, simulation) => {
    const { client } = await serve(scene, Queries, queryHandlers(scene.serverClock, database(scene, ping)))
    const startMs = simulation.nowMs
    await expect(client.call.health_check({})).rejects.toMatchObject({ code: 'UNAVAILABLE', message })
    expect(simulation.nowMs - startMs).toBe(afterMs)
  }),
)

test('the program serves queries in one process, and sends them from another', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const root = join(import.meta.dirname, '../../..')
  const program = ['--import', 'tsx', 'solutions/03-networking/query-service.node.ts', '--port']
  const server = spawn(process.execPath, [...program, '0'], { cwd: root })
  try {
    const [greeting] = await once(server.stdout, 'data')
    const port = /:(\d+)\n/.exec(String(greeting))?.[1] ?? ''
    const ask = (...words: string[]) =>
      promisify(execFile)(process.execPath, [...program, port, 'ask', ...words], { cwd: root })
    const { stdout } = await ask('Ada')
    expect(stdout).toMatch(/^the service is healthy\nAda Lovelace\nfound 1 in \d+ ms\n$/)
    await expect(ask('Ada', '--timeout', '10')).rejects.toMatchObject({ code: 1, stderr: 'Query timed out\n' })
  } finally {
    server.kill()
  }
})
