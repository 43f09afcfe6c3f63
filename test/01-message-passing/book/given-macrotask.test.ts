/** Tests that macrotasks keep their guarantees when they share a turn of Node's event loop. */
import { expect, onTestFinished, test } from 'vitest'
import { batchMacrotasks, macrotask } from '#message-passing/macrotask.node'

const NUMBERS: readonly number[] = [...Array(200).keys()]

test('promises and ticks settle before each macrotask of a batch', async () => {
  onTestFinished(batchMacrotasks())
  let settled = -1
  const settle = async (number: number) => {
    for (let depth = 0; depth < 5; depth++) await new Promise((resolve) => process.nextTick(resolve))
    settled = number
  }
  for (const number of NUMBERS) {
    void settle(number)
    await macrotask()
    expect(settled).toBe(number)
  }
})

test('concurrent macrotasks keep their order, even if batching stops in between', async () => {
  const stop = batchMacrotasks()
  const woken: number[] = []
  const wait = async (number: number) => {
    if (number === 150) stop()
    await macrotask()
    woken.push(number)
  }
  await Promise.all(NUMBERS.map(wait))
  expect(woken).toEqual(NUMBERS)
})
