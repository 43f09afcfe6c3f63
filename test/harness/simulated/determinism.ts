/** Compares two runs of one scenario, which must be identical, and infers the likely cause from how they differ. */
import type { TraceEvent } from '#message-passing/simulation/trace'

/** The first event at which two runs with the same seed differ. */
export interface Difference {
  /** Each run's event as a line of the trace, or undefined if that run had ended. */
  readonly first: string | undefined
  readonly second: string | undefined
  /** The probable cause, as a sentence. */
  readonly cause: string
}

const NUMBERS =
  'The same events occurred with different values: look for a date, a random number or an identifier that does not come from host.clock or host.random.'
const MEMBERS =
  'The same elements appear in a different order: look for an object or a set whose insertion order depends on something outside the simulation.'
const KEYS =
  'The same events occurred at this instant in a different order: look for a loop over an object, a set or a map whose order depends on something outside the simulation, or a sort that does not break ties.'
const RACE =
  'The same events occurred at different times and in a different order: look for something that waits in real time, such as a timer, file access or a fetch.'
const LEFTOVER =
  'One run continues after the other has ended: look for state that is created outside the setup function, and survives from one run to the next.'
const UNKNOWN =
  'The two runs diverge here: check whether this host has used time, randomness or state from outside the simulation.'

/** Returns the first difference, or undefined if the runs are identical. */
export function firstDifference(first: readonly TraceEvent[], second: readonly TraceEvent[]): Difference | undefined {
  const length = Math.max(first.length, second.length)
  for (let index = 0; index < length; index++) {
    const [left, right] = [first[index], second[index]]
    if (isPlainCopy(left, right)) continue
    const [leftLine, rightLine] = [left && JSON.stringify(left), right && JSON.stringify(right)]
    if (leftLine !== rightLine) {
      return { first: leftLine, second: rightLine, cause: causeOf(first.slice(index), second.slice(index)) }
    }
  }
  return undefined
}

/** Deeper values, such as cyclic ones, are left to `JSON.stringify`. */
const DEPTH_MAX = 16

/**
 * Whether two values are the same plain data, with their properties in the same order. If so, their JSON is equal too.
 * Comparing is many times as fast as serializing, above all for bytes.
 */
function isPlainCopy(left: unknown, right: unknown, depth = 0): boolean {
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return left === right
  if (depth > DEPTH_MAX || left.constructor !== right.constructor) return false
  if (left instanceof Uint8Array && right instanceof Uint8Array) return hasSameBytes(left, right)
  if (Array.isArray(left) && Array.isArray(right)) return arePlainCopies(left, right, depth)
  if (left.constructor !== Object || 'toJSON' in left) return false
  return (
    arePlainCopies(Object.keys(left), Object.keys(right), depth) &&
    arePlainCopies(Object.values(left), Object.values(right), depth)
  )
}

function arePlainCopies(left: readonly unknown[], right: readonly unknown[], depth: number): boolean {
  for (let at = 0; at < left.length; at++) if (!isPlainCopy(left[at], right[at], depth + 1)) return false
  return left.length === right.length
}

function hasSameBytes(left: Uint8Array, right: Uint8Array): boolean {
  for (let at = 0; at < left.length; at++) if (left[at] !== right[at]) return false
  return left.length === right.length
}

/** Returns the likely cause, given both traces from their first differing event on. */
function causeOf([left, ...laterLeft]: readonly TraceEvent[], [right, ...laterRight]: readonly TraceEvent[]): string {
  if (left === undefined || right === undefined) return LEFTOVER
  if (canonical(left) === canonical(right)) return MEMBERS
  const isSwapped = laterLeft.some((event) => isSame(event, right)) && laterRight.some((event) => isSame(event, left))
  if (isSwapped && left.atMs === right.atMs && happensNow(laterLeft, right) && happensNow(laterRight, left)) return KEYS
  if (shape(left) === shape(right)) return NUMBERS
  return isSwapped ? RACE : UNKNOWN
}

/** Whether `later` contains `event` at the same simulated time. */
function happensNow(later: readonly TraceEvent[], event: TraceEvent): boolean {
  return later.some((each) => each.atMs === event.atMs && isSame(each, event))
}

/** Whether two events are equal apart from their time and their message ID. */
function isSame(left: TraceEvent, right: TraceEvent): boolean {
  return content(left) === content(right)
}

function content(event: TraceEvent): string {
  return JSON.stringify({ ...event, atMs: 0, id: 0 })
}

/** Serializes the event with its properties and elements sorted, so that their order is ignored. */
function canonical(event: TraceEvent): string {
  return JSON.stringify(sortedDeeply(event))
}

function sortedDeeply(value: unknown): unknown {
  if (Array.isArray(value))
    return value
      .map(sortedDeeply)
      .map((each) => JSON.stringify(each))
      .sort()
  if (typeof value !== 'object' || value === null) return value
  const members = Object.entries(value).map(([name, member]) => [name, sortedDeeply(member)] as const)
  return members.sort(([left], [right]) => (left < right ? -1 : 1))
}

/** Serializes the event's kind, its hosts and the structure of its message, without the values. */
function shape(event: TraceEvent): string {
  const { kind } = event
  const who = ['host', 'from', 'to'].map((name) => (event as Readonly<Record<string, unknown>>)[name]) // undefined if it has none
  return JSON.stringify([kind, ...who, 'message' in event ? outline(event.message) : 0])
}

function outline(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(outline)
  if (typeof value !== 'object' || value === null) return typeof value
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, outline(member)]))
}
