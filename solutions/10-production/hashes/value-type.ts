/** The hash value type: how the store changes, queries, measures and snapshots a hash. */
import { refused } from '#key-value-service/operation'
import { fromBinaryString, toBinaryString, valueIn } from '#key-value-service/store/binary-string'
import type { ValueType } from '#key-value-service/store/value-type'
import { applyChange, unchanged } from '#production/hashes/apply-change'
import { changeCodec, type HashChange, queryCodec } from '#production/hashes/format'
import { type Field, Hash } from '#production/hashes/hash'
import { runQuery } from '#production/hashes/run-query'

/** The maximum size of a snapshot chunk, unless its only field is larger. */
const CHUNK_BYTES_MAX = 256 * 1_024

/** An upper bound for the encoded position and lengths of a field. */
const FIELD_HEADER_BYTES = 16

/** The store calls these methods for every key that holds a hash. */
export const hashType: ValueType<Hash> = {
  change(hash = new Hash(), encoded) {
    const change = changeCodec.decode(encoded)
    if (change === undefined) return unchanged(refused('unknown type'))
    return { ...applyChange(hash, change), work: countFields(change) }
  },
  look([hash = new Hash()], encoded) {
    const query = queryCodec.decode(encoded)
    return query === undefined ? refused('unknown type') : runQuery(hash, query)
  },
  failureIn: (answer) => (answer.kind === 'value' ? toBinaryString(answer.value) : undefined),
  summary: (hash) => fromBinaryString(String(hash.size)),
  capture: (hash) => encodeChunks(hash.nextPosition, hash.fields.snapshot()),
  isCopyable: true,
  sizeOf: (hash) => hash.bytes,
  mayGrow: (encoded) => changeCodec.decode(encoded)?.kind !== 'delete',
  elementsIn: (encoded) => countFields(changeCodec.decode(encoded)),
  mayBeCostly: () => false,
}

/** Returns how many fields a change names. */
function countFields(change: HashChange | undefined): number {
  if (change?.kind === 'set' || change?.kind === 'restore') return change.fields.length
  return change?.kind === 'delete' ? change.names.length : 1
}

/**
 * Encodes a hash as snapshot chunks. If a hash has been only partly restored, encoding it yields the same first chunks
 * as encoding the original hash. This property lets an interrupted restore resume.
 */
function* encodeChunks(nextPosition: number, fields: Iterable<Field>): Generator<Uint8Array, void> {
  let chunk: { position: number; name: Uint8Array; value: Uint8Array }[] = []
  let bytes = 0
  for (const { position, name, value } of fields) {
    const fieldBytes = FIELD_HEADER_BYTES + name.length + value.length
    if (chunk.length > 0 && bytes + fieldBytes > CHUNK_BYTES_MAX) {
      yield changeCodec.encode({ kind: 'restore', nextPosition, fields: chunk })
      chunk = []
      bytes = 0
    }
    chunk.push({ position, name: fromBinaryString(name), value: valueIn(value) })
    bytes += fieldBytes
  }
  yield changeCodec.encode({ kind: 'restore', nextPosition, fields: chunk })
}
