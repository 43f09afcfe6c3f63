/** Gives each process its own default connection pool for `fetch` and undici, which call it the *global dispatcher*. */
import { Agent, type Dispatcher, Dispatcher1Wrapper } from 'undici'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'

/**
 * Where all copies of undici, including the one behind `fetch`, keep the global dispatcher, and how to create one. A service may
 * depend on undici 7 or older, which uses the first key, and whose handlers a plain `Agent` rejects.
 */
const DISPATCHERS = new Map<symbol, () => Dispatcher>([
  [Symbol.for('undici.globalDispatcher.1'), () => new Dispatcher1Wrapper(new Agent())],
  [Symbol.for('undici.globalDispatcher.2'), () => new Agent()],
])

export class GlobalDispatchers {
  readonly #routers = new Map<symbol, Dispatcher>()

  /** Replaces each global dispatcher by one that forwards to the running process's own. */
  patch(patches: Patches): void {
    for (const [key, create] of DISPATCHERS) {
      const shared: Dispatcher | undefined = Reflect.get(globalThis, key)
      if (shared === undefined) continue
      const router: Dispatcher = new Proxy(shared, {
        get: (_, name) => {
          const dispatcher = currentProcess.getStore()?.copyOf(router, create) ?? shared
          const value: unknown = Reflect.get(dispatcher, name)
          return typeof value === 'function' && name !== 'constructor' ? value.bind(dispatcher) : value
        },
      })
      this.#routers.set(key, router)
      patches.set(globalThis, key, router)
    }
  }

  /**
   * If the process has called `setGlobalDispatcher`, restricts the effect to that process. The property can't have a setter, so
   * the run calls this method after each event.
   */
  reclaim(process: HostProcess | undefined): void {
    for (const [key, router] of this.#routers) {
      const dispatcher: unknown = Reflect.get(globalThis, key)
      if (dispatcher === router) continue
      if (process?.os !== undefined) process.copies.set(router, dispatcher)
      Reflect.set(globalThis, key, router)
    }
  }
}
