/**
 * Measures how fast a format encodes and decodes, in CPU time including garbage collection. The same rules apply to
 * every format:
 * - A case first asserts that each message survives a round trip.
 * - Encoding a message must not change the bytes returned for an earlier one.
 * - Every decoded field is read.
 */
import { type Case, cpuMicros } from '../measure.ts'
import type { Messages } from './messages.ts'

/** A format that is set up for one type of message. */
export interface Format<Message> {
  readonly messages: Messages<Message>
  encode(message: Message): Uint8Array
  decode(bytes: Uint8Array): Message
}

/** A named format. It is constructed only in the process that measures it. */
export interface Contender {
  readonly name: string
  /** Millions of messages per second that are encoded and decoded. */
  roundTrips(): number
  /** The average size of an encoded message, in bytes. */
  length(): number
}

export function contender<Message>(name: string, make: () => Format<Message>): Contender {
  return {
    name,
    roundTrips: () => rate(verified(name, make())),
    length: () => {
      const { encoded } = verified(name, make())
      return encoded.reduce((sum, bytes) => sum + bytes.length, 0) / encoded.length
    },
  }
}

/** Returns the cases of one table. `scale` converts millions per second to the table's unit. */
export function casesOf(
  contenders: readonly Contender[],
  quantity: 'roundTrips' | 'length',
  scale = 1,
): readonly Case[] {
  return contenders.map((each) => ({ name: each.name, measure: async () => each[quantity]() * scale }))
}

/** A format with its encoded messages. */
interface Subject<Message> {
  readonly format: Format<Message>
  readonly encoded: readonly Uint8Array[]
}

const MEASURED_MICROS_MIN = 500_000

/** Encodes all messages before decoding any, which reveals an encoder that reuses its output buffer. */
function verified<Message>(name: string, format: Format<Message>): Subject<Message> {
  const { all, textOf } = format.messages
  const encoded = all.map((message) => format.encode(message))
  for (const [index, message] of all.entries()) {
    const bytes = encoded[index] ?? new Uint8Array()
    const [sent, received] = [textOf(message), textOf(format.decode(bytes))]
    if (sent !== received) throw new Error(`${name}: message ${index} was ${sent} and came back as ${received}`)
  }
  return { format, encoded }
}

/**
 * Returns millions of messages per second. The passes double until a run is long enough; earlier runs are the warm-up.
 */
function rate<Message>(subject: Subject<Message>): number {
  const expected = roundTripAll(subject)
  for (let passes = 1; ; passes *= 2) {
    const start = process.cpuUsage()
    for (let n = 0; n < passes; n++) {
      const sum = roundTripAll(subject)
      if (sum !== expected) throw new Error(`a pass added up to ${sum} instead of ${expected}: a message has changed`)
    }
    const micros = cpuMicros(start)
    if (micros >= MEASURED_MICROS_MIN) return (passes * subject.encoded.length) / micros
  }
}

/** Makes one pass over the messages. Returns a sum that must be the same on every pass. */
function roundTripAll<Message>({ format }: Subject<Message>): number {
  let sum = 0
  for (const message of format.messages.all) sum += format.messages.sumOf(format.decode(format.encode(message)))
  return sum
}
