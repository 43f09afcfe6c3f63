/** A program for `node --expose-gc`. It prints how many finished runs the garbage collector can't free. */
import { setTimeout } from 'node:timers/promises'
import { simulate } from 'quorum/sim'
import { LIBRARIES } from './libraries.ts'

const runs = Array.of<WeakRef<object>>()
for (const name of ['fastify', 'ws', 'quorum/client', 'connect-redis']) {
  await simulate({ seeds: 2, faults: ['crash'], settleMs: 0, quiet: true }, (sim) => {
    runs.push(new WeakRef(sim))
    sim.always('the run refers to its sim', () => sim.seed >= 0)
    return LIBRARIES[name]?.(sim)
  })
}
for (let round = 0; round < 3; round++) {
  await setTimeout(1) // finalizers run between turns of the event loop
  globalThis.gc?.()
}
console.log(`${runs.filter((run) => run.deref() !== undefined).length} runs are still in memory`)
