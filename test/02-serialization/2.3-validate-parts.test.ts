import { describe, expect, test } from 'vitest'
import { describeValue, expectation, keyStep, oneOf } from '#serialization/codec/describe'
import {
  bool,
  bytes,
  f64,
  i64,
  list,
  literal,
  type MapKey,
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
import { faultOf } from '#serialization/validate'
import { expectFault, expectValid } from './fixtures/faults.ts'

const wholes: readonly (readonly [string, () => Schema, readonly unknown[]])[] = [
  ['a list', () => list(u32), [undefined, null, {}, { length: 0 }, 'ab', new Set([1]), new Uint8Array(2)]],
  ['a list (an object that only inherits from Array)', () => list(u32), [Object.create(Array.prototype)]],
  ['a map', () => map(string, u32), [undefined, null, {}, { a: 1 }, [], [['a', 1]], new Set(['a']), new WeakMap()]],
  ['a map (an object that is only tagged as Map)', () => map(string, u32), [{ [Symbol.toStringTag]: 'Map' }]],
  ['a struct', () => struct({ a: u32 }), [undefined, null, 1, 'text', true, Symbol('a'), () => 1]],
  ['a union', () => union('kind', { one: struct({}) }), [undefined, null, 1, 'one', () => 1]],
]

test.each(wholes)('a value that is not %s is a fault at the root', (_kind, make, values) => {
  for (const value of values) {
    const expectedFault = { path: '', expected: expectation(make()), found: describeValue(value) }
    expectFault(make(), value, expectedFault, `${expectedFault.found} is not ${expectedFault.expected}`)
  }
})

describe('a list', () => {
  test('is valid if it is empty or all its items are valid', () => {
    expectValid(list(u32), [], 'no items')
    expectValid(list(u32), [1, 2, 3], 'three items')
    expectValid(list(list(bool)), [[], [true], []], 'nested lists')
  })

  test('can be an instance of a subclass', () => {
    class Row extends Array<number> {}
    expectValid(list(u32), Row.from([1, 2]), 'a subclass of Array is an array')
    expectFault(list(u32), Row.from([1, -2]), { path: '[1]' }, 'the items of a subclass must be checked too')
  })

  test('can come from another realm, with a different Array constructor', () => {
    const elsewhere: object = Object.create(null)
    for (const name of Reflect.ownKeys(Array.prototype))
      Reflect.set(elsewhere, name, Reflect.get(Array.prototype, name))
    const items = Object.setPrototypeOf([1, 2], elsewhere) // like an array from another frame or from node:vm
    expectValid(list(u32), items, 'Array.isArray recognizes it, but instanceof does not')
  })

  test('reports its first invalid item', () => {
    const expectedFault = { path: '[2]', expected: expectation(u32), found: '-3' }
    expectFault(
      list(u32),
      [1, 2, -3, -4],
      expectedFault,
      'a list must report its first invalid item, with that index in the path',
    )
    const rule = 'the second of two items is NaN, which indexOf never finds'
    expectFault(list(u32), [1, Number.NaN], { path: '[1]', found: 'NaN' }, rule)
    expectFault(
      list(list(bool)),
      [[], [0], [0]],
      { path: '[1][0]' },
      'the second item must be reported at its own index',
    )
  })

  const items: readonly (readonly [Schema['kind'], () => Schema, unknown])[] = [
    ['u32', () => u32, 1],
    ['u53', () => u53, 1],
    ['u64', () => u64, 1n],
    ['i64', () => i64, 1n],
    ['f64', () => f64, 1],
    ['bool', () => bool, true],
    ['string', () => string, 'a'],
    ['bytes', () => bytes, new Uint8Array(1)],
    ['literal', () => literal('get', 'put'), 'get'],
    ['list', () => list(u32), []],
    ['map', () => map(string, u32), new Map()],
    ['struct', () => struct({ a: optional(u32) }), {}],
    ['union', () => union('kind', { get: struct({}) }), { kind: 'get' }],
  ]
  test.each(items)('reports a hole as a fault: a list of %s', (_kind, make, valid) => {
    const sparse = [valid, valid, valid]
    delete sparse[1]
    const expected = expectation(make())
    const rule = `a hole is not ${expected}. Loop over the indexes, because forEach, some and every skip holes`
    expectFault(list(make()), sparse, { path: '[1]', expected, found: 'undefined' }, rule)
  })
})

describe('a map', () => {
  test('is a Map whose keys and values match their schemas', () => {
    expectValid(map(string, u32), new Map(), 'no entries')
    const entries = new Map([
      ['__proto__', 1],
      ['constructor', 2],
      ['', 3],
    ])
    expectValid(map(string, u32), entries, 'keys named like inherited properties are valid')
    expectValid(map(i64, string), new Map([[-1n, 'below zero']]), 'keys that are not strings')
  })

  test('can be an instance of a subclass', () => {
    class Registry extends Map<string, number> {}
    expectValid(map(string, u32), new Registry([['a', 1]]), 'a subclass of Map is a Map, so use instanceof')
    expectFault(
      map(string, u32),
      new Registry([['a', -1]]),
      { path: '["a"]' },
      'the entries of a subclass must be checked too',
    )
  })

  const atValues: readonly (readonly [string, Schema, ReadonlyMap<unknown, unknown>])[] = [
    ['["a"]', map(string, u32), new Map([['a', -1]])],
    ['["a\\"]b"]', map(string, u32), new Map([['a"]b', -1]])],
    ['[7]', map(u32, u32), new Map([[7, -1]])],
    ['[-7]', map(i64, u32), new Map([[-7n, -1]])],
    ['[true]', map(bool, u32), new Map([[true, -1]])],
  ]
  test.each(atValues)('reports an invalid value at its key: %s', (path, schema, value) => {
    const rule = `the value is invalid, and keyStep formats its key as ${path}`
    expectFault(schema, value, { path, expected: expectation(u32), found: '-1' }, rule)
  })

  const atKeys: readonly (readonly [MapKey['kind'], MapKey, readonly unknown[]])[] = [
    ['bool', bool, ['x', 0, null]],
    ['u32', u32, [-1, 2 ** 32, '1', 1n]],
    ['u53', u53, [-1, 2 ** 53, '1', 1n]],
    ['u64', u64, [-1n, 2n ** 64n, 1]],
    ['i64', i64, [2n ** 63n, 1]],
    ['string', string, [1, '\ud83d', undefined]],
  ]
  test.each(atKeys)('reports an invalid key at that key: %s', (_kind, key, wrong) => {
    for (const found of wrong) {
      const expectedFault = { path: keyStep(found), expected: expectation(key), found: describeValue(found) }
      const rule = `the key ${expectedFault.found} is not ${expectedFault.expected}`
      expectFault(map(key, u32), new Map([[found, 1]]), expectedFault, rule)
    }
  })

  test('reports a short path, however long the key is', () => {
    const key = 'x'.repeat(1_000_000)
    const rule = 'paths are logged, so keyStep truncates long keys'
    for (const [schema, value] of [
      [map(string, u32), new Map([[key, -1]])],
      [map(u32, u32), new Map([[key, 1]])],
    ] as const) {
      const isCut = faultOf(schema, value)?.path === keyStep(key) // compared here to avoid printing a megabyte
      if (!isCut) expect.fail(`${rule}. The path must be the result of keyStep`)
    }
  })
})

describe('a struct', () => {
  test('needs every field that is not optional', () => {
    const point = struct({ x: f64, y: f64, tags: list(string) })
    expectValid(point, { x: 0, y: 0, tags: [] }, '0 and an empty list count as present')
    for (const [value, path, part] of [
      [{}, 'x', f64],
      [{ x: 1, tags: [] }, 'y', f64],
      [{ x: 1, y: undefined, tags: [] }, 'y', f64],
      [{ x: 1, y: 1 }, 'tags', list(string)],
    ] as const) {
      expectFault(
        point,
        value,
        { path, expected: expectation(part), found: 'undefined' },
        `the missing field ${path} is required, so it must be a fault`,
      )
    }
    const expectedFault = { path: 'y', found: 'null' }
    expectFault(point, { x: 1, y: null, tags: [] }, expectedFault, 'null is an invalid value, not an absent one')
  })

  test('allows an optional field to be absent or undefined', () => {
    const entry = struct({ key: string, ttlMs: optional(u32) })
    expectValid(entry, { key: 'a' }, 'ttlMs is absent')
    expectValid(entry, { key: 'a', ttlMs: undefined }, 'ttlMs is undefined, which counts as absent')
    expectValid(entry, { key: 'a', ttlMs: 0 }, 'ttlMs is 0, which is not absent')
    expectFault(
      entry,
      { key: 'a', ttlMs: null },
      { path: 'ttlMs' },
      'only undefined counts as absent, so null must be checked like any other value',
    )
    const expectedFault = { path: 'ttlMs', expected: expectation(u32), found: '-1' }
    expectFault(entry, { key: 'a', ttlMs: -1 }, expectedFault, 'an optional field must be checked if it is present')
    const more = struct({ ttlMs: optional(u32), ownerId: optional(u32), key: string })
    expectFault(more, { key: 7 }, { path: 'key', found: '7' }, 'fields after an absent field must be checked too')
    expectFault(more, {}, { path: 'key', found: 'undefined' }, 'key is still required')
  })

  test('ignores properties that the schema does not name', () => {
    const value = {
      key: 'a',
      note: Symbol('anything'),
      get costly() {
        return expect.fail('the schema has no field `costly`, so that property must not be read')
      },
    }
    expectValid(struct({ key: string }), value, 'extra properties are allowed')
  })

  test('can be an object with any prototype, or with none', () => {
    class Point {
      readonly #x = 1
      get x() {
        return this.#x
      }
    }
    expectValid(struct({ x: u32 }), new Point(), 'the field is a getter of the class')
    expectValid(struct({ x: u32 }), Object.assign(Object.create(null), { x: 1 }), 'an object without a prototype')
    expectValid(struct({}), {}, 'no fields')
  })

  test('can be an array or a Map, if its fields are valid', () => {
    expectValid(struct({ length: u32 }), [7, 8], 'an array has a length')
    expectValid(struct({ size: u32 }), new Map([[1, 2]]), 'a Map has a size')
    expectValid(struct({ byteLength: u32 }), new DataView(new ArrayBuffer(4)), 'a view has a byteLength')
    expectValid(struct({}), Promise.resolve(), 'a promise is an object, and no field is required')
    expectValid(struct({ at: optional(u32) }), new Date(0), 'a Date is an object, and the field at is optional')
    expectFault(struct({ size: u32 }), [7, 8], { path: 'size', found: 'undefined' }, 'an array has no size')
  })
})

describe('a union', () => {
  const command = () => union('kind', { get: struct({ key: string }), put: struct({ key: string, value: bytes }) })

  test('is validated against the case that its discriminator names', () => {
    expectValid(command(), { kind: 'get', key: 'a' }, 'the fields of get')
    expectValid(command(), { kind: 'put', key: 'a', value: new Uint8Array(1) }, 'the fields of put')
    expectValid(
      command(),
      { kind: 'get', key: 'a', value: 'not a field of get' },
      'fields of other cases must be ignored',
    )
    const expectedFault = { path: 'value', expected: expectation(bytes), found: 'undefined' }
    expectFault(command(), { kind: 'put', key: 'a' }, expectedFault, 'put requires a value')
  })

  test('can be any object, with an own, inherited or computed discriminator', () => {
    class Get {
      get kind() {
        return 'get'
      }
      get key() {
        return 'a'
      }
    }
    expectValid(command(), new Get(), 'kind is a getter of the class, not an own property')
    expectValid(command(), Object.assign(Object.create({ kind: 'get' }), { key: 'a' }), 'kind is inherited')
    expectValid(command(), Object.assign([1], { kind: 'get', key: 'a' }), 'an array is an object too')
    expectValid(command(), Object.assign(new Map(), { kind: 'get', key: 'a' }), 'a Map is an object too')
  })

  const noCases = [undefined, null, '', 'Get', 'delete', 0, 1, 'toString', '__proto__', ['get'], new String('get')]
  const named = noCases.map((kind) => [describeValue(kind), kind] as const)
  test.each(named)('reports a discriminator that names no case: %s', (found, kind) => {
    const expectedFault = { path: 'kind', expected: 'one of "get", "put"', found }
    expectFault(
      command(),
      { kind, key: 'a' },
      expectedFault,
      `${found} is not a case name, and values are never converted`,
    )
  })

  test('reports a missing discriminator', () => {
    expectFault(command(), { key: 'a' }, { path: 'kind', found: 'undefined' }, 'kind is missing')
  })

  test.each([1, 2, 13])('lists its case names in that fault with oneOf: %d cases', (count) => {
    const names = Array.from({ length: count }, (_, index) => `case${index}`)
    const each = struct({})
    const many = union('kind', Object.fromEntries(names.map((name) => [name, each])))
    const expectedFault = { path: 'kind', expected: oneOf(names), found: '"none"' }
    expectFault(many, { kind: 'none' }, expectedFault, `use oneOf to list the ${count} cases`)
  })
})

describe('a path', () => {
  const half = '\ud83d'
  const command = () => union('kind', { put: struct({ key: string, tags: optional(map(string, list(u32))) }) })
  const rows: readonly (readonly [string, () => Schema, unknown])[] = [
    ['a.b.c', () => struct({ a: struct({ b: struct({ c: string }) }) }), { a: { b: { c: half } } }],
    ['a.b', () => struct({ a: struct({ b: struct({ c: string }) }) }), { a: { b: 7 } }],
    ['[1][2]', () => list(list(bool)), [[], [true, true, 0]]],
    ['[1]', () => list(list(bool)), [[], 'not a list']],
    [
      'entries[3].key',
      () => struct({ entries: list(struct({ key: string })) }),
      {
        entries: [{ key: 'a' }, { key: 'b' }, { key: 'c' }, { key: half }],
      },
    ],
    ['[0].key', () => list(struct({ key: string })), [{ key: half }]],
    ['["ada"].age', () => map(string, struct({ age: u32 })), new Map([['ada', { age: -1 }]])],
    ['users["ada"]', () => struct({ users: map(string, u32) }), { users: new Map([['ada', -1]]) }],
    ['[1]["a"][0]', () => map(u32, map(string, list(bool))), new Map([[1, new Map([['a', [1]]])]])],
    ['commands[0].kind', () => struct({ commands: list(command()) }), { commands: [{ kind: 'pot' }] }],
    [
      'commands[0].tags["x"][1]',
      () => struct({ commands: list(command()) }),
      {
        commands: [{ kind: 'put', key: '', tags: new Map([['x', [1, -1]]]) }],
      },
    ],
    ['command.key', () => struct({ command: command() }), { command: { kind: 'put', key: half } }],
    ['command', () => struct({ command: command() }), {}],
  ]
  test.each(rows)('leads to the invalid part: %s', (path, make, value) => {
    const rule = 'each level prepends its own step, such as .name for a field, and the path has no leading dot'
    expectFault(make(), value, { path }, rule)
  })
})
