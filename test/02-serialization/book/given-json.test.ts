import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { json } from '#serialization/json/json'
import {
  bool,
  bytes,
  f64,
  type Infer,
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
import { checkProperty } from '../../harness/property.ts'
import { schemaWithValue } from '../fixtures/any-schema.ts'
import { damaged, damages } from '../fixtures/damage.ts'
import { decodeResultOf } from '../fixtures/decode-result.ts'
import { formatSchema } from '../fixtures/format-schema.ts'

const Point = struct({ x: u32, y: u32 })
const Command = union('do', { get: struct({ key: string }), stop: struct({}) })
const Note = struct({ id: u32, text: optional(string) })

const toBytes = (text: string) => new TextEncoder().encode(text)
const toText = (message: Uint8Array) => new TextDecoder().decode(message)

/** Creates a row from a value and its JSON, with functions that encode the value and decode the JSON. */
function row<S extends Schema>(name: string, schema: S, value: Infer<S>, text: string) {
  const codec = json(schema)
  return [name, text, value, () => toText(codec.encode(value)), () => codec.decode(toBytes(text))] as const
}

describe('a value and its JSON', () => {
  test.each([
    row('a bool', bool, true, 'true'),
    row('a u32', u32, 150, '150'),
    row('the largest u53', u53, 2 ** 53 - 1, '9007199254740991'),
    row('the largest u64, as a string', u64, 2n ** 64n - 1n, '"18446744073709551615"'),
    row('the smallest i64, as a string', i64, -(2n ** 63n), '"-9223372036854775808"'),
    row('an f64', f64, 0.1, '0.1'),
    row('a large f64', f64, 1e21, '1e+21'),
    row('the f64 -0', f64, -0, '-0'),
    row('the f64 NaN, as a string', f64, Number.NaN, '"NaN"'),
    row('the f64 -Infinity, as a string', f64, -Infinity, '"-Infinity"'),
    row('text', string, 'é😀', '"é😀"'),
    row('a string with escapes', string, '"\\\n\u0001', '"\\"\\\\\\n\\u0001"'),
    row('a string that starts with U+FEFF', string, '\u{feff}a', '"\u{feff}a"'),
    row('bytes, in Base64', bytes, Uint8Array.of(1, 2, 255, 0), '"AQL/AA=="'),
    row('a string literal', literal('get', 'put'), 'put', '"put"'),
    row('a number literal', literal(1, -5), -5, '-5'),
    row('a string literal that looks like a JSON keyword', literal('true', 'null'), 'null', '"null"'),
    row('a list', list(u32), [3, 270], '[3,270]'),
    row('an empty list', list(string), [], '[]'),
    row('a struct', Point, { x: 1, y: 2 }, '{"x":1,"y":2}'),
    row('an absent optional field', Note, { id: 1 }, '{"id":1}'),
    row('a present optional field', Note, { id: 1, text: '' }, '{"id":1,"text":""}'),
    row('a union', Command, { do: 'get', key: 'a' }, '{"do":"get","key":"a"}'),
    row('a map', map(string, u32), new Map([['b', 1]]), '{"b":1}'),
    row('a map whose key is __proto__', map(string, u32), new Map([['__proto__', 1]]), '{"__proto__":1}'),
    row('a map whose keys are bigints', map(i64, Point), new Map([[-1n, { x: 1, y: 2 }]]), '{"-1":{"x":1,"y":2}}'),
    row('a map whose keys are bools', map(bool, u32), new Map([[true, 1]]), '{"true":1}'),
  ])('%s', (_name, text, value, encoded, decoded) => {
    expect(encoded(), 'the table at the top of json.ts defines the encoding').toBe(text)
    expect(decoded(), 'the text must decode to the same value').toEqual({ ok: true, value })
  })
})

describe('JSON from other writers is decoded', () => {
  test.each([
    ['with white space', Point, ' {\t"x" : 1 ,\r\n"y":2 } ', { x: 1, y: 2 }],
    ['with members in any order', Point, '{"y":2,"x":1}', { x: 1, y: 2 }],
    ['with the discriminator last', Command, '{"key":"a","do":"get"}', { do: 'get', key: 'a' }],
    ['with unknown members', Note, '{"a":[1,{"b":null}],"id":1,"c":"]}"}', { id: 1 }],
    ['with an unknown member named __proto__', Note, '{"__proto__":{"text":"x"},"id":1}', { id: 1 }],
    [
      'with 64 levels of nesting in an unknown member',
      Note,
      `{"a":${'['.repeat(64)}${']'.repeat(64)},"id":1}`,
      { id: 1 },
    ],
    ['with escapes', string, '"\\u00e9\\ud83d\\ude00\\/\\b\\f\\n\\r\\t"', 'é😀/\b\f\n\r\t'],
    ['with an exponent', f64, '-1.5E+2', -150],
  ])('%s', (_what, schema, text, value) => {
    expect(json(schema).decode(toBytes(text)), `the text is ${text}`).toEqual({ ok: true, value })
  })

  test('without changing the object’s prototype', () => {
    const decoded = json(Note).decode(toBytes('{"__proto__":{"text":"x"},"id":1}'))
    expect(decoded.ok && 'text' in decoded.value, 'an untrusted member became the prototype').toBe(false)
  })
})

describe('a JSON codec', () => {
  test('rejects a value that does not match the schema, and reports the path', () => {
    const line: Codec<unknown> = json(struct({ from: Point }))
    const outside = expect.objectContaining({ path: 'from.y' })
    expect(() => line.encode({ from: { x: 1, y: 0.5 } }), 'a u32 must be an integer').toThrow(outside)
  })

  test('returns a value that later writes to the input do not affect', () => {
    const received = toBytes('{"id":1,"text":"a text of more than forty-eight characters, and é"}')
    const decoded = json(Note).decode(received)
    received.fill(0x20)
    const value = { id: 1, text: 'a text of more than forty-eight characters, and é' }
    expect(decoded, 'the input buffer was reused, which must not change the value').toEqual({ ok: true, value })
  })

  test('reports the span of each part', () => {
    const spans: string[] = []
    const text = '{"id": 5, "parts":["AQ=="]}'
    json(struct({ id: u32, parts: list(bytes) })).decode(toBytes(text), ({ path, from, to }) => {
      spans.push(`${path}: ${text.slice(from, to)}`)
    })
    expect(spans, 'a member’s span starts at its name').toEqual([
      'id: "id": 5',
      'parts[0]: "AQ=="',
      'parts: "parts":["AQ=="]',
    ])
  })
})

describe('for any schema, in the JSON format', () => {
  test('a value survives a round trip, and JSON.parse accepts its encoding', () =>
    checkProperty(schemaWithValue(), 80, async ({ schema, value }, story) => {
      const codec: Codec<unknown> = json(schema)
      const text = codec.encode(value)
      story.record(`the schema is ${formatSchema(schema)}, and the text ${toText(text)}`)
      JSON.parse(toText(text))
      expect(codec.decode(text), 'the decoded value must equal the original').toEqual({ ok: true, value })
    }))

  test('accepted input is also valid for JSON.parse, and survives a round trip', () =>
    checkProperty(fc.tuple(schemaWithValue(), damages), 120, async ([{ schema, value }, damage], story) => {
      const codec: Codec<unknown> = json(schema)
      const input = damaged(codec.encode(value), damage)
      story.record(`the schema is ${formatSchema(schema)}, and the text ${toText(input)}`)
      const result = decodeResultOf(codec, input)
      const decoded = codec.decode(input)
      if (!decoded.ok) return
      story.record(`the result is: ${result}`)
      JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(input))
      expect(codec.decode(codec.encode(decoded.value)), 'the decoded value must survive a round trip').toEqual(decoded)
    }))
})
