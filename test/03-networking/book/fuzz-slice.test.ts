import * as fc from 'fast-check'
import { describe, expect, inject, test } from 'vitest'
import { runBatch } from '../../fuzz/03-networking/batch.ts'
import { type Outcome, READERS, type Read, type Readers } from '../../fuzz/03-networking/readers.ts'
import { newTally } from '../../fuzz/tally.ts'

const INPUTS = 3_000

test('a short fuzz run: every reader decodes or rejects a stream in the same way, wherever it is split', {
  tags: 'exhaustive',
  timeout: 60_000, // far longer than needed, to allow for a busy machine
}, () => {
  const seed = inject('seed') ?? fc.readConfigureGlobal().seed ?? Math.floor(Math.random() * 2 ** 32)
  const tally = newTally()
  runBatch(seed, 0, tally, { last: INPUTS - 1 })
  expect(tally.inputs).toBe(INPUTS)
  const [first] = tally.violations
  const rule = 'a reader violated an invariant; its "command" regenerates and checks the same bytes'
  expect(first === undefined ? 'none' : JSON.stringify(first, undefined, 2), rule).toBe('none')
})

/** Wraps a reader, and modifies its outcome. */
const changed =
  (read: Read, change: (outcome: Outcome, pieces: readonly Uint8Array[]) => Outcome): Read =>
  (pieces, scale) => {
    const all = [...pieces]
    return change(read(all, scale), all)
  }

const broken: readonly (readonly [name: string, rule: string, readers: Partial<Readers>])[] = [
  ['throws', 'the decoder threw RangeError', { frames: () => fail() }],
  ['drops a partial message at the end of a chunk', 'in one chunk', { lines: eachPieceAlone(READERS.lines) }],
  ['reads only one message per chunk', 'in one chunk', { commands: changed(READERS.commands, firstOfEachPiece) }],
  ['writes to its input', 'the decoder modified its input', { replies: changed(READERS.replies, overwritten) }],
  [
    'never rejects input',
    'compared with the reference model',
    { frames: changed(READERS.frames, (outcome) => ({ ...outcome, refused: undefined })) },
  ],
  [
    'returns a message that does not round-trip',
    'after a round trip',
    { replies: changed(READERS.replies, ({ messages, refused }) => ({ messages: messages.map(doubled), refused })) },
  ],
]

describe('the fuzzer detects a reader that', () => {
  test.each(broken)('%s', (_, rule, readers) => {
    const tally = newTally()
    const isEnough = (violation: { readonly rule: string }) => violation.rule.startsWith(rule)
    runBatch(1, 0, tally, { broken: readers, isEnough })
    const rules = tally.violations.map((violation) => violation.rule)
    expect(
      rules.some((seen) => seen.startsWith(rule)),
      `"${rule}" is not among\n${rules.join('\n')}`,
    ).toBe(true)
  })
})

function fail(): never {
  throw new RangeError('Invalid typed array length: 4294967295')
}

/** Returns a reader that starts over with each chunk. */
function eachPieceAlone(read: Read): Read {
  return (pieces, scale) => {
    const outcomes = [...pieces].map((piece) => read([piece], scale))
    const refused = outcomes.find((outcome) => outcome.refused !== undefined)?.refused
    return { messages: outcomes.flatMap((outcome) => outcome.messages), refused }
  }
}

function firstOfEachPiece({ messages, refused }: Outcome, pieces: readonly Uint8Array[]): Outcome {
  return { messages: messages.slice(0, pieces.length), refused }
}

function overwritten(outcome: Outcome, [first]: readonly Uint8Array[]): Outcome {
  first?.fill(0)
  return outcome
}

function doubled(message: string): string {
  return message + message
}
