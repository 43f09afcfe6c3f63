import { describe, expect, test } from 'vitest'
import {
  bool,
  bytes,
  f64,
  type Infer,
  i64,
  list,
  literal,
  map,
  numbered,
  optional,
  string,
  struct,
  u32,
  u53,
  u64,
  union,
} from '#serialization/schema'
import { expectRead } from './fixtures/decode-result.ts'
import { type Example, examplesOf, type Row } from './fixtures/example.ts'
import { inHex } from './fixtures/hex.ts'
import { expectSpans } from './fixtures/spans.ts'
import { compact, protobuf } from './fixtures/traced-formats.ts'

const example = examplesOf(protobuf)

const Inner = struct({ a: u32 })
const Command = union('do', {
  put: numbered(7, struct({ key: string, value: bytes })),
  get: numbered(2, struct({ key: string })),
  stop: numbered(16, struct({})),
})

/** The first four are the examples from the specification's page on encoding. */
const fields: readonly Row[] = [
  example('a u32', Inner, { a: 150 }, '08 96 01'),
  example('a string', struct({ b: numbered(2, string) }), { b: 'testing' }, '12 07 74 65 73 74 69 6e 67'),
  example('a nested struct', struct({ c: numbered(3, Inner) }), { c: { a: 150 } }, '1a 03 08 96 01'),
  example(
    'a list of numbers, packed',
    struct({ f: numbered(6, list(u32)) }),
    { f: [3, 270, 86_942] },
    '32 06 03 8e 02 9e a7 05',
  ),
  example('a bool', struct({ a: bool }), { a: true }, '08 01'),
  example('the largest u53', struct({ a: u53 }), { a: 2 ** 53 - 1 }, '08 ff ff ff ff ff ff ff 0f'),
  example('the largest u64', struct({ a: u64 }), { a: 2n ** 64n - 1n }, '08 ff ff ff ff ff ff ff ff ff 01'),
  example('the i64 -1, zigzag-encoded', struct({ a: i64 }), { a: -1n }, '08 01'),
  example('an f64', struct({ a: f64 }), { a: 1 }, '09 00 00 00 00 00 00 f0 3f'),
  example('bytes', struct({ a: bytes }), { a: Uint8Array.of(1, 255) }, '0a 02 01 ff'),
  example('a literal, as its index', struct({ a: literal('get', 'put') }), { a: 'put' }, '08 01'),
  example('the largest field number with a one-byte tag', struct({ a: numbered(15, u32) }), { a: 1 }, '78 01'),
  example('the smallest field number with a two-byte tag', struct({ a: numbered(16, u32) }), { a: 1 }, '80 01 01'),
  example(
    'fields in field number order',
    struct({ a: numbered(2, u32), b: numbered(1, u32) }),
    { a: 5, b: 6 },
    '08 06 10 05',
  ),
  example('2 before 10', struct({ a: numbered(2, u32), b: numbered(10, u32) }), { a: 1, b: 1 }, '10 01 50 01'),
]

/** Each row has its own failure message, because some values must be omitted and others must be written. */
const defaults: readonly (readonly [rule: string, row: Row])[] = [
  [
    'a required field with its default value must be omitted',
    example(
      'default scalars, literals, lists and maps are omitted',
      struct({
        a: u32,
        b: string,
        c: bytes,
        d: bool,
        e: i64,
        f: f64,
        g: literal('x', 'y'),
        h: list(u32),
        i: map(u32, u32),
      }),
      { a: 0, b: '', c: new Uint8Array(0), d: false, e: 0n, f: 0, g: 'x', h: [], i: new Map() },
      '',
    ),
  ],
  [
    'a present optional field must be written even if it has the default value, or it would be read as absent',
    example('a present optional field is written, even if it is 0', struct({ a: optional(u32) }), { a: 0 }, '08 00'),
  ],
  [
    'a present optional field must be written even if it has the default value, or it would be read as absent',
    example(
      'a present optional field is written, even if it is empty, false or another default',
      struct({
        a: optional(string),
        b: optional(bytes),
        c: optional(bool),
        d: optional(i64),
        e: optional(f64),
        f: optional(literal('x', 'y')),
      }),
      { a: '', b: new Uint8Array(0), c: false, d: 0n, e: 0, f: 'x' },
      '0a 00 12 00 18 00 20 00 29 00 00 00 00 00 00 00 00 30 00',
    ),
  ],
  [
    'an absent field must be omitted',
    example('an absent optional field', struct({ a: optional(u32), b: u32 }), { b: 7 }, '10 07'),
  ],
  [
    'undefined counts as absent, even if the property exists',
    example('a field that is undefined', struct({ a: optional(u32), b: u32 }), { a: undefined, b: 7 }, '10 07'),
  ],
  [
    '-0 has different bits than 0, and would be read as 0 if it were omitted',
    example('-0 is not the default', struct({ a: f64 }), { a: -0 }, '09 00 00 00 00 00 00 00 80'),
  ],
  [
    'a struct is written as a tag and a length of 0, even if all its fields have their defaults',
    example('a struct of defaults is written without its fields', struct({ a: Inner }), { a: { a: 0 } }, '0a 00'),
  ],
  [
    'a struct is never omitted, even if it has no fields',
    example('a struct that has no fields is written', struct({ a: struct({}) }), { a: {} }, '0a 00'),
  ],
  [
    'every list item must be written, even if it has the default value',
    example(
      'default list items are written',
      struct({ a: list(u32), b: list(string), c: list(Inner) }),
      { a: [0, 0], b: [''], c: [{ a: 0 }] },
      '0a 02 00 00 12 00 1a 00',
    ),
  ],
  [
    'an entry’s key and value are both written, even if they are defaults',
    example(
      'default map keys and values are written',
      struct({ a: map(string, u32) }),
      { a: new Map([['', 0]]) },
      '0a 04 0a 00 10 00',
    ),
  ],
]

const several: readonly Row[] = [
  example(
    'a list of f64, packed',
    struct({ a: list(f64) }),
    { a: [1, -0] },
    '0a 10 00 00 00 00 00 00 f0 3f 00 00 00 00 00 00 00 80',
  ),
  example('a list of one number, packed', struct({ a: list(u32) }), { a: [3] }, '0a 01 03'),
  example('a list of i64, packed', struct({ a: list(i64) }), { a: [1n, 2n] }, '0a 02 02 04'),
  example('a list of literals, packed', struct({ a: list(literal('x', 'y')) }), { a: ['y', 'x'] }, '0a 02 01 00'),
  example('a list of strings, one field each', struct({ a: list(string) }), { a: ['a', 'é'] }, '0a 01 61 0a 02 c3 a9'),
  example(
    'a list of structs, one field each',
    struct({ a: list(Inner) }),
    { a: [{ a: 1 }, { a: 2 }] },
    '0a 02 08 01 0a 02 08 02',
  ),
  example(
    'a packed list of 128 bytes, with a two-byte length',
    struct({ a: list(bool) }),
    { a: new Array<boolean>(128).fill(true) },
    `0a 80 01${' 01'.repeat(128)}`,
  ),
  example(
    'a map, one message per entry',
    struct({ a: map(string, u32) }),
    {
      a: new Map([
        ['a', 1],
        ['b', 2],
      ]),
    },
    '0a 05 0a 01 61 10 01 0a 05 0a 01 62 10 02',
  ),
  example(
    'a map in insertion order',
    struct({ a: map(u32, u32) }),
    {
      a: new Map([
        [2, 5],
        [1, 6],
      ]),
    },
    '0a 04 08 02 10 05 0a 04 08 01 10 06',
  ),
  example(
    'a map of structs',
    struct({ a: map(u64, Inner) }),
    { a: new Map([[7n, { a: 5 }]]) },
    '0a 06 08 07 12 02 08 05',
  ),
  example(
    'a map in a struct in a map',
    struct({ a: map(string, struct({ b: map(string, u32) })) }),
    { a: new Map([['x', { b: new Map([['y', 5]]) }]]) },
    '0a 0c 0a 01 78 12 07 0a 05 0a 01 79 10 05',
  ),
  example('a union, as the field of its case', Command, { do: 'get', key: 'a' }, '12 03 0a 01 61'),
  example('a case without fields', Command, { do: 'stop' }, '82 01 00'),
  example(
    'a union in a struct',
    struct({ a: u32, b: Command }),
    { a: 5, b: { do: 'get', key: '' } },
    '08 05 12 02 12 00',
  ),
  example(
    'a list of unions',
    struct({ a: list(Command) }),
    { a: [{ do: 'get', key: '' }, { do: 'stop' }] },
    '0a 02 12 00 0a 03 82 01 00',
  ),
]

function checkRows(rule: string, rows: readonly Row[]): void {
  test.each(rows)('%s', (_name, shown) => checkRow(rule, shown))
}

function checkRow(rule: string, { value, bytes: form, encoded, decoded }: Example): void {
  expect(encoded(), rule).toBe(form)
  expectRead(
    decoded(),
    value,
    'decoding must find each field by the number in its tag, collect repeated ones, and give a missing required field its default',
  )
}

describe('a Protobuf message is written', () => {
  test('without the fields that have their default value', () => {
    const written = inHex(protobuf(struct({ a: u32, b: u32, c: optional(string) })).encode({ a: 0, b: 150 }))
    expect(
      written,
      'a field must be omitted if it is absent, or required and at its default, and otherwise written with its tag (a is 0, b is 150, c is absent)',
    ).toBe('10 96 01')
  })

  test('with packed numbers, and one field per string and per map entry', () => {
    const schema = struct({ a: list(u32), b: list(string), c: map(string, u32) })
    const written = inHex(protobuf(schema).encode({ a: [3, 270], b: ['a', 'b'], c: new Map([['a', 1]]) }))
    const rule = 'the numbers share one tag and length, and each map entry is a message with the key in field 1'
    expect(written, rule).toBe('0a 03 03 8e 02 12 01 61 12 01 62 1a 05 0a 01 61 10 01')
  })
})

describe('a Protobuf field is a tag followed by a value', () => {
  checkRows(
    'fields must be written in the numeric order of their numbers, each with a tag of eight times its number plus the wire type',
    fields,
  )
})

describe('defaults in Protobuf', () => {
  const rows = defaults.map(([rule, [name, shown]]) => [name, rule, shown] as const)
  test.each(rows)('%s', (_name, rule, shown) => checkRow(rule, shown))
})

describe('lists, maps and unions in Protobuf', () => {
  checkRows('pack a list unless its items are length-prefixed, in which case each item is its own field', several)
})

describe('a Protobuf codec', () => {
  test('does not reorder the schema’s fields', () => {
    const schema = struct({ a: numbered(2, u32), b: numbered(1, u32) })
    const value = { a: 5, b: 6 }
    expect(inHex(protobuf(schema).encode(value)), 'fields must be written in field number order').toBe('08 06 10 05')
    const rule = 'sort a copy of the fields, because the compact format depends on schema order'
    expect(inHex(compact(schema).encode(value)), rule).toBe('05 06')
  })

  const Note = struct({ id: u32, text: string, parts: list(bytes) })
  const note: Infer<typeof Note> = { id: 5, text: 'hello', parts: [Uint8Array.of(1, 2), Uint8Array.of(3)] }

  test('rejects a value that does not match the schema, and reports the path', () => {
    const codec = protobuf(Note)
    expect(() => codec.encode({ ...note, id: -1 }), 'a u32 cannot be negative').toThrow(
      expect.objectContaining({ path: 'id' }),
    )
    expect(
      inHex(codec.encode({ id: 5, text: '', parts: [] })),
      'the next message must contain nothing from the rejected one',
    ).toBe('08 05')
  })

  test('returns a value that later writes to the input do not affect', () => {
    const codec = protobuf(struct({ note: Note, more: map(u32, bytes) }))
    const value = { note, more: new Map([[1, Uint8Array.of(7, 8)]]) }
    const received = codec.encode(value).slice()
    const decoded = codec.decode(received)
    received.fill(0xee)
    expect(decoded, 'decoded bytes must be copies, because the input buffer may be reused').toEqual({ ok: true, value })
  })

  test('decodes a view of a larger buffer', () => {
    const codec = protobuf(struct({ at: f64, note: Note }))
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
    const codec = protobuf(struct({ id: u32, point: struct({ x: u32 }), sizes: list(u32), names: list(string) }))
    const lines = [
      '0 to 2: id',
      '4 to 6: point.x',
      '2 to 6: point',
      '8 to 9: sizes[0]',
      '9 to 10: sizes[1]',
      '6 to 10: sizes',
      '11 to 13: names[0]',
      '10 to 13: names',
    ]
    const rule = 'a field starts at its tag. Call place.enter before reading a part, and place.leave afterwards'
    const decoded = expectSpans(codec, '08 05 12 02 08 07 1a 02 01 02 22 01 61', lines, rule)
    expect(decoded.ok, 'the bytes are a valid message').toBe(true)
  })
})
