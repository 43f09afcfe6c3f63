import { beforeEach, expect, test } from 'vitest'
import type { Answer, Refusal } from '#key-value-service/operation'
import { HttpClient, summarizeResponse } from './http-client.ts'

const DONE = { kind: 'done' } as const
const JSON_TYPE = { 'content-type': 'application/json' }

let client: HttpClient

beforeEach(() => {
  client = new HttpClient()
  expect(summarizeResponse(client.ask('POST /sessions', { headers: JSON_TYPE }))).toEqual([201, { session: 1 }])
})

const increment = (session: string) =>
  summarizeResponse(
    client.ask('POST /transactions', {
      headers: { ...JSON_TYPE, session },
      body: '{"steps":[{"kind":"increment","key":"n"}]}',
    }),
  )

test('a session command takes effect once, and every retry gets the same response', () => {
  const first = increment('1;serial=1;first-open=1')
  expect(first).toEqual([200, expect.objectContaining({ answers: [{ number: '1' }] })])
  expect(increment('1;serial=1;first-open=1')).toEqual(first)
})

test('creating a key in a session returns 204', () => {
  for (const serial of [1, 2]) {
    const headers = { session: `1;serial=${serial};first-open=1`, ...(serial === 1 && { 'if-none-match': '*' }) }
    expect(client.ask('PUT /keys/a', { headers }).status).toBe(204)
  }
})

test('a failed condition is stored as such, however large the value is', () => {
  const { etag } = client.ask('PUT /keys/a', { body: new Uint8Array(100_000) }).headers
  const headers = { session: '1;serial=1;first-open=1', 'if-match': '"1000"' }
  for (const attempt of [1, 2]) {
    const response = client.ask('PUT /keys/a', { headers })
    expect([response.status, response.headers.etag], `attempt ${attempt}`).toEqual([412, etag])
  }
})

test('a failed condition that an earlier release stored is returned with its ETag', () => {
  const sent = client.send('PUT /keys/a', { headers: { session: '1;serial=1;first-open=1', 'if-match': '"1000"' } })
  const entry = { key: new Uint8Array(1), value: new Uint8Array(1), created: 3, modified: 5 }
  const answers = [{ kind: 'entry', revision: 7, entry }] as const
  client.service.held.pop()?.settle({ kind: 'transaction', isHeld: false, answers, revision: 7 })
  expect([sent.response?.status, sent.response?.headers.etag]).toEqual([412, '"5"'])
})

test('a late duplicate is rejected with an unknown outcome, because the original may have taken effect', () => {
  increment('1;serial=1;first-open=1')
  increment('1;serial=2;first-open=2')
  expect(increment('1;serial=1;first-open=1')).toEqual([409, expect.objectContaining({ applied: 'unknown' })])
  expect(client.ask('DELETE /sessions/1').status).toBe(204)
  expect(increment('1;serial=3;first-open=3')).toEqual([410, expect.objectContaining({ applied: 'unknown' })])
})

test.each<[Refusal, number, string]>([
  ['too many answers', 503, 'no'],
  ['too many sessions', 503, 'no'],
  ['answer not kept', 409, 'unknown'],
])('a rejection because of %s says whether a retry is safe', (reason, status, applied) => {
  const sent = client.send('PUT /keys/a', { headers: { session: '1;serial=1;first-open=1' } })
  client.service.held.pop()?.settle({ kind: 'refused', reason })
  expect(sent.response && summarizeResponse(sent.response)).toEqual([status, expect.objectContaining({ applied })])
})

test.each<[string, Answer, number]>([
  [
    'took effect',
    { kind: 'batch', answers: [{ kind: 'transaction', isHeld: true, answers: [DONE], revision: 7 }] },
    204,
  ],
  ['was rejected', { kind: 'absent' }, 410],
])(
  'a command that %s while authentication was on is still deduplicated after it is turned off',
  (_, answer, status) => {
    const sent = client.send('PUT /keys/a', { headers: { session: '1;serial=1;first-open=1' } })
    client.service.held.pop()?.settle(answer)
    expect(sent.response?.status).toBe(status)
  },
)

test.each([
  ['1', 'must have the form 7;serial=3;first-open=2, got 1'],
  ['1;serial=0;first-open=0', 'must have the form 7;serial=3;first-open=2, got 1;serial=0'],
  ['1;serial=1;first-open=2', 'first-open=2 must not be greater than serial=1'],
])('a malformed session header is rejected with the reason: %s', (session, message) => {
  expect(increment(session)).toEqual([400, expect.objectContaining({ detail: expect.stringContaining(message) })])
  expect(client.service.held).toEqual([])
})

test('a session expires an hour after its last command', () => {
  const statuses = [3_599_999, 3_599_999, 3_600_001].map((idleMs, at) => {
    client.service.nowMs += idleMs
    return increment(`1;serial=${at + 1};first-open=1`)[0]
  })
  expect(statuses).toEqual([200, 200, 410])
})
