/** Formats what a simulation prints while it runs, and when it has passed. */
import type { Progress } from '#message-passing/simulation/explore'
import type { SimulationSummary } from '#sim/api'
import { oneLine } from '#sim/report/message'

const EXCEPTIONS_MAX = 20

/** Returns the lines of a summary. */
export function formatSummary(summary: SimulationSummary): string {
  const { runs, faults, answered, sometimes, warnings, exceptions = [] } = summary
  const omitted = exceptions.length - EXCEPTIONS_MAX
  const list = (counts: object) =>
    Object.entries(counts)
      .map(([name, count]) => `${name} ${count}`)
      .join(', ') || 'none'
  const inRuns = (count: number) => `${count} ${count === 1 ? 'run' : 'runs'}`
  return [
    `quorum/sim: ${inRuns(runs)} passed`,
    `  faults that hit:    ${list(faults)}`,
    `  requests answered:  ${list(answered)}`,
    ...Object.entries(sometimes).map(([condition, count]) => `  sometimes:          ${condition} (${inRuns(count)})`),
    ...exceptions
      .slice(0, EXCEPTIONS_MAX)
      .map(
        ({ host, text, seed, runs }) =>
          `  uncaught error:     ${host}: ${text} (${inRuns(runs)}, first in seed ${seed})`,
      ),
    ...(omitted > 0 ? [`  uncaught errors:    ${omitted} more, in the summary's property exceptions`] : []),
    ...warnings.map((warning) => `  warning:            ${warning}`),
  ]
    .map(oneLine)
    .join('\n')
}

/** Returns a line that says how far the search has come. */
export function formatProgress({ phase, seed }: Progress, seeds: number): string {
  if (phase === 'shrinking') return `quorum/sim: seed ${seed} has failed; removing the faults that it does not need`
  return seed === 0 ? 'quorum/sim: seed 0, without random faults' : `quorum/sim: seed ${seed} of ${seeds}`
}
