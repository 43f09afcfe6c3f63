/** `InFlight` behaves like a `Map` for any sequence of ids. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { InFlight } from '#networking/rpc/in-flight'
import { checkProperty } from '../../harness/property.ts'

/** Starts a call after a gap in the ids, or ends one: the newest, the oldest, or any in between. */
const step = fc.oneof(
  fc.record({ kind: fc.constant('begin'), gap: fc.constantFrom(1, 1, 1, 100, 256) }),
  fc.record({ kind: fc.constant('end'), gap: fc.nat({ max: 400 }) }),
)

test('InFlight holds every call that was added and not deleted, by its id', () =>
  checkProperty(fc.array(step, { maxLength: 600 }), 100, async (steps, story) => {
    const [inFlight, expected] = [new InFlight<string>(), new Map<number, string>()]
    let lastId = 0
    for (const { kind, gap } of steps) {
      if (kind === 'begin') {
        lastId += gap
        story.record(`begin ${lastId}`)
        inFlight.set(lastId, `call ${lastId}`)
        expected.set(lastId, `call ${lastId}`)
      } else {
        const id = lastId - gap
        story.record(`end ${id}`)
        expect(inFlight.delete(id), `delete must return whether ${id} was present`).toBe(expected.delete(id))
      }
      expect(inFlight.size).toBe(expected.size)
    }
    expect(inFlight.ids, 'the ids must be in order').toEqual([...expected.keys()])
    for (let id = 0; id <= lastId; id++) expect(inFlight.get(id)).toBe(expected.get(id))
  }))
