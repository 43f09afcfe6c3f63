import { describe, expect, test } from 'vitest'
import { compileEncoder } from '#serialization/compile/compile'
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
import { abbreviated, expectEncodedWithoutFallback, expectedOf, writingCode } from './fixtures/compiled.ts'
import { kindRows } from './fixtures/every-kind.ts'
import { inHex } from './fixtures/hex.ts'

describe('the generated encoder', () => {
  test.each(kindRows)('%s: writes the same bytes as compact', (name, { schema, inside }) => {
    const code = writingCode(schema)
    for (const value of inside) {
      const expected = expectedOf(schema, value)
      const shown = abbreviated(value)
      const encoded = code.encode(value)
      expect(encoded.outcome, `the generated code must write ${name} with the same bytes as compact`).toEqual(expected)
      expectEncodedWithoutFallback(encoded)
      const rule = `encoding modified ${shown}, which is no longer ${name} with these bytes`
      expect(expectedOf(schema, value), rule).toEqual(expected)
    }
  })

  test.each(kindRows)('%s: rejects the same values as compact, with the same error', (name, { schema, outside }) => {
    const code = writingCode(schema)
    for (const value of outside) {
      const expected = expectedOf(schema, value)
      const rule = `${abbreviated(value)} is not ${name}. The generated code must return false, so that compact reports the error`
      const { outcome } = code.encode(value)
      expect(outcome, rule).toEqual(expected)
    }
  })
})

describe('a message', () => {
  const Pair = struct({ key: string, count: u32 })

  test('contains nothing from a previously rejected value', () => {
    const encode = compileEncoder(Pair)
    const first = encode({ key: 'a', count: 1 })
    expect(() => encode({ key: 'half', count: -1 }), 'a negative count does not match the schema').toThrow('count')
    const rule = 'the rejected value’s key was written before its count was checked, so the message must be abandoned'
    expect(inHex(encode({ key: 'a', count: 1 })), rule).toBe(inHex(first))
  })

  test('contains nothing from a previous value whose getter threw', () => {
    const encode = compileEncoder(Pair)
    const first = encode({ key: 'a', count: 1 })
    const broken = {
      key: 'half',
      get count(): number {
        throw new Error('no connection')
      },
    }
    expect(() => encode(broken), 'the getter’s error must reach the caller').toThrow('no connection')
    expect(inHex(encode({ key: 'a', count: 1 })), 'bytes written before the error must be abandoned').toBe(inHex(first))
  })

  test('is not corrupted when a getter encodes another value with the same codec', () => {
    const encode = compileEncoder(Pair)
    const alone = [1, 2].map((count) => inHex(compileEncoder(Pair)({ key: 'a', count })))
    let inner: Uint8Array = new Uint8Array(0)
    const value = {
      key: 'a',
      get count(): number {
        inner = encode({ key: 'a', count: 2 })
        return 1
      },
    }
    const outer = encode(value)
    const rule = 'a writer that holds an unfinished message must not be reused for a nested call'
    expect([inHex(outer), inHex(inner)], rule).toEqual(alone)
    expect(inHex(encode({ key: 'a', count: 2 })), 'the next message must be correct too').toBe(alone[1])
  })

  test('does not change when later messages are encoded', () => {
    const encode = compileEncoder(list(f64))
    const messages = [1, 2, 3].map((value) => encode([value]))
    const again = [1, 2, 3].map((value) => inHex(compileEncoder(list(f64))([value])))
    expect(messages.map(inHex), 'each message must keep its own bytes').toEqual(again)
  })
})

/** Returns a copy of the value that records the path of every property and item that is read. */
function recordingReads(value: unknown, reads: string[], path = ''): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || value instanceof Map) return value
  const copy: object = Array.isArray(value) ? [] : {}
  for (const [name, part] of Object.entries(value))
    Reflect.set(copy, name, recordingReads(part, reads, `${path}${name}.`))
  return new Proxy(copy, {
    get(target, name) {
      const isPart = !Array.isArray(target) || /^\d+$/.test(String(name)) // ignore an array's length and methods
      if (isPart) reads.push(`${path}${String(name)}`)
      return Reflect.get(target, name)
    },
  })
}

describe('a value whose getters may return different results', () => {
  const Get = struct({ key: string, count: optional(u32) })
  const schema = struct({
    id: u32,
    ttlMs: optional(u32),
    inner: struct({ sync: optional(bool) }),
    size: u53,
    version: u64,
    offset: i64,
    ratio: f64,
    body: bytes,
    how: literal('get', 'put'),
    names: list(string),
    ages: map(string, u32),
    pick: union('kind', { stop: struct({}), put: struct({ key: string }), get: Get }),
  })
  const scalars = { id: 1, ttlMs: 5, size: 7, version: 1n, offset: -1n, ratio: 0.5, body: Uint8Array.of(1), how: 'put' }
  const lists = { names: [], ages: new Map([['a', 1]]) }
  const value = { ...scalars, ...lists, inner: { sync: true }, pick: { kind: 'get', key: 'a', count: 3 } }
  const each = [...Object.keys(value), 'inner.sync', 'pick.kind', 'pick.key', 'pick.count']

  test('has each field and discriminator read once', () => {
    const reads: string[] = []
    const code = writingCode(schema)
    code.encode(recordingReads(value, reads))
    const rule = 'read a property into a variable, and then check and write that variable'
    expect(reads.toSorted(), rule).toEqual(each.toSorted())
  })

  test('has each list item read once', () => {
    const reads: string[] = []
    const code = writingCode(list(struct({ key: string })))
    code.encode(recordingReads([{ key: 'a' }, { key: 'b' }], reads))
    const rule = 'read each item into a variable, like a field'
    expect(reads, rule).toEqual(['0', '0.key', '1', '1.key'])
  })

  test('is written as it was when it was checked', () => {
    let calls = 0
    const unstable = {
      get count() {
        calls += 1
        return calls === 1 ? 5 : undefined
      },
    }
    const code = writingCode(struct({ count: optional(u32) }))
    const rule = 'the getter returned 5 and then undefined, but the presence byte and the value must agree'
    expect(code.encode(unstable).outcome, rule).toBe('01 05')
  })
})

test('encoding stops at the first invalid field, and reads no later field', () => {
  const behind = {
    get b(): number {
      throw new Error('no connection')
    },
  }
  const schema = struct({ a: u32, b: u32 })
  const code = writingCode(schema)
  const value = Object.defineProperties({ a: -1 }, Object.getOwnPropertyDescriptors(behind))
  const rule = 'compact stops at a and never reads b, whose getter throws. Read each field only when you write it'
  expect(code.encode(value).outcome, rule).toEqual(expectedOf(schema, value))
})

describe('a map with a key of the wrong type', () => {
  test.each([
    ['a symbol', Symbol('key')],
    ['an object without a prototype', Object.create(null)],
    ['undefined', undefined],
    ['an array', ['a']],
  ])('%s: is rejected with the same error as in compact, even though the keys are sorted first', (_name, key) => {
    const schema = map(string, u32)
    const code = writingCode(schema)
    for (const entries of [
      [
        ['a', 1],
        [key, 2],
      ],
      [
        [key, 1],
        ['a', 2],
        ['b', 3],
      ],
    ] as const) {
      const value = new Map<unknown, unknown>(entries)
      expect(
        code.encode(value).outcome,
        'the error must name the key in its path, and nothing else may be thrown',
      ).toEqual(expectedOf(schema, value))
    }
  })
})
