/** Links and evaluates the modules that one process imports, in the order that the language specifies. */
import { isBuiltin } from 'node:module'
import type { Binding, Links } from '#sim/process/esm.node'

type Getters = readonly (readonly [name: string, get: () => unknown])[]
/** A module's exports, by name. */
export type Namespace = Record<string, unknown>

/** A module as `import` sees it. */
export interface ModuleRecord {
  readonly namespace: Namespace
  /** Makes the exports known, as far as that is possible without running any module. */
  link(): void
  /** Runs the module unless it has started. Returns a promise only if a top-level `await` is involved. */
  evaluate(): Promise<unknown> | undefined
}

/** What an ES module needs from its loader. */
export interface ModuleSource {
  readonly links: Links
  /** Whether an imported name must exist. In TypeScript, it may be a type. */
  readonly checksImports: boolean
  find(specifier: string): ModuleRecord
  /** Calls the module's generator function. */
  instantiate(imports: Namespace, onExports: (getters: Getters) => void): Iterator<unknown> | AsyncIterator<unknown>
}

/** One process's instance of an ES module. */
export class EsModule implements ModuleRecord {
  readonly namespace = createNamespace()
  readonly #source: ModuleSource
  readonly #dependencies = new Map<string, ModuleRecord>()
  #body: Iterator<unknown> | AsyncIterator<unknown> | undefined
  #hasStarted = false
  #hasAllExports = false
  #pending: Promise<unknown> | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(source: ModuleSource) {
    this.#source = source
  }

  link(): void {
    this.#rememberFailure(() => {
      if (this.#body !== undefined) return
      const { links, find, instantiate } = this.#source
      for (const specifier of links.specifiers) this.#dependencies.set(specifier, find(specifier))
      const imports: Namespace = Object.create(null)
      this.#bind(imports, links.imports)
      this.#bind(this.namespace, links.reexports)
      this.#body = instantiate(imports, (getters) => {
        for (const [name, get] of getters) define(this.namespace, name, get)
      })
      void this.#body.next()
      for (const dependency of this.#dependencies.values()) dependency.link()
      this.#exportStars()
    })
  }

  evaluate(): Promise<unknown> | undefined {
    this.#rememberFailure(() => {
      if (this.#hasStarted) return
      this.#hasStarted = true
      const waits = [...this.#dependencies.values()].flatMap((dependency) => dependency.evaluate() ?? [])
      this.#pending = waits.length === 0 ? this.#run() : Promise.all(waits).then(() => this.#run())
    })
    return this.#pending
  }

  #run(): Promise<unknown> | undefined {
    this.#exportStars() // the names of a CommonJS module are known only now
    if (this.#source.checksImports) this.#checkImports()
    this.#hasAllExports = true
    const step = this.#body?.next()
    return step instanceof Promise ? step : undefined
  }

  #checkImports(): void {
    const { imports, reexports } = this.#source.links
    for (const { specifier, imported } of [...imports, ...reexports]) {
      const module = this.#dependencies.get(specifier)
      const isComplete = module instanceof EsModule ? module.#hasAllExports : isBuiltin(specifier)
      if (imported !== undefined && module !== undefined && isComplete && !(imported in module.namespace))
        throw new SyntaxError(`The requested module '${specifier}' does not provide an export named '${imported}'`)
    }
  }

  #bind(owner: Namespace, bindings: readonly Binding[]): void {
    for (const { specifier, imported, name } of bindings) {
      const namespace = this.#dependencies.get(specifier)?.namespace
      define(owner, name, () => (imported === undefined ? namespace : namespace?.[imported]))
    }
  }

  #exportStars(): void {
    for (const specifier of this.#source.links.stars) {
      const namespace = this.#dependencies.get(specifier)?.namespace ?? {}
      for (const name of Object.keys(namespace))
        if (name !== 'default') define(this.namespace, name, () => namespace[name])
    }
  }

  /** A module that has failed fails again for every importer. */
  #rememberFailure(step: () => void): void {
    if (this.#failure !== undefined) throw this.#failure.error
    try {
      step()
    } catch (error) {
      this.#failure = { error }
      throw error
    }
  }
}

/** Presents what `require` returns to `import`: as the default export, and each of its properties as a named export. */
export function requiredModule(require: () => unknown, isCommonJs: boolean): ModuleRecord {
  const namespace = createNamespace()
  const evaluate = () => {
    if ('default' in namespace) return undefined
    const exports = require()
    const members = Object(exports)
    const isNamespace = Object.getPrototypeOf(members) === null && members[Symbol.toStringTag] === 'Module'
    define(namespace, 'default', () => (isNamespace ? members.default : exports))
    if (isCommonJs && !isNamespace) define(namespace, 'module.exports', () => exports)
    for (const name of Object.getOwnPropertyNames(members)) define(namespace, name, () => members[name])
    return undefined
  }
  return { namespace, link: () => {}, evaluate }
}

function createNamespace(): Namespace {
  return Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } })
}

/** The first definition of a name wins. */
function define(owner: Namespace, name: string, get: () => unknown): void {
  if (!(name in owner)) Object.defineProperty(owner, name, { get, enumerable: true })
}
