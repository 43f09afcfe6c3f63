/** Edge cases that the reference must handle. They are not exercise checks: finished solutions may predate them. */
import { expect, test } from 'vitest'
import { boundsThrough } from '#observability/histogram'
import { Counter, Family } from '#observability/series'
import { callerIn } from '#observability/trace-context'

test('ends that are an integer number of steps apart get no extra bound', () => {
  for (const factor of [1.125, 1.5, 2, 3, 5, 6, 10]) {
    for (let steps = 1; steps <= 15; steps++) {
      expect(boundsThrough([1, factor ** steps], factor - 1), `${factor} ** ${steps}`).toHaveLength(steps + 1)
    }
  }
})

test('an end slightly beyond an integer number of steps gets another bound, and close ends get none', () => {
  expect(boundsThrough([1, 125.001], 4)).toHaveLength(5)
  expect(boundsThrough([1, 1 + 1e-12], 4)).toEqual([1, 1 + 1e-12])
})

test('a series keeps its labels if the caller reuses their object', () => {
  const family = new Family(['command'], () => new Counter())
  const labels = { command: 'get' }
  family.with(labels).add(1)
  labels.command = 'set'
  family.with(labels).add(2)
  expect(Array.from(family, ([{ command }, { value }]) => `${command} ${value}`)).toEqual(['get 1', 'set 2'])
})

test('a repeated traceparent of a later version is rejected, even if it has extra fields', () => {
  const header = `cc-${'12'.repeat(16)}-${'34'.repeat(8)}-01-extra`
  expect(callerIn({ traceparent: header })).toBeDefined()
  expect(callerIn({ traceparent: [header, header] })).toBeUndefined()
  expect(callerIn({ traceparent: `${header}, ${header}` })).toBeUndefined()
})
