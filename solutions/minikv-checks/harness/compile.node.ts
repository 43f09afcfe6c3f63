/** Compiles the program under test, and the checks' workers, to JavaScript. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join, posix, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as Esbuild from 'esbuild'
import type { Entry } from '#minikv-checks/harness/messages'
import { wrap } from '#minikv-checks/harness/story'
import type { Failure } from '#minikv-checks/report'

/** The file that `writeWorkers` writes for `node` to run. */
export const WORKER_FILE = 'minikv-worker.mjs'

/** The parts of the simulator that no check uses: `fetch`'s pools and the databases. They are most of its size. */
const UNUSED = /^(?:undici|#sim\/(?:kv-cluster|postgres\/host|redis\/host)\.node)$/
const UNUSED_EXPORTS = `class Absent { constructor() { throw new Error("minikv's checks leave out this part of the simulator") } }
export { Absent as Agent, Absent as SimulatedCluster, Absent as PostgresHost, Absent as RedisHost }
export function startDatabases() {}`

/** A compiled entry file, or why there is none. */
export type Compiled = { readonly file: string } | { readonly failure: Failure }

function loadEsbuild(): typeof Esbuild {
  return createRequire(createRequire(import.meta.url).resolve('tsx'))('esbuild') // installed with tsx
}

/**
 * Writes the workers' files into a folder. They import only Node's modules, and start several times faster than their sources.
 * A bundle of `checkStep` expects them next to itself.
 */
export async function writeWorkers(folder: string): Promise<void> {
  const source = (name: string) => fileURLToPath(new URL(`${name}.node.ts`, import.meta.url))
  const withoutUnused: Esbuild.Plugin = {
    name: 'without unused modules',
    setup: (build) => {
      build.onResolve({ filter: UNUSED }, ({ path }) => ({ path, namespace: 'absent' }))
      build.onLoad({ filter: /^/, namespace: 'absent' }, () => ({ contents: UNUSED_EXPORTS }))
    },
  }
  await loadEsbuild().build({
    entryPoints: { 'minikv-worker': source('worker'), 'minikv-watchdog': source('watchdog') },
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    ...{ bundle: true, platform: 'node', format: 'esm', target: 'node20', logLevel: 'silent' },
    plugins: [withoutUnused],
  })
}

/**
 * Compiles an entry file and its imports from `folder` into `output`. Each file stays a module of its own, because a bundle
 * would hide some errors, such as a constant that is used before its declaration.
 */
export async function compileProgram(folder: string, entry: Entry, output: string): Promise<Compiled> {
  if (!existsSync(join(folder, entry))) return { failure: { text: `The program has no file ${entry} yet.` } }
  const { build, transform } = loadEsbuild()
  const common = {
    platform: 'node',
    format: 'esm',
    target: `node${process.versions.node}`,
    logLevel: 'silent',
  } as const
  try {
    const options = { absWorkingDir: folder, entryPoints: [`./${entry}`], plugins: [ownImportsOnly(folder)] }
    const { metafile } = await build({
      ...common,
      ...options,
      bundle: true,
      write: false,
      metafile: true,
      tsconfigRaw: {},
    })
    const files = Object.entries(metafile.inputs).map(async ([name, { imports }]) => {
      const loader = name.endsWith('.json') ? 'json' : 'ts'
      const sourcefile = join(folder, name)
      const compiled = await transform(readFileSync(sourcefile), { ...common, loader, sourcefile, sourcemap: true })
      let { code } = compiled
      for (const { path, original } of imports.filter(({ external }) => !external))
        code = code.replaceAll(
          JSON.stringify(original),
          JSON.stringify(`./${posix.relative(posix.dirname(name), path)}.mjs`),
        )
      const file = join(output, `${name}.mjs`)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, code)
      writeFileSync(`${file}.map`, compiled.map)
    })
    await Promise.all(files)
  } catch (error) {
    const [first]: readonly Esbuild.Message[] = Object(error).errors ?? []
    if (first === undefined) throw error
    return { failure: describe(first) }
  }
  if (entry === 'main.ts') return { file: join(output, 'main.ts.mjs') }
  const file = join(output, 'exports.mjs')
  writeFileSync(
    file,
    `import * as all from './${entry}.mjs'\nprocess.minikvExports = all\nsetInterval(() => {}, 2 ** 30)\n`,
  )
  return { file }
}

function ownImportsOnly(folder: string): Esbuild.Plugin {
  return {
    name: 'own imports only',
    setup: (build) =>
      build.onResolve({ filter: /^/ }, ({ path, resolveDir }) => {
        if (isBuiltin(path)) return { external: true }
        if (path.startsWith('.') && resolve(resolveDir, path).startsWith(join(folder, '/'))) return undefined
        const text = `it imports "${path}". minikv may import only Node's built-in modules, such as "node:fs", and the files in its own folder, such as "./store.ts"`
        return { errors: [{ text }] }
      }),
  }
}

function describe({ text, location }: Esbuild.Message): Failure {
  const head = wrap(`The program cannot be loaded: ${text.replace(/\.$/, '')}.`).slice(0, 8)
  if (location === null) return { text: head.join('\n') }
  const { file, line, lineText } = location
  const source = wrap(`    at ${file}:${line}\n    ${lineText.trim().replace(/\p{Cc}/gu, ' ')}`)
  return { text: [...head, ...source].join('\n'), place: { file, line } }
}
