/** When a large store shrinks, its remaining keys are unchanged and the unused memory is released. */
import { expect, test } from 'vitest'
import { Store } from '#key-value-service/store'
import { SegmentedKeyTable } from '#key-value-service/store/segmented-table'
import type { ValueType } from '#key-value-service/store/value-type'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'

const COUNT = 20_000

function nameOf(n: number): string {
  return `k${String(n).padStart(6, '0')}`
}

test('a typed value keeps its type after the store shrinks, even if its key then gets a TTL', () => {
  const counter: ValueType<{ count: number }> = {
    change: (value = { count: 0 }) => {
      value.count += 1
      return { answer: { kind: 'done' }, value, isOther: true }
    },
    look: ([value]) => ({ kind: 'number', number: value?.count ?? 0 }),
    summary: () => fromText('counter'),
    capture: ({ count }) => Array.from({ length: count }, () => fromText('')),
  }
  const store = new Store({ counter: counter as ValueType }) // the store passes a type only its own values
  const [key, change] = [fromText('counted'), fromText('')]
  const count = () => store.apply(0, { kind: 'other', key, type: 'counter', change })
  count()
  for (let n = 0; n < COUNT; n++) store.apply(0, { kind: 'set', key: fromText(nameOf(n)), value: fromText('1') })
  for (let n = 0; n < COUNT; n++) store.apply(0, { kind: 'delete', keys: [fromText(nameOf(n))] })
  store.apply(0, { kind: 'expire', key, lifetime: { kind: 'lasting', ms: 1_000 }, only: [] })
  count()
  expect(store.query({ kind: 'look', type: 'counter', keys: [key], question: fromText('') })).toEqual({
    kind: 'number',
    number: 2,
  })
  expect(store.query({ kind: 'timeToLive', key })).toEqual({ kind: 'number', number: 1_000 })
})

test('deleted keys leave only a small fraction of their entries allocated', () => {
  const keys = new SegmentedKeyTable()
  const ids = Array.from({ length: COUNT }, (_, n) => keys.add(nameOf(n), '', 0))
  const counts = () => keys.parts.map((part) => part?.count ?? 0)
  expect(counts().reduce((sum, count) => sum + count)).toBe(COUNT)
  let numberOf = (id: number) => id
  for (const id of ids.slice(100)) {
    const now = numberOf(id)
    keys.remove(now)
    if (!keys.isSparse(now)) continue
    const [earlier, renumber] = [numberOf, keys.repack(now)]
    numberOf = (each) => renumber(earlier(each))
  }
  expect(keys.size).toBe(100)
  expect(Math.max(...counts())).toBeLessThanOrEqual(64)
  expect(ids.slice(0, 100).map((id) => keys.textOf(numberOf(id)))).toEqual(ids.slice(0, 100).map((_, n) => nameOf(n)))
})
