/**
 * Waits for one turn of Node's event loop. Microtasks run before the next turn, so by then every promise that does not
 * depend on an external event has settled.
 */
export function macrotask(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
