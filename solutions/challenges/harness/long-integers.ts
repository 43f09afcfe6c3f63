/**
 * Programs in other languages use 64-bit integers, which a JavaScript number would round. Inside the harness, they
 * travel as strings such as `"(integer) 9007199254740993"`.
 */

/** Replaces the long integers in JSON with their strings. */
export function quoteLongIntegers(json: string): string {
  if (!/\d{16}/.test(json)) return json
  return json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[\d.eE+-]*/g, (token) =>
    /^-?[1-9]\d*$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"(integer) ${token}"` : token,
  )
}

/** Reverses `quoteLongIntegers`. */
export function unquoteLongIntegers(json: string): string {
  return json.replaceAll(/(?<!\\)"\(integer\) (-?\d{16,})"/g, '$1')
}

/** Whether a value of a message is an integer, of up to 128 bits. */
export function isInteger(value: unknown): boolean {
  return typeof value === 'string' ? /^\(integer\) -?\d{16,39}$/.test(value) : Number.isSafeInteger(value)
}

/** Converts a value for which `isInteger` holds. */
export function toBigInt(value: unknown): bigint {
  return BigInt(typeof value === 'number' ? value : String(value).slice('(integer) '.length))
}

/** Returns an integer as a value of a message. */
export function fromBigInt(value: bigint): number | string {
  return Number.isSafeInteger(Number(value)) ? Number(value) : `(integer) ${value}`
}
