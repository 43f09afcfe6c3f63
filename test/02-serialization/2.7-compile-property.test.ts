import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { compact } from '#serialization/compact'
import { checkProperty } from '../harness/property.ts'
import { schemaWithValue } from './fixtures/any-schema.ts'
import {
  expectDecodedWithoutFallback,
  expectEncodedWithoutFallback,
  expectedOf,
  messageOf,
  readingCode,
  writingCode,
} from './fixtures/compiled.ts'
import { inHex } from './fixtures/hex.ts'
import { spoiled } from './fixtures/spoiled-part.ts'

const compactOnly = { compact: true }

test('for any schema and value, the generated code writes the same bytes as compact without consulting the schema', () =>
  checkProperty(schemaWithValue(compactOnly), 150, async ({ schema, value }, story) => {
    const code = writingCode(schema)
    story.record(code.shown)
    story.record(`encode ${fc.stringify(value)}`)
    const encoded = code.encode(value)
    expect(encoded.outcome, 'the bytes must equal those of compact').toEqual(expectedOf(schema, value))
    expectEncodedWithoutFallback(encoded)
  }))

test('for any schema and value, the generated code reads the same value as compact without consulting the schema', () =>
  checkProperty(schemaWithValue(compactOnly), 150, async ({ schema, value }, story) => {
    const code = readingCode(schema)
    const message = messageOf(schema, value)
    story.record(code.shown)
    story.record(`decode ${inHex(message)}, the encoding of ${fc.stringify(value)}`)
    const read = code.decode(message)
    expect(read.outcome, 'the value must equal what compact decodes').toStrictEqual(compact(schema).decode(message))
    expectDecodedWithoutFallback(read)
  }))

describe('the generated code gives the same result as compact', () => {
  const somePlace = fc.nat(1_000)

  test('for any invalid value', () => {
    const cases = fc.tuple(schemaWithValue(compactOnly), somePlace, somePlace)
    return checkProperty(cases, 150, async ([{ schema, value }, place, oddity], story) => {
      const code = writingCode(schema)
      const wrong = spoiled(value, place, oddity)
      story.record(code.shown)
      story.record(`encode ${fc.stringify(wrong)}`)
      expect(
        code.encode(wrong).outcome,
        'the generated code must give the same bytes or the same error as compact',
      ).toEqual(expectedOf(schema, wrong))
    })
  })

  test('for any damaged message', () => {
    const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0xff))
    const cases = fc.tuple(schemaWithValue(compactOnly), somePlace, byte, fc.boolean())
    return checkProperty(cases, 150, async ([{ schema, value }, place, byte, isInserted], story) => {
      const code = readingCode(schema)
      const message = messageOf(schema, value)
      const at = place % (message.length + 1)
      const wrong = Uint8Array.of(...message.subarray(0, at), byte, ...message.subarray(isInserted ? at : at + 1))
      story.record(code.shown)
      story.record(`decode ${inHex(wrong)}, which is ${inHex(message)} damaged at offset ${at}`)
      const expected = compact(schema).decode(wrong)
      const read = code.decode(wrong)
      expect(read.outcome, 'the generated code must give the same value or the same error as compact').toStrictEqual(
        expected,
      )
      if (expected.ok) expectDecodedWithoutFallback(read)
    })
  })
})
