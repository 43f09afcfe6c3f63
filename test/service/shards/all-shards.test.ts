/** Requests that cover all shards: how they are divided among the masters, and how the results are merged. */

import { expect, test } from 'vitest'
import type { HttpResponse } from '#key-value-service/http/message'
import { json, type PeerRequest } from '#key-value-service/http/message'
import type { PeerClient } from '#key-value-service/http/peer-client'
import { problem } from '#key-value-service/http/problem'
import type { RouteContext } from '#key-value-service/http/route'
import type { Outcome, Service } from '#key-value-service/service'
import type { ShardedBackups } from '#streams-and-shards/sharding/backup'
import { forwardingRoutes, withForwarding } from '#streams-and-shards/sharding/forwarding.node'
import { sessionPeerRoutes, shardedRoutes } from '#streams-and-shards/sharding/http-routes'
import { mergeOutcomes } from '#streams-and-shards/sharding/merge-results'
import { PromptService } from '../redis/redis-client.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const page = (keys: string, next?: string) =>
  ({ kind: 'keys', keys: [...keys].map(bytes), next: next === undefined ? undefined : bytes(next) }) as const
const count = (number: number) => ({ kind: 'number', number }) as const

test.each([
  [[page('ae', 'g'), page('b', 'c')], page('ab', 'c')],
  [[page('b', 'c'), page('ae', 'g')], page('ab', 'c')],
  [[page('', 'a'), page('b')], page('', 'a')],
  [[page('ad'), page('bc')], page('abcd')],
  [[page('ade'), page('bc')], page('abcd', 'e')],
])('a merged page skips no key of a shard whose own page is short (%#)', (pages, merged) => {
  expect(mergeOutcomes({ kind: 'keys', prefix: bytes(''), from: undefined, limit: 4 }, pages)).toEqual(merged)
})

test('counts are added up, and the failure of one shard fails the whole request', () => {
  expect(mergeOutcomes({ kind: 'size' }, [count(2), count(3)])).toEqual(count(5))
  expect(mergeOutcomes(undefined, [count(2), count(7), count(3)]), 'an update').toEqual(count(7))
  for (const kind of ['not done', 'perhaps done', 'refused']) {
    // Merging looks only at the kind.
    const failure = { kind, reason: 'no majority' } as Outcome
    for (const query of [{ kind: 'size' } as const, undefined])
      expect(mergeOutcomes(query, [count(2), failure])).toBe(failure)
  }
})

/** Sends a request to node z, which has no shard. The nodes a and b have one each. */
async function ask(line: string, respond: (request: string) => HttpResponse, down = '') {
  const [method = '', target = ''] = line.split(' ')
  const [path = '', query = ''] = target.split('?')
  const view = {
    id: 'z',
    members: [...'abz'],
    places: [...'ab'].map((node) => ({ wanted: [node], replicas: [`${node}.1`], leaving: [] })),
    isUp: (node: string) => node !== down,
    addressOf: () => ({ host: '', port: 0 }),
  }
  const sent: string[] = []
  const request = async (node: string, asked: RouteContext) => {
    sent.push(`${node} ${asked.method} ${asked.target}`)
    return respond(sent.at(-1) ?? '')
  }
  const call = { method, target, query, headers: {}, body: bytes(''), service: { others: { request } } }
  const store = new PromptService()
  // No test here takes a backup, and each names a method that its route has.
  const handler = shardedRoutes(view, () => store, {} as ShardedBackups)[path]?.[method as 'GET']
  const { status, body } = await new Promise<HttpResponse>((resolve) =>
    // The routes use no other part of a request.
    handler?.(call as unknown as RouteContext, resolve),
  )
  return { status, body: JSON.parse(String(body)), sent }
}

const keysOf = (keys: string) => [...keys].map((key) => ({ key }))

test('GET /keys merges the pages of all masters, and links to the first key that may be missing', async () => {
  const respond = (request: string) =>
    json(request.startsWith('a') ? { keys: keysOf('bf') } : { keys: keysOf('a'), next: '/keys?from=c&limit=3' })
  const { body } = await ask('GET /keys?limit=3', respond)
  expect(body).toEqual({ revision: 0, keys: keysOf('ab'), next: '/keys?prefix=&from=c&limit=3' })
})

test('GET /keys sorts keys that are not UTF-8 by their bytes, and keeps the prefix in its link', async () => {
  const respond = (request: string) => json({ keys: [request.startsWith('a') ? { keyBase64: 'a/8=' } : { key: 'kz' }] })
  const { body } = await ask('GET /keys?prefix=k&limit=1', respond)
  expect(body).toMatchObject({ keys: [{ key: 'kz' }], next: '/keys?prefix=k&from=k%FF&limit=1' })
})

test('GET /keys fails instead of leaving out a shard that does not respond', async () => {
  const empty = json({ keys: [] })
  expect(await ask('GET /keys', () => empty, 'b')).toMatchObject({ status: 503 })
  expect(await ask('GET /keys', (request) => (request.startsWith('a') ? empty : json({}, 503)))).toMatchObject({
    status: 503,
  })
})

test.each([
  ['is empty', json({ keys: [] }), 200, 2],
  ['has a key', json({ keys: keysOf('a') }), 412, 0],
  ['does not respond', json({}, 503), 503, 0],
])('POST /restore changes all shards or none, if the second shard %s', async (_, listed, status, resets) => {
  const respond = (request: string) =>
    request.startsWith('b GET') ? listed : json({ keys: [], revision: request.startsWith('a') ? 5 : 9 })
  const response = await ask('POST /restore', respond)
  expect([response.status, response.sent.filter((each) => each.includes('POST')).length]).toEqual([status, resets])
  expect(response.body.revision).toBe(status === 200 ? 9 : undefined)
})

test('a session opens in every shard, and is closed again if one of them fails', async () => {
  const opened = await ask('POST /sessions', () => json({}))
  expect(opened.sent).toEqual([...'ab'].map((node) => `${node} PUT /sessions/${opened.body.session}`))
  const failed = await ask('POST /sessions', (request) => json({}, request.startsWith('b') ? 503 : 200))
  expect([failed.status, failed.sent[2]]).toEqual([503, expect.stringContaining('a DELETE /sessions/')])
})

test('an update of all shards fails if the condition fails in one of them', () => {
  expect(mergeOutcomes(undefined, [count(2), { kind: 'absent' }])).toEqual({ kind: 'absent' })
})

test('closing a session fails if one of its shards does not confirm it', async () => {
  const respond = (request: string) => (request.startsWith('b') ? json({}, 504) : json({ closed: 1 }))
  const view = { id: 'z', members: [...'abz'], isUp: () => true }
  const places = [...'ab'].map((node) => ({ wanted: [node], replicas: [`${node}.1`], leaving: [] }))
  const routes = shardedRoutes({ ...view, places }, () => new PromptService(), {} as ShardedBackups) // no backup is taken
  const call = { key: bytes('1'), headers: {}, service: { others: { request: async (node: string) => respond(node) } } }
  const response = await new Promise(
    (resolve) => routes['/sessions/{id}']?.DELETE?.(call as unknown as RouteContext, resolve), // the route uses nothing else
  )
  expect(response).toMatchObject({ status: 504 })
})

/** Returns a service that reports the same outcome for every operation. */
function answering(outcome: Outcome): Service {
  const settleNow = (_: unknown, settle: (outcome: Outcome) => void) => settle(outcome)
  return Object.assign(new PromptService(), { update: settleNow, query: settleNow })
}

const MOVED = { kind: 'not done', reason: 'b has it', elsewhere: 'b' } as const

test.each([
  ['GET', '/keys/{key}'],
  ['PUT', '/keys/{key}'],
  ['DELETE', '/keys/{key}'],
  ['POST', '/transactions'],
] as const)(
  '%s %s is forwarded if its key is on another node, and never after an uncertain outcome',
  async (method, path) => {
    const view = { id: 'a', members: [], places: [], isUp: () => true }
    const handler = shardedRoutes(view, () => new PromptService(), {} as ShardedBackups)[path]?.[method] // no backup is taken
    const others = { forward: async (node: string) => json(node) }
    const responseTo = (outcome: Outcome) => {
      const call = { key: bytes('a'), query: '', headers: {}, body: bytes('{"steps":[]}') }
      const service = Object.assign(answering(outcome), { others })
      return new Promise((resolve) => handler?.({ ...call, service } as unknown as RouteContext, resolve)) // the route uses nothing else
    }
    expect(await responseTo(MOVED)).toEqual(json('b'))
    expect(await responseTo({ kind: 'perhaps done', reason: 'no answer' })).toMatchObject({ status: 504 })
  },
)

test('an operation of a worker reaches the node with its shard, and is uncertain if the response is lost', async () => {
  const service = new PromptService()
  let isLost = false
  const request = async (_: string, { target, body }: PeerRequest) => {
    const call = { body, service } as unknown as RouteContext // the route uses nothing else
    const response = await new Promise((resolve) => forwardingRoutes[target]?.POST?.(call, resolve))
    return isLost ? problem('uncertain', 'no answer') : response
  }
  const routed = withForwarding(answering(MOVED), { request } as unknown as PeerClient) // it uses no other method
  const increment = () =>
    new Promise((resolve) => routed.update({ kind: 'increment', key: bytes('a'), by: 1n }, resolve))
  expect(await increment()).toMatchObject({ kind: 'number' })
  expect(await new Promise((resolve) => routed.query({ kind: 'size' }, resolve))).toEqual(count(1))
  isLost = true
  expect(await increment()).toMatchObject({ kind: 'perhaps done' })
})

test('POST /restore fails if a shard rejects the reset after the check', async () => {
  const respond = (request: string) => json({ keys: [] }, request.startsWith('b POST') ? 412 : 200)
  expect(await ask('POST /restore', respond)).toMatchObject({ status: 412 })
})

test.each(['PUT', 'DELETE'] as const)(
  'a peer’s %s of a session fails if a shard does not confirm it',
  async (method) => {
    const call = Object({ key: bytes('1'), service: answering({ kind: 'perhaps done', reason: 'no answer' }) })
    const response = await new Promise((resolve) => sessionPeerRoutes['/sessions/{id}']?.[method]?.(call, resolve))
    expect(response).toMatchObject({ status: 504 })
  },
)

test.each<['POST' | 'DELETE', Outcome, number, number]>([
  ['POST', { kind: 'not done', reason: 'no leader' }, 0, 503],
  ['DELETE', { kind: 'not done', reason: 'no leader' }, 1, 503],
  ['DELETE', count(0), 1, 204],
  ['DELETE', count(1), 0, 204],
  ['DELETE', count(0), 0, 410],
])(
  '%s of a session, with %j from the cluster and %i from its shard, gets %i',
  async (method, outcome, closed, status) => {
    const places = [{ wanted: ['a'], replicas: ['a.1'], leaving: [] }]
    const view = { id: 'z', members: [...'az'], isUp: () => true, places }
    const routes = shardedRoutes(view, () => answering(outcome), {} as ShardedBackups) // no backup is taken
    const call = Object({
      key: bytes('1'),
      headers: {},
      service: { others: { request: async () => json({ closed }) } },
    })
    const handler = routes[method === 'POST' ? '/sessions' : '/sessions/{id}']?.[method]
    expect(await new Promise((resolve) => handler?.(call, resolve))).toMatchObject({ status })
  },
)
