import { expect, test } from 'vitest'
import { onceInClient } from '../harness/simulate-once.ts'

test('a program that passes runs once', async () => {
  let runs = 0
  expect([await onceInClient(() => ++runs), runs]).toEqual([1, 1])
})

test('a failure counts, although the runs for its report pass', async () => {
  let runs = 0
  await expect(onceInClient(() => expect(++runs).not.toBe(1))).rejects.toThrow('only the first run failed')
})
