/** Records what a cluster has promised its clients, and compares that with what a node has in the end. */
import { oneLine } from '#sim/report/message'

/** The key that the clients increment. */
export const COUNTER = 'counter'

const EXAMPLES_MAX = 3

/** Returns the value that a client gives a key. Each key is set only once. */
export function valueFor(key: string): string {
  return `value of ${key}`
}

/** Formats an integer with commas. */
export function formatCount(count: number): string {
  return Math.round(count).toLocaleString('en-US')
}

/** A reply is given as text, or as `undefined` if the connection ended first. */
export class Ledger {
  /** The keys whose `SET` returned `OK`. */
  readonly acknowledged: string[] = []
  /** The keys whose `SET` returned `NOTDONE`. */
  readonly #refused: string[] = []
  /** The results of the acknowledged increments. */
  readonly #counts: number[] = []
  /** The number of increments that may or may not have happened. */
  uncertainIncrements = 0

  get increments(): number {
    return this.#counts.length
  }

  /** The number of acknowledged writes. */
  get writes(): number {
    return this.acknowledged.length + this.increments
  }

  /** The keys that `problemsOf` needs. */
  get keys(): readonly string[] {
    return [COUNTER, ...this.acknowledged, ...this.#refused]
  }

  /** Records a `SET`, or an `INCR` if the key is the counter. Returns whether it was acknowledged. */
  record(key: string, reply: string | undefined): boolean {
    const isRefused = reply?.startsWith('NOTDONE') === true
    const isAcknowledged = key === COUNTER ? /^\d+$/.test(reply ?? '') : reply === 'OK'
    if (key !== COUNTER) {
      if (isAcknowledged) this.acknowledged.push(key)
      else if (isRefused) this.#refused.push(key)
    } else if (isAcknowledged) this.#counts.push(Number(reply))
    else if (!isRefused) this.uncertainIncrements++
    return isAcknowledged
  }

  /** Returns a sentence for each kind of broken promise. `values` has the keys that exist on the node `id`. */
  problemsOf(id: string, values: ReadonlyMap<string, string>): readonly string[] {
    const describe = (what: string, keys: readonly string[]) =>
      keys.length === 0
        ? []
        : [`${id} ${what}: ${formatCount(keys.length)}, such as ${keys.slice(0, EXAMPLES_MAX).join(', ')}.`]
    const lost = this.acknowledged.filter((key) => values.get(key) !== valueFor(key))
    const applied = this.#refused.filter((key) => values.has(key))
    return [
      ...describe('has lost acknowledged SETs', lost),
      ...describe('has applied SETs that returned NOTDONE', applied),
      ...this.#problemsOfCounter(id, values.get(COUNTER) ?? '0'),
    ]
  }

  #problemsOfCounter(id: string, text: string): readonly string[] {
    const counts = Float64Array.from(this.#counts).sort()
    const repeated = counts.find((count, index) => count === counts[index - 1])
    if (repeated !== undefined) return [`Two INCRs returned ${repeated}, so an increment was lost.`]
    const [min, max] = [Math.max(this.increments, counts.at(-1) ?? 0), this.increments + this.uncertainIncrements]
    const found = `The counter on ${id} is ${oneLine(text.slice(0, 40))}`
    if (!(Number(text) >= min)) return [`${found}, but it had reached ${min}, so an increment was lost.`]
    return Number(text) > max ? [`${found}, but at most ${max} INCRs may count, so one was applied twice.`] : []
  }
}
