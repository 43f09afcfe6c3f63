/** Describes the difference between two texts as a single replacement. */

/** Replaces the range `from` to `to` of the old text with `insert`. */
export interface TextChange {
  readonly from: number
  readonly to: number
  readonly insert: string
}

/** Returns the replacement that turns `before` into `after`, leaving their common prefix and suffix in place. */
export function diffTexts(before: string, after: string): TextChange {
  let from = 0
  while (from < before.length && before[from] === after[from]) from++
  let suffix = 0
  const suffixMax = Math.min(before.length, after.length) - from
  while (suffix < suffixMax && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++
  return { from, to: before.length - suffix, insert: after.slice(from, after.length - suffix) }
}
