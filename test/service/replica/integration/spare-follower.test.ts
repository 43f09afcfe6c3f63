import { expect, test } from 'vitest'
import { SPARE_FOLLOWER_DELAY_MS } from '#key-value-service/limits/node-limits'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'

const SET = { kind: 'set', key: fromText('x'), value: fromText('1') } as const

/** Starts three nodes and waits for a leader. Links are fast, so several writes fit into the spare follower's delay. */
async function startCluster() {
  const world = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(0.1) } })
  const service = new SimulatedService(world, ['a', 'b', 'c'])
  const saves = new Map<string, number>()
  service.adapt = (options) => ({ ...options, onStep: (state) => saves.set(state.id, state.saves) })
  await world.run(1_000)
  const leader = service.members.find((id) => service.node(id)?.status.role === 'leader') ?? ''
  const followers = service.members.filter((id) => id !== leader)
  /** Starts a client that writes in a closed loop. The returned list collects the latency of each write. */
  const writeAt = (id: string, latenciesMs: number[] = []): readonly number[] => {
    const startMs = world.nowMs
    service.node(id)?.update(SET, ({ kind }) => {
      latenciesMs.push(kind === 'done' ? world.nowMs - startMs : Infinity)
      writeAt(id, latenciesMs)
    })
    return latenciesMs
  }
  const run = (ms: number) => world.run(world.nowMs + ms)
  /** Returns the followers, sorted by their number of saves in descending order. */
  const bySaves = () => followers.toSorted((one, other) => (saves.get(other) ?? 0) - (saves.get(one) ?? 0))
  return { world, service, leader, saves, writeAt, run, bySaves }
}

test('the spare follower saves less often, and lags by at most the writes of one delay', async () => {
  const { service, leader, saves, writeAt, run, bySaves } = await startCluster()
  const latenciesMs = writeAt(leader)
  await run(500)
  const [needed = '', spare = ''] = bySaves()
  expect(saves.get(needed)).toBeGreaterThanOrEqual(latenciesMs.length)
  expect(saves.get(spare)).toBeLessThan(latenciesMs.length / 2)
  const lag = (service.node(leader)?.status.appliedIndex ?? 0) - (service.node(spare)?.status.appliedIndex ?? 0)
  expect(lag).toBeLessThanOrEqual((latenciesMs.length / 500) * SPARE_FOLLOWER_DELAY_MS + 2)
})

test('when the needed follower crashes, only one write waits for the spare follower’s delay', {
  tags: 'exhaustive',
}, async () => {
  const { world, leader, writeAt, run, bySaves } = await startCluster()
  const latenciesMs = writeAt(leader)
  await run(500)
  const [before, usualMs] = [latenciesMs.length, Math.max(...latenciesMs.slice(-100))]
  world.crash(bySaves()[0] ?? '')
  await run(200)
  const after = latenciesMs.slice(before)
  expect(after.length).toBeGreaterThan(100)
  expect(Math.max(...after)).toBeLessThanOrEqual(usualMs + SPARE_FOLLOWER_DELAY_MS)
  expect(after.filter((ms) => ms > 1.01 * usualMs).length).toBeLessThanOrEqual(1)
})

test('a read at the spare follower never waits for the delay, whenever it arrives', {
  tags: 'exhaustive',
}, async () => {
  const latenciesMs: number[] = []
  for (let laterMs = 0; laterMs < SPARE_FOLLOWER_DELAY_MS; laterMs++) {
    const { world, service, leader, writeAt, run, bySaves } = await startCluster()
    const writes = writeAt(leader)
    await run(100 + laterMs)
    const startMs = world.nowMs
    service.node(bySaves()[1] ?? '')?.read({ kind: 'get', key: SET.key }, () => latenciesMs.push(world.nowMs - startMs))
    await run(100)
    expect(latenciesMs.at(-1)).toBeLessThanOrEqual(2 * (writes.at(-1) ?? 0))
  }
  expect(latenciesMs).toHaveLength(SPARE_FOLLOWER_DELAY_MS)
})
