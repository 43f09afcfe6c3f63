/** Tests that the adversary stays within a level's fault model, and that its runs repeat without it. */
import { expect, test } from 'vitest'
import { CHALLENGES } from '#challenges/catalog'
import { start } from '#challenges/designs/lin-kv/raft'
import { simulatedNodes } from '#challenges/harness/cluster'
import { levelOf } from '#challenges/harness/level'
import { planSeed, THOROUGH_SEED_MIN, tacticsOf } from '#challenges/harness/plan'
import { runPlan } from '#challenges/harness/run'
import { SimulationWithStragglers } from '#challenges/harness/stragglers'
import { linKv } from '#challenges/levels/lin-kv'
import type { Node } from '#challenges/node'
import { echoWorkload } from '#challenges/workloads/echo'
import { gateRuns } from '../../harness/exhaustive.ts'
import { seedForEachTactic } from '../solutions.ts'

const levels = CHALLENGES.flatMap((challenge) =>
  challenge.levels.map((_, index) => [challenge.name, index + 1, levelOf(challenge, index + 1)] as const),
).filter(([, , { adversary }]) => adversary !== undefined)

/** Gives every tactic something to react to. */
function chatter(node: Node): void {
  for (const type of ['ask', 'tell']) node.on(type, () => node.disk.set(type, true))
  node.on('echo', ({ echo }) => {
    for (const type of ['ask', 'tell']) for (const peer of node.peers) void node.rpc(peer, { type })
    return { echo }
  })
}

gateRuns().each(levels)(
  'in %s, level %i, the adversary uses only the faults that the page describes',
  async (name, _number, level) => {
    const seeds = seedForEachTactic(level)
    const kinds = level.faults['restart storm'] ? ['crash', 'partition', 'delay'] : Object.keys(level.faults)
    let count = 0
    for (const seed of seeds) {
      const test = { workload: echoWorkload, settings: level, runtime: simulatedNodes(chatter) }
      const { faults } = (await runPlan(test, planSeed({ ...level, rate: 4 }, seed))).scenario
      count += faults.length
      expect(faults.length, `faults of seed ${seed}`).toBeLessThan(1_000)
      for (const fault of faults) {
        const { kind, atMs, untilMs, stallAtMs = atMs } = fault
        const which = `seed ${seed}: ${JSON.stringify(fault)}`
        expect(kinds, which).toContain(kind === 'hold' ? 'delay' : kind)
        expect(untilMs, which).toBeLessThanOrEqual(kind === 'hold' ? atMs + 500 : level.durationMs * 0.75)
        expect(Math.round(atMs - stallAtMs), which).toBeLessThanOrEqual(1_500)
        if (name !== 'unique-ids' || kind !== 'crash') continue
        expect(
          faults.filter((each) => each.kind === kind && each.host === fault.host).length,
          which,
        ).toBeLessThanOrEqual(4)
      }
    }
    expect(count).toBeGreaterThan(seeds.length)
  },
)

test.each(levels)(
  'in %s, level %i, the seeds use the sizes of cluster that the level states',
  (_name, _number, level) => {
    const sizesFrom = (seed: number): Set<number> =>
      new Set(Array.from({ length: 30 }, (_, index) => planSeed({ ...level, rate: 1 }, seed + index).hosts.length))
    const stated = level.adversary?.nodeCounts ?? [level.nodeCount]
    expect(sizesFrom(level.seeds - 20)).toEqual(new Set(stated))
    expect(sizesFrom(THOROUGH_SEED_MIN)).toEqual(new Set(level.adversary?.thoroughNodeCounts ?? stated))
  },
)

gateRuns().each([...new Set(levels.flatMap(([, , { adversary }]) => (adversary ? tacticsOf(adversary) : [])))])(
  'the recorded plan of the tactic "%s" repeats its history',
  async (tactic) => {
    const settings = { ...levelOf(linKv, 3), durationMs: 3_000, rate: 10 }
    const test = { workload: linKv.workload, settings, runtime: simulatedNodes(start) }
    const live = await runPlan(test, { ...planSeed(settings, 40), tactic })
    expect(live.scenario.tactic).toBeUndefined()
    expect(live.history.faults).not.toEqual([])
    expect((await runPlan(test, JSON.parse(JSON.stringify(live.scenario)))).history).toEqual(live.history)
  },
)

test('the messages after a straggler overtake it', async () => {
  const simulation = new SimulationWithStragglers({ seed: 1 })
  const received: string[] = []
  simulation.host('b', (host) => host.onMessage((_from, text) => void received.push(`${text} at ${simulation.nowMs}`)))
  simulation.host('a', (host) => {
    for (const text of ['first', 'second']) host.send('b', text)
  })
  simulation.at(50, simulation.delayNext('a', 'b'))
  await simulation.run(100)
  expect(received).toEqual(['second at 1', 'first at 50'])
})
