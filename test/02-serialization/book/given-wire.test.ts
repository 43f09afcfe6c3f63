/** Tests Protobuf tags, and the groups that other programs write. */
import { describe, expect, test } from 'vitest'
import { GROUP, readTag, VARINT } from '#serialization/protobuf/wire'
import { Reader } from '#serialization/reader'
import { fromHex } from '../fixtures/hex.ts'
import { expectMalformed } from '../fixtures/input.ts'

const groups = (depth: number) => `${'0b '.repeat(depth)}${'0c '.repeat(depth)}`.trim()

describe('a group', () => {
  test.each([
    ['without fields', '4b 4c'],
    ['with a field of each wire type', '4b 08 96 01 11 01 02 03 04 05 06 07 08 1a 02 4c 4c 25 4c 4c 4c 4c 4c'],
    ['with a nested group of the same number', '4b 4b 4c 4c'],
    ['nested as deeply as the C++ library allows', `4b ${groups(99)} 4c`],
  ])('is skipped completely: %s', (_, digits) => {
    const reader = new Reader(fromHex(`${digits} 08 07`))
    expect(readTag(reader)).toEqual({ number: 9, wireType: GROUP })
    expect(readTag(reader), 'the next field must start after the group').toEqual({ number: 1, wireType: VARINT })
  })

  test.each([
    ['if it has no end', '08 01 4b 08 01', 2],
    ['if its end tag has another number', '08 01 4b 08 01 54', 5],
    ['if a nested group has no end', '08 01 4b 0b 4c', 4],
    ['with a truncated field', '08 01 4b 0a 05 4c', 4],
    ['with a padded varint', '08 01 4b 08 80 00 4c', 4],
    ['if it extends past its message', '08 01 4b 1a 01', 4],
    ['if it is nested more deeply than the C++ library allows', `08 01 ${groups(101)}`, 102],
    ['if it has an end tag but no start', '08 01 4c', 2],
  ])('is rejected %s', (_, digits, offset) => {
    const reader = new Reader(fromHex(digits), 2)
    expect(expectMalformed(() => readTag(reader), 'a decoder could not find the next field').offset).toBe(offset)
  })

  test('is rejected early and without a stack overflow if a million are nested', () => {
    const bytes = new Uint8Array(1_000_000).fill(0x0b)
    expect(expectMalformed(() => readTag(new Reader(bytes)), 'the nesting limit must apply').offset).toBe(100)
  })
})
