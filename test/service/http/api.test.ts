import { beforeEach, describe, expect, test } from 'vitest'
import type { Service } from '#key-value-service/service'
import { KEY_BYTES_MAX } from '#key-value-service/store'
import { HttpClient, summarizeResponse, textOf } from './http-client.ts'

let client: HttpClient

beforeEach(() => {
  client = new HttpClient()
})

describe('a key', () => {
  test('has the value of the last PUT until it is deleted', () => {
    expect(summarizeResponse(client.ask('PUT /keys/greeting', { body: 'hi' })), 'created').toEqual([201, ''])
    expect(summarizeResponse(client.ask('PUT /keys/greeting', { body: 'hello' })), 'replaced').toEqual([204, ''])
    expect(summarizeResponse(client.ask('GET /keys/greeting'))).toEqual([200, 'hello'])
    expect(summarizeResponse(client.ask('DELETE /keys/greeting'))).toEqual([204, ''])
    for (const method of ['GET', 'DELETE'])
      expect(summarizeResponse(client.ask(`${method} /keys/greeting`))).toEqual([
        404,
        expect.objectContaining({ status: 404 }),
      ])
  })

  test('and its value may contain any bytes, or be empty', () => {
    const every = Uint8Array.from({ length: 256 }, (_, byte) => byte)
    const encoded = Array.from(every, (byte) => `%${byte.toString(16).padStart(2, '0')}`).join('')
    client.ask(`PUT /keys/${encoded}`, { body: every })
    expect(client.ask(`GET /keys/${encoded.toUpperCase()}`).body).toEqual(every)
    client.ask('PUT /keys/')
    expect(client.ask('GET /keys/').body).toEqual(new Uint8Array(0))
  })

  test.each([
    ['a/b', 'a%2Fb'],
    ['..', '%2e.'],
    ['a+b', 'a%2Bb'],
  ])('%s is the same as %s', (plain, encoded) => {
    client.ask(`PUT /keys/${plain}`, { body: 'x' })
    expect(textOf(client.ask(`GET /keys/${encoded}`))).toBe('x')
  })

  test('can be addressed by an absolute URL, as in a request to a proxy', () => {
    client.ask('PUT http://127.0.0.1:8380/keys/a', { body: 'x' })
    expect(textOf(client.ask('GET /keys/a'))).toBe('x')
  })

  test('expires after its TTL', () => {
    client.ask('PUT /keys/a?expiresAfterMs=3600000', { body: 'x' })
    client.service.nowMs = 3_599_999
    client.ask('PUT /keys/b')
    expect(client.ask('GET /keys/a').status).toBe(200)
    client.service.nowMs = 3_600_000
    client.ask('PUT /keys/b')
    expect(client.ask('GET /keys/a').status).toBe(404)
  })
})

describe('a query string after a key', () => {
  test.each(['GET', 'DELETE'])('is rejected by %s, so that a "?" in a key cannot address another key', (method) => {
    client.ask('PUT /keys/why', { body: 'x' })
    const detail = expect.stringContaining('"?not"; write a "?" in a key as "%3F"')
    expect(summarizeResponse(client.ask(`${method} /keys/why?not`))).toEqual([400, expect.objectContaining({ detail })])
    expect(textOf(client.ask('GET /keys/why'))).toBe('x')
  })
})

describe('a condition', () => {
  test('uses an ETag, which is the revision of the key’s last change and is returned by each write', () => {
    const put = client.ask('PUT /keys/a', { body: '1' })
    expect(put.headers.etag).toMatch(/^"\d+"$/)
    client.ask('PUT /keys/b')
    const got = client.ask('GET /keys/a')
    expect(got.headers.etag).toBe(put.headers.etag)
    expect(Number(got.headers.revision), 'the store’s revision has advanced').toBe(Number(put.headers.revision) + 1)
  })

  test('If-Match: a write after a concurrent change fails with 412 and the current ETag', () => {
    const read = client.ask('PUT /keys/a', { body: '1' }).headers.etag
    const other = client.ask('PUT /keys/a', { body: '2', headers: { 'if-match': read } })
    expect(other.status).toBe(204)
    for (const method of ['PUT', 'DELETE']) {
      const late = client.ask(`${method} /keys/a`, { body: '3', headers: { 'if-match': read } })
      expect([late.status, late.headers.etag]).toEqual([412, other.headers.etag])
    }
    expect(textOf(client.ask('GET /keys/a'))).toBe('2')
    expect(client.ask('DELETE /keys/a', { headers: { 'if-match': other.headers.etag } }).status).toBe(204)
    expect(client.ask('PUT /keys/a', { headers: { 'if-match': other.headers.etag } }).status).toBe(412)
  })

  test('If-Match: a value is returned only if it is unchanged', () => {
    const { etag } = client.ask('PUT /keys/a', { body: '1' }).headers
    const read = (match: string | undefined) => client.ask('GET /keys/a', { headers: { 'if-match': match } })
    expect([etag, '*', '"1000"', '1000', `W/${etag}`, `"1000", ${etag}`].map((match) => read(match).status)).toEqual([
      200, 200, 412, 400, 412, 200,
    ])
    expect(read('"1000"').headers.etag).toBe(etag)
  })

  test('that fails also returns the store’s revision', () => {
    const headers = { 'if-match': '"1000"' }
    expect(client.ask('PUT /keys/a', { headers }).headers.revision).toBe('1')
    client.ask('PUT /keys/a')
    client.ask('PUT /keys/b')
    expect(client.ask('PUT /keys/a', { headers }).headers.revision).toBe('3')
  })

  test.each([
    ['if-none-match', [201, 412]],
    ['if-match', [412, 412]],
  ])('%s: * tests whether the key exists', (name, statuses) => {
    const headers = { [name]: '*' }
    expect([1, 2].map(() => client.ask('PUT /keys/a', { headers }).status)).toEqual(statuses)
  })

  test('If-None-Match: a value that the client has cached is not sent again', () => {
    const { etag } = client.ask('PUT /keys/a', { body: '1' }).headers
    const known = client.ask('GET /keys/a', { headers: { 'if-none-match': `"1000", W/${etag}` } })
    expect([known.status, known.body, known.headers.etag]).toEqual([304, '', etag])
    for (const other of ['"1000"', 'no tag'])
      expect(client.ask('GET /keys/a', { headers: { 'if-none-match': other } }).status).toBe(200)
  })

  /** Conditions for a write, and whether they hold for an existing and a missing key. `@` is the current ETag. */
  const lists: readonly (readonly [headers: Readonly<Record<string, string>>, withValue: boolean, without: boolean])[] =
    [
      [{ 'if-match': '"abc"' }, false, false],
      [{ 'if-match': '"abc", @' }, true, false],
      [{ 'if-match': '"1", "2"' }, false, false],
      [{ 'if-match': '"1000",, @ , "2000"' }, true, false],
      [{ 'if-match': '"a,b"' }, false, false],
      [{ 'if-match': 'W/@' }, false, false],
      [{ 'if-match': '"0"' }, false, false],
      [{ 'if-none-match': '@' }, false, true],
      [{ 'if-none-match': 'W/@' }, false, true],
      [{ 'if-none-match': '"1", "abc"' }, true, true],
      [{ 'if-none-match': '"abc"' }, true, true],
      [{ 'if-match': '*', 'if-none-match': '"1"' }, true, false],
      [{ 'if-match': '@', 'if-none-match': '@' }, false, false],
      [{ 'if-match': '*', 'if-none-match': '*' }, false, false],
    ]

  test.each(lists)('a write with %j takes effect only if the ETags allow it', (template, withValue, without) => {
    for (const method of ['PUT', 'DELETE']) {
      client = new HttpClient()
      for (let writes = 0; writes < 5; writes++) client.ask('PUT /keys/a', { body: 'old' })
      const tag = client.ask('GET /keys/a').headers.etag ?? ''
      const headers = Object.fromEntries(Object.entries(template).map(([name, text]) => [name, text.replace('@', tag)]))
      expect(client.ask(`${method} /keys/a`, { body: 'new', headers }).status, method).toBe(withValue ? 204 : 412)
      const now = client.ask('GET /keys/a')
      expect(now.status === 200 && textOf(now) === 'old', 'whether the value is unchanged').toBe(!withValue)
      const other = client.ask(`${method} /keys/b`, { headers }).status
      if (method === 'PUT') expect(other).toBe(without ? 201 : 412)
      else expect(other, 'there is nothing to delete, whatever the conditions are').toBe(404)
    }
  })

  test('that is malformed is rejected', () => {
    const refused = client.ask('PUT /keys/a', { headers: { 'if-match': '42' } })
    const detail = expect.stringContaining('such as "42", got 42')
    expect(summarizeResponse(refused)).toEqual([400, expect.objectContaining({ detail })])
  })
})

test('a PUT with Content-Range is rejected instead of replacing the whole value', () => {
  client.ask('PUT /keys/a', { body: 'hello' })
  const refused = client.ask('PUT /keys/a', { body: 'h', headers: { 'content-range': 'bytes 0-0/5' } })
  expect(refused.status).toBe(400)
  expect(textOf(client.ask('GET /keys/a'))).toBe('hello')
})

describe('a list of keys', () => {
  const keysIn = (line: string) => JSON.parse(textOf(client.ask(line)))

  test('is in byte order and paginated, with a link to each next page', () => {
    for (const key of ['user:%ff', 'user:2', 'user:1', 'other', 'user:1%2F%26'])
      client.ask(`PUT /keys/${key}`, { body: 'é' })
    const first = keysIn('GET /keys?prefix=user:&limit=3')
    expect(first.keys).toEqual([
      { key: 'user:1', value: 'é', created: 4, modified: 4 },
      { key: 'user:1/&', value: 'é', created: 6, modified: 6 },
      { key: 'user:2', value: 'é', created: 3, modified: 3 },
    ])
    const second = keysIn(`GET ${first.next}`)
    expect(second).toEqual({ revision: 6, keys: [expect.objectContaining({ keyBase64: 'dXNlcjr/' })] })
  })

  test('may be as stale as the client allows, and reports its age', () => {
    const ages: (number | undefined)[] = []
    const read: Service['read'] = (query, settle, ageMsMax) => {
      ages.push(ageMsMax)
      client.service.query(query, (outcome) => settle(outcome, 1_500))
    }
    client.service.read = read
    for (const line of ['GET /keys', 'GET /keys/a'])
      expect(client.ask(line, { headers: { 'cache-control': 'max-age=5' } }).headers.age).toBe('2')
    expect(ages).toEqual([5_000, 5_000])
  })

  test.each([
    ['limit=0', 'limit must be an integer from 1 to 1000, got "0"'],
    ['limit=1001', 'limit must be an integer from 1 to 1000, got "1001"'],
    ['limit=x', 'limit must be an integer from 1 to 1000, got "x"'],
    ['prefx=a', 'unknown parameter "prefx"; valid parameters: prefix, from, limit'],
    ['prefix=a&prefix=b', 'the parameter prefix is given twice'],
    ['prefix=%f', 'the parameter prefix has a "%"'],
  ])('is rejected with an error that names the invalid parameter: %s', (query, message) => {
    expect(summarizeResponse(client.ask(`GET /keys?${query}`))).toEqual([
      400,
      expect.objectContaining({ detail: expect.stringContaining(message) }),
    ])
  })
})

describe('an invalid request', () => {
  test.each([
    ['GET /', 404, 'unknown path "/"; valid paths: /health, /ready, /cluster'],
    ['GET *', 404, 'unknown path "*"'],
    ['GET /key', 404, 'unknown path "/key"'],
    ['GET /__proto__', 404, 'unknown path "/__proto__"'],
    ['PATCH /keys/a', 405, 'PATCH is not allowed for this path; use GET, HEAD, PUT, DELETE'],
    ['PUT /health', 405, 'use GET, HEAD'],
    ['PUT /watch', 405, 'use GET, HEAD'],
    ['GET /keys/%4', 400, '"%4" has a "%" without two hexadecimal digits'],
    ['GET /keys/100%zz', 400, '"100%zz" has a "%"'],
    [`GET /keys/${'a'.repeat(KEY_BYTES_MAX + 1)}`, 414, '16384 bytes (limit: 16383)'],
    ['POST /transactions', 415, 'content-type must be application/json'],
  ])('is rejected before its body is read: %s', (line, status, message) => {
    const response = client.send(line).response
    expect(response && summarizeResponse(response)).toEqual([
      status,
      expect.objectContaining({ status, applied: 'no', detail: expect.stringContaining(message) }),
    ])
    expect(client.service.held).toEqual([])
  })

  test('with an unsupported method gets an Allow header', () => {
    expect(client.send('POST /keys/a').response?.headers.allow).toBe('GET, HEAD, PUT, DELETE')
  })
})

describe('a write that fails', () => {
  test.each([
    [{ kind: 'not done', reason: 'no leader' } as const, 503, 'no'],
    [{ kind: 'perhaps done', reason: 'no answer in 5 s' } as const, 504, 'unknown'],
  ])('reports whether it may have taken effect: %j', (outcome, status, applied) => {
    for (const line of ['PUT /keys/a', 'DELETE /keys/a']) {
      const sent = client.send(line)
      client.service.held.pop()?.settle(outcome)
      expect(sent.response && summarizeResponse(sent.response)).toEqual([
        status,
        expect.objectContaining({ status, applied, detail: outcome.reason }),
      ])
    }
  })
})

test('a traced request passes its trace headers to the service, and other requests pass none', () => {
  const headers = { traceparent: 'whatever it says' }
  client.send('DELETE /keys/a', { headers })
  client.send('GET /keys/a', { headers })
  client.send('GET /keys/a')
  const received = client.service.held.map((each) => each.headers?.traceparent)
  expect(received).toEqual([headers.traceparent, headers.traceparent, undefined])
})
