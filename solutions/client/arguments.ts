/**
 * Validates an application's arguments at run time. A JavaScript caller has no type checker, so a misspelled condition
 * would otherwise be ignored silently.
 */

import type { CallOptions, Data } from '#client/api'
import { QuorumError } from '#client/quorum-error'
import { describeType } from '#transactions/describe-type'

const encoder = new TextEncoder()

/** Returns the error for an invalid argument. */
export function invalid(message: string): QuorumError {
  return new QuorumError('INVALID_ARGUMENT', message)
}

/** Returns the bytes of a key or a value. They are a copy, because a retry must send the same bytes. */
export function toBytes(data: Data, name: string): Uint8Array {
  if (typeof data === 'string') return encoder.encode(data)
  if (data instanceof Uint8Array) return new Uint8Array(data)
  throw invalid(`${name} must be a string or a Uint8Array, got ${describeType(data)}`)
}

/** Returns the bytes of a key. Rejects the empty key, because the HTTP API has no URL for it. */
export function keyOf(key: Data): Uint8Array {
  const bytes = toBytes(key, 'key')
  if (bytes.length === 0) throw invalid('key must not be empty')
  return bytes
}

/** Throws unless the value is absent, or an integer of at least `min`. */
export function requireInteger(value: number | undefined, name: string, min: number): void {
  if (value !== undefined && !(Number.isSafeInteger(value) && value >= min))
    throw invalid(`${name} must be an integer of at least ${min}, got ${typeof value} ${String(value)}`)
}

/**
 * Throws if a condition or a scope is present but `undefined`. The caller then lacks a value, and treating the option as
 * omitted would switch its safeguard off. `advice` says what to write instead.
 */
export function requireDefined(options: object, name: string, advice: string): void {
  if (name in options && Reflect.get(options, name) === undefined) throw invalid(`${name} is undefined; ${advice}`)
}

/** Throws if a name is empty, as from an empty field. Unrelated callers would otherwise share what it names. */
export function requireNonEmpty(name: string, what: string): void {
  if (name === '') throw invalid(`${what} must not be empty`)
}

/** Throws unless the value is a string. */
export function requireString(value: string, name: string): void {
  if (typeof value !== 'string') throw invalid(`${name} must be a string, got ${describeType(value)}`)
}

/** Throws unless the value is a function. */
export function requireFunction(value: unknown, name: string): void {
  if (typeof value !== 'function') throw invalid(`${name} must be a function, got ${describeType(value)}`)
}

/** Throws unless the value is absent, or an `AbortSignal`. */
export function requireSignal(signal: AbortSignal | undefined): void {
  if (signal !== undefined && !(signal instanceof AbortSignal))
    throw invalid(`signal must be an AbortSignal, such as controller.signal, got ${describeType(signal)}`)
}

/** Throws unless the options have a valid `signal` and `headers`, and no other properties than `names`. */
export function requireCallOptions(options: CallOptions, names: readonly string[] = []): void {
  requireKnown(options, [...names, 'signal', 'headers'])
  requireSignal(options.signal)
  if (options.headers !== undefined && describeType(options.headers) !== 'object')
    throw invalid(`headers must be the headers of a request, got ${describeType(options.headers)}`)
}

/** Throws if `options` is not an object, or has a property that is not in `names`. */
export function requireKnown(options: object, names: readonly string[]): void {
  if (describeType(options) !== 'object' || options instanceof AbortSignal)
    throw invalid(`expected an object with the properties ${names.join(', ')}, got ${String(options)}`)
  const unknown = Object.keys(options).find((name) => !names.includes(name))
  if (unknown !== undefined)
    throw invalid(`unknown property ${JSON.stringify(unknown)}; valid properties: ${names.join(', ')}`)
}
