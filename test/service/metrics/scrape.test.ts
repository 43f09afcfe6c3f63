/** What a node's `/metrics` reports. */
import { channel } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import { connect } from 'node:net'
import hooks from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { initialState, type Progress } from '#raft/core/state'
import { DISK_SYNC } from '#raft/disk/fsync.node'
import { untilHeld } from '../http/raw-requests.ts'
import { serveNode } from '../http/served-node.ts'
import { HeldService } from '../redis/redis-client.ts'

test('a node without a leader reports its log position, its storage and its process', async () => {
  const { metrics, service, context } = await serveNode({
    status: { role: 'candidate', leader: undefined, storage: [{ usedBytes: 5, quotaBytes: 0 }] },
  })
  vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(123)
  expect(await metrics()).toMatchObject({
    ...{ quorum_is_leader: 0, quorum_term: 3, quorum_commit_index: 17, quorum_applied_index: 16 },
    ...{ quorum_storage_used_bytes: 5, quorum_storage_quota_bytes: 0 },
    ...{ process_start_time_seconds: performance.timeOrigin / 1_000, process_resident_memory_bytes: 123 },
  })
  Object.assign(service.status, { role: 'leader' })
  expect(await metrics()).toHaveProperty('quorum_is_leader', 1)
  Object.assign(context.options, { externalStore: { name: 'etcd' } })
  expect(await metrics()).not.toHaveProperty('quorum_is_leader')
})

test('connections and commands are counted as in INFO, and the scraper is a connection too', async () => {
  const { redisAddress, metrics, redis } = await serveNode()
  const sockets = [connect(redisAddress), connect(redisAddress)]
  for (const socket of [...sockets, ...sockets]) {
    socket.write('PING\r\n')
    await once(socket, 'data')
  }
  expect(await metrics()).toMatchObject({
    'distributed_active_connections{protocol="redis"}': 2,
    'distributed_active_connections{protocol="http"}': 1,
  })
  await Promise.all(sockets.map((socket) => once(socket.end(), 'close')))
  expect(await redis('INFO stats')).toContain('total_connections_received:3\r\ntotal_commands_processed:5\r\n')
  expect(await metrics()).toMatchObject({
    'distributed_connections_total{protocol="redis"}': 3,
    'distributed_commands_total{protocol="redis"}': 5,
  })
})

test('requests are counted by protocol and store operation, unless they cannot be parsed', async () => {
  const { ask, redis, metrics, composition } = await serveNode()
  for (const line of ['PUT /keys/a', 'GET /keys/a', 'GET /keys?limit=x']) await ask(line)
  await redis('SET a 1', 'GET a', 'GET')
  const counted = Object.entries(await metrics()).filter(([name]) => /^distributed_request.*(total|count)/.test(name))
  expect(counted.map(([name, count]) => `${name.match(/(?<==")\w+/g)} ${count}`)).toEqual([
    ...['http,transaction,done 1', 'http,entry,done 1', 'redis,set,done 1', 'redis,get,done 1'],
    ...['http,write,done 1', 'http,read,done 1', 'redis,write,done 1', 'redis,read,done 1'],
  ])
  expect(composition.statistics?.measurements.writes, 'what the dashboard reads').toEqual([[expect.any(Number), 2]])
})

test('the memory for clients is reported by kind, with its budget, waits and evictions', async () => {
  const { metrics, context } = await serveNode()
  const memory = Object.assign(context.clientMemory, { waits: 4, evictions: 5 })
  memory.uploads.acquire(7)
  memory.open({ remote: '', outputBytes: () => 20_000, stateBytes: () => 30_000, evict() {} }).update()
  expect(await metrics()).toMatchObject({
    'quorum_client_memory_bytes{kind="uploads"}': 7,
    'quorum_client_memory_bytes{kind="output"}': 20_000,
    'quorum_client_memory_bytes{kind="state"}': 30_000,
    quorum_client_memory_limit_bytes: memory.limitBytes,
    quorum_client_memory_waits_total: 4,
    quorum_client_evictions_total: 5,
  })
})

test('counters keep their values after a scrape, and while the node is idle', async () => {
  const { metrics, redis, service, context, clock } = await serveNode({ service: new HeldService() })
  const reply = redis('SET a 1')
  await untilHeld(service, 1)
  service.held.shift()?.settle({ kind: 'not done', reason: 'no majority' })
  await reply
  Object.assign(context.clientMemory, { waits: 1, evictions: 1 })
  for (const idleMs of [1_000, 0, 600_000]) {
    await clock.advance(idleMs)
    expect(await metrics()).toMatchObject({
      'distributed_requests_total{protocol="redis",command="set",outcome="not_done"}': 1,
      'distributed_errors_total{outcome="not_done"}': 1,
      'distributed_connections_total{protocol="redis"}': 1,
      'distributed_commands_total{protocol="redis"}': 1,
      quorum_client_memory_waits_total: 1,
      quorum_client_evictions_total: 1,
    })
  }
})

test('each shard has its own leadership and lag, until it moves away', async () => {
  const { clock, metrics, composition } = await serveNode()
  const [leading, following] = [
    initialState('a.1', ['a.1', 'b.1'], undefined, 0),
    initialState('a', ['a'], undefined, 0),
  ]
  const b: Progress = { nextIndex: 1, matchIndex: 0, hasStart: true, mode: { kind: 'streaming', inFlight: [] } }
  leading.role = { kind: 'leader', followers: new Map([['b.1', b]]), heartbeatDueMs: 0 }
  leading.log.entries.push({ term: 1 })
  for (const [shard, state] of [leading, following].entries())
    composition.hooks.watchShard?.({ shard, nodeOf: (replica) => replica.charAt(0) })(state)
  await clock.advance(100)
  const series = async () => Object.entries(await metrics()).filter(([name]) => /shard_is|_lag_/.test(name))
  const follower = ['quorum_shard_is_leader{shard="1"}', 0]
  expect(await series()).toEqual([
    ['quorum_shard_is_leader{shard="0"}', 1],
    follower,
    ['quorum_follower_lag_seconds{follower="b"}', 0.1],
  ])
  composition.hooks.unwatchShard?.(0)
  expect(await series()).toEqual([follower])
})

test('disk syncs and late timers are measured in seconds', async () => {
  const { clock, metrics, ask } = await serveNode()
  channel(DISK_SYNC).publish(7)
  await clock.advance(40)
  const now = clock.now.bind(clock)
  vi.spyOn(clock, 'now').mockImplementation(() => now() + 8)
  await clock.advance(20)
  expect(await metrics()).toMatchObject({
    'quorum_sync_seconds_bucket{le="0.005"}': 0,
    'quorum_sync_seconds_bucket{le="0.01"}': 1,
    quorum_loop_delay_seconds_count: 3,
    quorum_loop_delay_seconds_sum: 0.008,
  })
  expect((await ask('GET /metrics')).text).toContain('# TYPE quorum_gc_seconds histogram')
})

test('garbage collections are measured by kind', async () => {
  const { NODE_PERFORMANCE_GC_MINOR: minor, NODE_PERFORMANCE_GC_MAJOR: major } = hooks.constants
  const entries = [minor, minor, major].map((kind) => ({ startTime: 1, duration: 7, detail: { kind } }))
  class FakeObserver {
    readonly #report: (list: object) => void
    constructor(report: (list: object) => void) {
      this.#report = report
    }
    observe({ entryTypes }: { readonly entryTypes: readonly string[] }) {
      if (entryTypes.includes('gc')) this.#report({ getEntries: () => entries })
    }
    disconnect() {}
  }
  const install = (PerformanceObserver: unknown) => {
    Object.assign(hooks, { PerformanceObserver })
    syncBuiltinESMExports()
  }
  const original = hooks.PerformanceObserver
  onTestFinished(() => install(original))
  install(FakeObserver)
  expect(await (await serveNode()).metrics()).toMatchObject({
    'quorum_gc_seconds_sum{kind="minor"}': 0.014,
    'quorum_gc_seconds_sum{kind="major"}': 0.007,
  })
})
