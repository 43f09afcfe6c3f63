/** An expression that uses built-ins of Node 26, each of which needs a newer `lib` than ES2023. */
export const RECENT_BUILT_INS = `[
  Promise.withResolvers<void>(),
  Array.fromAsync([1]),
  new Set([1]).union(new Set([2])),
  new Map<string, number[]>().values().flatMap((each) => each),
  new Map<string, number[]>().getOrInsert('a', []),
  new Uint8Array(1).toHex(),
  RegExp.escape('.'),
  Error.isError(0),
  () => Temporal.Now.instant(),
]`
