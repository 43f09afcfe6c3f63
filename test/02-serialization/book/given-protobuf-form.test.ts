import { describe, expect, test } from 'vitest'
import { compareVersions } from '#serialization/evolution'
import { asMessage } from '#serialization/protobuf/representable'
import { list, map, optional, type Schema, string, struct, u32, union } from '#serialization/schema'

const Point = struct({ x: u32, y: optional(u32) })

describe('a schema that Protobuf can represent', () => {
  test.each<readonly [string, Schema]>([
    ['a struct', struct({ a: list(Point), b: map(string, Point) })],
    ['a union', union('do', { put: Point, stop: struct({}) })],
    ['a list in a struct in a list', struct({ a: list(struct({ b: list(u32) })) })],
    ['a union in a list', struct({ a: list(union('do', { stop: struct({}) })) })],
  ])('%s', (_name, schema) => {
    expect(asMessage(schema), 'the schema must be returned unchanged').toBe(schema)
  })
})

describe('a schema that Protobuf cannot represent is rejected, with the path', () => {
  test.each<readonly [string, Schema, string]>([
    ['a number', u32, 'not a u32'],
    ['a list', list(Point), 'not a list'],
    ['a list of lists', struct({ a: list(list(u32)) }), 'a: '],
    ['a list of maps', struct({ a: struct({ b: list(map(u32, u32)) }) }), 'a.b: '],
    ['a map of lists', struct({ a: u32, b: map(string, list(u32)) }), 'b: '],
    ['an optional list', struct({ a: optional(list(u32)) }), 'a: '],
    ['an optional map', struct({ a: struct({ b: optional(map(u32, u32)) }) }), 'a.b: '],
    ['a list of lists in a case', union('do', { put: struct({ a: list(list(u32)) }) }), 'put.a: '],
    ['a list of lists in an item', struct({ a: list(struct({ b: list(list(u32)) })) }), 'a[].b: '],
  ])('%s', (_name, schema, text) => {
    expect(() => asMessage(schema), 'the wire format cannot express this schema').toThrow(TypeError)
    expect(() => asMessage(schema), 'the error must include the path').toThrow(text)
  })
})

test('compareVersions rejects schemas that are not Protobuf messages', () => {
  for (const schema of [u32, list(Point), struct({ all: list(list(u32)) }), struct({ all: optional(list(u32)) })]) {
    expect(() => compareVersions(schema, Point)).toThrow(TypeError)
    expect(() => compareVersions(Point, schema)).toThrow(TypeError)
  }
})
