import { describe, expect, test } from 'vitest'
import { Handover, next } from '#streams-and-shards/handover'
import { LEASE_MS } from '#streams-and-shards/workers/leases'
import { expectCalls } from '../harness/input.ts'
import { simulateHandovers } from './fixtures/handover-world.ts'
import { LeasedStore } from './fixtures/leased-store.ts'

describe('a worker', () => {
  test('releases the partitions that are no longer wanted, and keeps the rest', () => {
    expectCalls('next', next, [
      [[[1, 2, 3], [2], [1, 2, 3]], { release: [1, 3], take: [] }, 'the worker owns 1, 2 and 3, but only 2 is wanted'],
      [
        [
          [1, 2],
          [1, 2],
          [1, 2],
        ],
        { release: [], take: [] },
        'the worker already owns exactly the wanted partitions',
      ],
    ])
  })

  test('takes only the wanted partitions that are free', () => {
    expectCalls('next', next, [
      [[[], [1, 2, 3], [2]], { release: [], take: [1, 3] }, 'another worker holds the lease of 2'],
      [[[1], [1, 2], []], { release: [], take: [2] }, 'the worker still owns 1, even if that lease has expired'],
    ])
  })

  test('starts work only if it gets the lease', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada'), store.worker('ben')]
    await store.until(Promise.all([ada.look([1, 2]), ben.look([1, 3])]))
    expect(store.history.toSorted(), 'both workers wanted 1, but only one may start it').toEqual([
      'ada begins 1',
      'ada begins 2',
      'ben begins 3',
    ])
    expect(ada.mayWork(1), '`mayWork(1)` for ada, who got the lease').toBe(true)
    expect(ben.mayWork(1), '`mayWork(1)` for ben, who did not get the lease').toBe(false)
    expect(ada.own, 'ada’s `own`').toEqual([1, 2])
  })

  test('keeps its partitions as long as it renews their leases', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada'), store.worker('ben')]
    await store.pass(4 * LEASE_MS, [ada, [1]], [ben, [1]])
    expect(store.history, 'the work must start only once').toEqual(['ada begins 1'])
    expect(ada.mayWork(1), 'a renewal must extend `untilMs`').toBe(true)
  })
})

describe('a reassigned partition', () => {
  test('is finished by its old owner before the new owner starts', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada', 3_000), store.worker('ben')]
    await store.pass(2_000, [ada, [1]], [ben, []])
    await store.pass(2_000, [ada, []], [ben, [1]])
    expect(store.history, 'ada still has an event in progress').toEqual(['ada begins 1'])
    expect(await store.owners(), 'ada must hold the lease until that event has finished').toBe('1 ada')
    await store.pass(3_000, [ada, []], [ben, [1]])
    expect(store.history, 'the starts and ends of work').toEqual(['ada begins 1', 'ada has finished 1', 'ben begins 1'])
    expect(ada.own, 'ada must no longer own the partition').toEqual([])
  })

  test('stays leased during a slow release, which delays no other partition', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada', 3 * LEASE_MS), store.worker('ben')]
    await store.pass(1_000, [ada, [1, 2]])
    await store.pass(2 * LEASE_MS, [ada, [2, 3]], [ben, [1]])
    expect(store.history, 'ben must wait for 1, and ada must start 3').toEqual([
      'ada begins 1',
      'ada begins 2',
      'ada begins 3',
    ])
    expect(await store.owners(), 'ada must still hold all three leases').toBe('1 ada, 2 ada, 3 ada')
    for (const partition of [2, 3])
      expect(ada.mayWork(partition), `\`mayWork(${partition})\` for ada, who still wants that partition`).toBe(true)
  })

  test('is free immediately after its owner shuts down gracefully', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada', 100), store.worker('ben')]
    await store.pass(1_000, [ada, [1, 2]])
    await store.until(ada.look([]))
    await store.clock.advance(100)
    await store.until(ben.look([1, 2]))
    expect(store.history.slice(2), 'the starts and ends of work after the shutdown began').toEqual([
      'ada has finished 1',
      'ada has finished 2',
      'ben begins 1',
      'ben begins 2',
    ])
  })

  test('is free once the lease of its crashed owner expires', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada'), store.worker('ben')]
    await store.pass(1_000, [ada, [1]])
    await store.pass(LEASE_MS - 1_000, [ben, [1]])
    expect(store.history, 'ada’s lease has not expired yet').toEqual(['ada begins 1'])
    await store.pass(2_000, [ben, [1]])
    expect(store.history, 'ada’s lease has expired').toEqual(['ada begins 1', 'ben begins 1'])
  })
})

describe('a worker that loses a lease', () => {
  test('stops working as soon as another worker could take the partition', async () => {
    const store = new LeasedStore()
    store.responseMs = 2_000
    const ada = store.worker('ada')
    await store.until(ada.look([1]))
    await store.clock.advance(LEASE_MS - 2_000 - 10)
    expect(ada.mayWork(1), 'the lease lasts for 10 ms more').toBe(true)
    await store.clock.advance(10)
    expect(await store.owners(), 'the store counts from when it received the request').toBe('')
    expect(ada.mayWork(1), 'count the lease from the request, not from the response two seconds later').toBe(false)
  })

  test('detects the loss on renewal, stops the work, and leaves the new owner’s lease alone', async () => {
    const store = new LeasedStore()
    const [ada, ben] = [store.worker('ada', 100), store.worker('ben')]
    await store.until(ada.look([1]))
    await store.clock.advance(LEASE_MS) // ada is paused
    await store.until(ben.look([1]))
    await store.until(ada.look([1]))
    expect(ada.mayWork(1), 'ben holds the lease now').toBe(false)
    await store.clock.advance(1_000)
    expect(store.history, 'the starts and ends of work').toEqual(['ada begins 1', 'ben begins 1', 'ada has finished 1'])
    expect(await store.owners(), 'the lease holders in the store').toBe('1 ben')
    expect(ada.own, 'ada’s `own`').toEqual([])
  })
})

test('every partition has at most one worker and eventually gets one, despite crashes and pauses', () =>
  simulateHandovers(Handover))
