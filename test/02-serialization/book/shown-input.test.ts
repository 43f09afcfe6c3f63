import { expect, test } from 'vitest'
import { sourceOf } from '../fixtures/input.ts'

test('a failure shows the offset and the end of the source that was created last', ({ task }) => {
  expect(sourceOf('00 80 80 01 01', 1, 3)).toMatchObject({ at: 1, end: 3 })
  expect(task.context.describeInput?.()).toBe('Input: <00 80 80 01 01>, read from offset 1, with the end at 3')
  expect(sourceOf('ac 02')).toMatchObject({ at: 0, end: 2 })
  expect(task.context.describeInput?.()).toBe('Input: <ac 02>, read from offset 0')
})
