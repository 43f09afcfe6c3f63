/** Combines the signals of a call. */

/**
 * Like `AbortSignal.any`, but whenever the result is asked whether it has aborted, it first calls `poll` and asks its
 * sources. A deadline then counts even if its timer has had no turn yet.
 */
export function combineSignals(sources: readonly AbortSignal[], poll: () => void = () => {}): AbortSignal {
  const signal = AbortSignal.any([...sources])
  let isPolling = false // Node itself reads these properties while it aborts a signal
  const polled = (name: string): PropertyDescriptor => ({
    get() {
      if (!isPolling) {
        isPolling = true
        poll()
        sources.some(({ aborted }) => aborted)
        isPolling = false
      }
      return Reflect.get(AbortSignal.prototype, name, signal)
    },
  })
  return Object.defineProperties(signal, { aborted: polled('aborted'), throwIfAborted: polled('throwIfAborted') })
}
