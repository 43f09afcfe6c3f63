/** The declaration of minikv's steps, and their order. */
import { expect, test } from 'vitest'
import { isRequired } from '#minikv-checks/harness/model'
import { CHECKS } from '#minikv-checks/registry.node'
import { compareIds, hasReached, isBefore, stepOf } from '#minikv-checks/step-order'
import { STEP_IDS } from '#minikv-checks/steps'
import { CHECKPOINTS } from '../../chapters/commands/minikv/steps.ts'

test('steps are in the order of the book, and checkpoints in that of their numbers', () => {
  const ids = ['4b', '5a', '5a.2', '5a.10', '5b', '5b.1', '7e', '10a']
  for (const [at, id] of ids.entries()) expect(ids.filter((other) => isBefore(other, id))).toEqual(ids.slice(0, at))
})

test('the steps are declared in the order of their IDs', () => {
  expect(STEP_IDS.toSorted(compareIds)).toEqual(STEP_IDS)
})

test('a step includes its checkpoints, and begins with the first of them', () => {
  const ids = ['5a', '5b', '5b.1', '5b.2', '5b.10', '5c']
  expect(ids.filter((id) => hasReached(id, '5b.2'))).toEqual(['5b', '5b.2', '5b.10', '5c'])
  expect(ids.filter((id) => hasReached(id, '5b'))).toEqual(ids.slice(1))
})

test('an unknown step is an error, and not the first step', () => {
  expect(() => compareIds('5a', '7')).toThrow('minikv has no step "7"')
  expect(() => stepOf('7z.1')).toThrow('minikv has no step "7z.1"')
  // @ts-expect-error -- the compiler knows the checkpoints
  expect(isBefore('5a', '5c.1')).toBe(true)
})

test('every checkpoint has checks, and every check has a declared checkpoint', () => {
  const ids = STEP_IDS.flatMap((step) =>
    CHECKS[step].map(({ checkpoint }) => (checkpoint ? `${step}.${checkpoint}` : step)),
  )
  expect([...new Set(ids)].sort(compareIds)).toEqual(CHECKPOINTS.map(({ id }) => id))
})

test('a program may refuse SET with NX until the step that adds it', () => {
  expect(['7d.7', '7e'].map((id) => isRequired(['SET', 'a', '1', 'NX'], id))).toEqual([false, true])
  expect(isRequired(['SET', 'a', '1'], '1a')).toBe(true)
})
