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
  return construct(2)
}

/** Adapts a pool to undici 7 and older, with Node's own class. The simulator calls it with `new`. */
export function Dispatcher1Wrapper(agent: object): object {
  return construct(1, agent)
}

function construct(version: 1 | 2, ...args: unknown[]): object {
  const key = Symbol.for(`undici.globalDispatcher.${version}`)
  const Dispatcher = outsideHosts(() => Reflect.get(globalThis, key).constructor)
  return new Dispatcher(...args)
}
