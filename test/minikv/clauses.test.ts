/** The tasks, their direct checks and their planted mistakes name the same things. */
import { expect, test } from 'vitest'
import { CONTRACTS } from '#minikv-checks/contracts/contracts.node'
import { TASKS } from '#minikv-checks/tasks/tasks'
import { keyOfTask } from '../../chapters/commands/minikv/core/ownership.ts'
import { MISTAKES } from './other-core/mistakes.ts'

test('each task has a direct check, and each clause an entry among the planted mistakes', () => {
  expect(CONTRACTS.map(({ checkpoint, file }) => `${checkpoint} ${file}`).sort()).toEqual(TASKS.map(keyOfTask).sort())
  expect(new Map(Object.entries(MISTAKES).map(([key, edits]) => [key, Object.keys(edits).sort()]))).toEqual(
    new Map(TASKS.map((task) => [keyOfTask(task), task.clauses.map(({ name }) => name).sort()])),
  )
})

// `integration/direct-checks.test.ts` requires each mistake to fail its own clause, which takes a demand.
test('only a clause that demands nothing goes without a mistake', () => {
  const exempt = Object.entries(MISTAKES).flatMap(([key, edits]) =>
    Object.keys(edits).flatMap((name) => (edits[name] === null ? [`${key} ${name}`] : [])),
  )
  expect(exempt).toEqual(['1b.1 channel.ts unlimited'])
})
