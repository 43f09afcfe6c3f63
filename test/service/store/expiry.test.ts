import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ExpiryQueue, type Queued } from '#key-value-service/store/expiry-queue'
import { checkProperty } from '../../harness/property.ts'

test('after any additions and removals, the queue’s next entry is the earliest', () => {
  const steps = fc.array(fc.oneof(fc.record({ add: fc.nat(20) }), fc.record({ remove: fc.nat() })), { maxLength: 60 })
  return checkProperty(steps, 200, async (steps, log) => {
    const queue = new ExpiryQueue<Queued>()
    let count = 0
    const left: Queued[] = []
    for (const step of steps) {
      if ('add' in step) left.push(queue.add({ atMs: step.add, key: `k${(count++ * 7) % 60}`, place: 0 }))
      else for (const expiry of left.splice(step.remove % (left.length + 1), 1)) queue.remove(expiry)
      log.record(`${fc.stringify(step)} leaves ${left.map(({ atMs }) => atMs).join(' ') || 'none'}`)
      expect(queue.size).toBe(left.length)
      const [first] = left.toSorted((one, other) => one.atMs - other.atMs || (one.key < other.key ? -1 : 1))
      expect(queue.next).toBe(first)
    }
  })
})
