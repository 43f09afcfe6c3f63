/** Converts between the client's types and the JSON of the HTTP API. */

import type { Entry, Guard, Listing, Step, StepResult, Transaction, TransactionResult } from '#client/api'
import { invalid, keyOf, requireDefined, requireInteger, requireKnown, toBytes } from '#client/arguments'
import { decodeBytesField } from '#key-value-service/http/json-bytes'
import { percentDecoded } from '#key-value-service/http/target'
import { fromBase64, toBase64 } from '#serialization/json/base64'

/** A leading byte order mark is part of the data, so the decoder keeps it. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/** Decodes UTF-8. Invalid bytes become U+FFFD. */
export function textOf(bytes: Uint8Array): string {
  return decoder.decode(bytes)
}

/** Builds an entry from its bytes. */
export function entryOf(keyBytes: Uint8Array, bytes: Uint8Array, revision: number): Entry {
  return { key: textOf(keyBytes), keyBytes, value: textOf(bytes), bytes, revision }
}

/** The body of `POST /transactions`, and the function that decodes its response. */
export interface EncodedTransaction {
  readonly body: string
  decode(response: Uint8Array): TransactionResult
}

/** Validates and encodes a transaction. */
export function encodeTransaction(transaction: Transaction): EncodedTransaction {
  requireKnown(transaction, ['guards', 'steps', 'otherwise'])
  requireDefined(
    transaction,
    'guards',
    'pass an array of guards, or omit the property to run the steps unconditionally',
  )
  const { guards = [], steps, otherwise = [] } = transaction
  for (const [name, list] of Object.entries({ guards, steps, otherwise }))
    if (!Array.isArray(list)) throw invalid(`${name} must be an array, got ${typeof list}`)
  const json = { guards: guards.map(guardToJson), steps: steps.map(stepToJson), otherwise: otherwise.map(stepToJson) }
  return {
    body: JSON.stringify(json),
    decode(response) {
      const { held, revision, answers } = JSON.parse(textOf(response)) as TransactionJson // the route's format
      const ran = held ? json.steps : json.otherwise
      return { succeeded: held, revision, results: ran.map((step, at) => resultOf(step, answers[at])) }
    },
  }
}

/** Decodes one page of `GET /keys`. */
export function decodePage(response: Uint8Array): Listing {
  const { revision, keys, next } = JSON.parse(textOf(response)) as PageJson // the route's format
  const from = /[?&]from=([^&]*)/.exec(next ?? '')?.[1]
  return {
    entries: keys.map((each) => ({
      ...entryOf(decodeKey(each), decodeValue(each), each.modified ?? 0),
      ...(each.type !== undefined && { type: each.type }),
    })),
    revision,
    next: from === undefined ? undefined : percentDecoded(from),
  }
}

/**
 * The JSON fields of entries and step results. A key or value that is not valid UTF-8 is in `keyBase64` or
 * `valueBase64`.
 */
interface Fields {
  readonly key?: string
  readonly keyBase64?: string
  readonly value?: string
  readonly valueBase64?: string
  readonly modified?: number
  readonly type?: string
  readonly number?: string
  readonly refused?: string
}

interface PageJson {
  readonly revision: number
  readonly keys: readonly Fields[]
  readonly next?: string
}

interface TransactionJson {
  readonly held: boolean
  readonly revision: number
  readonly answers: readonly (Fields | null)[]
}

function guardToJson(guard: Guard): object {
  requireKnown(guard, ['key', 'revision', 'exists', 'value'])
  requireDefined(guard, 'revision', 'in a guard, write entry?.revision ?? 0 for a key that may be missing')
  requireDefined(guard, 'exists', 'in a guard, write true or false')
  requireDefined(guard, 'value', 'to require a missing key, write a guard with exists: false')
  const keyBase64 = toBase64(keyOf(guard.key))
  const valueBase64 = 'value' in guard ? toBase64(toBytes(guard.value, 'value')) : undefined
  return { ...guard, key: undefined, value: undefined, keyBase64, valueBase64 }
}

/** The properties of each kind of step, besides `kind` and `key`. */
const STEP_PROPERTIES: Readonly<Record<Step['kind'], readonly string[]>> = {
  get: [],
  set: ['value', 'ttlMs'],
  delete: [],
  increment: ['by'],
  append: ['value'],
  expire: ['atMs'],
}

/** The JSON fields that only steps have. */
interface StepFields {
  readonly by?: string
  readonly expiresAfterMs?: number | undefined
  readonly atMs?: number
}

function stepToJson(step: Step): Fields & StepFields {
  if (!Object.hasOwn(STEP_PROPERTIES, step?.kind))
    throw invalid(`kind must be one of ${Object.keys(STEP_PROPERTIES).join(', ')}, got ${String(step?.kind)}`)
  requireKnown(step, ['kind', 'key', ...STEP_PROPERTIES[step.kind]])
  const common = { kind: step.kind, keyBase64: toBase64(keyOf(step.key)) }
  if (step.kind === 'get' || step.kind === 'delete') return common
  if (step.kind === 'expire') {
    requireInteger(step.atMs ?? Number.NaN, 'atMs', 0)
    return { ...common, atMs: step.atMs }
  }
  if (step.kind === 'increment') {
    const { by = 1 } = step
    if (typeof by !== 'bigint' && !Number.isSafeInteger(by))
      throw invalid(`by must be an integer or a bigint, got ${typeof by} ${String(by)}`)
    return { ...common, by: String(by) }
  }
  const expiresAfterMs = step.kind === 'set' ? step.ttlMs : undefined
  requireInteger(expiresAfterMs, 'ttlMs', 1)
  return { ...common, valueBase64: toBase64(toBytes(step.value, 'value')), expiresAfterMs }
}

function resultOf(step: Fields, answer: Fields | null | undefined): StepResult {
  if (answer?.refused !== undefined) return { error: answer.refused }
  if (answer?.number !== undefined) return { number: BigInt(answer.number) }
  return answer?.modified === undefined ? {} : { entry: entryOf(decodeKey(step), decodeValue(answer), answer.modified) }
}

function decodeKey({ key, keyBase64 }: Fields): Uint8Array {
  return fieldBytes(key, keyBase64)
}

function decodeValue({ value, valueBase64 }: Fields): Uint8Array {
  return fieldBytes(value, valueBase64)
}

function fieldBytes(text: string | undefined, base64: string | undefined): Uint8Array {
  return decodeBytesField(text, base64 === undefined ? undefined : fromBase64(base64)) ?? new Uint8Array(0)
}
