/** Runs a demonstration in a worker, and describes its harm. */
import { DEMONSTRATIONS } from '#minikv-checks/demonstrations/list'
import { continuePastRules } from '#minikv-checks/demonstrations/past-rules.node'
import { HARM_SCENARIOS } from '#minikv-checks/demonstrations/scenarios.node'
import { describeFailure } from '#minikv-checks/diagnosis/describe-failure.node'
import type { Check } from '#minikv-checks/harness/check'
import type { Job } from '#minikv-checks/harness/job'
import { brokenOf, runJob, type Session, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { wrap } from '#minikv-checks/harness/story'
import type { Failure } from '#minikv-checks/report'

/** Returns the scenario that a saved run names, if it is that of a demonstration. */
export function demonstrationNamed(name: string | undefined): Check | undefined {
  return Object.values(HARM_SCENARIOS).find((scenario) => scenario.name === name)
}

/**
 * Resolves with the run's failure, which has `harm` if a client got the wrong reply. The run is saved under the job's
 * `target`, the reader's checkpoint, so that the playground compares it with our program of the same checkpoint.
 */
export async function runDemonstration(session: Session, job: Job): Promise<Failure | undefined> {
  const demonstration = DEMONSTRATIONS[job.index]
  if (demonstration === undefined) throw new RangeError(`there is no demonstration number ${job.index}`)
  const { target = demonstration.tasks[0] } = job
  const scenario = HARM_SCENARIOS[demonstration.id]
  const check: Check = {
    ...scenario,
    run(lab, plan) {
      continuePastRules(lab)
      return scenario.run(lab, plan)
    },
  }
  // A scenario is safe only as a whole, so it isn't shrunk.
  const failed = await runJob(session, check, { ...job, skipsShrinking: true, skipsRepeating: true }, target)
  if (failed === undefined) return undefined
  const { promise, message } = brokenOf(failed.violation)
  if (promise !== scenario.promise) return { text: message }
  const { replayFile, canPlay } = describeFailure(failed, check, job, target)
  const text = wrap(`${scenario.setting}\n${withoutPaths(message, job)}\nBroken promise: ${promise}.`).join('\n')
  return { text, harm: { text, ...(canPlay && replayFile && { replayFile }) } }
}
