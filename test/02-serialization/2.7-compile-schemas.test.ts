import { describe, expect, test } from 'vitest'
import { compileDecoder, compileEncoder } from '#serialization/compile/compile'
import {
  bool,
  list,
  literal,
  map,
  optional,
  type Schema,
  type Shape,
  string,
  struct,
  u32,
  union,
} from '#serialization/schema'
import {
  expectDecodedWithoutFallback,
  expectEncodedWithoutFallback,
  expectedOf,
  messageOf,
  readingCode,
  writingCode,
} from './fixtures/compiled.ts'

/** Expects the generated code to encode and decode the value without falling back to `compact`. */
function expectCompiledRoundTrip(schema: Schema, value: unknown, rule: string): void {
  const [writing, reading] = [writingCode(schema), readingCode(schema)]
  const encoded = writing.encode(value)
  expect(encoded.outcome, rule).toEqual(expectedOf(schema, value))
  expectEncodedWithoutFallback(encoded, rule)
  const read = reading.decode(messageOf(schema, value))
  expect(read.outcome, rule).toEqual({ ok: true, value })
  expectDecodedWithoutFallback(read, rule)
}

/** Returns a struct with fields of the given names, alternately required and optional, and a value of it. */
function fieldsNamed(names: readonly string[]): readonly [Schema, object] {
  const shape: Record<string, Shape[string]> = {}
  const value: Record<string, number> = {}
  for (const [place, name] of names.entries()) {
    shape[name] = place % 2 === 0 ? u32 : optional(u32)
    value[name] = place
  }
  return [struct(shape), value]
}

const keywords =
  'class default function return new delete await let static yield arguments eval this null true NaN undefined'
const generatedIdentifiers =
  'value writer reader tools write read text Map Array Number BigInt Uint8Array index item entry key place count previous presence'

describe('a field may be named', () => {
  test('like a JavaScript keyword', () => {
    const [schema, value] = fieldsNamed(keywords.split(' '))
    const rule = 'a keyword is a valid property name, but not a valid variable name'
    expectCompiledRoundTrip(schema, value, rule)
    expectCompiledRoundTrip(list(schema), [value, value], rule)
  })

  test('like an identifier in the generated code', () => {
    const [schema, value] = fieldsNamed(generatedIdentifiers.split(' '))
    const rule = 'a field’s variable must not shadow an identifier that the code needs'
    expectCompiledRoundTrip(schema, value, rule)
    expectCompiledRoundTrip(
      map(string, struct({ value: schema, key: schema })),
      new Map([['a', { value, key: value }]]),
      rule,
    )
  })

  test('like another field followed by a number', () => {
    const between = Array.from({ length: 9 }, (_, place) => `between${place}`)
    for (let count = 0; count < 8; count++) {
      const before = Array.from({ length: count }, (_, place) => `before${place}`)
      const names = [...before, 'f1', ...between, 'f', 'f11', 'f_1', 'f_11']
      const schema = struct(Object.fromEntries(names.map((name) => [name, u32])))
      const value = Object.fromEntries(names.map((name, place) => [name, place]))
      expectCompiledRoundTrip(
        schema,
        value,
        'the name f1 with the suffix 2 must not collide with the name f with the suffix 12',
      )
    }
  })

  test('with any identifier characters', () => {
    const [schema, value] = fieldsNamed(['$', '_', '$1', '_1', '__', 'A', 'a', 'a0', 'Z9'])
    expectCompiledRoundTrip(schema, value, 'these names are valid identifiers')
  })
})

describe('fields with the same name', () => {
  test('are distinct in nested structs', () => {
    const Inner = struct({ value: u32, item: optional(u32) })
    const Middle = struct({ item: optional(Inner), value: Inner })
    const schema = struct({ value: Middle, item: list(Middle) })
    const middle = { item: { value: 1, item: 2 }, value: { value: 3 } }
    expectCompiledRoundTrip(
      schema,
      { value: middle, item: [middle, { value: { value: 4, item: 5 } }] },
      'each field needs its own variable',
    )
  })

  test('are distinct across union cases, and from the case names', () => {
    const schema = union('kind', {
      key: struct({ key: u32, list: list(u32), value: optional(u32) }),
      value: struct({ value: string, key: optional(string), list: list(string) }),
    })
    const rule = 'each case is a branch that needs its own variables'
    expectCompiledRoundTrip(schema, { kind: 'key', key: 1, list: [2], value: 3 }, rule)
    expectCompiledRoundTrip(schema, { kind: 'value', value: 'a', list: ['b'] }, rule)
    expectCompiledRoundTrip(
      list(schema),
      [
        { kind: 'value', value: 'a', key: 'c', list: [] },
        { kind: 'key', key: 1, list: [] },
      ],
      rule,
    )
  })
})

describe('a large schema', () => {
  test('may be fifty levels deep', () => {
    let lists: Schema = u32
    let structs: Schema = struct({ item: u32 })
    let [items, objects]: [unknown, unknown] = [7, { item: 7 }]
    for (let level = 0; level < 50; level++) {
      lists = list(lists)
      items = [items]
      structs = level % 2 === 0 ? struct({ item: structs }) : struct({ item: optional(structs) })
      objects = { item: objects }
    }
    expectCompiledRoundTrip(lists, items, 'nested loops need different index variables')
    expectCompiledRoundTrip(structs, objects, 'nested structs')
  })

  test('may have four hundred fields', () => {
    const [schema, value] = fieldsNamed(Array.from({ length: 400 }, (_, place) => `field${place}`))
    expectCompiledRoundTrip(schema, value, 'each field needs its own variable')
  })
})

const dangerous = [
  '"',
  "'",
  '`',
  '\\',
  '\\"',
  '\n',
  '\r\n',
  '\u2028',
  '\u2029',
  '\0',
  '*/',
  '//',
  '$' + '{value}',
  '{',
  '}',
  '__proto__',
  '"]; globalThis.stolen = true; //',
  '" ? 0 : (globalThis.stolen = true) ? 0 : "',
]

describe('a schema cannot inject code', () => {
  test('through a literal value', () => {
    for (const text of dangerous) {
      const schema = struct({ first: literal(text), second: literal(true, 'b', text) })
      const rule = `${JSON.stringify(text)} must be escaped with JSON.stringify in the generated code`
      expect(() => [compileEncoder(schema), compileDecoder(schema)], rule).not.toThrow()
      expectCompiledRoundTrip(schema, { first: text, second: text }, rule)
      expect(Reflect.get(globalThis, 'stolen'), `${rule}, but it was executed`).toBe(undefined)
    }
  })

  test('through a name that is not an identifier, even if the schema was built without struct', () => {
    const named = (name: string): Schema => ({
      kind: 'struct',
      shape: {},
      fields: [{ name, number: 1, optional: false, schema: bool }],
      reserved: [],
    })
    expectCompiledRoundTrip(named('flag'), { flag: true }, 'a schema may be loaded from a file')
    for (const name of ['a-b', '', '1a', 'a = globalThis.stolen = true, b', '__proto__', 'a\n']) {
      const schema = list(named(name))
      const rule = `the name ${JSON.stringify(name)} would become part of the code`
      expect(() => compileEncoder(schema), rule).toThrow(TypeError)
      expect(() => compileDecoder(schema), rule).toThrow(TypeError)
    }
    const tag = '"x": 1, [globalThis.stolen = true]'
    const cases = [{ name: 'a', number: 1, schema: struct({}) }]
    const tagged: Schema = { kind: 'union', discriminator: tag, shape: {}, cases, reserved: [] }
    expect(() => compileDecoder(tagged), 'the discriminator becomes part of the code too').toThrow(TypeError)
    expect(Reflect.get(globalThis, 'stolen'), 'injected code was executed').toBe(undefined)
  })
})
