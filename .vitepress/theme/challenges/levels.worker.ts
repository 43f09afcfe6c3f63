/** The worker that runs the levels of one solution. */
import { errorMessage } from '#message-passing/error-message'
import { loadLevels } from './load-levels.ts'
import type { LevelMessage, Setup } from './messages.ts'

const PROGRESS_INTERVAL_MS = 100

const post = (message: LevelMessage): void => self.postMessage(message)

self.onmessage = ({ data: setup }: MessageEvent<Setup>) => {
  let loaded: ReturnType<typeof loadLevels> | undefined
  let postedMs = 0
  self.onmessage = async ({ data: level }: MessageEvent<number>) => {
    try {
      loaded ??= loadLevels(setup)
      const run = await loaded
      post({ kind: 'started' })
      let wasChecking: boolean | undefined
      const outcome = await run(level, (progress) => {
        if (progress.isChecking === wasChecking && performance.now() - postedMs < PROGRESS_INTERVAL_MS) return
        wasChecking = progress.isChecking
        postedMs = performance.now()
        post({ kind: 'progress', progress })
      })
      post({ kind: 'outcome', outcome })
    } catch (error) {
      post({ kind: 'problem', text: errorMessage(error) })
    }
  }
}
