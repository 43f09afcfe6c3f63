import { expect, test } from 'vitest'
import { compileDecoder, compileEncoder } from '#serialization/compile/compile'
import type { Schema } from '#serialization/schema'

test('a part of the wrong kind is rejected, because its names would bypass validation', () => {
  const field = { name: 'a = 0, globalThis.stolen = true, b', number: 1, optional: true, schema: { kind: 'u32' } }
  const inKey = { kind: 'map', key: { kind: 'struct', fields: [field] }, value: { kind: 'bool' } }
  const inCase = {
    kind: 'union',
    discriminator: 'kind',
    cases: [{ name: 'a', number: 1, schema: { kind: 'bool', fields: [field] } }],
  }
  for (const [schema, rule] of [
    [inKey, 'a key must be a bool, an integer or a string'],
    [inCase, 'a case must be a struct'],
  ] as const) {
    const fromFile = JSON.parse(JSON.stringify(schema)) as Schema // a file can claim that any JSON is a schema
    expect(() => compileEncoder(fromFile), rule).toThrow(TypeError)
    expect(() => compileDecoder(fromFile), rule).toThrow(TypeError)
  }
  expect(Reflect.get(globalThis, 'stolen'), 'injected code was executed').toBe(undefined)
})
