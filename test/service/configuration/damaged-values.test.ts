/** The kinds of damage that the configuration reference lists, each without any other. */
import { expect, test } from 'vitest'
import { findDamage, skeletonOf } from '#key-value-service/config/damaged-value'

test.each([' data', 'data ', '"data', "data'", 'da\u200Bta', 'da\u00A0ta', 'da\tta', 'data #', 'a$(HOME)'])(
  'the value %j counts as damaged',
  (value) => expect(findDamage(value)).toBeDefined(),
)

test.each([
  ['My-Data1', true],
  ['my_data.1', true],
  ['my-dataé1', true],
  ['my-data2', false],
])('whether %s nearly matches my-data1 is %s', (name, isSimilar) => {
  expect(skeletonOf(name) === skeletonOf('my-data1')).toBe(isSimilar)
})
