/** An alternative Protobuf encoder: it encodes each nested message separately, and then embeds it as bytes. */

import { assertMatchesSchema, decoded, type SpanningCodec } from '#serialization/codec/codec'
import { DecodePath } from '#serialization/codec/decode-path'
import { isLeaf, writeLeaf } from '#serialization/codec/scalars'
import { isDefault } from '#serialization/defaults'
import { asMessage, type Message } from '#serialization/protobuf/representable'
import { LENGTH_PREFIXED, readTag, wireTypeOf, writeTag } from '#serialization/protobuf/wire'
import { readMessage } from '#serialization/protobuf-read'
import { Reader } from '#serialization/reader'
import type { Infer, Schema } from '#serialization/schema'
import { asList, asMap, asObject } from '#serialization/schema/narrowing'
import { skipValue, UNKNOWN_BESIDE_CASE, UNKNOWN_FIELDS, UNKNOWN_FIELDS_CASE } from '#serialization/unknown-fields'
import { Writer } from '#serialization/writer'

export function protobuf<S extends Schema>(schema: S): SpanningCodec<Infer<S>> {
  const message = asMessage(schema)
  return {
    encode(value) {
      assertMatchesSchema(schema, value)
      return messageOf(message, value)
    },
    decode(bytes, onSpan) {
      const place = new DecodePath(onSpan)
      const own = bytes.slice()
      return decoded(place, bytes, () => readMessage(new Reader(own), message, place) as Infer<S>) // the result matches the schema
    },
  }
}

/** Encodes a message. If it is a union case, `number` is the case's number. */
function messageOf(message: Message, value: unknown, number?: number): Uint8Array {
  const object = asObject(value)
  const writer = new Writer()
  if (message.kind === 'union') {
    for (const { name, number, schema } of message.cases) {
      if (name === object[message.discriminator]) writePart(writer, number, messageOf(schema, value, number))
    }
  } else {
    for (const field of [...message.fields].sort((a, b) => a.number - b.number)) {
      const part = object[field.name]
      const isLeftOut = part === undefined || (isDefault(field.schema, part) && !field.optional)
      if (!isLeftOut) writeField(writer, field.number, field.schema, part)
    }
  }
  const kept = object[message.kind === 'union' ? UNKNOWN_BESIDE_CASE : UNKNOWN_FIELDS]
  const isOfAnotherCase = number !== undefined && (object[UNKNOWN_FIELDS_CASE] ?? number) !== number
  if (kept instanceof Uint8Array && !isOfAnotherCase) writeKept(writer, kept, numbersSaid(message, object))
  return writer.finish()
}

/** Returns the field numbers that the value sets itself, for which preserved fields must be skipped. */
function numbersSaid(message: Message, object: ReturnType<typeof asObject>): ReadonlySet<number> {
  if (message.kind === 'union') return new Set(message.cases.map(({ number }) => number))
  return new Set(message.fields.filter(({ name }) => object[name] !== undefined).map(({ number }) => number))
}

function writeKept(writer: Writer, kept: Uint8Array, said: ReadonlySet<number>): void {
  for (let reader = new Reader(kept); reader.at < reader.end; reader = new Reader(kept, reader.at)) {
    const from = reader.at
    const tag = readTag(reader)
    skipValue(reader, tag.wireType)
    if (!said.has(tag.number)) writer.raw(kept.slice(from, reader.at))
  }
}

function writeField(writer: Writer, number: number, schema: Schema, value: unknown): void {
  switch (schema.kind) {
    case 'struct':
    case 'union':
      return writePart(writer, number, messageOf(schema, value))
    case 'map': {
      const entry = new Writer() // shared by the entries, because each writer allocates 32 KiB
      for (const [key, item] of asMap(value)) {
        writeField(entry, 1, schema.key, key)
        writeField(entry, 2, schema.value, item)
        writePart(writer, number, entry.finish())
      }
      return
    }
    case 'list': {
      if (!isPacked(schema.item)) {
        for (const item of asList(value)) writeField(writer, number, schema.item, item)
        return
      }
      const packed = new Writer()
      for (const item of asList(value)) if (isLeaf(schema.item)) writeLeaf(packed, schema.item, item)
      return writePart(writer, number, packed.finish())
    }
    default:
      writeTag(writer, number, wireTypeOf(schema))
      writeLeaf(writer, schema, value)
  }
}

function writePart(writer: Writer, number: number, part: Uint8Array): void {
  writeTag(writer, number, LENGTH_PREFIXED)
  writer.prefixed(part)
}

export function isPacked(item: Schema): boolean {
  return wireTypeOf(item) !== LENGTH_PREFIXED
}
