/** What HTTP and Redis clients see of a simulated cluster with two shards. The tag {b} is in shard 0, and {a} in 1. */
import { expect, test } from 'vitest'
import type { HttpResponse } from '#key-value-service/http/message'
import { VirtualClock } from '#message-passing/virtual-clock'
import { clusterCommands } from '#streams-and-shards/sharding/cluster-commands'
import { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { parseSharding } from '#streams-and-shards/sharding/settings'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { summarizeResponse } from '../../http/http-client.ts'
import { RespClient } from '../../redis/redis-client.ts'
import { ObservedShards } from '../observed-shards.ts'

async function start(copies: number) {
  const cluster = await ObservedShards.start({ copies })
  const nodeOf = (id: string) => cluster.world.node(id) ?? expect.fail(`${id} is down`)
  const http = async (id: string, line: string, text = '', more = {}) => {
    const [method = '', target = ''] = line.split(' ')
    const headers = { host: 'localhost', 'content-type': 'application/json', ...more }
    const accepted = cluster.world.accepts.get(id)?.({ method, target, headers })
    const responses: HttpResponse[] = []
    if (accepted?.kind === 'taken') accepted.finish(fromText(text), (response) => responses.push(response))
    await cluster.pass(50)
    const response = responses[0] ?? expect.fail(`${line} got no response`)
    return { ...response, body: Object(summarizeResponse(response)[1]) }
  }
  const redis = async (id: string, lines: string) => {
    const node = nodeOf(id)
    const commands = clusterCommands(node, new MasterHistory(node, new VirtualClock()))
    const client = new RespClient({}, Object(node), { commands })
    client.send(`${lines.replaceAll('|', '\r\n')}\r\n`)
    await cluster.pass(50)
    return (await client.receive()).trimEnd().replaceAll('\r\n', '|')
  }
  return { cluster, nodeOf, http, redis }
}

test('a cluster can have 1 to 64 shards, with 1, 3, 5 or 7 copies', () => {
  for (const shards of [1, 64]) expect(parseSharding({ shards: `${shards}` }).shards).toBe(shards)
  for (const copies of [1, 3, 5, 7]) expect(parseSharding({ copies: `${copies}` }).copies).toBe(copies)
  for (const values of [{ shards: '0' }, ...[...'04689'].map((copies) => ({ copies }))])
    expect(() => parseSharding(values), JSON.stringify(values)).toThrow('must be')
})

test('an operation on several slots has no effect, and one on a common hash tag succeeds on any node', async () => {
  const { http, redis } = await start(3)
  for (const line of ['MSET a 1 b 1', 'MGET a b', 'DEL a b', 'EXISTS a b', 'RENAME a b'])
    expect(await redis('c', line), line).toMatch(/^-CROSSSLOT /)
  for (const lines of ['WATCH b|MULTI', 'MULTI|SET b 1', 'MULTI|DBSIZE', 'MULTI|KEYS *'])
    expect(await redis('c', `${lines}|SET a 1|EXEC`), lines).toMatch(/\+QUEUED\|-CROSSSLOT /)
  const steps = [...'ab'].map((key) => ({ kind: 'set', key, value: '1' }))
  expect(await http('c', 'POST /transactions', JSON.stringify({ steps }))).toMatchObject({
    status: 400,
    body: { detail: expect.stringContaining('several slots') },
  })
  expect(await redis('c', 'MSET {a}1 x {a}2 x|SET b x')).toBe('+OK|+OK')
  for (const id of 'abc') expect(await redis(id, 'DBSIZE|INFO keyspace'), id).toMatch(/^:3\|.*keys=3,/)
})

test.each([1, 3])('with %i copies, any node serves sessions, conditions and listings over HTTP', async (copies) => {
  const { http } = await start(copies)
  const { session } = (await http('c', 'POST /sessions')).body
  const put = async (key: string, serial: number) => {
    const headers = { 'if-none-match': '*', session: `${session};serial=${serial};first-open=1` }
    return (await http('c', `PUT /keys/${key}`, 'x', headers)).status
  }
  const statuses = [await put('%7Bb%7D', 1), await put('%7Bb%7D', 1), await put('%7Bb%7D', 2), await put('a', 3)]
  expect(statuses).toEqual([204, 204, 412, 204])
  const first = (await http('a', 'GET /keys?limit=1')).body
  expect(first).toMatchObject({ revision: 0, keys: [{ key: 'a' }] })
  expect((await http('c', `GET ${first.next}`)).body).toMatchObject({ revision: 0, keys: [{ key: '{b}' }] })
  const { revision } = (await http('c', 'GET /keys/%7Bb%7D')).headers
  expect(Number(revision)).toBeGreaterThan(0)
  const tagged = await http('c', 'GET /keys?prefix=%7Bb%7D')
  expect(tagged.body).toMatchObject({ revision: Number(revision), keys: [{ key: '{b}' }] })
  expect((await http('c', 'GET /keys?colour=red')).status).toBe(400)
  // This cluster serves the peers' route, which closes the session in the node's own shards.
  const close = async (id: unknown) => (await http('b', `DELETE /sessions/${id}`)).status
  expect([await close('x'), await close(session), await put('a', 4)]).toEqual([404, 200, 410])
})

test('a removed node’s shard moves with its keys, and redirects and GET /shards follow it', async () => {
  const { cluster, nodeOf, http, redis } = await start(1)
  const get = { kind: 'get', key: fromText('a') } as const
  expect(await redis('c', 'GET seat:1|GET a|DBSIZE')).toBe('-MOVED 5749 a:6379|-MOVED 15495 b:6379|:0')
  expect(await redis('b', 'SET a 1')).toBe('+OK')
  expect(await redis('c', 'FLUSHALL|KEYS *|SCAN 0'), 'c has no shard').toBe('+OK|*0|*2|$1|0|*0')
  expect([...'bc'].map((id) => nodeOf(id).logOf(get))).toMatchObject([{ shard: 1, leader: 'b' }, undefined])
  nodeOf(nodeOf('a').own.status.leader ?? '').changeMembers({ kind: 'remove', id: 'b' }, () => {})
  for (let second = 0; second < 5; second++) await cluster.pass(1_000)
  expect(nodeOf('a').members).toEqual(['a', 'c'])
  expect([await redis('a', 'GET a'), await redis('c', 'GET a')]).toEqual(['-MOVED 15495 c:6379', '$1|1'])
  expect((await http('a', 'GET /shards?without=c')).body).toMatchObject({
    shards: [
      { shard: 0, slots: [0, 8_191], nodes: ['a'], leader: 'a', keys: 0 },
      { shard: 1, slots: [8_192, 16_383], nodes: ['c'], leader: 'c', keys: 1 },
    ],
    fullWithout: [],
  })
})

test('POST /restore reaches the shards of other nodes', async () => {
  const { http } = await start(1)
  expect(await http('c', 'POST /restore', '{"above":4000000000000000}')).toMatchObject({ status: 200 })
  for (const key of 'ab')
    expect(Number((await http('c', `PUT /keys/${key}`, 'x')).headers.revision)).toBeGreaterThan(4e15)
})
