import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { compact } from '#serialization/compact'
import { checkProperty } from '../harness/property.ts'
import { schemaWithValue } from './fixtures/any-schema.ts'
import { damaged, damages } from './fixtures/damage.ts'
import { decodeResultOf, expectRead } from './fixtures/decode-result.ts'
import { inHex } from './fixtures/hex.ts'
import { writtenIn } from './fixtures/written.ts'

const cases = schemaWithValue({ compact: true })

describe('for any schema, in the compact format', () => {
  test('a value survives a round trip', () =>
    checkProperty(cases, 60, async ({ schema, value }, story) => {
      const message = writtenIn(compact, { schema, value }, story)
      expectRead(compact(schema).decode(message), value, 'the decoded value must equal the original')
    }))

  test('accepted bytes are exactly the encoding of their value', () =>
    checkProperty(fc.tuple(cases, damages), 80, async ([{ schema, value }, damage], story) => {
      const input = damaged(writtenIn(compact, { schema, value }, story), damage)
      story.record(`after damage, the bytes are ${inHex(input) || 'empty'}`)
      const codec: Codec<unknown> = compact(schema)
      const result = decodeResultOf(codec, input)
      const decoded = codec.decode(input)
      if (!decoded.ok) return
      story.record(`the result is: ${result}`)
      expect(inHex(codec.encode(decoded.value)), 'a second encoding of the same value must be rejected').toBe(
        inHex(input),
      )
    }))
})
