import { describe, expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { explain } from '#serialization/codec/decoded'
import {
  bool,
  bytes,
  f64,
  i64,
  list,
  literal,
  map,
  numbered,
  optional,
  type Schema,
  string,
  struct,
  u32,
  union,
} from '#serialization/schema'
import { UNKNOWN_FIELDS } from '#serialization/unknown-fields'
import { Writer } from '#serialization/writer'
import { expectRead } from './fixtures/decode-result.ts'
import { fromHex, inHex } from './fixtures/hex.ts'
import { protobuf } from './fixtures/traced-formats.ts'

const Point = struct({ x: u32, y: u32 })
const Sizes = struct({ sizes: list(u32) })
const Scores = struct({ scores: map(string, u32) })

type Row = readonly [what: string, schema: Schema, input: string, value: unknown]

function acceptedRows(rule: string, rows: readonly Row[]): void {
  test.each(rows)('%s', (_what, schema, input, value) => {
    expectRead(protobuf(schema).decode(fromHex(input)), value, `${rule}; the input is ${input || 'empty'}`)
  })
}

describe('the Protobuf decoder accepts', () => {
  acceptedRows(
    'fields may come in any order, and each occurrence of a list or map, packed or not, must add to the earlier ones',
    [
      ['fields in any order', Point, '10 02 08 01', { x: 1, y: 2 }],
      ['an explicitly written default', Point, '08 00 10 02', { x: 0, y: 2 }],
      ['unpacked numbers', Sizes, '08 01 08 02 08 ac 02', { sizes: [1, 2, 300] }],
      ['packed numbers in two parts', Sizes, '0a 01 01 0a 02 02 03', { sizes: [1, 2, 3] }],
      ['a mix of packed and unpacked numbers', Sizes, '08 01 0a 02 02 03 08 04', { sizes: [1, 2, 3, 4] }],
      ['an empty packed part', Sizes, '0a 00', { sizes: [] }],
      ['unpacked doubles', struct({ a: list(f64) }), '09 00 00 00 00 00 00 f0 3f', { a: [1] }],
      ['unpacked literals', struct({ a: list(literal('x', 'y')) }), '08 01 08 00', { a: ['y', 'x'] }],
      [
        'list items with another field between them',
        struct({ names: list(string), id: u32 }),
        '0a 01 61 10 05 0a 01 62',
        { names: ['a', 'b'], id: 5 },
      ],
      ['a NaN with any bit pattern', struct({ a: f64 }), '09 01 00 00 00 00 00 f8 ff', { a: Number.NaN }],
      [
        'map entries in any order',
        Scores,
        '0a 05 0a 01 62 10 02 0a 05 0a 01 61 10 01',
        {
          scores: new Map([
            ['b', 2],
            ['a', 1],
          ]),
        },
      ],
      ['an entry whose value comes before its key', Scores, '0a 05 10 01 0a 01 61', { scores: new Map([['a', 1]]) }],
      ['an entry without a key', Scores, '0a 02 10 05', { scores: new Map([['', 5]]) }],
      ['an entry without a value', Scores, '0a 03 0a 01 61', { scores: new Map([['a', 0]]) }],
    ],
  )
})

test('half a million packed items are decoded without a stack overflow', () => {
  const count = 520_000 // more than an engine accepts as the arguments of one call
  const writer = new Writer()
  writer.raw(Uint8Array.of(0x0a))
  writer.prefixed(new Uint8Array(count).fill(1))
  const decoded = protobuf(struct({ a: list(bool) })).decode(writer.finish())
  if (!decoded.ok) return expect.fail(`the message was rejected: ${explain(decoded.error)}`)
  expect(decoded.value.a.length, 'add the items one at a time, because push(...items) throws for this many').toBe(count)
})

describe('a missing Protobuf field', () => {
  const Everything = struct({
    a: u32,
    b: string,
    c: i64,
    d: literal('x', 'y'),
    e: bytes,
    f: list(u32),
    g: map(u32, u32),
    h: struct({ x: u32, y: optional(u32) }),
  })
  const allDefaults = { a: 0, b: '', c: 0n, d: 'x', e: new Uint8Array(0), f: [], g: new Map(), h: { x: 0 } }
  acceptedRows('a missing field has its default value, unless it is optional', [
    ['decodes as its default', Everything, '', allDefaults],
    ['is absent if it is optional', struct({ a: optional(u32), b: u32 }), '10 07', { b: 7 }],
    ['has its default inside an empty nested struct', struct({ p: Point }), '0a 00', { p: { x: 0, y: 0 } }],
  ])

  test('has no property if it is optional', () => {
    const decoded = protobuf(struct({ a: optional(u32), b: u32 })).decode(fromHex('10 07'))
    expect(decoded.ok && Object.keys(decoded.value), 'omit the property instead of setting it to undefined').toEqual([
      'b',
    ])
  })

  test('gets a new default in each message', () => {
    const codec = protobuf(Sizes)
    const [first, second] = [codec.decode(fromHex('')), codec.decode(fromHex(''))]
    if (!first.ok || !second.ok) return expect.fail('an empty message is valid')
    expect(first.value.sizes, 'every message must get its own list or map, because the caller may modify it').not.toBe(
      second.value.sizes,
    )
  })
})

describe('unknown Protobuf fields', () => {
  const varint = '98 06 07'
  const eight = '99 06 01 02 03 04 05 06 07 08'
  const prefixed = '9a 06 02 61 62'
  const four = '9d 06 01 02 03 04'
  const group = '9b 06 08 01 0b 0c 12 01 61 9c 06'

  /** Decodes `input`, applies `change` to the value, and returns its encoding in hex. */
  function forwarded(schema: Schema, input: string, change = (value: object): object => value): string {
    const codec: Codec<unknown> = protobuf(schema)
    const decoded = codec.decode(fromHex(input))
    if (!decoded.ok)
      return expect.fail(`${input} was rejected at offset ${decoded.error.offset}. Unknown fields must be skipped`)
    return inHex(codec.encode(change(Object(decoded.value))))
  }

  test.each([
    ['a varint', varint],
    ['eight bytes', eight],
    ['length-prefixed bytes', prefixed],
    ['four bytes', four],
    ['a group, which ends with a tag instead of having a length', group],
  ])('are preserved, and written after the known fields: %s', (_wireType, unknown) => {
    expect(
      forwarded(Point, `${unknown} 08 05 10 06`),
      'unknown fields must be kept under UNKNOWN_FIELDS when reading, and written back after the known fields',
    ).toBe(`08 05 10 06 ${unknown}`)
  })

  test('keep their order, and are not duplicated', () => {
    const rule = 'order matters, because some decoders keep the last value of a duplicate field'
    const input = `${prefixed} 08 05 ${varint} ${prefixed} 10 06 ${four}`
    expect(forwarded(Point, input), rule).toBe(`08 05 10 06 ${prefixed} ${varint} ${prefixed} ${four}`)
  })

  test('are not written if the value now sets that field itself', () => {
    const Account = struct({ id: u32, balance: u32 })
    const older = protobuf(struct({ id: u32 })).decode(protobuf(Account).encode({ id: 1, balance: 500 }))
    if (!older.ok) throw new TypeError(explain(older.error))
    const now = protobuf(Account).decode(protobuf(Account).encode({ ...older.value, balance: 0 }))
    expect(now, 'the preserved field would override the balance with 500').toMatchObject({
      ok: true,
      value: { balance: 0 },
    })
  })

  test('survive an object spread that changes another field', () => {
    const changed = forwarded(Point, `08 05 ${varint} 10 06`, (point) => ({ ...point, x: 9 }))
    expect(changed, 'store them under UNKNOWN_FIELDS, as an enumerable property').toBe(`08 09 10 06 ${varint}`)
  })

  test('stay in the nested message that contained them', () => {
    const List = struct({ points: list(Point), id: u32 })
    const rule = 'each nested message has its own unknown fields'
    expect(forwarded(List, `0a 05 ${varint} 08 05 0a 00 ${four} 10 06`), rule).toBe(
      `0a 05 08 05 ${varint} 0a 00 10 06 ${four}`,
    )
  })

  test('are preserved in a struct without fields', () => {
    const rule = 'a newer schema may have added fields to the struct'
    expect(forwarded(struct({ a: struct({}) }), '0a 02 08 01'), rule).toBe('0a 02 08 01')
  })

  test('are preserved inside a union case and next to it', () => {
    const Command = union('do', { get: struct({ key: string }), stop: struct({}) })
    expect(
      forwarded(Command, `${four} 0a 06 ${varint} 0a 01 61 ${eight}`),
      'both sets of unknown fields must be written back',
    ).toBe(`0a 06 0a 01 61 ${varint} ${four} ${eight}`)
  })

  test('are dropped when the union case changes, and kept when it does not', () => {
    const Task = union('is', {
      open: struct({ title: string }),
      done: struct({ title: string, minutes: optional(u32) }),
    })
    const input = '0a 05 0a 01 61 10 07'
    const sameCase = forwarded(Task, input, (task) => ({ ...task, title: 'b' }))
    expect(sameCase, 'a newer program set field 2 of an open task').toBe('0a 05 0a 01 62 10 07')
    const rule = 'field 2 of an open task must not become the minutes of a finished task'
    expect(
      forwarded(Task, input, (task) => ({ ...task, is: 'done' as const })),
      rule,
    ).toBe('12 03 0a 01 61')
  })

  test('add no property to a message that has none', () => {
    const decoded = protobuf(Point).decode(fromHex('08 05'))
    expect(decoded.ok && UNKNOWN_FIELDS in decoded.value, 'set UNKNOWN_FIELDS only if there are unknown fields').toBe(
      false,
    )
  })

  test('are not affected by later writes to the input', () => {
    const codec = protobuf(Point)
    const received = fromHex(`08 05 ${prefixed}`)
    const decoded = codec.decode(received)
    received.fill(0xee)
    expect(decoded.ok && inHex(codec.encode(decoded.value)), 'unknown fields must be copied').toBe(`08 05 ${prefixed}`)
  })

  test('can be read by a newer schema after an older one has forwarded them', () => {
    const newer = struct({ x: u32, y: u32, label: numbered(9, string) })
    const written = protobuf(newer).encode({ x: 1, y: 2, label: 'home' })
    const decoded = protobuf(newer).decode(fromHex(forwarded(Point, inHex(written), (point) => ({ ...point, y: 3 }))))
    expect(decoded, 'the newer program must find its field again').toEqual({
      ok: true,
      value: { x: 1, y: 3, label: 'home' },
    })
  })
})
