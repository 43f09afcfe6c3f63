import { expect, test } from 'vitest'
import type { Codec } from '#serialization/codec/codec'
import { compact } from '#serialization/compact'
import { compareVersions } from '#serialization/evolution'
import { EFFECTS } from '#serialization/evolution/compatibility'
import { json } from '#serialization/json/json'
import { protobuf } from '#serialization/protobuf'
import type { Schema } from '#serialization/schema'
import { isSame, isWritten } from '../fixtures/same-value.ts'
import { type VersionChange, versionChanges } from '../fixtures/version-changes.ts'

/** The possible outcomes for a value, from harmless to worst. */
const OUTCOMES = ['same', 'kept', 'default', 'dropped', 'rejected', 'MISREAD'] as const
type Outcome = (typeof OUTCOMES)[number]

const formats: readonly (readonly [name: string, format: (schema: Schema) => Codec<unknown>, golden: string])[] = [
  ['JSON', (schema) => json(schema) as Codec<unknown>, 'evolution-json'], // the schema is not known statically
  ['compact', (schema) => compact(schema) as Codec<unknown>, 'evolution-compact'], // the schema is not known statically
  ['Protobuf', (schema) => protobuf(schema) as Codec<unknown>, 'evolution-protobuf'], // the schema is not known statically
]

test.each(formats)('the page’s table for %s matches actual encoding and decoding', async (name, format, golden) => {
  const row = (what: string, old: string, now: string) => `${what.padEnd(30)}${old.padEnd(9)}${now}`
  const lines = versionChanges.map((change) => row(change.what, ...outcomesOf(format, change)))
  const table = [row(name, 'old', 'new'), ...lines].join('\n') // narrow enough for a phone
  await expect(`${table}\n`).toMatchFileSnapshot(`../golden/${golden}.txt`)
})

/** Changes for which the book's old readers reject values that other libraries truncate, or keep the last of. */
const MISREAD_ELSEWHERE = ['u32 becomes u53', 'bool becomes u32', 'string becomes list(string)']

const detectable = versionChanges.filter(({ isUndetectable }) => isUndetectable !== true)

test.each(detectable)(
  'compareVersions agrees with the Protobuf table, or with other libraries if they do worse: $what',
  (change) => {
    const changes = compareVersions(change.older, change.newer)
    const worst = (['oldReaders', 'newReaders'] as const).map((readers) => {
      const effects = changes.map((each) => EFFECTS.indexOf(each[readers].effect))
      return EFFECTS[Math.max(0, ...effects)]
    })
    const words = {
      same: 'none',
      kept: 'keeps',
      default: 'default',
      dropped: '',
      rejected: 'refuses',
      MISREAD: 'misreads',
    }
    const format = (schema: Schema) => protobuf(schema) as Codec<unknown> // the schema is not known statically
    const [old, now] = outcomesOf(format, change).map((outcome) => words[outcome])
    expect(worst).toEqual([MISREAD_ELSEWHERE.includes(change.what) ? 'misreads' : old, now])
  },
)

/** Returns the worst outcome over all values, for old readers of new data and for new readers of old data. */
function outcomesOf(
  format: (schema: Schema) => Codec<unknown>,
  change: VersionChange,
): readonly [old: Outcome, new: Outcome] {
  const [older, newer] = [format(change.older), format(change.newer)]
  const byOld = change.newValues.map((value) => outcomeOf(change, change.newer, newer, change.older, older, value))
  const byNew = change.oldValues.map((value) => outcomeOf(change, change.older, older, change.newer, newer, value))
  return [worstOf(byOld), worstOf(byNew)]
}

function outcomeOf(
  { renamed }: VersionChange,
  writerSchema: Schema,
  writer: Codec<unknown>,
  readerSchema: Schema,
  reader: Codec<unknown>,
  value: object,
): Outcome {
  const read = reader.decode(writer.encode(value))
  if (!read.ok) return 'rejected'
  const meant = new Map(Object.entries(value))
  const seen = new Map(Object.entries(Object(read.value)))
  const [written, readerFields] = [fieldsOf(writerSchema), fieldsOf(readerSchema)]
  const nameFor = (name: string) => (renamed?.includes(name) ? renamed.find((other) => other !== name) : name)
  const outcomes = readerFields.map((field): Outcome => {
    const same = written.find(({ name }) => name === field.name || name === nameFor(field.name))
    const [before, now] = [same && meant.get(same.name), seen.get(field.name)]
    if (same !== undefined && isAlike(same.schema, field.schema, before, now)) return 'same'
    return isWritten({ ...field, optional: false }, now) ? 'MISREAD' : 'default'
  })
  for (const { name } of written) {
    if (readerFields.some((field) => field.name === name || field.name === nameFor(name))) continue
    const back = writer.decode(reader.encode(read.value))
    const isBack = back.ok && Object(back.value)[name] === meant.get(name)
    outcomes.push(isBack ? 'kept' : 'dropped')
  }
  return worstOf(outcomes)
}

/** Returns whether the values are equal, treating a one-item list as its item. */
function isAlike(writer: Schema, reader: Schema, meant: unknown, seen: unknown): boolean {
  if (writer.kind === 'list' && reader.kind !== 'list' && Array.isArray(meant))
    return meant.length === 1 && isSame(writer.item, reader, meant[0], seen)
  if (reader.kind === 'list' && writer.kind !== 'list' && Array.isArray(seen))
    return seen.length === 1 && isSame(writer, reader.item, meant, seen[0])
  return isSame(writer, reader, meant, seen)
}

function fieldsOf(schema: Schema) {
  return schema.kind === 'struct' ? schema.fields : []
}

function worstOf(outcomes: readonly Outcome[]): Outcome {
  return OUTCOMES[Math.max(0, ...outcomes.map((outcome) => OUTCOMES.indexOf(outcome)))] ?? 'same'
}
