/**
 * Measures real time for limits on a program's work. The system's clock also runs while this process can't: after
 * Ctrl+Z, in a paused virtual machine, and on some systems during sleep. A limit that counted that time would blame
 * correct code.
 */

const TICK_MS = 250
/** A longer gap between two readings counts as this long. */
const GAP_MS_MAX = 1_000

/** Like `setTimeout`, but a pause of the process counts as one short tick. */
export class AwakeTimer {
  readonly #ticks: NodeJS.Timeout
  #elapsedMs = 0

  /** Calls `onExpired` once, and keeps the process alive until then. */
  constructor(limitMs: number, onExpired: () => void) {
    const tickMs = Math.min(limitMs, TICK_MS)
    this.#ticks = setInterval(() => {
      this.#elapsedMs += tickMs
      if (this.#elapsedMs < limitMs) return
      this.stop()
      onExpired()
    }, tickMs)
  }

  /** Begins the wait again, unless the timer has stopped. */
  reset(): void {
    this.#elapsedMs = 0
  }

  stop(): void {
    clearInterval(this.#ticks)
  }
}

/** A stopwatch for a loop that reads it in every turn. It starts at the first reading. */
export class AwakeStopwatch {
  #elapsedMs = 0
  #readAtMs: number | undefined

  elapsedMs(): number {
    const nowMs = performance.now()
    this.#elapsedMs += Math.min(nowMs - (this.#readAtMs ?? nowMs), GAP_MS_MAX)
    this.#readAtMs = nowMs
    return this.#elapsedMs
  }
}
