/**
 * Gives each simulated process its own connection pool for `fetch`. The workers' bundle has this module in place of the
 * package undici, and uses the copy that is part of Node. Loading that takes 70 ms, so it happens only on demand.
 */
import { outsideHosts } from '#sim/host-process.node'
import { interception } from '#sim/intercept/interception.node'

/** Loads Node's `fetch`. Call it once, outside the simulated hosts, before a program uses it. */
export function enableFetch(): void {
  void new Headers()
  interception.adoptDispatchers()
}

/** Creates a pool of the class that Node's own has. The simulator calls it with `new`. */
export function Agent(): object {
  const dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.2'))
  const Pool = outsideHosts(() => dispatcher.constructor)
  return new Pool()
}
