import { describe, expect, test } from 'vitest'
import type { Decoded } from '#serialization/codec/decoded'
import { compact } from '#serialization/compact'
import { compileDecoder } from '#serialization/compile/compile'
import { Reader } from '#serialization/reader'
import { bool, bytes, f64, list, literal, map, optional, string, struct, u32, u64, union } from '#serialization/schema'
import { show } from '../harness/input.ts'
import { expectDecodedWithoutFallback, messageOf, readingCode } from './fixtures/compiled.ts'
import { everyKind, kindRows } from './fixtures/every-kind.ts'
import { flipped } from './fixtures/log-file.ts'

describe('the generated decoder', () => {
  test.each(kindRows)('%s: reads the same value as compact', (name, { schema, inside }) => {
    const code = readingCode(schema)
    for (const value of inside) {
      const message = messageOf(schema, value)
      const read = code.decode(message)
      expect(read.outcome, `the generated code must read ${name} as compact does`).toStrictEqual(
        compact(schema).decode(message),
      )
      expectDecodedWithoutFallback(read)
    }
  })

  test('omits an absent field instead of setting it to undefined', () => {
    const schema = struct({ a: optional(u32), b: bool })
    const { outcome } = readingCode(schema).decode(Uint8Array.of(0, 1))
    expect(outcome, 'a field whose presence byte is 0 must get no property, not even an undefined one').toStrictEqual({
      ok: true,
      value: { b: true },
    })
  })
})

const Pair = struct({ key: string, ttlMs: optional(u32) })

describe('invalid input', () => {
  test.each([
    ['a bool of 2', bool, [2]],
    ['a u32 of 2^32', u32, [0x80, 0x80, 0x80, 0x80, 0x10]],
    ['a padded u32', u32, [0x80, 0x00]],
    ['a u64 of more than 64 bits', u64, [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x02]],
    ['another NaN', f64, [1, 0, 0, 0, 0, 0, 0xf8, 0x7f]],
    ['a non-canonical NaN in a list', list(f64), [1, 1, 0, 0, 0, 0, 0, 0xf8, 0x7f]],
    ['invalid UTF-8', string, [2, 0x61, 0xff]],
    ['a string longer than the remaining input', string, [4, 0x61]],
    ['bytes longer than the remaining input', bytes, [0xff, 0xff, 0x7f, 1]],
    ['a literal index that is out of range', literal('get', 'put'), [2]],
    ['a literal index that is out of range, in a list', list(literal('get', 'put')), [1, 2]],
    ['a literal index that is out of range, in a struct', struct({ a: literal('get', 'put'), b: bool }), [2, 1]],
    ['a bool of 2, in a list', list(bool), [2, 1, 2]],
    ['a u32 of 2^32, in a map', map(bool, u32), [1, 0, 0x80, 0x80, 0x80, 0x80, 0x10]],
    ['a literal index far out of range', literal('get', 'put'), [0xff, 0xff, 0xff, 0x7f]],
    ['an unknown union case', union('kind', { get: Pair, put: Pair }), [2, 1, 0x61, 0]],
    ['a presence byte of 2', Pair, [1, 0x61, 2, 5]],
    ['a presence byte of 255, without a value', Pair, [1, 0x61, 255]],
    ['a list with more items than bytes', list(bool), [3, 1, 1]],
    ['a list of four billion numbers', list(f64), [0xff, 0xff, 0xff, 0xff, 0x0f, 0, 0, 0]],
    ['a list longer than the maximum array length', list(bool), [0x80, 0x80, 0x80, 0x80, 0x10, 1]],
    ['a map with more entries than fit', map(u32, u32), [2, 1, 1, 2]],
    ['a map whose keys are out of order', map(u32, bool), [2, 2, 0, 1, 0]],
    ['a map with a duplicate key', map(string, bool), [2, 1, 0x61, 0, 1, 0x61, 1]],
    ['a map with a duplicate first key', map(bool, u32), [2, 0, 5, 0, 6]],
    ['a trailing byte', Pair, [1, 0x61, 0, 0]],
    ['empty input', Pair, []],
  ])('%s: is rejected with the same error as in compact', (name, schema, given) => {
    const code = readingCode(schema)
    const message = Uint8Array.from(given)
    expect(compact(schema).decode(message).ok, 'compact must reject these bytes').toBe(false)
    const rule = `the generated code must check for ${name} and return undefined, unless its reader throws Malformed`
    expect(code.decode(message).outcome, rule).toStrictEqual(compact(schema).decode(message))
  })

  test('truncated after any byte is rejected as in compact', () => {
    for (const { name, schema, inside } of everyKind) {
      const code = readingCode(schema)
      const interpreter = compact(schema)
      for (const whole of inside.map((value) => messageOf(schema, value))) {
        for (let length = 0; length < whole.length; length++) {
          const cut = whole.subarray(0, length)
          const rule = `${name}, truncated to ${length} of ${whole.length} bytes`
          expect(code.decode(cut).outcome, rule).toStrictEqual(interpreter.decode(cut))
        }
      }
    }
  })

  test('with any bit flipped gives the same result as in compact', () => {
    for (const { name, schema, inside } of everyKind) {
      const code = readingCode(schema)
      const interpreter = compact(schema)
      for (const message of inside.map((value) => messageOf(schema, value).slice(0, 16))) {
        for (let bit = 0; bit < 8 * message.length; bit++) {
          const damaged = flipped(message, bit)
          const read = code.decode(damaged)
          const expected = interpreter.decode(damaged)
          expect(
            read.outcome,
            `the generated code must accept and reject the same bytes as compact (${name}, with bit ${bit} flipped)`,
          ).toStrictEqual(expected)
          if (expected.ok) expectDecodedWithoutFallback(read)
        }
      }
    }
  })
})

describe('a list whose count is one more than fits', () => {
  test('is rejected before any item is read', () => {
    for (const { schema, before, lengthMin } of [
      { schema: list(f64), before: [], lengthMin: 8 },
      { schema: list(struct({ a: f64, b: f64 })), before: [], lengthMin: 16 },
      { schema: struct({ name: bytes, items: list(f64) }), before: [100, ...new Uint8Array(100)], lengthMin: 8 },
    ]) {
      const message = Uint8Array.of(...before, 101, ...new Uint8Array(100 * lengthMin))
      const code = readingCode(schema)
      const { outcome, count } = countingNumbers(() => code.decode(message).outcome)
      const overflow = `101 items take ${101 * lengthMin} bytes, but only ${100 * lengthMin} remain`
      expect(outcome.ok, overflow).toBe(false)
      const rule = 'compare the count times the minimum item size with reader.remaining before the loop'
      expect(`${count} numbers were read`, `${overflow}: ${rule}`).toBe('0 numbers were read')
    }
  })
})

/** Runs `decode`, and returns its result and how often it called `Reader.f64`. */
function countingNumbers(decode: () => Decoded<unknown>): { outcome: Decoded<unknown>; count: number } {
  const { f64: readNumber } = Reader.prototype
  let count = 0
  Reader.prototype.f64 = function (this: Reader) {
    count += 1
    return readNumber.call(this)
  }
  try {
    const outcome = decode()
    return { outcome, count }
  } finally {
    Reader.prototype.f64 = readNumber
  }
}

describe('byte arrays in a decoded value', () => {
  const Blob = struct({ name: string, body: bytes, more: list(bytes) })
  const value = { name: 'a', body: Uint8Array.of(1, 2, 3), more: [Uint8Array.of(4)] }

  test('are not affected by later writes to the input', () => {
    const input = messageOf(Blob, value).slice()
    const decoded = compileDecoder(Blob)(input)
    input.fill(0xee)
    expect(decoded, 'decoded bytes must be copies, because the input buffer may be reused').toEqual({ ok: true, value })
  })

  test('are views of the input if the views option is set', () => {
    const input = messageOf(Blob, value).slice()
    const decoded = compileDecoder(Blob, { views: true })(input)
    expect(decoded, 'the value must be the same while the input is unchanged').toEqual({ ok: true, value })
    if (!decoded.ok) return
    for (const part of [decoded.value.body, ...decoded.value.more]) {
      const kind = part.buffer === input.buffer ? 'a view' : 'a copy'
      expect(kind, `with views: true, ${show(part)} must share the input’s buffer`).toBe('a view')
    }
  })

  test('have the right offset when the input is itself a view', () => {
    const message = messageOf(Blob, value)
    const packet = new Uint8Array(message.length + 20).fill(0xee)
    packet.set(message, 7)
    const input = packet.subarray(7, 7 + message.length)
    for (const views of [true, false]) {
      const decoded = compileDecoder(Blob, { views })(input)
      expect(decoded, `views: ${views}, with other bytes around the message`).toEqual({ ok: true, value })
    }
  })
})
