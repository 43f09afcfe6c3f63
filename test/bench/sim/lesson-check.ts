/**
 * Replaces `check` in the lesson's `testing.ts`, and measures a service's simulation instead of reporting on it. The
 * program's argument selects the measurement, which it prints as JSON on its last line.
 */
import { type CheckResult, type Setup, type SimulateOptions, simulate } from 'quorum/sim'
import type { Measured } from '../measure.ts'

const SEEDS = 100
const BUG_SEEDS = 200

/** Runs the measurement. */
export async function check(options: SimulateOptions, setup: Setup): Promise<void> {
  const measure = process.argv[2] === 'time' ? time : seedsUntilFailure
  console.log(JSON.stringify(await measure({ timeLimitMs: 120_000, ...options }, setup)))
}

async function time(options: SimulateOptions, setup: Setup): Promise<Measured> {
  const before = process.cpuUsage()
  await simulate({ ...options, seeds: SEEDS }, setup)
  const { user, system } = process.cpuUsage(before)
  return { figure: (user + system) / 1e6, besides: {} }
}

/** The checks only record their violations, so that one simulation finds every seed that fails. */
async function seedsUntilFailure(options: SimulateOptions, setup: Setup): Promise<Measured> {
  const failing = new Set<number>()
  const runs: number[] = []
  await simulate({ ...options, seeds: BUG_SEEDS }, (sim) => {
    if (sim.seed > 0) runs.push(sim.seed)
    const record = (result: CheckResult) => void (result === true || failing.add(sim.seed))
    return setup({
      ...sim,
      always: (name, holds) => sim.always(name, () => record(holds())),
      atEnd: (name, holds) => sim.atEnd(name, async () => record(await holds())),
    })
  })
  if (failing.size === 0) throw new Error(`none of ${BUG_SEEDS} seeds found the bug`)
  const medianWait = (seeds: readonly number[]) => {
    const waits = seeds.map((_, start) => [...seeds.slice(start), ...seeds].findIndex((seed) => failing.has(seed)) + 1)
    return waits.sort((left, right) => left - right)[waits.length >> 1] ?? 0
  }
  const besides = { seeds: medianWait([...new Set(runs)]), 'seeds that fail, %': (100 * failing.size) / BUG_SEEDS }
  return { figure: medianWait(runs), besides }
}
