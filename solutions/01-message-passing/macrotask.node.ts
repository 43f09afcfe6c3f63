/**
 * Waits for one turn of Node's event loop. Microtasks run before the next turn, so by then every promise that does not
 * depend on an external event has settled.
 */
export function macrotask(): Promise<void> {
  return new Promise((resolve) => immediates.schedule(resolve))
}

/**
 * Lets consecutive macrotasks share a turn of the event loop, which saves its system calls, until the returned function
 * is called. Promises still settle, because Node also runs the microtasks between two immediates of one turn. But a
 * macrotask may overtake other immediates, so this suits only a simulation whose programs can't call `setImmediate`.
 */
export function batchMacrotasks(): () => void {
  return immediates.batch()
}

const BATCH_SIZE = 64

/** An immediate that is set during a turn runs in the next one, so a batch sets its immediates in advance. */
class Immediates {
  readonly #waiting: (() => void)[] = []
  #batchers = 0
  #pending = 0

  batch(): () => void {
    this.#batchers += 1
    return () => {
      this.#batchers -= 1
    }
  }

  schedule(wake: () => void): void {
    if (this.#batchers === 0) return void setImmediate(wake)
    this.#waiting.push(wake)
    if (this.#waiting.length <= this.#pending) return
    for (let count = 0; count < BATCH_SIZE; count++) setImmediate(this.#wakeNext)
    this.#pending += BATCH_SIZE
  }

  readonly #wakeNext = (): void => {
    this.#pending -= 1
    this.#waiting.shift()?.()
  }
}

/** There is one instance, because a thread has one event loop. */
const immediates = new Immediates()
