/**
 * For tests that use `quorum/sim` only as a network, a disk and a clock. `simulate` runs a system at least three times, to
 * verify that it is deterministic, and rejects a run that tested nothing. The simulator's own tests need both.
 */
import { type Setup, type Sim, simulate } from 'quorum/sim'
import { runWith } from '../sim/single-run.ts'
import { CALM } from '../sim/support.ts'

/** Runs the system once, without random faults. A run that fails is repeated with `simulate`, for its report. */
export async function simulateOnce(setup: Setup): Promise<void> {
  const { violation } = await runWith([], {}, setup)
  if (violation === undefined) return
  await simulate(CALM, setup)
  throw new Error(`only the first run failed: ${violation.rule}: ${violation.seen}`, { cause: violation.cause })
}

/** Runs `program` once in a client, and returns its result. `setup` declares the other hosts. */
export async function onceInClient<T>(program: (sim: Sim) => T, setup?: Setup): Promise<Awaited<T>> {
  const results: Awaited<T>[] = []
  await simulateOnce((sim) => {
    setup?.(sim)
    sim.client('ada', async () => results.push(await program(sim)))
  })
  return results[0] as Awaited<T> // the run passed, so the client finished
}
