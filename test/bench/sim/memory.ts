/** A program that measures how the heap grows over many seeds, and prints the result as JSON. */
import { writeFileSync } from 'node:fs'
import { simulate } from 'quorum/sim'
import type { Measured } from '../measure.ts'

const HEAP_SEEDS = [100, 500, 1_000] as const

async function memory(): Promise<Measured> {
  const entry = new URL('express-service.cjs', import.meta.url) // next to the bundle
  writeFileSync(entry, "require('express')().get('/', (_, response) => response.json('ok')).listen(80)")
  const heapMb = new Map<number, number>()
  await simulate({ seeds: Math.max(...HEAP_SEEDS) }, (sim) => {
    if (HEAP_SEEDS.some((seed) => seed === sim.seed || seed === sim.seed + 1)) {
      globalThis.gc?.() // once before the measured seed too, so that finalizers have run
      heapMb.set(sim.seed, process.memoryUsage().heapUsed / 1e6)
    }
    sim.process('shop', entry)
    sim.client('ada', () =>
      fetch('http://shop')
        .then((response) => response.text())
        .catch(() => {}),
    )
  })
  const [early = 0, middle = 0, late = 0] = HEAP_SEEDS.map((seed) => heapMb.get(seed))
  return { figure: late - early, besides: { 'MB at seed 100': early, 'at 500': middle, 'at 1,000': late } }
}

console.log(JSON.stringify(await memory()))
