/** Changes to the users of a cluster with two nodes and three shards. */

import { beforeEach, expect, test } from 'vitest'
import { auditRoutes } from '#key-value-service/http/audit'
import type { RouteContext } from '#key-value-service/http/route'
import type { Query, Update } from '#key-value-service/operation'
import { listingCommands } from '#key-value-service/redis/key-commands'
import type { OutcomeCallback } from '#key-value-service/service'
import { digestOf } from '#production/auth/token.node'
import { UserCache } from '#production/auth/user-cache'
import { USER_ACTIONS } from '#production/auth/user-routes'
import { type PendingOperation, UserSession } from '#production/auth/user-session'
import { UserStore } from '#production/auth/user-store'
import { UsersKeys } from '#production/auth/users-keys'
import { clusterCommands } from '#streams-and-shards/sharding/cluster-commands'
import { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { initialPlacement } from '#streams-and-shards/sharding/shard-map'
import { HeldService, PromptService, RespClient } from '../redis/redis-client.ts'
import { OPERATOR_TOKEN, ProtectedService, settled } from './protected-service.ts'

const USERS = new UsersKeys(3)
/** One key in each shard. */
const KEYS = ['b', 'c', 'a']
const NO_MAJORITY = { kind: 'not done', reason: 'no majority' } as const
const bytes = (text: string) => new TextEncoder().encode(text)

class FaultyStore extends PromptService {
  /** The users key of a shard that accepts no writes. */
  stuck: Uint8Array | undefined
  isCutOff = false
  /** Selects queries that fail. */
  isLost: (query: Query) => boolean = () => false
  /** While this is set, it collects the reads of the key `a` before they run. */
  delayed: (() => void)[] | undefined

  override update(update: Update, settle: OutcomeCallback): void {
    if (this.stuck && update.kind === 'transaction' && `${update.guards[0]?.key}` === `${this.stuck}`)
      settle(NO_MAJORITY)
    else super.update(update, settle)
  }

  override query(query: Query, settle: OutcomeCallback): void {
    if (this.isCutOff || this.isLost(query)) queueMicrotask(() => settle(NO_MAJORITY))
    else if (this.delayed && 'key' in query && query.key.length === 1)
      this.delayed.push(() => super.query(query, settle))
    else super.query(query, settle)
  }
}

let store: FaultyStore
let one: ProtectedService
let other: ProtectedService
let token: string

const statusOf = async (node: ProtectedService, ...request: Parameters<ProtectedService['ask']>) =>
  (await node.ask(...request))[0]
const inAllShards = (method: string) => Promise.all(KEYS.map((key) => statusOf(other, `${method} /keys/${key}`, token)))

beforeEach(async () => {
  store = new FaultyStore()
  one = new ProtectedService(store, 3)
  other = new ProtectedService(store, 3)
  token = await one.add('ada')
  expect(KEYS.map((key) => USERS.shardOf({ kind: 'get', key: bytes(key) }))).toEqual([0, 1, 2])
  expect(await inAllShards('GET'), 'the other node has cached the users').toEqual([404, 404, 404])
})

test.each([
  ['DELETE', 'GET', 401],
  ['DELETE', 'PUT', 401],
  ['POST', 'GET', 403],
  ['POST', 'PUT', 403],
])('after %s /users/ada, another node rejects her %s in every shard', async (change, method, status) => {
  await one.ask(`${change} /users/ada`, OPERATOR_TOKEN, { grants: [] })
  expect(await inAllShards(method)).toEqual([status, status, status])
})

test('a removal that one shard has not confirmed is uncertain, and a second run completes it', async () => {
  store.stuck = USERS.all.findLast((_, shard) => shard !== USERS.first)
  expect(await statusOf(one, 'DELETE /users/ada')).toBe(504)
  store.stuck = undefined
  expect(await statusOf(one, 'DELETE /users/ada')).toBe(404)
  expect(await inAllShards('GET')).toEqual([401, 401, 401])
})

test('a connection of a removed user stays rejected when the name is added again', async () => {
  const send = other.connect()
  expect(await send(`AUTH ada ${token}`)).toBe('+OK')
  await one.ask('DELETE /users/ada')
  await one.add('ada')
  expect(await send('GET a')).toMatch(/^-NOAUTH/)
})

test('a read that is in flight during a removal returns nothing', async () => {
  store.delayed = []
  const reading = statusOf(other, 'GET /keys/a', token)
  await settled()
  await one.ask('DELETE /users/ada')
  expect(store.delayed).toHaveLength(1)
  store.delayed[0]?.()
  expect(await reading).toBe(401)
})

test('a node that is cut off shows a removed user its status but no keys, until it is back', async () => {
  await one.ask('DELETE /users/ada')
  store.isCutOff = true
  expect([await statusOf(other, 'GET /cluster', token), await inAllShards('GET')]).toEqual([200, [503, 503, 503]])
  store.isCutOff = false
  expect(await statusOf(other, 'GET /cluster', token)).toBe(401)
})

test.each(['AUTH', 'AUTH ada', 'HELLO 3 AUTH ada'])('another node rejects %s of a removed user', async (command) => {
  await one.ask('DELETE /users/ada')
  expect(await other.connect()(`${command} ${token}`, 'INFO')).toMatch(/^-WRONGPASS [^|]*\|-NOAUTH/)
})

test('if the cluster does not respond, the operator logs in at once, and a known user after 300 ms', async () => {
  store.query = () => {}
  expect(await other.connect()(`AUTH ${OPERATOR_TOKEN}`)).toBe('+OK')
  const send = other.connect()
  expect(await send(`AUTH ${token}`, 'PING')).toBe('')
  await other.clock.advance(300)
  expect(await send()).toBe('+OK|+PONG')
})

test('users that two nodes add at the same time both exist', async () => {
  await Promise.all([one.add('ben'), other.add('eve')])
  expect((await one.ask('GET /users'))[1]).toMatchObject({ users: { length: 3 } })
})

test('adding a user with token-sha256 is safe to retry, and returns no token', async () => {
  const add = (name: string, digest: string) =>
    one.send(
      `PUT /users/${name}`,
      { authorization: `Bearer ${OPERATOR_TOKEN}`, 'token-sha256': digest },
      { grants: [] },
    )
  for (const _ of ['first', 'retry'])
    expect(await add('ben', digestOf('own'))).toMatchObject({ status: 201, body: expect.not.stringContaining('token') })
  const rejected = [await add('ben', digestOf('new')), await add('eve', digestOf('own')), await add('eve', 'abc')]
  expect(rejected.map(({ status }) => status)).toEqual([412, 412, 400])
  expect(await statusOf(other, 'GET /cluster', 'own')).toBe(200)
})

test('a user has at most 100 permissions and no reserved name, and a cluster has at most 1,000 users', async () => {
  const add = (name: string, count = 0) =>
    statusOf(one, `PUT /users/${name}`, OPERATOR_TOKEN, { grants: Array(count).fill({ right: 'read', prefix: 'a' }) })
  expect([await add('ben', 101), await add('ben', 100), await add('default'), await add('node')]).toEqual([
    400, 201, 400, 400,
  ])
  store = new FaultyStore()
  one = new ProtectedService(store)
  const all = new Map(Array.from({ length: 999 }, (_, n) => [`${n}`, { name: `${n}`, digest: '', grants: [] }]))
  await new UserStore(new UserCache(new UsersKeys(1), store, store), store).change(() => ({
    users: { version: 1, all },
    result: true,
  }))
  expect([await add('last'), await add('eve')]).toEqual([201, 412])
})

test('each change to a user has an audit entry with its permissions', async () => {
  const entries: unknown[] = []
  const methods = auditRoutes(one.access.routes, USER_ACTIONS, (_, fields) => entries.push(fields))['/users/{name}']
  const request = '{"grants":[]}'
  const call = { key: bytes('ben'), body: bytes(request), headers: {} } as RouteContext // the routes use nothing else
  for (const method of ['PUT', 'PUT', 'POST', 'DELETE', 'DELETE'] as const)
    await new Promise((resolve) => methods?.[method]?.(call, resolve))
  const common = { level: 'info', target: 'ben', outcome: 'done', request }
  expect(entries).toEqual(['add', 'change', 'remove'].map((action) => ({ audit: `user.${action}`, ...common })))
})

test('operations that are authorized again keep their order, ahead of a later one', async () => {
  const known = new UserCache(USERS, store, store)
  const session = new UserSession('ada', '', known)
  const begun: { name: string; end: Parameters<PendingOperation['begin']>[1] }[] = []
  const submit = (name: string) =>
    session.submit({ shard: 0, begin: (_, end) => begun.push({ name, end }), settle: () => {} })
  submit('first')
  submit('second')
  await settled()
  await new Promise((resolve) => known.load(0, resolve)) // as another client would
  submit('third')
  for (const { end } of begun.splice(0).reverse()) {
    end('users changed')
    await settled()
  }
  expect(begun.map(({ name }) => name)).toEqual(['first', 'second', 'third'])
})

test('a load of the users does not share the result of a load that began before it', () => {
  const held = new HeldService()
  const known = new UserCache(USERS, held, held)
  const ended: string[] = []
  for (const name of ['first', 'second', 'third']) known.load(0, () => ended.push(name))
  held.settleAll()
  expect(ended).toEqual(['first'])
  held.settleAll()
  expect(ended).toEqual(['first', 'second', 'third'])
})

test('a session serves only its owner on a node that did not open it, in every shard', async () => {
  const eve = await one.add('eve')
  const [, body] = await one.ask('POST /sessions', token, {})
  const { session } = body as { readonly session: number } // the route's shape
  const put = async (key: string, as: string, serial: number) => {
    const headers = { authorization: `Bearer ${as}`, session: `${session};serial=${serial};first-open=1` }
    return (await other.send(`PUT /keys/${key}`, headers)).status
  }
  for (const key of KEYS) await statusOf(other, `GET /keys/${key}`, eve) // caches the current users
  for (const key of [...KEYS, ...KEYS]) expect(await put(key, eve, 1)).toBe(410)
  expect(await statusOf(other, `DELETE /sessions/${session}`, eve)).toBe(410)
  expect([await put('a', token, 1), await put('a', eve, 2)]).toEqual([204, 410])
})

test('the old token of a user who was added again does not show the status', async () => {
  await one.ask('DELETE /users/ada')
  await one.add('ada')
  expect(await statusOf(other, 'GET /cluster', token)).toBe(401)
})

test('a new permission applies at once on a node that has cached its absence', async () => {
  const change = (grants: readonly object[]) => one.ask('POST /users/ada', OPERATOR_TOKEN, { grants })
  await change([])
  expect(await inAllShards('GET')).toEqual([403, 403, 403])
  await change([{ right: 'read', prefix: '' }])
  expect([await inAllShards('GET'), await inAllShards('PUT')]).toEqual([
    [404, 404, 404],
    [403, 403, 403],
  ])
})

test('the rate limit for wrong tokens covers all connections of an address', async () => {
  const replies = []
  for (let port = 1; port <= 11; port++) {
    const client = Object.assign(other.open(), { remote: `10.0.0.9:${port}` })
    client.send('AUTH wrong\r\n')
    await settled()
    replies.push((await client.receive()).split(' ')[0])
  }
  expect(replies.slice(9)).toEqual(['-WRONGPASS', '-NOTDONE'])
})

test('a listing of certain shards runs with the permissions of its user', async () => {
  const eve = await one.add('eve', 'own')
  const scope = { shardsForKeys: () => [0], shardsForScan: () => [0], hasReplica: () => true }
  const commands = { handlers: listingCommands(scope), facts: {} }
  const client = new RespClient({}, one.forClients, { access: one.access, commands })
  client.send(`AUTH ${eve}\r\nSCAN 0 MATCH own*\r\nKEYS own*\r\nSCAN 0\r\nKEYS *\r\nFLUSHALL\r\n`)
  await settled()
  expect((await client.receive()).match(/^[-+]\w+|^\*0/gm)).toEqual([
    '+OK',
    '*0',
    '*0',
    '-NOPERM',
    '-NOPERM',
    '-NOPERM',
  ])
})

test('a token that cannot be checked gets 503 instead of being called wrong', async () => {
  const eve = await one.add('eve')
  store.isCutOff = true
  expect(await statusOf(other, 'GET /keys/a', eve)).toBe(503)
})

test.each([
  ['revisions', ['GET a']],
  ['revisions', ['WATCH b', 'MULTI', 'SET b 1']],
  ['entry', ['GET a']],
  ['entry', ['SET a 1']],
])('if the %s of the changed users cannot be read, %j fails, and the connection recovers', async (kind, lines) => {
  const send = other.connect()
  const isTransaction = lines.length > 1
  await send(`AUTH ${token}`, ...(isTransaction ? lines : []))
  await one.add('eve')
  store.isLost = (query) => query.kind === kind
  expect(await send(...(isTransaction ? ['EXEC'] : lines))).toBe('-NOTDONE no majority')
  store.isLost = () => false
  expect(await send('EXISTS a', 'EXISTS b')).toBe(':0|:0')
})

test('a removal is uncertain if a shard cannot be read, and not done if the first shard rejects it', async () => {
  store.stuck = USERS.all[USERS.first]
  expect([await statusOf(one, 'DELETE /users/ada'), await inAllShards('GET')]).toEqual([503, [404, 404, 404]])
  store.stuck = undefined
  const lost = USERS.all.findLast((_, shard) => shard !== USERS.first)
  store.isLost = (query) => 'key' in query && `${query.key}` === `${lost}`
  expect(await statusOf(one, 'DELETE /users/ada')).toBe(504)
})

test('a shard that has missed a new permission catches up before it denies a request', async () => {
  await one.ask('POST /users/ada', OPERATOR_TOKEN, { grants: [] })
  store.stuck = USERS.all.findLast((_, shard) => shard !== USERS.first)
  expect(await statusOf(one, 'POST /users/ada', OPERATOR_TOKEN, { grants: [{ right: 'read', prefix: '' }] })).toBe(504)
  store.stuck = undefined
  expect(await inAllShards('GET')).toEqual([404, 404, 404])
})

test('a node whose reads get no answer shows its status after 300 ms', async () => {
  store.query = () => {}
  const statuses: number[] = []
  void statusOf(other, 'GET /cluster', token).then((status) => statuses.push(status))
  await other.clock.advance(300)
  await settled()
  expect(statuses).toEqual([200])
})

test('a command in a session whose owner cannot be checked gets 503, and does not run', async () => {
  await one.ask('POST /sessions', token, {})
  const update = store.update.bind(store)
  store.update = (each, settle) =>
    each.kind === 'inSession' && each.serial > 1 ? settle(NO_MAJORITY) : update(each, settle)
  const { status } = await other.send('PUT /keys/a', {
    authorization: `Bearer ${token}`,
    session: '1;serial=1;first-open=1',
  })
  expect([status, await statusOf(one, 'GET /keys/a')]).toEqual([503, 404])
})

test('an operation fails as not done if the users change during each of its attempts', async () => {
  const session = new UserSession('ada', '', new UserCache(USERS, store, store))
  let attempts = 0
  const begin: PendingOperation['begin'] = (_, end) =>
    queueMicrotask(() => end(++attempts > 100 ? { kind: 'done' } : 'users changed'))
  expect(await new Promise((settle) => session.submit({ shard: 0, begin, settle }))).toMatchObject({ kind: 'not done' })
})

test('a list of users that this release cannot read is never overwritten', async () => {
  await one.ask('PUT /keys/quorum:users:%7B0%7D', OPERATOR_TOKEN, { newer: true })
  expect(await statusOf(one, 'PUT /users/eve', OPERATOR_TOKEN, { grants: [] })).toBe(400)
  expect(await one.ask('GET /keys/quorum:users:%7B0%7D')).toEqual([200, '{"newer":true}'])
})

test('INFO shows the size of the data to the operator, and to no user', async () => {
  const storage = [{ usedBytes: 7, quotaBytes: 9 }]
  Object.defineProperty(one.forClients, 'status', { value: { ...store.status, storage } })
  expect(await one.connect()(`AUTH ${OPERATOR_TOKEN}`, 'INFO memory')).toContain('used_memory_dataset:7')
  expect(await one.connect()(`AUTH ${token}`, 'INFO memory')).toMatch(/^(?!.*dataset).*maxmemory:9/)
})

test.each([
  ['INFO', [], 'INFO'],
  ['a queued INFO', ['MULTI', 'INFO'], 'EXEC'],
])('a removed user gets no reply to %s on an open connection to another node', async (_, before, last) => {
  const [ada, ben] = [other.connect(), other.connect()]
  await ada(`AUTH ${token}`, ...before)
  await ben(`AUTH ${await one.add('ben')}`, ...before)
  await one.ask('DELETE /users/ada')
  expect(await ada(last)).toBe('-NOAUTH Authentication required.')
  expect(await ben(last, 'PING')).toMatch(/# Server.*\+PONG$/)
})

test.each(['SLOTS', 'SHARDS', 'NODES', 'INFO', 'MYID'])(
  'a removed user gets no reply to CLUSTER %s on an open connection to another node',
  async (subcommand) => {
    const { shards: places } = initialPlacement(3, ['a'], 1)
    const view = { id: 'a', members: ['a'], places, isUp: () => true, addressOf: () => undefined }
    const history = new MasterHistory({ count: 3, find: () => undefined, isResponsibleFor: () => true }, other.clock)
    const options = { access: other.access, clock: other.clock, commands: clusterCommands(view, history) }
    const ada = new RespClient({}, other.forClients, options)
    const ask = async (line: string) => {
      ada.send(`${line}\r\n`)
      await settled()
      return ada.receive()
    }
    await ask(`AUTH ${token}`)
    expect(await ask(`CLUSTER ${subcommand}`)).toMatch(/^[$*]\d/)
    await one.ask('DELETE /users/ada')
    expect(await ask(`CLUSTER ${subcommand}`)).toBe('-NOAUTH Authentication required.\r\n')
  },
)

test('a node that is cut off still returns INFO to a user that it knows', async () => {
  const ada = other.connect()
  await ada(`AUTH ${token}`)
  store.query = () => {}
  expect(await ada('INFO', 'PING')).toBe('')
  await other.clock.advance(300)
  expect(await ada()).toMatch(/# Server.*\+PONG$/)
})
