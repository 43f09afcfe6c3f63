/** Planted mistakes in the tracing of slow requests, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/08-observability/slow-log/marks.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'keeps the times of truncated entries',
    file,
    find: '      while (this.#next - 1 > this.#first && this.#upToOf(this.#next - 2) >= upTo) this.#next -= 1\n',
    replace: '      return\n',
    caughtBy: 'returns the new arrival time of an entry that was truncated and replaced',
  },
  {
    name: 'gives the entries that survive a truncation the time of the truncation',
    file,
    find: 'this.#upToOf(this.#next - 2) >= upTo) this.#next -= 1\n',
    replace:
      'this.#upToOf(this.#next - 2) >= upTo) this.#next -= 1\n      this.#atMs[(this.#next - 1) % this.#size] = atMs\n',
    caughtBy: 'returns the new arrival time of an entry that was truncated and replaced',
  },
  {
    name: 'uses the oldest retained time for all earlier entries',
    file,
    find: 'low === this.#first || low === this.#next ? undefined',
    replace: 'low === this.#next ? undefined',
    caughtBy: 'returns undefined for an entry that was in the log before the first mark',
  },
  {
    name: 'blames the slowest node, although the request did not wait for it',
    file,
    find: 'inTime[Math.floor(noted.size / 2)]',
    replace: '[...noted].toSorted(([, one], [, other]) => (one.durableMs ?? 0) - (other.durableMs ?? 0)).at(-1)',
    caughtBy: 'attributes the wait to the node that completed the majority',
  },
  {
    name: 'blames a node although no majority is known',
    file,
    find: 'inTime[Math.floor(noted.size / 2)]',
    replace: 'inTime.at(-1)',
    caughtBy: 'reports an unknown part if a time or the majority is not known',
  },
  {
    name: 'lets parts overlap when the nodes’ clocks differ',
    file,
    find: 'fromMs = Math.max(fromMs, untilMs)',
    replace: 'fromMs = untilMs',
    caughtBy: 'returns non-empty, consecutive parts that cover the whole request',
  },
  {
    name: 'always takes the second node as the one that completed the majority',
    file,
    find: 'inTime[Math.floor(noted.size / 2)]',
    replace: 'inTime[1]',
    caughtBy: 'attributes the wait to the third of five nodes',
  },
  {
    name: 'treats the time 0 as unknown',
    file,
    find: 'isKnown = momentMs !== undefined',
    replace: 'isKnown = Boolean(momentMs)',
    caughtBy: 'reconstructs any timeline',
  },
  {
    name: 'records a step although the log has not changed',
    file,
    find: '    if (hasSteps && this.#upToOf(this.#next - 1) === upTo) return\n    if (!hasSteps || this.#upToOf(this.#next - 1) < upTo) {',
    replace: '    if (!hasSteps || upTo >= this.#upToOf(this.#next - 1)) {',
    caughtBy: 'uses no step for a log that has not changed',
  },
]
