import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { RetryBudget } from '#resilience/retry-budget'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'

const spendAll = (budget: RetryBudget) => {
  let retries = 0
  while (retries < 1_000 && budget.spend()) retries += 1
  return retries
}

test('a new budget allows exactly retriesMax retries', () => {
  const budget = traced('budget', RetryBudget, { callsPerRetry: 10, retriesMax: 3 })
  expect(spendAll(budget), 'a full budget must allow exactly retriesMax retries').toBe(3)
})

test('ten calls earn one retry', () => {
  const budget = traced('budget', RetryBudget, { callsPerRetry: 10, retriesMax: 3 })
  spendAll(budget)
  for (let call = 0; call < 9; call++) budget.earn()
  expect(
    budget.spend(),
    'exactly callsPerRetry calls must earn one retry, with no rounding error, and a refused `spend` must leave the balance unchanged',
  ).toBe(false)
  budget.earn()
  expect(
    budget.spend(),
    'exactly callsPerRetry calls must earn one retry, with no rounding error, and a refused `spend` must leave the balance unchanged',
  ).toBe(true)
  expect(budget.spend(), 'an allowed retry must be deducted from the balance').toBe(false)
})

test('a budget saves at most retriesMax retries, however many calls succeed', () => {
  const budget = traced('budget', RetryBudget, { callsPerRetry: 10, retriesMax: 3 })
  for (let call = 0; call < 1_000; call++) budget.earn()
  expect(spendAll(budget), '`earn` must save at most retriesMax retries').toBe(3)
})

test('any sequence of calls gets at most retriesMax retries, plus one per callsPerRetry calls', () =>
  checkProperty(fc.array(fc.constantFrom('call', 'retry'), { maxLength: 200 }), 200, async (steps, story) => {
    const budget = new RetryBudget({ callsPerRetry: 4, retriesMax: 2 })
    story.record('callsPerRetry is 4, and retriesMax is 2')
    let calls = 0
    let retries = 0
    for (const step of steps) {
      if (step === 'call') {
        calls += 1
        budget.earn()
        story.record('a call is made')
      } else if (budget.spend()) {
        retries += 1
        story.record('a call is retried')
      }
      const most = 2 + Math.floor(calls / 4)
      expect(retries, `${calls} calls allow at most ${most} retries`).toBeLessThanOrEqual(most)
    }
  }))
