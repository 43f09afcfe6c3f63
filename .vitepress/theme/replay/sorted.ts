/** Binary search in the replay's indexes, which are all sorted by event. */

/** Returns how many elements belong to events up to and including `limit`. */
export function countUpTo(list: readonly { readonly index: number }[], limit: number): number {
  let low = 0
  let high = list.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((list[middle]?.index ?? Infinity) <= limit) low = middle + 1
    else high = middle
  }
  return low
}

export function lastUpTo<T extends { readonly index: number }>(list: readonly T[], limit: number): T | undefined {
  return list[countUpTo(list, limit) - 1]
}
