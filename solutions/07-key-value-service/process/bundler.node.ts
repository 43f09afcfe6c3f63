/** Compiles a TypeScript module and its imports into one piece of JavaScript, which Node can run without `tsx`. */

import { createRequire } from 'node:module'
import { join } from 'node:path'
import type * as Esbuild from 'esbuild'
import { UsageError } from '#key-value-service/address'
import { conditionsOfProcess } from '#key-value-service/process/import-conditions.node'
import { packageVersion } from '#key-value-service/process/version.node'

/** CommonJS packages load Node's built-in modules with `require`, which an ES module doesn't have. */
const REQUIRE = "const require = process.getBuiltinModule('node:module').createRequire(process.execPath);"

const chapter = join(import.meta.dirname, '..')

interface Bundling {
  /** The value of `import.meta.dirname` inside the bundle. By default, that value is the bundle's own directory. */
  readonly folder?: string
  /** If true, build errors are thrown without being printed. By default they are both printed and thrown. */
  readonly isSilent?: boolean
  /** Global constants to embed in the bundle, by name. Each value is embedded as JSON. */
  readonly constants?: Readonly<Record<string, unknown>>
}

/** Bundles a module and all of its imports. */
export function bundled(file: string, { folder, isSilent = false, constants = {} }: Bundling): Uint8Array {
  const { outputFiles } = compiler().buildSync({
    absWorkingDir: chapter,
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    banner: { js: REQUIRE },
    define: {
      BUNDLED_VERSION: JSON.stringify(packageVersion()),
      ...(folder !== undefined && { 'import.meta.dirname': JSON.stringify(folder) }),
      ...Object.fromEntries(Object.entries(constants).map(([name, value]) => [name, JSON.stringify(value)])),
    },
    conditions: [...conditionsOfProcess()],
    logLevel: isSilent ? 'silent' : 'warning',
  })
  const [program] = outputFiles
  if (program === undefined) throw new Error(`esbuild produced no output for ${file}`)
  return program.contents
}

/** Loads esbuild, which is installed with tsx. Throws a `UsageError` on a machine that has only the bundled program. */
function compiler(): typeof Esbuild {
  const beside = createRequire(join(chapter, 'main.node.ts'))
  let tsx: string
  try {
    tsx = beside.resolve('tsx')
  } catch (error) {
    throw new UsageError('no TypeScript compiler is installed here', { cause: error })
  }
  return createRequire(tsx)('esbuild') as typeof Esbuild // `require` returns an untyped module
}
