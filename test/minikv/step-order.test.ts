/** The order of steps and checkpoints, on which a failure's diagnosis depends. */
import { expect, test } from 'vitest'
import { isBefore } from '#minikv-checks/report'

test('steps are in the order of the book, and checkpoints in that of their numbers', () => {
  const ids = ['4b', '5a', '5a.2', '5a.10', '5b', '5b.1', '7e']
  for (const [at, id] of ids.entries()) expect(ids.filter((other) => isBefore(other, id))).toEqual(ids.slice(0, at))
})

test('an unknown step is an error, and not the first step', () => {
  expect(() => isBefore('5a', '7')).toThrow('minikv has no step "7"')
})
