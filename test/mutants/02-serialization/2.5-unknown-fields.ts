/** Planted mistakes in unknown fields, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/02-serialization'

export const mutants: readonly Mutant[] = [
  {
    name: 'does not store unknown fields',
    file: `${folder}/protobuf/unknown-fields.ts`,
    find: 'else this.#kept.push({ bytes: reader.bytes, from: tagAt, to: reader.at })',
    replace: '',
    caughtBy: 'through two older programs in sequence',
  },
  {
    name: 'throws on an unknown field',
    file: `${folder}/protobuf/unknown-fields.ts`,
    find: `skipValue(reader, wireType)
    this`,
    replace: `throw new TypeError('there is no such field')
    this`,
    caughtBy: 'survives when an older program changes another field: a number',
  },
  {
    name: 'preserves an unknown field’s value without its tag',
    file: `${folder}/protobuf/unknown-fields.ts`,
    find: `    skipValue(reader, wireType)
    this`,
    replace: `    tagAt = reader.at
    skipValue(reader, wireType)
    this`,
    caughtBy: 'are preserved byte for byte, with their tags: one',
  },
  {
    name: 'keeps views of an input buffer that will be reused',
    file: `${folder}/protobuf/unknown-fields.ts`,
    find: 'if (this.#kept === undefined) return undefined',
    replace: `if (this.#kept === undefined) return undefined
    const [only, ...others] = this.#kept
    if (others.length === 0) return only.bytes.subarray(only.from, only.to)`,
    caughtBy: 'do not change when the input buffer is reused:',
  },
  {
    name: 'skips a group as if it had a length',
    file: `${folder}/protobuf/unknown-fields.ts`,
    find: 'return // `readTag` has stepped over it',
    replace: 'reader.prefixed()',
    caughtBy: 'a group: skips nothing, because readTag has consumed it',
  },
]
