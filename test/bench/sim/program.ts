/** Runs a measurement in a new process. It is bundled first, as the package is, because a loader would distort the figures. */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type * as Esbuild from 'esbuild'
import type { Edit } from '../../sim/lesson-fixes.ts'
import type { Measured } from '../measure.ts'

const root = join(import.meta.dirname, '../../..')
/** Inside the project, so that the bundle finds the packages that it imports. */
const BUNDLE = join(root, '.data/bench/sim.mjs')

/** The lesson's `testing.ts`, with a `check` that measures. */
const TESTING = `export * from './chapters/examples/services/testing.ts'
export { check } from './test/bench/sim/lesson-check.ts'`

/** A program that prints a `Measured` on its last line. */
export interface Program {
  readonly entry: string
  readonly argument?: string
  /** The edits to make in the lesson's services. */
  readonly edits?: readonly Edit[]
  readonly profiles?: string | undefined
}

/** Returns what the program measured. */
export async function runProgram({ entry, argument = '', edits = [], profiles }: Program): Promise<Measured> {
  const esbuild = createRequire(createRequire(import.meta.url).resolve('tsx'))('esbuild') as typeof Esbuild // tsx installs it
  const setup = (build: Esbuild.PluginBuild) => {
    build.onResolve({ filter: /^quorum\/sim$/ }, () => ({ path: join(root, 'chapters/sim.ts') }))
    build.onResolve({ filter: /^\.\/testing\.ts$/ }, () => ({ path: 'testing', namespace: 'lesson' }))
    build.onLoad({ filter: /^testing$/, namespace: 'lesson' }, () => ({ contents: TESTING, resolveDir: root }))
    build.onLoad({ filter: /examples.services/ }, ({ path }) => ({
      contents: edits.reduce((text, [before, after]) => text.replace(before, () => after), readFileSync(path, 'utf8')),
      loader: 'ts',
    }))
  }
  await esbuild.build({
    ...{ absWorkingDir: root, entryPoints: [entry], outfile: BUNDLE, plugins: [{ name: 'lesson', setup }] },
    ...{ bundle: true, platform: 'node', format: 'esm', target: 'node26', packages: 'external' },
  })
  const flags = ['--expose-gc', ...(profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profiles}`])]
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, BUNDLE, argument], { cwd: root })
  return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '')
}
