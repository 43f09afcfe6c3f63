/** Planted mistakes in the failure detector, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/failure-detector.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'divides by a deviation of 0 after perfectly regular heartbeats',
    file,
    find: 'Math.max(Math.sqrt(variance), this.#deviationMsMin)',
    replace: 'Math.sqrt(variance)',
    caughtBy: 'after perfectly regular heartbeats, a slightly late one is not a failure',
  },
  {
    name: 'records an outage as a normal interval',
    file,
    find: '    if (intervalMs > this.#outageMs) return\n',
    replace: '',
    caughtBy: 'does not record an outage as a normal interval',
  },
  {
    name: 'ignores the heartbeat that ends an outage',
    file,
    find: `    this.#heardAtMs = nowMs
    if (intervalMs > this.#outageMs) return
`,
    replace: `    if (intervalMs > this.#outageMs) return
    this.#heardAtMs = nowMs
`,
    caughtBy: 'a server that returns after an outage is no longer suspected',
  },
  {
    name: 'keeps every interval since the start',
    file,
    find: 'this.#intervalsMs[this.#count % this.#windowSize] = intervalMs',
    replace: 'this.#intervalsMs[this.#count] = intervalMs',
    caughtBy: 'keeps only the latest intervals',
  },
  {
    name: 'trusts a server that has never sent a heartbeat',
    file,
    find: '    const silenceMs = nowMs - this.#heardAtMs\n',
    replace: '    const silenceMs = this.#count === 2 ? 0 : nowMs - this.#heardAtMs\n',
    caughtBy: 'a server that never sends a heartbeat is suspected',
    sources: ['akka/akka-core#526'],
  },
  {
    name: 'takes the logarithm of a probability that underflows to 0',
    file: 'solutions/01-message-passing/normal-tail.ts',
    find: 'return -lnTail(deviations) / Math.LN10',
    replace: 'return -ln(exp(lnTail(deviations))) / Math.LN10',
    caughtBy: 'is still finite after a year of silence',
    sources: ['apache/cassandra@0095f0c'],
  },
  {
    name: 'suspects every server after its own process pause',
    file: 'solutions/03-networking/pause-aware-clock.ts',
    find: 'Math.min(this.#clock.now() - this.#lookedAtMs, this.#options.passesMsMax)',
    replace: '(this.#clock.now() - this.#lookedAtMs)',
    caughtBy: 'an observer that was paused does not suspect a running server',
    sources: ['restatedev/restate#5156'],
  },
  {
    name: 'treats an interval of exactly outageMs as an outage',
    file,
    find: 'intervalMs > this.#outageMs',
    replace: 'intervalMs >= this.#outageMs',
    caughtBy: 'records an interval of exactly outageMs',
  },
  {
    name: 'ignores heartbeats that arrive at the same moment',
    file,
    find: 'if (intervalMs > this.#outageMs) return',
    replace: 'if (!intervalMs || intervalMs > this.#outageMs) return',
    caughtBy: 'records an interval of 0 ms',
  },
  {
    name: 'subtracts the squared mean from the mean square, which rounding can make negative',
    file,
    find: '(intervalMs - meanMs) ** 2)',
    replace: 'intervalMs ** 2) - meanMs ** 2',
    caughtBy: 'equal intervals that have a fraction leave phi finite',
  },
]
