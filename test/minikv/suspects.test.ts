/** The task that a report names when a scenario fails, and every direct check passes. */
import { expect, test } from 'vitest'
import { suspectOf } from '#minikv-checks/contracts/suspects'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { tasksUpTo } from '#minikv-checks/tasks/tasks'

const tasks = tasksUpTo('7a.2')

test.for([
  { files: ['pipeline.ts', 'service.ts', 'connection.ts'], suspect: 'pipeline.ts' },
  { files: ['peers.ts', 'reconnector.ts', 'pipeline.ts'], suspect: 'reconnector.ts' },
  { files: ['cluster.ts', 'pipeline.ts', 'connection.ts'], suspect: undefined },
])('an exception with the stack $files points to $suspect', ({ files, suspect }) => {
  const stack = files.map((file) => ({ file, line: 1 }))
  const place = stack[0] ?? expect.unreachable()
  expect(suspectOf({ text: '', place, stack }, '7a.2', tasks)?.task.file).toBe(suspect)
})

test.for([
  [LESSONS.silentConnections, 'reconnector.ts'],
  [LESSONS.shutdown, 'shutdown.ts'],
] as const)('a failure that links to %s points to %s, even from a later checkpoint', ([lesson, file]) => {
  expect(suspectOf({ text: '', lesson }, '7a.2', tasks)?.task.file).toBe(file)
})

test('a failure without a stack that matches no task points to the latest, if there is any', () => {
  const failure = { text: '', lesson: LESSONS.shutdown }
  expect(suspectOf(failure, '5d', tasksUpTo('2a.2'))?.task.file).toBe('record.ts')
  expect(suspectOf(failure, '5d', [])).toBeUndefined()
})
