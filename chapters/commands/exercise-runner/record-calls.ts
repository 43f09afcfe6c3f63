/** A setup file that records on each check which of the reader's functions it called. See `mark-calls.ts`. */
import { beforeEach } from 'vitest'
import type {} from './check-meta.ts'

beforeEach(({ task, onTestFinished }) => {
  const calledAt = new Map<string, number>()
  let count = 0
  Reflect.set(globalThis, 'onExerciseCall', (place: string) => calledAt.set(place, ++count))
  onTestFinished(() => {
    const newestFirst = [...calledAt].sort(([, left], [, right]) => right - left)
    task.meta.calls = { places: newestFirst.map(([place]) => place), count }
  })
})
