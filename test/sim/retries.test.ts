/** The times and options of `fetchWithRetries`. `runs.test.ts` covers the errors after which it retries. */
import http from 'node:http'
import { fetchWithRetries } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { RetryInit } from '#sim/api'
import { onceInClient } from '../harness/simulate-once.ts'
import { passingRun } from './single-run.ts'

function mockFetch(respond: (init: RequestInit) => unknown): void {
  onTestFinished(() => void vi.unstubAllGlobals())
  vi.stubGlobal('fetch', async (_: string, init: RequestInit) => respond(init))
}

async function asClient(program: () => unknown): Promise<void> {
  await passingRun((sim) => sim.client('ada', program))
}

test.each<[RetryInit, string]>([
  [{}, 'after 305000 ms, at attempt 51: no response within 5000 ms'],
  [{ timeoutMs: 1, delayMs: 300_000 }, 'after 1 ms, at attempt 1'],
  [{ timeoutMs: 70, delayMs: 30, retryForMs: 200 }, 'after 270 ms, at attempt 3'],
])('with %j, a request without a reply fails %s', (options, message) => {
  mockFetch(({ signal }) => new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason))))
  return asClient(() => expect(fetchWithRetries('http://shop', options)).rejects.toThrow(message))
})

test('retries may continue forever, and both the request and the response keep their headers and body', () => {
  mockFetch(
    ({ body, headers = {} }) => new Response(body, { headers, status: performance.now() < 400_000 ? 599 : 499 }),
  )
  return asClient(async () => {
    const request = { method: 'PUT', json: null, headers: { buyer: 'ada' } }
    const response = await fetchWithRetries('http://shop', { ...request, retryForMs: Infinity, delayMs: 100_000 })
    expect([response.status, response.headers.get('buyer'), await response.text()]).toEqual([499, 'ada', 'null'])
  })
})

describe.each<[string, (headers: Record<string, string>) => NonNullable<RetryInit['headers']>]>([
  ['an object', (headers) => headers],
  ['a list', (headers) => Object.entries(headers)],
  ['Headers', (headers) => new Headers(headers)],
])('headers that are given as %s', (_, convert) => {
  test.each<[RetryInit, Record<string, string>, string | undefined]>([
    [{}, { buyer: 'ada' }, undefined],
    [{ json: 1 }, { buyer: 'ada' }, 'application/json'],
    [{ json: 1 }, { buyer: 'ada', 'Content-Type': 'application/ld+json' }, 'application/ld+json'],
  ])('are sent in every attempt, and stay unchanged: %j with %j', async (options, given, type) => {
    const [headers, sent] = [convert({ ...given }), Array.of<unknown>()]
    mockFetch((init) => {
      const attempt = sent.push(Object.fromEntries(new Headers(init.headers)))
      return new Response(null, { status: attempt === 1 ? 503 : 200 })
    })
    await asClient(() => fetchWithRetries('http://shop', { ...options, method: 'PUT', headers }))
    expect(sent).toEqual(Array(2).fill({ buyer: 'ada', 'content-type': type }))
    expect([...new Headers(headers)], 'the headers of the caller').toEqual([...new Headers(given)])
  })
})

test('the options of fetch apply, and the response tells where a redirect has led', () =>
  onceInClient(
    async () => {
      const followed = await fetchWithRetries(new URL('http://shop/old'))
      expect(followed).toMatchObject({ status: 200, url: 'http://shop/new', redirected: true })
      const manual = await fetchWithRetries('http://shop/old', { redirect: 'manual' })
      expect(manual).toMatchObject({ status: 302, url: 'http://shop/old', redirected: false })
    },
    (sim) =>
      sim.server('shop', () =>
        http
          .createServer(({ url }, response) =>
            response.writeHead(url === '/old' ? 302 : 200, { location: '/new' }).end(),
          )
          .listen(80),
      ),
  ))

test('the error after retryForMs names the request, and the last status with its body', () => {
  const statuses = [503, 500]
  mockFetch(() => new Response('no such column', { status: statuses.shift() ?? 200 }))
  return asClient(() =>
    expect(fetchWithRetries('http://shop/orders', { method: 'POST', retryForMs: 1_000 })).rejects.toMatchObject({
      name: 'RetriesExhausted',
      message: 'POST http://shop/orders still failed after 1000 ms, at attempt 2: 500 no such column',
    }),
  )
})

test.each<[string, RetryInit, string]>([
  ['http://shop', { timeoutMs: 0 }, 'timeoutMs must be an integer'],
  ['http://shop', { delayMs: 2 ** 31 }, 'delayMs must be an integer'],
  ['http://shop', { method: 'PUT', body: new ReadableStream() }, 'cannot send a stream twice'],
  ['http://shop', { method: 'PUT', body: '1', json: 1 }, 'both json and body'],
  ['http://shop', { signal: AbortSignal.abort(new Error('too late')) }, 'too late'],
  ['shop:3000/orders', {}, 'unknown scheme'],
  ['http://shop:6000', {}, 'bad port'],
  ['http://shop', { headers: { 'transfer-encoding': 'chunked' } }, 'invalid transfer-encoding header'],
  ['http://shop', { headers: { expect: '100-continue' } }, 'expect header not supported'],
])('%s with %j is rejected at once: %s', (url, options, message) =>
  asClient(async () => {
    const startMs = performance.now()
    const error = await fetchWithRetries(url, { ...options, retryForMs: 2_000 }).catch((error) => error.cause ?? error)
    expect([error.message, performance.now() - startMs]).toEqual([expect.stringContaining(message), 0])
  }),
)

test.each([204, 205, 304])('a response with status %i, which has no body, is returned', (status) => {
  mockFetch(() => new Response(null, { status }))
  return asClient(async () => expect((await fetchWithRetries('http://shop')).status).toBe(status))
})
