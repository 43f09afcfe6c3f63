/** Maelstrom's wire format: one JSON object per line, with `src`, `dest` and `body`. */
import { quoteLongIntegers, unquoteLongIntegers } from '#challenges/harness/long-integers'
import { formatValue } from '#challenges/harness/workload'
import type { Body } from '#challenges/node'

/** A message with its addresses. */
export interface Envelope {
  /** Maelstrom numbers the messages that it delivers, and a strictly typed program may require the field. */
  readonly id?: number
  readonly src: string
  readonly dest: string
  readonly body: Body
}

/** Deeper values could overflow the stack when they are compared or serialized. */
const DEPTH_MAX = 200

/** Parses a line. Returns the reason if the line is not a message. */
export function parseEnvelope(line: string): Envelope | string {
  let value: unknown
  try {
    value = JSON.parse(quoteLongIntegers(line))
  } catch {
    return 'is not JSON'
  }
  if (!isObject(value)) return 'is not a JSON object'
  if (isDeeperThan(value, DEPTH_MAX)) return `is nested more than ${DEPTH_MAX} levels deep`
  const { src, dest, body } = value
  if (typeof src !== 'string') return `has ${formatValue(src)} as its "src", instead of a node's ID`
  if (typeof dest !== 'string') return `has ${formatValue(dest)} as its "dest", instead of a node's ID`
  if (!isObject(body)) return 'has no object as its "body"'
  return { src, dest, body: body as Body } // messages between nodes need no type, and nothing relies on theirs
}

/** Serializes a message, with its long integers as they were parsed. */
export function formatEnvelope(envelope: Envelope): string {
  return unquoteLongIntegers(JSON.stringify(envelope))
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return depth === 0 || Object.values(value).some((each) => isDeeperThan(each, depth - 1))
}
