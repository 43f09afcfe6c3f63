/** V8's flags for the processes that run tests. With every core busy, V8's background threads compete with the tests. */

/**
 * Node 20 has no mid-tier compiler, and spends about a quarter of a run on optimising functions, most of which are hot
 * for only one test. A larger budget delays that. Later versions reject the flag.
 */
const COMPILER_FLAGS = process.versions.node.startsWith('20.') ? ['--interrupt-budget=400000'] : []

/** Simulations allocate many short-lived objects, so a larger young generation saves time on garbage collection. */
export const V8_FLAGS: readonly string[] = ['--max-semi-space-size=64', ...COMPILER_FLAGS]
