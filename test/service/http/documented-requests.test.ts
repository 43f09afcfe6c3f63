/** The details that docs/handbook/http-api.md promises, without a network. */
import { describe, expect, test, vi } from 'vitest'
import { httpApi } from '#key-value-service/http/api'
import { decodeBody, json, type PeerRequest } from '#key-value-service/http/message'
import { responseWhileNotServing } from '#key-value-service/http/not-serving'
import { problem } from '#key-value-service/http/problem'
import type { Outcome, Service } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { OpenBackups } from '#key-value-service/store/open-backups'
import { USE_HEADROOM } from '#key-value-service/store/quota'
import { hset, valueTypes } from '../hashes/hash-node.ts'
import { NOT_DONE, PERHAPS_DONE, times } from '../redis/conversation.ts'
import { HeldService } from '../redis/redis-client.ts'
import { StreamingNode } from '../streams/streaming-client.ts'
import { HttpClient, summarizeResponse, textOf } from './http-client.ts'

const JSON_TYPE = { 'content-type': 'application/json' }
const IDENTITY = { listensAs: '127.0.0.1', pid: 1 }

function transact(client: HttpClient, body: object, headers = {}) {
  return client.ask('POST /transactions', { headers: { ...JSON_TYPE, ...headers }, body: JSON.stringify(body) })
}

const bodyOf = (client: HttpClient, line: string) => JSON.parse(textOf(client.ask(line)))

describe('a read', () => {
  test("reports the store's revision even if the key is missing, unchanged or fails the condition", () => {
    const client = new HttpClient()
    for (const key of ['a', 'b', 'c']) client.ask(`PUT /keys/${key}`)
    const responses = [
      client.ask('GET /keys/none'),
      client.ask('GET /keys/a', { headers: { 'if-none-match': '"2"' } }),
      client.ask('GET /keys/a', { headers: { 'if-match': '"3"' } }),
      client.ask('DELETE /keys/none'),
      client.ask('DELETE /keys/a'),
    ]
    expect(responses.map(({ status, headers }) => `${status} ${headers.revision}`)).toEqual([
      '404 4',
      '304 4',
      '412 4',
      '404 4',
      '204 5',
    ])
  })

  test('that is stale reports its age with a value and with 304, and a conditional write is never stale', () => {
    const client = new HttpClient()
    client.ask('PUT /keys/a')
    const allowed: number[] = []
    const read: Service['read'] = (query, settle, ageMsMax = 0) => {
      allowed.push(ageMsMax)
      client.service.query(query, (outcome) => settle(outcome, 1))
    }
    client.service.read = read
    const stale = { 'cache-control': 'max-age=5' }
    const ages = [stale, { ...stale, 'if-none-match': '*' }].map((headers) => client.ask('GET /keys/a', { headers }))
    expect(ages.map(({ status, headers }) => `${status} ${headers.age}`)).toEqual(['200 1', '304 1'])
    client.ask('PUT /keys/a', { headers: { ...stale, 'if-match': '"2", "3"' } })
    client.ask('GET /keys/a')
    expect(allowed).toEqual([5_000, 5_000, 0, 0])
  })

  test('ignores Range', () => {
    const client = new HttpClient()
    client.ask('PUT /keys/a', { body: 'hello' })
    expect(summarizeResponse(client.ask('GET /keys/a', { headers: { range: 'bytes=0-1' } }))).toEqual([200, 'hello'])
  })
})

test.each(['PUT', 'DELETE'])('a %s with several tags fails if the key changes after the node has read it', (method) => {
  const client = new HttpClient()
  client.ask('PUT /keys/a')
  const sent = client.send(`${method} /keys/a`, { headers: { 'if-match': '"2", "9"' } })
  client.ask('PUT /keys/a', { body: 'other' })
  expect([sent.response?.status, textOf(client.ask('GET /keys/a'))]).toEqual([412, 'other'])
})

describe('a list', () => {
  test('holds 100 keys by default, and up to 1,000', () => {
    const client = new HttpClient()
    for (const query of ['', '?limit=1', '?limit=1000']) client.send(`GET /keys${query}`)
    expect(client.service.held.map(({ operation }) => 'limit' in operation && operation.limit)).toEqual([100, 1, 1_000])
  })

  test.each(['+', '&', '%', '=', ' ', '#', '\n'])('keeps its prefix and limit across pages of keys with %j', (mark) => {
    const client = new HttpClient()
    const keys = ['1', '2', '3'].map((digit) => `a${mark}${mark}${digit}`)
    for (const key of [...keys, 'b']) client.ask(`PUT /keys/${encodeURIComponent(key)}`)
    const pages: string[][] = []
    for (let next = `/keys?prefix=${encodeURIComponent(`a${mark}`)}&limit=1`; next && pages.length < 5;) {
      const page = bodyOf(client, `GET ${next}`)
      pages.push(page.keys.map(({ key }: { readonly key: string }) => key))
      next = page.next
    }
    expect(pages).toEqual(keys.map((key) => [key]))
  })

  test('stays within its prefix if `from` lies before it', () => {
    const client = new HttpClient()
    for (const key of ['a', 'b']) client.ask(`PUT /keys/${key}`)
    expect(bodyOf(client, 'GET /keys?prefix=b&from=a').keys).toMatchObject([{ key: 'b' }])
  })

  test('shows types, expiration times and both revisions', () => {
    const client = new HttpClient(new HeldService(valueTypes))
    client.service.nowMs = 1_000
    client.ask('PUT /keys/a')
    client.ask('PUT /keys/a?expiresAfterMs=50', { body: '\uFEFFx' })
    client.service.update(hset(['f', 'g']), () => {})
    expect(bodyOf(client, 'GET /keys').keys).toEqual([
      { key: 'a', value: '\uFEFFx', created: 2, modified: 3, expiresAtMs: 1_050 },
      { key: 'h', value: '2', created: 4, modified: 4, type: 'hash' },
    ])
  })
})

describe('a transaction', () => {
  const get = { kind: 'get', key: 'a' }
  const other = { kind: 'other', key: 'a', type: 'hash', changeBase64: '' }

  test('returns the result of a typed change in Base64 if it is not UTF-8', () => {
    const client = new HttpClient()
    const answers = [{ kind: 'value', value: Uint8Array.of(0xff) }] as const
    vi.spyOn<Service, 'update'>(client.service, 'update').mockImplementation((_, settle) =>
      settle({ kind: 'transaction', isHeld: true, answers, revision: 1 }),
    )
    expect(JSON.parse(textOf(transact(client, { steps: [other] }))).answers).toEqual([{ valueBase64: '/w==' }])
  })

  test('sets a TTL as a duration, and expires a key at a point in time', () => {
    const client = new HttpClient()
    client.service.nowMs = 1_000
    const steps = [
      ...['a', 'b'].map((key) => ({ kind: 'set', key, value: '', expiresAfterMs: 50 })),
      ...['b', 'none'].map((key) => ({ kind: 'expire', key, atMs: 3_000 })),
      { kind: 'increment', key: 'n', by: '0' },
    ]
    const { answers } = JSON.parse(textOf(transact(client, { steps })))
    expect(answers).toEqual([{}, {}, { number: '1' }, { number: '0' }, { number: '0' }])
    expect(bodyOf(client, 'GET /keys?limit=2').keys).toMatchObject([{ expiresAtMs: 1_050 }, { expiresAtMs: 3_000 }])
  })

  test.each([
    [{ key: 'empty', revision: 0 }, false],
    [{ key: 'empty', value: '' }, true],
    [{ key: 'none', value: '' }, false],
    [{ key: 'none', exists: false }, true],
  ])('evaluates the guard %j as %s', (guard, held) => {
    const client = new HttpClient()
    client.ask('PUT /keys/empty')
    expect(JSON.parse(textOf(transact(client, { guards: [guard], steps: [] })))).toMatchObject({ held })
  })

  test.each<[string, (extra: number) => object]>([
    [
      '1,000 guards and steps',
      (extra) => ({ guards: [{ key: 'a', exists: true }], steps: times(998, get), otherwise: times(1 + extra, get) }),
    ],
    ['100 steps of the kind "other"', (extra) => ({ steps: times(99, other), otherwise: times(1 + extra, other) })],
    ['a key of 16,383 bytes', (extra) => ({ steps: [{ kind: 'get', key: `${'é'.repeat(8_191)}${'xé'[extra]}` }] })],
  ])('can have %s, and no more', (_, bodyWith) => {
    expect([0, 1].map((extra) => transact(new HttpClient(), bodyWith(extra)).status)).toEqual([200, 400])
  })

  test('returns large results as the same JSON, without a result for the headroom', () => {
    const client = new HttpClient()
    client.ask('PUT /keys/a', { body: 'x'.repeat(140_000) })
    const failing = { guards: [{ key: 'a', exists: false }], steps: [] }
    const small = transact(client, { ...failing, otherwise: [{ kind: 'get', key: 'b' }] }, { headroom: 'true' })
    expect(JSON.parse(textOf(small)).answers).toEqual([null])
    const { body } = transact(client, { ...failing, otherwise: times(3, get) }, { headroom: 'true' })
    const pieces = typeof body === 'object' && 'pieces' in body && Symbol.iterator in body.pieces ? body.pieces : []
    const { answers, ...rest } = JSON.parse(Array.from(pieces, decodeBody).join(''))
    expect([rest, answers.length, answers[2].value.length]).toEqual([{ held: false, revision: 2 }, 3, 140_000])
  })
})

test.each([
  [{ headroom: 'true' }, [true, true]],
  [{ headroom: 'false' }, [false, false]],
  [{}, [false, false]],
  [{ headroom: 'yes' }, []],
])('with the headers %j, whether a PUT and a transaction ask for the headroom is %j', (headers, asked) => {
  const client = new HttpClient()
  client.send('PUT /keys/a', { headers })
  client.send('POST /transactions', { headers: { ...JSON_TYPE, ...headers }, body: '{"steps":[]}' })
  const { held } = client.service
  expect(held.map(({ operation }) => 'otherwise' in operation && operation.otherwise.includes(USE_HEADROOM))).toEqual(
    asked,
  )
})

test('a DELETE and a PUT in a session are not repeated, and their retries get the first response', () => {
  const client = new HttpClient()
  client.ask('POST /sessions', { headers: JSON_TYPE })
  const send = (method: string, serial: number) =>
    client.ask(`${method} /keys/a`, { headers: { session: `1;serial=${serial};first-open=1` }, body: 'old' })
  const first = [send('PUT', 1), send('DELETE', 2)]
  client.ask('PUT /keys/a', { body: 'new' })
  expect([send('PUT', 1), send('DELETE', 2)]).toEqual(first)
  expect(textOf(client.ask('GET /keys/a'))).toBe('new')
  expect([1, 2].map(() => client.ask('DELETE /sessions/1').status)).toEqual([204, 410])
})

test.each<[Outcome, number, string]>([
  [{ kind: 'refused', reason: 'out of memory' }, 507, 'no'],
  [PERHAPS_DONE, 504, 'unknown'],
  [NOT_DONE, 503, 'no'],
])('every write reports the outcome %j as %i', (outcome, status, applied) => {
  const client = new HttpClient()
  for (const [line, body] of [
    ['PUT /keys/a', ''],
    ['POST /transactions', '{"steps":[]}'],
    ['POST /sessions', ''],
    ['DELETE /sessions/1', ''],
    ['POST /restore', '{"above":1}'],
  ] as const) {
    const sent = client.send(line, { headers: JSON_TYPE, body })
    client.service.held.pop()?.settle(outcome)
    expect(sent.response && summarizeResponse(sent.response), line).toMatchObject([status, { applied }])
  }
})

test.each([
  ['application/x-www-form-urlencoded', 415],
  ['text/plain; application/json', 415],
  ['Application/JSON', 201],
])('a POST with the content type %s gets %i', (type, status) => {
  expect(new HttpClient().ask('POST /sessions', { headers: { 'content-type': type } }).status).toBe(status)
})

test('a PUT can have 1 MiB and a key of 16,383 decoded bytes, and a transaction 6 MiB', () => {
  const accept = httpApi(new HeldService(), IDENTITY)
  const accepted = [
    accept({ method: 'PUT', target: `/keys/%00${'k'.repeat(16_382)}`, headers: {} }),
    accept({ method: 'POST', target: '/transactions', headers: JSON_TYPE }),
  ]
  expect(accepted).toMatchObject([{ bodyBytesMax: 2 ** 20 }, { bodyBytesMax: 6 * 2 ** 20 }])
})

test('a node that is not serving treats only /health itself as a probe', () => {
  const statusOf = (target: string) => responseWhileNotServing({ method: 'GET', target, headers: {} }, IDENTITY, '')
  expect(['/health', '/keys/health', '/healthy'].map((target) => statusOf(target).status)).toEqual([200, 503, 503])
})

/** A client of a node whose status has these fields too. */
function clientWith(more: Partial<Service['status']>): HttpClient {
  const service = new HeldService()
  return new HttpClient(Object.defineProperty(service, 'status', { value: { ...service.status, ...more } }))
}

test("/cluster reports the quota of the node's smallest shard that has one", () => {
  const storage = [30, 0, 20].map((quotaBytes) => ({ quotaBytes, usedBytes: 1 }))
  expect(bodyOf(clientWith({ storage }), 'GET /cluster')).toMatchObject({ quotaBytes: 20, dataBytes: 3 })
})

test('/cluster reports why a node has stopped serving', () => {
  const notServing = 'etcd has lost writes'
  expect(bodyOf(clientWith({ notServing }), 'GET /cluster')).toMatchObject({ notServing })
})

test("/cluster/nodes asks every other member with the client's credentials, and has null for a silent one", async () => {
  const { service } = clientWith({ learners: ['d'] })
  const request = async (id: string, { target, authorization }: PeerRequest) =>
    id === 'c' ? problem('not-done', 'down') : json({ target, authorization })
  const accept = httpApi(Object.assign(service, { others: { request, forward: () => expect.fail() } }), IDENTITY)
  const accepted = accept({ method: 'GET', target: '/cluster/nodes?health=true', headers: { authorization: 'x' } })
  const text = await new Promise<string>((resolve) => {
    if (accepted.kind === 'taken') accepted.finish(new Uint8Array(0), (response) => resolve(textOf(response)))
  })
  const seen = { target: '/cluster?health=true', authorization: 'x' }
  expect(JSON.parse(text).nodes).toMatchObject([{ seen: { id: 'a' } }, { seen }, { seen: null }, { id: 'd', seen }])
})

test('a PUT whose step the store refuses is not reported as stored', () => {
  const client = new HttpClient()
  const sent = client.send('PUT /keys/a')
  const answers = [
    { kind: 'number', number: 0 },
    { kind: 'refused', reason: 'too long' },
  ] as const
  client.service.held.pop()?.settle({ kind: 'transaction', isHeld: true, revision: 1, answers })
  expect(sent.response?.status).toBe(413)
})

test.each([
  ['GET /keys/a', {}],
  ['GET /keys', {}],
  ['PUT /keys/a', { 'if-none-match': '"2"' }],
  ['DELETE /keys/a', { 'if-match': '"2", "3"' }],
])('%s with %j gets 503 if its read fails, and writes nothing', (line, headers) => {
  const client = new HttpClient()
  const sent = client.send(line, { headers })
  client.service.held.pop()?.settle(NOT_DONE)
  expect([sent.response?.status, client.service.held]).toEqual([503, []])
})

test('a page of keys ends at about 1 MiB', () => {
  const client = new HttpClient()
  for (const key of 'abcdefghijkl') client.ask(`PUT /keys/${key}`, { body: 'x'.repeat(100_000) })
  expect(bodyOf(client, 'GET /keys').next).toBe('/keys?prefix=&from=k&limit=100')
})

test('a transaction can produce a value of 4 MiB, and the steps after a refused one still run', () => {
  const client = new HttpClient()
  client.ask('PUT /keys/a', { body: new Uint8Array(4 * 2 ** 20 - 1) })
  const steps = [...'aab'].map((key) => ({ kind: 'append', key, value: 'x' }))
  expect(JSON.parse(textOf(transact(client, { steps }))).answers).toEqual([
    { number: '4194304' },
    { refused: 'too long' },
    { number: '1' },
  ])
})

test('a node sends four backups at a time', () => {
  const [client, backups] = [new HttpClient(), new OpenBackups()]
  Object.assign(client.service, { capture: () => backups.begin(new Store()) })
  expect(times(5, 'GET /backup').map((line) => client.ask(line).status)).toEqual([200, 200, 200, 200, 503])
})

test('an error has the media type and the fields of RFC 9457', () => {
  const response = problem('uncertain', 'no answer in 5 s')
  expect([response.headers['content-type'], JSON.parse(textOf(response))]).toEqual([
    'application/problem+json',
    {
      type: '/problems/uncertain',
      title: 'The outcome is unknown',
      status: 504,
      detail: 'no answer in 5 s',
      applied: 'unknown',
    },
  ])
})

test.each<[Outcome, number]>([
  [{ kind: 'number', number: 43 }, 200],
  [{ kind: 'absent' }, 412],
])('a restore passes on the revision of its backup, and reports %j as %i', (outcome, status) => {
  const client = new HttpClient()
  const update = vi.spyOn(client.service, 'update').mockImplementation((_, settle) => settle(outcome))
  expect(client.ask('POST /restore', { headers: JSON_TYPE, body: '{"above": 42}' }).status).toBe(status)
  expect(update.mock.lastCall?.[0]).toEqual({ kind: 'beginAnew', above: 42 })
})

test('a list shows a stream with the ID of its last entry', async () => {
  const node = new StreamingNode()
  for (const id of ['1-1', '7-2']) {
    const client = node.client()
    client.send(`XADD s ${id} f v\r\n`)
    await client.receive()
  }
  expect(bodyOf(new HttpClient(node.service), 'GET /keys').keys).toMatchObject([{ type: 'stream', value: '7-2' }])
})
