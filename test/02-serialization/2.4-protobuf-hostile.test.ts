import { describe, expect, test } from 'vitest'
import {
  bool,
  bytes,
  f64,
  i64,
  list,
  literal,
  map,
  optional,
  string,
  struct,
  u32,
  u53,
  u64,
  union,
} from '#serialization/schema'
import { decodeChecksFor, decodeResultOf } from './fixtures/decode-result.ts'
import { protobuf } from './fixtures/traced-formats.ts'

const Point = struct({ x: u32, y: u32 })
const Text = struct({ text: string })
const Line = struct({ from: Point, label: optional(string) })
const Sizes = struct({ sizes: list(u32) })
const Names = struct({ names: list(string) })
const Scores = struct({ scores: map(string, u32) })
const Command = union('do', { get: struct({ key: string }), stop: struct({}) })
const Last = struct({ last: Command })

const rejectedRows = decodeChecksFor(protobuf)

describe('an invalid tag is rejected at its offset', () => {
  rejectedRows('readTag validates tags', [
    ['the field number 0', Point, '00 01', 'rejected at 0'],
    ['the field number 0 with a length-prefixed wire type', Point, '08 01 02 00', 'rejected at 2'],
    ['the end of a group that was never started', Point, '08 01 9c 06', 'rejected at 2'],
    ['the wire type 6', Point, '0e', 'rejected at 0'],
    ['the wire type 7', Point, '0f', 'rejected at 0'],
    ['a field number of 2^29', Point, '80 80 80 80 10 01', 'rejected at 0'],
    ['a truncated tag', Point, '08 01 90', 'rejected at 2'],
    ['a padded tag', Point, '88 00 01', 'rejected at 0'],
  ])
})

describe('a second value for a singular field is rejected at its tag', () => {
  rejectedRows(
    'only a list or a map may occur twice: a second value of any other field must be rejected, even if the first was falsy',
    [
      ['another number', Point, '08 01 08 02', 'rejected at 2, in x'],
      ['the same number', Point, '08 01 10 01 08 01', 'rejected at 4, in x'],
      ['a default after another value', Point, '08 01 08 00', 'rejected at 2, in x'],
      ['another value after a default', Point, '08 00 08 01', 'rejected at 2, in x'],
      ['before the second value is read', Point, '08 01 08 80', 'rejected at 2, in x'],
      ['a string', Text, '0a 00 0a 01 61', 'rejected at 2, in text'],
      ['a struct', Line, '0a 02 08 01 0a 02 10 02', 'rejected at 4, in from'],
      ['an optional field', Line, '12 01 61 12 01 61', 'rejected at 3, in label'],
      ['a field of a nested struct', Line, '0a 04 08 01 08 02', 'rejected at 4, in from.x'],
      ['the same case of a union', Command, '12 00 12 00', 'rejected at 2'],
      ['another case of a union', Command, '0a 00 12 00', 'rejected at 2'],
    ],
  )

  test('a duplicate map key', () => {
    const twice = '0a 05 0a 01 61 10 01 0a 05 0a 01 61 10 02'
    expect(decodeResultOf(protobuf(Scores), twice), 'the error must be at the second entry’s tag').toBe(
      'rejected at 7, in scores',
    )
  })
})

describe('a wrong wire type is rejected at its tag', () => {
  rejectedRows('a field’s wire type must be checked against its schema before its value is read', [
    ['a string instead of a number', Point, '0a 01 61', 'rejected at 0, in x'],
    ['a string instead of a number, before its length is read', Point, '0a 05 61', 'rejected at 0, in x'],
    ['four bytes instead of a number', Point, '08 01 15 01 00 00 00', 'rejected at 2, in y'],
    ['a group instead of a number', Point, '08 01 13 14', 'rejected at 2, in y'],
    ['a group instead of a struct', Line, '0b 08 01 0c', 'rejected at 0, in from'],
    ['a number instead of a string', Text, '08 05', 'rejected at 0, in text'],
    ['a varint instead of an f64', struct({ a: f64 }), '08 05', 'rejected at 0, in a'],
    ['four bytes instead of an f64', struct({ a: f64 }), '0d 00 00 00 00', 'rejected at 0, in a'],
    ['a number instead of a struct', Line, '08 05', 'rejected at 0, in from'],
    ['four bytes in a list of numbers', Sizes, '0d 01 00 00 00', 'rejected at 0, in sizes'],
    ['a number in a list of strings', Names, '0a 01 61 08 05', 'rejected at 3, in names'],
    ['a number instead of a map entry', Scores, '08 05', 'rejected at 0, in scores'],
    ['a number instead of a union case', Last, '0a 02 08 05', 'rejected at 2, in last'],
  ])
})

describe('a length that exceeds the input is rejected at its offset', () => {
  rejectedRows('every length must be checked against the remaining bytes', [
    ['for a string', Text, '0a 05 61', 'rejected at 1, in text'],
    ['for a struct', Line, '0a 05 08 01', 'rejected at 1, in from'],
    ['for four billion packed numbers', Sizes, '0a ff ff ff ff 0f', 'rejected at 1, in sizes'],
    ['for a map entry', Scores, '0a 09 0a 01 61', 'rejected at 1, in scores'],
    ['for a union case', Last, '0a 05 0a 09 0a 01 61', 'rejected at 3, in last'],
    ['for an unknown field', Point, '9a 06 05 61', 'rejected at 2'],
    [
      'for a string that extends past its struct',
      struct({ a: Text, b: string }),
      '0a 03 0a 05 61 12 02 62 62',
      'rejected at 3, in a.text',
    ],
  ])
})

describe('a value cannot extend past its enclosing part', () => {
  rejectedRows('a part ends where its length prefix says, not at the end of the message', [
    ['a number that extends past its struct', Line, '0a 02 08 80 12 00', 'rejected at 3, in from.x'],
    ['a number that extends past its packed list', Sizes, '0a 02 01 80 08 01', 'rejected at 3, in sizes[1]'],
    [
      'a double that extends past its packed list',
      struct({ a: list(f64) }),
      '0a 04 00 00 00 00 10 00 10 00',
      'rejected at 2, in a[0]',
    ],
    [
      'a packed list that ends in the middle of a double',
      struct({ a: list(f64) }),
      `0a 0c ${'00 '.repeat(12)}`,
      'rejected at 10, in a[1]',
    ],
    ['an unknown field that extends past its struct', Line, '0a 03 9d 06 01 12 01 61', 'rejected at 4, in from'],
  ])
})

describe('a value that does not match the schema is rejected at its offset', () => {
  rejectedRows('reject the value instead of truncating or repairing it, as other decoders do', [
    ['a bool of 2', struct({ a: bool }), '08 02', 'rejected at 1, in a'],
    ['a u32 of 2^32', Point, '08 80 80 80 80 10', 'rejected at 1, in x'],
    ['a u53 of 2^53', struct({ a: u53 }), '08 80 80 80 80 80 80 80 10', 'rejected at 1, in a'],
    ['a u64 of 2^64', struct({ a: u64 }), '08 80 80 80 80 80 80 80 80 80 02', 'rejected at 1, in a'],
    ['a padded i64', struct({ a: i64 }), '08 81 00', 'rejected at 1, in a'],
    ['a literal index that is out of range', struct({ a: literal('x', 'y') }), '08 02', 'rejected at 1, in a'],
    ['invalid UTF-8', Text, '0a 02 61 ff', 'rejected at 3, in text'],
    ['a number in a packed list', Sizes, '0a 06 01 80 80 80 80 10', 'rejected at 3, in sizes[1]'],
    ['a string in a list', Names, '0a 01 61 0a 01 ff', 'rejected at 5, in names[1]'],
    ['a number in a struct in a list', struct({ a: list(Point) }), '0a 00 0a 02 08 80', 'rejected at 5, in a[1].x'],
  ])
})

describe('a missing required union is rejected at the end of the message', () => {
  rejectedRows('a union has no default', [
    ['a union without a case', Last, '0a 00', 'rejected at 2, in last'],
    ['a union with an unknown case', Last, '0a 02 1a 00', 'rejected at 4, in last'],
    ['a struct without its union', struct({ id: u32, last: Command }), '08 05', 'rejected at 2, in last'],
    ['a missing struct that must contain a union', struct({ a: struct({ last: Command }) }), '', 'rejected at 0, in a'],
    ['a list item without a case', struct({ a: list(Command) }), '0a 02 12 00 0a 00', 'rejected at 6, in a[1]'],
  ])
})

describe('truncated input never makes decode throw', () => {
  test('a message truncated after any byte decodes to a value or an error', () => {
    const Everything = struct({ a: f64, b: Line, c: list(u32), d: map(u32, bytes), e: Command, f: list(Text) })
    const codec = protobuf(Everything)
    const message = codec.encode({
      a: 0.5,
      b: { from: { x: 300, y: 1 }, label: 'é' },
      c: [1, 70_000],
      d: new Map([[7, Uint8Array.of(1, 2)]]),
      e: { do: 'get', key: 'b' },
      f: [{ text: 'a' }, { text: '' }],
    })
    for (let length = 0; length < message.length; length++) {
      const result = decodeResultOf(codec, message.subarray(0, length))
      const rule = `only ${length} of ${message.length} bytes are present, so expect complete fields or an error`
      expect(result, rule).toMatch(/^(?:rejected at \d+|accepted)/)
    }
  })
})
