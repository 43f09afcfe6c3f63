/** The test files that the reader writes below `chapters/`. Vitest runs them itself, as a project of their own. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { normalizePath } from 'vite'
import type { Plugin, TestProjectInlineConfiguration } from 'vitest/config'
import { readBook } from '../contents/exercises.ts'
import { entryPoints } from '../exercise-runner/entry-points.ts'
import { viteTransformOptions, withoutModuleCache } from '../exercise-runner/settings.ts'
import { isProgramEntry, isTestEntry } from '../minikv/folder.ts'
import { isEdited } from '../progress/recheck.ts'

/** The name of the project. */
export const OWN_TESTS = 'your tests'
/** Stops the search in a cycle of symlinks. */
const DEPTH_MAX = 10

/** Returns the test files below a folder, relative to the root, without those in backups and packages. */
export function findTestFiles(root: string, folder: string, depth = 0): readonly string[] {
  return readdirSync(join(root, folder)).flatMap((name) => {
    const path = `${folder}/${name}`
    if (name.startsWith('.') || !existsSync(join(root, path))) return []
    if (!statSync(join(root, path)).isDirectory()) return isTestEntry(name) ? [path] : []
    return isProgramEntry(name) && depth < DEPTH_MAX ? findTestFiles(root, path, depth + 1) : []
  })
}

/** Returns the reader's test files, except those for Node's own runner, in which Vitest would find no test. */
export function findOwnTests(root: string): readonly string[] {
  return findTestFiles(root, 'chapters').filter((file) => !isForNodeRunner(root, file))
}

function isForNodeRunner(root: string, file: string): boolean {
  const text = readFileSync(join(root, file), 'utf8')
  return /['"]node:test['"]/.test(text) && !/['"]vitest['"]/.test(text)
}

/** Returns the project that runs them. */
export function ownTestsProject(root: string): TestProjectInlineConfiguration {
  const forNodeRunner = findTestFiles(root, 'chapters').filter((file) => isForNodeRunner(root, file))
  return {
    ...viteTransformOptions,
    extends: false,
    resolve: { ...viteTransformOptions.resolve, alias: entryPoints(root) },
    plugins: [begunExercises(root)],
    test: {
      ...withoutModuleCache,
      name: OWN_TESTS,
      include: ['chapters/**/*.{test,spec}.?(c|m)[jt]s?(x)'],
      exclude: ['**/node_modules/**', '**/*.mine-backup*/**', '**/.*', '**/.*/**', ...forNodeRunner],
      fileParallelism: false, // as `--inspect-brk` requires
      sequence: { groupOrder: 1 },
    },
  }
}

/** Resolves `#…` to the reader's file if its exercise is begun. Import conditions could not change while Vitest watches. */
function begunExercises(root: string): Plugin {
  const exercises = readBook(root).flatMap((chapter) => chapter.exercises)
  const modules = new Map(
    exercises.flatMap((exercise) => exercise.modules.map(({ specifier, mine }) => [specifier, { exercise, mine }])),
  )
  const mentioned = new Set<string>()
  return {
    name: 'begun exercises',
    enforce: 'pre',
    resolveId(id, importer = '') {
      const module = modules.get(id)
      if (module === undefined) return undefined
      const path = normalizePath(join(root, module.mine))
      if (isEdited(root, module.exercise)) return this.resolve(path).then((resolved) => resolved ?? path)
      if (isTestEntry(basename(importer)) && !mentioned.has(id)) {
        mentioned.add(id)
        console.warn(`${id} is our reference code, because you have not begun exercise ${module.exercise.number}.`)
      }
      return undefined
    },
  }
}
