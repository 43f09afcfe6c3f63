import { describe, expect, test } from 'vitest'
import { varintLength, writeVarint } from '#serialization/varint'
import { checkProperty } from '../harness/property.ts'
import { hex } from './fixtures/hex.ts'
import { unsignedIntegers } from './fixtures/input.ts'
import { safeForms } from './fixtures/varint-forms.ts'

/** Returns the bytes that `writeVarint` writes for `value`, up to the offset that it returns, in hex. */
function written(value: number): string {
  const bytes = new Uint8Array(16)
  return hex(bytes.subarray(0, writeVarint(bytes, 0, value)))
}

describe('writeVarint writes seven bits per byte, lowest group first', () => {
  test.each(safeForms)('%s as %s', (name, bytes, value) => {
    const shifts = value >= 2n ** 31n ? '. >> and & work on signed 32-bit integers, so divide by 128 instead' : ''
    expect(
      written(Number(value)),
      `${name}: write the lowest group first, and set the continuation bit in every byte but the last${shifts}`,
    ).toBe(bytes)
    const length = bytes.split(' ').length
    const inexact = value >= 2n ** 31n ? '. Shifts are inexact above 2^31, and so is Math.log2 near 2^49' : ''
    const rule = `varintLength of ${name} must be its number of seven-bit groups, and at least 1${inexact}`
    expect(varintLength(Number(value)), rule).toBe(length)
  })

  test('any number takes one byte per seven bits, and at least one byte', () =>
    checkProperty(unsignedIntegers(53), 500, async (value, story) => {
      const number = Number(value)
      const length = Math.max(1, Math.ceil(value.toString(2).length / 7))
      const [form, counted] = [written(number), varintLength(number)]
      story.record(`writeVarint writes ${number} as ${form}`)
      story.record(`varintLength(${number}) returns ${counted}`)
      expect(form.split(' ').length, 'a varint must take one byte per seven bits, and at least one byte').toBe(length)
      expect(counted, 'varintLength must equal the number of bytes that writeVarint writes').toBe(length)
    }))
})

describe('writeVarint at an offset', () => {
  test('does not modify the surrounding bytes', () => {
    for (const value of [1, 300, 2 ** 31, 2 ** 35, 2 ** 53 - 1]) {
      const bytes = new Uint8Array(24).fill(0xaa)
      const length = varintLength(value)
      expect(writeVarint(bytes, 5, value), `${value}, written at offset 5: return the offset after the varint`).toBe(
        5 + length,
      )
      expect(
        hex(bytes.subarray(0, 5)),
        `writing ${value} must change only the varint’s own bytes, from offset \`at\` on`,
      ).toBe('aa aa aa aa aa')
      const behind = hex(bytes.subarray(5 + length, 10 + length))
      expect(behind, `writing ${value} must change only the varint’s own bytes, from offset \`at\` on`).toBe(
        'aa aa aa aa aa',
      )
    }
  })

  test('can write several varints in sequence', () => {
    const bytes = new Uint8Array(16)
    let at = 0
    for (const value of [300, 0, 2 ** 35, 1]) at = writeVarint(bytes, at, value)
    expect(
      hex(bytes.subarray(0, at)),
      '300, 0, 2^35 and 1 were written, and each must start at the offset that the previous call returned',
    ).toBe('ac 02 00 80 80 80 80 80 01 01')
  })
})

describe('a value that is not a non-negative safe integer', () => {
  test.each([-1, 0.5, 2 ** 53, Infinity, Number.NaN])('%d is rejected with an error that names it', (value) => {
    const bytes = new Uint8Array(16).fill(0xaa)
    const write = () => writeVarint(bytes, 3, value)
    expect(
      write,
      `writeVarint must throw a RangeError for anything but a non-negative safe integer, such as ${value}`,
    ).toThrow(RangeError)
    expect(write, 'the error must include the rejected number').toThrow(String(value))
    expect(hex(bytes), 'nothing may be written: validate the number first').toBe(hex(new Uint8Array(16).fill(0xaa)))
  })
})
