import { expect, test } from 'vitest'
import { compareHybrid, type HybridTime } from '#message-passing/hybrid-clock'

test('hybrid timestamps are ordered by wall-clock reading, and then by counter', () => {
  const at = (wallMs: number, counter: number): HybridTime => ({ wallMs, counter })
  const times = [at(2, 0), at(10, 0), at(2, 10), at(2, 9), at(1, 99)]
  const inOrder = times.sort(compareHybrid).map(({ wallMs, counter }) => `${wallMs}/${counter}`)
  expect(inOrder, 'reading first, then counter, both as numbers').toEqual(['1/99', '2/0', '2/9', '2/10', '10/0'])
  expect(compareHybrid(at(3, 4), at(3, 4)), 'equal times').toBe(0)
})
