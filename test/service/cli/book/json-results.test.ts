/** Operator commands from the command line to the JSON result, against nodes with prepared responses. */
import { writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { VirtualUser } from '#operations/load/virtual-user.node'
import { KvProcess } from '../kv-process.ts'

const HOST = '--host=127.0.0.9'
const NOW_MS = Date.UTC(2030, 0, 1)
const DAY_MS = 86_400_000
const STATE = {
  role: 'leader',
  term: 2,
  commitIndex: 9,
  appliedIndex: 8,
  version: '0.1.0',
  release: 'r7',
  dataBytes: 5,
}

let kv: KvProcess
beforeEach(() => {
  kv = new KvProcess()
  vi.spyOn(Date, 'now').mockReturnValue(NOW_MS)
})

/** Node a reports this status and these shards, and that the nodes `down` don't respond. */
function serve(status: object, shards: readonly object[] = [], down = ''): void {
  const seen = { id: 'a', leader: 'a', members: [{ id: 'a' }], ...STATE, ...status }
  const nodes = [{ id: 'a', seen }, ...Array.from(down, (id) => ({ id, seen: null }))]
  kv.respond = (request) => (request.startsWith('GET') ? [200, { ...seen, nodes, shards }] : 204)
}

test('status reports every field of a node and a shard, and marks a moving shard', async () => {
  const shard = { shard: 0, slots: [0, 8191], nodes: ['a'], leader: 'a', keys: 7 }
  serve({ shards: 2, trust: { untilMs: NOW_MS, caUntilMs: NOW_MS + DAY_MS } }, [{ ...shard, wanted: ['d'] }])
  const node = {
    id: 'a',
    url: 'http://127.0.0.1:8380',
    reachable: true,
    certificateExpiresAt: '2030-01-01T00:00:00.000Z',
    notServing: null,
  }
  expect(await kv.json('status')).toEqual([
    0,
    { leader: 'a', nodes: [{ ...node, ...STATE }], shards: [{ ...shard, movingTo: ['d'] }] },
  ])
  serve({ shards: 2 }, [{ ...shard, wanted: ['d'] }, shard])
  await kv.run('status')
  expect(kv.stdout.map((line) => line.trim().replace(/ +/g, ' '))).toEqual([
    'address role term committed applied data release',
    'a http://127.0.0.1:8380 leader 2 9 8 5 B r7',
    'shard slots leader nodes keys',
    '0 0-8191 a a 7 moving to d',
    '0 0-8191 a a 7',
  ])
})

test.each([',', '\n', '\r\n'])('status tries each node in a list with the separator %j', async (separator) => {
  writeFileSync(join(kv.folder, 'token'), 'secret')
  writeFileSync(join(kv.folder, 'nodes'), `b=127.0.0.2:1${separator}a=127.0.0.3:1\n`)
  serve({}, [], 'b')
  const { respond } = kv
  kv.respond = (request) => (request.includes('127.0.0.2') ? 0 : respond(request))
  expect([await kv.run('status', `--as=${kv.folder}`), await kv.run('status', `--as=${kv.folder}`, HOST)]).toEqual([
    0, 0,
  ])
  expect(kv.requests).toEqual(['2:1', '3:1', '9:8380'].map((end) => `GET 127.0.0.${end}/cluster/nodes`))
})

test.each([
  [['status'], ''],
  [['remove-node', 'c'], 'c was not removed: '],
])('%j names each address once if no node responds', async (command, outcome) => {
  writeFileSync(join(kv.folder, 'token'), 'secret')
  writeFileSync(join(kv.folder, 'nodes'), 'a=127.0.0.2:1,c=127.0.0.3:1,e=127.0.0.2:1')
  kv.respond = () => 0
  const error = { code: 'INCOMPLETE', message: `${outcome}no node responds at 127.0.0.2:1, 127.0.0.3:1` }
  expect(await kv.json(...command, `--as=${kv.folder}`)).toMatchObject([1, { error }])
})

test.each([
  [['status'], 0, { error: { code: 'INCOMPLETE' } }],
  [['status'], 401, { error: { code: 'DENIED', status: 401 } }],
  [['health'], 0, { healthy: false, error: { code: 'INCOMPLETE' } }],
  [['remove-node', 'c'], 403, { error: { code: 'DENIED', status: 403 } }],
])('%j exits with 1 after the status %i', async (command, status, result) => {
  kv.respond = () => status
  expect(await kv.json(...command, HOST)).toMatchObject([1, result])
})

test.each([
  [14 * DAY_MS, [], 0],
  [14 * DAY_MS - 1, [], 1],
  [30 * DAY_MS - 1, ['--certificate-days=30'], 1],
  [14 * DAY_MS, ['--storage-percent=79'], 1],
])('with 79 percent used and a certificate for %i ms, health %j exits with %i', async (ms, flags, code) => {
  serve({ trust: { untilMs: NOW_MS + ms }, health: { storage: [{ usedBytes: 79, quotaBytes: 100 }] } })
  expect(await kv.run('health', '--json', ...flags)).toBe(code)
})

test('health asks for the readiness check, and reports each problem with its node or shard', async () => {
  const health = {
    faults: [{ reason: 'no disk' }, { shard: 0, reason: 'stuck' }],
    storage: [{ shard: 0, usedBytes: 1, quotaBytes: 1 }],
  }
  serve({ shards: 2, health, trust: { untilMs: NOW_MS } }, [{ shard: 1, nodes: [], leader: null }], 'b')
  const [, { problems }] = await kv.json('health', HOST)
  expect(kv.requests[0]).toBe('GET 127.0.0.9:8380/cluster/nodes?health=true')
  expect(problems).toMatchObject([
    { code: 'CERTIFICATE_EXPIRING', node: 'a' },
    { code: 'MEMBER_MISSING', node: 'b' },
    { code: 'SHARD_NO_LEADER', shard: 1 },
    { code: 'NOT_SERVING', node: 'a', message: expect.stringContaining('no disk') },
    { code: 'NOT_SERVING', node: 'a', shard: 0, message: expect.stringContaining('stuck') },
    { code: 'STORE_FULL', shard: 0 },
  ])
  await expect(kv.run('health')).rejects.toThrow('6 problems')
  expect(kv.stdout.map((message) => ({ message }))).toEqual(problems.map(({ message }: Error) => ({ message })))
})

test('remove-node --host shows its progress on standard error, and reports its warnings', async () => {
  const fullWithout = [{ shard: 1, usedBytes: 9, quotaBytes: 8 }]
  kv.respond = (request) => {
    if (request.startsWith('GET')) return [200, { fullWithout }]
    return kv.clock.now() <= 1_000 ? [202, { detail: '2 shards are moving' }] : 204
  }
  const result = kv.json('remove-node', 'c', HOST)
  await kv.until(() => kv.stderr.length > 0)
  await kv.clock.runUntilIdle()
  expect(await result).toEqual([0, { node: 'c', removed: true, warnings: [expect.stringContaining('shard 1')] }])
  expect(kv.requests.at(-1)).toBe('DELETE 127.0.0.9:8380/cluster/members/c')
  expect(kv.stderr[1]).toContain('2 shards are moving')
})

const OWN_DATA = { data: 'data', cluster: 'blue', members: 'a=one:16380,d=four:16380' }

test.each([
  ['learner', true, OWN_DATA, {}],
  ['learner', false, OWN_DATA, { learners: [{ id: 'd' }] }],
  ['voter', false, OWN_DATA, { members: [{ id: 'd' }] }],
  ['stateless', false, { engine: 'etcd', etcd: 'etcd:2379' }, {}],
])('join reports the role %s with changed: %s', async (role, changed, settings, status) => {
  writeFileSync(join(kv.folder, 'node.json'), JSON.stringify({ id: 'd', listen: 'four:6380', ...settings }))
  serve(status)
  expect(await kv.json('join', kv.folder, HOST)).toEqual([0, { node: 'd', role, changed }])
  expect(kv.requests.includes('PUT 127.0.0.9:8380/cluster/members/d four:16380')).toBe(changed)
})

test('each user command reports its fields', async () => {
  const user = { name: 'ada', grants: [] }
  kv.respond = (request) => [200, request.startsWith('GET') ? { version: '0.18.0', users: [user] } : user]
  expect(await kv.json('user', 'add', 'ada', HOST)).toEqual([0, { ...user, token: expect.any(String) }])
  expect(await kv.json('user', 'change', 'ada', HOST)).toEqual([0, user])
  expect(await kv.json('user', 'list', HOST)).toEqual([0, { users: [user] }])
  expect(await kv.json('user', 'remove', 'ada', HOST)).toEqual([0, { name: 'ada', removed: true }])
  const files = { tokenFile: join(kv.folder, 'me/token'), digestFile: join(kv.folder, 'me/operator.sha256') }
  expect(await kv.json('user', 'operator', join(kv.folder, 'me'))).toEqual([0, files])
})

test('load reports its users, their retries, and the latency from arrival and from sending', async () => {
  serve({})
  const send = vi.spyOn(VirtualUser.prototype, 'send').mockResolvedValue().mockRejectedValueOnce(new Error('reset'))
  const result = kv.json('load', HOST, '--rate=40', '--seconds=1', '--connections=2')
  await kv.until(() => kv.stderr.length > 0)
  await kv.clock.runUntilIdle()
  const [code, { latencyMs, ...counts }] = await result
  const users = send.mock.calls.filter(([[name]]) => name === 'SET').length - 1
  expect([code, counts]).toEqual([0, { users, retried: 1, gaveUp: 0, failures: [{ reason: 'reset', count: 1 }] }])
  const { p50 } = latencyMs.fromSending
  expect(latencyMs).toMatchObject({ fromSending: { p99: p50, p999: p50 }, fromArrival: { p50: expect.any(Number) } })
  expect(latencyMs.fromArrival.p999).toBeGreaterThanOrEqual(50)
})

test.each([
  [[], ['127.0.0.2:7000', '127.0.0.3:7001']],
  [[HOST], ['127.0.0.9:6380', '127.0.0.9:6380']],
  [['--port=7100'], ['127.0.0.1:7100', '127.0.0.1:7100']],
])('load --as with the flags %j logs in at %j, and closes its connections', async (flags, addresses) => {
  writeFileSync(join(kv.folder, 'token'), 'secret')
  writeFileSync(join(kv.folder, 'nodes'), 'a=127.0.0.2:9000,b=127.0.0.3:9001')
  serve({})
  const logins: string[] = []
  const { mock } = vi.mocked(Socket.prototype.connect).mockImplementation(function (this: Socket, args) {
    const [{ host, port }] = Object(args) // `net.connect` passes its arguments as one array
    this.write = (command) => {
      if (/AUTH.*secret/s.test(String(command))) logins.push(`${host}:${port}`)
      return this.emit('data', Buffer.from('+OK\r\n'))
    }
    queueMicrotask(() => this.emit('connect'))
    return this
  })
  const result = kv.json('load', `--as=${kv.folder}`, ...flags, '--rate=2', '--seconds=1', '--connections=2')
  await kv.until(() => kv.stderr.length > 0)
  await kv.clock.runUntilIdle()
  expect([(await result)[0], logins]).toEqual([0, addresses])
  expect(mock.contexts.map((socket) => Object(socket).destroyed)).toEqual([true, true])
})

test('remove-node --as removes a node of the listed cluster', async () => {
  writeFileSync(join(kv.folder, 'token'), 'secret')
  writeFileSync(join(kv.folder, 'nodes'), 'a=127.0.0.2:9000')
  serve({})
  expect(await kv.json('remove-node', 'x', `--as=${kv.folder}`)).toEqual([0, { node: 'x', removed: true }])
  expect(kv.requests.at(-1)).toBe('DELETE 127.0.0.2:9000/cluster/members/x')
})

test('status finds the local cluster while its first node is down, and fails if all nodes are down', async () => {
  expect(await kv.json('status')).toMatchObject([1, { error: { code: 'INCOMPLETE' } }])
  serve({ members: [{ id: 'a' }, { id: 'b' }] })
  const { respond } = kv
  kv.respond = (request) => (request.includes(':8380') ? 0 : respond(request))
  expect(await kv.run('status')).toBe(0)
})

test.each([
  ['load', '--rate=20001'],
  ['load', '--seconds=601'],
  ['load', '--connections=1001'],
  ['load', '--connections=0'],
  ['health', '--storage-percent=101'],
  ['restart', '--release=new'],
])('%s %s with --host is a usage error', async (command, flag) => {
  vi.stubEnv('npm_config_json', 'true') // npm has consumed --json
  expect([await kv.run(command, flag, HOST), ...kv.documents()]).toMatchObject([1, { error: { code: 'USAGE' } }])
})
