/**
 * Validates the result of `decide`. Worker modules are loaded without type checking, and an unchecked result fails silently:
 * a plain object as `writes` iterates as empty, so the event would be consumed and nothing would be written.
 */
import { Change, type Step } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { TYPE_CHECK_VERSION } from '#key-value-service/store/wrong-type'
import { describeValue } from '#serialization/codec/describe'
import { bytes, list, struct, u53 } from '#serialization/schema'
import { faultOf, OutsideSchema } from '#serialization/validate'
import type { Effect } from '#streams-and-shards/workers/effect'
import type { RetryingClient } from '#streams-and-shards/workers/retrying-client'

const EventsAndChanges = struct({ events: list(struct({ partition: u53, event: bytes })), changes: list(Change) })

/** Returns the result of `decide` as an `Effect`, or throws a `TypeError` that names the malformed part. */
export function parseEffect(result: unknown): Effect {
  if (typeof result !== 'object' || result === null || Symbol.iterator in result)
    throw malformed(`expected an object with writes and events, found ${describeValue(result)}`)
  const { writes, events, changes = [] } = result as Partial<Record<keyof Effect, unknown>> // true of any object
  const parsedWrites = parseWrites(writes)
  const fault = faultOf(EventsAndChanges, { events, changes })
  if (fault !== undefined) throw malformed(new OutsideSchema(fault).message)
  return { writes: parsedWrites, events, changes } as Effect // the schema has checked both lists
}

/** Accepts a `Map` or any other iterable of pairs, and converts numbers and booleans to strings. */
function parseWrites(writes: unknown): Effect['writes'] {
  if (typeof writes !== 'object' || writes === null || !(Symbol.iterator in writes))
    throw malformed(`writes: expected a Map, found ${describeValue(writes)}; use new Map([[key, value]])`)
  const parsed = new Map<string, string | undefined>()
  const pairs = writes as Iterable<unknown> // it has an iterator
  for (const pair of pairs) {
    if (!Array.isArray(pair)) throw malformed(`writes: expected pairs of key and value, found ${describeValue(pair)}`)
    const [key, value]: readonly unknown[] = pair
    if (!isScalar(key)) throw malformed(`writes: expected a string as key, found ${describeValue(key)}`)
    if (value !== undefined && !isScalar(value))
      throw malformed(
        `writes[${describeValue(key)}]: expected a string, or undefined to delete, found ${describeValue(value)}`,
      )
    parsed.set(String(key), value === undefined ? undefined : String(value))
  }
  return parsed
}

function isScalar(value: unknown): boolean {
  return ['string', 'bigint', 'boolean'].includes(typeof value) || Number.isFinite(value)
}

function malformed(problem: string): TypeError {
  return new TypeError(`decide returned a malformed result: ${problem}`)
}

/**
 * Applies `steps` to a copy of the keys that they change, and throws if the store would reject one, for example an increment
 * of a non-integer. The real store would apply the other steps anyway and leave the event half handled.
 *
 * The copy has no value types such as streams, so it cannot predict whether a change to a value of such a type
 * succeeds.
 */
export async function dryRun(keys: RetryingClient, steps: readonly Change[]): Promise<void> {
  const copy = new Store()
  copy.commandVersion = TYPE_CHECK_VERSION // like the real store, it must refuse to compare a hash or a stream
  const changed = new Map(steps.flatMap((step) => ('key' in step ? [[step.key.join(), step.key] as const] : [])))
  const found = await Promise.all(Array.from(changed.values(), (key) => keys.query({ kind: 'entry', key })))
  const entries = found.flatMap((answer) => (answer.kind === 'entry' && answer.entry ? [answer.entry] : []))
  copy.add(0, Math.max(1, ...entries.map(({ modified }) => modified)), entries)
  for (const step of steps) {
    const answer = copy.apply(0, step)
    if (answer.kind === 'refused' && answer.reason !== 'unknown type')
      throw new RangeError(`the store would reject the ${step.kind} of ${keyName(step)}: ${answer.reason}`)
  }
}

function keyName(step: Step): string {
  return 'key' in step ? describeValue(new TextDecoder().decode(step.key)) : 'its keys'
}
