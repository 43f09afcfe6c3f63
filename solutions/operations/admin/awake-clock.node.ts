/** The clock of the `kv` commands. It leaves out a pause of this machine, so that a command doesn't blame a node for it. */
import type { CancelTimer, Clock } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { pausedMs } from '#sim/awake-time.node'

export class AwakeClock implements Clock {
  readonly #real = new RealClock()

  now(): number {
    const pausedBeforeMs = pausedMs()
    const realMs = this.#real.now()
    // A pause can also fall between these readings.
    return pausedMs() === pausedBeforeMs ? realMs - pausedBeforeMs : this.now()
  }

  schedule(delayMs: number, wake: () => void): CancelTimer {
    const pausedBeforeMs = pausedMs()
    const dueMs = this.now() + delayMs
    let cancel = this.#real.schedule(delayMs, () => {
      const remainingMs = dueMs - this.now()
      if (pausedMs() > pausedBeforeMs && remainingMs > 0) cancel = this.schedule(remainingMs, wake)
      else wake()
    })
    return () => cancel()
  }
}
