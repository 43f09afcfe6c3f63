/**
 * Replaces `check` in the lesson's `testing.ts`, and measures a service's simulation instead of reporting on it. The
 * program's argument selects the measurement, which it prints as JSON on its last line.
 */
import { type Setup, type SimulateOptions, simulate } from 'quorum/sim'
import { cpuMicros, type Measured } from '../measure.ts'
import { findFailingSeeds } from './failing-seeds.ts'

const SEEDS = 100

/** Runs the measurement. */
export async function check(options: SimulateOptions, setup: Setup): Promise<void> {
  const measure = process.argv[2] === 'time' ? time : seedsUntilFailure
  console.log(JSON.stringify(await measure({ timeLimitMs: 120_000, ...options }, setup)))
}

async function time(options: SimulateOptions, setup: Setup): Promise<Measured> {
  const [startMs, before] = [performance.now(), process.cpuUsage()]
  let halfway: NodeJS.CpuUsage | undefined
  await simulate({ ...options, seeds: SEEDS }, (sim) => {
    if (sim.seed > SEEDS / 2) halfway ??= process.cpuUsage()
    return setup(sim)
  })
  const besides = {
    'last 50 seeds': cpuMicros(halfway ?? before) / 1e6,
    'elapsed s': (performance.now() - startMs) / 1_000,
  }
  return { figure: cpuMicros(before) / 1e6, besides }
}

async function seedsUntilFailure(options: SimulateOptions, setup: Setup): Promise<Measured> {
  const { runs, failing } = await findFailingSeeds({ ...options, seeds: SEEDS }, setup)
  const medianWait = (seeds: readonly number[]) => {
    const waits = seeds.map((_, start) => [...seeds.slice(start), ...seeds].findIndex((seed) => failing.has(seed)) + 1)
    return waits.sort((left, right) => left - right)[waits.length >> 1] ?? 0
  }
  const besides = { seeds: medianWait([...new Set(runs)]), 'seeds that fail, %': (100 * failing.size) / SEEDS }
  return { figure: medianWait(runs), besides }
}
