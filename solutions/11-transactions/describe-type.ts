/** Names an unexpected argument in an error message, without printing its contents. */

/** Names the type of a wrong argument. A promise usually means that the caller forgot `await`. */
export function describeType(value: unknown): string {
  if (value instanceof Promise) return 'a promise; is an await missing?'
  return value === null ? 'null' : Array.isArray(value) ? 'an array' : typeof value
}
