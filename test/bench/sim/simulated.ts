/** The simulated side of the benchmark, as a program. Its argument selects the measurement, which it prints as JSON. */
import { writeFileSync } from 'node:fs'
import { type Setup, type SimulateOptions, SimulationFailure, simulate } from 'quorum/sim'
import { BOX_OFFICE, boxOffice, WITHOUT_IDEMPOTENCE } from '../../sim/box-office.ts'
import type { Measured } from '../measure.ts'

const SEEDS = 100
const MANY_SEEDS = 1_000
const BUG_SEEDS = 50

/** Runs the seeds on the correct example, and calls `onRun` at the start of each run. */
async function timed(seeds: number, onRun = (_seed: number) => {}, system = boxOffice(BOX_OFFICE)) {
  const [startMs, before] = [performance.now(), process.cpuUsage()]
  let simulatedSeconds = 0
  await simulate({ seeds }, (sim) => {
    onRun(sim.seed)
    system(sim)
    sim.atEnd('the run is counted', () => {
      simulatedSeconds += sim.nowMs / 1_000
    })
  })
  const { user, system: kernel } = process.cpuUsage(before)
  return { seconds: (performance.now() - startMs) / 1_000, cpuSeconds: (user + kernel) / 1e6, simulatedSeconds }
}

async function speed(): Promise<Measured> {
  const [cold, warm] = [await timed(SEEDS), await timed(SEEDS)]
  const besides = {
    'elapsed s': cold.seconds,
    'simulated s per CPU s': cold.simulatedSeconds / cold.cpuSeconds,
    'again, CPU s': warm.cpuSeconds,
    'again, simulated s per CPU s': warm.simulatedSeconds / warm.cpuSeconds,
  }
  return { figure: cold.cpuSeconds, besides }
}

async function memory(system?: Setup): Promise<Measured> {
  const heapMb = new Map<number, number>()
  const { cpuSeconds, simulatedSeconds } = await timed(
    MANY_SEEDS,
    (seed) => {
      if (seed % SEEDS !== 0 && seed % SEEDS !== SEEDS - 1) return
      globalThis.gc?.() // once before the measured seed too, so that finalizers have run
      heapMb.set(seed, process.memoryUsage().heapUsed / 1e6)
    },
    system,
  )
  const [early = 0, late = 0] = [heapMb.get(SEEDS), heapMb.get(MANY_SEEDS)]
  const besides = {
    'MB at seed 100': early,
    'MB at seed 1,000': late,
    'simulated s per CPU s': simulatedSeconds / cpuSeconds,
  }
  return { figure: late - early, besides }
}

function processMemory(): Promise<Measured> {
  const entry = new URL('express-service.cjs', import.meta.url) // next to the bundle
  writeFileSync(entry, "require('express')().get('/', (_, response) => response.json('ok')).listen(80)")
  return memory((sim) => {
    sim.process('shop', entry)
    sim.client('ada', () =>
      fetch('http://shop')
        .then((response) => response.text())
        .catch(() => {}),
    )
  })
}

async function bug(): Promise<Measured> {
  const setup = boxOffice(WITHOUT_IDEMPOTENCE)
  const fails = (options: SimulateOptions) =>
    simulate({ ...options, replayFolder: '.data/bench/replays' }, setup).then(
      () => false,
      (error) => error instanceof SimulationFailure || Promise.reject(error),
    )
  const startMs = performance.now()
  if (!(await fails({ seeds: SEEDS }))) throw new Error(`${SEEDS} seeds did not find the planted bug`)
  const firstSeconds = (performance.now() - startMs) / 1_000
  let found = 0
  for (let seed = 1; seed <= BUG_SEEDS; seed++) if (await fails({ seed })) found += 1
  const { seconds } = await timed(BUG_SEEDS)
  const besides = { 'attempts that find it, %': (100 * found) / BUG_SEEDS, 's until it is found': firstSeconds }
  return { figure: (1_000 * seconds) / BUG_SEEDS, besides }
}

console.log(JSON.stringify(await Reflect.get({ speed, memory, processMemory, bug }, process.argv[2] ?? '')()))
