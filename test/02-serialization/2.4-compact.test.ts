import { describe, expect, test } from 'vitest'
import {
  bool,
  bytes,
  f64,
  type Infer,
  i64,
  list,
  map,
  numbered,
  optional,
  string,
  struct,
  u32,
  u64,
  union,
} from '#serialization/schema'
import { expectRead } from './fixtures/decode-result.ts'
import { examplesOf, type Row } from './fixtures/example.ts'
import { inHex } from './fixtures/hex.ts'
import { expectSpans } from './fixtures/spans.ts'
import { compact } from './fixtures/traced-formats.ts'

const example = examplesOf(compact)

const Point = struct({ x: u32, y: u32 })
const Command = union('do', {
  put: numbered(7, struct({ key: string, value: bytes })),
  get: numbered(2, struct({ key: string })),
  stop: numbered(4, struct({})),
})

const values: readonly Row[] = [
  example('a list', list(u32), [3, 270, 86_942], '03 03 8e 02 9e a7 05'),
  example('an empty list', list(string), [], '00'),
  example('a list of lists', list(list(bool)), [[true], [], [false, true]], '03 01 01 00 02 00 01'),
  example('a struct: its fields in schema order', Point, { x: 5, y: 150 }, '05 96 01'),
  example('a struct without fields', struct({}), {}, ''),
  example(
    'a struct, regardless of its field numbers',
    struct({ x: numbered(9, u32), y: numbered(1, u32) }),
    { x: 5, y: 6 },
    '05 06',
  ),
  example('an absent optional field', struct({ a: optional(u32), b: u32 }), { b: 7 }, '00 07'),
  example('a present optional field', struct({ a: optional(u32), b: u32 }), { a: 0, b: 7 }, '01 00 07'),
  example('an optional list that is present but empty', struct({ a: optional(list(u32)) }), { a: [] }, '01 00'),
  example(
    'a nested struct',
    struct({ from: Point, to: Point }),
    { from: { x: 1, y: 2 }, to: { x: 3, y: 4 } },
    '01 02 03 04',
  ),
  example('the first case of a union', Command, { do: 'put', key: 'a', value: Uint8Array.of(9) }, '00 01 61 01 09'),
  example('the last case of a union, regardless of its number', Command, { do: 'stop' }, '02'),
  example('a list of unions', list(Command), [{ do: 'stop' }, { do: 'get', key: 'a' }], '02 02 01 01 61'),
  example(
    'a map',
    map(string, u32),
    new Map([
      ['a', 1],
      ['b', 2],
    ]),
    '02 01 61 01 01 62 02',
  ),
  example('an empty map', map(bool, f64), new Map(), '00'),
  example('a map of structs', map(u32, Point), new Map([[7, { x: 1, y: 2 }]]), '01 07 01 02'),
]

describe('the compact encoding', () => {
  test.each(values)('%s', (_name, { value, bytes: form, encoded, decoded }) => {
    expect(encoded(), 'the parts must be written in sequence, as in the table at the top of compact.ts').toBe(form)
    expectRead(
      decoded(),
      value,
      'decoding must read the parts in schema order, with a count before a list or map and a presence byte before an optional field',
    )
  })

  test('omits an absent field instead of setting it to undefined', () => {
    const decoded = compact(struct({ a: optional(u32), b: u32 })).decode(Uint8Array.of(0, 7))
    expect(decoded.ok && Object.keys(decoded.value), 'an absent field must have no property').toEqual(['b'])
  })

  test('treats undefined as absent', () => {
    const codec = compact(struct({ a: optional(u32) }))
    const message = codec.encode({ a: undefined })
    expect(inHex(message), 'an absent field takes only its presence byte').toBe('00')
    expectRead(codec.decode(message), {}, 'an undefined field must decode as absent')
  })
})

describe('equal maps have equal bytes', () => {
  const cases: readonly Row[] = [
    example(
      'numbers are sorted by value, not as strings',
      map(u32, u32),
      new Map([
        [10, 0],
        [9, 0],
      ]),
      '02 09 00 0a 00',
    ),
    example(
      'bigints are sorted by value',
      map(u64, bool),
      new Map([
        [2n ** 60n, true],
        [3n, true],
      ]),
      '02 03 01 80 80 80 80 80 80 80 80 10 01',
    ),
    example(
      'bigints above 2^53 are compared exactly',
      map(u64, bool),
      new Map([
        [2n ** 53n + 1n, true],
        [2n ** 53n, false],
      ]),
      '02 80 80 80 80 80 80 80 10 00 81 80 80 80 80 80 80 10 01',
    ),
    example(
      'negative keys come first',
      map(i64, u32),
      new Map([
        [1n, 3],
        [0n, 2],
        [-1n, 1],
      ]),
      '03 01 01 00 02 02 03',
    ),
    example(
      'false before true',
      map(bool, u32),
      new Map([
        [true, 1],
        [false, 2],
      ]),
      '02 00 02 01 01',
    ),
    example(
      'a prefix comes before the longer string',
      map(string, u32),
      new Map([
        ['ab', 1],
        ['a', 2],
      ]),
      '02 01 61 02 02 61 62 01',
    ),
    example(
      'strings are sorted by content, not by length',
      map(string, u32),
      new Map([
        ['b', 1],
        ['aa', 2],
      ]),
      '02 02 61 61 02 01 62 01',
    ),
    example(
      'U+FFFD comes before U+1F600, as in UTF-8',
      map(string, u32),
      new Map([
        ['\u{1f600}', 1],
        ['\u{fffd}', 2],
      ]),
      '02 03 ef bf bd 02 04 f0 9f 98 80 01',
    ),
  ]
  test.each(cases)('%s', (_name, { bytes: form, value, encoded, decoded }) => {
    expect(encoded(), 'entries must be sorted by compareKeys, whatever their insertion order').toBe(form)
    expectRead(decoded(), value, 'the bytes must decode to the same entries')
  })
})

describe('a compact codec', () => {
  const Note = struct({ id: u32, text: string, parts: list(bytes) })
  const note: Infer<typeof Note> = { id: 5, text: 'hello', parts: [Uint8Array.of(1, 2), Uint8Array.of(3)] }

  test('returns a value that later writes to the input do not affect', () => {
    const codec = compact(struct({ note: Note, more: map(u32, bytes) }))
    const value = { note, more: new Map([[1, Uint8Array.of(7, 8)]]) }
    const received = codec.encode(value).slice()
    const decoded = codec.decode(received)
    received.fill(0xee)
    expect(decoded, 'decoded bytes must be copies, because the input buffer may be reused').toEqual({ ok: true, value })
  })

  test('creates a new list and a new map for each message', () => {
    const codec = compact(struct({ parts: list(bytes), scores: map(u32, u32) }))
    const [first, second] = [codec.decode(Uint8Array.of(0, 0)), codec.decode(Uint8Array.of(0, 0))]
    if (!first.ok || !second.ok) return expect.fail('two counts of 0 must decode to an empty list and an empty map')
    expect(first.value.parts, 'every message must get its own list or map, because the caller may modify it').not.toBe(
      second.value.parts,
    )
    expect(first.value.scores, 'every message must get its own list or map, because the caller may modify it').not.toBe(
      second.value.scores,
    )
  })

  test('decodes a view of a larger buffer', () => {
    const codec = compact(struct({ at: f64, note: Note }))
    const message = codec.encode({ at: 1.5, note })
    const buffer = new Uint8Array(message.length + 10).fill(1)
    buffer.set(message, 3)
    const decoded = codec.decode(buffer.subarray(3, 3 + message.length))
    expect(decoded, 'a view starts at its byteOffset, and may end before its buffer does').toEqual({
      ok: true,
      value: { at: 1.5, note },
    })
  })

  test('reports the span of each part, inner parts first', () => {
    const codec = compact(struct({ id: u32, scores: map(string, u32), parts: list(bytes) }))
    const lines = [
      '0 to 1: id',
      '2 to 5: scores["a"]',
      '1 to 5: scores',
      '6 to 8: parts[0]',
      '8 to 9: parts[1]',
      '5 to 9: parts',
    ]
    const decoded = expectSpans(
      codec,
      '05 01 01 61 09 02 01 07 00',
      lines,
      'call place.enter before reading a part, and place.leave afterwards',
    )
    expect(decoded.ok, 'the bytes are a valid message').toBe(true)
  })

  test('reports no span for an entry whose key is rejected', () => {
    const rule = 'compare the keys before you call place.enter for the entry'
    expectSpans(compact(map(string, u32)), '02 01 62 01 01 61 02', ['1 to 4: ["b"]'], rule)
  })

  test('includes the presence byte in the field’s span', () => {
    const codec = compact(struct({ there: optional(u32), absent: optional(u32), last: bool }))
    const lines = ['0 to 3: there', '3 to 4: absent', '4 to 5: last']
    const rule = 'enter an optional field before its presence byte, and leave it even if the field is absent'
    const decoded = expectSpans(codec, '01 96 01 00 01', lines, rule)
    expect(decoded.ok, 'the bytes are a valid message').toBe(true)
  })
})
