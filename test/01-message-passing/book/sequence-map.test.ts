import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SequenceMap } from '#message-passing/sequence-map'
import { checkProperty } from '../../harness/property.ts'

const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('add' as const), number: fc.integer({ min: 1, max: 3 }) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('take' as const), number: fc.integer({ min: -2, max: 40 }) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('takeAll' as const), number: fc.constant(0) }) },
)

test('behaves like a Map for any sequence of adds and takes', () =>
  checkProperty(fc.array(step, { maxLength: 100 }), 300, async (steps, log) => {
    const queue = new SequenceMap<string>()
    const map = new Map<number, string>()
    let last = 2 ** 40 // servers' sequence numbers exceed 32 bits
    for (const { kind, number } of steps) {
      log.record(`${kind} ${number}`)
      const [first = last] = map.keys()
      switch (kind) {
        case 'add':
          last += number
          queue.add(last, `${last}`)
          map.set(last, `${last}`)
          break
        case 'take':
          expect(queue.get(first + number)).toBe(map.get(first + number))
          expect(queue.take(first + number)).toBe(map.get(first + number))
          map.delete(first + number)
          break
        case 'takeAll':
          expect(queue.takeAll()).toEqual([...map.values()])
          map.clear()
      }
      expect([queue.size, queue.first]).toEqual([map.size, [...map.values()][0]])
      if (map.size > 0) expect(queue.firstNumber).toBe([...map.keys()][0])
    }
  }))
