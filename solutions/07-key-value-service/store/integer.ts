/**
 * Integers as Redis stores them: signed 64-bit values, from -2^63 to 2^63 - 1, in canonical decimal form. `+1`, `01`,
 * `-0`, ` 1` and `1.0` are not integers.
 */
import { fromBinaryString, type StoredValue, toBinaryString, valueIn } from '#key-value-service/store/binary-string'

/** The length of the longest integer, -9223372036854775808. */
const DIGITS_MAX = 20

/** Parses an integer. Returns `undefined` if the bytes are not a valid one. */
export function integerOf(bytes: Uint8Array): bigint | undefined {
  if (bytes.length > DIGITS_MAX) return undefined
  const text = toBinaryString(bytes)
  if (!/^(?:0|-?[1-9][0-9]*)$/.test(text)) return undefined
  const integer = BigInt(text)
  return isInRange(integer) ? integer : undefined
}

/** The result of an increment. */
export type Sum =
  | { readonly kind: 'number'; readonly number: bigint }
  | { readonly kind: 'refused'; readonly reason: 'not an integer' | 'overflow' }

/** Adds to a stored integer, exactly. A missing value counts as 0. */
export function addInteger(value: StoredValue | undefined, by: bigint): Sum {
  const integer = value === undefined ? 0n : integerOf(valueIn(value))
  if (integer === undefined) return { kind: 'refused', reason: 'not an integer' }
  const sum = integer + by
  return isInRange(sum) ? { kind: 'number', number: sum } : { kind: 'refused', reason: 'overflow' }
}

/** Formats an integer as decimal digits. */
export function digitsOf(integer: bigint): Uint8Array {
  return fromBinaryString(integer.toString())
}

/** Whether the value fits into a signed 64-bit integer. */
export function isInRange(integer: bigint): boolean {
  return BigInt.asIntN(64, integer) === integer
}
