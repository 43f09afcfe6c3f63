/** A hash or a stream is never taken for a string, or for a missing key. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { TYPE_CHECK_VERSION } from '#key-value-service/store/wrong-type'
import { appendTo } from '#streams-and-shards/stream/operations'
import { stream } from '#streams-and-shards/stream/value'
import { ConfiguredCluster, NODES } from '../configured-cluster.ts'
import { HttpClient, summarizeResponse } from '../http/http-client.ts'
import { HeldService } from '../redis/redis-client.ts'
import { HashNode, hset, valueTypes } from './hash-node.ts'

const ALLOW: Update = { kind: 'allow', version: TYPE_CHECK_VERSION }
const WRONG_TYPE = { kind: 'refused', reason: 'wrong type' }
const [key, two] = [fromBinaryString('h'), fromBinaryString('2')]
const SET_IF_TWO: Update = { kind: 'set', key, value: two, condition: { kind: 'equal', value: two } }

describe('over Redis', () => {
  async function connect() {
    const node = new HashNode()
    node.service.update(ALLOW, () => {})
    const ask = node.connect()
    await ask('HSET h a 1 b 2')
    return { node, ask }
  }

  test.each(['IFEQ 2', 'IFEQ 3', 'IFEQ 2 PX 9', 'IFEQ 2 KEEPTTL', 'IFEQ 2 PXAT 9', 'IFEQ 2 GET'])(
    'SET with %s refuses a hash, also inside a transaction that continues',
    async (options) => {
      const { ask } = await connect()
      expect(await ask(`SET h x ${options}`, 'HLEN h')).toMatch(/^-WRONGTYPE [^|]+\|:2$/)
      await ask('MULTI', 'HSET new a 1 b 2', `SET new x ${options}`, 'HLEN new')
      expect(await ask('EXEC')).toMatch(/^\*3\|:2\|-WRONGTYPE [^|]+\|:2$/)
    },
  )

  test('an expired hash is a missing key, and a string still matches', async () => {
    const { node, ask } = await connect()
    await ask('PEXPIRE h 5', 'SET s 2')
    node.service.nowMs = 5
    expect(await ask('SET h x IFEQ 2 KEEPTTL', 'SET h x IFEQ 2', 'SET s 3 IFEQ 2')).toBe('$-1|$-1|+OK')
  })
})

describe.each([
  ['hash', '2', hset(['a', 'b'])],
  ['stream', '5-1', appendTo(key, { a: '1' }, { ms: 5, seq: 1 })],
])('over HTTP, a %s', (type, summary, create) => {
  const types = { ...valueTypes, stream }

  function connect() {
    const client = new HttpClient(new HeldService(types))
    for (const update of [ALLOW, create]) client.service.update(update, () => {})
    const transact = (body: object, more = {}) => {
      const headers = { 'content-type': 'application/json', ...more }
      return summarizeResponse(client.ask('POST /transactions', { headers, body: JSON.stringify(body) }))
    }
    return { client, transact }
  }

  test.each([{}, { 'if-none-match': '*' }, { 'if-match': '"99"' }])('fails a GET with the headers %j', (headers) => {
    expect(summarizeResponse(connect().client.ask('GET /keys/h', { headers }))).toMatchObject([
      422,
      { type: '/problems/wrong-type', detail: `the key "h" holds a ${type}, not a string`, applied: 'no' },
    ])
  })

  test('fails a get step, and the other steps run', () => {
    const steps = [
      { kind: 'get', key: 'h' },
      { kind: 'increment', key: 'n' },
    ]
    const answers = [{ refused: 'wrong type' }, { number: '1' }]
    expect(connect().transact({ steps })).toEqual([200, { held: true, revision: 3, answers }])
  })

  test.each([{}, { headroom: 'true' }])('fails a value guard with the headers %j, and no step runs', (headers) => {
    const { client, transact } = connect()
    const guards = [
      { key: 'h', exists: true },
      { key: 'h', value: summary },
    ]
    const steps = [{ kind: 'delete', key: 'h' }]
    expect(transact({ guards, steps, otherwise: steps }, headers)).toMatchObject([
      422,
      { detail: expect.stringMatching(/^guards\[1\] /), applied: 'no' },
    ])
    expect(summarizeResponse(client.ask('GET /keys'))).toMatchObject([200, { keys: [{ key: 'h', type }] }])
  })

  test('in a step of `otherwise` is not reported as a refused guard', () => {
    const body = { guards: [{ key: 'n', value: '1' }], steps: [], otherwise: [{ kind: 'increment', key: 'h' }] }
    expect(connect().transact(body)).toMatchObject([200, { held: false, answers: [{ refused: 'wrong type' }] }])
  })

  test('is not revealed by a value guard if another guard fails', () => {
    const guards = [
      { key: 'h', value: summary },
      { key: 'n', exists: true },
    ]
    expect(connect().transact({ guards, steps: [] })).toMatchObject([200, { held: false, answers: [] }])
  })
})

test("a session's saved read of a hash is still refused after a snapshot", async () => {
  const store = new Store(valueTypes)
  for (const update of [ALLOW, hset(['a', 'b'])]) store.apply(0, update)
  const session = Number(Object(store.apply(0, { kind: 'openSession' })).number)
  const write = { kind: 'transaction', guards: [], steps: [{ kind: 'entry', key }], otherwise: [] } as const
  const read: Update = { kind: 'inSession', session, serial: 1, firstOpen: 1, write }
  store.apply(0, read)
  const loaded = new Store(valueTypes)
  await restore(loaded, Readable.from(snapshotChunks(store, store.commandVersion)))
  expect(loaded.apply(0, read)).toMatchObject({ answers: [WRONG_TYPE] })
})

test('entries of the previous command version replay as they first ran', () => {
  const guards = [{ key, condition: { kind: 'equal', value: two } }] as const
  const guarded: Update = { kind: 'transaction', guards, steps: [{ kind: 'set', key, value: two }], otherwise: [] }
  for (const compare of [SET_IF_TWO, guarded]) {
    const store = new Store(valueTypes)
    const log: readonly Update[] = [{ kind: 'allow', version: 11 }, hset(['a', 'b']), compare]
    for (const update of log) store.apply(0, update)
    expect(store.query({ kind: 'get', key })).toEqual({ kind: 'value', value: two })
  }
})

test('a mixed cluster compares as its older node does, and the first comparison after the upgrade is refused', async () => {
  const current = { types: valueTypes }
  const cluster = await ConfiguredCluster.start([current, current, { ...current, version: 11 }])
  await cluster.update(hset(['a', 'b']))
  expect(await cluster.update(SET_IF_TWO)).toEqual({ kind: 'done' })
  for (const id of NODES) expect(await cluster.read({ kind: 'get', key }, id)).toEqual({ kind: 'value', value: two })
  await cluster.update({ kind: 'delete', keys: [key] })
  await cluster.update(hset(['a', 'b']))
  await cluster.restart('c', current)
  expect(await cluster.update(SET_IF_TWO)).toEqual(WRONG_TYPE)
})
