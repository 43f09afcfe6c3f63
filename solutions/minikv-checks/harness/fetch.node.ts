/**
 * Gives each simulated process its own connection pool for `fetch`. The workers' bundle has this module in place of the
 * package undici, and uses the copy that is part of Node. Loading that takes 70 ms, so it happens only on demand.
 */
import { outsideHosts } from '#sim/host-process.node'
import { interception } from '#sim/intercept/interception.node'

/** Loads Node's `fetch`. Call it once, outside the simulated hosts, before a program uses it. */
export function enableFetch(): void {
  // Node 20 compiles its HTTP parser in the background. The first run would not wait for that, and differ from a rerun.
  Object.assign(WebAssembly, {
    compile: async (bytes: BufferSource) => new WebAssembly.Module(bytes),
    instantiate: async (source: WebAssembly.Module | BufferSource, imports?: WebAssembly.Imports) => {
      if (source instanceof WebAssembly.Module) return new WebAssembly.Instance(source, imports)
      const module = new WebAssembly.Module(source)
      return { module, instance: new WebAssembly.Instance(module, imports) }
    },
  })
  void new Headers()
  interception.adoptDispatchers()
}

/** Creates a pool of the class that Node's own has. The simulator calls it with `new`. */
export function Agent(): object {
  const [newer, older] = [2, 1].map((version) =>
    Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`)),
  )
  const Pool = outsideHosts(() => (newer ?? older).constructor)
  return new Pool()
}
