/** Which node a client calls, how many requests it has in flight, and how it handles a failing node. */
import { expect, test } from 'vitest'
import { KeyValueClient } from '#key-value-service/client/client'
import type { NodeRequest, SendRequest } from '#key-value-service/client/request'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { RpcError } from '#networking/rpc/status'

const notFound = { status: 404, headers: {}, body: new TextEncoder().encode('{}') }

test('a client backs off from a failing node, and uses it again once it recovers', async () => {
  const clock = new VirtualClock()
  const requests: string[] = []
  let isUp = false
  const ask: SendRequest = async (node) => {
    requests.push(`${node} at ${clock.now()}`)
    if (isUp) return notFound
    throw new RpcError('UNAVAILABLE', `${node} refuses connections`, { mayHaveHappened: false })
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask })
  const reads = Array.from({ length: 100 }, () => client.get(new Uint8Array(1)))
  await clock.advance(200)
  expect(requests.length, 'requests to the failing node by 100 retrying calls').toBeLessThan(250)
  isUp = true
  await clock.runUntilIdle()
  expect(await Promise.all(reads)).toEqual(reads.map(() => undefined))
})

test('a call with a long timeout outlasts a long outage', async () => {
  const clock = new VirtualClock()
  const ask: SendRequest = async (node) => {
    if (clock.now() > 58_000) return notFound
    throw new RpcError('UNAVAILABLE', `${node} refuses connections`, { mayHaveHappened: false })
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask, timeoutMs: 60_000 })
  const read = client.get(new Uint8Array(1)).catch(() => `gave up after ${clock.now()} ms`)
  await clock.runUntilIdle()
  expect(await read).toBeUndefined()
})

test('stale reads go to any healthy node, and all other reads to the same node', async () => {
  const clock = new VirtualClock()
  const requests: Record<string, number> = {}
  const ask: SendRequest = async (node) => {
    requests[node] = (requests[node] ?? 0) + 1
    if (node === 'c') throw new RpcError('UNAVAILABLE', `${node} refuses connections`, { mayHaveHappened: false })
    return notFound
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a', 'b', 'c'], ask })
  const read = async (ageMsMax: number) => {
    const found = client.get(new Uint8Array(1), { ageMsMax })
    await clock.advance(0)
    return found
  }
  for (let count = 0; count < 30; count++) await read(0)
  expect(requests).toEqual({ a: 30 })
  const staleReads = Array.from({ length: 60 }, () => client.get(new Uint8Array(1), { ageMsMax: 5_000 }))
  await clock.runUntilIdle()
  await Promise.all(staleReads)
  requests.c = 0
  for (let count = 0; count < 40; count++) await read(5_000)
  const { a = 0, b = 0, c } = requests
  expect(Math.min(a - 30, b), 'each healthy node serves many reads').toBeGreaterThan(30)
  expect(c, 'requests to the failing node').toBe(0)
})

test('requests in flight are limited, and time in the queue does not count towards a request’s timeout', async () => {
  const clock = new VirtualClock()
  let [inFlight, peak] = [0, 0]
  const ask: SendRequest = async () => {
    peak = Math.max(peak, ++inFlight)
    await sleep(clock, 1_500)
    inFlight -= 1
    return notFound
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask, requestsMax: 2 })
  const reads = Array.from({ length: 6 }, () => client.get(new Uint8Array(1)))
  await clock.runUntilIdle()
  expect(await Promise.all(reads)).toHaveLength(6)
  expect(peak).toBe(2)
  expect(clock.now()).toBe(4_500)
})

test('a write that every new session rejects fails after 20 sessions, instead of exhausting them', async () => {
  const clock = new VirtualClock()
  let opened = 0
  const ask: SendRequest = async (_, { path }) => {
    await sleep(clock, 1)
    if (path !== '/sessions') return { status: 410, headers: {}, body: new Uint8Array(0) }
    return { status: 201, headers: {}, body: new TextEncoder().encode(JSON.stringify({ session: ++opened })) }
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask })
  const failure = client.increment('visits').catch((error) => error)
  await clock.runUntilIdle()
  expect(opened).toBe(20)
  expect(await failure).toMatchObject({
    code: 'FAILED_PRECONDITION',
    message: expect.stringContaining('20 sessions in a row'),
    mayHaveHappened: false,
  })
})

test('the client forwards valid trace headers to nodes, and no other headers of its caller', async () => {
  const clock = new VirtualClock()
  const heads: NodeRequest[] = []
  const ask: SendRequest = async (_, request) => {
    heads.push(request)
    return {
      status: 200,
      headers: {},
      body: new TextEncoder().encode('{ "session": 1, "answers": [{ "number": "1" }] }'),
    }
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a'], ask })
  const trace = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01', baggage: 'customer=7' }
  const headers = { ...trace, tracestate: 'two\r\nlines', 'if-match': '"1"', cookie: 'secret' }
  const key = new Uint8Array(1)
  await client.get(key, { headers })
  await client.set(key, key, { headers, ifRevision: 0 })
  await client.delete(key, { headers })
  await client.increment('visits', 1n, { headers })
  const forwarded = heads.filter(({ path }) => path !== '/sessions').map((each) => each.headers)
  expect(forwarded).toEqual([
    { ...trace, 'cache-control': 'max-age=0' },
    { ...trace, 'if-none-match': '*', session: expect.any(String) },
    { ...trace, session: expect.any(String) },
    { ...trace, session: expect.any(String), 'content-type': 'application/json' },
  ])
})

test.each(['get', 'delete'] as const)(
  'without a majority, the error of %s names the nodes that were tried, and their last replies',
  async (method) => {
    const clock = new VirtualClock()
    const ask: SendRequest = async (node, _, { signal }) => {
      if (node === 'b') throw new RpcError('UNAVAILABLE', 'no route', { mayHaveHappened: false })
      if (node === 'c' || clock.now() > 1_000) await sleep(clock, 60_000, signal)
      return { status: 503, headers: {}, body: new TextEncoder().encode('{"detail":"there is no leader"}') }
    }
    const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a', 'b', 'c'], ask })
    const failure = client[method](new Uint8Array(1)).catch((error: RpcError) => error.message)
    await clock.runUntilIdle()
    expect(await failure).toMatch(/^no answer within 10000 ms; tried a \(503: there is no leader\), b \(no route\), c$/)
  },
)

test('an error names no node and no reply from before its call', async () => {
  const clock = new VirtualClock()
  const ask: SendRequest = async (_node, _request, { signal }) => {
    if (clock.now() >= 5_000) await sleep(clock, 60_000, signal)
    return { status: 503, headers: {}, body: new TextEncoder().encode('there is no leader') }
  }
  const client = new KeyValueClient({ clock, random: new Random(1), nodes: ['a', 'b'], ask, timeoutMs: 1_000 })
  const read = () => client.get(new Uint8Array(1)).catch((error: RpcError) => error.message)
  const first = read()
  await clock.advance(5_000)
  const second = read()
  await clock.runUntilIdle()
  expect(await first).toContain('tried a (503: there is no leader), b (503: there is no leader)')
  expect(await second).toMatch(/^no answer within 1000 ms; tried [ab]$/)
})
