/** The errors that didn't fail a run, because a `process.on` handler received them, or because their process was restarted. */
import type { UncaughtError } from '#sim/api'

const TEXT_LENGTH_MAX = 300
/** IDs, ports and times, which differ between two occurrences of the same error. */
const VARIABLE = /[\w-]*\d[\w-]*/g
/** The place in a line of a stack trace. */
const FRAME = /^\s+at (?:.*? \()?(?:file:\/\/)?((?:[A-Z]:)?[\\/].*:\d+):\d+\)?$/
const SIMULATOR = /solutions[\\/]sim[\\/]|simulator\.cjs/

/** One occurrence. `place` is a file and a line. */
export interface Uncaught {
  readonly host: string
  readonly text: string
  readonly place?: string | undefined
}

/** Returns the innermost place in a stack trace that is neither Node's nor the simulator's. */
export function placeOf(error: unknown): string | undefined {
  const { stack } = Object(error)
  const places = typeof stack === 'string' ? stack.split('\n').map((line) => FRAME.exec(line)?.[1]) : []
  return places.find((place) => place !== undefined && !SIMULATOR.test(place))
}

/** Groups the occurrences by their text and place, so that replicas share an entry. */
export class Exceptions {
  readonly #distinct = new Map<string, UncaughtError>()

  /** Adds the occurrences of one run. The calm run counts as no run, unless it is also the seed. */
  add(occurrences: readonly Uncaught[], seed: number, isCounted: boolean): void {
    const seen = new Set<string>()
    for (const { host, text: whole, place } of occurrences) {
      const text = whole.length > TEXT_LENGTH_MAX ? `${whole.slice(0, TEXT_LENGTH_MAX - 1)}…` : whole
      const key = `${text.replace(VARIABLE, '#')} ${place}`
      if (seen.has(key)) continue
      seen.add(key)
      const first = this.#distinct.get(key) ?? { host, text: place ? `${text}, at ${place}` : text, seed, runs: 0 }
      this.#distinct.set(key, { ...first, runs: first.runs + Number(isCounted) })
    }
  }

  /** The rarest come first, because the common ones are usually the lost connections that the test expects. */
  get list(): readonly UncaughtError[] {
    return [...this.#distinct.values()].sort((left, right) => left.runs - right.runs)
  }
}
