import { expect, test } from 'vitest'
import { isStop, nextStop } from '#minikv-checks/tasks/stops'
import { isPlumbing } from '../../chapters/commands/minikv/core/ownership.ts'
import { CHECKPOINTS } from '../../chapters/commands/minikv/steps.ts'

test('a reader who writes the core stops at every task, and at the checkpoints that an experiment needs', () => {
  const disagreeing = CHECKPOINTS.filter((checkpoint) => isStop(checkpoint.id) === isPlumbing(checkpoint))
  expect(disagreeing.map(({ id }) => id)).toEqual(['3a.2', '3b.2', '5b.1', '5d', '7d.5'])
})

test.each([
  ['1a.1', '1b.1'],
  ['1b.1', '1b.2'],
  ['2a.2', '2b'],
  ['4b', '5a.3'],
  ['7d.7', '7e'],
  ['7e', undefined],
])('the stop after %s is %s', (checkpoint, stop) => {
  expect(nextStop(checkpoint)).toBe(stop)
})
