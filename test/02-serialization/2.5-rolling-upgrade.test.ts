import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { protobuf } from '#serialization/protobuf'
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
  u64,
  union,
} from '#serialization/schema'
import { show } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traceStep } from '../harness/traced.ts'
import { anyStruct, anyValueOf } from './fixtures/any-schema.ts'
import { formatSchema } from './fixtures/format-schema.ts'
import { fromHex, inHex } from './fixtures/hex.ts'

const lastYear = protobuf(struct({ id: u32, title: string }))

/** Decodes a message, applies `change`, and encodes it again, as a program that forwards it would. */
function forwarded<T extends object>(codec: Codec<T>, encoded: Uint8Array, change: Partial<T>): Uint8Array {
  traceStep(`an older program reads ${show(encoded)}, applies ${show(change)}, and encodes the result`)
  const read = codec.decode(encoded)
  if (!read.ok) return expect.fail(`an older program must be able to read this: ${JSON.stringify(read.error)}`)
  return codec.encode({ ...read.value, ...change })
}

function decodedBy<T>(codec: Codec<T>, encoded: Uint8Array): T {
  const read = codec.decode(encoded)
  return read.ok ? read.value : expect.fail(`the forwarded message was rejected: ${JSON.stringify(read.error)}`)
}

describe('an unknown field survives when an older program changes another field', () => {
  const Point = struct({ x: u32, y: f64 })
  test.each<[name: string, schema: Schema, value: unknown]>([
    ['a bool', bool, true],
    ['a number', u32, 300],
    ['a 64-bit number', u64, 2n ** 64n - 1n],
    ['a negative number', i64, -1n],
    ['a float', f64, 0.5],
    ['text', string, 'Grüße'],
    ['bytes', bytes, Uint8Array.of(0, 255)],
    ['a literal', literal('low', 'high'), 'high'],
    ['a packed list', list(u32), [1, 300, 0]],
    ['a list of strings, one field each', list(string), ['a', '', 'b']],
    [
      'a map',
      map(string, u32),
      new Map([
        ['a', 1],
        ['b', 0],
      ]),
    ],
    ['a struct', Point, { x: 1, y: 2 }],
    ['a union', union('kind', { dot: struct({}), at: Point }), { kind: 'at', x: 1, y: 2 }],
  ])('%s', (_, schema, value) => {
    const thisYear = protobuf(struct({ id: u32, title: string, added: schema })) as Codec<object> // the schema's type is not known statically
    const back = forwarded(lastYear, thisYear.encode({ id: 1, title: 'draft', added: value }), { title: 'final' })
    const rule = 'the old program changed only the title'
    expect(decodedBy(thisYear, back), rule).toEqual({ id: 1, title: 'final', added: value })
  })

  test('a four-byte value, which this book’s schemas never write', () => {
    const encoded = fromHex('08 01 25 01 02 03 04')
    const back = forwarded(lastYear, encoded, { id: 2 })
    expect(inHex(back), 'another program’s 32-bit float must be forwarded too').toBe('08 02 25 01 02 03 04')
  })

  test('inside a list item, a map value and a union case', () => {
    const versions = [struct({ name: string }), struct({ name: string, age: u32 })].map((Person) =>
      protobuf(struct({ all: list(Person), byId: map(u32, Person), owner: union('kind', { person: Person }) })),
    )
    const [old, current] = versions
    if (old === undefined || current === undefined) throw new Error('there are two versions')
    const grace = { name: 'Grace', age: 85 }
    const value = { all: [grace], byId: new Map([[7, grace]]), owner: { kind: 'person' as const, ...grace } }
    const rule = 'every struct must keep its own unknown fields, at any depth'
    expect(decodedBy(current, forwarded(old, current.encode(value), {})), rule).toEqual(value)
  })

  test('next to the case of a union', () => {
    const codec = protobuf(union('kind', { dot: struct({ x: u32 }) }))
    const back = forwarded(codec, fromHex('28070a0208012803'), { x: 2 })
    expect(inHex(back), 'both occurrences of field 5 must stay next to the case').toBe('0a 02 08 02 28 07 28 03')
  })

  test('through two older programs in sequence', () => {
    const Oldest = struct({ id: u32 })
    const Newest = struct({ id: u32, title: string, owner: optional(string), labels: list(string) })
    const value = { id: 1, title: 'draft', owner: 'Ada', labels: ['a', 'b'] }
    const once = forwarded(lastYear, protobuf(Newest).encode(value), { title: 'final' })
    const twice = forwarded(protobuf(Oldest), once, { id: 2 })
    const thrice = forwarded(lastYear, twice, { title: 'printed' })
    const rule = 'each program must change only what it knows, and preserve the rest'
    expect(decodedBy(protobuf(Newest), thrice), rule).toEqual({ ...value, id: 2, title: 'printed' })
  })

  test('in its original order among several', () => {
    const back = forwarded(lastYear, fromHex('28010801220161120178'), {})
    expect(inHex(back), 'known fields come first, by number, and then unknown fields in their original order').toBe(
      '08 01 12 01 78 28 01 22 01 61',
    )
  })

  test('for any added fields, a round trip through the older program loses nothing', () =>
    checkProperty(newAndOld, 60, async ({ current, known, value }, story) => {
      const old = struct(
        Object.fromEntries(
          known.map(({ name, number, optional: isOptional, schema }) => {
            return [name, numbered(number, isOptional ? optional(schema) : schema)]
          }),
        ),
      )
      story.record(`the newer version is ${formatSchema(current)}`)
      story.record(`the older version is ${formatSchema(old)}`)
      story.record(`a newer program writes ${fc.stringify(value)}`)
      const codec = protobuf(current) as Codec<object> // the schema's type is not known statically
      const back = forwarded(protobuf(old) as Codec<object>, codec.encode(value), {}) // nor is this schema's type
      expect(decodedBy(codec, back), 'an older program must preserve every field that it does not know').toEqual(value)
    }))
})

/** Generates a struct, a value of it, and the subset of its fields that an older version has. */
const newAndOld = anyStruct({ protobuf: true }).chain((current) =>
  fc.record({
    current: fc.constant(current),
    known: fc.subarray([...current.fields]),
    value: anyValueOf(current).map((value) => Object(value) as object), // the value of a struct is an object
  }),
)
