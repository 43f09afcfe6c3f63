import { expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { exponential } from '#message-passing/distributions'
import { formatMessageShort } from '#raft/core/format'
import type { Message } from '#raft/core/messages'
import { nextStep } from '#streams-and-shards/move'
import { type Answer, SimulatedShard } from '#streams-and-shards/simulated/shard'
import { simulated } from '../harness/simulated.ts'
import { moving, movingWorld } from './shard-move-simulation.ts'

/** `SEEDS=10` runs ten times as many seeds. A long run also needs `--testTimeout 0`. */
const SEEDS = 8 * Number(process.env.SEEDS ?? 1)

test('a shard moves while clients write, and nodes and controllers fail', () =>
  simulated<Message>({ ...movingWorld, seeds: SEEDS }, moving))

test('no client loses a response during a move', () => {
  const world = {
    hosts: 1,
    durationMs: 1,
    seeds: 3,
    twiceEvery: 3,
    shrinkRunsMax: 0,
    copy: (message: Message) => message,
    inWords: formatMessageShort,
  }
  return simulated<Message>({ ...world, link: { latencyMs: exponential(2) } }, async (simulation) => {
    const shard = new SimulatedShard(simulation, ['a', 'b', 'c'])
    let wanted = ['a', 'b', 'c']
    simulation.host('controller', async ({ clock }) => {
      for (;;) {
        await sleep(clock, 5)
        const seen = shard.observe()
        const step = seen && nextStep(seen, wanted)
        if (seen !== undefined && step !== undefined) shard.carryOut(step, seen)
      }
    })
    const answers = new Map<Answer, number>()
    for (let atMs = 500; atMs < 2_500; atMs += 3) {
      simulation.at(atMs, () => {
        const node = 'abcdef'[atMs % 6] ?? ''
        shard.ask(node, Uint8Array.of(1), (answer) => answers.set(answer, (answers.get(answer) ?? 0) + 1))
      })
    }
    for (const next of ['bcd', 'def', 'abc']) {
      await simulation.run(simulation.nowMs + 600)
      wanted = [...next]
    }
    await simulation.run(4_000)
    expect(
      shard
        .observe()
        ?.replicas.map(({ node }) => node)
        .toSorted(),
      'the shard’s nodes after three moves',
    ).toEqual(wanted)
    const rule = 'nothing failed, so every request must get a response or a redirect'
    expect(answers.get('unknown') ?? 0, rule).toBe(0)
    expect(answers.get('done'), 'completed requests').toBeGreaterThan(200)
  })
})
