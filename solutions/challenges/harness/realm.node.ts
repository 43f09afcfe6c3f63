/** What the harness needs from Node itself. `realm.browser` is its counterpart. */

/** The platform's own `Date`. */
export const RealDate: DateConstructor = Date

/** The platform's own global object. */
export const realGlobals: object = globalThis

/** Passes the reasons of unhandled rejections to `report`, until the returned function is called. */
export function catchRejections(report: (reason: unknown) => void): () => void {
  process.on('unhandledRejection', report)
  return () => void process.off('unhandledRejection', report)
}
