import { describe, expect, test } from 'vitest'
import { compact } from '#serialization/compact'
import { encodedSizeMin } from '#serialization/compact/encoded-size'
import { f64, list, literal, map, optional, type Schema, string, struct, u64, union } from '#serialization/schema'

const Nothing = struct({})

describe('the minimum encoded size is', () => {
  test.each<readonly [string, Schema, number]>([
    ['1 for a number', u64, 1],
    ['8 for an f64', f64, 8],
    [
      '1 each for a string, a literal, a list and a map',
      struct({ a: string, b: literal('x'), c: list(f64), d: map(string, f64) }),
      4,
    ],
    ['1 for an optional field, and the value’s size for a required one', struct({ a: optional(f64), b: f64 }), 9],
    ['1 for a union', union('do', { put: struct({ ratio: f64 }), stop: Nothing }), 1],
    ['0 for a struct without fields', Nothing, 0],
  ])('%s', (_what, schema, length) => {
    expect(encodedSizeMin(schema), 'the smallest compact encoding of any value').toBe(length)
  })
})

describe('a list whose items can take zero bytes is rejected, with the path', () => {
  test.each<readonly [string, Schema, string]>([
    ['at the top level', list(Nothing), 'the value'],
    ['in a field', struct({ a: struct({ many: list(Nothing) }) }), 'a.many'],
    ['in an optional field', struct({ many: optional(list(Nothing)) }), 'many'],
    ['of structs that contain only empty structs', list(list(struct({ nothing: Nothing }))), '[]'],
    ['in a map', map(string, list(Nothing)), '[]'],
    ['in a case', union('do', { put: struct({ many: list(Nothing) }) }), 'put.many'],
  ])('%s', (_what, schema, path) => {
    const rule = 'five bytes could claim four billion such items'
    expect(() => compact(schema), rule).toThrow(TypeError)
    expect(() => compact(schema), 'the error must include the path').toThrow(`${path}: `)
  })

  test('but a map of such values is accepted, because its keys take bytes', () => {
    expect(compact(map(string, Nothing)).decode(Uint8Array.of(0)), 'an empty map').toEqual({
      ok: true,
      value: new Map(),
    })
  })
})
