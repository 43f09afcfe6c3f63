/**
 * An event log on the store's streams, one stream per partition. Redis clients can read it with `XRANGE orders{3} - +`
 * and append to it with `XADD orders{3} * sender till serial 7 event …`.
 *
 * A retried append stores the event twice, because the store creates a new entry for each request. The sequence number
 * (`serial`) identifies the duplicate. An entry without a sender and serial is always a distinct event.
 */
import { explain } from '#serialization/codec/decoded'
import { BEGINNING, type EventId, type EventLog, type LoggedEvent } from '#streams-and-shards/events/event-log'
import { senderNamesOf } from '#streams-and-shards/events/sender-names'
import { changeCodec, decodeStreamResult, fieldsCodec, queryCodec } from '#streams-and-shards/stream/format'
import { BEFORE_ALL, formatId, type StreamId } from '#streams-and-shards/stream/id'
import { STREAM } from '#streams-and-shards/stream/value'
import { groupPartition } from '#streams-and-shards/workers/group-partition'
import type { RetryingClient } from '#streams-and-shards/workers/retrying-client'

/** The maximum number of events per read. */
const EVENTS_MAX = 16

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export class StreamLog implements EventLog {
  readonly #keys: RetryingClient
  /** The key of each partition, such as `orders{3}`. */
  readonly #partitions: readonly Uint8Array[]

  /** `name` consists of letters, digits, `_` and `-`. All users of the log must agree on `partitionCount`. */
  constructor(keys: RetryingClient, name: string, partitionCount: number) {
    this.#keys = keys
    this.#partitions = Array.from({ length: partitionCount }, (_, partition) => {
      const { group, tag } = groupPartition(name, partition, partitionCount)
      return encoder.encode(`${group}{${tag}}`)
    })
  }

  async append(partition: number, { sender, serial }: EventId, event: Uint8Array): Promise<void> {
    if (/\p{Surrogate}/u.test(sender))
      throw new RangeError(`a sender must be valid Unicode, got ${JSON.stringify(sender)}`)
    const fields = ['sender', sender, 'serial', `${serial}`, 'event'].map((text) => encoder.encode(text))
    const append = { kind: 'append', fields: fieldsCodec.encode([...fields, event]), isNew: true } as const
    const change = changeCodec.encode(append)
    const steps = [{ kind: 'other', key: this.#key(partition), type: STREAM, change }] as const
    const { answers } = await this.#keys.transact({ guards: [], steps, otherwise: [] })
    const answer = decodeStreamResult(answers[0])
    if (answer?.kind !== 'id') throw new Error(`cannot append the event: ${JSON.stringify(answer ?? answers[0])}`)
  }

  async read(partition: number, after: string): Promise<readonly LoggedEvent[]> {
    const id = after === BEGINNING ? BEFORE_ALL : idOf(after)
    const question = queryCodec.encode({ kind: 'after', ids: [{ id }], countMax: EVENTS_MAX })
    const answer = await this.#keys.query({ kind: 'look', keys: [this.#key(partition)], type: STREAM, question })
    const found = decodeStreamResult(answer)
    if (found?.kind !== 'after') return [] // the stream does not exist yet
    const [stream] = found.streams
    if (stream?.isTrimmed && after !== BEGINNING)
      throw new RangeError(`events after ${after} were trimmed from the log`)
    return stream?.entries.map(toLoggedEvent) ?? []
  }

  /** Returns a partition's key as a string. Throws a `RangeError` if there is no such partition. */
  nameOf(partition: number): string {
    return decoder.decode(this.#key(partition))
  }

  #key(partition: number): Uint8Array {
    const key = this.#partitions[partition]
    if (key !== undefined) return key
    throw new RangeError(`the partition must be from 0 to ${this.#partitions.length - 1}, got ${partition}`)
  }
}

function toLoggedEvent({ id, fields }: { readonly id: StreamId; readonly fields: Uint8Array }): LoggedEvent {
  const decoded = fieldsCodec.decode(fields)
  if (!decoded.ok) throw new TypeError(`cannot decode an event: ${explain(decoded.error)}`)
  const found = new Map<string, Uint8Array>()
  for (let at = 0; at + 1 < decoded.value.length; at += 2) {
    found.set(decoder.decode(decoded.value[at]), new Uint8Array(decoded.value[at + 1] ?? []))
  }
  const sender = found.get('sender') ?? new Uint8Array(0)
  const names = senderNamesOf(sender, decoder.decode(sender))
  const serial = Number(decoder.decode(found.get('serial')))
  const isNamed = names.sender !== '' && Number.isSafeInteger(serial) && serial > 0
  const event = found.get('event') ?? new Uint8Array(0)
  return { at: formatId(id), ...(isNamed ? { ...names, serial } : syntheticEventId(id)), event }
}

/**
 * The number of serials that `syntheticEventId` reserves for each millisecond. At this rate, serials remain safe
 * integers until the year 2248.
 */
const SERIALS_PER_MS = 1_024

/**
 * The number of serials reserved per millisecond for entries whose sequence number is too high for `SERIALS_PER_MS`. At
 * this rate, one sender's serials last for only about 3 days (`MS_PER_SENDER`). Each such period therefore gets its own
 * sender name.
 */
const SERIALS_PER_FULL_MS = 2 ** 24
const MS_PER_SENDER = 2 ** 28

/**
 * Derives an event ID from the stream ID, for an entry that has no sender and serial. This works because stream IDs
 * increase, as serials do. Consumers remember every sender name forever, so each new name costs memory. The function
 * therefore gives as many entries as possible the same sender name.
 */
function syntheticEventId({ ms, seq }: StreamId): EventId {
  const serial = ms * SERIALS_PER_MS + seq
  if (seq < SERIALS_PER_MS && serial > 0 && Number.isSafeInteger(serial)) return { sender: '', serial }
  if (seq >= SERIALS_PER_FULL_MS) return { sender: `${ms}-*`, serial: seq + 1 }
  const sender = `${Math.floor(ms / MS_PER_SENDER)}*-*`
  return { sender, serial: (ms % MS_PER_SENDER) * SERIALS_PER_FULL_MS + seq + 1 }
}

function idOf(at: string): StreamId {
  const [ms = 0, seq = 0] = at.split('-').map(Number)
  return { ms, seq }
}
