import { describe, expect, test } from 'vitest'
import { json } from '#serialization/json/json'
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
import { decodeResultOf } from '../fixtures/decode-result.ts'

const Point = struct({ x: u32, y: u32 })
const Note = struct({ id: u32, text: optional(string) })
const Command = union('do', { get: struct({ key: string }), stop: struct({}) })

const Deep = union('kind', { put: struct({ y: struct({ z: bool }) }) })

type Row = readonly [what: string, schema: Schema, input: string | Uint8Array, result: string]

const toBytes = (text: string) => new TextEncoder().encode(text)

function rejectedRows(rule: string, rows: readonly Row[]): void {
  test.each(rows)('%s', (_what, schema, input, result) => {
    const actual = decodeResultOf(json(schema), typeof input === 'string' ? toBytes(input) : input)
    expect(actual, rule).toBe(result)
  })
}

/** Returns raw bytes between two pieces of UTF-8 text. */
function around(before: string, middle: readonly number[], after: string): Uint8Array {
  return Uint8Array.from([...toBytes(before), ...middle, ...toBytes(after)])
}

describe('invalid JSON is rejected at the offset of the error', () => {
  rejectedRows('RFC 8259 defines the grammar', [
    ['empty input', Point, '', 'rejected at 0'],
    ['a byte order mark', Point, '\u{feff}{"x":1,"y":2}', 'rejected at 0'],
    ['a comma after the last member', Point, '{"x":1,"y":2,}', 'rejected at 13'],
    ['a comma after the last item', list(u32), '[1,2,]', 'rejected at 5, in [2]'],
    ['a name without quotes', Point, '{x:1}', 'rejected at 1'],
    ['a name in single quotes', Point, "{'x':1}", 'rejected at 1'],
    ['trailing input', Point, '{"x":1,"y":2}}', 'rejected at 13'],
    ['a second value', bool, 'true false', 'rejected at 5'],
    ['a number that begins with 0', u32, '01', 'rejected at 0'],
    ['a number that begins with +', f64, '+1', 'rejected at 0'],
    ['a number that begins with a point', f64, '.5', 'rejected at 0'],
    ['a number that ends with a point', f64, '1.', 'rejected at 0'],
    ['an invalid member of a union case', Deep, '{"kind":"put","y":{"z":tru}}', 'rejected at 23, in y.z'],
    ['a hexadecimal number', u32, '0x10', 'rejected at 1'],
    ['NaN without quotes', f64, 'NaN', 'rejected at 0'],
    ['a newline in a string', string, '"a\nb"', 'rejected at 2'],
    ['an unknown escape', string, '"a\\x41"', 'rejected at 3'],
    ['a truncated escape', string, '"a\\u00"', 'rejected at 3'],
    ['an escaped lone surrogate', string, '"a\\ud800"', 'rejected at 0'],
    ['a reversed surrogate pair', Note, '{"id":1,"text":"\\ude00\\ud83d"}', 'rejected at 15, in text'],
    ['invalid UTF-8', string, around('"ab', [0xff], '"'), 'rejected at 3'],
    ['a lone surrogate as raw bytes', string, around('"ab', [0xed, 0xa0, 0x80], '"'), 'rejected at 3'],
    ['invalid UTF-8 between tokens', Point, around('{"x":1', [0xa0], ',"y":2}'), 'rejected at 6'],
    ['a NUL byte', Point, around('{"x":1', [0], ',"y":2}'), 'rejected at 6'],
  ])
})

describe('a number that cannot be decoded exactly is rejected', () => {
  rejectedRows('JSON.parse would round it silently', [
    ['2^53 as a u53', u53, '9007199254740992', 'rejected at 0'],
    [
      '2^53 + 1, which rounds to 2^53',
      struct({ x: u32, y: u53 }),
      '{"x":1,"y":9007199254740993}',
      'rejected at 11, in y',
    ],
    ['2^53 - 1 with a fraction that rounding would drop', u53, '9007199254740991.2', 'rejected at 0'],
    ['2^32 as a u32', u32, '4294967296', 'rejected at 0'],
    ['-1 as a u32', u32, '-1', 'rejected at 0'],
    ['-0 as a u32', u32, '-0', 'rejected at 0'],
    ['a fraction as a u32', u32, '1.5', 'rejected at 0'],
    ['an exponent in a u32', u32, '1e3', 'rejected at 0'],
    ['1e400, which becomes Infinity', f64, '1e400', 'rejected at 0'],
    ['a number of a thousand digits', f64, '1'.repeat(1_000), 'rejected at 0'],
    ['an unquoted u64', u64, '5', 'rejected at 0'],
    ['2^64 as a u64', u64, '"18446744073709551616"', 'rejected at 0'],
    ['-1 as a u64', u64, '"-1"', 'rejected at 0'],
    ['a u64 that begins with 0', u64, '"007"', 'rejected at 0'],
    ['an i64 that is -0', i64, '"-0"', 'rejected at 0'],
    ['2^63 as an i64', struct({ a: i64 }), '{ "a": "9223372036854775808"}', 'rejected at 7, in a'],
  ])
})

describe('an object with a duplicate name is rejected', () => {
  rejectedRows('two parsers could choose different values', [
    ['a duplicate member', Point, '{"x":1,"x":1,"y":2}', 'rejected at 7'],
    ['a duplicate member, once with an escape', Point, '{"x":1,"\\u0078":1}', 'rejected at 7'],
    ['a duplicate map key', map(string, u32), '{"a":1,"b":2,"a":3}', 'rejected at 13'],
    ['a duplicate unknown member', Point, '{"x":1,"z":1,"z":1,"y":2}', 'rejected at 13'],
    ['a duplicate inside an unknown member', Point, '{"z":{"a":1,"a":1}}', 'rejected at 12'],
    ['a duplicate discriminator', Command, '{"do":"stop","do":"get"}', 'rejected at 13'],
    ['a duplicate __proto__ key', map(string, u32), '{"__proto__":1,"__proto__":2}', 'rejected at 15'],
  ])
})

describe('a value that does not match the schema is rejected, with its path', () => {
  rejectedRows('the value must match the schema', [
    ['null for an optional field', Note, '{"id":1,"text":null}', 'rejected at 15, in text'],
    ['null for a bool', bool, 'null', 'rejected at 0'],
    ['null for the string literal "null"', literal('null'), 'null', 'rejected at 0'],
    ['true for the string literal "true"', literal('true'), 'true', 'rejected at 0'],
    ['an unknown literal value', literal('get', 'put'), '"delete"', 'rejected at 0'],
    ['a number that rounds to the literal', literal(1), '0.99999999999999999999', 'rejected at 0'],
    ['a fraction that rounds to the literal', literal(2 ** 53 - 1), '9007199254740991.4', 'rejected at 0'],
    ['a string instead of a number', Point, '{"x":"1"}', 'rejected at 5, in x'],
    ['a number instead of a string', Note, '{"id":1,"text":1}', 'rejected at 15, in text'],
    ['a list instead of an object', Point, '[1,2]', 'rejected at 0'],
    ['an object instead of a list', list(u32), '{"0":1}', 'rejected at 0'],
    ['an invalid item', list(Point), '[{"x":1,"y":2},{"x":1,"y":true}]', 'rejected at 26, in [1].y'],
    ['a missing field, at the end of its object', Point, '{"x":1}', 'rejected at 6'],
    ['a missing field of an item', list(Point), '[{"x":1,"y":2},{"y":1}]', 'rejected at 21, in [1]'],
    ['a missing discriminator', Command, '{"key":"a"}', 'rejected at 0, in do'],
    ['an unknown case', Command, '{"key":"a","do":"pop"}', 'rejected at 16, in do'],
    ['a missing field of a case', Command, '{"do":"get"}', 'rejected at 11'],
    ['a key that is not a bool', map(bool, u32), '{"yes":1}', 'rejected at 1'],
    ['a key that is not an integer', map(u32, u32), '{"1":1,"1.0":2}', 'rejected at 7'],
    ['a key that begins with 0', map(u32, u32), '{"01":1}', 'rejected at 1'],
    ['an invalid map value', map(string, u32), '{"a":1,"b":-1}', 'rejected at 11, in ["b"]'],
  ])
})

describe('non-canonical Base64 is rejected', () => {
  rejectedRows('the same bytes must have only one encoding', [
    ['without padding', bytes, '"AQ"', 'rejected at 0'],
    ['with too much padding', bytes, '"AQI=="', 'rejected at 0'],
    ['with only padding', bytes, '"===="', 'rejected at 0'],
    ['with non-zero unused bits', bytes, '"AR=="', 'rejected at 0'],
    ['in the URL-safe alphabet', bytes, '"_-8="', 'rejected at 0'],
    ['with a space', bytes, '"AQ =="', 'rejected at 0'],
    ['with padding in the middle', struct({ a: bytes }), '{"a":"AQ==AQ=="}', 'rejected at 5, in a'],
  ])
})

describe('JSON that is nested too deeply is rejected', () => {
  rejectedRows('each level uses stack space, which is limited', [
    ['65 lists in an unknown member', Note, `{"a":${'['.repeat(65)}`, 'rejected at 69'],
    ['65 objects in an unknown member', Note, `{"a":${'{"a":'.repeat(65)}`, `rejected at ${5 + 64 * 5}`],
    ['a million levels in an unknown member', Note, `{"a":${'['.repeat(1_000_000)}`, 'rejected at 69'],
    ['a million levels in a known value', list(list(u32)), '['.repeat(1_000_000), 'rejected at 2, in [0][0]'],
  ])
})

describe('truncated JSON', () => {
  test('is rejected after any number of bytes', () => {
    const text = '{"do": "get", "key": "é\\u00e9😀", "other": [true, -1.5e3, {"a": null}]}'
    const message = toBytes(text)
    for (let length = 0; length < message.length; length++) {
      const result = decodeResultOf(json(Command), message.subarray(0, length))
      expect(result, `only ${length} of ${message.length} bytes are present`).toMatch(/^rejected at \d+/)
    }
  })

  test('produces an error that quotes only a short excerpt', () => {
    const long = 'x'.repeat(10_000)
    const inputs = [
      `"${long}\\ud800"`,
      `{"${long}":1,"${long}":2}`,
      `"${long}`,
      `{"id":"${long}"}`,
      `{"text":1${long}}`,
    ]
    for (const input of inputs) {
      const decoded = json(input.startsWith('"') ? string : Note).decode(toBytes(input))
      if (decoded.ok) return expect.fail(`${input.slice(0, 20)}… was accepted`)
      const { expected, found } = decoded.error
      expect(expected.length + found.length, `the error quotes ${found.slice(0, 80)}…`).toBeLessThan(200)
    }
  })
})
