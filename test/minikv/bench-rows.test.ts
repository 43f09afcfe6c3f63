/** The table of `npm run minikv bench`. */
import { expect, test } from 'vitest'
import { rowOf } from '../../chapters/commands/minikv/bench/bench.ts'
import type { Measurement } from '../../chapters/commands/minikv/bench/load.ts'

function roundOf(perSecond: number, p99Ms: number, memoryMb: number): Measurement {
  const writes = { perSecond, p99Ms, p50Ms: 1, clientCores: 0, refused: 0 }
  return { writes, reads: { ...writes, perSecond: 2 * perSecond, p99Ms: p99Ms / 2 }, memoryMb }
}

test('each figure of a row is its own median over the rounds', () => {
  const rounds = [roundOf(900, 30, 100), roundOf(5_000, 200, 90), roundOf(6_000, 25, 120)]
  expect(rowOf('ours', rounds).split(/ {2,}/)).toEqual(['ours', '5,000', '30.0 ms', '10,000', '15.0 ms', '100 MB'])
})
