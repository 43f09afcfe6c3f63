/** Planted mistakes in the three formats, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/02-serialization'

export const mutants: readonly Mutant[] = [
  {
    name: 'trusts a list’s count without checking the remaining bytes',
    file: `${folder}/compact/compact.ts`,
    find: 'if (count <= countMax) return count',
    replace: 'if (count >= 0) return count',
    caughtBy: 'four billion items in an input of 5 bytes',
  },
  {
    name: 'ignores trailing bytes after the value',
    file: `${folder}/compact/compact.ts`,
    find: 'if (reader.remaining > 0) throw',
    replace: 'if (reader.remaining < 0) throw',
    caughtBy: 'a second message after the first',
  },
  {
    name: 'returns views of an input buffer that will be reused',
    file: `${folder}/compact/compact.ts`,
    find: 'new Reader(copy.of(bytes))',
    replace: 'new Reader(bytes)',
    caughtBy: 'returns a value that later writes to the input do not affect',
  },
  {
    name: 'drops unknown fields when decoding',
    file: `${folder}/protobuf/read.ts`,
    find: 'if (kept !== undefined) value[UNKNOWN_FIELDS] = kept',
    replace: '',
    caughtBy: 'survive an object spread that changes another field',
  },
  {
    name: 'rejects an unknown field',
    file: `${folder}/protobuf/read.ts`,
    find: 'if (field === undefined) {',
    replace: `if (field === undefined) throw new Malformed(tagAt, 'a field of the schema', 'another')
    if (field === undefined) {`,
    caughtBy: 'can be read by a newer schema after an older one has forwarded them',
  },
  {
    name: 'looks up a field by position instead of by number',
    file: `${folder}/protobuf/read.ts`,
    find: 'const field = fields.find((candidate) => candidate.number === tag.number)',
    replace: 'const field = fields[tag.number - 1]',
    caughtBy: 'a nested struct',
  },
  {
    name: 'does not check the wire type',
    file: `${folder}/protobuf/read.ts`,
    find: 'expectWireType(wireTypeOf(schema), tag, tagAt)',
    replace: '',
    caughtBy: 'a number instead of a string',
  },
  {
    name: 'validates a JSON integer after it was rounded',
    file: `${folder}/json/read.ts`,
    find: '/^\\d+$/.test(text) && value <= valueMax',
    replace: 'Number.isInteger(value) && value >= 0 && value <= valueMax',
    caughtBy: '2^53 - 1 with a fraction that rounding would drop',
  },
  {
    name: 'keeps the last of two JSON members with the same name',
    file: `${folder}/json/reader.ts`,
    find: 'if (names.has(name)) throw',
    replace: 'if (names.size < 0) throw',
    caughtBy: 'a duplicate member, once with an escape',
    sources: ['CVE-2017-12635'],
  },
  {
    name: 'stops a list at the end of the input, ignoring its count',
    file: `${folder}/compact/compact.ts`,
    find: `for (let index = 0; index < count; index++) {
    place`,
    replace: `for (let index = 0; index < count && reader.remaining > 0; index++) {
    place`,
    caughtBy: 'the last string of a list is missing',
  },
  {
    name: 'omits an optional string that is empty',
    file: `${folder}/protobuf/protobuf.ts`,
    find: '(!optional && isDefault(schema, part))',
    replace: "((!optional || schema.kind === 'string') && isDefault(schema, part))",
    caughtBy: 'a present optional field is written, even if it is empty',
  },
]
