/** Like the checks' own worker, but it offers the probes, times each run, and neither shrinks nor repeats a failure. */
import { on } from 'node:events'
import { Worker } from 'node:worker_threads'
import { type Job, SEEDS_PER_JOB } from '#minikv-checks/harness/job'
import { brokenOf, runJob } from '#minikv-checks/harness/run-job.node'
import { CHECKS } from '#minikv-checks/registry.node'
import { STEP_IDS } from '#minikv-checks/steps'
import { interception } from '#sim/intercept/interception.node'
import type { Probes } from './probes.ts'
import type { Outcome, Run } from './runner.ts'

const all = STEP_IDS.flatMap((step) =>
  CHECKS[step].map((check) => ({
    check,
    checkpoint: check.checkpoint === undefined ? step : `${step}.${check.checkpoint}`,
  })),
)
const runs = all.flatMap(({ check, checkpoint }, index): readonly Run[] => {
  const { name, entry = 'main.ts', seeds: count = 1 } = check
  // The runs of a search depend on those before them.
  const size = check.guide === undefined ? 1 : SEEDS_PER_JOB
  return Array.from({ length: Math.ceil(count / size) }, (_, at) => {
    const seeds = Array.from({ length: Math.min(size, count - at * size) }, (_, offset) => at * size + offset + 1)
    return { name: `${checkpoint} ${name}, seed ${seeds[0]}`, check: name, checkpoint, entry, index, seeds }
  })
})

class Recorder implements Probes {
  readonly #hits = new Set<string>()

  hit(id: string, differs?: () => boolean): void {
    try {
      if (!this.#hits.has(id) && (differs?.() ?? true)) this.#hits.add(id)
    } catch {
      this.#hits.add(id)
    }
  }

  when<T>(id: string, truth: boolean, value: T): T {
    if (Boolean(value) === truth) this.#hits.add(id)
    return value
  }

  /** Returns the IDs that have been recorded since the last call. */
  take(): readonly string[] {
    const ids = [...this.#hits]
    this.#hits.clear()
    return ids
  }
}

const minikvProbes = new Recorder()
Object.assign(globalThis, { minikvProbes })

/** What the watchdog reads: the number of events, the seed, and 1 during a run. */
const pulse = new Uint32Array(new SharedArrayBuffer(12))
new Worker(new URL('minikv-watchdog.mjs', import.meta.url), { workerData: pulse }).unref()
const cpuUsage = process.cpuUsage.bind(process)
const jobs = on(process, 'message') as AsyncIterable<[Job]> // `Runner` sends only jobs
process.on('disconnect', () => process.exit())
process.send?.(runs)
await interception.during(
  () => {},
  async (shared) => {
    // Without a result of `watch`, `runJob` returns the run that it already has.
    const session = { shared, beat: () => void Atomics.add(pulse, 0, 1), watch: async () => undefined as never }
    for await (const [job] of jobs) {
      const listed = all[job.index]
      if (listed === undefined) throw new RangeError(`there is no check number ${job.index}`)
      const [before, eventsBefore] = [cpuUsage(), Atomics.load(pulse, 0)]
      Atomics.store(pulse, 2, 1)
      const failed = await runJob(session, listed.check, job, listed.checkpoint)
      Atomics.store(pulse, 2, 0)
      const { user, system } = cpuUsage(before)
      const outcome: Outcome = {
        failure: failed && brokenOf(failed.violation).promise,
        cpuMs: Math.ceil((user + system) / 1_000),
        events: Atomics.load(pulse, 0) - eventsBefore,
        hits: minikvProbes.take(),
      }
      process.send?.(outcome)
    }
  },
)
