import { describe, expect, test } from 'vitest'
import type { Operation } from '#key-value-service/checker/history'
import { mayComeNext } from '#key-value-service/linearizable'
import { showOnFailure } from '../harness/input.ts'

/** Builds answered operations from `[calledAt, answeredAt]` pairs. */
function operations(...times: readonly (readonly [number, number])[]): readonly Operation[] {
  return times.map(([calledAt, answeredAt]) => ({ client: 'Ada', input: '', output: '', calledAt, answeredAt }))
}

const nonePlaced = { first: 0, ahead: [] }

/** Calls `mayComeNext`, and shows its arguments if the check fails. */
function nextAmong(...[all, placed]: Parameters<typeof mayComeNext>): readonly number[] {
  const lines = all.map(({ calledAt, answeredAt }, number) => {
    const isPlaced = number < placed.first || placed.ahead.includes(number)
    return `  ${number}  ${' '.repeat(3 * calledAt)}|${'-'.repeat(3 * (answeredAt - calledAt) - 1)}| ${calledAt} to ${answeredAt}${isPlaced ? ', placed' : ''}`
  })
  showOnFailure(
    () =>
      `Input: first ${placed.first}, ahead [${placed.ahead.join(', ')}], and these operations:\n${lines.join('\n')}`,
  )
  return mayComeNext(all, placed)
}

describe('mayComeNext', () => {
  test('returns all concurrent operations', () => {
    expect(
      nextAmong(operations([0, 9], [1, 8], [2, 7]), nonePlaced),
      'every unplaced operation must be returned, unless another was answered before its call',
    ).toEqual([0, 1, 2])
  })

  test('omits an operation that was called after an unplaced one returned', () => {
    expect(
      nextAmong(operations([0, 9], [1, 3], [2, 8], [4, 5]), nonePlaced),
      'an operation must be left out if it was called after the earliest answer of any unplaced operation',
    ).toEqual([0, 1, 2])
  })

  test('includes an operation that was called exactly when another returned', () => {
    expect(
      nextAmong(operations([0, 3], [3, 5]), nonePlaced),
      'an operation that is called exactly when another is answered overlaps it, and must be included',
    ).toEqual([0, 1])
  })

  test('omits placed operations, and includes those that only they had to precede', () => {
    const all = operations([0, 9], [1, 3], [2, 8], [4, 5])
    expect(
      nextAmong(all, { first: 0, ahead: [1] }),
      'a placed operation must be left out, and must not hold back later ones',
    ).toEqual([0, 2, 3])
    expect(
      nextAmong(all, { first: 1, ahead: [2] }),
      'an operation must be left out if it was called after the earliest answer of any unplaced operation',
    ).toEqual([1])
  })

  test('returns nothing when all operations are placed', () => {
    expect(
      nextAmong(operations([0, 1], [2, 3]), { first: 2, ahead: [] }),
      'operations below `first` are placed, and must be left out',
    ).toEqual([])
  })
})
