/** The nodes that `npm run kv` and `add-node` start, and the events that these commands print. */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { openDataDirectory, retireDirectory } from '#key-value-service/process/data-directory.node'
import { lock } from '#key-value-service/process/data-directory-lock.node'
import { ListenFailed } from '#networking/transport'
import { TcpTransport } from '#networking/transport/tcp.node'
import { FaultInjector } from '#operations/dashboard/fault-injection/fault-injector.node'
import { findIdentity, prepareCluster } from '#operations/local-cluster/directories.node'
import { membersAt } from '#operations/local-cluster/options'
import { etcdSettings } from '#production/etcd/settings.node'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { notOnWindows } from '../../../harness/windows.ts'
import { stubProcess } from '../../node/fake-process.ts'
import { KvProcess } from '../kv-process.ts'

const PROMETHEUS_CONFIG = join(import.meta.dirname, '../../../../solutions/08-observability/prometheus/quorum.yml')
const members = ['a', 'b', 'c']
const SHARED = ['--leases', '--playground', '--log-bytes=200000', '--max-memory=1gb', '--traces=http://127.0.0.1:4318']
const SHARED_VALUES = {
  leases: '',
  playground: '',
  'log-bytes': '200000',
  'max-memory': '1gb',
  traces: 'http://127.0.0.1:4318',
}

let kv: KvProcess
let data = ''
beforeEach(() => {
  kv = new KvProcess()
  data = `--data=${kv.folder}`
})

const child = (at: number) => kv.children.at(at) ?? expect.fail(`only ${kv.children.length} nodes were started`)

/** The settings that a node would read from this child's command line. */
function settingsOf(at: number) {
  const { argv } = child(at)
  const args = argv.slice(argv.indexOf('-') + 1)
  return new ConfigLoader(EXTENSION_SETTINGS).read(args, { environment: {}, program: undefined }).values
}

/** Starts a command with `--json`, and waits for its nodes. */
async function start(...args: readonly string[]) {
  const exitCode = kv.run(...args, '--json')
  await Promise.race([kv.until(() => kv.children.length > 0), exitCode.then(() => expect.fail(kv.stderr.join()))])
  await kv.clock.advance(0)
  return { exitCode }
}

async function stop(signal = 'SIGINT'): Promise<void> {
  kv.signals.emit(signal)
  await kv.clock.advance(0)
  expect(child(-1).received).toEqual(process.platform === 'win32' ? ['stop'] : ['SIGTERM', 'SIGCONT']) // it may be paused
  for (const { received, exit } of kv.children) if (received.length > 0) exit(0)
}

/** Creates the directories of a cluster, whose nodes seem to run with b as their leader. */
async function prepareRunning(layout = {}, more = {}) {
  const prepared = await prepareCluster(kv.folder, 3, kv.clock, layout)
  await lock(join(kv.folder, 'a'))
  const status = {
    id: 'a',
    version: '0.18.0',
    pid: process.pid,
    leader: 'b',
    members: members.map((id) => ({ id })),
    retired: [],
  }
  kv.respond = (request) =>
    request.startsWith('GET') ? [200, { ...status, ...more, shards: [{ nodes: ['d'] }] }] : 204
  return prepared
}

test('kv starts three nodes from port 6380, each with its own directory and the cluster’s flags', async () => {
  stubProcess('execArgv', ['-C', 'mine-1.1', '--conditions=mine-5.1'])
  const { exitCode } = await start(data, ...SHARED, '--shards=4', '--replicas=1')
  expect(kv.children.map((_, at) => settingsOf(at))).toEqual(
    members.map((id, at) => ({
      ...{ id, cluster: settingsOf(0).cluster, data: join(kv.folder, id), founders: 'a,b,c', existing: '' },
      ...{ listen: `127.0.0.1:638${at}`, http: `127.0.0.1:838${at}`, shards: '4', copies: '1', ...SHARED_VALUES },
      members: 'a=127.0.0.1:16380,b=127.0.0.1:16381,c=127.0.0.1:16382',
      'http-members': 'a=127.0.0.1:8380,b=127.0.0.1:8381,c=127.0.0.1:8382',
    })),
  )
  expect(await findIdentity(kv.folder)).toMatchObject({ cluster: settingsOf(0).cluster, shards: 4, copies: 1 })
  const scraped = /^ +- targets: (.*)/m.exec(readFileSync(PROMETHEUS_CONFIG, 'utf8'))?.[1]?.match(/[\d.:]+/g)
  expect(scraped, 'the targets of Prometheus').toEqual(members.map((_, at) => settingsOf(at).http))
  const heap = '--initial-old-space-size=100 --no-allocation-site-pretenuring --max-semi-space-size=16'
  expect(child(0).argv.join(' ')).toContain(`${heap} --conditions=mine-1.1 --conditions=mine-5.1 --input-type=module -`)
  await stop()
  expect(await exitCode).toBe(0)
})

test('kv starts the nodes that joined later and not those that were removed, on the new ports', async () => {
  const { cluster, close } = await prepareCluster(kv.folder, 1, kv.clock)
  await close()
  await (await openDataDirectory(join(kv.folder, 'b'), { cluster, id: 'b', members: ['a'] })).close()
  await retireDirectory(join(kv.folder, 'a'))
  const { exitCode } = await start(data, '--port=7000')
  expect(kv.children.map((_, at) => settingsOf(at))).toMatchObject([
    { id: 'b', cluster, founders: 'a', members: 'b=127.0.0.1:17001', listen: '127.0.0.1:7001', http: '127.0.0.1:9001' },
  ])
  await stop('SIGTERM')
  expect(await exitCode).toBe(0)
})

test('kv gives the cluster’s shards and copies to a node that has not joined yet', async () => {
  await (await prepareCluster(kv.folder, 3, kv.clock, { shards: 4, copies: 5 })).close()
  writeFileSync(join(kv.folder, 'a/log/1.wal'), 'a vote')
  const { exitCode } = await start(data)
  expect(settingsOf(2)).toMatchObject({ id: 'c', shards: '4', copies: '5' })
  await stop()
  await exitCode
})

test('kv starts without the links that were cut in its last run, but a node that it restarts keeps its cuts', async () => {
  await (await prepareCluster(kv.folder, 3, kv.clock)).close()
  const addresses = new Map(membersAt(6380, members).map(({ id, forPeers }) => [id, forPeers]))
  const faultsOf = (id: string) => new FaultInjector(join(kv.folder, id), new TcpTransport(), addresses)
  for (const id of ['b', 'c']) faultsOf(id).cutLink('a', true)
  const { exitCode } = await start(data, '--playground')
  expect(members.flatMap((id) => faultsOf(id).cutFrom)).toEqual([])
  faultsOf('b').cutLink('a', true)
  child(1).exit(null, 'SIGKILL')
  await kv.clock.advance(1_000)
  expect(await kv.run(data), 'the exit code of a second kv').toBe(3)
  expect([settingsOf(3).id, faultsOf('b').cutFrom]).toEqual(['b', ['a']])
  await stop()
  await exitCode
})

test('kv creates a private directory, passes its environment on, and kills its nodes at a second Ctrl-C', async () => {
  vi.stubEnv('OTEL_EXPORTER_OTLP_HEADERS', 'team=blue')
  const directory = join(kv.folder, 'new')
  const { exitCode } = await start(`--data=${directory}`, '--nodes=1')
  if (process.platform !== 'win32') expect(statSync(directory).mode & 0o777).toBe(0o700)
  expect(child(0).environment).toContain('OTEL_EXPORTER_OTLP_HEADERS=team=blue')
  // npm repeats the first signal at once.
  for (const atMs of [0, 10, 500]) {
    using _ = vi.spyOn(performance, 'now').mockReturnValue(atMs)
    kv.signals.emit('SIGINT')
    expect(child(0).received.includes('SIGKILL')).toBe(atMs === 500)
  }
  child(0).exit(null, 'SIGKILL')
  expect(await exitCode).toBe(0)
})

test('kv keeps its number of nodes, and reports a lost directory instead of creating it again', async () => {
  await (await prepareCluster(kv.folder, 3, kv.clock)).close()
  await expect(prepareCluster(kv.folder, 5, kv.clock)).rejects.toThrow('was created for 3 nodes')
  writeFileSync(join(kv.folder, 'a/log/1.wal'), 'a vote')
  rmSync(join(kv.folder, 'b'), { recursive: true })
  const { exitCode } = await start(data)
  expect(kv.children.map((_, at) => settingsOf(at).id)).toEqual(['a', 'c'])
  expect(kv.documents()).toMatchObject([{ event: 'failed', id: 'b' }])
  expect(readdirSync(kv.folder)).not.toContain('b')
  expect(await kv.run(data), 'the exit code of a second kv').toBe(3)
  await stop()
  await exitCode
})

test.each(['--nodes=2', '--nodes=9', '--port=0', '--copies=1'])('kv %s creates no cluster', async (flag) => {
  expect(await kv.json(data, flag)).toMatchObject([2, { error: { code: 'USAGE' } }])
  expect([readdirSync(kv.folder), kv.children]).toEqual([[], []])
})

test('on etcd, kv gives its nodes no directory, and runs as long as one of them does', async () => {
  const preflight = vi.spyOn(etcdSettings, 'preflight').mockResolvedValue()
  const { exitCode } = await start('--engine=etcd', '--etcd=127.0.0.1:2379', '--nodes=5')
  expect(preflight).toHaveBeenCalledOnce()
  expect(settingsOf(-1)).toMatchObject({ id: 'e', cluster: 'quorum', engine: 'etcd', etcd: '127.0.0.1:2379' })
  for (const { exit } of kv.children.slice(0, 4)) exit(8, undefined, 'no etcd')
  await kv.clock.advance(0)
  expect(child(4).received).toEqual([])
  await stop('SIGHUP')
  expect(await exitCode).toBe(0)
})

test('kv --json prints an event for each change, and exits with 1 when too few nodes are left', async () => {
  const { exitCode } = await start(data)
  for (const [at, id] of members.entries()) child(at).send({ id, members, term: 1, role: at ? 'follower' : 'leader' })
  child(0).exit(null, 'SIGKILL')
  await kv.clock.advance(999)
  child(1).send({ id: 'b', members, term: 2, role: 'leader' })
  expect(kv.children).toHaveLength(3)
  await kv.clock.advance(1)
  child(3).send({ id: 'a', members, term: 2, role: 'follower' })
  child(2).send('waits for room')
  child(2).exit(5, undefined, 'no space\n')
  await kv.clock.advance(2_999)
  expect(kv.children).toHaveLength(4)
  await kv.clock.advance(1)
  for (const at of [3, 4]) child(at).exit(6, undefined, 'corrupt')
  await kv.clock.advance(0)
  child(1).exit(0)
  expect(await exitCode).toBe(1)
  const nodes = members.map((id, at) => ({
    id,
    pid: 100 + at,
    redis: `127.0.0.1:638${at}`,
    http: `127.0.0.1:838${at}`,
  }))
  expect(kv.documents()).toMatchObject([
    { event: 'ready', leader: 'a', nodes },
    { event: 'killed', id: 'a' },
    { event: 'leads', leader: 'b' },
    { event: 'back', id: 'a', pid: 103 },
    { event: 'full', id: 'c', reason: 'no space' },
    { event: 'failed', id: 'a', reason: 'corrupt' },
    { event: 'failed', id: 'c' },
    { event: 'too-few' },
  ])
})

test('a stopped node comes back with the new program under a new release name, and a killed one does not', async (context) => {
  notOnWindows(context, 'cannot tell a stopped node from a killed one')
  const { exitCode } = await start(data, '--nodes=1')
  kv.release = 'two'
  child(0).exit(null, 'SIGKILL')
  await kv.clock.advance(1_000)
  child(1).exit(0)
  await kv.clock.advance(1_000)
  expect(kv.children.map(({ stdin }) => `${stdin.read()}`)).toEqual(
    ['one', 'one', 'two'].map((n) => `main.node.ts ${n}`),
  )
  const names = kv.children.map(({ environment }) => environment.find((pair) => pair.startsWith('QUORUM_RELEASE=')))
  expect(names.map((name) => names.indexOf(name))).toEqual([0, 0, 2])
  await stop()
  await exitCode
})

test.each([6380, 8380, 16380])('kv starts no node if port %i is in use', async (port) => {
  kv.listen.mockImplementation(async (address) => {
    if (address.port === port) throw new ListenFailed(address, new Error('the port is in use'))
    return { address, close: async () => {} }
  })
  const started = kv.until(() => kv.children.length + kv.stderr.length > 0)
  const result = kv.json(data, '--nodes=1')
  await started
  expect(kv.children).toEqual([])
  expect(await result).toMatchObject([4, { error: { code: 'FAILED' } }])
})

test('add-node registers d, starts it with the given flags and the cluster’s layout, and reports its progress', async () => {
  const { cluster } = await prepareRunning({ shards: 4, copies: 3 })
  const { exitCode } = await start('add-node', data, '--port=7000', ...SHARED, '--worker=w.ts', '--operator=hash')
  expect(kv.requests.at(-1)).toBe('PUT 127.0.0.1:9001/cluster/members/d 127.0.0.1:17003')
  expect(settingsOf(0)).toEqual({
    ...{ id: 'd', cluster, data: join(kv.folder, 'd'), founders: 'a,b,c', shards: '4', copies: '3' },
    ...{ listen: '127.0.0.1:7003', http: '127.0.0.1:9003', worker: 'w.ts', operator: 'hash', ...SHARED_VALUES },
    members: 'a=127.0.0.1:17000,b=127.0.0.1:17001,c=127.0.0.1:17002,d=127.0.0.1:17003',
    'http-members': 'a=127.0.0.1:9000,b=127.0.0.1:9001,c=127.0.0.1:9002,d=127.0.0.1:9003',
  })
  expect(kv.stderr.join()).toContain('with 4 nodes and 3 replicas per shard')
  child(0).send({ members, shards: 4 })
  expect(kv.documents()).toMatchObject([{ event: 'joining', id: 'd' }])
  for (let count = 0; count < 2; count++) child(0).send({ members: [...members, 'd'], shards: 4 })
  await kv.until(() => kv.stdout.length >= 2)
  child(0).exit(null, 'SIGKILL')
  await kv.clock.advance(1_000)
  child(1).send('waits for room')
  child(1).exit(5)
  await kv.clock.advance(3_000)
  child(2).exit(6, undefined, 'corrupt')
  expect(await exitCode).toBe(1)
  expect(kv.documents()).toMatchObject(
    ['voter', 'balanced', 'killed', 'full', 'failed'].map((event) => ({ event, id: 'd' })),
  )
})

test('add-node registers no node whose port is in use, and Ctrl-C stops a node that it has started', async () => {
  await prepareRunning()
  kv.listen.mockImplementationOnce((address) => Promise.reject(new ListenFailed(address, new Error('in use'))))
  expect([await kv.run('add-node', data), kv.stderr.join()]).toEqual([4, expect.stringContaining(':6383')])
  expect(kv.requests.join()).not.toContain('PUT')
  const { exitCode } = await start('add-node', data)
  await stop()
  expect(await exitCode).toBe(0)
})

test('remove-node retires a local node, and both membership commands need a running cluster', async () => {
  await prepareRunning()
  expect(await kv.json('remove-node', 'c', data, '--port=7000')).toEqual([0, { node: 'c', removed: true }])
  expect(kv.requests.at(-1)).toBe('DELETE 127.0.0.1:9000/cluster/members/c')
  expect(readdirSync(join(kv.folder, 'c'))).toContain('removed')
  kv.respond = () => 0
  for (const command of [['add-node'], ['remove-node', 'b']])
    expect(await kv.json(...command, data)).toMatchObject([2, { error: { code: 'USAGE' } }])
})

test('add-node and remove-node change no other cluster, and tell a rejection from an unknown outcome', async () => {
  const status = { pid: 0 }
  await prepareRunning({}, status)
  const { respond } = kv
  const failure = async (response: number, ...args: readonly string[]) => {
    kv.respond = (request) => (request.startsWith('GET') ? respond(request) : response)
    const [code, { error }] = await kv.json(...args, data)
    return `${code} ${error?.message}`
  }
  expect(await failure(400, 'add-node')).toMatch(/^2 .* doesn't keep its data in/)
  expect(await failure(400, 'remove-node', 'c')).toMatch(/^2 .* doesn't keep its data in/)
  expect(await failure(400, 'user', 'remove', 'ada')).toMatch(/^1 .* does not use --data/)
  status.pid = process.pid
  expect(await failure(204, 'user', 'remove', 'ada')).toMatch(/^0 /)
  expect(await failure(400, 'add-node', '--host=127.0.0.9')).toMatch(/^2 .* does not support --host/)
  expect(await failure(503, 'add-node')).toMatch(/^2 the leader rejected/)
  for (const lost of [0, 504]) expect(await failure(lost, 'add-node')).toMatch(/^1 cannot tell whether d was added/)
  expect(await failure(400, 'remove-node', 'c')).toMatch(/^2 c was not removed/)
  expect(readdirSync(join(kv.folder, 'c'))).not.toContain('removed')
  kv.respond = (request) => (request.includes(':8381') ? 401 : respond(request))
  expect([await kv.run('add-node', data), kv.stderr.at(-1)]).toEqual([2, expect.stringContaining('without --operator')])
})

test('add-node sends its token, names an earlier learner, and reuses no name', async () => {
  await prepareRunning({}, { retired: ['d'], learners: [{ id: 'e' }] })
  await retireDirectory(join(kv.folder, 'f'))
  writeFileSync(join(kv.folder, 'token'), 'secret')
  const sent = vi.fn(fetch)
  vi.stubGlobal('fetch', sent)
  const { exitCode } = await start('add-node', data, `--as=${kv.folder}`)
  expect(sent.mock.lastCall?.[1]).toMatchObject({ method: 'PUT', headers: { authorization: 'Bearer secret' } })
  expect(kv.stderr.join()).toMatch(/e joined earlier.*remove-node e/)
  expect(settingsOf(0).members?.match(/[a-g]/g)?.join('')).toBe('abceg')
  expect(settingsOf(0).founders).toBe('a,b,c')
  await stop()
  await exitCode
})
