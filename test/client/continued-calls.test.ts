/** The options of a call also apply to its later requests: further pages, retries and resumed watches. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { performance } from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import type { CallOptions, Client, Entry } from '#client/api'
import { connect } from '#client/connection/connect.node'
import { scan } from '#client/wrapped-client'
import { RealClock } from '#message-passing/clock.node'
import { outcomeOf, type SentRequest, scriptedClient } from './scripted-client.ts'

type Call = (kv: Client, options: CallOptions) => Promise<unknown>

const headers = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01' }
const isForData = ({ path }: SentRequest) => /^\/(?:keys|transactions)/.test(path)

async function keysOf(entries: AsyncIterable<Entry> | Iterable<Entry>): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of entries) keys.push(key)
  return keys
}

/** Runs the server until the test ends, and returns its address. */
async function listen(server: Server): Promise<string> {
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `127.0.0.1:${Object(server.address()).port}`
}

/** Stops `RealClock` until the test ends. The test moves it by changing `nowMs`. */
function stopTime() {
  const time = { nowMs: 0 }
  const now = vi.spyOn(performance, 'now').mockImplementation(() => time.nowMs)
  onTestFinished(() => now.mockRestore())
  return time
}

/** Returns a client that gets three pages with one key each. A page takes 100 ms. */
function withPages() {
  const keys = ['p1', 'p2', 'p3']
  return scriptedClient((request) => {
    if (!isForData(request)) return undefined
    const page = [{ key: keys.shift(), value: '', modified: 1 }]
    return {
      body: { revision: 1, keys: page, next: keys[0] && `/keys?prefix=p&from=${keys[0]}&limit=1` },
      delayMs: 100,
    }
  })
}

const LISTINGS: [string, Call, string][] = [
  ['list', async (kv, options) => keysOf((await kv.list('p', { ...options, from: 'p0' })).entries), '&from=p0'],
  ['list with a limit', async (kv, options) => keysOf((await kv.list('p', { ...options, limit: 1_002 })).entries), ''],
  ['scan', (kv, options) => keysOf(kv.scan('p', { ...options, from: 'p0' })), '&from=p0'],
]

test.each(LISTINGS)(
  '%s continues each page after the last one, with its prefix and headers',
  async (_, call, first) => {
    const { kv, sent, finish } = withPages()
    expect(await finish(call(kv, { headers }))).toEqual(['p1', 'p2', 'p3'])
    const paths = [first, '&from=p2', '&from=p3'].map((from) => `/keys?prefix=p${from}&limit=1000`)
    expect(sent).toMatchObject(paths.map((path) => ({ path, headers })))
  },
)

test.each(LISTINGS)('%s ends at once at an abort during its second page', async (_, call) => {
  const [{ kv, clock, finish }, controller] = [withPages(), new AbortController()]
  clock.schedule(150, () => controller.abort())
  const ended = outcomeOf(call(kv, { signal: controller.signal })).then((outcome) => [outcome, clock.now()])
  expect(await finish(ended)).toEqual(['ABORTED false', 150])
})

test('a wrapper without scan gets the prefix, the signal and the headers for each page', async () => {
  const options = { headers, signal: new AbortController().signal }
  const calls: unknown[] = []
  const list = async (...args: unknown[]) => ({ entries: [], next: calls.push(args) === 1 ? 'p2' : undefined })
  await keysOf(scan(Object({ list }), 'p', options))
  expect(calls).toEqual([undefined, 'p2'].map((from) => ['p', expect.objectContaining({ ...options, from })]))
})

test('getMany sends maxAgeMs and the headers for the keys after the first 32 too', async () => {
  const { kv, sent, finish } = scriptedClient(() => 404)
  await finish(kv.getMany(Array(33).fill('a'), { maxAgeMs: 2_000, headers }))
  expect(sent).toMatchObject(Array(33).fill({ headers: { ...headers, 'cache-control': 'max-age=2' } }))
})

/** Each call, with the statuses that make it try again. 410 reports an expired session. */
const RETRIED: [string, number[], Call][] = [
  ['get', [503, 504], (kv, options) => kv.get('a', options)],
  ['a stale get', [503, 504], (kv, options) => kv.get('a', { ...options, maxAgeMs: 2_000 })],
  ['list', [503, 504], (kv, options) => kv.list('a', { ...options, from: 'ab', limit: 5 })],
  [
    'set',
    [503, 410, 504],
    (kv, options) => kv.set('a', '1', { ...options, ifRevision: 0, ttlMs: 9, useHeadroom: true }),
  ],
  ['delete', [410, 503, 504], (kv, options) => kv.delete('a', { ...options, ifRevision: 5 })],
  ['increment', [503, 410], (kv, options) => kv.increment('a', 2, options)],
]

test.each(RETRIED)('%s repeats its whole request after the statuses %j, until an abort', async (_, statuses, call) => {
  const [answers, controller] = [[...statuses], new AbortController()]
  const { kv, clock, sent, finish } = scriptedClient((request) =>
    isForData(request) ? (answers.shift() ?? { delayMs: 1e6 }) : undefined,
  )
  clock.schedule(1_500, () => controller.abort())
  const ended = call(kv, { headers, signal: controller.signal }).catch(({ code }) => [code, clock.now()])
  expect(await finish(ended)).toEqual(['ABORTED', 1_500])
  const attempts = sent.filter(isForData).map((each) => [each.path, each.body, { ...each.headers, session: '' }])
  expect(attempts).toEqual(Array(statuses.length + 1).fill(attempts[0]))
})

test.each([
  [undefined, 'an abort'],
  [0, 'close'],
  [3, 'the end of its loop'],
])('a watch after %s resumes from its last message, with its prefix and token, until %s', async (after, end) => {
  const requests: string[] = []
  const closings: Promise<unknown>[] = []
  const messages = [5, 7, 9].map((revision) => ({
    revision,
    updates: revision === 7 ? [] : [{ revision, changes: [] }],
  }))
  function startNode(): Promise<string> {
    const server = createServer((_, response) => response.end('{}'))
    new WebSocketServer({ server }).on('connection', (socket, request) => {
      requests.push(`${request.url} ${request.headers.authorization}`)
      closings.push(once(socket, 'close'))
      socket.send(JSON.stringify(messages.shift()))
      if (messages.length > 0) socket.close()
    })
    return listen(server)
  }
  const kv = await connect({ nodes: await Promise.all(messages.map(startNode)), token: 'secret' })
  onTestFinished(() => kv.close())
  const controller = new AbortController()
  const events = kv.watch('p', { after, signal: controller.signal, retryMs: 0 })[Symbol.asyncIterator]()
  expect([(await events.next()).value?.revision, (await events.next()).value?.revision]).toEqual([5, 9])
  const positions = [after === undefined ? '' : `&after=${after}`, '&after=5', '&after=7']
  expect(requests).toEqual(positions.map((position) => `/watch?prefix=p${position} Bearer secret`))
  const last = end === 'the end of its loop' ? events.return?.() : events.next()
  if (end === 'an abort') controller.abort()
  if (end === 'close') await kv.close()
  expect(await last).toMatchObject({ done: true })
  await Promise.all(closings)
})

test.each(LISTINGS)('%s has the timeoutMs of connect for each page', async (_, call) => {
  const time = stopTime()
  let pages = 0
  const server = createServer(({ url }, response) => {
    if (url?.startsWith('/keys?prefix=p')) time.nowMs += ++pages < 3 ? 4 : 5
    const keys = [{ key: `p${pages}`, value: '', modified: 1 }]
    if (pages < 3) response.end(JSON.stringify({ revision: 1, keys, next: `/keys?prefix=p&from=p${pages + 1}` }))
  })
  const kv = await connect({ nodes: [await listen(server)], timeoutMs: 5 })
  onTestFinished(() => kv.close())
  expect([await outcomeOf(call(kv, {})), pages]).toEqual(['UNAVAILABLE false', 3])
})

test.each([
  [2_000, 2_000],
  [undefined, 30_000],
])('a watch with a retryMs of %s retries for %i ms in its second outage too', async (retryMs, limitMs) => {
  const time = stopTime()
  const recoveryMs = limitMs * 0.75
  const server = createServer((_, response) => response.end('{}'))
  new WebSocketServer({ server }).on('connection', (socket) => {
    if ([0, recoveryMs].includes(time.nowMs)) socket.send(JSON.stringify({ revision: 1, updates: [] }))
    socket.close()
  })
  const kv = await connect({ nodes: [await listen(server)] })
  onTestFinished(() => kv.close())
  const pause = vi.spyOn(RealClock.prototype, 'schedule').mockImplementation((_, wake) => {
    time.nowMs += limitMs / 4
    const timer = setImmediate(wake)
    return () => clearImmediate(timer)
  })
  onTestFinished(() => pause.mockRestore())
  const outcome = await outcomeOf(kv.watch('p', { retryMs }).next())
  expect([outcome, time.nowMs]).toEqual(['UNAVAILABLE false', recoveryMs + limitMs])
})
