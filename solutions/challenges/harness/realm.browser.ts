/** What the harness needs from the browser itself. `realm.node` is its counterpart. */

/** The platform's own `Date`. */
export const RealDate: DateConstructor = Date

/** The platform's own global object. */
export const realGlobals: object = globalThis

/** Passes the reasons of unhandled rejections to `report`, until the returned function is called. */
export function catchRejections(report: (reason: unknown) => void): () => void {
  const listener = (event: PromiseRejectionEvent): void => {
    event.preventDefault()
    event.stopImmediatePropagation()
    report(event.reason)
  }
  globalThis.addEventListener('unhandledrejection', listener, true)
  return () => globalThis.removeEventListener('unhandledrejection', listener, true)
}
