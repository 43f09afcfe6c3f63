import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { History, updateBytes } from '#key-value-service/watch-history'
import { checkProperty } from '../harness/property.ts'
import { addAll, formatUpdates, update } from './fixtures/change-builders.ts'
import { RecordedHistory } from './fixtures/recorded-history.ts'

/** Expects the formatted result of `history.after(revision)`. */
function expectAfter(history: History, revision: number, expected: string, why: string): void {
  const next = history.after(revision)
  const found = next === undefined || next === 'compacted' ? String(next) : formatUpdates([next])
  expect(found, `${why} (the result of after(${revision}))`).toBe(expected)
}

/** Returns the capacity for `count` updates of one key each. */
const roomFor = (count: number) => count * updateBytes(update(1, 'a'))

describe('a history', () => {
  test('returns the update that directly follows a revision', () => {
    const history = new RecordedHistory(0)
    addAll(history, 'a', 'b', 'c')
    expectAfter(history, 0, '1: a', 'after must return the update with the next revision')
    expectAfter(history, 2, '3: c', 'after revision 2 comes 3, not 2 again')
  })

  test('returns undefined after its latest revision, even if it is empty', () => {
    const history = new RecordedHistory(7)
    expectAfter(history, 7, 'undefined', 'nothing has changed since revision 7')
    addAll(history, 'a')
    expectAfter(history, 8, 'undefined', 'nothing has changed since revision 8')
  })

  test('reports changes from before its start as compacted', () => {
    expectAfter(
      new RecordedHistory(7),
      6,
      'compacted',
      'a revision from before the start of the history must be reported as compacted',
    )
    const history = new RecordedHistory(7)
    addAll(history, 'a')
    expectAfter(history, 3, 'compacted', 'returning 8 would silently skip revisions 4 to 7')
  })

  test('returns undefined for a revision that this node has not reached', () => {
    const history = new RecordedHistory(0)
    addAll(history, 'a', 'b')
    expectAfter(history, 5, 'undefined', 'a revision that this node has not reached must give undefined')
  })

  test('discards the oldest updates when it is over capacity, and no more than necessary', () => {
    const history = new RecordedHistory(0, roomFor(3))
    addAll(history, 'a', 'b', 'c')
    expectAfter(history, 0, '1: a', 'updates that total exactly the capacity must all be kept')
    addAll(history, 'd')
    for (const [revision, expected] of ['compacted', '2: b', '3: c', '4: d'].entries())
      expectAfter(history, revision, expected, 'the oldest updates must be discarded only until the rest fit')
  })

  test('keeps the newest update, even if that alone exceeds the capacity', () => {
    const history = new RecordedHistory(0, roomFor(3))
    addAll(history, 'a', 'b')
    history.add(update(3, 'c', roomFor(4)))
    expectAfter(history, 2, '3: c', 'the newest update must be kept even if it alone exceeds the capacity')
    expectAfter(history, 1, 'compacted', 'one add must discard as many old updates as it takes')
    addAll(history, 'd', 'e')
    expectAfter(history, 3, '4: d', 'the bytes of the discarded update must no longer count')
  })

  test('always retains as many of the latest updates as fit, without gaps', () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 2_000 }), { maxLength: 20, size: 'max' })
    return checkProperty(
      fc.record({ begin: fc.nat(9), room: fc.nat(5_000), sizes }),
      50,
      async ({ begin, room, sizes }, log) => {
        log.record(`a history that starts after revision ${begin}, with room for ${room} bytes`)
        const history = new History(begin, room)
        for (const size of sizes) {
          log.record(`revision ${history.revision + 1} writes a value of ${size} bytes`)
          history.add(update(history.revision + 1, 'a', size))
          const revisions = Array.from({ length: history.revision - begin }, (_, index) => begin + index)
          const kept = revisions.filter((revision) => history.after(revision) !== 'compacted')
          expect(kept, 'the retained updates must be the latest').toEqual(
            revisions.slice(revisions.length - kept.length),
          )
          expect(kept.length, 'the newest update must be retained').toBeGreaterThan(0)
          const bytes = kept.map((revision) => updateBytes(update(revision + 1, 'a', sizes[revision - begin])))
          const sum = bytes.reduce((all, each) => all + each, 0)
          if (kept.length > 1)
            expect(sum, 'the retained updates must total at most the capacity').toBeLessThanOrEqual(room)
          const next = revisions.at(-kept.length - 1)
          const isFull = next === undefined || sum + updateBytes(update(next + 1, 'a', sizes[next - begin])) > room
          expect(isFull, `revision ${(next ?? 0) + 1} was discarded, although it fits`).toBe(true)
        }
      },
    )
  })
})
