/** Lets a test control the global timers. */
import { onTestFinished, vi } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'

/** Runs `setTimeout` on the returned clock until the end of the test, for code that takes no clock. */
export function virtualTimeouts(): VirtualClock {
  const clock = new VirtualClock()
  const clearReal = clearTimeout
  vi.stubGlobal('setTimeout', (wake: () => void, ms = 0) => {
    const cancel = clock.schedule(ms, wake)
    return Object.assign(cancel, { unref: () => cancel })
  })
  vi.stubGlobal('clearTimeout', (timer: NodeJS.Timeout | (() => void)) =>
    typeof timer === 'function' ? timer() : clearReal(timer),
  )
  onTestFinished(() => void vi.unstubAllGlobals())
  return clock
}
