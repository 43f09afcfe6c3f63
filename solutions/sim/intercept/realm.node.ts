/**
 * Jest runs a test file in a *realm* of its own: a `node:vm` context with its own `Date`, `Math`, `console` and `process`. The
 * simulator always runs in Node's main realm, and patches the test's too.
 */
import timers from 'node:timers'

export type Realm = typeof globalThis

const realSetImmediate = timers.setImmediate

/** Returns the main realm, and that of `code` if it is another. Throws if the simulator can't work in one of them. */
export function realmsOf(code: object): readonly Realm[] {
  const realms: Realm[] =
    code instanceof Function ? [globalThis] : [globalThis, code.constructor.constructor('return globalThis')()]
  for (const { setImmediate, setTimeout } of realms) {
    if (setImmediate === undefined)
      throw new TypeError(
        'simulate needs the timers of Node, which jsdom hides; start the test file with /** @jest-environment node */',
      )
    if (setImmediate !== realSetImmediate || 'clock' in setTimeout) {
      const advice = 'Call jest.useRealTimers() or vi.useRealTimers() first'
      throw new TypeError(`simulate cannot run while fake timers are installed; it brings its own clock. ${advice}`)
    }
  }
  return realms
}
