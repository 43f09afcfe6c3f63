/** Edge cases of exercise 8.3, and property tests against simple models. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Counter, Family, OTHER, type Sample, Total } from '#observability/series'
import { checkProperty } from '../harness/property.ts'

describe('Family.with', () => {
  const family = (seriesMax?: number) => new Family(['from', 'to'], () => new Counter(), seriesMax)

  test('distinguishes labels that differ in any way', () => {
    const long = 'x'.repeat(2_000)
    const values = ['', ' ', 'a', 'A', 'a ', 'b', '1', '01', 'é', 'e\u0301', 'undefined', OTHER, `${long}1`, `${long}2`]
    const requests = family()
    const seen = new Map<Counter, string>()
    for (const from of values) {
      for (const to of values) {
        const [series, labels] = [requests.with({ from, to }), JSON.stringify([from.slice(-9), to.slice(-9)])]
        if (seen.has(series)) expect.fail(`the labels ${labels} and ${seen.get(series)} share a series`)
        seen.set(series, labels)
      }
    }
  })

  test('applies the limit to labels of which only some are OTHER', () => {
    const requests = family(1)
    requests.with({ from: 'a', to: 'b' })
    for (const name of ['c', 'd', 'e']) {
      requests.with({ from: OTHER, to: name })
      requests.with({ from: name, to: OTHER })
    }
    const rule =
      'the series after (a, b), (other, c), (c, other) and so on, with a limit of 1: only labels that are all OTHER are exempt from it'
    expect(Array.from(requests, ([{ from, to }]) => `${from} ${to}`).join(', '), rule).toBe('a b, other other')
  })

  test('agrees with a list of label combinations, for any names and limit', () => {
    const value = fc.constantFrom(OTHER, OTHER, 'a', 'b', '', 'a,b', '__proto__')
    const example = fc.record({
      names: fc.subarray(['method', 'code', 'path']),
      seriesMax: fc.constantFrom(0, 1, 2, 3, 10),
      calls: fc.array(fc.tuple(fc.tuple(value, value, value), fc.boolean()), {
        minLength: 1,
        maxLength: 30,
        size: 'max',
      }),
    })
    return checkProperty(example, 200, async ({ names, seriesMax, calls }, story) => {
      story.record(`the label names are ${JSON.stringify(names)}, and seriesMax is ${seriesMax}`)
      let made = 0
      const requests = new Family(names, () => ({ number: made++ }), seriesMax)
      const overflow = JSON.stringify(names.map(() => OTHER))
      const keys: string[] = []
      for (const [values, isReversed] of calls) {
        const pairs = names.map((name, n) => [name, values[n] ?? ''] as const)
        const labels = Object.fromEntries(isReversed ? pairs.toReversed() : pairs)
        story.record(`with(${JSON.stringify(labels)})`)
        const series = requests.with(labels as Record<(typeof names)[number], string>) // has every name
        const stored = Array.from(requests, ([labels]) => JSON.stringify(names.map((name) => labels[name])))
        const own = JSON.stringify(values.slice(0, names.length))
        // An overflow series that was requested directly may or may not count toward the limit.
        const mayFit = keys.length === seriesMax && keys.includes(overflow) && stored.includes(own)
        const key = keys.includes(own) || keys.length < seriesMax || mayFit ? own : overflow
        if (!keys.includes(key)) keys.push(key)
        expect(stored.join(' '), 'the label values of all series, in creation order').toBe(keys.join(' '))
        expect(series === [...requests][keys.indexOf(key)]?.[1], `the result must be the series ${key}`).toBe(true)
        expect(made, '`make` must be called once per series').toBe(keys.length)
      }
    })
  })
})

describe('Total.note', () => {
  test('notices a restart even if the new process has counted nothing, or as much as the old one', () => {
    for (const value of [0, 100]) {
      const total = new Total()
      total.note('a', { startedMs: 0, value: 100 })
      total.note('a', { startedMs: 1, value })
      total.note('a', { startedMs: 0, value: 120 })
      expect(total.value, `100, a restart with ${value}, and a late sample from the old process`).toBe(100 + value)
    }
  })

  test('agrees with a model for samples that are reordered and repeated', () => {
    const sample = fc.record({
      server: fc.constantFrom('a', 'a', 'b', 'constructor'),
      startedMs: fc.constantFrom(0, 9, 10, 1.8e12, 1.8e12 + 1),
      value: fc.constantFrom(0, 0.5, 1, 9, 10, 100, 2 ** 40),
    })
    return checkProperty(fc.array(sample, { minLength: 1, maxLength: 20 }), 300, async (samples, story) => {
      const total = new Total()
      const accepted: (Sample & { readonly server: string })[] = []
      for (const { server, startedMs, value } of samples) {
        story.record(`${server}, started at ${startedMs}, reports ${value}`)
        total.note(server, { startedMs, value })
        const isOutdated = accepted.some((each) => each.server === server && each.startedMs > startedMs)
        if (!isOutdated) accepted.push({ server, startedMs, value })
        const byValue = accepted.toSorted((one, other) => one.value - other.value)
        const highest = new Map(byValue.map((each) => [`${each.server} ${each.startedMs}`, each.value]))
        const expected = [...highest.values()].reduce((sum, value) => sum + value, 0)
        expect(total.value, 'each process contributes its highest count from before its successor reported').toBe(
          expected,
        )
      }
    })
  })
})
