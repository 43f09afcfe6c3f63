/** After a task's direct check has failed, looks for what the mistake does to a client. */
import { Workers, withProgram } from '#minikv-checks/check.node'
import { DEMONSTRATIONS, demonstrationsFor } from '#minikv-checks/demonstrations/list'
import type { DirectJob, Job } from '#minikv-checks/harness/job'
import type { CheckOptions, Harm, StepReport } from '#minikv-checks/report'

/**
 * Runs the demonstrations of the task that `report` blames, and resolves with the first harm. None runs unless that task's
 * file is the only one that breaks a clause, because the harm could otherwise outlast the reader's fix.
 */
export async function findHarm(report: StepReport, options: CheckOptions, given?: Workers): Promise<Harm | undefined> {
  const { position: target = options.step, seed = 1, replayFolder, signal } = options
  const demonstrations = demonstrationsFor(report, target)
  if (demonstrations.length === 0) return undefined
  const workers = given ?? new Workers(1)
  return withProgram(options, workers, async ({ folder, listed, programs, core }) => {
    const program = programs['main.ts']
    const [worker] = workers.processes
    if (worker === undefined || core === undefined || 'failure' in program) return undefined
    // An endless loop ends the worker, and would end the next one too.
    const run = async (job: Job | DirectJob) => {
      const failure = worker.isRunning ? await worker.run(job) : undefined
      signal?.throwIfAborted()
      return failure
    }
    let isBroken = false
    for (const task of listed.flatMap(({ direct }) => direct ?? [])) {
      const failure = await core.check(task, run)
      if (failure === undefined) continue
      if (failure.isUnwritten || task.file !== demonstrations[0]?.file) return undefined
      isBroken = true
    }
    if (!isBroken) return undefined
    for (const demonstration of demonstrations) {
      const index = DEMONSTRATIONS.indexOf(demonstration)
      const job = { isDemonstration: true, index, seeds: [seed], folder, ...program, target, replayFolder }
      const failure = await run(job)
      if (failure?.harm !== undefined) return failure.harm
    }
    return undefined
  })
}
