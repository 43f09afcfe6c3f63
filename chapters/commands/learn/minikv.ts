/** The part of `npm run learn` that follows the recommended route, on which the reader writes minikv. */
import type { Exercise } from '../exercises.ts'
import { isUnstarted } from '../minikv/progress/passes.ts'
import type { Step } from '../minikv/steps.ts'
import { Watcher, type WatchOptions } from './watcher.ts'

const QUIT_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Checks minikv on every save. Resolves to the number of an exercise that the reader saves, or to `undefined` if they quit. */
export async function watchMinikv(
  root: string,
  exercises: readonly Exercise[],
  options: WatchOptions,
  named?: Step,
): Promise<string | undefined> {
  const end = new AbortController()
  const quit = () => end.abort()
  let saved: string | undefined
  const onSaved = (number: string) => {
    saved = number
    end.abort()
  }
  const watcher = new Watcher(root, exercises, onSaved, options)
  for (const signal of QUIT_SIGNALS) process.on(signal, quit)
  try {
    const { watch } = await import('../minikv/checking/watch.ts') // loads the simulator, which the exercises don't need
    const first = isUnstarted(root) ? '1.1' : '7.1'
    await watch(root, end.signal, `To do an exercise instead, save its file, or run npm run learn ${first}`, named)
    return saved
  } finally {
    watcher.close()
    for (const signal of QUIT_SIGNALS) process.off(signal, quit)
  }
}
