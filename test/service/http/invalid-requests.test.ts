/** Malformed parameters are rejected instead of ignored. */
import { expect, test, vi } from 'vitest'
import { HttpClient } from './http-client.ts'

test.each([
  ['PUT /keys/a?expiresAfterMs=soon', {}, '', 400],
  ['PUT /keys/a?expiresAfterMs=0', {}, '', 400],
  ['POST /transactions', {}, '{"steps":[{"kind":"set","key":"a","value":"","expiresAfterMs":0}]}', 400],
  ['POST /transactions', {}, '{"steps":[],"otherwise":[{"kind":"set","key":"a","value":"","expiresAfterMs":0}]}', 400],
  ['PUT /keys/a?b', {}, '', 400],
  ['PUT /keys/a', { session: '7;serial=x' }, '', 400],
  ['DELETE /sessions/0x1', {}, '', 404],
  ['POST /restore', {}, '{}', 400],
  ['POST /restore', {}, `{"above":${Number.MAX_SAFE_INTEGER}}`, 400],
])('%s with the headers %j and the body %j gets %i, and changes nothing', (line, headers, body, status) => {
  const client = new HttpClient()
  const update = vi.spyOn(client.service, 'update')
  const response = client.ask(line, { headers: { 'content-type': 'application/json', ...headers }, body })
  expect([response.status, update.mock.calls]).toEqual([status, []])
})
