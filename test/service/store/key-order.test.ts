import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SortedKeys } from '#key-value-service/store/sorted-keys'
import { checkProperty } from '../../harness/property.ts'

const text = fc.nat(3_000).map((number) => number.toString(36))
const steps = fc.array(fc.record({ add: fc.boolean(), texts: fc.array(text, { size: '+2' }) }), { maxLength: 6 })

test('after any additions and removals, keys are iterated in order from any starting key', () =>
  checkProperty(fc.record({ steps, from: text }), 60, async ({ steps, from }, log) => {
    const texts = Array.from({ length: 3_001 }, (_, number) => number.toString(36))
    const textOf = (id: number) => texts[id] ?? ''
    const compare = (id: number, text: string) => Number(textOf(id) > text) - Number(textOf(id) < text)
    const [sorted, model] = [new SortedKeys({ textOf, compare }), new Set<string>()]
    for (const { add, texts } of steps) {
      for (const each of new Set(texts)) {
        if (add === model.has(each)) continue
        if (add) sorted.add(Number.parseInt(each, 36), each)
        else sorted.remove(Number.parseInt(each, 36), each)
        if (add) model.add(each)
        else model.delete(each)
      }
      log.record(`${add ? 'add' : 'remove'} ${texts.length}, which leaves ${model.size}`)
      expect(Array.from(sorted.from(''), textOf)).toEqual([...model].toSorted())
      expect(Array.from(sorted.from(from), textOf)).toEqual([...model].filter((each) => each >= from).toSorted())
    }
  }))

test('keys that are added in descending order use no extra memory', () => {
  const before = process.memoryUsage().arrayBuffers
  const texts: string[] = []
  const textOf = (id: number) => texts[id] ?? ''
  const compare = (id: number, text: string) => Number(textOf(id) > text) - Number(textOf(id) < text)
  const sorted = new SortedKeys({ textOf, compare })
  const add = (text: string) => sorted.add(texts.push(text) - 1, text)
  for (let n = 0; n < 512; n++) add(`a${String(n).padStart(3, '0')}`) // fills one block
  for (let n = 50_000; n > 0; n--) add(`z${String(n).padStart(6, '0')}`)
  expect([...sorted.from('')].map(textOf)).toEqual(texts.toSorted())
  expect((process.memoryUsage().arrayBuffers - before) / texts.length, 'bytes per key').toBeLessThan(40)
})
