/** Limits how long a client waits. */

export const DEADLINE_MS = 4_000

/** Resolves to undefined if the promise takes too long. The work itself continues. */
export function withTimeout<T>(work: Promise<T>, ms: number): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), Math.max(1, ms))
    work.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}
