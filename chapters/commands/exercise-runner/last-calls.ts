/** A setup file that records on a failed check which of the reader's functions it called last. See `mark-calls.ts`. */
import { beforeEach } from 'vitest'
import type {} from './check-meta.ts'

const CALLS_MAX = 3

beforeEach(({ task, onTestFailed }) => {
  const calledAt = new Map<string, number>()
  let count = 0
  Reflect.set(globalThis, 'onExerciseCall', (place: string) => calledAt.set(place, ++count))
  onTestFailed(() => {
    const newestFirst = [...calledAt].sort(([, left], [, right]) => right - left)
    task.meta.lastCalls = newestFirst.slice(0, CALLS_MAX).map(([place]) => place)
  })
})
