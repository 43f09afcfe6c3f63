/** The store's in-memory key layout: how keys spread over segments, keep their values, and are removed. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type StoredValue, toBinaryString, valueIn } from '#key-value-service/store/binary-string'
import { PackedKeys } from '#key-value-service/store/packed-keys'
import { SegmentedKeyTable } from '#key-value-service/store/segmented-table'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { checkProperty } from '../../../harness/property.ts'

const COUNT = 100_000

/** Generates one character for any byte value. */
const byte = fc.nat(255).map((code) => String.fromCharCode(code))

gateRuns().each([
  ['zero-padded numbers', (n: number) => `key:${String(n).padStart(9, '0')}`],
  ['numbers in the middle', (n: number) => `user:${n}:name`],
  ['a long common suffix', (n: number) => `${n}/${'x'.repeat(30)}`],
  ['random digits', (n: number) => `session-${((n * 2_654_435_761) % 2 ** 32).toString(16)}`],
])('keys spread evenly over the segments, so none takes long to grow: %s', (_, nameOf) => {
  const keys = new SegmentedKeyTable()
  for (let n = 0; n < COUNT; n++) keys.add(nameOf(n), '', 0)
  const largest = Math.max(...keys.parts.map((part) => part?.size ?? 0))
  expect(largest / COUNT).toBeLessThan(1 / 16)
  const last = keys.find(nameOf(COUNT - 1)) ?? -1
  expect([keys.size, keys.textOf(last), keys.find('nothing')]).toEqual([COUNT, nameOf(COUNT - 1), undefined])
  const sizes = keys.parts.map((part) => part?.size ?? 0)
  const growing = sizes.filter((size) => size > 1_500 && size < 1_600).length
  expect(growing, 'segments that fill up at about the same time').toBeLessThan(16)
  keys.remove(keys.find(nameOf(7)) ?? -1)
  expect([keys.size, keys.find(nameOf(7))]).toEqual([COUNT - 1, undefined])
})

test('an empty key survives the removal of its neighbours', () => {
  const keys = new PackedKeys()
  const names = Array.from({ length: 500 }, (_, n) => `k${n}`)
  for (const name of names) keys.add(name, 'x'.repeat(200), 0)
  keys.add('', '', 0)
  for (const name of names) keys.remove(keys.find(name))
  keys.add('other', 'y', 0) // reuses the space of the removed keys
  const entry = keys.find('')
  keys.setValue(entry, '')
  expect([keys.keyOf(entry), keys.valueOf(entry), keys.size]).toEqual(['', '', 2])
  keys.setValue(entry, 'z')
  expect([keys.keyOf(entry), keys.valueOf(entry)]).toEqual(['', 'z'])
})

test('after any writes and deletions, each key has its own value', () => {
  const key = fc.oneof(
    fc.nat(40).map((number) => `k${number}`),
    fc.string({ unit: byte, maxLength: 30 }),
  )
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 60 }),
    fc.uint8Array({ minLength: 250, maxLength: 260, size: 'max' }),
  )
  const value = fc.oneof(bytes, bytes.map(toBinaryString))
  const step = fc.record({ key, value: fc.option(value, { nil: undefined }) })
  return checkProperty(fc.array(step, { size: '+1' }), 100, async (steps, log) => {
    const [keys, model] = [new PackedKeys(), new Map<string, StoredValue>()]
    for (const { key, value } of steps) {
      const entry = keys.find(key)
      log.record(`${fc.stringify(key)} ${value === undefined ? 'is deleted' : `becomes ${value.length} bytes`}`)
      expect(entry !== -1).toBe(model.has(key))
      if (value !== undefined) {
        if (entry === -1) keys.add(key, value, 0)
        else keys.setValue(entry, value)
        model.set(key, value)
      } else if (entry !== -1) {
        keys.remove(entry)
        model.delete(key)
      }
      expect(keys.size).toBe(model.size)
    }
    for (const [key, value] of model) {
      const entry = keys.find(key)
      const text = toBinaryString(valueIn(value))
      expect([keys.keyOf(entry), toBinaryString(valueIn(keys.valueOf(entry)))]).toEqual([key, text])
      expect([keys.valueLengthOf(entry), toBinaryString(keys.sentValueOf(entry))]).toEqual([value.length, text])
    }
  })
})
