/** Joins words as a sentence does: `a`, `a and b`, `a, b and c`. */

const FORMAT = new Intl.ListFormat('en-GB')

export function listOf(words: Iterable<string>): string {
  return FORMAT.format(words)
}
