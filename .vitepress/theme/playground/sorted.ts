/** Binary search in a run's lists, which are all sorted by time. */

interface Timed {
  readonly atMs: number
}

/** Returns how many elements have a time of at most `nowMs`. */
export function countUpTo(list: readonly Timed[], nowMs: number): number {
  let low = 0
  let high = list.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((list[middle]?.atMs ?? Infinity) <= nowMs) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the last element with a time of at most `nowMs`. */
export function lastUpTo<T extends Timed>(list: readonly T[], nowMs: number): T | undefined {
  return list[countUpTo(list, nowMs) - 1]
}
