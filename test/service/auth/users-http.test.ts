/** Tests users and permissions over HTTP. */

import { beforeEach, describe, expect, test } from 'vitest'
import { ROUTES } from '#key-value-service/http/api'
import { authenticate } from '#key-value-service/http/auth-middleware'
import type { Query, Update } from '#key-value-service/operation'
import type { OutcomeCallback } from '#key-value-service/service'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { requiredRoleFor } from '#production/auth/route-policy'
import { UsersKeys } from '#production/auth/users-keys'
import { PromptService } from '../redis/redis-client.ts'
import { OPERATOR_TOKEN, ProtectedService } from './protected-service.ts'

let service: ProtectedService
let ada: string

beforeEach(async () => {
  service = new ProtectedService()
  ada = await service.add('ada', 'order:')
})

const basic = (text: string) => ({ authorization: `Basic ${Buffer.from(text).toString('base64')}` })
const statusOf = async (line: string, token?: string, body?: object) => (await service.ask(line, token, body))[0]

describe('a client', () => {
  test.each([
    [{}, 401],
    [{ authorization: 'Bearer wrong' }, 401],
    [{ authorization: 'Bearer' }, 401],
    [{ authorization: 'Digest username="ada"' }, 401],
    [{ authorization: 'Basic %%%' }, 401],
    [basic('ada'), 401],
    [basic('ada:wrong'), 401],
  ])('is not authenticated by %j', async (headers, status) => {
    const response = await service.send('GET /keys/order:1', headers)
    expect(response.status).toBe(status)
    expect(response.headers['www-authenticate'], 'this header makes a browser prompt for a login').toMatch(/^Basic /)
  })

  test('is authenticated by Bearer and by Basic', async () => {
    for (const headers of [{ authorization: `Bearer ${ada}` }, basic(`ada:${ada}`), basic(`:${ada}`)])
      expect((await service.send('GET /keys/order:1', headers)).status).toBe(404)
    expect((await service.send('GET /keys/order:1', basic(`eve:${ada}`))).status).toBe(401)
  })
})

test('each route returns the right status to anonymous clients, users and the operator', async () => {
  const lines: readonly (readonly [line: string, nobody: number, user: number, operator: number])[] = [
    ['GET /health', 200, 200, 200],
    ['GET /ready', 200, 200, 200],
    ['GET /openapi.json', 200, 200, 200],
    ['GET /problems/no-permission', 200, 200, 200],
    ['GET /cluster', 401, 200, 200],
    ['HEAD /cluster', 401, 200, 200],
    ['GET /keys/order:1', 401, 404, 404],
    ['GET /keys/salary', 401, 403, 404],
    ['GET /keys?prefix=order:', 401, 200, 200],
    ['GET /keys', 401, 403, 200],
    ['DELETE /keys/salary', 401, 403, 404],
    ['GET /users', 401, 403, 200],
    ['DELETE /users/eve', 401, 403, 404],
    ['GET /backup', 401, 403, 200],
    ['GET /nonsense', 404, 404, 404],
  ]
  for (const [line, ...expected] of lines) {
    const found = [
      await service.send(line, {}),
      await service.send(line, basic(`:${ada}`)),
      await service.send(line, basic(`:${OPERATOR_TOKEN}`)),
    ]
    expect(
      found.map(({ status }) => status),
      line,
    ).toEqual(expected)
  }
})

test('a transaction needs permission for each of its keys, including those in guards', async () => {
  const set = { kind: 'set', key: 'order:1', value: '5' }
  expect(await statusOf('POST /transactions', ada, { steps: [set] })).toBe(200)
  expect(await statusOf('POST /transactions', ada, { guards: [{ key: 'salary', exists: false }], steps: [set] })).toBe(
    403,
  )
  expect(await statusOf('POST /transactions', ada, { steps: [set], otherwise: [{ kind: 'get', key: 'salary' }] })).toBe(
    403,
  )
})

describe('sessions', () => {
  const write = (token: string, session: number, value: string) => {
    const headers = { authorization: `Bearer ${token}`, session: `${session};serial=1;first-open=1` }
    return service.send('POST /transactions', headers, { steps: [{ kind: 'append', key: `${value}:1`, value }] })
  }
  const open = async (token: string) => {
    const [, body] = await service.ask('POST /sessions', token, {})
    return (body as { readonly session: number }).session // the route's shape
  }

  test('a user’s command takes effect once, however often it is sent', async () => {
    const session = await open(ada)
    const first = await write(ada, session, 'order')
    expect((await write(ada, session, 'order')).body).toEqual(first.body)
    expect((await service.ask('GET /keys/order:1', ada))[1]).toBe('order')
  })

  test('a session serves only the user who opened it', async () => {
    const eve = await service.add('eve', 'eve')
    const session = await open(ada)
    await write(ada, session, 'order')
    expect((await write(eve, session, 'eve')).status).toBe(410)
    expect((await service.ask(`DELETE /sessions/${session}`, eve))[0]).toBe(410)
    expect((await service.ask(`DELETE /sessions/${session}`, ada))[0]).toBe(204)
  })

  test('a command that was authorized against an old user list is not cached as done', async () => {
    const session = await open(ada)
    await statusOf('GET /keys/order:1', ada)
    await service.add('eve', 'eve')
    expect((await write(ada, session, 'order')).status, 'the client must open a new session').toBe(410)
    expect((await write(ada, await open(ada), 'order')).status).toBe(200)
  })

  test('after the users change, a command succeeds in the first new session, in every shard', async () => {
    const store = new PromptService()
    const otherNode = new ProtectedService(store, 4)
    service = new ProtectedService(store, 4)
    const token = await service.add('ada', 'order')
    const names = Array.from({ length: 12 }, (_, at) => `order${at}`)
    const shardOf = (name: string) => new UsersKeys(4).shardOf({ kind: 'get', key: Buffer.from(`${name}:1`) })
    expect(new Set(names.map(shardOf)).size).toBe(4)
    for (const name of names) {
      expect(await statusOf(`GET /keys/${name}:1`, token), 'this read caches the shard’s users').toBe(404)
      const session = await open(token)
      await otherNode.add(`user-${name}`, 'other')
      expect((await write(token, session, name)).status).toBe(410)
      expect((await write(token, await open(token), name)).status, `in shard ${shardOf(name)}`).toBe(200)
    }
  })
})

describe('users', () => {
  test('are listed with their grants, and without their tokens', async () => {
    const grants = ['read', 'write'].map((right) => ({ right, prefix: 'order:' }))
    expect(await service.ask('GET /users')).toEqual([200, { users: [{ name: 'ada', grants }] }])
    const [, stored] = await service.ask('GET /keys/quorum:users:%7B0%7D')
    expect(JSON.stringify(stored)).not.toContain(ada)
  })

  test.each([
    ['PUT /users/ada', { grants: [] }, 412, 'ada already exists'],
    ['PUT /users/operator', { grants: [] }, 400, 'operator is a reserved user name'],
    ['PUT /users/a:b', { grants: [] }, 400, 'a user name must look like ada'],
    ['PUT /users/eve', {}, 400, 'grants'],
    ['PUT /users/eve', { grants: [{ right: 'own', prefix: '' }] }, 400, 'invalid permissions'],
    ['PUT /users/eve', { grants: [{ right: 'read' }] }, 400, 'each grant needs either prefix or prefixBase64'],
    ['PUT /users/eve', { grants: [{ right: 'read', prefx: '' }] }, 400, 'unknown field'],
    ['POST /users/eve', { grants: [] }, 404, 'there is no user'],
  ])('%s with %j is rejected', async (line, body, status, words) => {
    const found = await service.ask(line, OPERATOR_TOKEN, body)
    expect(found[0]).toBe(status)
    expect(JSON.stringify(found[1])).toContain(words)
  })

  test('cannot be changed by a user who may write all keys', async () => {
    const eve = await service.add('eve', '')
    const key = '/keys/quorum:users:%7B0%7D'
    expect(await statusOf(`DELETE ${key}`, eve)).toBe(403)
    expect(await statusOf('POST /transactions', eve, { steps: [{ kind: 'delete', key: 'quorum:users:{0}' }] })).toBe(
      403,
    )
    expect(await statusOf('PUT /keys/quorum:other', eve, {})).toBe(201)
  })
})

/** Applies every update, but reports its outcome as unknown. */
class SilentService extends PromptService {
  override update(update: Update, settle: OutcomeCallback): void {
    super.update(update, () => settle({ kind: 'perhaps done', reason: 'no answer in time' }))
  }
}

test('if the response with a new user’s token is lost, the error explains how to get one', async () => {
  const silent = new ProtectedService(new SilentService())
  const [status, body] = await silent.ask('PUT /users/eve', OPERATOR_TOKEN, { grants: [] })
  expect(status).toBe(504)
  expect(JSON.stringify(body)).toContain('remove eve and add it again')
  const headers = { authorization: `Bearer ${OPERATOR_TOKEN}`, 'token-sha256': 'a'.repeat(64) }
  expect(
    await silent.send('PUT /users/ben', headers, { grants: [] }),
    'a client with its own token can retry',
  ).toMatchObject({ status: 504, body: expect.not.stringContaining('remove') })
})

/** Fails reads of the key `lost`, as if that key's shard were unavailable. */
class PartialService extends PromptService {
  lost = ''

  override query(query: Query, settle: OutcomeCallback): void {
    if (query.kind !== 'entry' || toBinaryString(query.key) !== this.lost) super.query(query, settle)
    else settle({ kind: 'not done', reason: 'no majority' })
  }
}

test('the error never advises removing an existing user, even while a shard is unavailable', async () => {
  const store = new PartialService()
  const partial = new ProtectedService(store, 2)
  await partial.add('ada')
  const { all, first } = new UsersKeys(2)
  store.lost = toBinaryString(all[1 - first] ?? new Uint8Array(0))
  const [status, body] = await partial.ask('PUT /users/ada', OPERATOR_TOKEN, { grants: [] })
  expect(JSON.stringify(body)).toContain('ada already exists')
  expect(status).toBe(412)
})

test('only the documented routes are open to anyone but the operator', () => {
  const routes = Object.entries({ ...ROUTES, ...service.access.routes }).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method} ${path}`),
  )
  const others = ['/metrics', '/shards', '/slow', '/log', '/dashboard', '/dashboard/node'].map((path) => `GET ${path}`)
  const all = [...routes, ...others, 'PUT /sessions/{id}', 'POST /shards/requests', 'POST /shards/orders']
  const withRole = (role: string) =>
    all
      .filter((route) => requiredRoleFor(route) === role)
      .sort()
      .join(', ')
  expect(['nobody', 'member', 'node', 'user'].map(withRole)).toEqual([
    'GET /health, GET /openapi.json, GET /problems/{code}, GET /ready',
    'GET /cluster, GET /cluster/nodes, GET /metrics',
    'PUT /sessions/{id}',
    'DELETE /keys/{key}, DELETE /sessions/{id}, GET /keys, GET /keys/{key}, GET /watch, POST /sessions, POST /transactions, PUT /keys/{key}',
  ])
})

test.each([
  ['PUT /keys/{key}', 'a peer', 'ada', 'ada'],
  ['PUT /keys/{key}', 'a peer', 'wrong', 401],
  ['PUT /keys/{key}', 'a peer', undefined, 'node'],
  ['POST /restore', 'a peer', 'ada', 403],
  ['PUT /sessions/{id}', 'a peer', 'ada', 'ada'],
  ['PUT /sessions/{id}', 'a client', 'ada', 403],
])('%s from %s with the token of %s results in %s', async (route, sender, name, expected) => {
  const headers = name === undefined ? {} : { authorization: `Bearer ${name === 'ada' ? ada : name}` }
  const options = { access: service.access, isPeerListener: sender === 'a peer' }
  const enter = authenticate(options, { method: '', target: '', headers }, route)
  const found = await new Promise((resolve) =>
    typeof enter === 'function'
      ? enter(
          (user) => resolve(user.name),
          ({ status }) => resolve(status),
        )
      : resolve(enter.status),
  )
  expect(found).toBe(expected)
})

test('the eleventh wrong token from an address gets 429, and a valid one is still accepted', async () => {
  const statuses = []
  for (let count = 0; count < 11; count++) statuses.push(await statusOf('GET /cluster', 'wrong'))
  expect([...statuses.slice(9), await statusOf('GET /cluster', ada)]).toEqual([401, 429, 200])
})

test('no kind of write lets a user change the users, in any shard or branch', async () => {
  const eve = await service.add('eve', '')
  const writes = [
    { kind: 'set', value: '' },
    { kind: 'append', value: '' },
    { kind: 'increment' },
    { kind: 'expire', atMs: 1 },
    { kind: 'other', type: 'hash', changeBase64: '' },
  ]
  for (const write of writes) {
    const steps = [{ ...write, key: 'quorum:users:{7}' }]
    for (const body of [{ steps }, { steps: [], otherwise: steps }])
      expect(await statusOf('POST /transactions', eve, body), write.kind).toBe(403)
  }
})

test('a permission for a binary prefix is stored and listed in Base64', async () => {
  const grants = [{ right: 'read', prefixBase64: '/w==' }]
  await service.ask('POST /users/ada', OPERATOR_TOKEN, { grants })
  expect(await service.ask('GET /users')).toEqual([200, { users: [{ name: 'ada', grants }] }])
  expect([await statusOf('GET /keys/%FFa', ada), await statusOf('GET /keys/%FEa', ada)]).toEqual([404, 403])
})

test.each(['GET /users', 'PUT /users/eve', 'POST /users/eve', 'DELETE /users/eve'])(
  '%s gets 503 while the users cannot be read',
  async (line) => {
    const node = new ProtectedService(Object.assign(new PartialService(), { lost: 'quorum:users:{0}' }))
    expect(await node.ask(line, OPERATOR_TOKEN, { grants: [] })).toMatchObject([503, { detail: 'no majority' }])
  },
)
