/**
 * The stream value type. Register it with `new Store({ stream })`.
 *
 * A whole stream is one value under one key. Storing each entry as a hidden key would need no new snapshot format, but
 * every key listing, count and watch would have to skip entries, and deleting a stream would take time proportional to
 * its length.
 */
import type { StepAnswer } from '#key-value-service/operation'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import type { ValueType } from '#key-value-service/store/value-type'
import type { Delivery, Entry } from '#streams-and-shards/stream'
import { type AppliedChange, changeStream } from '#streams-and-shards/stream/apply'
import { changeCodec, decodeStreamResult, queryCodec, type StreamChange } from '#streams-and-shards/stream/format'
import { formatId } from '#streams-and-shards/stream/id'
import { queryStream, workOfQuery } from '#streams-and-shards/stream/query'
import { answerWith, countItems, toResultDelivery, toResultEntry } from '#streams-and-shards/stream/result'
import {
  GROUP_OVERHEAD_BYTES,
  ITEM_OVERHEAD_BYTES,
  SCANNED_PER_WORK,
  type StreamState,
} from '#streams-and-shards/stream/state'

/** The name of the value type in the store. It is written to the log. */
export const STREAM = 'stream'

/** The target size of each change in a snapshot of a stream: 256 KiB. */
const CHUNK_BYTES = 256 * 1_024

/**
 * The bytes of overhead that are added to the size of an entry's fields, or to the size of a delivery's consumer name.
 */
const PART_BYTES = 32

/**
 * The changes that are rejected when the store is full. Consumers can still read, claim and acknowledge entries, so
 * they can drain a stream. `headroom` limits what they add by doing so.
 */
const GROWING_CHANGES: ReadonlySet<StreamChange['kind']> = new Set([
  'append',
  'createGroup',
  'createConsumer',
  'state',
  'entries',
  'deliveries',
])

/** The changes whose cost depends on the stream. A trim is not among them, because an entry is trimmed only once. */
const COSTLY_CHANGES: ReadonlySet<StreamChange['kind']> = new Set(['read', 'readAgain', 'claimFrom', 'deleteConsumer'])

/** Implements changes, queries and snapshots of streams for the store. */
export const stream: ValueType<StreamState> = {
  change(value, bytes, nowMs, roomBytes) {
    const decoded = changeCodec.decode(bytes)
    if (!decoded.ok) return { answer: { kind: 'refused', reason: 'unknown type' }, value, isOther: false }
    const {
      value: changed,
      answer,
      isOther = false,
      scanned = 0,
    } = changeStream(value, decoded.value, nowMs, roomBytes)
    const work =
      countElements(decoded.value) + (typeof answer === 'object' ? countItems(answer) : 0) + scanned / SCANNED_PER_WORK
    return { value: changed, answer: answerOf(answer), isOther, work }
  },
  look(values, bytes, nowMs, charge) {
    const decoded = queryCodec.decode(bytes)
    if (!decoded.ok) return { kind: 'refused', reason: 'unknown type' }
    const answer = queryStream(values, decoded.value, nowMs)
    if (typeof answer === 'object') charge?.(workOfQuery(values[0], decoded.value, answer))
    return answerOf(answer)
  },
  failureIn(answer) {
    const result = decodeStreamResult(answer)
    return result?.kind === 'failed' ? result.reason : undefined
  },
  sizeOf: ({ stream: { entries }, pendingBytes, nameBytes }) =>
    nameBytes + pendingBytes + entries.payloadBytes + entries.size * ITEM_OVERHEAD_BYTES,
  bookkeepingOf: ({ groups, consumerCount }) =>
    groups.size * GROUP_OVERHEAD_BYTES + consumerCount * ITEM_OVERHEAD_BYTES,
  elementsIn(bytes) {
    const decoded = changeCodec.decode(bytes)
    return decoded.ok ? countElements(decoded.value) : 1
  },
  mayBeCostly(bytes) {
    const decoded = changeCodec.decode(bytes)
    return decoded.ok && COSTLY_CHANGES.has(decoded.value.kind)
  },
  mayGrow(bytes) {
    const decoded = changeCodec.decode(bytes)
    return decoded.ok && GROWING_CHANGES.has(decoded.value.kind)
  },
  summary: ({ stream: { lastId } }) => fromBinaryString(formatId(lastId)),
  capture({ stream: { lastId, entries }, added, deletedId, trimmedId, groups }) {
    const groupStates = Array.from(groups, ([name, { group, consumers }]) => ({
      name: fromBinaryString(name),
      group,
      consumers,
    }))
    const beginning: StreamChange = {
      kind: 'state',
      ...{ lastId, added, deletedId, trimmedId },
      groups: groupStates.map(({ name, group, consumers }) => ({
        name,
        lastId: group.lastId,
        consumers: Array.from(consumers, ([each, consumer]) => ({ name: fromBinaryString(each), ...consumer })),
      })),
    }
    const pending = groupStates.map(({ name, group }) => ({ name, blocks: group.pending.capture() }))
    return changesOf(beginning, entries.capture(), pending)
  },
}

/** Returns how many IDs, entries or deliveries a change names. */
function countElements(change: StreamChange): number {
  if ('ids' in change) return change.ids.length * (change.kind === 'claim' ? 4 : 1) // a claim looks up each ID several times
  if (change.kind === 'entries') return change.entries.length
  return change.kind === 'deliveries' ? change.deliveries.length : 1
}

type Blocks<T> = readonly (readonly T[])[]

/** Yields the changes that rebuild a stream, encoding each on demand. */
function* changesOf(
  beginning: StreamChange,
  entries: Blocks<Entry>,
  pending: readonly { readonly name: Uint8Array; readonly blocks: Blocks<Delivery> }[],
): Generator<Uint8Array, void> {
  yield changeCodec.encode(beginning)
  for (const chunk of inChunks(entries, ({ fields }) => fields.length))
    yield changeCodec.encode({ kind: 'entries', entries: chunk.map(toResultEntry) })
  for (const { name, blocks } of pending) {
    for (const chunk of inChunks(blocks, ({ consumer }) => consumer.length))
      yield changeCodec.encode({ kind: 'deliveries', group: name, deliveries: chunk.map(toResultDelivery) })
  }
}

/** Regroups the items into chunks of `CHUNK_BYTES` or slightly more. */
function* inChunks<T>(blocks: Blocks<T>, lengthOf: (each: T) => number): Generator<readonly T[], void> {
  let chunk: T[] = []
  let bytes = 0
  for (const block of blocks) {
    for (const each of block) {
      chunk.push(each)
      bytes += PART_BYTES + lengthOf(each)
      if (bytes < CHUNK_BYTES) continue
      yield chunk
      chunk = []
      bytes = 0
    }
  }
  if (chunk.length > 0) yield chunk
}

/** Converts a result for the store: a number, an empty result, or bytes that are opaque to the store. */
function answerOf(answer: AppliedChange['answer']): StepAnswer {
  if (typeof answer === 'number') return { kind: 'number', number: answer }
  if (answer === 'done') return { kind: 'done' }
  if (answer === 'nothing') return { kind: 'absent' }
  return answer === 'out of memory' ? { kind: 'refused', reason: answer } : answerWith(answer)
}
