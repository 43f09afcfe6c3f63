/** Resolves and compiles each file once, so that starting a process only has to call functions. */
import { existsSync } from 'node:fs'
import { isBuiltin, SourceMap } from 'node:module'
import { dirname, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { compileFunction, runInThisContext } from 'node:vm'
import { errorMessage } from '#message-passing/error-message'
import { outsideHosts } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'
import { IMPORT, IMPORTS, type Links, META, rewriteModule, rewriteScript } from '#sim/process/esm.node'
import { findUp, type LoadKind, packageOf, readText, resolveModule } from '#sim/process/resolve.node'
import {
  type CompilerOptions,
  readCompilerOptions,
  resolveAlias,
  type Transpiled,
  TYPESCRIPT_FILE,
  transpile,
} from '#sim/process/typescript.node'

/** Marks the stack frames that a source map has to translate. */
const MAPPED = 'sim-mapped-'
const MAPPED_FRAME = new RegExp(`${MAPPED}(\\S+):(\\d+):(\\d+)`, 'g')
const DEPENDENCY = /[\\/]node_modules[\\/]/
const PARAMETERS = ['process', 'globalThis', 'global', IMPORT, META, IMPORTS]

/** A file as a function. `links` is undefined for CommonJS. */
export interface Compiled {
  /** Takes the values of `PARAMETERS`, and returns Node's CommonJS wrapper or the generator that `esm.node.ts` describes. */
  readonly instantiate: (...scope: unknown[]) => (...args: unknown[]) => Iterator<unknown> | AsyncIterator<unknown>
  readonly links: Links | undefined
  /** Whether the function needs a value for `IMPORT`. */
  readonly usesImport: boolean
  /** Whether it needs one for `META`. */
  readonly usesMeta: boolean
  /** Whether an imported name must exist. In TypeScript, it may be a type. */
  readonly checksImports: boolean
}

/** A file that a harness has compiled to JavaScript, without its imports of types. */
export interface Precompiled {
  readonly code: string
  /** The source map, as JSON. */
  readonly map: string
  /** The file that each relative specifier names. */
  readonly imports: Readonly<Record<string, string>>
}

export class Compiler {
  /** By the importing file, and then by the specifier. A combined key would have to be built and hashed at every `require`. */
  readonly #resolved = {
    import: new Map<string, Map<string, string>>(),
    require: new Map<string, Map<string, string>>(),
  }
  readonly #compiled = new Map<string, Compiled>()
  readonly #options = new Map<string, CompilerOptions>()
  readonly #maps = new Map<string, SourceMap>()
  #provided: ReadonlyMap<string, Precompiled> = new Map()
  /** The latest version of each provided file. It outlasts `refresh`, so that V8 keeps what it has optimized. */
  readonly #reusable = new Map<string, { readonly version: string; readonly compiled: Compiled }>()
  #hasCycle = false
  #isDebugged = false

  /** Uses this JavaScript in place of the files' contents, until the next call. */
  provide(modules: ReadonlyMap<string, Precompiled>): void {
    this.#provided = modules
    this.#hasCycle = [...modules.keys()].some((file) => this.#dependenciesOf(file).includes(file))
    this.refresh()
  }

  /** From now on, each script has its file's name and an inline source map, by which a debugger finds its breakpoints. */
  prepareForDebugger(): void {
    this.#isDebugged = true
    this.#reusable.clear()
    this.refresh()
  }

  /** Forgets the application's own files, which may have changed since the last simulation. */
  refresh(): void {
    for (const cache of [...Object.values(this.#resolved), this.#compiled, this.#options, this.#maps])
      for (const key of cache.keys()) if (!DEPENDENCY.test(key)) cache.delete(key)
  }

  resolve(specifier: string, parent: string, kind: LoadKind): string {
    const known = cached(this.#resolved[kind], parent, () => new Map<string, string>())
    return cached(known, specifier, () => {
      const { imports = {} } = this.#provided.get(parent) ?? {}
      if (Object.hasOwn(imports, specifier)) return String(imports[specifier])
      const path = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
      if (this.#provided.has(path)) return path // it need not be on the disk
      const mayBeAlias = TYPESCRIPT_FILE.test(parent) && !specifier.startsWith('.') && !isBuiltin(specifier)
      return (mayBeAlias && resolveAlias(specifier, this.#optionsOf(parent))) || resolveModule(specifier, parent, kind)
    })
  }

  /**
   * Like Node, treats a file that no `type` or extension declares as ESM if it doesn't compile as CommonJS. `text` takes the
   * place of the file's content.
   */
  compile(file: string, text?: string): Compiled {
    return cached(text === undefined ? this.#compiled : new Map<string, Compiled>(), file, () => {
      const isCommonJs = /\.(?:c[jt]s|json)$/.test(file)
      const isEsm = !isCommonJs && (/\.m[jt]s$/.test(file) || packageOf(file)?.type === 'module')
      let cause: unknown
      for (const asEsm of isEsm || isCommonJs ? [isEsm] : [false, true]) {
        try {
          return this.#compileAs(file, asEsm, text)
        } catch (error) {
          cause = error
        }
      }
      throw new SyntaxError(`cannot load ${file}: ${errorMessage(cause)}`)
    })
  }

  /** Makes stack traces name the lines of the original source. */
  patchStackTraces(patches: Patches): void {
    const previous: typeof Error.prepareStackTrace | undefined = Error.prepareStackTrace
    patches.set(Error, 'prepareStackTrace', (error: Error, frames: NodeJS.CallSite[]) => {
      const isOurs = this.#isDebugged || frames.some((frame) => frame.getScriptNameOrSourceURL()?.startsWith(MAPPED))
      if (!isOurs && previous !== undefined) return previous(error, frames)
      const lines = frames.map((frame) =>
        this.#textOf(frame).replace(MAPPED_FRAME, (_, file, line, column) =>
          this.#original(decodeURIComponent(file), line - 1, column),
        ),
      )
      return [Error.prototype.toString.call(error), ...lines].join('\n    at ')
    })
  }

  #textOf(frame: NodeJS.CallSite): string {
    const file = (this.#isDebugged && frame.getFileName()) || ''
    return this.#maps.has(file) ? String(frame).replace(file, () => mappedName(file)) : String(frame)
  }

  #original(file: string, line: number, column: number): string {
    const entry = this.#maps.get(file)?.findEntry(line - 1, column - 1) ?? {}
    const { originalSource = file, originalLine = line - 1, originalColumn = column - 1 } = Object(entry)
    const source = originalSource.startsWith('file:')
      ? fileURLToPath(originalSource)
      : resolve(dirname(file), originalSource)
    return `${TYPESCRIPT_FILE.test(file) ? file : source}:${originalLine + 1}:${originalColumn + 1}`
  }

  #compileAs(file: string, isEsm: boolean, text: string | undefined): Compiled {
    const { code, map } = this.#javaScriptOf(file, isEsm, text)
    if (map !== undefined) this.#maps.set(file, new SourceMap(JSON.parse(map)))
    const previous = this.#reusable.get(file)
    const copiesImports = isEsm && this.#hasConstantImports(file)
    const version = `${isEsm} ${copiesImports} ${code}`
    if (previous?.version === version) return previous.compiled
    const esm = isEsm ? rewriteModule(code, copiesImports) : undefined
    let body =
      esm?.code ?? `return (function (exports, require, module, __filename, __dirname) {\n${rewriteScript(code)}\n})`
    if (map !== undefined)
      body += this.#isDebugged
        ? `\n//# sourceMappingURL=${inlineMap(file, map)}`
        : `\n//# sourceURL=${mappedName(file)}`
    // The wrapper takes the first line. V8 applies no offset to a `sourceURL`, so `patchStackTraces` does.
    const origin = { filename: file, lineOffset: map === undefined ? -1 : 0 }
    // V8 lets a debugger read a source map before a script runs, but not before a compiled function does.
    const instantiate = this.#isDebugged
      ? runInThisContext(`(function (${PARAMETERS}) {${body}\n})`, origin)
      : compileFunction(body, PARAMETERS, origin)
    const compiled = {
      instantiate: instantiate as Compiled['instantiate'], // `body` returns such a function
      links: esm?.links,
      usesImport: body.includes(IMPORT),
      usesMeta: isEsm && body.includes(META),
      checksImports: this.#provided.has(file) || !TYPESCRIPT_FILE.test(file),
    }
    if (this.#provided.has(file)) this.#reusable.set(file, { version, compiled })
    return compiled
  }

  /** Whether each import has its final value when the module starts. Only a provided program is known well enough. */
  #hasConstantImports(file: string): boolean {
    if (!this.#provided.has(file) || this.#hasCycle) return false
    return this.#dependenciesOf(file).every((each) => !this.compile(each).links?.hasVariableExports)
  }

  /** Returns the files that a provided file imports, directly or indirectly. */
  #dependenciesOf(file: string): readonly string[] {
    const importsOf = (each: string) => Object.values(this.#provided.get(each)?.imports ?? {})
    const reached = new Set(importsOf(file))
    for (const each of reached) for (const next of importsOf(each)) reached.add(next)
    return [...reached]
  }

  #javaScriptOf(file: string, isEsm: boolean, text: string | undefined): Transpiled {
    const provided = this.#provided.get(file)
    if (provided !== undefined) return { code: provided.code.replace(/^#!.*/, ''), map: provided.map }
    const source = (text ?? readText(file)).replace(/^#!.*/, '')
    if (file.endsWith('.json'))
      return { code: `module.exports = JSON.parse(${JSON.stringify(JSON.stringify(JSON.parse(source)))})` }
    if (TYPESCRIPT_FILE.test(file)) return transpile(source, file, isEsm, this.#optionsOf(file))
    const hasMap = !DEPENDENCY.test(file) && existsSync(`${file}.map`)
    return { code: source, map: hasMap ? readText(`${file}.map`) : undefined }
  }

  #optionsOf(file: string): CompilerOptions {
    const config = findUp(file, 'tsconfig.json')
    return config === undefined ? {} : cached(this.#options, config, () => readCompilerOptions(config))
  }
}

function mappedName(file: string): string {
  return MAPPED + encodeURIComponent(file).replaceAll("'", '%27')
}

/** Returns a source map as a URL, moved down by the wrapper's line. */
function inlineMap(file: string, json: string): string {
  const map = JSON.parse(json)
  const moved = { ...map, sources: [pathToFileURL(file).href], mappings: `;${map.mappings}` }
  return `data:application/json;base64,${Buffer.from(JSON.stringify(moved)).toString('base64')}`
}

/** Computes outside the process, or the first run would use random numbers and timers that later runs don't. */
function cached<T>(cache: Map<string, T>, key: string, compute: () => T): T {
  const known = cache.get(key)
  if (known !== undefined) return known
  const value = outsideHosts(compute)
  cache.set(key, value)
  return value
}
