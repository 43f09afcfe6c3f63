import { describe, expect, test } from 'vitest'
import type { SpanningCodec } from '#serialization/codec/codec'
import { explain } from '#serialization/codec/decoded'
import { compact } from '#serialization/compact'
import { protobuf } from '#serialization/protobuf'
import { bool, type Infer, list, map, optional, type Schema, string, struct, u32 } from '#serialization/schema'
import { expectRead } from './fixtures/decode-result.ts'

type Format = <S extends Schema>(schema: S) => SpanningCodec<Infer<S>>

const formats: readonly (readonly [name: string, format: Format])[] = [
  ['compact', compact],
  ['Protobuf', protobuf],
]

/** Large enough that copying or searching all earlier items for each new one makes the check time out. */
const ITEM_COUNT = 30_000
const ENTRY_COUNT = 25_000

/** Deeper than a stack allows recursion, even in a worker thread, whose stack is larger than the main thread's. */
const LONG = 100_000

describe.each(formats)('in the %s format', (_name, format) => {
  test('a field may be a getter of the value’s class', () => {
    class Person {
      get name(): string {
        return 'Ada'
      }
    }
    const codec = format(struct({ name: optional(string) }))
    const rule = 'a field may be inherited, so read the property instead of checking for an own property'
    expectRead(codec.decode(codec.encode(new Person())), { name: 'Ada' }, rule)
  })

  test('a map may have keys named like inherited properties', () => {
    const codec = format(struct({ counts: map(string, u32) }))
    const counts = new Map([
      ['__proto__', 1],
      ['constructor', 2],
      ['toString', 3],
    ])
    const rule = 'use a Map: a plain object has inherited properties, and treats __proto__ specially'
    expectRead(codec.decode(codec.encode({ counts })), { counts }, rule)
  })

  test('many items and entries take linear time', () => {
    const codec = format(struct({ texts: list(string), flags: map(u32, bool) }))
    const texts = new Array<string>(ITEM_COUNT).fill('')
    const flags = new Map(Array.from({ length: ENTRY_COUNT }, (_, key) => [key, true] as const))
    const decoded = codec.decode(codec.encode({ texts, flags }))
    if (!decoded.ok) return expect.fail(`a valid message was rejected: ${explain(decoded.error)}`)
    const { value } = decoded
    const counts = [value.texts.length, value.flags.size]
    expect(counts, 'the numbers of list items and map entries, all of which must be decoded').toEqual([
      ITEM_COUNT,
      ENTRY_COUNT,
    ])
  })
  test('a long list and a long map are decoded without recursion', () => {
    const codec = format(struct({ texts: list(string), flags: map(u32, bool) }))
    const flags = new Map(Array.from({ length: LONG }, (_, key) => [key, true] as const))
    for (const value of [
      { texts: new Array<string>(LONG).fill(''), flags: new Map<number, boolean>() },
      { texts: [], flags },
    ]) {
      const decoded = codec.decode(codec.encode(value))
      if (!decoded.ok) return expect.fail(`a valid message was rejected: ${explain(decoded.error)}`)
      const counts = [decoded.value.texts.length, decoded.value.flags.size]
      const rule =
        'the numbers of list items and map entries. Use a loop, because recursing for each item overflows the stack'
      expect(counts, rule).toEqual([value.texts.length, value.flags.size])
    }
  })
})
