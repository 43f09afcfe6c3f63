/**
 * Runs a reader on a stream and checks the result against the invariants that the chapter's modules guarantee. The main
 * one is that the result does not depend on how the stream is split into chunks.
 */
import { cutInto } from '../../03-networking/fixtures/all-splits.ts'
import { inBytes, inText } from '../../03-networking/fixtures/resp-read.ts'
import type { Input } from './inputs.ts'
import { type Format, FRAME_BYTES_MAX, LINE_BYTES_MAX, type Outcome, type Readers } from './readers.ts'

/** Receives the reader's result for the unsplit stream. */
export type Observe = (outcome: Outcome, ms: number, again: () => void) => void

/** How much a message can grow when re-encoded: each invalid UTF-8 byte becomes three bytes, and escapes add more. */
const SCALE = 5

/** Returns the invariant that the reader violated, or `undefined`. */
export function findViolation(readers: Readers, { format, bytes, cuts }: Input, observe: Observe): string | undefined {
  const read = readers[format]
  const input = bytes.slice()
  try {
    const start = performance.now()
    const whole = read([input])
    observe(whole, performance.now() - start, () => read([bytes]))
    if (inText(input) !== inText(bytes)) return 'the decoder modified its input'
    const byteByByte = read(cutInto(bytes, [1]))
    for (const [name, outcome] of [
      ['in one chunk', whole],
      ['in several chunks', read(cutInto(bytes, cuts))],
    ] as const) {
      if (outcome.refused !== byteByByte.refused)
        return `${name} the error is ${outcome.refused}, but byte by byte it is ${byteByByte.refused}`
      const mayLose = format === 'frames' && outcome.refused !== undefined // earlier frames of the same chunk
      const difference = mayLose ? undefined : differs(outcome, byteByByte)
      if (difference !== undefined) return `${name}, ${difference}`
    }
    const { messages } = byteByByte
    const changed = differs(read(messages.map(inBytes), SCALE), { messages, refused: undefined })
    if (changed !== undefined) return `after a round trip, ${changed}`
    const expected = MODELS[format]?.(bytes)
    const wrong = expected && differs(byteByByte, expected)
    return wrong && `compared with the reference model, ${wrong}`
  } catch (error) {
    return `the decoder threw ${error instanceof Error ? `${error.name}: ${error.message}` : String(error)}`
  }
}

/** Describes how two outcomes differ in their messages or in whether they were rejected. */
function differs(seen: Outcome, expected: Outcome): string | undefined {
  const at = expected.messages.findIndex((message, index) => message !== seen.messages[index])
  if (at !== -1)
    return `message ${at} is ${JSON.stringify(seen.messages[at])}, not ${JSON.stringify(expected.messages[at])}`
  if (seen.messages.length > expected.messages.length)
    return `there are ${seen.messages.length} messages, not ${expected.messages.length}`
  if ((seen.refused === undefined) === (expected.refused === undefined)) return undefined
  return `the input is ${seen.refused === undefined ? 'accepted, but must be rejected' : 'rejected, but must be accepted'}`
}

/** Slow and simple reference models, for the formats that are simple enough to have one. */
const MODELS: Partial<Readonly<Record<Format, (bytes: Uint8Array) => Outcome>>> = {
  lines(bytes) {
    const messages: string[] = []
    const parts = inText(bytes).split('\n')
    for (const [index, part] of parts.entries()) {
      if (part.length > LINE_BYTES_MAX) return { messages, refused: 'too long' }
      const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(inBytes(part.replace(/\r$/, '')))
      if (index < parts.length - 1) messages.push(inText(new TextEncoder().encode(`${text}\r\n`)))
    }
    return { messages, refused: undefined }
  },
  frames(bytes) {
    const messages: string[] = []
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    for (let at = 0; at + 4 <= bytes.length;) {
      const length = view.getUint32(at, true)
      if (length > FRAME_BYTES_MAX) return { messages, refused: 'too long' }
      if (at + 4 + length > bytes.length) break
      messages.push(inText(bytes.subarray(at, at + 4 + length)))
      at += 4 + length
    }
    return { messages, refused: undefined }
  },
}
