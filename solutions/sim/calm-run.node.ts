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
  const first = await withSlowStarters(experiment, run)
  const second = usedSharedConnection(first) ? first : await run()
  if (usedSharedConnection(second)) return { outcome: second }
  const warmUp = findDivergence(first, second)
  if (warmUp === undefined) return { outcome: second }
  const divergence = findDivergence(second, await run())
  if (divergence !== undefined || experiment.settings.allow.includes('warm-up') || isHarmless(first, second))
    return { outcome: second, divergence }
  const violation = { ...warmUp.violation, seen: `${warmUp.violation.seen}\n${WARM_UP_ADVICE}` }
  return { outcome: first, divergence: { ...warmUp, violation } }
}

/** Whether a run broke a connection that isn't its own. Such a run can't be repeated. */
export function usedSharedConnection({ violation }: Outcome): boolean {
  return violation?.cause instanceof SharedConnection
}

/** Nothing tells a server that is about to listen from a worker that never will, except trying. */
async function withSlowStarters({ slowStarters }: Experiment, run: () => Promise<Outcome>): Promise<Outcome> {
  const tried = new Set<string>()
  let first: Outcome | undefined
  for (;;) {
    const outcome = await run()
    first ??= outcome
    const late = outcome.topology.servers.filter((name) => !tried.has(name) && mayBeLate(name, outcome))
    const silent = [...slowStarters].filter(
      (name) => outcome.violation?.kind !== 'exception' && !outcome.listenedMs.has(name),
    )
    if (late.length + silent.length === 0 || usedSharedConnection(outcome)) return outcome
    for (const name of silent) slowStarters.delete(name)
    for (const name of late) {
      tried.add(name)
      slowStarters.add(name)
    }
    if (slowStarters.size === 0) return first
  }
}

/** The clients don't wait for a `sim.server` that they reach in the end, because its test may count on their starting time. */
function mayBeLate(name: string, { listenedMs, clientsStartMs, attempts, topology }: Outcome): boolean {
  if ((listenedMs.get(name) ?? Infinity) <= clientsStartMs) return false
  const isProcess = topology.processes.includes(name)
  const tries = attempts.filter(
    ({ host, peer }) => peer === name && host !== name && (isProcess || topology.clients.includes(host)),
  )
  return (
    (isProcess && listenedMs.has(name)) || (tries.length > 0 && tries.every(({ problem }) => problem !== undefined))
  )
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
