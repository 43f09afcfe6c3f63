import { expect, test } from 'vitest'
import { MemoryLog } from '#streams-and-shards/events/memory-log'
import { GroupWorker } from '#streams-and-shards/workers/group-worker'
import { LEASE_MS } from '#streams-and-shards/workers/leases'
import { bill, order } from '../../09-streams-and-shards/billing.ts'
import { LeasedStore } from '../../09-streams-and-shards/leased-store.ts'

const PARTITIONS = 4

/** Starts a worker, and returns it with a function that shuts it down. */
function start(store: LeasedStore, log: MemoryLog, name: string) {
  const leaving = new AbortController()
  const worker = new GroupWorker({
    ...{ clock: store.clock, keys: store, log, decide: bill, keyOf: () => 'ada', group: 'billing', name },
    ...{ partitionCount: PARTITIONS, onFailure: ({ error }) => expect.fail(`${name}: ${error}`) },
  })
  return { worker, running: worker.run(leaving.signal), leave: () => leaving.abort() }
}

test('workers share all partitions, and a graceful shutdown hands its partitions over immediately', async () => {
  const store = new LeasedStore()
  const log = new MemoryLog()
  const [ada, ben] = [start(store, log, 'ada'), start(store, log, 'ben')]
  await store.clock.advance(2 * LEASE_MS)
  expect([ada.worker.partitions, ben.worker.partitions]).toEqual([
    [0, 2],
    [1, 3],
  ])
  ada.leave()
  await store.until(ada.running)
  expect(ada.worker.partitions).toEqual([])
  await store.clock.advance(LEASE_MS / 2)
  expect(ben.worker.partitions, 'the handover did not wait for a lease to expire').toEqual([0, 1, 2, 3])
  for (let partition = 0; partition < PARTITIONS; partition++) {
    await log.append(partition, { sender: 'till', serial: partition + 1 }, order('ada', partition))
  }
  await store.clock.advance(1_000)
  expect(log.events(100), 'each order has a receipt').toHaveLength(PARTITIONS)
  ben.leave()
  await store.until(ben.running)
  expect(store.clock.pending, 'no timer is left to keep the process alive').toBe(0)
})

test('a lease expires after 5 s, and its former holder can neither renew nor release the next one', async () => {
  const store = new LeasedStore()
  const [ada, ben] = [store.leases('ada'), store.leases('ben')]
  await ada.take(0)
  await store.clock.advance(4_999)
  expect(await ben.take(0)).toBe(false)
  await store.clock.advance(1)
  expect([await ben.take(0), await ada.renew(0)]).toEqual([true, false])
  await ada.release(0)
  expect(await store.owners()).toBe('0 ben')
})
