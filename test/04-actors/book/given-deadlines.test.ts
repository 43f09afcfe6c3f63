import { expect, test } from 'vitest'
import { Deadlines, Wait } from '#actors/deadlines'
import { VirtualClock } from '#message-passing/virtual-clock'
import { settle } from '../../harness/observe.ts'

class CountingWait extends Wait<never> {
  expirations = 0

  constructor() {
    super({ complete: () => {}, fail: () => {} })
  }

  expire(): void {
    this.expirations += 1
  }
}

test('ending a wait that never began does not keep another wait from expiring', async () => {
  const clock = new VirtualClock()
  const deadlines = new Deadlines(clock, 100)
  const pending = new CountingWait()
  deadlines.begin(pending)
  deadlines.end(new CountingWait())
  expect(deadlines.size).toBe(1)
  await settle()
  await clock.advance(100)
  expect(pending.expirations).toBe(1)
})

test('a wait that begins after it has ended never expires, and does not block later waits', async () => {
  const clock = new VirtualClock()
  const deadlines = new Deadlines(clock, 100)
  const ended = new CountingWait()
  const later = new CountingWait()
  expect(deadlines.end(ended)).toBe(true)
  deadlines.begin(ended)
  deadlines.begin(later)
  await clock.advance(100)
  expect(ended.expirations).toBe(0)
  expect(later.expirations).toBe(1)
  expect(deadlines.size).toBe(0)
})
