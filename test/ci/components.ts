/**
 * The inputs of CI's slow jobs. A job is an integration or browser test file, or one of the `STAGES`.
 *
 * Every file of the project is an input of every job, unless the job's component ignores it. So a new file or folder
 * can cause too many jobs to run, but never too few. Even an ignored file is an input of a job that imports it or names
 * its path, directly or indirectly.
 */
import { tierOf } from '../harness/tiers.ts'

/** The stages of `.ci/run` that run or are skipped as a whole, with their programs. */
export const STAGES: Readonly<Record<string, string>> = {
  'released tests': 'test/released/own-tests.ts',
  'planted mistakes': 'test/mutants.ts',
  alternatives: 'test/alternatives.ts',
  torture: 'test/chaos/run.ts',
}

/** Jobs that have the same inputs, apart from their own test files. */
export interface Component {
  readonly name: string
  readonly jobs: RegExp
  readonly ignores: readonly RegExp[]
  /** Exceptions to `ignores`. */
  readonly reads?: RegExp
}

const PAGES = /^docs\//
const MINIKV_PAGES = /^docs\/.*minikv/
const GUIDES = /^(?:AGENTS|CONTRIBUTING|DEPENDENCIES|(?:test|test\/bench|\.vitepress)\/README)\.md$/
const README = /^README\.md$/
const SITE = /^(?:\.vitepress|test\/site)\//
const CLIENT = /^(?:solutions|test)\/client\//
const SIMULATOR = /^(?:solutions|test)\/sim\//
const CHALLENGES = /^(?:solutions|chapters|test)\/challenges\//
const MINIKV = /^(?:solutions|chapters|chapters\/commands|test)\/minikv/

/** The list of minikv's steps, which the navigation of every page runs. */
const MINIKV_STEPS = /^(?:chapters\/commands\/minikv|solutions\/minikv-checks)\/(?:steps|find-step|step-order)\.ts$/

/** Test files, except the checks of exercises, which many commands run. */
const TESTS = /\/(?!\d+\.\d+-)[^/]+\.test\.ts$/

/** Files that only decide which tests run, or that only the stages that are never skipped load. */
const SELECTION = /^test\/(?:ci\/|lint\/|released\/excluded-tests\.json$)/

const UNUSED = [TESTS, SELECTION, GUIDES, MINIKV_PAGES]
const UNUSED_BY_PACKAGES = [...UNUSED, PAGES, README, SITE, MINIKV, CHALLENGES]
const UNUSED_BY_CHAPTERS = [...UNUSED_BY_PACKAGES, CLIENT, SIMULATOR]

/** A new file in these two folders belongs to the whole project, unless its name matches. */
const COMMAND_TESTS =
  /^test\/tooling\/integration\/(?:browser-repeat|challenge-.*|check-command|checks|command-line|debugger|encodings|exercise-.*|language-server|launch|learn|line-ends|live|minikv-command|mutants|page-checks|reader-files|reading-path|released-(?:declarations|exercises)|replay.*|scripts|show|test-command|update|watcher)\.test/
const FIGURE_TESTS =
  /^test\/site\/(?:.*-figures?|figures.*|formats-.*|checks-in-page|cluster|own-code|same-run|space-time|dashboard.*|.*outage.*)\.test/
const EDITOR_TESTS = /^test\/site\/(?:editor.*|dev-server|published|challenges|mine|replay)\.test/

const WHOLE_PROJECT: Component = { name: 'whole project', jobs: /^/, ignores: [] }

/** A job belongs to the first component that matches it. */
export const COMPONENTS: readonly Component[] = [
  { name: 'chapters', jobs: /^test\/\d\d-/, ignores: UNUSED_BY_CHAPTERS },
  { name: 'checks', jobs: /^(?:planted mistakes|alternatives)$/, ignores: UNUSED_BY_CHAPTERS, reads: /^test\/\d\d-/ },
  {
    name: 'service',
    jobs: /^test\/service\/|^torture$/,
    ignores: UNUSED_BY_CHAPTERS,
    reads: /^docs\/handbook\/|^test\/service\/(?:http|redis)\/[^/]+$/, // those tests also run on etcd
  },
  { name: 'client', jobs: /^test\/client\//, ignores: UNUSED_BY_PACKAGES, reads: /^docs\/handbook\// },
  { name: 'simulator', jobs: /^test\/sim\//, ignores: UNUSED_BY_PACKAGES, reads: /^docs\/sim/ },
  {
    name: 'challenges',
    jobs: /^test\/challenges\//,
    ignores: UNUSED_BY_CHAPTERS,
    reads: /challenges\/(?!.*\.test\.ts)/,
  },
  { name: 'minikv', jobs: /^test\/minikv\//, ignores: [...UNUSED, PAGES, README, CHALLENGES] },
  { name: 'figure models', jobs: /^test\/figures\//, ignores: [...UNUSED, README] },
  { name: 'commands', jobs: COMMAND_TESTS, ignores: [...UNUSED, README] },
  { name: 'test selection', jobs: /\/(?:changed|ci-run)\.test/, ignores: [GUIDES, MINIKV_PAGES, README] },
  { name: 'package', jobs: /\/package\.test/, ignores: [MINIKV_PAGES] },
  { name: 'earlier releases', jobs: /^released tests$/, ignores: [SELECTION, GUIDES, MINIKV_PAGES, README] },
  { ...WHOLE_PROJECT, jobs: /minikv|playground/ },
  { name: 'figures', jobs: FIGURE_TESTS, ignores: [...UNUSED, MINIKV, CLIENT, SIMULATOR], reads: MINIKV_STEPS },
  { name: 'editor', jobs: EDITOR_TESTS, ignores: [...UNUSED, README, CLIENT, SIMULATOR] },
]

export function componentOf(job: string): Component {
  return COMPONENTS.find(({ jobs }) => jobs.test(job)) ?? WHOLE_PROJECT
}

/** Whether a file is an input of all jobs of the component. Paths are relative to the root. */
export function isInput({ ignores, reads }: Component, file: string): boolean {
  return reads?.test(file) === true || !ignores.some((pattern) => pattern.test(file))
}

/** Returns the jobs of a project that has these files. */
export function jobsOf(files: readonly string[]): readonly string[] {
  const tests = files.filter((file) => /^test\/.*\.test\.ts$/.test(file))
  return [...tests.filter((file) => ['integration', 'browser'].includes(tierOf(file))), ...Object.keys(STAGES)]
}
