/** The data that the dashboard receives, and what it derives from that data. */

import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { json } from '#key-value-service/http/message'
import { PeerClient } from '#key-value-service/http/peer-client'
import type { Handler } from '#key-value-service/http/route'
import { serveHttp } from '#key-value-service/http/server.node'
import { NodeService } from '#key-value-service/node/node-service'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { RunningServer } from '#networking/running-server.node'
import { formatAddress } from '#networking/transport'
import { TcpTransport } from '#networking/transport/tcp.node'
import { BasicMetrics, Latencies } from '#operations/dashboard/basic-metrics'
import { bucketsBetween, percentile, totalCount } from '#operations/dashboard/buckets'
import { ClusterPoller } from '#operations/dashboard/cluster-poller.node'
import { EventLog } from '#operations/dashboard/event-log'
import { FaultInjector } from '#operations/dashboard/fault-injection/fault-injector.node'
import { ReplicationLag } from '#operations/dashboard/replication-lag'
import type { Report } from '#operations/dashboard/report'
import { dashboardRoutes } from '#operations/dashboard/routes.node'
import { Timeline } from '#operations/dashboard/timeline'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { notOnWindows } from '../../../harness/windows.ts'
import { HeldService } from '../../redis/redis-client.ts'

const page = join(import.meta.dirname, '../../../../solutions/operations/dashboard/page')
const numbers = await import(pathToFileURL(join(page, 'numbers.js')).href)

describe('latencies', () => {
  test('a percentile is at most an eighth too high, across the whole range', () => {
    const latencies = new Latencies()
    const durations = Array.from({ length: 1_000 }, (_, index) => 0.02 * 1.012 ** index)
    for (const duration of durations) latencies.add(duration)
    for (const share of [0.01, 0.5, 0.99]) {
      const exact = durations[Math.ceil(1_000 * share) - 1] ?? 0
      const found = percentile(latencies.buckets, share) ?? 0
      expect(found / exact, `quantile ${share} is ${exact} ms`).toBeGreaterThanOrEqual(0.999)
      expect(found / exact).toBeLessThanOrEqual(1.126)
    }
  })

  test('zero and infinite latencies are counted too', () => {
    const latencies = new Latencies()
    for (const duration of [0, 1e9, Number.POSITIVE_INFINITY]) latencies.add(duration)
    expect(totalCount(latencies.buckets)).toBe(3)
  })

  test('the difference between two samples is shown, and a restarted node counts from 0', () => {
    const latencies = new Latencies()
    latencies.add(1)
    const before = latencies.buckets
    latencies.add(1)
    latencies.add(100)
    const between = bucketsBetween(latencies.buckets, before)
    expect(totalCount(between)).toBe(2)
    const restarted = new Latencies()
    restarted.add(5)
    expect(totalCount(bucketsBetween(restarted.buckets, before))).toBe(1)
  })
})

test('the metrics wrapper passes on a read’s staleness limit and age', () => {
  const service = Object.assign(new HeldService(), {
    read(_: unknown, settle: (outcome: { readonly kind: 'absent' }, ageMs?: number) => void, ageMsMax?: number) {
      settle({ kind: 'absent' }, ageMsMax)
    },
  })
  const reported: unknown[] = []
  const measurements = new BasicMetrics(new VirtualClock())
  measurements.around(service).read({ kind: 'size' }, (outcome, ageMs) => reported.push(outcome, ageMs), 5_000)
  expect(reported).toEqual([{ kind: 'absent' }, 5_000])
  expect(totalCount(measurements.reads)).toBe(1)
})

test('simultaneous reports from several nodes merge into one event, and a later repeat is a new event', () => {
  const event = (atMs: number, text = 'a restarted') => ({ atMs, text })
  const merged = numbers.mergedEvents(
    [
      [event(0), event(30_000)],
      [event(5), event(100, 'b was killed')],
    ],
    12,
  )
  expect(merged).toEqual([event(30_000), event(100, 'b was killed'), event(0)])
  expect(numbers.mergedEvents([merged], 1)).toEqual([event(30_000)])
})

test.each([
  [['c was cut off', 'c was reconnected', 'c was cut off'], 1],
  [['c has a full disk for five seconds', 'c has a full disk for five seconds'], 1],
  [['a – b was cut', 'a – b was restored', 'a – b was cut'], 2],
  [['c has exited', 'c restarted', 'c has exited', 'c restarted'], 2],
])('the events %j are each listed once, if %i of the nodes report them a second apart', (texts, reporterCount) => {
  const reports = Array.from({ length: reporterCount }, (_, delayMs) =>
    texts.map((text, index) => ({ atMs: index * 1_000 + delayMs, text })),
  )
  expect(numbers.mergedEvents(reports, 12).reverse()).toEqual(reports[0])
})

test('a cut link stays cut when its node restarts, until it is restored', () => {
  const folder = temporaryFolder('faults')
  const address = { host: '127.0.0.1', port: 1 }
  const restart = () => new FaultInjector(folder, new TcpTransport(), new Map([['a', address]]))
  restart().cutLink('a', true)
  expect(restart().network.isLinkCut(address)).toBe(true)
  restart().cutLink('a', false)
  expect(restart().cutFrom).toEqual([])
})

test('a restarted node that reports the known leader does not count as an election', () => {
  const event = (atMs: number, text = 'a leads term 2') => ({ atMs, text })
  const reported = [
    [event(60_000), event(70_000, 'b leads term 3')],
    [event(5)],
    [event(0), event(100, 'b was killed')],
  ]
  expect(numbers.electionsIn(reported)).toEqual([event(0), event(70_000, 'b leads term 3')])
  expect(numbers.mergedEvents(reported, 12)).not.toContainEqual(event(60_000))
})

describe('a node’s timeline', () => {
  const report = { pid: 1, process: 'one', events: [], writes: [], reads: [], failed: [] } as unknown as Report // no other field is read
  const seen = (more: Partial<Report> = {}) => ({ id: 'a', address: '', report: { ...report, ...more } })
  const silent = { id: 'a', address: '' }

  test('reports operations as rates, and excludes failures from the latencies', () => {
    const recent = new Timeline()
    recent.record(1_000, [seen({ writes: [[2, 10]] })])
    recent.record(3_000, [
      seen({
        writes: [
          [2, 30],
          [5_000, 2],
        ],
        failed: [[5_000, 2]],
      }),
    ])
    expect(recent.moments.at(-1)).toEqual({ atMs: 3_000, writes: 11, reads: 0, failed: 1, half: 2, most: 2 })
    expect(recent.rateOf('a')).toBe(11)
  })

  test('keeps only the last two minutes', () => {
    const recent = new Timeline()
    for (let atMs = 0; atMs <= 500_000; atMs += 1_000) recent.record(atMs, [seen()])
    expect(recent.moments).toHaveLength(120)
  })

  test('fills its gaps from another node, and leaves gaps that no node observed', () => {
    const [recent, other] = [new Timeline(), new Timeline()]
    for (const atMs of [1_000, 2_000, 9_000]) recent.record(atMs, [seen()])
    for (const atMs of [2_100, 3_100, 4_100]) other.record(atMs, [seen()])
    recent.add(other.moments, [{ atMs: 3_000, text: 'b has exited' }])
    expect(recent.moments.map(({ atMs }) => atMs)).toEqual([1_000, 2_000, 3_100, 4_100, 9_000])
    expect(recent.events.map(({ text }) => text)).toEqual(['b has exited'])
  })

  test('keeps recording after it has merged samples from a node whose clock is ahead', () => {
    const [recent, ahead] = [new Timeline(), new Timeline()]
    for (const atMs of [1_000, 2_000]) recent.record(atMs, [seen()])
    for (const atMs of [301_000, 302_000]) ahead.record(atMs, [seen()])
    recent.add(ahead.moments)
    recent.record(3_000, [seen()])
    expect(recent.moments.map(({ atMs }) => atMs)).toEqual([1_000, 2_000, 3_000])
  })

  test('keeps recording when its clock is set back, and computes no rate for a negative interval', () => {
    const recent = new Timeline()
    recent.record(301_000, [seen()])
    recent.record(1_000, [seen({ writes: [[2, 10]] })])
    recent.record(2_000, [seen({ writes: [[2, 30]] })])
    expect(recent.moments).toMatchObject([
      { atMs: 1_000, writes: 0 },
      { atMs: 2_000, writes: 20 },
    ])
  })

  test('records an election only from the report of its winner', () => {
    const texts = ['a leads term 1', 'b leads term 2', 'shard 1 on b leads term 2', 'shard 2 on a leads term 3']
    const recent = new Timeline()
    recent.record(1_000, [seen({ events: texts.map((text) => ({ atMs: 500, text })) })])
    expect(recent.events.map(({ text }) => text)).toEqual(['a leads term 1', 'shard 2 on a leads term 3'])
  })

  test('records that a node exited and restarted, but not that it has yet to start', () => {
    const recent = new Timeline()
    recent.record(0, [silent])
    recent.record(1_000, [seen()])
    recent.record(2_000, [{ ...silent, process: { pid: 1, state: 'ended' } }])
    recent.record(3_000, [seen({ pid: 2, process: 'two' })])
    recent.record(4_000, [silent])
    recent.record(5_000, [seen({ pid: 2, process: 'two' })])
    expect(recent.events.map(({ text }) => text)).toEqual([
      'a has exited',
      'a restarted',
      'a is not responding',
      'a is responding again',
    ])
  })
})

describe('replication lag', () => {
  const at = (index: number) => ({ commitIndex: index, appliedIndex: index }) as Report // no other field is read
  const sharded = (...indexes: readonly (readonly [shard: number, index: number])[]): Report => ({
    ...at(1),
    shards: 2,
    replicas: indexes.map(([shard, index]) => ({
      shard,
      role: 'follower',
      term: 1,
      commitIndex: index,
      appliedIndex: index,
    })),
  })

  test('ignores entries of the last second, and counts older ones', () => {
    const lag = new ReplicationLag()
    lag.record(0, [at(100), at(97)])
    expect(lag.of(at(97)), 'there is no earlier poll to compare with').toBeUndefined()
    lag.record(700, [at(170), at(168)])
    lag.record(1_000, [at(200), at(196), at(60)])
    expect([lag.of(at(196)), lag.of(at(60))]).toEqual([0, 40])
    lag.record(1_700, [at(270), at(60)])
    expect(lag.of(at(60))).toBe(110)
  })

  test('compares a node only with the shards that it holds', () => {
    const lag = new ReplicationLag()
    for (const atMs of [0, 1_000]) lag.record(atMs, [sharded([0, 10], [1, 500])])
    expect([lag.of(sharded([0, 10])), lag.of(sharded([0, 7], [1, 480]))]).toEqual([0, 23])
  })
})

describe('a node’s dashboard', () => {
  const handedOver: string[] = []
  let server: RunningServer
  /** Node a's report, or `undefined` if it does not respond. */
  let reported: object | undefined
  /** The Authorization header that node a requires. */
  let admitted: string | undefined
  const REPORT = { id: 'a', events: [], writes: [], reads: [] }

  beforeEach(async () => {
    reported = undefined
    admitted = undefined
    const clock = new VirtualClock()
    const watches = new Watches({ clock, revision: 0, hasLeader: () => true })
    const options = {
      id: 'b', // the leader, according to the service
      service: new NodeService(
        new HeldService(),
        new PeerClient(clock, async (_, { target }, { authorization }) =>
          reported && target === '/dashboard/node' && authorization === admitted ? json(reported) : undefined,
        ),
      ),
      eventLog: new EventLog(),
      measurements: new BasicMetrics(clock),
      addresses: new Map([
        ['a', { host: '127.0.0.1', port: 1 }], // nothing listens there
        ['b', { host: '127.0.0.1', port: 2 }],
      ]),
      handOver: async (to: string) => void handedOver.push(to),
      listKeys: (({ target }, respond) => respond(json({ target }))) satisfies Handler,
      playground: new FaultInjector(
        temporaryFolder('faults'),
        new TcpTransport(),
        new Map([['a', { host: '127.0.0.1', port: 1 }]]),
      ),
    }
    const routes = dashboardRoutes(options, new ClusterPoller(options))
    server = await serveHttp(new HeldService(), watches, { host: '127.0.0.1', port: 0 }, routes)
  })
  afterEach(() => server.close())

  const request = (path: string, init: RequestInit = {}) =>
    fetch(`http://${formatAddress(server.address)}${path}`, init)
  const post = (path: string, value: unknown, headers: Record<string, string> = {}) =>
    request(path, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(value),
    })

  test('shows the other nodes too, including unresponsive ones', async () => {
    const { nodes } = await (await request('/dashboard/cluster')).json()
    expect(nodes).toMatchObject([{ id: 'a' }, { id: 'b', report: { term: 3, leader: 'b', isCut: false } }, { id: 'c' }])
    expect(nodes[0]).not.toHaveProperty('report')
  })

  test('shows nodes that require authentication, once an authenticated user has opened it', async () => {
    reported = { ...REPORT, pid: 1, process: 'one of another machine' }
    admitted = 'Bearer secret'
    const isSeen = async (headers = {}) => {
      const { nodes } = await (await request('/dashboard/cluster', { headers })).json()
      return nodes[0].report !== undefined
    }
    expect([await isSeen(), await isSeen({ authorization: admitted }), await isSeen()]).toEqual([false, true, true])
  })

  test('may load nothing from other origins, may connect only to members, and references only files that exist', async () => {
    const answer = await request('/')
    const policy = answer.headers.get('content-security-policy')?.split('; ')
    expect(policy).toEqual(expect.arrayContaining(["default-src 'none'", "script-src 'self'", "style-src 'self'"]))
    expect(policy).toContain("connect-src 'self' http://127.0.0.1:1 http://127.0.0.1:2")
    const paths = (await answer.text()).match(/(?<=(?:src|href)=")\/[^"]+/g) ?? []
    for (const path of paths) expect((await request(path)).status, path).toBe(200)
    expect(paths).toHaveLength(6)
  })

  test('lists keys through the client route, so that the node can fetch the keys of other nodes', async () => {
    const answer = await request('/dashboard/keys/b?prefix=load&limit=10')
    expect(await answer.json()).toEqual({ target: '/keys?prefix=load&limit=10' })
  })

  test('transfers leadership', async () => {
    expect((await post('/leadership', { to: 'a' })).status).toBe(204)
    expect(handedOver).toEqual(['a'])
    expect((await post('/leadership', { to: 'b' })).status).toBe(204)
    expect((await post('/leadership', { to: 'x' })).status).toBe(400)
  })

  test('partitions a node, and reconnects it', async () => {
    const isCut = async () => (await (await request('/dashboard/node')).json()).isCut
    expect((await post('/playground', { node: 'b', act: 'cut' })).status).toBe(204)
    expect(await isCut()).toBe(true)
    await post('/playground', { node: 'b', act: 'join' })
    expect(await isCut()).toBe(false)
    expect((await post('/playground', { node: 'b', act: 'hug' })).status).toBe(400)
  })

  test('records one event if a cut arrives twice, as its retry does', async () => {
    for (const act of ['cut', 'cut', 'join', 'cut']) await post('/playground', { node: 'b', act })
    const { events }: Report = await (await request('/dashboard/node')).json()
    expect(events.map(({ text }) => text)).toEqual(['b was cut off', 'b was reconnected', 'b was cut off'])
  })

  test('cuts one link without affecting the others', async () => {
    const report = async () => (await request('/dashboard/node')).json()
    expect((await post('/playground', { node: 'b', act: 'cut', from: 'a' })).status).toBe(204)
    expect(await report()).toMatchObject({ isCut: false, cutFrom: ['a'] })
    await post('/playground', { node: 'b', act: 'join', from: 'a' })
    expect(await report()).toMatchObject({ cutFrom: [] })
  })

  test('does not kill a local process that has the same pid as a node on another machine', async () => {
    const child = spawn(process.execPath, ['--eval', 'setTimeout(() => {}, 60_000)'])
    onTestFinished(() => void child.kill('SIGKILL'))
    reported = { ...REPORT, pid: child.pid, process: 'one of another machine' }
    await request('/dashboard/cluster')
    const answer = await post('/playground', { node: 'a', act: 'kill' })
    expect([answer.status, (await answer.json()).detail]).toEqual([503, 'a is not running on this machine'])
  })

  test('pauses and resumes a process', async (context) => {
    notOnWindows(context, 'has no signal that pauses a process')
    const child = spawn(process.execPath, ['--eval', 'setTimeout(() => {}, 60_000)'])
    onTestFinished(() => void child.kill('SIGKILL'))
    const pid = child.pid ?? 0
    reported = { ...REPORT, pid, process: await processIdentity(pid) }
    await request('/dashboard/cluster')
    reported = undefined
    const stateOfA = async () => (await (await request('/dashboard/cluster')).json()).nodes[0].process.state
    const untilState = async (state: string) => {
      while ((await stateOfA()) !== state); // signals are delivered asynchronously
    }
    expect((await post('/playground', { node: 'a', act: 'pause' })).status).toBe(204)
    await untilState('paused')
    expect((await post('/playground', { node: 'a', act: 'resume' })).status).toBe(204)
    await untilState('runs')
  })

  test('rejects requests from pages of other sites', async () => {
    const headers = { origin: 'https://elsewhere.example' }
    expect((await post('/playground', { node: 'b', act: 'cut' }, headers)).status).toBe(403)
    expect((await request('/dashboard/cluster', { headers })).status).toBe(403)
  })
})

test('a rate that is shown as 1 has a singular noun', () => {
  const legends = [0, 1.2, 2, 1_000].map((rate) => numbers.formatCount(rate, 'read'))
  expect(legends).toEqual(['0 reads', '1 read', '2 reads', '1.0k reads'])
})
