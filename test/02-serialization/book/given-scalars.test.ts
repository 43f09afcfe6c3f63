import { describe, expect, test } from 'vitest'
import { compact } from '#serialization/compact'
import { bool, bytes, f64, i64, literal, type Schema, string, u32, u53, u64 } from '#serialization/schema'
import { decodeResultOf } from '../fixtures/decode-result.ts'
import { examplesOf, type Row } from '../fixtures/example.ts'

const example = examplesOf(compact)

const leaves: readonly Row[] = [
  example('a bool', bool, true, '01'),
  example('a u32 of one byte', u32, 0, '00'),
  example('a u32 of two bytes', u32, 150, '96 01'),
  example('the largest u32', u32, 2 ** 32 - 1, 'ff ff ff ff 0f'),
  example('the largest u53', u53, 2 ** 53 - 1, 'ff ff ff ff ff ff ff 0f'),
  example('the largest u64', u64, 2n ** 64n - 1n, 'ff ff ff ff ff ff ff ff ff 01'),
  example('the i64 -1', i64, -1n, '01'),
  example('the f64 -0', f64, -0, '00 00 00 00 00 00 00 80'),
  example('the f64 NaN', f64, Number.NaN, '00 00 00 00 00 00 f8 7f'),
  example('a string, whose length counts bytes', string, 'é😀', '06 c3 a9 f0 9f 98 80'),
  example('a string that starts with U+FEFF', string, '\u{feff}a', '04 ef bb bf 61'),
  example('bytes', bytes, Uint8Array.of(1, 2, 255), '03 01 02 ff'),
  example('a literal, as its index', literal('get', 'put', 'delete'), 'delete', '02'),
]

describe('the scalar encoding that the compact format and Protobuf share', () => {
  test.each(leaves)('%s', (_name, { value, bytes: form, encoded, decoded }) => {
    expect(encoded(), 'the table at the top of compact.ts defines the encoding').toBe(form)
    expect(decoded(), 'the bytes must decode to the same value').toEqual({ ok: true, value })
  })
})

describe('an invalid scalar is rejected', () => {
  test.each<readonly [string, Schema, string, string]>([
    ['a bool of 2', bool, '02', 'rejected at 0'],
    ['a missing bool', bool, '', 'rejected at 0'],
    ['a u32 of 2^32', u32, '80 80 80 80 10', 'rejected at 0'],
    ['a u53 of 2^53', u53, '80 80 80 80 80 80 80 10', 'rejected at 0'],
    ['a u64 of 2^64', u64, '80 80 80 80 80 80 80 80 80 02', 'rejected at 0'],
    ['a padded i64', i64, '81 00', 'rejected at 0'],
    ['an f64 of seven bytes', f64, '00 00 00 00 00 00 f0', 'rejected at 0'],
    ['a non-canonical NaN', f64, '01 00 00 00 00 00 f8 7f', 'rejected at 0'],
    ['a literal index that is out of range', literal('get', 'put'), '02', 'rejected at 0'],
    ['a string longer than the remaining input', string, '05 61 62', 'rejected at 0'],
    ['bytes longer than the remaining input', bytes, '03 61 62', 'rejected at 0'],
    ['a trailing byte', bool, '01 00', 'rejected at 1'],
  ])('%s', (_what, schema, input, result) => {
    expect(decodeResultOf(compact(schema), input), `the input is ${input || 'empty'}`).toBe(result)
  })
})
