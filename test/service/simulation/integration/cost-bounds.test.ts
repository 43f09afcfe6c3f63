/** Scenarios from MIT's labs that bound the cost of operations in messages, bytes and simulated time. */
import { expect, test } from 'vitest'
import type { KeyInput } from '#key-value-service/checker/history-model'
import { ANSWER_MS, SimulatedService } from '#key-value-service/checker/simulated-service'
import type { Outcome } from '#key-value-service/service'
import { SESSIONS_MAX } from '#key-value-service/session'
import { exponential } from '#message-passing/distributions'
import type { Random } from '#message-passing/random'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { DEFAULT_OPTIONS } from '#raft/core/step-context'
import { parseStartIndex } from '#raft/disk/generation-folder'
import { Clients, expectLinearizable, randomOperation } from '../../../07-key-value-service/fixtures/service-clients.ts'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'

const NODES = ['a', 'b', 'c']
const SEEDS = Array.from({ length: 2 * Number(process.env.SEEDS ?? 1) }, (_, at) => at + 1)
const WRITES = 200
const LOG_BYTES_MIN = 1_000

function put(_: Random, key: string, count: number): KeyInput {
  return { kind: 'set', key, value: `${count}` }
}

/** Starts a service, waits for a leader, and counts what the hosts send from then on. */
async function startCluster(seed: number, logBytesMin?: number) {
  const sent = { segments: 0, bytes: 0 }
  const copy = (segment: Segment) => {
    sent.segments += 1
    sent.bytes += SEGMENT_OPTIONS.sizeBytes(segment)
    return segment
  }
  const world = new Simulation<Segment>({ seed, ...SEGMENT_OPTIONS, copy, link: { latencyMs: exponential(1) } })
  const service = new SimulatedService(world, NODES, logBytesMin)
  await world.run(1_000)
  Object.assign(sent, { segments: 0, bytes: 0 })
  const leader = () => service.running.find(({ status }) => status.role === 'leader')
  return { world, service, sent, leader }
}

/** Runs the simulation until the clients have started `count` operations in total. */
async function runUntilStarted(world: Simulation<Segment>, { history }: Clients, count: number): Promise<void> {
  while (history.operations.length < count) await world.run(world.nowMs + 50)
}

/** Returns the start index of a server's log, and the current sizes of its log and snapshot. */
function disk({ folders }: SimulatedService, id: string) {
  const all = folders.get(id)
  const start = Math.max(...(all?.names ?? []).map((name) => parseStartIndex(name) ?? 0))
  let [log, snapshot] = [0, 0]
  for (const name of all?.names ?? []) {
    const files = all?.disk(name)
    for (const file of files?.names ?? []) {
      const { length } = files?.file(file).visible ?? []
      if (file === 'snapshot') snapshot = Math.max(snapshot, length)
      else log += length
    }
  }
  return { start, log, snapshot }
}

test.each([
  ['without snapshots', undefined],
  ['with snapshots', LOG_BYTES_MIN],
])(
  'sequential writes do not wait for heartbeats, and take few messages, %s',
  { tags: 'exhaustive', timeout: 60_000 },
  async (_, logBytesMin) => {
    for (const seed of SEEDS) {
      const { world, service, sent } = await startCluster(seed, logBytesMin)
      const client = new Clients(world, service, { count: 1, keys: 1, pauseMs: 0, choose: put })
      client.start()
      const startMs = world.nowMs
      await runUntilStarted(world, client, WRITES + 1)
      const heartbeats = (world.nowMs - startMs) / DEFAULT_OPTIONS.heartbeatMs
      expect(WRITES / heartbeats, 'writes between two heartbeats').toBeGreaterThan(3)
      expect(sent.segments / WRITES, 'segments per write, including bare acknowledgements').toBeLessThan(20)
      expect(sent.bytes / WRITES, 'bytes per write').toBeLessThan(1_000)
      expectLinearizable(client.history)
    }
  },
)

test('after hundreds of writes to one key, each server’s log and snapshot are small', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  for (const seed of SEEDS) {
    const { world, service } = await startCluster(seed, LOG_BYTES_MIN)
    const client = new Clients(world, service, { count: 1, keys: 1, pauseMs: 0, choose: put })
    client.start()
    await runUntilStarted(world, client, 400)
    for (const id of NODES) {
      const { log, snapshot } = disk(service, id)
      expect(log, `bytes in the log of ${id}`).toBeLessThan(8 * LOG_BYTES_MIN)
      expect(snapshot, `bytes in the snapshot of ${id}`).toBeLessThan(500)
      expect(snapshot, `bytes in the snapshot of ${id}`).toBeGreaterThan(0)
    }
    expectLinearizable(client.history)
  }
})

test('a server that was partitioned during log compaction installs a snapshot, and serves clients from it', async () => {
  for (const seed of SEEDS) {
    const { world, service, leader } = await startCluster(seed, LOG_BYTES_MIN)
    const behind = NODES.find((id) => id !== leader()?.status.id) ?? ''
    const others = NODES.filter((id) => id !== behind)
    const node = (id: string) => service.node(id)
    const applied = node(behind)?.status.appliedIndex ?? 0
    world.network.partition([behind], others)
    const writers = new Clients(world, { members: others, node }, { count: 3, keys: 5, choose: randomOperation })
    writers.start()
    await runUntilStarted(world, writers, 200)
    writers.stop()
    await world.run(world.nowMs + 2 * ANSWER_MS)
    for (const id of others) expect(disk(service, id).start, `the start of the log of ${id}`).toBeGreaterThan(applied)

    world.network.repair()
    await world.run(world.nowMs + 3_000)
    world.crash(others.find((id) => id !== leader()?.status.id) ?? '') // the quorum now needs the lagging server
    const { history } = writers
    const readers = new Clients(
      world,
      { members: [behind], node },
      { count: 3, keys: 5, choose: randomOperation, history },
    )
    readers.start()
    const answered = () => history.operations.filter(({ answeredAt }) => answeredAt < Infinity).length
    const before = answered()
    await runUntilStarted(world, readers, history.operations.length + 50)
    expect(answered() - before, 'responses from the server that lagged').toBeGreaterThan(30)
    expectLinearizable(history)
  }
}, 60_000)

test('10,000 sessions with one write each take less than 200 bytes each, and nothing once they are closed', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const { world, service, leader } = await startCluster(1)
  const node = leader()
  const bytes = () => [...(node?.capture() ?? [])].reduce((sum, piece) => sum + piece.length, 0)
  const outcomes: Outcome[] = []
  const settle = (outcome: Outcome) => void outcomes.push(outcome)
  const value = fromText('v')
  const write = { kind: 'set', key: fromText('k'), value } as const
  for (let n = 0; n < SESSIONS_MAX; n++) node?.update({ kind: 'openSession' }, settle)
  await world.run(world.nowMs + 500)
  const sessions = outcomes.splice(0).map((outcome) => (outcome.kind === 'number' ? Number(outcome.number) : 0))
  for (const session of sessions) node?.update({ kind: 'inSession', session, serial: 1, firstOpen: 1, write }, settle)
  await world.run(world.nowMs + 500)
  expect(outcomes.splice(0)).toEqual(sessions.map(() => ({ kind: 'done' })))
  expect(bytes() / SESSIONS_MAX, 'bytes per session').toBeLessThan(200)
  for (const session of sessions) node?.update({ kind: 'closeSession', session }, settle)
  await world.run(world.nowMs + 500)
  expect(bytes(), 'bytes for one key and no sessions').toBeLessThan(100)
  for (const id of NODES) expect(service.node(id)?.status.appliedIndex).toBe(node?.status.appliedIndex)
})
