/** Binary search in the lists of a recorded run. The playground's are sorted by time, and the replay's by event. */

interface Timed {
  readonly atMs: number
}

interface Indexed {
  readonly index: number
}

/** Returns how many elements have a time of at most `nowMs`. */
export function countUpTo(list: readonly Timed[], nowMs: number): number {
  return countWhile(list, ({ atMs }) => atMs <= nowMs)
}

/** Returns the last element with a time of at most `nowMs`. */
export function lastUpTo<T extends Timed>(list: readonly T[], nowMs: number): T | undefined {
  return list[countUpTo(list, nowMs) - 1]
}

/** Returns how many elements belong to events up to and including `event`. */
export function countUpToEvent(list: readonly Indexed[], event: number): number {
  return countWhile(list, ({ index }) => index <= event)
}

/** Returns the last element that belongs to an event up to and including `event`. */
export function lastUpToEvent<T extends Indexed>(list: readonly T[], event: number): T | undefined {
  return list[countUpToEvent(list, event) - 1]
}

/** Returns how many elements match. Those must all come before the others. */
function countWhile<T>(list: readonly T[], matches: (element: T) => boolean): number {
  let low = 0
  let high = list.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const element = list[middle]
    if (element !== undefined && matches(element)) low = middle + 1
    else high = middle
  }
  return low
}
