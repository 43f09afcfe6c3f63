/** `require` and `import` for one process. Each process has its own loader, and so its own instance of every module. */
import fs from 'node:fs'
import Module, { createRequire } from 'node:module'
import { dirname, isAbsolute, join, resolve as resolvePath, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { type HostProcess, outsideHosts } from '#sim/host-process.node'
import type { BuiltIns } from '#sim/process/built-ins.node'
import type { Compiled, Compiler } from '#sim/process/compiler.node'
import { withEvaluators } from '#sim/process/esm.node'
import { overlay, type ProcessGlobals } from '#sim/process/globals.node'
import { EsModule, type ModuleRecord, type Namespace, requiredModule } from '#sim/process/module-record.node'
import { ownModule } from '#sim/process/own-modules.node'
import { type LoadKind, packageNameOf } from '#sim/process/resolve.node'

/**
 * Packages that attach themselves to the real process for good, so that each fresh copy would leak. None of them keeps state
 * that one host could observe in another.
 */
const ALWAYS_SHARED: readonly string[] = ['undici', 'reflect-metadata', 'graceful-fs']

/** What a specifier may leave out of a file's path. */
const ENDINGS = ['', '.js', '.json', '.ts', '/index.js']

/** The `module` of a CommonJS file. */
interface CommonJsModule {
  exports: unknown
  loaded: boolean
  readonly filename: string
  readonly path: string
  readonly children: CommonJsModule[]
  require(specifier: string): unknown
}

/** The process that a loader belongs to, and what it shares with other processes. */
export interface LoaderContext {
  readonly compiler: Compiler
  readonly builtIns: BuiltIns
  readonly host: HostProcess
  readonly globals: ProcessGlobals
}

/** Returns a new function with Node's constructor, so that `new Module()` gets the prototype of one process. */
function moduleConstructor(): object {
  return function ProcessModule(id?: string, parent?: unknown) {
    return Reflect.construct(Module, [id, parent], new.target)
  }
}

export class Loader {
  readonly #context: LoaderContext
  readonly #compiler: Compiler
  readonly #entry: string
  readonly #sharedPackages: ReadonlySet<string>
  readonly #cache: Record<string, CommonJsModule | undefined> = Object.create(null)
  /** The exports of the built-in and shared modules that the process has required. */
  readonly #shared = new Map<string, unknown>()
  readonly #records = new Map<string, ModuleRecord>()
  /** What differs in the process's `node:module`. module-alias replaces `_resolveFilename`, and Next.js `prototype.require`. */
  readonly #hooks = Object.assign(moduleConstructor(), {
    _cache: this.#cache,
    prototype: this.#createPrototype(),
    _extensions: { ...Reflect.get(Module, '_extensions') },
    _resolveFilename: (specifier: string, { filename }: CommonJsModule) =>
      this.#resolve(specifier, filename, 'require'),
    createRequire: (from: string | URL) => {
      const path = String(from).startsWith('file:') ? fileURLToPath(from) : String(from)
      return this.#createRequire(this.#createModule(path.endsWith(sep) ? join(path, 'index.js') : path))
    },
    register: () => {},
  })
  readonly #nodeModule = overlay(Module, this.#hooks)
  /** The real graceful-fs may have copied Node's functions before the simulation, and would then bypass `ProcessFiles`. */
  readonly #gracefulFs = overlay(fs, { gracefulify: (target: unknown) => target })

  constructor(context: LoaderContext, entry: string, shared: readonly string[]) {
    this.#context = context
    this.#compiler = context.compiler
    this.#entry = entry
    this.#sharedPackages = new Set([...ALWAYS_SHARED, ...shared])
    Object.assign(this.#hooks.prototype, { constructor: this.#nodeModule })
  }

  /** Links the entry file. A module with top-level `await` is ready to start one microtask later. */
  linkMain(): void {
    this.#recordOf(this.#entry).link()
  }

  /** Runs the entry file. Returns a promise if it uses top-level `await`. */
  runMain(): Promise<unknown> | undefined {
    return evaluate(this.#recordOf(this.#entry))
  }

  /** A file that only the process's own file system has is found by its path. */
  #resolve(specifier: string, parent: string, kind: LoadKind): string {
    try {
      return this.#compiler.resolve(specifier, parent, kind)
    } catch (error) {
      const request = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
      if (!request.startsWith('.') && !isAbsolute(request)) throw error
      const paths = ENDINGS.map((ending) => resolvePath(dirname(parent), request + ending))
      const file = paths.find((path) => this.#context.host.files?.changedText?.(path) !== undefined)
      if (file === undefined) throw error
      return file
    }
  }

  #compile(file: string): Compiled {
    return this.#compiler.compile(file, this.#context.host.files?.changedText?.(file))
  }

  #isShared(file: string, specifier: string): boolean {
    if (file.startsWith('node:') || file.endsWith('.node')) return true
    return !specifier.startsWith('.') && this.#sharedPackages.has(packageNameOf(specifier))
  }

  #requireShared(file: string, specifier: string): unknown {
    const { builtIns, globals, host } = this.#context
    if (file === 'node:process') return globals.process
    if (file === 'node:module') return this.#nodeModule
    if (specifier === 'graceful-fs') return this.#gracefulFs
    const require = createRequire(this.#entry)
    const load = () => outsideHosts(() => require(file))
    if (!file.startsWith('node:')) {
      builtIns.addSharedPackage()
      return file in require.cache ? load() : builtIns.keepingChanges(load)
    }
    const exports = ownModule(file, host) ?? load()
    builtIns.addModule(exports)
    return exports
  }

  #require(file: string, specifier: string, parent?: CommonJsModule): unknown {
    const known = this.#cache[file]
    if (known !== undefined) return known.exports
    if (this.#isShared(file, specifier)) {
      if (!this.#shared.has(file)) this.#shared.set(file, this.#requireShared(file, specifier))
      return this.#shared.get(file)
    }
    const isEsm = this.#compile(file).links !== undefined
    const module = this.#createModule(file, parent)
    this.#cache[file] = module
    try {
      if (isEsm) module.exports = this.#requireEsm(file)
      else
        this.#instantiate(file).call(
          module.exports,
          module.exports,
          this.#createRequire(module),
          module,
          file,
          module.path,
        )
    } catch (error) {
      delete this.#cache[file]
      throw error
    }
    module.loaded = true
    parent?.children.push(module)
    return module.exports
  }

  #requireEsm(file: string): unknown {
    const record = this.#recordOf(file)
    if (evaluate(record) !== undefined) {
      const error = new Error(`require() cannot load ${file}, which uses top-level await; use import()`)
      throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' })
    }
    const { namespace } = record
    if ('module.exports' in namespace) return namespace['module.exports']
    if (!('default' in namespace)) return namespace
    return Object.create(null, { __esModule: { value: true }, ...Object.getOwnPropertyDescriptors(namespace) })
  }

  #createPrototype(): Record<string, unknown> {
    const load = (specifier: string, parent: CommonJsModule = this.#createModule(this.#entry)): unknown =>
      this.#require(this.#hooks._resolveFilename(specifier, parent), specifier, parent)
    return {
      __proto__: Module.prototype,
      constructor: Module,
      require(this: CommonJsModule | undefined, specifier: string): unknown {
        return load(specifier, this?.filename ? this : undefined)
      },
    }
  }

  #createModule(filename: string, parent?: CommonJsModule): CommonJsModule {
    const isMain = filename === this.#entry
    const module = {
      __proto__: this.#hooks.prototype,
      id: isMain ? '.' : filename,
      filename,
      path: dirname(filename),
      paths: [],
      exports: {},
      loaded: false,
      parent: isMain ? null : parent,
      children: [],
    }
    return module as unknown as CommonJsModule // it inherits `require`
  }

  #createRequire(module: CommonJsModule): (specifier: string) => unknown {
    const { filename } = module
    const require = (specifier: string): unknown => module.require(specifier)
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      options !== undefined || Module.isBuiltin(specifier)
        ? createRequire(filename).resolve(specifier, options)
        : this.#hooks._resolveFilename(specifier, module)
    resolve.paths = (specifier: string) => createRequire(filename).resolve.paths(specifier)
    require.resolve = resolve
    require.cache = this.#cache
    require.extensions = this.#hooks._extensions
    require.main = filename === this.#entry ? module : this.#cache[this.#entry]
    return require
  }

  #find(specifier: string, parent: string): ModuleRecord {
    try {
      const path = /^\.{1,2}\/.*[%?#]/s.test(specifier) ? new URL(specifier, pathToFileURL(parent)).href : specifier
      return this.#recordOf(this.#resolve(path, parent, 'import'), specifier)
    } catch (error) {
      if (Object(error).code === 'MODULE_NOT_FOUND') Object(error).code = 'ERR_MODULE_NOT_FOUND'
      throw error
    }
  }

  #recordOf(file: string, specifier = ''): ModuleRecord {
    const known = this.#records.get(file)
    if (known !== undefined) return known
    const links = this.#isShared(file, specifier) ? undefined : this.#compile(file).links
    const record =
      links === undefined
        ? requiredModule(() => this.#require(file, specifier), !/^node:|\.json$/.test(file))
        : new EsModule({
            links,
            checksImports: this.#compile(file).checksImports,
            find: (each) => this.#find(each, file),
            instantiate: (imports, onExports) => this.#instantiate(file, imports)(onExports),
          })
    this.#records.set(file, record)
    if (file.startsWith('node:')) record.evaluate()
    return record
  }

  #instantiate(file: string, imports?: Namespace) {
    const dynamicImport = async (specifier: unknown) => {
      const record = this.#find(String(specifier), file)
      await record.link() // the importer finishes first
      await record.evaluate()
      return record.namespace
    }
    const { process, global } = this.#context.globals
    const { instantiate, usesImport, usesMeta } = this.#compile(file)
    this.#context.builtIns.addProgramFile(instantiate)
    const ownImport = usesImport ? withEvaluators(dynamicImport) : undefined
    return instantiate(process, global, global, ownImport, usesMeta ? this.#metaOf(file) : undefined, imports)
  }

  #metaOf(filename: string): object {
    const url = pathToFileURL(filename).href
    const resolve = (specifier: string) => {
      if (specifier.startsWith('.')) return new URL(specifier, url).href
      const file = this.#resolve(specifier, filename, 'import')
      return file.startsWith('node:') ? file : pathToFileURL(file).href
    }
    return { url, filename, dirname: dirname(filename), main: filename === this.#entry, resolve }
  }
}

function evaluate(record: ModuleRecord): Promise<unknown> | undefined {
  record.link()
  return record.evaluate()
}
