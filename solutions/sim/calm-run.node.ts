/** The run without random faults, which comes before the seeds. It shows what the system does, and that it does so every time. */
import { SharedConnection } from '#sim/failure'
import { type Divergence, findDivergence } from '#sim/report/divergence'
import { timelineOf } from '#sim/report/timeline'
import type { Experiment, Outcome } from '#sim/run.node'

const WARM_UP_ADVICE =
  "Only the first run differs. Start the service with sim.process, which gives it fresh modules. If the difference is harmless, pass allow: ['warm-up']."

/** The calm run, and how it differs from another one, if it does. */
export interface Calibration {
  readonly outcome: Outcome
  readonly divergence?: Divergence | undefined
}

/** Repeats the calm run until it is clear which servers the clients have to wait for, and whether the run repeats. */
export async function calibrate(experiment: Experiment, run: () => Promise<Outcome>): Promise<Calibration> {
  const first = await findWorkers(experiment, run)
  const second = usedSharedConnection(first) ? first : await run()
  if (usedSharedConnection(second)) return { outcome: second }
  const warmUp = findDivergence(first, second)
  if (warmUp === undefined) return { outcome: second }
  const divergence = findDivergence(second, await run())
  if (divergence !== undefined || isHarmless(first, second)) return { outcome: second, divergence }
  // The allowance excuses a first run that differs, but not one that fails.
  if (experiment.settings.allow.includes('warm-up')) return { outcome: first.violation === undefined ? second : first }
  const violation = { ...warmUp.violation, seen: `${warmUp.violation.seen}\n${WARM_UP_ADVICE}` }
  return { outcome: first, divergence: { ...warmUp, violation } }
}

/** Whether a run broke a connection that isn't its own. Such a run can't be repeated. */
export function usedSharedConnection({ violation }: Outcome): boolean {
  return violation?.cause instanceof SharedConnection
}

/** Only waiting tells a process that is about to listen from a worker that never will. Returns a run without that wait. */
async function findWorkers({ workers }: Experiment, run: () => Promise<Outcome>): Promise<Outcome> {
  const outcome = await run()
  const hasFailedToStart = outcome.violation?.kind === 'exception' && outcome.clientsStartMs === outcome.endMs
  if (hasFailedToStart || usedSharedConnection(outcome)) return outcome
  for (const name of outcome.topology.processes) if (!outcome.listeners.has(name)) workers.add(name)
  return workers.size === 0 ? outcome : run()
}

/**
 * Libraries do some work only once in a process. That may shift the first run's messages in time. If the work draws random
 * numbers, it also changes every later ID, and only the types of the messages can be compared.
 */
function isHarmless(first: Outcome, second: Outcome): boolean {
  const texts = (outcome: Outcome) => timelineOf(outcome).flatMap(({ kind, text }) => (kind === 'log' ? [] : [text]))
  const types = ({ recording }: Outcome) =>
    [...new Set(recording.map((entry) => 'type' in entry && entry.type))].filter(Boolean)
  const content = first.nextRandom === second.nextRandom ? texts : types
  return (
    first.violation?.rule === second.violation?.rule && content(first).sort().join() === content(second).sort().join()
  )
}
