/** Edge cases that the reference must handle. They are not exercise checks: finished solutions may predate them. */
import { expect, onTestFinished, test } from 'vitest'
import { Handover } from '#streams-and-shards/handover'
import { LEASE_MS } from '#streams-and-shards/workers/leases'
import { LeasedStore } from '../fixtures/leased-store.ts'

test('a worker continues if the store rejects a release, and the lease expires', async () => {
  const unhandled: unknown[] = []
  const onUnhandled = (error: unknown) => unhandled.push(error)
  process.on('unhandledRejection', onUnhandled)
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled))
  const store = new LeasedStore()
  const leases = store.leases('ada')
  leases.release = () => Promise.reject(new Error('the store failed permanently'))
  const ada = new Handover(store.clock, leases, () => ({ stop: async () => {} }))

  await store.pass(1_000, [ada, [1, 2]])
  await store.pass(1_000, [ada, [2]])
  expect(unhandled).toEqual([])
  expect(ada.own).toEqual([2])
  expect(await store.owners()).toBe('1 ada, 2 ada')

  await store.pass(LEASE_MS, [ada, [2]])
  expect(await store.owners()).toBe('2 ada')
  expect(ada.mayWork(2)).toBe(true)
})
