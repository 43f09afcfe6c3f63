/** Compiles the program under test to JavaScript. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Esbuild from 'esbuild'
import type { Entry, Manifest } from '#minikv-checks/harness/manifest'
import type { ProgramFiles } from '#minikv-checks/harness/program-files.node'
import { wrap } from '#minikv-checks/harness/story'
import type { Failure } from '#minikv-checks/report'
import { encodingError } from '#serialization/bytes/source-encoding'
import type { Precompiled } from '#sim/process/compiler.node'
import { oneLine } from '#sim/report/message'

const COMMON = { platform: 'node', target: `node${process.versions.node}`, logLevel: 'silent' } as const
/** The statement with which our prompt prints a reply, in any formatter's style. */
const GIVEN_REPLY = /^\s*process\.stdout\.write\(\s*`.*`,\s*['"]latin1['"]/m

/** The file that describes a compiled program to a worker, or why there is none. */
export type Compiled = { readonly file: string } | { readonly failure: Failure }

/** Returns esbuild, which a bundle of the checks leaves out. */
export function loadEsbuild(): typeof Esbuild {
  return createRequire(import.meta.url)('esbuild') // an import would put it into a bundle of this module
}

/** Remembers the JavaScript of the latest program, because a save changes few of its files. */
class Transpiler {
  readonly #latest = new Map<string, { readonly source: string; readonly result: Esbuild.TransformResult }>()
  #folder: string | undefined

  async transpile(files: ProgramFiles, name: string): Promise<Esbuild.TransformResult> {
    if (files.folder !== this.#folder) this.#latest.clear()
    this.#folder = files.folder
    const sourcefile = resolve(files.folder, name)
    const [source, latest] = [files.read(sourcefile) ?? '', this.#latest.get(sourcefile)]
    if (latest?.source === source) return latest.result
    const result = await loadEsbuild().transform(source, {
      ...{ ...COMMON, sourcefile, sourcemap: true, loader: /\.[cm]?js$/.test(sourcefile) ? 'js' : 'ts' },
      ...(sourcefile.endsWith('.cts') && { format: 'cjs' }),
      ...(sourcefile.endsWith('.json') && { loader: 'json', format: 'cjs' }),
    })
    this.#latest.set(sourcefile, { source, result })
    return result
  }
}

const transpiler = new Transpiler()

/**
 * Verifies an entry file and its imports, and compiles them for a worker. The simulator runs each as a module of its own
 * under its real path, so `import.meta` and stack traces are as in Node. Use a new `output` folder for each version.
 */
export async function compileProgram(files: ProgramFiles, entry: Entry, output: string): Promise<Compiled> {
  const { folder } = files
  if (files.read(join(folder, entry)) === undefined)
    return { failure: { text: `The program has no file ${entry} yet.` } }
  let modules: Manifest['modules']
  try {
    const { metafile } = await loadEsbuild().build({
      ...{ ...COMMON, format: 'esm', bundle: true, write: false, metafile: true, tsconfigRaw: {} },
      ...{ absWorkingDir: folder, entryPoints: [`./${entry}`], plugins: [ownImportsOnly(files)] },
    })
    const sources = Object.entries(metafile.inputs).filter(([name]) => !isBuiltin(name))
    const compiled = sources.map(async ([name, { imports }]) => [
      resolve(folder, name),
      await compileFile(files, name, imports),
    ])
    modules = Object.fromEntries(await Promise.all(compiled))
  } catch (error) {
    const [first]: readonly Esbuild.Message[] = Object(error).errors ?? []
    if (first === undefined) throw error
    return { failure: { ...describe(first, files), isLoadError: true } }
  }
  mkdirSync(output, { recursive: true })
  const source = join(folder, entry)
  const manifest: Manifest = { folder, modules, entry: entry === 'main.ts' ? source : writeImporter(source, output) }
  const file = join(output, 'program.json')
  writeFileSync(file, JSON.stringify({ ...manifest, hasGivenPrompt: hasGivenPrompt(files) } satisfies Manifest))
  return { file }
}

/** Only a reader who writes the core has a position. In step 7e, they may replace the prompt. */
function hasGivenPrompt(files: ProgramFiles): boolean {
  if (!existsSync(join(files.folder, '.checkpoint.json'))) return false
  return GIVEN_REPLY.test(files.read(join(files.folder, 'prompt.ts')) ?? '')
}

async function compileFile(
  files: ProgramFiles,
  name: string,
  found: Esbuild.Metafile['inputs'][string]['imports'],
): Promise<Precompiled> {
  const { code, map } = await transpiler.transpile(files, name)
  const own = found.filter(({ external, path }) => !external && !isBuiltin(path))
  const imports = Object.fromEntries(own.map(({ path, original = path }) => [original, resolve(files.folder, path)]))
  return { code, map, imports }
}

/** Writes a program that imports a module, offers its exports to the check, and keeps running. */
function writeImporter(source: string, output: string): string {
  const file = join(output, 'exports.mjs')
  const url = JSON.stringify(pathToFileURL(source).href)
  writeFileSync(file, `import * as all from ${url}\nprocess.minikvExports = all\nsetInterval(() => {}, 2 ** 30)\n`)
  return file
}

/**
 * Loads the program from `files`, and rejects packages. A built-in module becomes a list of its exports, so that esbuild
 * finds a name that it lacks.
 */
function ownImportsOnly(files: ProgramFiles): Esbuild.Plugin {
  return {
    name: 'own imports only',
    setup(build) {
      build.onResolve({ filter: /^/ }, ({ path, resolveDir, kind }) => {
        if (isBuiltin(path) && kind !== 'import-statement') return { external: true }
        if (isBuiltin(path)) return { namespace: 'node', path: path.replace(/^node:/, '') }
        const imported = resolve(resolveDir, path)
        if (path.startsWith('.') && imported.startsWith(join(files.folder, '/'))) {
          const namesFolder = /(?:^|\/)\.{0,2}$/.test(path) // such as './log/' or '..'
          const found = files.resolve(namesFolder ? join(imported, 'index') : imported)
          return found === undefined ? undefined : { path: found }
        }
        const text = `it imports "${path}". minikv may import only Node's built-in modules, such as "node:fs", and the files in its own folder, such as "./store.ts"`
        return { errors: [{ text }] }
      })
      build.onLoad({ filter: /^/, namespace: 'file' }, ({ path }) => {
        const contents = files.read(path)
        if (contents !== undefined) return { contents, loader: 'default' }
        return { errors: [{ text: `${files.nameOf(path)} is missing or unreadable` }] }
      })
      build.onLoad({ filter: /^/, namespace: 'node' }, ({ path }) => {
        const names = new Set(['default', ...Object.keys(createRequire(import.meta.url)(`node:${path}`))])
        return { contents: `let any; export { ${[...names].map((name) => `any as ${JSON.stringify(name)}`)} }` }
      })
    },
  }
}

function describe({ text, location }: Esbuild.Message, files: ProgramFiles): Failure {
  const sentence = (reason: string) => wrap(`The program cannot be loaded: ${oneLine(reason)}.`).slice(0, 8)
  const head = sentence(text.replace(/\.$/, ''))
  if (location === null) return { text: head.join('\n') }
  const path = resolve(files.folder, location.file)
  const place = { file: files.nameOf(path), line: location.line }
  const wrongEncoding = existsSync(path) ? encodingError(place.file, readFileSync(path)) : undefined
  if (wrongEncoding !== undefined) return { text: sentence(wrongEncoding).join('\n'), place }
  const source = wrap(`    at ${place.file}:${place.line}\n    ${location.lineText.trim().replace(/\p{Cc}/gu, ' ')}`)
  return { text: [...head, ...source].join('\n'), place }
}
