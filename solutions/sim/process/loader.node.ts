/** `require` and `import` for one process. Each process has its own loader, and so its own instance of every module. */
import fs from 'node:fs'
import Module, { createRequire } from 'node:module'
import { dirname, join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { outsideHosts } from '#sim/host-process.node'
import type { Compiler } from '#sim/process/compiler.node'
import { withEvaluators } from '#sim/process/esm.node'
import { overlay, type ProcessGlobals } from '#sim/process/globals.node'
import { EsModule, type ModuleRecord, type Namespace, requiredModule } from '#sim/process/module-record.node'
import { packageNameOf } from '#sim/process/resolve.node'
import { TYPESCRIPT_FILE } from '#sim/process/typescript.node'

/**
 * Packages that attach themselves to the real process for good, so that each fresh copy would leak. None of them keeps state
 * that one host could observe in another.
 */
const ALWAYS_SHARED: readonly string[] = ['undici', 'reflect-metadata', 'graceful-fs']

/** The `module` of a CommonJS file. */
interface CommonJsModule {
  exports: unknown
  loaded: boolean
  readonly filename: string
  readonly children: CommonJsModule[]
}

export class Loader {
  readonly #compiler: Compiler
  readonly #entry: string
  readonly #globals: ProcessGlobals
  readonly #shared: ReadonlySet<string>
  readonly #cache: Record<string, CommonJsModule | undefined> = Object.create(null)
  readonly #records = new Map<string, ModuleRecord>()
  /** What differs in the process's `node:module`. Packages such as module-alias replace `_resolveFilename`. */
  readonly #hooks = {
    _cache: this.#cache,
    _extensions: { ...Reflect.get(Module, '_extensions') },
    _resolveFilename: (specifier: string, { filename }: CommonJsModule) =>
      this.#compiler.resolve(specifier, filename, 'require'),
    createRequire: (from: string | URL) => {
      const path = String(from).startsWith('file:') ? fileURLToPath(from) : String(from)
      return this.#createModule(path.endsWith(sep) ? join(path, 'index.js') : path).require
    },
    register: () => {},
  }
  readonly #nodeModule = overlay(Module, this.#hooks)
  /** The real graceful-fs may have copied Node's functions before the simulation, and would then bypass `ProcessFiles`. */
  readonly #gracefulFs = overlay(fs, { gracefulify: (target: unknown) => target })

  constructor(compiler: Compiler, entry: string, globals: ProcessGlobals, shared: readonly string[]) {
    this.#compiler = compiler
    this.#entry = entry
    this.#globals = globals
    this.#shared = new Set([...ALWAYS_SHARED, ...shared])
  }

  /** Links the entry file. A module with top-level `await` is ready to start one microtask later. */
  linkMain(): void {
    this.#recordOf(this.#entry).link()
  }

  /** Runs the entry file. Returns a promise if it uses top-level `await`. */
  runMain(): Promise<unknown> | undefined {
    return evaluate(this.#recordOf(this.#entry))
  }

  #isShared(file: string, specifier: string): boolean {
    return file.startsWith('node:') || file.endsWith('.node') || this.#shared.has(packageNameOf(specifier))
  }

  #require(file: string, specifier: string, parent?: CommonJsModule): unknown {
    const known = this.#cache[file]
    if (known !== undefined) return known.exports
    if (file === 'node:process') return this.#globals.process
    if (file === 'node:module') return this.#nodeModule
    if (specifier === 'graceful-fs') return this.#gracefulFs
    if (this.#isShared(file, specifier)) return outsideHosts(() => createRequire(this.#entry)(file))
    const isEsm = this.#compiler.compile(file).links !== undefined
    const module = this.#createModule(file, parent)
    this.#cache[file] = module
    try {
      if (isEsm) module.exports = this.#requireEsm(file)
      else this.#instantiate(file).call(module.exports, module.exports, module.require, module, file, module.path)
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

  #createModule(filename: string, parent?: CommonJsModule) {
    const find = (specifier: string): string => this.#hooks._resolveFilename(specifier, module)
    const require = (specifier: string): unknown => this.#require(find(specifier), specifier, module)
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      options !== undefined || Module.isBuiltin(specifier)
        ? createRequire(filename).resolve(specifier, options)
        : find(specifier)
    resolve.paths = (specifier: string) => createRequire(filename).resolve.paths(specifier)
    const isMain = filename === this.#entry
    const module = {
      id: isMain ? '.' : filename,
      filename,
      path: dirname(filename),
      paths: Array.of<string>(),
      exports: {} as unknown, // the module may replace it with any value
      loaded: false,
      parent: isMain ? null : parent,
      children: Array.of<CommonJsModule>(),
      constructor: this.#nodeModule,
      require,
    }
    require.resolve = resolve
    require.cache = this.#cache
    require.extensions = this.#hooks._extensions
    require.main = (isMain ? module : this.#cache[this.#entry]) as CommonJsModule | undefined // ends a cycle of inferred types
    return module
  }

  #find(specifier: string, parent: string): ModuleRecord {
    try {
      const path = /^\.{1,2}\//.test(specifier) ? new URL(specifier, pathToFileURL(parent)).href : specifier
      return this.#recordOf(
        this.#compiler.resolve(/[%?#]/.test(specifier) ? path : specifier, parent, 'import'),
        specifier,
      )
    } catch (error) {
      if (Object(error).code === 'MODULE_NOT_FOUND') Object(error).code = 'ERR_MODULE_NOT_FOUND'
      throw error
    }
  }

  #recordOf(file: string, specifier = ''): ModuleRecord {
    const known = this.#records.get(file)
    if (known !== undefined) return known
    const links = this.#isShared(file, specifier) ? undefined : this.#compiler.compile(file).links
    const record =
      links === undefined
        ? requiredModule(() => this.#require(file, specifier))
        : new EsModule({
            links,
            checksImports: !TYPESCRIPT_FILE.test(file),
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
    const { process, global } = this.#globals
    return this.#compiler
      .compile(file)
      .instantiate(process, global, global, withEvaluators(dynamicImport), imports && this.#metaOf(file), imports)
  }

  #metaOf(filename: string): object {
    const url = pathToFileURL(filename).href
    const resolve = (specifier: string) => {
      if (specifier.startsWith('.')) return new URL(specifier, url).href
      const file = this.#compiler.resolve(specifier, filename, 'import')
      return file.startsWith('node:') ? file : pathToFileURL(file).href
    }
    return { url, filename, dirname: dirname(filename), main: filename === this.#entry, resolve }
  }
}

function evaluate(record: ModuleRecord): Promise<unknown> | undefined {
  record.link()
  return record.evaluate()
}
