/**
 * The child process that runs checks. The parent can kill it to stop an infinite loop in the reader's file.
 *
 * It keeps a Vitest instance for each recently checked exercise, and one for the reference, so repeated runs start
 * warm.
 */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { BroadcastChannel } from 'node:worker_threads'
import { type CliOptions, createVitest, type TestCase, type Vitest } from 'vitest/node'
import type { Exercise } from '../contents/exercises.ts'
import type {} from './bounded-runner.ts'
import type {} from './check-meta.ts' // declares the values that a check can inject
import { ConsoleOutput } from './console-output.ts'
import type { BookFiles } from './failure.ts'
import type {} from './inspector.ts'
import { markCalls } from './mark-calls.ts'
import {
  type CheckMessage,
  type CheckRequest,
  HEARTBEAT_CHANNEL,
  type Heartbeat,
  MESSAGE_CHANNEL,
  type Substitutes,
} from './messages.ts'
import { namePattern } from './names.ts'
import { onDisk } from './on-disk.ts'
import { describeRun, resultOf } from './outcome.ts'
import type { CheckReport } from './report.ts'
import { PageOrder } from './sequencer.ts'
import { durations, onReadersFiles, viteTransformOptions, withoutModuleCache } from './settings.ts'
import { loadSubstitutes, resolveRemoved } from './substitutes.ts'
import { toRawCheckResult, toRawRunResult } from './vitest-result.ts'

const instancesMax = 4

interface Instance {
  readonly vitest: Vitest
  /** The exercise of the current run. */
  exercise: Exercise
  /** The book's files, with the reader's texts of the current run. */
  book: BookFiles
  /** What the reader's code printed in the present run. */
  printed: ConsoleOutput
  /** The source texts that the current run has in place of files, by absolute path. */
  readonly substitutes: Map<string, string>
  /** When the current run started, as wall-clock time, which file timestamps also use. */
  begunMs: number
}

/** Runs checks on request, and caches Vitest instances for later runs. */
class Checks {
  readonly #root: string
  /** Ordered from least to most recently used. */
  readonly #instances = new Map<string, Instance>()

  constructor(root: string) {
    this.#root = root
  }

  async check(request: CheckRequest): Promise<CheckReport> {
    const startedMs = performance.now()
    const { exercise, side } = request
    const instance = await this.#instanceFor(request)
    this.#prepare(instance, exercise, side.substitutes ?? {})
    instance.book = onDisk(this.#root, side.of === 'reader' ? side.substitutes : {})
    const { vitest, printed, book } = instance
    for (const project of vitest.projects) {
      project.provide('seed', request.seed)
      project.provide('inspectPort', request.inspectPort)
      project.provide('limits', side.of === 'reference' ? side.limits : undefined)
    }
    vitest.setGlobalTestNamePattern(namePattern(request.name ?? ''))
    const requested = new Set(exercise.checks.map((file) => pathIn(vitest, file)))
    const specifications = (await vitest.globTestSpecifications()).filter(({ moduleId }) => requested.has(moduleId))
    const { testModules, unhandledErrors } = await vitest.rerunTestSpecifications(specifications)
    const ran = testModules.filter(({ moduleId }) => requested.has(moduleId)) // Vitest also returns earlier runs
    const run = toRawRunResult(book, { testModules: ran, unhandledErrors })
    const outcome = describeRun(book, exercise, side, run, request.name, request.isPartial)
    return { ...outcome, printed: printed.list(outcome.checks), durationMs: Math.round(performance.now() - startedMs) }
  }

  /**
   * Returns the cached instance for the exercise, or starts one and evicts the least recently used. All runs on the
   * reference share one instance.
   */
  async #instanceFor(request: CheckRequest): Promise<Instance> {
    const { exercise, side } = request
    const key = side.of === 'reference' ? 'reference' : JSON.stringify([exercise.condition, exercise.checks])
    const instance = this.#instances.get(key) ?? (await start(this.#root, request))
    this.#instances.delete(key)
    this.#instances.set(key, instance)
    for (const [oldest, { vitest }] of this.#instances) {
      if (this.#instances.size <= instancesMax) break
      this.#instances.delete(oldest)
      await vitest.close()
    }
    return instance
  }

  /** Resets the instance's state from the last run, and invalidates every file that may have changed since. */
  #prepare(instance: Instance, exercise: Exercise, texts: Substitutes): void {
    const { vitest, substitutes } = instance
    instance.exercise = exercise
    const changed = new Set(substitutes.keys())
    for (const file of [...exercise.checks, ...Object.keys(texts)]) changed.add(pathIn(vitest, file))
    for (const file of savedSince(vitest, instance.begunMs)) changed.add(file)
    instance.begunMs = Date.now()
    instance.printed = new ConsoleOutput()
    substitutes.clear()
    for (const [file, text] of Object.entries(texts)) substitutes.set(pathIn(vitest, file), text)
    for (const file of changed) vitest.invalidateFile(file)
  }
}

/** Returns the files that Vitest has loaded and that were changed, moved or deleted since `ms`. */
function savedSince(vitest: Vitest, ms: number): readonly string[] {
  const environments = vitest.projects.flatMap((project) => Object.values(project.vite.environments))
  const files = new Set(environments.flatMap(({ moduleGraph }) => [...moduleGraph.fileToModulesMap.keys()]))
  return [...files].filter((file) => {
    if (file.includes('\0') || file.includes('/node_modules/')) return false // `\0` marks virtual modules
    return (statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? Infinity) >= ms
  })
}

/** Returns the absolute path in Vitest's form, which uses `/` on Windows too. */
function pathIn(vitest: Vitest, file: string): string {
  return `${vitest.config.root}/${file}`
}

async function start(root: string, { exercise, side, inspectPort }: CheckRequest): Promise<Instance> {
  const substitutes = new Map<string, string>()
  const book = onDisk(root)
  const reporter = {
    onTestCaseResult: (check: TestCase) =>
      send({ kind: 'result', result: resultOf(instance.book, instance.exercise, toRawCheckResult(check)) }),
    onUserConsoleLog: ({ content, taskId = '' }: { readonly content: string; readonly taskId?: string }) => {
      const task = instance.vitest.state.getReportedEntityById(taskId)
      const check = task?.type === 'test' ? toRawCheckResult(task).name : undefined
      instance.printed.add(check, stripVTControlCharacters(content))
    },
  }
  const settings: CliOptions = { root, reporters: [reporter], watch: false, pool: 'threads', passWithNoTests: true }
  const vitest =
    side.of === 'reader'
      ? await createVitest(
          'test',
          { ...settings, ...withoutConfigFile, includeTaskLocation: true },
          {
            ...onReadersFiles(root, exercise),
            plugins: [
              loadSubstitutes(substitutes),
              resolveRemoved(substitutes, exercise),
              inspectPort === undefined && markCalls(book, exercise), // a debugger would step into the marks
            ],
          },
        )
      : await createVitest(
          'test',
          { ...settings, ...withoutConfigFile, ...referenceSettings() },
          { ...viteTransformOptions, plugins: [loadSubstitutes(substitutes)] },
        )
  const instance: Instance = { vitest, exercise, book, printed: new ConsoleOutput(), substitutes, begunMs: Date.now() }
  return instance
}

/** Loading `vitest.config.ts` would take longer than most checks. */
const withoutConfigFile: CliOptions = {
  ...withoutModuleCache,
  config: false,
  sequence: { sequencer: PageOrder },
  update: 'none',
  experimental: durations,
}

function referenceSettings(): CliOptions {
  return {
    include: ['test/[0-9][0-9]-*/**/*.test.ts'],
    strictTags: false, // `vitest-projects.ts` defines them
    setupFiles: [
      'chapters/commands/exercise-runner/equality.ts',
      'chapters/commands/exercise-runner/progress-reporter.ts',
    ],
    testTimeout: 0,
    runner: join(import.meta.dirname, 'bounded-runner.ts'),
    isolate: false,
    maxWorkers: 1,
  }
}

function send(message: CheckMessage): void {
  process.send?.(message)
}

/**
 * The interval at which the process reports its CPU time. Checks run in another thread, so an infinite loop does not
 * interrupt these reports.
 */
const pulseMs = 250

/** Serves requests until the parent process disconnects. */
function serve(checks: Checks): void {
  const signs = new BroadcastChannel(HEARTBEAT_CHANNEL)
  signs.onmessage = (event: unknown) => {
    send({ kind: 'sign', sign: (event as { readonly data: Heartbeat }).data }) // only progress-reporter.ts posts here
  }
  const messages = new BroadcastChannel(MESSAGE_CHANNEL)
  messages.onmessage = (event: unknown) => {
    send((event as { readonly data: CheckMessage }).data) // only our setup files post here
  }
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL')) // `exit` would wait for a paused thread
  if (!process.connected) process.exit() // the parent exited while this module was loading
  process.on('message', (request: CheckRequest) => {
    const pulse = setInterval(() => {
      const { user, system } = process.cpuUsage()
      send({ kind: 'pulse', workMs: (user + system) / 1_000 })
    }, pulseMs)
    checks.check(request).then(
      (report) => {
        clearInterval(pulse)
        send({ kind: 'report', report })
      },
      (error: unknown) => {
        process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`)
        process.exit(1)
      },
    )
  })
}

serve(new Checks(process.argv[2] ?? '.'))
