/** Tests the generated code with unusual values, long lists, and modifications of decoded values. */
import { describe, expect, test } from 'vitest'
import { compileEncoder } from '#serialization/compile/compile'
import {
  bool,
  bytes,
  list,
  literal,
  map,
  optional,
  type Schema,
  string,
  struct,
  u32,
  u53,
  union,
} from '#serialization/schema'
import {
  abbreviated,
  expectEncodedWithoutFallback,
  expectedOf,
  messageOf,
  readingCode,
  writingCode,
} from './fixtures/compiled.ts'
import { differenceOf } from './fixtures/input.ts'

class Point {
  get x(): number {
    return 300
  }
  get y(): number {
    return 2
  }
}

class Names extends Array<string> {}

class Ages extends Map<string, number> {}

/** A map whose iterator yields only the adults. */
class Grown extends Map<string, number> {
  override *[Symbol.iterator](): MapIterator<[string, number]> {
    for (const entry of super.entries()) if (entry[1] >= 18) yield entry
  }
}

const Position = struct({ x: u32, y: optional(u32) })

const rows: readonly (readonly [string, Schema, unknown])[] = [
  ['a Buffer, which is a Uint8Array', bytes, Buffer.from([1, 2])],
  ['a class instance whose fields are getters', Position, new Point()],
  ['an object with inherited fields', Position, Object.create({ x: 300, y: 2 })],
  ['a frozen object', Position, Object.freeze({ x: 300, y: 2 })],
  ['an array as a struct', struct({ length: u32 }), [1, 2]],
  ['an array as a union', union('kind', { stop: struct({}) }), Object.assign([], { kind: 'stop' })],
  ['a Map as a struct', struct({ size: u32 }), new Map([[1, 2]])],
  ['an Array subclass', list(string), Names.of('a', 'b')],
  ['a Map subclass', map(string, u32), new Ages([['a', 1]])],
  [
    'a Map that iterates over fewer entries than its size',
    map(string, u32),
    new Grown([
      ['a', 1],
      ['b', 20],
    ]),
  ],
  ['-0 as the literal 0', literal(1, 0), -0],
  ['-0 as a u32', list(u32), [-0]],
  ['-0 as a u53', list(u53), [-0]],
]

describe('the generated encoder handles everything that compact accepts', () => {
  test.each(rows)('%s', (_name, schema, value) => {
    const code = writingCode(schema)
    const encoded = code.encode(value)
    expect(
      encoded.outcome,
      `the generated code must accept ${abbreviated(value)}, and write the same bytes as compact`,
    ).toEqual(expectedOf(schema, value))
    expectEncodedWithoutFallback(encoded)
  })
})

const COUNT = 1_000_000

describe('a list of a million items', () => {
  const message = Buffer.concat([Uint8Array.of(0xc0, 0x84, 0x3d), Buffer.alloc(COUNT, 1)])

  test('is encoded in linear time', () => {
    const encoded = compileEncoder(list(bool))(new Array(COUNT).fill(true))
    const rule = `expected the count, and then one byte per item; ${writingCode(list(bool)).shown}`
    if (!message.equals(encoded))
      expect.fail(`a million times true is encoded wrongly ${differenceOf(encoded, message)}: ${rule}`)
  })

  test('is decoded in linear time, without spreading the items into a call', () => {
    const code = readingCode(list(bool))
    const { outcome } = code.decode(message)
    const items = outcome.ok && Array.isArray(outcome.value) ? outcome.value : []
    expect(items.length, 'the list must have as many items as the count says').toBe(COUNT)
    const wrong = items.findIndex((item) => item !== true)
    expect(wrong, 'every item must be true, and this is the index of the first that is not').toBe(-1)
  })
})

test('a list of a hundred thousand structs is decoded without recursion', () => {
  const count = 100_000 // more than the tens of thousands of frames on a worker thread's larger stack
  const schema = list(struct({ a: bool }))
  const code = readingCode(schema)
  const { outcome } = code.decode(Buffer.concat([Uint8Array.of(0xa0, 0x8d, 0x06), Buffer.alloc(count, 1)]))
  const items = outcome.ok && Array.isArray(outcome.value) ? outcome.value : []
  expect(items.length, `emit a loop around the item's code instead of a recursive function`).toBe(count)
})

/** Modifies every part of a value. Returns the path of the first read-only part, if there is one. */
function overwrite(part: unknown, path: string): string | undefined {
  if (typeof part !== 'object' || part === null) return undefined
  if (part instanceof Uint8Array) part.fill(0xee)
  if (part instanceof Uint8Array) return undefined
  const inner = part instanceof Map ? [...part] : Object.entries(part)
  for (const [name, item] of inner) {
    const fault = overwrite(item, `${path}.${name}`)
    if (fault !== undefined) return fault
    if (part instanceof Map) part.set(name, 'changed')
    else if (!Reflect.set(part, name, 'changed')) return `${path}.${name}`
  }
  if (part instanceof Map) part.set('more', 'changed')
  const isOpen = Reflect.set(part, Array.isArray(part) ? part.length : 'more', 'changed')
  return isOpen ? undefined : path
}

test('a decoded value can be modified without affecting the next one', () => {
  const Choice = union('kind', { stop: struct({}) })
  const schema = struct({
    none: list(u32),
    empty: struct({}),
    some: list(struct({ a: u32 })),
    choice: Choice,
    maps: list(map(string, list(bool))),
    body: bytes,
    last: optional(struct({})),
  })
  const some = [{ a: 1 }, { a: 1 }]
  const maps = [new Map(), new Map([['a', []]])]
  const value = { none: [], empty: {}, some, choice: { kind: 'stop' }, maps, body: Uint8Array.of(1, 2), last: {} }
  const message = messageOf(schema, value)
  const code = readingCode(schema)
  const first = code.decode(message).outcome
  expect(first, 'the decoded value must equal the original').toStrictEqual({ ok: true, value })
  if (!first.ok) return
  const closed = overwrite(first.value, 'value')
  expect(closed, 'a part of the value is read-only').toBe(undefined)
  const rule = 'this value shares a part with the previous one, which was modified. Create new parts for each message'
  expect(code.decode(message).outcome, rule).toStrictEqual({ ok: true, value })
})
