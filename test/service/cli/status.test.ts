/** Tests `kv status`, `kv health` and `--json` against nodes that return prepared responses. */
import { stripVTControlCharacters } from 'node:util'
import { beforeEach, expect, test, vi } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminClient, AdminRequestError } from '#operations/admin/admin-client.node'
import { dispatch } from '#operations/cli/dispatch.node'
import { checkHealth } from '#operations/cli/health.node'
import { report } from '#operations/cli/report.node'
import { printStatus } from '#operations/cli/status.node'
import { followShardMoves } from '#operations/membership/shard-moves.node'
import { inTurn, ScriptedNodes } from './scripted-nodes.ts'

const DAY_MS = 86_400_000
const FOLLOWER = { role: 'follower', leader: 'a', term: 2, commitIndex: 9, appliedIndex: 9 }
const LEADER = { ...FOLLOWER, role: 'leader' }

let stdout: string[]
let stderr: string[]

beforeEach(() => {
  stdout = []
  stderr = []
  vi.spyOn(console, 'log').mockImplementation((line) => stdout.push(stripVTControlCharacters(line)))
  vi.spyOn(console, 'error').mockImplementation((line) => stderr.push(line))
  return () => vi.restoreAllMocks()
})

/** A client of nodes with these statuses. `null` is a node that is down. */
function clientOf(statuses: Readonly<Record<string, object | null>>, shards: readonly object[] = []) {
  const nodes = Object.entries(statuses).map(([id, status]) => ({ id, seen: status && { id, ...status } }))
  // One body serves as the response of /cluster, /cluster/nodes and /shards.
  const pass = { headers: {}, fetch: async () => Response.json({ id: 'a', ...statuses.a, nodes, shards }) }
  const clock = new VirtualClock()
  const client = new AdminClient(1, undefined, { pass, nodes: [{ id: 'a', forHttp: { host: 'a', port: 1 } }] }, clock)
  return { client, clock }
}

/** Runs the function as a command with `--json`, and returns the exit code and the only line of standard output. */
async function asJson(run: () => Promise<void>, ...args: readonly string[]) {
  const code = await dispatch([{ name: 'x', positionals: [], summary: '', flags: {}, run }], ['x', '--json', ...args])
  expect(stdout).toHaveLength(1)
  return [code, JSON.parse(stdout[0] ?? '')]
}

test('status shows a dash, or null in JSON, for what a node of an older release does not report', async () => {
  const trust = { untilMs: Date.UTC(2031, 0, 2), caUntilMs: Date.UTC(2030, 0, 2) }
  const { client } = clientOf({ a: { ...LEADER, dataBytes: 2_048, version: '1.2.3', trust }, b: FOLLOWER, c: null })
  await printStatus(client)
  expect(stdout.splice(0)).toEqual([
    '   address     role      term  committed  applied     data  release  certificate expires',
    'a  http://a:1  leader       2          9        9  2.0 KiB  1.2.3    2030-01-02',
    'b  -           follower     2          9        9        -  -        -',
    'c  -           not responding',
  ])
  const unknown = { dataBytes: null, version: null, release: null, certificateExpiresAt: null }
  const nodes = [{ dataBytes: 2_048 }, { reachable: true, ...unknown }, { reachable: false, role: null, ...unknown }]
  expect(await asJson(() => printStatus(client))).toMatchObject([0, { leader: 'a', nodes, shards: null }])
})

test('status gives the reason why a node has stopped serving', async () => {
  const { client } = clientOf({ a: { ...FOLLOWER, notServing: 'etcd has lost writes' }, b: FOLLOWER })
  await printStatus(client)
  expect(stdout.splice(0).slice(3)).toEqual(['a is not serving: etcd has lost writes'])
  const nodes = [{ notServing: 'etcd has lost writes' }, { notServing: null }]
  expect(await asJson(() => printStatus(client))).toMatchObject([0, { nodes }])
})

test('status gives the reason why a node cannot look up its user', async () => {
  const { client } = new ScriptedNodes(() => [503, { type: '/problems/not-done', detail: 'etcd has lost writes' }])
  await expect(printStatus(client)).rejects.toThrow('(etcd has lost writes)')
})

const expiring = (days: number) => ({ ...LEADER, trust: { untilMs: Date.now() + days * DAY_MS } })
const using = (...used: readonly number[]) => ({
  ...LEADER,
  health: { faults: [], storage: used.map((usedBytes, shard) => ({ shard, usedBytes, quotaBytes: 100 })) },
})
const cutOff = { ...FOLLOWER, health: { faults: [{ reason: 'no leader' }], storage: [] } }
const sharded = { ...LEADER, shards: 2 }
const shard = (number: number, leader: string | null) => ({ shard: number, nodes: ['a', 'b'], leader })

test.each([
  ['a complete cluster', { a: expiring(15), b: FOLLOWER }, [], {}, []],
  ['nodes on etcd', { a: { ...FOLLOWER, transactionMax: {} } }, [], {}, []],
  ['a failed leader', { a: null, b: FOLLOWER }, [], {}, ['MEMBER_MISSING', 'NO_LEADER']],
  ['a certificate with 13 days left', { a: expiring(13) }, [], {}, ['CERTIFICATE_EXPIRING']],
  ['an expired certificate', { a: expiring(-1) }, [], { 'certificate-days': '0' }, ['CERTIFICATE_EXPIRING']],
  ['a lagging replica that is listed first', { a: using(90), b: using(100) }, [], {}, ['STORE_FULL']],
  ['a store without a quota', { a: { ...LEADER, health: { storage: [{ usedBytes: 1, quotaBytes: 0 }] } } }, [], {}, []],
  ['a certificate above a lower threshold', { a: expiring(13) }, [], { 'certificate-days': '12' }, []],
  ['a node that responds but cannot serve', { a: using(79), b: cutOff }, [], {}, ['NOT_SERVING']],
  ['a full store with a lagging replica', { a: using(100), b: using(90) }, [], {}, ['STORE_FULL']],
  ['shards that fill up', { a: using(80, 0, 130) }, [], {}, ['STORE_ALMOST_FULL', 'STORE_FULL']],
  ['a store below a higher threshold', { a: using(99) }, [], { 'storage-percent': '100' }, []],
  [
    'a full etcd',
    { a: { ...LEADER, health: { faults: [], storage: [], spaceAlarm: 'full' } } },
    [],
    {},
    ['STORE_FULL'],
  ],
  ['a node without a shard map', { a: sharded }, [], {}, ['SHARD_NO_LEADER']],
  ['etcd without a leader', { a: { ...FOLLOWER, leader: null, transactionMax: {} } }, [], {}, ['NO_LEADER']],
  ['a leaderless shard', { a: sharded }, [shard(0, 'a'), shard(1, null)], {}, ['SHARD_NO_LEADER']],
  ['a failed shard leader', { a: sharded, b: null }, [shard(0, 'b')], {}, ['MEMBER_MISSING', 'SHARD_NO_LEADER']],
])('health reports the problems of %s', async (_, statuses, shards, flags, codes) => {
  const [exitCode, result] = await asJson(() => checkHealth(clientOf(statuses, shards).client, flags))
  expect(result.problems).toMatchObject(codes.map((code) => ({ code })))
  const expected = codes.length === 0 ? [0, true, undefined] : [1, false, 'UNHEALTHY']
  expect([exitCode, result.healthy, result.error?.code]).toEqual(expected)
})

test.each([
  ['the member', {}, []],
  ['another node', { id: 'c' }, ['b']],
  ['a node of another cluster', { cluster: 'green' }, ['b']],
  ['a node on another etcd', { storeId: '2' }, ['b']],
])('health asks each listed node on etcd, and counts only the member: %s', async (_, atB, missing) => {
  const { client } = new ScriptedNodes((request) => {
    const [id] = request
    const seen = { ...FOLLOWER, id, cluster: 'blue', storeId: '1', transactionMax: {}, ...(id === 'b' && atB) }
    return [200, { ...seen, nodes: [{ id, seen }] }]
  })
  const [, { problems }] = await asJson(() => checkHealth(client, {}))
  expect(problems).toMatchObject(missing.map((node) => ({ code: 'MEMBER_MISSING', node })))
})

test('health rejects a threshold that is not a number in its range', async () => {
  await expect(checkHealth(clientOf({}).client, { 'storage-percent': '0' })).rejects.toThrow('got "0"')
  await expect(checkHealth(clientOf({}).client, { 'certificate-days': '2w' })).rejects.toThrow('got "2w"')
})

test.each([
  [new AdminRequestError('no'), 'INCOMPLETE'],
  [new AdminRequestError('no', 504), 'INCOMPLETE'],
  [new AdminRequestError('no', 401), 'DENIED'],
  [new AdminRequestError('no', 403), 'DENIED'],
  [new AdminRequestError('no', 400), 'REJECTED'],
  [new AdminRequestError('no', 429), 'INCOMPLETE'],
  [new AdminRequestError('no', 404), 'REJECTED'],
  [new Error('no'), 'FAILED'],
])('with --json, a failed command prints one document with its partial result (%#)', async (error, code) => {
  const run = async () => {
    console.log('for people')
    report({ done: ['a'] }, 'only as text')
    throw error
  }
  expect(await asJson(run)).toMatchObject([1, { done: ['a'], error: { code, message: 'no' } }])
  expect(stderr).toEqual(['for people', 'no'])
})

test('with --json, an invalid command line is reported as JSON too', async () => {
  expect(await asJson(async () => {}, '--nope')).toMatchObject([1, { error: { code: 'USAGE' } }])
})

test('add-node follows the shards until the last one has moved to the new node', async () => {
  const progress = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const shards = [{ nodes: ['d'], wanted: ['d'] }, { nodes: ['a', 'd'], wanted: ['d'] }, { nodes: ['b'] }]
  const { client, clock } = clientOf({}, shards)
  const following = followShardMoves(client, 'd')
  const advanceUntil = async (isReached: () => boolean) => {
    while (!isReached()) await clock.advance(500)
  }
  await advanceUntil(() => progress.mock.calls.length > 0)
  expect(progress.mock.calls[0]?.[0]).toContain('1 of 2 shards have moved to d')
  shards[1] = { nodes: ['d'], wanted: ['d'] }
  let held: number | undefined
  void following.then((count) => {
    held = count
  })
  await advanceUntil(() => held !== undefined)
  expect(held).toBe(2)
})

test('add-node waits for its shards while their moves are not yet planned, and after a failed request', async () => {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true) // progress
  const heldBy = (id: string) => [200, { shards: [{ nodes: [id] }] }] as const
  const nodes = new ScriptedNodes(inTurn('GET', [heldBy('a'), 503, heldBy('d')]))
  expect(await nodes.finish(followShardMoves(nodes.client, 'd').then(String))).toEqual(['1', 1])
})

test('status names the leader of the latest term, the learners, and the shards that are moving', async () => {
  const statuses = { a: sharded, b: { ...LEADER, leader: 'b', term: 3 }, c: { ...FOLLOWER, learners: [{ id: 'c' }] } }
  const placed = [['b', 'a'], ['a', 'c'], ['a']].map((wanted) => ({ ...shard(0, 'a'), slots: [0, 1], wanted }))
  const [, result] = await asJson(() => printStatus(clientOf(statuses, placed).client))
  expect(result).toMatchObject({
    leader: 'b',
    nodes: [{}, { role: 'leader' }, { role: 'learner' }],
    shards: [{ movingTo: null }, { movingTo: ['a', 'c'] }, { movingTo: ['a'] }],
  })
})
