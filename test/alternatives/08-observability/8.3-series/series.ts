/** An alternative solution to 8.3: URL-encoded keys, and an overflow series that never counts toward the limit. */

/** Identifies a series, for example `{ command: 'get', outcome: 'done' }`. */
export type Labels<Name extends string = string> = Readonly<Record<Name, string>>

/** The value of every label of the overflow series. */
export const OTHER = 'other'

/** The default cardinality limit, not counting the overflow series. */
const SERIES_MAX = 1_000

/** A monotonic counter. */
export class Counter {
  value = 0

  add(more = 1): void {
    this.value += more
  }
}

/**
 * All series of one metric. `make` creates each series, for example a `Counter`
 * or a `Histogram`.
 */
export class Family<Name extends string, Series> {
  readonly #names: readonly Name[]
  readonly #make: () => Series
  readonly #seriesMax: number
  /** Indexed by a key derived from the labels. */
  readonly #series = new Map<string, readonly [labels: Labels<Name>, series: Series]>()

  constructor(names: readonly Name[], make: () => Series, seriesMax = SERIES_MAX) {
    this.#names = names
    this.#make = make
    this.#seriesMax = seriesMax
  }

  /** Iterates over the series and their labels in creation order. */
  [Symbol.iterator](): Iterator<readonly [labels: Labels<Name>, series: Series]> {
    return this.#series.values()
  }

  /**
   * Returns the series with these labels, regardless of their order, and
   * creates it on first use.
   *
   * Cardinality is limited so that client-controlled labels cannot exhaust
   * memory. Once there are `seriesMax` series, all new label combinations share
   * one overflow series, in which every label has the value `OTHER`. There is
   * only ever one series with those labels, even if a caller asks for them
   * directly.
   *
   * @exercise 8.3a Find the series, or create it if the limit allows.
   */
  with(labels: Labels<Name>): Series {
    const keyOf = (values: readonly string[]) => values.map(encodeURIComponent).join('&')
    const key = keyOf(this.#names.map((name) => labels[name]))
    const rest = keyOf(this.#names.map(() => OTHER))
    const found = this.#series.get(key)
    if (found !== undefined) return found[1]
    const hasRoom = [...this.#series.keys()].filter((each) => each !== rest).length < this.#seriesMax
    if (hasRoom && key !== rest) {
      const made = this.#make()
      this.#series.set(key, [{ ...labels }, made])
      return made
    }
    const last = this.#series.get(rest)
    if (last !== undefined) return last[1]
    const others = Object.fromEntries(this.#names.map((name) => [name, OTHER])) as Labels<Name> // has every name
    const made = this.#make()
    this.#series.set(rest, [others, made])
    return made
  }
}

/** One reading of a server's counter. */
export interface Sample {
  /** The count since the server's process started. */
  readonly value: number
  /** When the process started. */
  readonly startedMs: number
}

/** The monotonic sum of the counters of several servers. */
export class Total {
  #value = 0
  /** The latest sample from each server. */
  readonly #last = new Map<string, Sample>()

  get value(): number {
    return this.#value
  }

  /**
   * Records a sample from a server. A restart resets the server's counter to 0,
   * but its earlier counts stay in the total. Samples can arrive out of order,
   * and one that is older than the latest adds nothing.
   *
   * If a server reports 100, then 120, restarts and reports 5, the total is
   * 125.
   *
   * @exercise 8.3b Add the increase since the previous sample.
   */
  note(server: string, { value, startedMs }: Sample): void {
    const known = this.#last.get(server)
    if (known === undefined || startedMs > known.startedMs) {
      this.#value += value
    } else if (startedMs === known.startedMs && value > known.value) {
      this.#value += value - known.value
    } else return
    this.#last.set(server, { value, startedMs })
  }
}
