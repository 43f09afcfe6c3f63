/** Formats what a solution logs or throws, which need not be JSON. */

/** Returns a text that shows an object's fields. */
export function formatAnyValue(value: unknown): string {
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value)
  try {
    return JSON.stringify(value, (_key, each: unknown) =>
      each instanceof Set || each instanceof Map ? [...each] : each,
    )
  } catch {
    // The value is circular, or contains a bigint.
    const fields = Object.entries(value).map(([key, each]) => `${key}: ${each === Object(each) ? '…' : String(each)}`)
    return `{${fields.join(', ')}}`
  }
}
