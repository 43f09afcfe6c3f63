import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { defaultOf, isDefault } from '#serialization/defaults'
import { protobuf } from '#serialization/protobuf'
import {
  bool,
  bytes,
  f64,
  i64,
  list,
  literal,
  map,
  optional,
  type Schema,
  string,
  struct,
  u32,
  u53,
  u64,
  union,
} from '#serialization/schema'
import { faultOf } from '#serialization/validate'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { anySchema, schemaWithValue } from './fixtures/any-schema.ts'
import { expectRead } from './fixtures/decode-result.ts'
import { formatSchema } from './fixtures/format-schema.ts'
import { isWritten } from './fixtures/same-value.ts'

const Point = struct({ x: u32, y: u32 })
const Shape = union('kind', { circle: struct({ radius: u32 }), dot: struct({}) })
const OnlyDot = union('kind', { dot: struct({}) })

/** Calls `defaultOf`, and makes a failure show the schema. */
function defaultShown(schema: Schema): unknown {
  showOnFailure(() => `Input: defaultOf(${formatSchema(schema)})`)
  return defaultOf(schema)
}

describe('defaultOf', () => {
  test.each<[name: string, schema: Schema, value: unknown]>([
    ['a bool: false', bool, false],
    ['a u32: 0', u32, 0],
    ['a u53: 0', u53, 0],
    ['an f64: 0, not -0', f64, 0],
    ['a u64: 0n, a bigint', u64, 0n],
    ['an i64: 0n, a bigint', i64, 0n],
    ['a string: empty', string, ''],
    ['bytes: none', bytes, new Uint8Array(0)],
    ['a literal: its first value', literal('get', 'put'), 'get'],
    ['a literal whose first value is 7: 7', literal(7, 0), 7],
    ['a literal whose first value is 0: 0', literal(0, 1), 0],
    ['a literal whose first value is false: false', literal(false, true), false],
    ['a literal whose first value is an empty string: that string', literal('', 'x'), ''],
    ['a list: empty', list(u32), []],
    ['a map: empty', map(string, u32), new Map()],
    ['a struct: the defaults of its fields', Point, { x: 0, y: 0 }],
    ['a nested struct: defaults at every level', struct({ at: Point }), { at: { x: 0, y: 0 } }],
    [
      'a struct with falsy literals: their first values',
      struct({ n: literal(0, 1), t: literal('', 'x') }),
      { n: 0, t: '' },
    ],
    ['a struct without fields: an empty object', struct({}), {}],
  ])('%s', (_, schema, value) => {
    expect(
      defaultOf(schema),
      `the default of ${formatSchema(schema)} must be its own type’s zero or empty value, a literal’s first value, or a struct of defaults`,
    ).toEqual(value)
  })

  test('omits optional fields from a struct’s default', () => {
    const value = defaultShown(struct({ key: string, ttlMs: optional(u32), at: optional(Point) }))
    const rule = 'an optional field must have no property: a TTL of 0 ms is different from no TTL'
    expect(
      value,
      'a struct’s default must have the default of each required field, and omit the optional ones',
    ).toEqual({ key: '' })
    expect(Object.keys(Object(value)), rule).toEqual(['key'])
  })

  test.each<[name: string, schema: Schema]>([
    ['a union', Shape],
    ['a union with one case', OnlyDot],
    ['a struct that must contain a union', struct({ x: u32, shape: Shape })],
    ['a struct whose nested struct must contain a union', struct({ inner: struct({ shape: Shape }) })],
  ])('%s has no default', (_, schema) => {
    expect(
      defaultShown(schema),
      'a union has no default, and neither has a struct with a required field that has none: the result must be undefined',
    ).toBe(undefined)
  })

  test('a struct has a default if its unions are optional or in a list', () => {
    const value = defaultShown(struct({ shape: optional(Shape) }))
    expect(
      value,
      'a struct’s default must have the default of each required field, and omit the optional ones',
    ).toEqual({})
    expect(Object.keys(Object(value)), 'an omitted field must have no property').toEqual([])
    const none = defaultShown(struct({ shapes: list(Shape) }))
    expect(none, 'an empty list needs no default for its items').toEqual({ shapes: [] })
  })

  test.each<[name: string, schema: Schema]>([
    ['list', list(u32)],
    ['map', map(string, u32)],
    ['byte array', bytes],
    ['object', Point],
  ])('returns a new %s each time', (_, schema) => {
    const rule = 'a shared default would let one message modify another, so create a new one on each call'
    expect(defaultShown(schema), rule).not.toBe(defaultOf(schema))
  })

  test('creates new nested values too', () => {
    const schema = struct({ names: list(string) })
    const [one, other] = [defaultOf(schema), defaultOf(schema)].map((value) => Object(value).names)
    expect(one, 'two defaults must not share a list').not.toBe(other)
    const nested = struct({ at: Point })
    const [here, there] = [defaultOf(nested), defaultOf(nested)].map((value) => Object(value).at)
    expect(here, 'two defaults must not share a nested struct').not.toBe(there)
  })

  test('for any schema, the default is a valid value', () =>
    checkProperty(anySchema(), 60, async (schema, story) => {
      const value = defaultOf(schema)
      story.record(`the default of ${formatSchema(schema)} is ${fc.stringify(value)}`)
      if (value === undefined) return
      expect(faultOf(schema, value), 'the default must match the schema').toBe(undefined)
    }))
})

describe('isDefault', () => {
  test.each<[name: string, schema: Schema, value: unknown]>([
    ['false', bool, false],
    ['0', u32, 0],
    ['0 as an f64', f64, 0],
    ['-0 as a u32, which is written as 0', u32, -0],
    ['-0 as a u53, which is written as 0', u53, -0],
    ['0n', i64, 0n],
    ['an empty string', string, ''],
    ['empty bytes', bytes, new Uint8Array(0)],
    ['the first value of a literal', literal('get', 'put'), 'get'],
    ['the only value of a literal', literal('v1'), 'v1'],
    ['an empty list', list(u32), []],
    ['an empty map', map(string, u32), new Map()],
  ])('%s', (_, schema, value) => {
    showOnFailure(() => `Input: isDefault(${formatSchema(schema)}, ${show(value)})`)
    expect(
      isDefault(schema, value),
      'isDefault must be true for a value that equals the default: bytes, lists and maps by being empty, and an integer’s -0 as 0',
    ).toBe(true)
  })

  test.each<[name: string, schema: Schema, value: unknown]>([
    ['true', bool, true],
    ['1', u32, 1],
    ['-0 as an f64, whose bits differ from those of 0', f64, -0],
    ['NaN', f64, Number.NaN],
    ['1n', u64, 1n],
    ['a space', string, ' '],
    ['one byte, even if it is 0', bytes, new Uint8Array(1)],
    ['any other value of a literal', literal('get', 'put'), 'put'],
    ['0 in a literal whose first value is 7', literal(7, 0), 0],
    ['the string "1" in a literal whose first value is the number 1', literal(1, '1'), '1'],
    ['a list with one default item', list(u32), [0]],
    ['a list with one empty string', list(string), ['']],
    ['a list with one empty byte array', list(bytes), [new Uint8Array(0)]],
    ['a map with one entry of defaults', map(string, u32), new Map([['', 0]])],
    ['a struct whose fields all have their defaults', Point, { x: 0, y: 0 }],
    ['a struct without fields', struct({}), {}],
    ['a union whose case has no fields', Shape, { kind: 'dot' }],
  ])('is false for %s', (_, schema, value) => {
    showOnFailure(() => `Input: isDefault(${formatSchema(schema)}, ${show(value)})`)
    expect(
      isDefault(schema, value),
      'isDefault must be false for every struct and union, for an f64’s -0, and for any other value that is not exactly the default',
    ).toBe(false)
  })

  test('for any value, omitting it does not change what the reader sees', () =>
    checkProperty(schemaWithValue({ protobuf: true }), 60, async ({ schema, value }, story) => {
      story.record(`the schema is ${formatSchema(schema)}`)
      story.record(`the value is ${fc.stringify(value)}`)
      const codec = protobuf(struct({ part: schema }))
      const read = codec.decode(codec.encode({ part: value as never })) // the value was generated from this schema
      expectRead(read, { part: value }, 'the decoded value must equal the original')
      const part = { optional: false, schema }
      expect(isDefault(schema, value), 'isDefault must be true exactly if the field is omitted').toBe(
        !isWritten(part, value),
      )
    }))
})
