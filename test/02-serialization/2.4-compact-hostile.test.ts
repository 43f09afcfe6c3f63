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
  optional,
  string,
  struct,
  u32,
  u53,
  u64,
  union,
} from '#serialization/schema'
import { decodeChecksFor, decodeResultOf } from './fixtures/decode-result.ts'
import { compact } from './fixtures/traced-formats.ts'

const Entry = struct({ key: string, value: bytes })
const Log = struct({ term: u32, entries: list(Entry) })
const Command = union('do', { get: struct({ key: string }), stop: struct({}) })
const Note = struct({ id: u32, text: optional(string) })

const rejectedRows = decodeChecksFor(compact)

describe('a count that the remaining input cannot hold is rejected at its offset', () => {
  rejectedRows(
    'before any item is read, the count times the minimum size of an item or entry must fit in the remaining bytes',
    [
      ['4 items of at least one byte, in 3 bytes', list(u32), '04 01 02 03', 'rejected at 0'],
      ['four billion items in an input of 5 bytes', list(u32), 'ff ff ff ff 0f', 'rejected at 0'],
      ['2^53 - 1 items', list(string), 'ff ff ff ff ff ff ff 0f 00', 'rejected at 0'],
      ['2 items of eight bytes, in 15 bytes', list(f64), `02 ${'00 '.repeat(15)}`, 'rejected at 0'],
      ['2 structs of at least two bytes, in 3 bytes', list(Entry), '02 00 00 00', 'rejected at 0'],
      ['a count in a field, with the path', Log, '05 03 00 00', 'rejected at 1, in entries'],
      ['a count in a list item', list(list(bool)), '02 00 7f', 'rejected at 2, in [1]'],
      ['2 entries of at least two bytes, in 3 bytes', map(string, u32), '02 00 01 00', 'rejected at 0'],
      ['four billion entries', map(u32, struct({})), 'ff ff ff ff 0f 00', 'rejected at 0'],
      ['a truncated count', list(u32), '80', 'rejected at 0'],
      ['a padded count', list(u32), '80 00', 'rejected at 0'],
    ],
  )

  test('but a count that fits is accepted', () => {
    expect(
      decodeResultOf(compact(list(u32)), '03 01 02 03'),
      'a count must be accepted if the remaining bytes can hold exactly that many items of the minimum size (three items in three bytes)',
    ).toBe('accepted [1,2,3]')
    const two = compact(list(f64)).decode(Uint8Array.of(2, ...new Uint8Array(16)))
    expect(
      two,
      'a count must be accepted if the remaining bytes can hold exactly that many items of the minimum size (two items of eight bytes, in 16 bytes)',
    ).toEqual({ ok: true, value: [0, 0] })
    const entries = compact(map(u32, struct({}))).decode(Uint8Array.of(2, 1, 2))
    expect(
      entries,
      'a count must be accepted if the remaining bytes can hold exactly that many items of the minimum size (a key takes a byte, and an empty struct none)',
    ).toMatchObject({ ok: true })
  })

  test('using the minimum size of this item schema, not of its kind', () => {
    const rule = 'call encodedSizeMin for this exact schema, because two structs can have different sizes'
    expect(decodeResultOf(compact(list(Entry)), '01 00 00'), rule).toMatch(/^accepted/)
    const narrow = compact(list(struct({ a: u32, b: struct({}) })))
    expect(decodeResultOf(narrow, '01 05'), `${rule}; an empty struct takes no bytes`).toBe('accepted [{"a":5,"b":{}}]')
  })
})

describe('a length that exceeds the input is rejected at its offset', () => {
  rejectedRows('every length must be checked against the remaining bytes', [
    ['for a string', struct({ a: string }), '05 61 62', 'rejected at 0, in a'],
    ['for a string in an item, with the path', Log, '05 02 01 61 00 02 62', 'rejected at 5, in entries[1].key'],
    ['for bytes', Entry, '01 61 ff ff ff ff 0f 00', 'rejected at 2, in value'],
    ['for a key, with the map’s path', struct({ a: map(string, u32) }), '01 05 61', 'rejected at 1, in a'],
    ['for a string in a map, with the key', map(u32, string), '02 05 00 06 03', 'rejected at 4, in [6]'],
  ])
})

describe('a map has one encoding', () => {
  rejectedRows(
    'each key must be strictly after the previous one by compareKeys, or be rejected before its value is read',
    [
      ['a duplicate key is rejected', map(string, u32), '02 01 61 01 01 61 02', 'rejected at 4'],
      ['an out-of-order string key is rejected', map(string, u32), '02 01 62 01 01 61 02', 'rejected at 4'],
      ['an out-of-order u32 key is rejected', map(u32, u32), '02 0a 00 09 00', 'rejected at 3'],
      ['a negative key after a positive one is rejected', map(i64, u32), '02 02 00 01 00', 'rejected at 3'],
      ['false after true is rejected', map(bool, u32), '02 01 05 00 06', 'rejected at 3'],
      ['a duplicate false is rejected', map(bool, u32), '02 00 05 00 06', 'rejected at 3'],
      ['a duplicate 0 is rejected', map(u64, u32), '02 00 05 00 06', 'rejected at 3'],
      ['an out-of-order u53 key is rejected', map(u53, bool), '02 0a 00 09 00', 'rejected at 3'],
      ['U+FFFD after U+1F600 is rejected', map(string, u32), '02 04 f0 9f 98 80 01 03 ef bf bd 02', 'rejected at 7'],
      ['an out-of-order third key is rejected', map(u32, u32), '03 01 00 03 00 02 00', 'rejected at 5'],
      [
        'a misplaced key is rejected before its value is read',
        map(string, u32),
        '02 01 62 01 01 61 80',
        'rejected at 4',
      ],
      [
        'a misplaced key in a nested map is reported with the map’s path',
        struct({ a: u32, b: map(u32, u32) }),
        '07 02 01 00 01 00',
        'rejected at 4, in b',
      ],
    ],
  )
})

describe('an invalid encoding is rejected at its offset', () => {
  rejectedRows('only the encodings in the table at the top of compact.ts are valid', [
    ['a bool of 2', struct({ a: bool }), '02', 'rejected at 0, in a'],
    ['a bool in an item', list(bool), '03 01 00 02', 'rejected at 3, in [2]'],
    [
      'a bool in a map, with its key',
      map(u64, bool),
      '01 ff ff ff ff ff ff ff ff ff 01 02',
      'rejected at 11, in [18446744073709551615]',
    ],
    ['a presence byte of 2', Note, '05 02', 'rejected at 1, in text'],
    ['a presence byte of 255', Note, '05 ff 00', 'rejected at 1, in text'],
    ['a literal index that is out of range', list(literal('get', 'put')), '02 01 02', 'rejected at 2, in [1]'],
    ['an unknown union case', struct({ a: Command }), '02', 'rejected at 0, in a.do'],
    ['a case index far out of range', list(Command), '02 01 ff ff ff ff 0f', 'rejected at 2, in [1].do'],
    ['a u32 of 2^32', Note, '80 80 80 80 10 00', 'rejected at 0, in id'],
    ['a u53 of 2^53', list(u53), '01 80 80 80 80 80 80 80 10', 'rejected at 1, in [0]'],
    ['a padded varint', Note, '85 00 00', 'rejected at 0, in id'],
    ['invalid UTF-8', Entry, '03 61 ff 62 00', 'rejected at 2, in key'],
    ['a non-canonical NaN', struct({ a: f64 }), '01 00 00 00 00 00 f8 7f', 'rejected at 0, in a'],
    ['a NaN with the sign bit set', list(f64), '01 00 00 00 00 00 00 f8 ff', 'rejected at 1, in [0]'],
  ])
})

describe('truncated input and trailing bytes are rejected', () => {
  const Everything = struct({
    flag: bool,
    ratio: f64,
    id: u64,
    note: optional(string),
    log: Log,
    scores: map(string, i64),
    last: Command,
  })
  const value: Infer<typeof Everything> = {
    flag: true,
    ratio: 0.5,
    id: 2n ** 40n,
    note: 'é',
    log: { term: 300, entries: [{ key: 'a', value: Uint8Array.of(1, 2) }] },
    scores: new Map([['a', -1n]]),
    last: { do: 'get', key: 'b' },
  }

  test('a message truncated after any byte is an error', () => {
    const codec = compact(Everything)
    const message = codec.encode(value)
    for (let length = 0; length < message.length; length++) {
      const result = decodeResultOf(codec, message.subarray(0, length))
      expect(
        result,
        `a truncated message must be rejected (only ${length} of ${message.length} bytes are present)`,
      ).toMatch(/^rejected at \d+/)
    }
  })

  test('the path names the first missing part', () => {
    const codec = compact(Note)
    expect(
      decodeResultOf(codec, ''),
      'a part must be entered before its first byte is read, so that the error’s path names it (the first field is missing)',
    ).toBe('rejected at 0, in id')
    expect(
      decodeResultOf(codec, '05'),
      'a part must be entered before its first byte is read, so that the error’s path names it (the presence byte of text is missing)',
    ).toBe('rejected at 1, in text')
    expect(decodeResultOf(compact(Log), '05 01 00'), 'an item needs at least two bytes, but only one remains').toBe(
      'rejected at 1, in entries',
    )
    expect(
      decodeResultOf(compact(Entry), '01 61'),
      'a part must be entered before its first byte is read, so that the error’s path names it (the value after the key is missing)',
    ).toBe('rejected at 2, in value')
  })

  rejectedRows(
    'the input must contain as many items or entries as the count says, even if it ends between two of them',
    [
      ['the last string of a list is missing', list(string), '02 01 61', 'rejected at 3, in [1]'],
      ['the last entry of a map is missing', map(string, bool), '02 02 61 62 01', 'rejected at 5'],
      ['the last value of a map is missing', map(string, bool), '02 01 61 01 01 62', 'rejected at 6, in ["b"]'],
    ],
  )

  rejectedRows('bytes after the value must be rejected, not ignored', [
    ['one byte too many after a list', list(bool), '01 01 00', 'rejected at 2'],
    ['a second message after the first', Note, '05 00 06 00', 'rejected at 2'],
    ['a byte after a struct without fields', struct({}), '00', 'rejected at 0'],
  ])
})
