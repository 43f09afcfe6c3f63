/** Phrases for the inputs and the results of direct checks. */

/** Returns `a, b and c`, or `none`. */
export function listOf(items: readonly unknown[]): string {
  const words = items.map(String)
  return words.length <= 1 ? (words[0] ?? 'none') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`
}

/** Returns `1 byte`, or `2 bytes`. */
export function countOf(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`
}

/** Returns `entry 2`, or `entries 2 to 4`. The range includes both ends. */
export function spanOf(first: number, last: number, noun = 'entry', plural = 'entries'): string {
  if (last < first) return `no ${plural}`
  return first === last ? `${noun} ${first}` : `${plural} ${first} ${last === first + 1 ? 'and' : 'to'} ${last}`
}
