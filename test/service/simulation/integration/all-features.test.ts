/** `npm run campaign 7 -- --seeds 1000 --only "one history"` runs this simulation with a thousand seeds. */
import { test } from 'vitest'
import { runSimulations } from '../play.ts'

const SEEDS = Number(process.env.SEEDS ?? 50)

test('all features run together under faults, with two seeds', () => runSimulations(2))

test(
  'under all actions and faults, clients see one history',
  { tags: 'exhaustive', timeout: SEEDS * 1_000 + 60_000 },
  () => runSimulations(SEEDS),
)
