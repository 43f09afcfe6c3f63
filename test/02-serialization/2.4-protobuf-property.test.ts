import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { protobuf } from '#serialization/protobuf'
import { faultOf } from '#serialization/validate'
import { checkProperty } from '../harness/property.ts'
import { schemaWithValue } from './fixtures/any-schema.ts'
import { damaged, damages } from './fixtures/damage.ts'
import { decodeResultOf, expectRead } from './fixtures/decode-result.ts'
import { inHex } from './fixtures/hex.ts'
import { writtenIn } from './fixtures/written.ts'

const cases = schemaWithValue({ protobuf: true })

describe('for any schema, in the Protobuf format', () => {
  test('a value survives a round trip', () =>
    checkProperty(cases, 60, async ({ schema, value }, story) => {
      const message = writtenIn(protobuf, { schema, value }, story)
      expectRead(protobuf(schema).decode(message), value, 'the decoded value must equal the original')
    }))

  test('accepted bytes decode to a valid value that survives a round trip', () =>
    checkProperty(fc.tuple(cases, damages), 80, async ([{ schema, value }, damage], story) => {
      const input = damaged(writtenIn(protobuf, { schema, value }, story), damage)
      story.record(`after damage, the bytes are ${inHex(input) || 'empty'}`)
      const codec: Codec<unknown> = protobuf(schema)
      const result = decodeResultOf(codec, input)
      const decoded = codec.decode(input)
      if (!decoded.ok) return
      story.record(`the result is: ${result}`)
      expect(faultOf(schema, decoded.value), 'a decoded value must match the schema').toBeUndefined()
      const again = codec.encode(decoded.value)
      story.record(`re-encoded, the bytes are ${inHex(again) || 'empty'}`)
      const rule = 'a round trip must lose nothing, including unknown fields'
      expectRead(codec.decode(again), decoded.value, rule)
    }))
})
