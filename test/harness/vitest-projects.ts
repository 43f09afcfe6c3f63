/**
 * Plain `npx vitest` checks the reader's work. With `--project`, with arguments that select nothing of the reader's
 * (see `self-check/selection.ts`), or through its API, Vitest runs these projects instead:
 *
 * - `reference`: the checks of all exercises, on the solutions, and the tests of the service;
 * - `mine-N.M`: the checks of one exercise, on the reader's files for that exercise and the reference for the rest;
 * - `book`: tests of the book's style and scripts;
 * - `site`: browser tests of the built site.
 *
 * Each project repeats the shared settings, and has `extends: false`. Otherwise Vitest would load this file, and scan the
 * book, once for each of them.
 */
import {
  defaultExclude,
  type Plugin,
  type TestProjectInlineConfiguration,
  type UserWorkspaceConfig,
  type ViteUserConfig,
} from 'vitest/config'
import { seedOf } from '../../chapters/commands/command-line.ts'
import { readBook } from '../../chapters/commands/contents/exercises.ts'
import type {} from '../../chapters/commands/exercise-runner/check-meta.ts' // declares the values that a check can inject
import { entryPoints } from '../../chapters/commands/exercise-runner/entry-points.ts'
import {
  onReadersFiles,
  viteTransformOptions,
  withoutModuleCache,
} from '../../chapters/commands/exercise-runner/settings.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { selfCheckConfig } from '../../chapters/commands/self-check/config.ts'
import { selectWork } from '../../chapters/commands/self-check/selection.ts'
import { constantExports } from './constant-exports.ts'
import { SlowestFirst } from './slowest-first.ts'
import { V8_FLAGS } from './v8-flags.ts'

type Project = UserWorkspaceConfig & { test: { name: string; include: string[]; setupFiles: string[] } }

const [, program = '', ...args] = process.argv
const isCommandLine = /vitest(?:\.mjs)?$/.test(program)
const selection = isCommandLine ? selectWork(root, args) : undefined

/** On the command line, the reader's projects run only by name: `--changed` would otherwise run them on blank stubs. */
const hasReadersProjects = !isCommandLine || args.some((arg) => arg.startsWith('--project'))
const exercises = hasReadersProjects ? readBook(root).flatMap((chapter) => chapter.exercises) : []

if (selection === undefined && !hasReadersProjects) {
  const advice = 'our reference code, not yours. To check yours: npx vitest run'
  console.error(`Testing ${advice}`)
  process.once('exit', () => console.error(`That tested ${advice}`))
}

/**
 * Moves a project's integration tests to a second project, which `--project` selects along with the first. They start
 * thousands of programs, and each start copies the page tables of the test's process. Threads share one large process,
 * and all of them wait for the copy. So each worker of those tests is a process.
 */
function withIntegration({ test, plugins = [], ...vite }: Project): TestProjectInlineConfiguration {
  const name = `${test.name}-integration`
  const include = test.include.map((pattern) => pattern.replace('**', '**/integration/**'))
  const setupFiles = ['test/harness/plain-process.ts', ...test.setupFiles]
  const inProcesses = { ...test, name, include, setupFiles, pool: 'forks', execArgv: [...V8_FLAGS] }
  const addProject: Plugin = {
    name,
    async configureVitest({ vitest, injectTestProjects }) {
      if (vitest.config.project.length > 0) vitest.config.project.push(name)
      await injectTestProjects({ ...vite, extends: false, plugins, test: inProcesses })
    },
  }
  return {
    ...vite,
    extends: false,
    plugins: [...plugins, addProject],
    test: { ...test, pool: 'threads', exclude: [...defaultExclude, ...include] },
  }
}

const forAuthors: ViteUserConfig = {
  ...viteTransformOptions,
  root, // Vitest may have been started in one of the reader's folders
  test: {
    ...withoutModuleCache,
    pool: 'threads',
    maxWorkers: '100%', // the book's tests often wait for other processes
    globalSetup: 'test/harness/shared-builds.ts',
    sequence: { sequencer: SlowestFirst },
    tags: [{ name: 'exhaustive', description: 'Slow tests that the gate and the tiers leave out.' }],
    update: 'none',
    watch: false,
    provide: { seed: seedOfEnvironment() },
    projects: [
      withIntegration({
        ...viteTransformOptions,
        resolve: { ...viteTransformOptions.resolve, alias: entryPoints(root) },
        plugins: [constantExports],
        test: {
          ...withoutModuleCache,
          name: 'reference',
          include: ['test/[0-9][0-9]-*/**/*.test.ts', 'test/{service,client,sim,challenges,minikv,smoke}/**/*.test.ts'],
          isolate: false,
          testTimeout: 60_000, // for the slowest checks of exercises, which can't set their own
          hookTimeout: 60_000, // deleting a copy of the book is slow while other tests sync to the same disk
          setupFiles: [
            'chapters/commands/exercise-runner/random-cases.ts',
            'chapters/commands/exercise-runner/replays.ts',
          ],
        },
      }),
      withIntegration({
        ...viteTransformOptions,
        test: {
          ...withoutModuleCache,
          name: 'book',
          include: ['test/tooling/**/*.test.ts', 'test/figures/**/*.test.ts'],
          isolate: false,
          testTimeout: 120_000, // some tests parse the whole project
          hookTimeout: 60_000, // and some copy it
          setupFiles: ['chapters/commands/exercise-runner/random-cases.ts'],
        },
      }),
      {
        ...viteTransformOptions,
        extends: false,
        test: {
          pool: 'threads',
          ...withoutModuleCache,
          name: 'site',
          include: ['test/site/**/*.test.ts'],
          globalSetup: 'test/site/builds.ts',
          isolate: false,
          testTimeout: 60_000,
          hookTimeout: 60_000,
          expect: { poll: { timeout: 15_000 } }, // pages respond slowly on a busy machine
        },
      },
      ...exercises.map((exercise) => onReadersFiles(root, exercise)),
    ],
  },
}

export default selection === undefined ? forAuthors : selfCheckConfig(root, selection, seedOfEnvironment())

/** `SEED=17 npx vitest run …` runs simulated checks with only that seed. */
function seedOfEnvironment(): number | undefined {
  const text = process.env.SEED
  return text === undefined || text === '' ? undefined : seedOf({ flags: { seed: text } })
}
