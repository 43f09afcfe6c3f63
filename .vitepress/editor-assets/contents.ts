/**
 * Generates the files that the editor downloads on demand: the TypeScript compiler, its standard library, the book's
 * modules without any solution, and the sources of the checks.
 */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { minifySync, normalizePath } from 'vite'
import { ts } from '../../chapters/commands/compiler/compiler.mjs'
import type { Exercise } from '../../chapters/commands/contents/exercises.ts'
import { isLinked } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { CONTRACTS } from '../../chapters/commands/minikv/core/given.ts'
import { MINE, readSources } from '../../chapters/commands/minikv/folder.ts'
import { taggedParts } from '../../chapters/commands/reader-files/stub.ts'
import { DESIGNS_FOLDER } from '../challenges.ts'
import { resolveImportsTable } from '../checks/modules.ts'
import {
  type BookSources,
  LIBRARY_FOLDER,
  type Library,
  resolutionKey,
  type SourceFiles,
} from '../theme/editor/source-files.ts'

const COMPILER_PATH = createRequire(import.meta.url).resolve('typescript')

/** Declares the Node globals that `theme/checks/globals.ts` provides. `@types/node` would be over 2 MB. */
const NODE_DECLARATIONS = `declare module 'node:*'
/** Node's \`Buffer\`. The editor does not check its types. Prefer \`Uint8Array\`, which browsers have too. */
declare const Buffer: any
type Buffer = any
/** Node's \`process\`. The editor does not check its types. */
declare const process: any
declare const global: typeof globalThis
/** Calls \`callback\` in a later turn of the event loop. */
declare function setImmediate<Args extends unknown[]>(callback: (...args: Args) => void, ...args: Args): unknown
`

/** Returns the compiler as an ES module. It bypasses the bundler, which takes much longer over these 9 MB. */
export function compilerModule({ minify }: { readonly minify: boolean }): string {
  const source = readText(COMPILER_PATH).replace(/^\/\/# sourceMappingURL=.*$/m, '')
  const module = `${source}\nexport default ts\n`
  if (!minify) return module
  const licence = source.slice(0, source.indexOf('*/') + 2)
  return `${licence}\n${minifySync('typescript.mjs', module, { compress: false }).code}`
}

/** Returns the project's compiler options and standard library, with a worker's globals instead of the DOM's. */
export function readLibrary(root: string): Library {
  const { lib = [], ...options } = readOptions(root)
  const names = new Set([...lib.filter((name) => !name.startsWith('lib.dom.')), 'lib.webworker.d.ts'])
  const files: Record<string, string> = { [`${LIBRARY_FOLDER}node.d.ts`]: NODE_DECLARATIONS }
  for (const name of names) {
    const text = readText(join(dirname(COMPILER_PATH), name))
    files[LIBRARY_FOLDER + name] = text
    for (const [, reference] of text.matchAll(/^\/\/\/ <reference lib="(.+?)"/gm)) names.add(`lib.${reference}.d.ts`)
  }
  return { options: { ...options, noLib: true, types: [] }, files }
}

/**
 * Returns the standard library with Node's types, everything that the modules at `paths` import, and those of the
 * `packages` that are installed.
 */
export function readNodeLibrary(root: string, paths: readonly string[], packages: readonly string[] = []): Library {
  const { lib = [], ...options } = readOptions(root)
  const forNode = { ...options, types: [], lib: lib.filter((name) => !name.startsWith('lib.dom.')) }
  // The packages may be above the book's folder, or behind a link.
  const pathOf = (name: string) => normalizePath(relative(root, name)).replace(/^.*?(?=node_modules\/)/, '')
  const resolved: Record<string, string> = {}
  const host = ts.createCompilerHost(forNode)
  const resolve = (specifier: string, importer: string) => {
    const found = ts.resolveModuleName(specifier, importer, { ...forNode, preserveSymlinks: isLinked }, host)
    const file = found.resolvedModule?.resolvedFileName
    if (file !== undefined) resolved[resolutionKey(specifier, pathOf(importer))] = pathOf(file)
    return found
  }
  host.resolveModuleNameLiterals = (literals, importer) => literals.map(({ text }) => resolve(text, importer))
  const packageTypes = packages.flatMap(
    (name) => resolve(name, join(root, 'chapters/index.ts')).resolvedModule?.resolvedFileName ?? [],
  )
  const nodeTypes = join(createRequire(import.meta.url).resolve('@types/node/package.json'), '../index.d.ts')
  const sources = ts
    .createProgram([nodeTypes, ...packageTypes, ...paths.map((path) => join(root, path))], forNode, host)
    .getSourceFiles()
  const files = sources.map(({ fileName, text }) => [pathOf(fileName), withoutSolutions(fileName, text)])
  return { options: { ...options, noLib: true, types: [] }, resolved, files: Object.fromEntries(files) }
}

/**
 * Returns the packages whose types an exercise's editor needs, beyond those of our solution: the ones that the reader's
 * files import now, and the servers that readers tend to add while the editor is open.
 */
export function packagesOf(root: string, { modules }: Exercise): readonly string[] {
  const files = modules.map(({ mine }) => join(root, mine)).filter((path) => existsSync(path))
  const imported = files.flatMap((path) => ts.preProcessFile(readText(path)).importedFiles)
  const packages = imported.map(({ fileName }) => fileName).filter((name) => !/^(?:[./#]|node:)/.test(name))
  return [...new Set(['express', 'ws', ...packages])].sort()
}

function readOptions(root: string): Library['options'] {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), readText)
  return ts.convertCompilerOptionsFromJson(config.compilerOptions, root).options
}

/** Returns the reader's minikv as it is on disk, with its contracts. */
export function readMinikv(root: string): BookSources {
  const files = [...readSources(join(root, MINE))].map(([name, text]) => [`${MINE}/${name}`, text])
  const contracts = `${MINE}/${CONTRACTS}`
  if (existsSync(join(root, contracts))) files.push([contracts, readText(join(root, contracts))])
  return { names: {}, redacted: [], files: Object.fromEntries(files) }
}

/** Returns every module that a reader's file can import in a browser, without the bodies of exercises and the designs. */
export function readBookSources(root: string): BookSources {
  const names = Object.entries(resolveImportsTable(root)).filter(
    ([, path]) => /(?<!\.node)\.ts$/.test(path) && !path.startsWith(DESIGNS_FOLDER),
  )
  const files: Record<string, string> = {}
  const redacted: string[] = []
  for (const path of new Set(names.map(([, path]) => path))) {
    const text = readText(join(root, path))
    files[path] = withoutSolutions(path, text)
    if (files[path] !== text) redacted.push(path)
  }
  return { names: Object.fromEntries(names), files, redacted }
}

/** Returns the sources of an exercise's checks. */
export function readCheckSources(root: string, { checks }: Exercise): SourceFiles {
  return { files: Object.fromEntries(checks.map((path) => [path, readText(join(root, path))])) }
}

/** Empties each function with an `@exercise` tag. Such a function declares its return type, so no type changes. */
function withoutSolutions(path: string, text: string): string {
  if (!text.includes('@exercise')) return text
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)
  return taggedParts(file).reduceRight(
    (rest, { part, body }) =>
      `${rest.slice(0, body.getStart(file))}{ /* hidden: the solution of ${part} */ }${rest.slice(body.end)}`,
    text,
  )
}
