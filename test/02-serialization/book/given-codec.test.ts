/** Properties that the codecs of all formats share: reentrancy, transferred buffers and size limits. */
import { describe, expect, test } from 'vitest'
import { type Codec, MESSAGE_BYTES_MAX } from '#serialization/codec/codec'
import { compact } from '#serialization/compact'
import { compile } from '#serialization/compile/compile'
import { json } from '#serialization/json/json'
import { protobuf } from '#serialization/protobuf'
import { bool, bytes, type Infer, list, type Schema, string, struct, u32, union } from '#serialization/schema'
import { watched } from '../fixtures/watched-schema.ts'

const formats: readonly (readonly [name: string, format: <S extends Schema>(schema: S) => Codec<Infer<S>>])[] = [
  ['compact', compact],
  ['compile', compile],
  ['protobuf', protobuf],
  ['json', json],
]

describe.each(formats)('%s', (_, format) => {
  test('a getter may encode another value with the same codec', () => {
    const codec = format(struct({ name: string, body: bytes }))
    const inner = { name: 'inner', body: Uint8Array.of(1, 2, 3) }
    const outer = {
      name: 'outer',
      get body() {
        return codec.encode(inner)
      },
    }
    const plain = { name: 'outer', body: codec.encode(inner) }
    expect(codec.encode(outer), 'each of the two calls needs its own writer').toEqual(codec.encode(plain))
  })

  test('keeps working after a message’s buffer was transferred', () => {
    const codec = format(struct({ body: bytes }))
    const message = codec.encode({ body: Uint8Array.of(1) })
    structuredClone(message.buffer, { transfer: [message.buffer] })
    expect(codec.encode({ body: Uint8Array.of(2) }).length).toBeGreaterThan(0)
    const received = codec.decode(codec.encode({ body: Uint8Array.of(3) }))
    if (received.ok) structuredClone(received.value.body.buffer, { transfer: [received.value.body.buffer] })
    expect(codec.decode(codec.encode({ body: Uint8Array.of(4) })), 'decoding must never throw').toMatchObject({
      ok: true,
    })
  })

  test('rejects a message above the size limit before decoding it', () => {
    const tooLong = new Uint8Array(MESSAGE_BYTES_MAX + 1)
    expect(format(struct({ flags: list(bool) })).decode(tooLong)).toEqual({
      ok: false,
      error: { path: '', offset: 0, expected: `at most ${MESSAGE_BYTES_MAX} bytes`, found: String(tooLong.length) },
    })
    expect(() => format(struct({ body: bytes })).encode({ body: tooLong })).toThrow(
      /^a message must have at most 33554432 bytes, not \d+$/,
    )
  })
})

test('compact does not inspect the item schema of an empty list', () => {
  const wide = struct(Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`field${index}`, u32])))
  const { schema, looks } = watched(list(list(wide)))
  const codec = compact(schema)
  const before = looks()
  codec.decode(codec.encode(Array.from({ length: 100 }, () => [])))
  expect((looks() - before) / 100, 'schema lookups per empty list').toBeLessThan(30)
})

describe('a schema that is shared by two fields at each of forty levels', () => {
  let expression: Schema = union('is', { value: struct({ n: u32 }) })
  for (let level = 0; level < 40; level++) {
    expression = union('is', { value: struct({ n: u32 }), sum: struct({ left: expression, right: expression }) })
  }
  const three = { is: 'sum', left: { is: 'value', n: 1 }, right: { is: 'value', n: 2 } }

  test.each([
    ['json', json],
    ['compact', compact],
    ['protobuf', protobuf],
  ])('gets a %s codec that visits each part once', (_format, make) => {
    const codec: Codec<unknown> = make(expression)
    expect(codec.decode(codec.encode(three)), '2^40 visits would never finish').toEqual({ ok: true, value: three })
  })
})
