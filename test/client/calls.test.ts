/** What each call of `quorum/client` sends, and what it makes of the responses. */
import { getEventListeners } from 'node:events'
import { describe, expect, test } from 'vitest'
import type { CallOptions, Client } from '#client/api'
import { keepConnected, keepOpen } from '#client/wrapped-client'
import { sleep } from '#message-passing/clock'
import { type Answer, outcomeOf, type SentRequest, scriptedClient } from './scripted-client.ts'

type Calls = Readonly<Record<string, (kv: Client, options?: CallOptions) => Promise<unknown>>>

const READS: Calls = {
  get: (kv, options) => kv.get('a', options),
  getMany: (kv, options) => kv.getMany(['a'], options),
  list: (kv, options) => kv.list('a', options),
  scan: (kv, options) => kv.scan('a', options).next(),
}
const WRITES: Calls = {
  set: (kv, options) => kv.set('a', '1', options),
  delete: (kv, options) => kv.delete('a', options),
  increment: (kv, options) => kv.increment('a', 1, options),
  transaction: (kv, options) => kv.transaction({ steps: [] }, options),
}
const CALLS = Object.entries({ ...READS, ...WRITES })

const isForData = ({ path }: SentRequest) => /^\/(?:keys|transactions)/.test(path)

/** Returns a client whose requests for data get these answers in turn. The last one repeats. */
function answering(...answers: Answer[]) {
  return scriptedClient((request) => {
    if (isForData(request)) return answers.length > 1 ? answers.shift() : answers[0]
    return undefined
  })
}

const page = (revision: number, keys: string, next?: string) => ({
  body: {
    revision,
    keys: [...keys].map((key) => ({ key, value: '', modified: 1 })),
    next: next && `/keys?prefix=&from=${next}&limit=1`,
  },
})

describe('a read', () => {
  test.each([
    [undefined, 0],
    [0, 0],
    [999, 0],
    [1_000, 1],
    [2_999, 2],
  ])('with a maxAgeMs of %s accepts data that is %i s old', async (maxAgeMs, seconds) => {
    const { kv, sent, finish } = answering(404)
    await finish(Promise.all([kv.get('a', { maxAgeMs }), kv.getMany(['a'], { maxAgeMs })]))
    expect(sent.map(({ headers }) => headers?.['cache-control'])).toEqual(Array(2).fill(`max-age=${seconds}`))
  })

  test.each(['', '\ufeffa'])('returns the value %j as it is', async (value) => {
    const { kv, finish } = answering({ body: value })
    expect(await finish(kv.get('a'))).toMatchObject({ key: 'a', value, revision: 7 })
  })

  test('of many keys begins no further read after one has failed', async () => {
    const { kv, sent, finish } = answering(403, { delayMs: 100 })
    const keys = Array.from({ length: 40 }, (_, index) => `${index}`)
    expect([await finish(outcomeOf(kv.getMany(keys))), sent.length]).toEqual(['PERMISSION_DENIED false', 32])
  })

  test('of many keys or pages has a timeout for each request', async () => {
    const pages = [...'abcdef', undefined].map((next) => ({ ...page(1, 'a', next), delayMs: 1_900 }))
    const { kv, finish } = answering(...pages)
    expect((await finish(kv.list(''))).entries).toHaveLength(7)
    expect(await finish(kv.getMany(Array(161).fill('a')))).toHaveLength(161)
  })

  test('of many keys has 32 requests in flight, and keeps the order of the keys', async () => {
    const keys = Array.from({ length: 40 }, (_, index) => `${index}`)
    const { kv, clock, sent, finish } = scriptedClient(({ path }) => ({ delayMs: 100 - Number(path.slice(6)) }))
    const entries = kv.getMany(keys)
    await clock.advance(1)
    expect(sent).toHaveLength(32)
    expect((await finish(entries)).map((entry) => entry?.key)).toEqual(keys)
  })
})

describe('a listing', () => {
  test('has the revision of its first page, and asks for no more keys than its limit leaves', async () => {
    const { kv, sent, finish } = answering(page(0, 'ab', 'c%26'), page(8, 'c', 'd'), 400)
    const { entries, revision, next } = await finish(kv.list('&', { limit: 3, from: 'a+' }))
    expect([entries.map(({ key }) => key), revision, next]).toEqual([['a', 'b', 'c'], 0, Uint8Array.of(0x64)])
    expect(sent.map(({ path }) => path)).toEqual([
      '/keys?prefix=%26&from=a%2B&limit=3',
      '/keys?prefix=%26&from=c%26&limit=1',
    ])
  })

  test('continues after an empty page, and asks for pages of 1,000 keys', async () => {
    const { kv, sent, finish } = answering(page(1, '', 'a'), page(2, 'a'))
    expect(await finish(kv.list(''))).toMatchObject({ entries: [{ key: 'a' }], next: undefined })
    expect(sent.at(-1)?.path).toMatch(/&limit=1000$/)
  })

  test('with scan reads a page only when it needs it, and stops within a page at an abort', async () => {
    const { kv, sent, finish } = answering(page(1, 'a', 'b'), page(1, '', 'c'), page(1, 'cd'))
    const controller = new AbortController()
    const entries = kv.scan('', { signal: controller.signal })
    expect([(await finish(entries.next())).value?.key, sent.length]).toEqual(['a', 1])
    expect((await finish(entries.next())).value?.key).toBe('c')
    controller.abort()
    expect(await outcomeOf(entries.next())).toBe('ABORTED false')
  })
})

describe('a write', () => {
  test.each([
    [{}, '/keys/a', {}],
    [{ ttlMs: 1, useHeadroom: false }, '/keys/a?expiresAfterMs=1', {}],
    [{ ifRevision: 0, useHeadroom: true }, '/keys/a', { 'if-none-match': '*', headroom: 'true' }],
    [{ ifRevision: 5, ttlMs: 1_500 }, '/keys/a?expiresAfterMs=1500', { 'if-match': '"5"' }],
  ])('with the options %j sends exactly those', async (options, path, headers) => {
    const { kv, sent, finish } = answering(201)
    expect(await finish(kv.set('a', '1', options))).toBe(7)
    expect([sent.at(-1)?.path, sent.at(-1)?.headers]).toEqual([path, { ...headers, session: expect.any(String) }])
  })

  test('sends the bytes that it was given, although the caller reuses its buffer', async () => {
    const { kv, sent, finish } = answering(201)
    const value = Buffer.from('a')
    const written = kv.set('a', value)
    value.fill('b')
    await finish(written)
    expect(Buffer.from(sent.at(-1)?.body ?? '').toString()).toBe('a')
  })

  test.each([0, -5, 2n ** 53n + 1n])('increments by %s, and returns that sum exactly', async (by) => {
    const { kv, sent, finish } = answering({ body: { held: true, answers: [{ number: `${by}` }] } })
    expect(await finish(kv.increment('a', by))).toBe(BigInt(by))
    expect(sent.at(-1)?.body).toContain(`"by":"${by}"`)
  })

  test('sends each guard and step of a transaction as it is, and reports a step that failed', async () => {
    const { kv, sent, finish } = answering({ body: { held: true, answers: [null, { refused: 'no integer' }] } })
    const guards = [
      { key: 'a', revision: 0 },
      { key: 'a', exists: false },
    ]
    const steps = [
      { kind: 'set', key: 'a', value: 'x', ttlMs: 5 },
      { kind: 'increment', key: 'a' },
    ] as const
    const { succeeded, results } = await finish(kv.transaction({ guards, steps }))
    expect([succeeded, results]).toEqual([true, [{}, { error: 'no integer' }]])
    const body = { guards: [{ revision: 0 }, { exists: false }], steps: [{ expiresAfterMs: 5 }, { by: '1' }] }
    expect(JSON.parse(String(sent.at(-1)?.body))).toMatchObject(body)
  })

  test.each([
    [204, true],
    [404, false],
    [412, false],
  ])('that deletes at a revision and gets status %i returns %s', async (status, isDeleted) => {
    const { kv, sent, finish } = answering(status)
    expect(await finish(kv.delete('a', { ifRevision: 5 }))).toBe(isDeleted)
    expect(sent.at(-1)?.headers).toMatchObject({ 'if-match': '"5"' })
  })

  test('with a failed guard returns the results of the other steps', async () => {
    const answers = [{ value: '', modified: 3 }, null, { number: '0' }]
    const { kv, sent, finish } = answering({ body: { held: false, revision: 9, answers } })
    const otherwise = [
      { kind: 'get', key: 'b' },
      { kind: 'expire', key: 'b', atMs: 0 },
      { kind: 'append', key: 'c', value: '' },
    ] as const
    const guards = [{ key: 'a', value: '' }]
    const result = await finish(kv.transaction({ guards, steps: [{ kind: 'get', key: 'a' }], otherwise }))
    const results = [{ entry: { key: 'b', value: '', revision: 3 } }, {}, { number: 0n }]
    expect(result).toMatchObject({ succeeded: false, revision: 9, results })
    const body = { guards: [{ valueBase64: '' }], otherwise: [{}, { atMs: 0 }, { kind: 'append', valueBase64: '' }] }
    expect(JSON.parse(String(sent.at(-1)?.body))).toMatchObject(body)
  })
})

describe('a failed call', () => {
  test.each([
    [400, 'INVALID_ARGUMENT false'],
    [401, 'UNAUTHENTICATED false'],
    [403, 'PERMISSION_DENIED false'],
    [409, 'FAILED_PRECONDITION true'],
    [413, 'INVALID_ARGUMENT false'],
    [429, 'UNAUTHENTICATED false'],
    [500, 'UNAVAILABLE true'],
    [507, 'QUOTA_EXCEEDED false'],
  ])('with status %i is %s', async (status, outcome) => {
    const { kv, finish } = answering(status)
    expect(await finish(outcomeOf(kv.set('a', '1')))).toBe(outcome)
  })

  test.each([403, 410, 507])('may have happened if status %i follows an attempt that timed out', async (status) => {
    const { kv, sent, finish } = answering(504, 503, status, 201)
    expect(await finish(outcomeOf(kv.set('a', '1')))).toMatch(/ true$/)
    const sessions = sent.filter(isForData).map(({ headers }) => headers?.session)
    expect(sessions, 'every attempt is the same command').toEqual(Array(3).fill(sessions[0]))
  })

  test('may have happened if a proxy returns status 502 for a write', async () => {
    const { kv, finish } = answering(502)
    expect(await finish(outcomeOf(kv.set('a', '1')))).toBe('UNAVAILABLE true')
  })

  test('has not happened if every attempt was refused', async () => {
    const { kv, finish } = answering(503, 503, 403)
    expect(await finish(outcomeOf(kv.set('a', '1')))).toBe('PERMISSION_DENIED false')
  })

  test.each(CALLS)('of %s may have happened only if it is a write', async (name, call) => {
    const { kv, finish } = answering(500)
    expect(await finish(outcomeOf(call(kv)))).toBe(`UNAVAILABLE ${name in WRITES}`)
  })

  test.each([
    [500, 'UNAVAILABLE false'],
    [401, 'UNAUTHENTICATED false'],
  ])('that got status %i for its session is %s, and the next write asks again', async (status, outcome) => {
    const nodes: { answer: Answer | undefined } = { answer: status }
    const { kv, finish } = scriptedClient(() => nodes.answer)
    expect(await finish(outcomeOf(kv.set('a', '1')))).toBe(outcome)
    nodes.answer = undefined
    expect(await finish(kv.set('a', '1'))).toBe(7)
  })

  test('was retried for ten seconds in all', async () => {
    const { kv, clock, finish } = answering({ delayMs: 1e6 })
    expect(await finish(kv.get('a').catch(() => clock.now()))).toBe(10_000)
  })

  test.each([
    ['an empty key', (kv: Client) => kv.getMany(['a', new Uint8Array(0)])],
    ['a TTL of 0', (kv: Client) => kv.set('a', '1', { ttlMs: 0 })],
    ['a revision that is no number', (kv: Client) => kv.delete('a', { ifRevision: Number.NaN })],
    ['a misspelled condition', (kv: Client) => kv.set('a', '1', Object({ ifrevision: 1 }))],
    ['a misspelled list of guards', (kv: Client) => kv.transaction(Object({ guard: [], steps: [] }))],
    ['a misspelled guard', (kv: Client) => kv.transaction({ guards: [Object({ key: 'a', rev: 1 })], steps: [] })],
    ['an inexact increment', (kv: Client) => kv.increment('a', 2 ** 53)],
    ['a revision of null', (kv: Client) => kv.set('a', '1', Object({ ifRevision: null }))],
    ['a value that is a number', (kv: Client) => kv.set('a', Object({ value: 1 }).value)],
    ['a misspelled condition of delete', (kv: Client) => kv.delete('a', Object({ revision: 1 }))],
    ['a misspelled position of a watch', (kv: Client) => kv.watch('', Object({ revision: 1 })).next()],
    ['a negative position of a watch', (kv: Client) => kv.watch('', { after: -1 }).next()],
    ['a string instead of a list of keys', (kv: Client) => kv.getMany(Object({ keys: 'ab' }).keys)],
    ['a useHeadroom that is a string', (kv: Client) => kv.set('a', '1', Object({ useHeadroom: 'false' }))],
    ['a signal instead of the options', (kv: Client) => kv.get('a', Object(AbortSignal.abort()))],
    ['headers that are a string', (kv: Client) => kv.get('a', Object({ headers: 'traceparent' }))],
    ['a transaction without steps', (kv: Client) => kv.transaction(Object({}))],
    ['a negative age', (kv: Client) => kv.get('a', { maxAgeMs: -1 })],
    ...[{ ttl: 5 }, { ttlMs: 0 }, { key: '' }, { kind: 'put' }].map((wrong): [string, Calls[string]] => [
      `${JSON.stringify(wrong)} in a step`,
      (kv) => kv.transaction({ steps: [Object({ kind: 'set', key: 'a', value: '1', ...wrong })] }),
    ]),
    ['an expiry without a time', (kv: Client) => kv.transaction({ steps: [Object({ kind: 'expire', key: 'a' })] })],
    ['a negative age of many keys', (kv: Client) => kv.getMany(['a'], { maxAgeMs: -1 })],
    ['a negative retryMs', (kv: Client) => kv.watch('', { retryMs: -1 }).next()],
    [
      'a controller as the signal of a watch',
      (kv: Client) => kv.watch('', Object({ signal: new AbortController() })).next(),
    ],
    ['a limit of 0', (kv: Client) => kv.list('', { limit: 0 })],
  ])('with %s sends nothing', async (_, call) => {
    const { kv, sent, finish } = scriptedClient()
    expect([await finish(outcomeOf(call(kv))), sent]).toEqual(['INVALID_ARGUMENT false', []])
  })
})

describe('every call', () => {
  test.each(CALLS)('%s ends at an abort, with the reason as its cause', async (name, call) => {
    const { kv, clock, sent, finish } = answering({ delayMs: 1_000 })
    const [controller, cause] = [new AbortController(), new Error('the customer has left')]
    const { signal } = controller
    clock.schedule(100, () => controller.abort(cause))
    const failure = () => finish(call(kv, { signal }).catch((error: unknown) => error))
    expect(await failure()).toMatchObject({ code: 'ABORTED', cause, mayHaveHappened: name in WRITES })
    expect(getEventListeners(signal, 'abort')).toEqual([])
    sent.length = 0
    expect([await failure(), sent]).toMatchObject([{ code: 'ABORTED', cause, mayHaveHappened: false }, []])
  })

  test.each(CALLS)('%s forwards only the trace context of the headers of fetch', async (_, call) => {
    const { kv, sent, finish } = answering(400)
    const trace = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01', tracestate: 'a=1' }
    await finish(outcomeOf(call(kv, { headers: new Headers({ ...trace, authorization: 'secret' }) })))
    expect(sent.at(-1)?.headers).toMatchObject(trace)
    expect(JSON.stringify(sent)).not.toContain('secret')
  })

  test.each([
    ['the leader that the others report', 'c', 'c'],
    ['the next node if there is no leader', undefined, 'b'],
  ])('leaves a silent node for %s, and stays there', async (_, leader, next) => {
    const { kv, sent, finish } = scriptedClient(({ node }) =>
      node === 'a' ? { delayMs: 1e6 } : { body: { role: node === leader ? 'leader' : 'follower', term: 2 } },
    )
    await finish(kv.get('a'))
    expect([...new Set(sent.filter(isForData).map(({ node }) => node))]).toEqual(['a', next])
    sent.length = 0
    await finish(kv.get('a'))
    expect(sent.map(({ node }) => node)).toEqual([next])
  })
})

describe('a session', () => {
  const linesOf = (sent: readonly SentRequest[]) => sent.map(({ method, path }) => `${method} ${path}`)

  test('is opened at the first write, is shared, and is closed after the calls in flight', async () => {
    const { kv, clock, sent, connection, finish } = answering({ delayMs: 100 })
    await finish(kv.get('a'))
    const calls = Promise.all([kv.set('b', '1'), kv.set('c', '1'), kv.close(), kv.close()])
    await clock.advance(100)
    expect(linesOf(sent)).toEqual(['GET /keys/a', 'POST /sessions', 'PUT /keys/b', 'PUT /keys/c'])
    await finish(calls)
    expect([linesOf(sent).slice(4), connection.closings]).toEqual([['DELETE /sessions/2'], 1])
  })

  test('is closed after the last call in flight, even if an earlier one fails', async () => {
    const { kv, connection, finish } = answering(403, { delayMs: 100 })
    const [denied, slow] = [outcomeOf(kv.set('a', '1')), kv.set('b', '1').then(() => connection.closings)]
    await finish(kv.close())
    expect([await denied, await slow, connection.closings]).toEqual(['PERMISSION_DENIED false', 0, 1])
  })

  test('that has expired is replaced once for all of its writes, and the new one is closed', async () => {
    const { kv, sent, finish } = answering(410, 410, 201)
    await finish(Promise.all([kv.set('a', '1'), kv.set('b', '1')]).then(() => kv.close()))
    const lines = linesOf(sent).filter((line) => line.includes('/sessions'))
    expect(lines).toEqual(['POST /sessions', 'POST /sessions', 'DELETE /sessions/4'])
  })

  test('is replaced before a slow write makes the cluster keep 1,024 of its results, even if one attempt fails', async () => {
    let openings = 0
    const { kv, sent, finish } = scriptedClient(({ path }) => {
      if (path === '/sessions' && ++openings === 2) return 400
      return path === '/keys/slow' ? { delayMs: 1_000 } : undefined
    })
    await finish(Promise.all(['slow', ...Array(1_023).fill('a')].map((key) => kv.set(key, '1'))))
    const sessions = sent.filter(isForData).map(({ headers }) => headers?.session?.match(/\d+/)?.[0])
    expect(sessions.at(-1)).not.toBe(sessions[0])
  })

  test('outlasts close for a step that is still running, and is closed even if that step fails', async () => {
    const { kv, clock, connection, finish } = scriptedClient()
    const step = keepConnected(kv, clock, 1_000, async (kept) => {
      await sleep(clock, 2_000)
      await kept.set('a', '1')
      throw new RangeError('the step failed')
    })
    const closed = kv.close().then(() => [clock.now(), connection.closings])
    expect([await finish(outcomeOf(step)), await closed, connection.closings]).toEqual(['RangeError', [1_000, 0], 1])
  })

  test('that cannot be closed does not keep the connections open', async () => {
    const { kv, connection, finish } = scriptedClient(({ method }) => ({ delayMs: method === 'DELETE' ? 1e6 : 1 }))
    await finish(kv.set('a', '1').then(() => kv.close()))
    expect(connection.closings).toBe(1)
  })

  test('stays open for a call that the work of keepOpen has not awaited', async () => {
    const { kv, clock, connection, finish } = answering({ delayMs: 100 })
    void kv.keepOpen(async (open) => {
      await open.get('a')
      void open.get('b')
    })
    const closed = kv.close()
    await clock.advance(150)
    expect(connection.closings).toBe(0)
    await finish(closed)
    for (const call of [kv.keepOpen(async () => {}), kv.watch('').next()])
      expect(await outcomeOf(call)).toBe('CLOSED false')
  })
})

test.each(CALLS.filter(([name]) => !['getMany', 'scan'].includes(name)))(
  'a library function sends %s once: through a wrapper of the client, and past it only after a close',
  async (name, call) => {
    const { kv, sent, finish } = answering(400)
    let wrapped = 0
    const method = (...args: unknown[]) => ++wrapped && Object(kv)[name](...args)
    const calls = keepOpen(Object({ [name]: method, keepOpen: kv.keepOpen.bind(kv) }), async (kept) => {
      const first = [await outcomeOf(call(Object(kept))), wrapped]
      void kv.close()
      return [...first, await outcomeOf(call(Object(kept)))]
    })
    expect(await finish(calls)).toEqual(['INVALID_ARGUMENT false', 1, 'INVALID_ARGUMENT false'])
    expect(sent.filter(isForData)).toHaveLength(2)
  },
)
