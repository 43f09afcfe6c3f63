/** Counts what the runs of a test have tried, so that a pass says how much it means. */
import type { RunResult } from '#challenges/harness/run'
import { counted } from '#challenges/harness/workload'

/** The totals of some runs. */
export class Coverage {
  #runs = 0
  #requests = 0
  #answered = 0
  readonly #sizes = new Set<number>()
  readonly #faults = new Map<string, number>()

  add({ history: { nodes, operations, faults }, simulatedMs }: RunResult): void {
    this.#runs += 1
    this.#sizes.add(nodes.length)
    this.#requests += operations.length
    this.#answered += operations.filter(({ outcome }) => outcome !== 'unknown').length
    for (const { kind, atMs } of faults)
      if (atMs <= simulatedMs) this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1)
  }

  /** Such as `20 runs on 3 or 5 nodes, 3600 requests (3112 with a known outcome)`. */
  describeRuns(): string {
    const sizes = [...this.#sizes].sort((left, right) => left - right).map(String)
    const nodes = `${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(sizes)} node${sizes.at(-1) === '1' ? '' : 's'}`
    return `${counted(this.#runs, 'run')} on ${nodes}, ${counted(this.#requests, 'request')} (${this.#answered} with a known outcome)`
  }

  /** Such as `faults: partition ×31, crash ×12`. */
  describeFaults(): string {
    const counts = [...this.#faults].sort(([, left], [, right]) => right - left)
    return `faults: ${counts.map(([kind, count]) => `${kind} ×${count}`).join(', ') || 'none'}`
  }
}
