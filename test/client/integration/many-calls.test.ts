/** How a client shares its session among thousands of calls, some of which get no response. */
import { expect, test } from 'vitest'
import { KeyValueClient } from '#key-value-service/client/client'
import type { SendRequest } from '#key-value-service/client/request'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { RpcError } from '#networking/rpc/status'
import { HttpClient, textOf } from '../../service/http/http-client.ts'

const notFound = { status: 404, headers: {}, body: new TextEncoder().encode('{}') }

test('operations retry until their deadline, however many there are', { tags: 'exhaustive' }, async () => {
  const clock = new VirtualClock()
  const ask: SendRequest = async (node) => {
    if (clock.now() > 1_000) return notFound
    throw new RpcError('UNAVAILABLE', `${node} refuses connections`, { mayHaveHappened: false })
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask })
  const reads = Promise.allSettled(Array.from({ length: 400 }, () => client.get(new Uint8Array(1))))
  await clock.runUntilIdle()
  expect((await reads).filter(({ status }) => status === 'rejected')).toEqual([])
})

/**
 * Creates a client of one node, and records the sessions that it opens. A request gets no response if its path is in
 * `silent`, and a 503 if it is in `refused`.
 */
function createWriter() {
  const clock = new VirtualClock()
  const http = new HttpClient()
  const sessions: string[] = []
  const silent = new Set(['/keys/stuck'])
  const refused = new Set<string>()
  const ask: SendRequest = async (_, { method, path, ...rest }) => {
    await sleep(clock, 1)
    if (silent.has(path)) return new Promise(() => {})
    if (refused.has(path)) return { status: 503, headers: { 'retry-after': '1' }, body: new Uint8Array(0) }
    const response = http.ask(`${method} ${path}`, rest)
    if (path === '/sessions') sessions.push(path)
    return { ...response, body: new TextEncoder().encode(textOf(response)) }
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask })
  const set = (key: string) => client.set(new TextEncoder().encode(key), new Uint8Array(1))
  return { clock, sessions, silent, refused, set }
}

test('a client can start more concurrent writes than a session stores responses', async () => {
  const { clock, sessions, set } = createWriter()
  const writes = Promise.allSettled(Array.from({ length: 2_000 }, () => set('x')))
  await clock.runUntilIdle()
  expect((await writes).filter(({ status }) => status === 'rejected')).toEqual([])
  expect(sessions).toHaveLength(1)
})

test('a write without a response blocks no later write, however many follow', { tags: 'exhaustive' }, async () => {
  const { clock, sessions, set } = createWriter()
  const stuck = set('stuck').catch((error: RpcError) => error.mayHaveHappened)
  const writes = Promise.all(Array.from({ length: 2_000 }, () => set('x')))
  await clock.advance(1_000)
  expect(await Promise.race([writes, 'some have no answer'])).toHaveLength(2_000)
  expect(sessions.length).toBeLessThanOrEqual(3)
  await clock.runUntilIdle()
  expect(await stuck).toBe(true)
})

test('writes that are rejected for a while do not block other writes', { tags: 'exhaustive' }, async () => {
  const { clock, refused, set } = createWriter()
  refused.add('/keys/missing')
  const missing = Promise.all(Array.from({ length: 500 }, () => set('missing')))
  await clock.advance(100)
  const other = set('x')
  await clock.advance(100)
  expect(await Promise.race([other, 'no answer'])).toEqual(expect.any(Number))
  await clock.advance(5_000)
  refused.clear()
  await clock.runUntilIdle()
  expect(await missing).toHaveLength(500)
})

test('a session with a stuck write stays in use while no new session can be opened', async () => {
  const { clock, sessions, refused, set } = createWriter()
  await Promise.all([set('x'), clock.advance(10)])
  refused.add('/sessions')
  const stuck = set('stuck').catch((error: RpcError) => error.mayHaveHappened)
  await clock.advance(9_000)
  const writes = Promise.allSettled(Array.from({ length: 1_200 }, () => set('x')))
  await clock.runUntilIdle()
  expect((await writes).filter(({ status }) => status === 'rejected')).toEqual([])
  expect(sessions).toHaveLength(1)
  expect(await stuck).toBe(true)
})

test('a write gets its full timeout, even if it waits for the same session as an earlier write', async () => {
  const { clock, silent, set } = createWriter()
  silent.add('/sessions')
  const first = set('x').catch((error: RpcError) => error.message)
  await clock.advance(9_000)
  const second = set('x')
  await clock.advance(1_500)
  expect(await first).toMatch('no answer within 10000 ms')
  silent.clear()
  await clock.runUntilIdle()
  expect(await second).toEqual(expect.any(Number))
})
