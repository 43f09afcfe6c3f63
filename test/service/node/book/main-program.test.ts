/** The node's main program: each setting reaches its part of the node, and each end has its exit code. */

import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { macrotask } from '#message-passing/macrotask'
import { formatAddress } from '#networking/transport'
import { digestOf } from '#production/auth/token.node'
import { NodeDisk } from '#raft/disk/disk.node'
import { changeCodec, fieldsCodec } from '#streams-and-shards/stream/format'
import { stubProcess } from '../fake-process.ts'
import { InProcessNodes } from '../in-process-nodes.ts'

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '../../../../package.json'), 'utf8'))
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/
const AS_JSON = { 'content-type': 'application/json' }

let nodes: InProcessNodes
beforeEach(async () => {
  nodes = await InProcessNodes.create()
})

const withoutTimes = (lines: readonly string[]) => lines.map((line) => line.replace(TIME, 'TIME'))
const systemError = (code: string) => Object.assign(new Error(code), { code })
const peerAddress = (id: string) => formatAddress(nodes.member(id).forPeers)

async function exitCode(): Promise<unknown> {
  await nodes.runUntil(() => nodes.exitCodes.length > 0)
  return nodes.exitCodes.shift()
}

/** Starts a, and lets b join as a voter. */
async function startTwo(...flags: readonly string[]): Promise<void> {
  const file = join(nodes.folder, 'node.json')
  const addB = (settings: string) => {
    writeFileSync(file, settings)
    return nodes.http('a PUT /cluster/members/b', peerAddress('b'))
  }
  writeFileSync(file, '{}')
  await nodes.start('a', `--settings=${file}`, ...flags)
  await nodes.logs('a leads')
  const refusal = (text: string) => [400, { applied: 'no', detail: expect.stringContaining(text) }]
  expect(await addB('{}'), 'a could start a second cluster').toMatchObject(refusal('Add "existing": true'))
  expect(await addB('{ "existing": tr')).toMatchObject(refusal('invalid JSON'))
  expect(await addB('{ "existing": true }')).toEqual([204, ''])
  expect(await nodes.http('a GET /cluster')).toMatchObject([200, { members: [{ id: 'a' }], learners: [{ id: 'b' }] }])
  await startWaiting('b', `--members=${nodes.members('ab')}`, '--founders=a', ...flags)
  await nodes.logs('b listens for clients')
  await nodes.runUntil(() => nodes.stdout.filter((line) => line.endsWith('the members are a, b')).length >= 2)
  expect(await nodes.http('b PUT /keys/tea', '3')).toMatchObject([201, expect.anything()])
}

/** Starts a node that can't finish starting without its peers. */
async function startWaiting(id: string, ...flags: readonly string[]): Promise<void> {
  void nodes.start(id, ...flags)
  await nodes.until(() => nodes.stdout.some((line) => line.includes(`${id} is running with`)))
}

test('--version prints the version, and --help lists the settings of the configuration reference', async () => {
  for (const flag of ['--version', '--help']) await nodes.start('a', flag)
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/handbook/configuration.md'), 'utf8')
  const documented = [...(page.match(/(?<=^\| `)--[a-z-]+/gm) ?? []), '--help', '--version']
  expect(nodes.stdout[0]).toBe(version)
  expect(nodes.stdout[1]?.match(/(?<=^ {2})--[a-z-]+/gm)?.sort()).toEqual(documented.sort())
  expect([nodes.exitCodes, readdirSync(nodes.folder)]).toEqual([[], []])
})

test('a node starts its log with its warnings, serves all features, and exits with 0 on SIGTERM', async () => {
  vi.stubEnv('QUORUM_LISTN', '1').stubEnv('QUORUM_RELEASE', '1.4.2')
  await nodes.start('a', '--members=a=a.invalid:1', `--listen-peers=${peerAddress('a')}`, '--max-memory=64mb')
  expect(withoutTimes(nodes.stdout.slice(0, 2))).toEqual([
    'TIME WARN  QUORUM_LISTN is not a setting of this node, and is ignored',
    expect.stringMatching(/^TIME WARN {2}a has no encryption and no users/),
  ])
  const address = formatAddress(nodes.member('a').forClients)
  expect(withoutTimes(nodes.stdout)).toContain(`TIME INFO  a listens for clients at ${address}`)
  expect([await nodes.redis('XADD s 1-1 f v'), await nodes.redis('HSET h f v')]).toEqual(['$3\r\n1-1', ':1'])
  await nodes.logs('is 64.0 MiB')
  const health = { faults: [], storage: [{ quotaBytes: 64 * 2 ** 20 }] }
  const status = {
    cluster: 'blue',
    storeId: expect.stringMatching(/^\w{16}$/),
    version,
    release: '1.4.2',
    pid: process.pid,
    startedMs: expect.any(Number),
    health,
  }
  expect(await nodes.http('a GET /cluster/nodes?health=true')).toMatchObject([200, { nodes: [{ seen: status }] }])
  expect(await nodes.http('a GET /metrics')).toEqual([200, expect.stringContaining('quorum_is_leader 1')])
  for (const path of ['/health', '/ready', '/dashboard/cluster'])
    expect((await nodes.http(`a GET ${path}`))[0], path).toBe(200)
  for (const path of ['/cluster/stop', '/playground'])
    expect((await nodes.http(`a POST ${path}`, '{}', AS_JSON))[0], path).toBe(404)
  expect(nodes.stdout.filter((line) => line.includes('leads term'))).toHaveLength(1)
  nodes.signals.emit('SIGTERM')
  expect([await exitCode(), nodes.stderr]).toEqual([0, []])
  await expect(nodes.redis('PING')).rejects.toThrow('ECONNREFUSED')
})

test('a stopped node exits only after its last file operation, so that it can delete its socket', async () => {
  await nodes.start('a')
  await nodes.redis('SET tea 1')
  const resources = vi.spyOn(process, 'getActiveResourcesInfo').mockReturnValue(['FSReqPromise'])
  nodes.signals.emit('SIGTERM')
  while (resources.mock.calls.length + nodes.exitCodes.length === 0) {
    await macrotask()
    await nodes.clock.advance(10)
  }
  resources.mockRestore()
  expect(nodes.exitCodes).toEqual([])
  await nodes.until(() => nodes.exitCodes.length > 0)
  expect(nodes.exitCodes).toEqual([0])
})

test('a node logs that a stream has rejected the append of its worker', async () => {
  const change = changeCodec.encode({ kind: 'append', fields: fieldsCodec.encode([]), ms: 5, isNew: true })
  const append = `{ kind: 'other', key: Buffer.from('orders{0}'), type: 'stream', change: Buffer.from([${change}]) }`
  const decide = `async () => ({ writes: [], events: [], changes: [${append}] })`
  const file = join(nodes.folder, 'worker.mjs')
  writeFileSync(
    file,
    `export const worker = { group: 'g', log: 'orders', partitions: 1, keyOf: () => '', decide: ${decide} }`,
  )
  await nodes.start('a', `--worker=${file}`)
  await nodes.redis('XADD orders{0} 9-1 event ada')
  await nodes.logs('was applied only in part')
})

test('with --log json, console output becomes records, and only errors go to standard error', async () => {
  await nodes.start('a', '--log=json', '--existing')
  expect([await exitCode(), JSON.parse(nodes.stderr.pop() ?? '').level]).toEqual([3, 'error'])
  for (const method of ['log', 'info', 'debug', 'warn', 'error'] as const) console[method]('%d\nlines', 2)
  const record = (level: string) => ({ timestamp: expect.stringMatching(TIME), level, node: 'a', body: '2\nlines' })
  expect(nodes.stdout.map((line) => JSON.parse(line))).toEqual(['info', 'info', 'info', 'warn'].map(record))
  expect(nodes.stderr.map((line) => JSON.parse(line))).toEqual([record('error')])
})

test('an invalid setting is reported in plain text with its source, and exits with 2', async () => {
  vi.stubEnv('QUORUM_LOG_BYTES', '1')
  await nodes.start('a', '--log=json')
  expect([await exitCode(), nodes.stderr]).toEqual([2, [expect.stringMatching(/^QUORUM_LOG_BYTES must be/)]])
})

test.each<[string, () => string, number, RegExp]>([
  ['a damaged cluster name', () => '--cluster=blue\r', 2, /^TIME ERROR --cluster .*carriage return/],
  ['an address in use', () => `--listen=${peerAddress('a')}`, 4, /^TIME ERROR cannot listen on/],
  ['no certificate', () => `--tls=${nodes.folder}`, 7, /^TIME ERROR .*\.(pem|key)/],
])('a node with %s prints one line, and exits with the code for that cause', async (_, flag, code, line) => {
  await nodes.start('a', flag())
  expect([await exitCode(), withoutTimes(nodes.stderr)]).toEqual([code, [expect.stringMatching(line)]])
})

test.each([['SIGINT'], ['disconnect'], ['message', 'stop']])('a node stops on the event %s', async (event, ...rest) => {
  await nodes.start('a', '--existing')
  nodes.exitCodes.length = 0
  nodes.signals.emit(event, ...rest)
  expect(await exitCode()).toBe(0)
})

test('a node whose disk fills is not ready, tells its supervisor, and exits with 5 at the next write', async () => {
  const send = vi.fn()
  stubProcess('connected', true)
  stubProcess('send', send)
  await nodes.start('a')
  expect(await nodes.redis('SET tea 3')).toBe('+OK')
  expect(send).toHaveBeenLastCalledWith(expect.objectContaining({ id: 'a', role: 'leader' }))
  vi.spyOn(NodeDisk.prototype, 'sync').mockRejectedValue(systemError('ENOSPC'))
  const reason = 'cannot write to the data directory: ENOSPC'
  expect(await nodes.http('a GET /ready')).toMatchObject([503, { detail: reason }])
  expect(await nodes.http('a GET /cluster?health=true')).toMatchObject([200, { health: { faults: [{ reason }] } }])
  expect(existsSync(join(nodes.folder, 'a/room')), 'the probe’s file is left').toBe(false)
  nodes.send('SET tea 4')
  expect([await exitCode(), nodes.stderr[0]]).toEqual([5, expect.stringContaining(join(nodes.folder, 'a'))])
  expect(send).toHaveBeenCalledWith('waits for room')
})

test('with --operator, both protocols need the token, failed logins are logged, and the operator can stop the node', async () => {
  writeFileSync(join(nodes.folder, 'operator'), digestOf('secret'))
  const exposed = ['--members=a=a.invalid:1', `--listen-peers=${peerAddress('a')}`]
  await nodes.start('a', `--operator=${join(nodes.folder, 'operator')}`, '--playground', ...exposed)
  expect(nodes.stdout[0]).toContain('a has no encryption: ')
  expect(await nodes.redis('GET tea')).toMatch(/^-NOAUTH/)
  const post = async (path: string, token: string) =>
    (await nodes.http(`a POST ${path}`, '{}', { ...AS_JSON, authorization: `Bearer ${token}` }))[0]
  expect([await post('/cluster/stop', 'wrong'), nodes.exitCodes]).toEqual([401, []])
  await nodes.logs('login')
  expect(await post('/playground', 'secret'), 'the route exists, and needs a fault').toBe(400)
  expect([await post('/cluster/stop', 'secret'), await exitCode()]).toEqual([202, 0])
})

test.each([[[]], [['--shards=2']]])(
  'with %j, a snapshot replaces the log at --log-bytes, and a restart keeps the data',
  async (flags) => {
    await nodes.start('a', '--log-bytes=100000', ...flags)
    const hasSnapshot = () => readdirSync(nodes.folder, { recursive: true }).some((name) => name.includes('snapshot'))
    await nodes.http('a PUT /keys/tea', 'x'.repeat(90_000))
    expect(hasSnapshot()).toBe(false)
    await nodes.http('a PUT /keys/tea', 'y'.repeat(10_000))
    await nodes.runUntil(hasSnapshot)
    nodes.signals.emit('SIGTERM')
    await exitCode()
    await nodes.close()
    await nodes.start('a', '--existing')
    expect(await nodes.redis('STRLEN tea')).toBe(':10000')
  },
)

test('a founder with an empty directory is alive but not ready, and says which nodes it is waiting for', async () => {
  await startWaiting('a', `--members=${nodes.members('ab')}`)
  await nodes.logs('a has an empty data directory and is waiting for b. If they are running, check that --cluster blue')
  expect((await nodes.http('a GET /health'))[0]).toBe(200)
  const detail = 'this node is starting: waiting for all founding members to start'
  expect(await nodes.http('a GET /ready')).toMatchObject([503, { detail }])
})

test('a node with a new name says that it is waiting to be added, and under which --cluster', async () => {
  await startWaiting('b', `--members=${nodes.members('ab')}`, '--founders=a')
  await nodes.logs('waiting to be added to the cluster. If it has been added, check that --cluster blue is')
  const detail = 'this node is starting: waiting to be added to the cluster'
  expect(await nodes.http('b GET /keys')).toMatchObject([503, { detail }])
})

test('a watch receives the changes of the replica, and ends when the node has lost its leader', async () => {
  await startTwo()
  const messages: string[] = []
  const socket = new WebSocket(`ws://${formatAddress(nodes.member('a').forHttp)}/watch`)
  await nodes.finish(
    once(
      socket.on('message', (message) => messages.push(String(message))),
      'open',
    ),
  )
  await nodes.redis('SET milk 1')
  await nodes.runUntil(() => messages.join().includes('milk'))
  nodes.signals.emit('SIGTERM')
  await exitCode()
  await nodes.clock.advance(10_000)
  await nodes.runUntil(() => socket.readyState === WebSocket.CLOSED)
  expect(messages.at(-1)).toContain('"ended":"cut off"')
})

test('a leader that is removed through another node exits with 3, and its directory is retired', async () => {
  await startTwo()
  const origin = `http://${formatAddress(nodes.member('b').forHttp)}`
  const fromPageOfB = await nodes.http('a GET /dashboard/cluster', '', { origin })
  expect(fromPageOfB[0], 'a has learned the HTTP address of b').toBe(200)
  expect(await nodes.http('b DELETE /cluster/members/a')).toEqual([204, ''])
  expect([await exitCode(), nodes.stderr[0]]).toEqual([3, expect.stringContaining('was removed from its cluster')])
  expect(readdirSync(join(nodes.folder, 'a'))).toContain('removed')
  expect(await nodes.http('b GET /keys/tea')).toEqual([200, '3'])
  expect(nodes.stdout.join()).toMatch(/member\.add.*member\.remove/)
})

test('a node that joined later listens at its address in --members, not at the one in its log', {
  tags: 'exhaustive',
}, async () => {
  await startTwo()
  nodes.signals.emit('SIGTERM')
  await exitCode()
  await nodes.close()
  await nodes.start('b', `--members=a=${peerAddress('b')},b=${peerAddress('a')}`, '--founders=a')
  await expect(once(connect(nodes.member('a').forPeers), 'connect')).resolves.toEqual([])
})

test('a leader hands over before it stops, and exits with 3 if it comes back with an empty directory', async () => {
  await startTwo()
  await nodes.http('a POST /leadership', '{"to":"b"}', AS_JSON)
  await nodes.logs('b leads term 2')
  nodes.signals.emit('SIGTERM')
  expect(await exitCode()).toBe(0)
  await nodes.logs('a leads term 3')
  nodes.stdout.length = 0
  const empty = join(nodes.folder, 'new-disk')
  await startWaiting('b', `--members=${nodes.members('ab')}`, '--founders=a', `--data=${empty}`, '--http=127.0.0.1:0')
  const advice = 'check that its disk is mounted. If the data is lost, remove b and add a node with a new name'
  expect([await exitCode(), withoutTimes(nodes.stderr)[0]]).toEqual([
    3,
    `TIME ERROR ${empty} is empty, but b had data before: ${advice}`,
  ])
})

test.each([
  [['--leases'], 200],
  [[], 503],
])('with %j, a leader that has just lost its follower responds to a read with %i', async (flags, status) => {
  await startTwo(...flags)
  await nodes.http('a GET /keys/tea')
  nodes.disconnect()
  expect((await nodes.http('a GET /keys/tea'))[0]).toBe(status)
})

test('a node keeps serving when its output can no longer be written', async () => {
  vi.mocked(process.stdout.on).mockRestore()
  await nodes.start('a')
  await nodes.logs('a leads')
  for (const stream of [process.stdout, process.stderr])
    expect(() => stream.emit('error', systemError('EPIPE'))).not.toThrow()
  expect(await nodes.redis('SET seat ada')).toBe('+OK')
})

test('a node of another cluster at a member’s addresses is not reported as that member', async () => {
  const file = join(nodes.folder, 'node.json')
  writeFileSync(file, JSON.stringify({ 'http-members': `b=${formatAddress(nodes.member('b').forHttp)}` }))
  await nodes.start('a', `--settings=${file}`)
  await nodes.logs('a leads')
  writeFileSync(file, '{ "existing": true }')
  expect(await nodes.http('a PUT /cluster/members/b', peerAddress('b'))).toEqual([204, ''])
  await nodes.start('b', '--cluster=green')
  expect(await nodes.http('a GET /cluster/nodes')).toMatchObject([
    200,
    { nodes: [{ id: 'a' }, { id: 'b', seen: null }] },
  ])
})
