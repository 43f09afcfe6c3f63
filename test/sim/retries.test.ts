/** The times and options of `fetchWithRetries`. `runs.test.ts` covers the errors after which it retries. */
import { fetchWithRetries } from 'quorum/sim'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { RetryInit } from '#sim/api'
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

test.each<[string, RetryInit, string]>([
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
