/** Compares the harness's figures with those in Maelstrom's guide, `doc/03-broadcast/02-performance.md`. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { broadcast } from '#challenges/levels/broadcast'
import { FORWARD_ONCE, solutionOf } from '../solutions.ts'

test.each([
  ['grid', 27.8, 452],
  ['tree4', 12.0, 386],
  ['total', 290.6, 77],
])(
  'forwarding once on a %s topology takes about %d messages per operation and %d ms',
  async (topology, messages, latencyMs) => {
    const level = {
      title: topology,
      seeds: 1,
      nodeCount: 25,
      durationMs: topology === 'total' ? 6_000 : 20_000,
      rate: 100,
      latencyMs: 100,
      latencyDistribution: 'constant',
      options: { topology },
    } as const
    const { failure, figures } = await runLevel({ ...broadcast, levels: [level] }, 1, await solutionOf(FORWARD_ONCE))
    expect(failure?.text).toBeUndefined()
    expect(
      Math.abs(Number(figures.messagesPerOperation) / messages - 1),
      `${figures.messagesPerOperation} messages`,
    ).toBeLessThan(0.15)
    expect(Math.abs(Number(figures.medianLatencyMs) / latencyMs - 1), `${figures.medianLatencyMs} ms`).toBeLessThan(
      0.15,
    )
  },
  120_000,
)
