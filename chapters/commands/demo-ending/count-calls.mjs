/**
 * `npm run chapter N mine` preloads this file, to count the calls of the reader's functions for `call-counts.ts`.
 *
 * Its hook must get each file before tsx removes the comments, whose tags identify those functions. So it is imported
 * before tsx, and is JavaScript.
 */
import module from 'node:module'
import { isMainThread } from 'node:worker_threads'

const CHAPTERS = new URL('../../', import.meta.url).href

/**
 * This version deprecates `module.register`. Earlier ones need it, because tsx may use it there, and a hook of
 * `registerHooks` would then get compiled code.
 */
const SYNC_HOOKS_NODE_MIN = 26

if (isMainThread) {
  const counts = new Map()
  globalThis.exerciseCalls = counts
  globalThis.onExerciseCall = (place) => counts.set(place, (counts.get(place) ?? 0) + 1)
  process.execArgv = process.execArgv.filter((flag) => flag !== `--import=${import.meta.url}`) // for child processes
  if (Number.parseInt(process.versions.node, 10) < SYNC_HOOKS_NODE_MIN) module.register(import.meta.url)
  else {
    const mark = await loadMarker()
    module.registerHooks({
      load: (url, context, next) => (isReaders(url) ? mark(url, next(url, context)) : next(url, context)),
    })
  }
}

/** The hook for `module.register`. */
export async function load(url, context, next) {
  const loaded = await next(url, context)
  return isReaders(url) ? (await loadMarker())(url, loaded) : loaded
}

function isReaders(url) {
  return url.startsWith(CHAPTERS) && /^\d\d-.*\.ts$/.test(url.slice(CHAPTERS.length))
}

async function loadMarker() {
  const { withMarks } = await import('../exercise-runner/mark-calls.ts')
  return (url, loaded) => ({
    ...loaded,
    source: withMarks(`chapters/${url.slice(CHAPTERS.length)}`, Buffer.from(loaded.source).toString()),
  })
}
