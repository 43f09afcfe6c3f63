/** Chooses the keys of a workload. A few keys are active at a time, and a key retires after some writes. */
import type { RunSettings } from '#challenges/harness/settings'
import { formatValue } from '#challenges/harness/workload'
import type { Random } from '#message-passing/random'

/** Returns an option that must be a positive integer. Throws a `RangeError` if it is something else. */
export function countOption({ options }: RunSettings, name: string, fallback: number): number {
  const count = Number(options[name] ?? fallback)
  if (Number.isSafeInteger(count) && count > 0) return count
  throw new RangeError(`${name} must be a positive integer, not ${formatValue(options[name])}`)
}

/** The active keys, which are integers. The options `key-count` and `max-writes-per-key` are Maelstrom's. */
export class KeyPool {
  readonly #random: Random
  readonly #count: number
  readonly #writesMax: number
  /** A slot gets its first key when it is first chosen. */
  readonly #slots = new Map<number, { readonly key: number; writes: number }>()
  #nextKey: number

  constructor(settings: RunSettings, random: Random) {
    this.#random = random
    this.#count = countOption(settings, 'key-count', settings.isContended ? random.integer(2, 4) : 5)
    this.#writesMax = countOption(settings, 'max-writes-per-key', 16)
    this.#nextKey = random.integer(0, 50)
  }

  /** Returns an active key. */
  pick(isWrite: boolean): number {
    const index = this.#random.integer(0, this.#count)
    let slot = this.#slots.get(index)
    if (slot === undefined || (isWrite && slot.writes === this.#writesMax)) slot = { key: this.#nextKey++, writes: 0 }
    this.#slots.set(index, slot)
    if (isWrite) slot.writes += 1
    return slot.key
  }
}

/**
 * Returns a function that finds the plan of an action by its number. Plans are generated in order, including those of
 * actions that the shrinker has removed, so that the others stay the same.
 */
export function planned<T extends object>(next: () => T): (number: number) => T {
  const plans: T[] = []
  return (number) => {
    for (;;) {
      const plan = plans[number]
      if (plan !== undefined) return plan
      plans.push(next())
    }
  }
}
