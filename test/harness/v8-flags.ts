/** V8's flags for the processes that run tests. With every core busy, V8's background threads compete with the tests. */

/** Simulations allocate many short-lived objects, so a larger young generation saves time on garbage collection. */
export const V8_FLAGS: readonly string[] = ['--max-semi-space-size=64']
