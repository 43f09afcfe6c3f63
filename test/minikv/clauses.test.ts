/** The tasks, their direct checks and their planted mistakes name the same things. */
import { expect, test } from 'vitest'
import { CONTRACTS } from '#minikv-checks/contracts/contracts.node'
import { TASKS } from '#minikv-checks/tasks/tasks'
import { keyOfTask } from '../../chapters/commands/minikv/core/ownership.ts'
import { MISTAKES } from './other-core/mistakes.ts'

test('each clause has a demand and a planted mistake', () => {
  expect(CONTRACTS.map(({ checkpoint, file }) => `${checkpoint} ${file}`).sort()).toEqual(TASKS.map(keyOfTask).sort())
  expect(new Map(Object.entries(MISTAKES).map(([key, edits]) => [key, Object.keys(edits).sort()]))).toEqual(
    new Map(TASKS.map((task) => [keyOfTask(task), task.clauses.map(({ name }) => name).sort()])),
  )
})
