/** Simulates faults that hit shards while they are quiescent, quiescing or waking. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { ELECTION_TIMEOUT } from '#key-value-service/limits/node-limits'
import { exponential } from '#message-passing/distributions'
import type { Simulation } from '#message-passing/simulation'
import type { Segment } from '#networking/transport/segment'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { simulated } from '../../../harness/simulated.ts'
import { ObservedShards, RELEASED } from '../observed-shards.ts'
import { ShardedWorld } from '../sharded-world.ts'

/** `SEEDS=10` runs ten times as many seeds. */
const SCALE = Number(process.env.SEEDS ?? 1)

type Fault = (simulation: Simulation<Segment>, leader: string, followers: readonly string[]) => void

const FAULTS: Readonly<Record<string, Fault>> = {
  crashes: (simulation, leader) => simulation.crash(leader),
  'is paused': (simulation, leader) => simulation.pause(leader),
  'cannot send': ({ network }, leader, followers) => network.partitionOneWay([leader], followers),
  'cannot receive': ({ network }, leader, followers) => network.partitionOneWay(followers, [leader]),
}

const FAILOVERS = 16
const STEP_MS = 5

/** Returns the median time from the fault until the shard has a new leader. */
async function medianFailoverMs(fault: Fault, isQuiescent: boolean): Promise<number> {
  const times: number[] = []
  for (let seed = 1; seed <= FAILOVERS; seed++) {
    const cluster = await ObservedShards.start({ seed, shards: 1, override: () => (isQuiescent ? {} : RELEASED) })
    expect((await cluster.stepsIn(100 + 2 * seed)) === 0).toBe(isQuiescent)
    const { leader, followers } = cluster.roles
    const startMs = cluster.simulation.nowMs
    const tookMs = () => cluster.simulation.nowMs - startMs
    fault(cluster.simulation, leader, followers)
    while (!followers.includes(cluster.roles.leader) && tookMs() < 3_000) await cluster.pass(STEP_MS)
    expect(followers, `seed ${seed}`).toContain(cluster.roles.leader)
    times.push(tookMs())
  }
  return times.sort((one, other) => one - other)[FAILOVERS / 2] ?? Number.NaN
}

test.each(Object.entries(FAULTS))(
  'a quiescent shard is as fast as an awake one to replace a leader that %s',
  async (_, fault) => {
    const [quiescent, awake] = [await medianFailoverMs(fault, true), await medianFailoverMs(fault, false)]
    // The timeouts are random. If they started only when a replica wakes, the difference would exceed 150 ms.
    expect(quiescent).toBeLessThan(awake + 60)
  },
  60_000,
)

const KEYS = ['seat 1', 'seat 2', 'seat 3', 'seat 4'].map(fromText)
const DURATION_MS = 12_000

/** Increments and reads a key at intervals around the time that a shard takes to quiesce. Returns the violations. */
function useRarely(simulation: Simulation<Segment>, world: ShardedWorld, hosts: readonly string[], at: number) {
  const key = KEYS[at] ?? fromText('')
  const violations: string[] = []
  const count = { key, asked: 0, confirmed: 0, violations }
  const read = (id: string) => {
    const least = count.confirmed
    world.node(id)?.read({ kind: 'get', key }, (outcome) => {
      if (outcome.kind !== 'value') return
      const value = Number(new TextDecoder().decode(outcome.value))
      if (value < least || value > count.asked) violations.push(`${id} read ${value} after ${least}`)
    })
  }
  for (let [turn, atMs] = [at, 2_000]; atMs < DURATION_MS; turn++, atMs += 900 + ((turn * 577) % 1_500))
    simulation.at(atMs, () => {
      for (const id of hosts) read(id)
      count.asked += 1
      world.node(hosts[turn % hosts.length] ?? '')?.update({ kind: 'increment', key, by: 1n }, (outcome) => {
        if (outcome.kind !== 'number') return
        count.confirmed += 1
        simulation.at(simulation.nowMs, () => hosts.forEach(read))
      })
    })
  return count
}

test.each([false, true])(
  'rarely used shards lose no write, serve no stale read, and quiesce once the faults end (leases: %s)',
  (leases) =>
    simulated<Segment>(
      {
        hosts: 3,
        durationMs: DURATION_MS,
        seeds: 4 * SCALE,
        shrinkRunsMax: 0,
        copy: (segment) => segment, // segments are never modified
        inWords: formatPeerMessage,
        link: { latencyMs: exponential(1) },
        faults: { crash: 2, pause: 2, partition: 1, 'one-way partition': 2, hold: 1, loss: 1, delay: 1 },
      },
      async (simulation, hosts) => {
        const world = new ShardedWorld(simulation, hosts, KEYS.length, hosts.length)
        let steps = 0
        world.adaptShard = (options) => ({ ...options, ...ELECTION_TIMEOUT, leases, onStep: () => void steps++ })
        const refresh = () => {
          for (const id of hosts) world.node(id)?.refreshServing()
          simulation.at(simulation.nowMs + 100, refresh)
        }
        refresh()
        const counts = KEYS.map((_, at) => useRarely(simulation, world, hosts, at))
        await simulation.run(DURATION_MS + 10_000)
        steps = 0
        await simulation.run(simulation.nowMs + 1_000)
        expect(steps, 'every shard is quiescent').toBe(0)
        for (const { key, asked, confirmed, violations } of counts) {
          expect(violations).toEqual([])
          let value = -1
          world.node(hosts[0] ?? '')?.update({ kind: 'increment', key, by: 0n }, (outcome) => {
            if (outcome.kind === 'number') value = Number(outcome.number)
          })
          await simulation.run(simulation.nowMs + 100)
          expect(value, 'the shard has a leader and all acknowledged increments').toBeGreaterThanOrEqual(confirmed)
          expect(value).toBeLessThanOrEqual(asked)
        }
      },
    ),
  SCALE * 60_000,
)
