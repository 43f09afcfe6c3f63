import * as fc from 'fast-check'
import { test } from 'vitest'
import { describeValue } from '#serialization/codec/describe'
import { checkProperty } from '../harness/property.ts'
import { schemaWithValue } from './fixtures/any-schema.ts'
import { expectFault, expectValid } from './fixtures/faults.ts'
import { formatSchema } from './fixtures/format-schema.ts'
import { onePartWrong, twoPartsWrong } from './fixtures/one-part-wrong.ts'

test('for any schema, a valid value has no fault', () =>
  checkProperty(schemaWithValue(), 300, async ({ schema, value }, story) => {
    story.record(`the schema ${formatSchema(schema)}`)
    story.record(`the value ${fc.stringify(value)}`)
    expectValid(schema, value, 'every part matches the schema')
  }))

test('for any schema, a single invalid part is reported with its path', () =>
  checkProperty(onePartWrong, 400, async ({ schema, value, path, expected, found }, story) => {
    story.record(`the schema ${formatSchema(schema)}`)
    story.record(`the value ${fc.stringify(value)}`)
    const where = path === '' ? 'the whole value' : path
    const rule = `only ${where} is invalid: it is ${describeValue(found)} instead of ${expected}`
    expectFault(schema, value, { path, expected, found: describeValue(found) }, rule)
  }))

test('for any schema, the first of two invalid parts in schema order is reported', () =>
  checkProperty(twoPartsWrong, 200, async ({ schema, value, path, expected, found }, story) => {
    story.record(`the schema ${formatSchema(schema)}`)
    story.record(`the value ${fc.stringify(value)}`)
    const rule = `${path} is the first invalid part: it is ${describeValue(found)} instead of ${expected}`
    expectFault(schema, value, { path, expected, found: describeValue(found) }, rule)
  }))
