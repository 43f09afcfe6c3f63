import { describe, expect, test } from 'vitest'
import { compareVersions } from '#serialization/evolution'
import {
  bool,
  bytes,
  f64,
  i64,
  list,
  literal,
  map,
  numbered,
  type Optional,
  optional,
  type Schema,
  string,
  struct,
  u32,
  u53,
  u64,
  union,
} from '#serialization/schema'
import { expectChanges } from './fixtures/claims.ts'

const Point = struct({ x: u32 })
const Label = struct({ text: string })
const Shape = union('kind', { circle: struct({ radius: u32 }), dot: struct({}) })

/**
 * Fails unless changing a field from `older` to `newer` is reported as `expected`. Paths in `expected` are relative to
 * the field.
 */
function expectOfPart(older: Schema | Optional, newer: Schema, expected: readonly string[], rule: string): void {
  const lines = expected.map((line) => (/^[[{]/.test(line) ? `part${line}` : `part: ${line}`))
  expectChanges(struct({ part: older }), struct({ part: newer }), lines, rule)
}

describe('unsigned integers: a narrower kind can be read as a wider one', () => {
  const kinds = [bool, u32, u53, u64]
  const pairs = kinds.flatMap((smaller, index) => kinds.slice(index + 1).map((larger) => ({ smaller, larger })))
  test.each(pairs)('$smaller.kind and $larger.kind', ({ smaller, larger }) => {
    const rule = `a ${larger.kind} may be too large for a ${smaller.kind} reader, but every ${smaller.kind} is a valid ${larger.kind}`
    expectOfPart(smaller, larger, ['misreads|refuses, none'], `old readers have the narrower kind: ${rule}`)
    expectOfPart(larger, smaller, ['none, misreads|refuses'], `new readers have the narrower kind: ${rule}`)
  })
})

describe('a change of kind', () => {
  type Row = readonly [name: string, older: Schema, newer: Schema, expected: string]
  const rows: readonly Row[] = [
    ['string to bytes: a string is UTF-8 bytes', string, bytes, 'refuses, none'],
    ['bytes to string: some bytes are not UTF-8', bytes, string, 'none, refuses'],
    ['u64 to i64: zigzag writes 1 as 2', u64, i64, 'misreads, misreads'],
    ['number to literal: an index is not a value', u32, literal('get', 'put'), 'misreads, misreads'],
    ['bool to literal: an index is not a value', bool, literal('no', 'yes'), 'misreads, misreads'],
    ['string to number: the wire types differ', string, u32, 'refuses, refuses'],
    ['integer to float: the wire types differ', u32, f64, 'refuses, refuses'],
    ['number to struct: the wire types differ', u32, Point, 'refuses, refuses'],
    ['bytes to struct: both are length-prefixed', bytes, Point, 'misreads, misreads'],
    ['string to struct: both are length-prefixed', string, Point, 'misreads, misreads'],
    ['struct to union: both are messages', Label, Shape, 'misreads, misreads'],
    ['struct to map: both are messages', Point, map(u32, u32), 'misreads, misreads'],
    ['map to list: both are repeated messages', map(u32, u32), list(Point), 'misreads, misreads'],
  ]
  test.each(rows)('%s', (_, older, newer, expected) => {
    const rule =
      'only unsigned integers are compatible with each other, and bytes with a string if they are UTF-8. Other kinds are refused if the wire types differ, and otherwise misread'
    expectOfPart(older, newer, [expected], rule)
  })

  test('at the top level, where a message is only its fields', () => {
    expectChanges(Label, Shape, [': misreads, misreads'], 'nothing on the wire identifies a union')
  })

  test('in an optional field has the same effect', () => {
    const [older, newer] = [struct({ part: optional(u32) }), struct({ part: optional(string) })]
    expectChanges(older, newer, ['part: refuses, refuses'], 'compare the schemas of optional fields too')
  })

  test('with a new name, when the number was reused', () => {
    const [older, newer] = [struct({ ttlMs: u32 }), struct({ owner: string })]
    const rule = 'old readers expect a number but get a string, which they detect'
    expectChanges(older, newer, ['owner: none, none', 'owner: refuses, refuses'], rule)
  })
})

type ListRow = readonly [
  name: string,
  older: Schema | Optional,
  newer: Schema,
  expected: readonly string[],
  rule: string,
]
const valueAndList: readonly ListRow[] = [
  [
    'number to list of numbers',
    u32,
    list(u32),
    ['refuses, default'],
    'a reader of one number rejects a packed list, but a list reader accepts an unpacked number',
  ],
  [
    'list of numbers to number',
    list(u32),
    u32,
    ['default, refuses'],
    'the roles are swapped: old readers expect the list',
  ],
  [
    'string to list of strings',
    string,
    list(string),
    ['misreads|refuses, default'],
    'a reader of one string rejects the second or keeps the last, but a list reader accepts a single string',
  ],
  [
    'literal to list of literals',
    literal('a', 'b'),
    list(literal('a', 'b')),
    ['refuses, default'],
    'literals are varints on the wire, so they behave like numbers',
  ],
  [
    'optional struct to list of structs that also changed',
    optional(Point),
    list(struct({})),
    ['default, default', 'misreads|refuses, default', '[].x: default, keeps'],
    'the items have the same kind as the old value, so compare their contents too',
  ],
  [
    'string to list of numbers, which looks like a string when packed',
    string,
    list(u32),
    ['misreads, misreads'],
    'a packed list and a string are both length-prefixed, so neither reader detects the change',
  ],
  [
    'number to list of strings: the wire types differ',
    u32,
    list(string),
    ['refuses, refuses'],
    'strings are never packed, so a varint matches neither an item nor the list',
  ],
  [
    'signed number to list of unsigned numbers',
    i64,
    list(u32),
    ['refuses, misreads'],
    'new readers accept a varint as an unpacked item, while old readers get a length prefix and reject it',
  ],
  [
    'number to list of narrower numbers',
    u53,
    list(u32),
    ['refuses, misreads|refuses'],
    'a list of one behaves like its item, and here the value may be too large for a u32',
  ],
  ['number to list of wider numbers', u32, list(u53), ['refuses, default'], 'every u32 is a valid u53 item'],
  [
    'bytes to list of strings: some bytes are not UTF-8',
    bytes,
    list(string),
    ['misreads|refuses, refuses'],
    'a list of one rejects what its item rejects, which here is invalid UTF-8',
  ],
  ['string to list of bytes', string, list(bytes), ['misreads|refuses, default'], 'every string is a valid bytes item'],
  [
    'integer to list of floats',
    u32,
    list(f64),
    ['refuses, refuses'],
    'a list of floats accepts eight-byte and packed fields, but an integer is a varint',
  ],
  [
    'string to list of structs',
    string,
    list(Point),
    ['misreads, misreads'],
    'a string and a struct are both length-prefixed, so they are incompatible but indistinguishable',
  ],
]

describe('a change between a single value and a list', () => {
  test.each(valueAndList)('%s', (_, older, newer, expected, rule) => expectOfPart(older, newer, expected, rule))
})

describe('list items', () => {
  type Row = readonly [name: string, older: Schema, newer: Schema, expected: readonly string[]]
  const rows: readonly Row[] = [
    ['that became wider numbers', u32, u53, ['[]: misreads|refuses, none']],
    ['that changed from string to bytes', string, bytes, ['[]: refuses, none']],
    ['that changed from number to string', u32, string, ['[]: misreads, misreads']],
    ['that changed from integer to float', u32, f64, ['[]: misreads, misreads']],
    ['that changed from number to struct', u32, Point, ['[]: misreads, misreads']],
    ['that became signed', u64, i64, ['[]: misreads, misreads']],
    ['that did not change', Point, Point, []],
    ['whose literal gained a value at the end', literal('a'), literal('a', 'b'), ['[]: refuses, none']],
    [
      'whose union gained a case',
      union('kind', { dot: Point }),
      union('kind', { dot: Point, at: Point }),
      ['[].at: refuses, none'],
    ],
  ]
  test.each(rows)('%s', (_, older, newer, expected) => {
    const rule =
      'wire-compatible items behave as they would alone. All others are misread, because a packed list hides their wire type'
    expectOfPart(list(older), list(newer), expected, rule)
  })
})

describe('map entries', () => {
  test('store the key and value as fields, so their wire types are checked', () => {
    const rule = 'a change from number to string is rejected, in a key as in a value'
    expectOfPart(map(u32, u32), map(string, u32), ['{key}: refuses, refuses'], rule)
    expectOfPart(map(u32, u32), map(u32, string), ['{}: refuses, refuses'], rule)
    expectOfPart(
      map(u32, u64),
      map(u53, u32),
      ['{key}: misreads|refuses, none', '{}: none, misreads|refuses'],
      'the key and the value both changed to a wire-compatible kind',
    )
  })
})

describe('union cases and literal values', () => {
  test('an added or removed case is rejected by readers that do not know it', () => {
    const more = union('kind', { circle: struct({ radius: u32 }), dot: struct({}), line: Point })
    expectChanges(Shape, more, ['line: refuses, none'], 'a reader cannot decode an unknown case')
    expectChanges(more, Shape, ['line: none, refuses'], 'the roles are swapped')
  })

  test('renaming a case is harmless, but swapping two cases causes misreads', () => {
    const renamed = union('kind', { disc: struct({ radius: u32 }), dot: struct({}) })
    expectChanges(Shape, renamed, ['disc: none, none'], 'a case’s name is not on the wire')
    const swapped = union('kind', { dot: struct({}), circle: struct({ radius: u32 }) })
    const misread = ['dot: misreads, misreads', 'circle: misreads, misreads']
    const inside = ['dot.radius: default, keeps', 'circle.radius: keeps, default']
    expectChanges(Shape, swapped, [...misread, ...inside], 'each case is misread as the other')
    const numberedCases = union('kind', { dot: numbered(2, struct({})), circle: numbered(1, struct({ radius: u32 })) })
    expectChanges(Shape, numberedCases, [], 'the case numbers did not change')
  })

  test('literal values can be added or removed only at the end', () => {
    const mode = literal('off', 'on')
    expectOfPart(mode, literal('off', 'on', 'auto'), ['refuses, none'], 'old readers know only two indexes')
    expectOfPart(literal('off', 'on', 'auto'), mode, ['none, refuses'], 'the roles are swapped')
    expectOfPart(mode, literal('off', 'auto', 'on'), ['misreads, misreads'], 'index 1 now means a different value')
    const [change] = compareVersions(struct({ mode }), struct({ mode: literal('off', 'auto', 'on') }))
    expect(change?.what, 'the description must name the old value').toContain('on')
    expect(change?.what, 'the description must name the new value').toContain('auto')
  })
})
