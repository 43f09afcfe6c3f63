/**
 * `npm run chapter N mine` preloads this file, to count the calls of the reader's functions for `call-counts.ts`.
 *
 * Its hook must get each file before tsx removes the comments, whose tags identify those functions. So it is imported
 * before tsx, and is JavaScript.
 */
import { registerHooks } from 'node:module'
import { isMainThread } from 'node:worker_threads'

const CHAPTERS = new URL('../../', import.meta.url).href

if (isMainThread) {
  const counts = new Map()
  globalThis.exerciseCalls = counts
  globalThis.onExerciseCall = (place) => counts.set(place, (counts.get(place) ?? 0) + 1)
  process.execArgv = process.execArgv.filter((flag) => flag !== `--import=${import.meta.url}`) // for child processes
  const { withMarks } = await import('../exercise-runner/mark-calls.ts')
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context)
      if (!isReaders(url)) return loaded
      const path = `chapters/${url.slice(CHAPTERS.length)}`
      return { ...loaded, source: withMarks(path, Buffer.from(loaded.source).toString()) }
    },
  })
}

function isReaders(url) {
  return url.startsWith(CHAPTERS) && /^\d\d-.*\.ts$/.test(url.slice(CHAPTERS.length))
}
