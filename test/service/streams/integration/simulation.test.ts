/** `npm run campaign 9 -- --seeds 1000 --only "each event"` runs this simulation with 1,000 seeds. */
import { test } from 'vitest'
import { runSimulations } from '../../simulation/play.ts'
import { EVENTS_MAX, StreamWorkload } from '../stream-workload.ts'

const SEEDS = Number(process.env.SEEDS ?? 30)
const run = (seeds: number) => runSimulations(seeds, { 'an event': EVENTS_MAX }, (world) => new StreamWorkload(world))

test('streams deliver their events under faults, with two seeds', () => run(2))

test(
  'under any faults, each event is delivered to a worker, and never again after it is acknowledged',
  { tags: 'exhaustive', timeout: SEEDS * 1_000 + 60_000 },
  () => run(SEEDS),
)
