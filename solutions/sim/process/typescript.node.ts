/**
 * Compiles TypeScript with the application's own compiler and `tsconfig.json`, one file at a time. `quorum/sim` brings no
 * compiler, so that an application in JavaScript doesn't have to install one.
 */
import Module, { createRequire } from 'node:module'
import { dirname, resolve } from 'node:path'
import { runInNewContext } from 'node:vm'
import type * as Esbuild from 'esbuild'
import type TypeScript from 'typescript'
import { findSource, readText } from '#sim/process/resolve.node'

/** Matches the paths of files that need the TypeScript compiler. */
export const TYPESCRIPT_FILE = /\.[cm]?tsx?$/
const EXTENDS_DEPTH_MAX = 20

/** The `compilerOptions` of a `tsconfig.json`. `baseUrl` is absolute. */
export interface CompilerOptions {
  readonly baseUrl?: string
  readonly paths?: Readonly<Record<string, readonly string[]>>
  /** The folder of the file that sets `paths`. */
  readonly pathsFolder?: string
  readonly target?: string
  readonly emitDecoratorMetadata?: boolean
}

/** JavaScript, and its source map as JSON. */
export interface Transpiled {
  readonly code: string
  readonly map?: string | undefined
}

/** Reads a `tsconfig.json` and the files that it extends. */
export function readCompilerOptions(file: string, depth = 0): CompilerOptions {
  if (depth > EXTENDS_DEPTH_MAX) throw new RangeError(`${file} extends itself`)
  // JSON with comments and trailing commas is JavaScript.
  const [config = {}] = runInNewContext(`[${readText(file)}\n]`, {}, { filename: file })
  const [folder, own] = [dirname(file), structuredClone(config.compilerOptions ?? {})]
  const inherited = [config.extends ?? []].flat().map((name: string) => {
    const found = [name, `${name}.json`, `${name}/tsconfig.json`].map((each) => tryResolve(file, each))
    const base = found.find((each) => each?.endsWith('.json'))
    if (base === undefined) throw new Error(`${file} extends ${name}, which does not exist`)
    return readCompilerOptions(base, depth + 1)
  })
  if (own.baseUrl !== undefined) own.baseUrl = resolve(folder, own.baseUrl)
  return Object.assign({}, ...inherited, own, own.paths && { pathsFolder: folder })
}

/** Returns the file that `paths` or `baseUrl` gives for a specifier, if there is one. */
export function resolveAlias(
  specifier: string,
  { baseUrl, paths = {}, pathsFolder = '' }: CompilerOptions,
): string | undefined {
  const candidates = Object.entries(paths)
    .sort(([a], [b]) => `${b}*`.indexOf('*') - `${a}*`.indexOf('*'))
    .flatMap(([pattern, targets]) => {
      const [prefix = '', suffix] = pattern.split('*')
      if (suffix === undefined) return specifier === pattern ? targets : []
      if (!specifier.startsWith(prefix) || !specifier.endsWith(suffix)) return []
      return targets.map((each) =>
        each.replace('*', () => specifier.slice(prefix.length, specifier.length - suffix.length)),
      )
    })
  return [...candidates, ...(baseUrl === undefined ? [] : [specifier])]
    .map((each) => findSource(resolve(baseUrl ?? pathsFolder, each)))
    .find((file) => file !== undefined && !file.endsWith('.d.ts'))
}

/** Prefers esbuild, which starts sooner, unless the project needs decorator metadata, as NestJS and TypeORM do. */
export function transpile(source: string, file: string, isEsm: boolean, options: CompilerOptions): Transpiled {
  const require = createRequire(file)
  const esbuild = [file, tryResolve(file, 'tsx'), tryResolve(file, 'vite')]
    .map((from) => from && tryResolve(from, 'esbuild'))
    .find((path) => path !== undefined)
  if (esbuild !== undefined && !options.emitDecoratorMetadata) {
    const { transformSync }: typeof Esbuild = require(esbuild)
    return transformSync(source, {
      ...(!isEsm && { format: 'cjs', logOverride: { 'empty-import-meta': 'error' } }),
      loader: file.endsWith('x') ? 'tsx' : 'ts',
      target: `node${process.versions.node}`,
      sourcefile: file,
      sourcemap: true,
      tsconfigRaw: JSON.stringify({ compilerOptions: options }),
    })
  }
  const typescript = tryResolve(file, 'typescript') && require('typescript')
  if (typescript?.transpileModule !== undefined) return transpileModule(typescript, source, file, isEsm, options)
  const strip: unknown = Reflect.get(Module, 'stripTypeScriptTypes')
  if (typeof strip === 'function' && !options.emitDecoratorMetadata) return { code: strip(source) }
  const compiler = options.emitDecoratorMetadata ? 'typescript@5' : 'esbuild'
  throw new Error(
    `it needs a TypeScript compiler. Run "npm install --save-dev ${compiler}", or pass the built JavaScript to sim.process`,
  )
}

function transpileModule(
  ts: typeof TypeScript,
  source: string,
  fileName: string,
  isEsm: boolean,
  given: CompilerOptions,
): Transpiled {
  const { options } = ts.convertCompilerOptionsFromJson({ target: 'es2021', ...given }, dirname(fileName))
  const { outputText, sourceMapText, diagnostics } = ts.transpileModule(source, {
    fileName,
    reportDiagnostics: true,
    compilerOptions: {
      esModuleInterop: options.module !== ts.ModuleKind.CommonJS || Number.parseInt(ts.version, 10) > 5,
      ...options,
      ...(options.target === ts.ScriptTarget.ESNext && { target: ts.ScriptTarget.ES2022 }), // Node has no decorators
      ...{ module: isEsm ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS, sourceMap: true, inlineSourceMap: false },
    },
  })
  const { file, start = 0, messageText } = diagnostics?.find((each) => each.file !== undefined) ?? {}
  if (file === undefined) return { code: outputText, map: sourceMapText }
  const { line, character } = file.getLineAndCharacterOfPosition(start)
  throw new SyntaxError(`${ts.flattenDiagnosticMessageText(messageText, '\n')} (${line + 1}:${character + 1})`)
}

function tryResolve(from: string, specifier: string): string | undefined {
  try {
    return createRequire(from).resolve(specifier)
  } catch {
    return undefined
  }
}
