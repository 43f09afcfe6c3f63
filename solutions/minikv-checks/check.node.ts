/** Checks a minikv program from outside. The checks run in worker processes, so that any program can be stopped. */
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Core } from '#minikv-checks/contracts/core.node'
import { compileProgram } from '#minikv-checks/harness/compile.node'
import { SEEDS_PER_JOB } from '#minikv-checks/harness/job'
import { ProgramFiles } from '#minikv-checks/harness/program-files.node'
import {
  type CheckOptions,
  type CheckReport,
  type CoreOptions,
  isCheckOf,
  type StepReport,
} from '#minikv-checks/report'
import { capitalLabelOf, compareIds, isBefore, labelOf, stepOf } from '#minikv-checks/step-order'
import { checkNameOf, type TaskRelease, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { writeWorkers } from '#minikv-checks/workers/bundle.node'
import type { Listed } from '#minikv-checks/workers/messages'
import { hasPart, selectNames } from '#minikv-checks/workers/names'
import { idOf, type Prepared, runTasks, type Task } from '#minikv-checks/workers/run-tasks.node'
import { Workers } from '#minikv-checks/workers/workers.node'

export type { CheckOptions, CheckReport, Failure, Place, StepReport } from '#minikv-checks/report'
export { Workers, writeWorkers }

const SEED_MAX = 2 ** 32 - 1
const SEEDS_MAX = 1_000_000

/**
 * Runs a step's own checks, and then those of all earlier steps, until one fails. Invalid options cause a `RangeError`.
 * It ends the workers, unless `keepsWorkers` is set.
 */
export function checkStep(options: CheckOptions, workers: Workers = new Workers()): Promise<StepReport> {
  return withProgram(options, workers, async (prepared) => {
    const tasks = tasksOf(prepared.listed, options).filter(({ check }) => options.selects?.(check) ?? true)
    if (tasks.length === 0 && options.selects !== undefined)
      throw new RangeError(`No check up to ${labelOf(options.step)} is selected.`)
    // A stub is reported before any scenario runs into it.
    const isStub = ({ check }: Task) =>
      check.direct && isCheckOf(check, options.step) && prepared.core?.hasStub(check.direct)
    const checks = await runTasks([...new Set([...tasks.filter(isStub), ...tasks])], workers, prepared, options)
    return { step: options.step, passed: checks.every(({ state }) => state === 'passed'), checks }
  })
}

/**
 * Runs the checks of `step` and of all later checkpoints in the book's order, until one fails, and gives `onPassed` the
 * report of each checkpoint before that. It is one run, so the workers stay warm, and none waits for a checkpoint's end.
 */
export function checkOnwards(
  options: CoreOptions & Pick<CheckOptions, 'folder' | 'snapshot' | 'step' | 'keepsWorkers' | 'signal' | 'onResult'>,
  onPassed: (report: StepReport) => void,
  workers: Workers = new Workers(),
): Promise<void> {
  return withProgram(options, workers, async (prepared) => {
    const ids = idsOf(prepared.listed).filter((id) => !isBefore(id, options.step))
    const tasks = ids.flatMap((step) => tasksOf(prepared.listed, { ...options, step, only: true }))
    let checks: CheckReport[] = []
    const onResult = (check: CheckReport) => {
      options.onResult?.(check)
      if (check.state !== 'passed') return
      const step = idOf(check)
      checks.push(check)
      if (checks.length < prepared.listed.filter((each) => idOf(each) === step).length) return
      onPassed({ step, passed: true, checks })
      checks = []
    }
    await runTasks(tasks, workers, prepared, { ...options, skipsShrinking: true, skipsRepeating: true, onResult })
  })
}

/**
 * Repeats a part of `report` under a debugger, without time limits: only the shrunk run that its failure describes, or
 * else all its checks. `onWaiting` gets the URL at which the debugger can attach.
 */
export async function debugStep(
  options: CheckOptions,
  report: StepReport,
  port: number,
  onWaiting: (url: string) => void,
): Promise<void> {
  const failed = report.checks.find(({ state }) => state === 'failed')
  const selection = failed === undefined ? options : { ...options, filter: failed.name, seed: failed.failure?.seed }
  let hasWaited = false
  // An endless loop never gets as far as a failure, so the second attempt waits for the debugger first.
  for (const runs of failed === undefined ? (['all'] as const) : (['failure', 'all'] as const)) {
    const workers = new Workers(1)
    await withProgram(options, workers, async ({ folder, listed, programs, core }) => {
      for (const { check, index, seeds } of tasksOf(listed, selection)) {
        const program = programs[check.entry]
        if ('failure' in program) return
        // A direct check also covers the earlier tasks in its file, and the debugger should get the one that failed.
        const broken = listed.find(
          ({ direct }) =>
            direct?.file === check.direct?.file && direct?.checkpoint === failed?.failure?.task?.checkpoint,
        )
        const direct = check.direct && core?.jobOf(broken?.direct ?? check.direct)
        const job = {
          ...(direct ?? { index, seeds, folder, ...program, replayFolder: undefined }),
          inspect: { port, runs },
        }
        await workers.processes[0]?.run(job, {
          onWaiting(url) {
            hasWaited = true
            onWaiting(url)
          },
        })
        options.signal?.throwIfAborted()
      }
    })
    if (hasWaited) return
  }
}

/** Compiles the program, and calls `use` once the workers are ready. Then it ends them, unless `keepsWorkers` is set. */
export async function withProgram<T>(
  options: CheckOptions,
  workers: Workers,
  use: (prepared: Prepared) => Promise<T>,
): Promise<T> {
  const { signal, keepsWorkers } = options
  if (!existsSync(workers.scratch)) await workers.ready()
  const stop = () => void (keepsWorkers ? workers.cancel() : workers.kill())
  signal?.addEventListener('abort', stop)
  const output = mkdtempSync(join(workers.scratch, 'program-')) // a worker caches a program by its path
  try {
    validate(options)
    const folder = existsSync(options.folder) ? realpathSync(options.folder) : resolve(options.folder)
    const files = new ProgramFiles(folder, options.snapshot)
    const [main, channel] = await Promise.all([
      compileProgram(files, 'main.ts', join(output, 'main')),
      compileProgram(files, 'channel.ts', join(output, 'channel')),
    ])
    signal?.throwIfAborted()
    const { isCore, position = options.step, release } = options
    const listed = [...(await workers.ready()), ...(isCore ? directChecks(position, release) : [])]
    signal?.throwIfAborted()
    const core = isCore && 'file' in main ? new Core(files, main.file, position, options) : undefined
    return await use({ folder, listed, core, programs: { 'main.ts': main, 'channel.ts': channel } })
  } catch (error) {
    throw signal?.aborted ? signal.reason : error
  } finally {
    signal?.removeEventListener('abort', stop)
    await (keepsWorkers ? workers.cancel() : workers.end())
    rmSync(output, { recursive: true, force: true })
  }
}

/** They follow their checkpoint's scenarios, whose failures show why a rule matters. */
function directChecks(position: string, release: TaskRelease | undefined): readonly Listed[] {
  return tasksUpTo(position, release).map((direct) => {
    const { checkpoint } = direct
    const step = stepOf(checkpoint)
    return {
      ...{ step, ...(checkpoint !== step && { checkpoint }), name: checkNameOf(direct) },
      ...{ direct, entry: 'main.ts', seeds: 1, isExhaustive: true, isOptional: false, isSearch: false },
    }
  })
}

function validate({ step, seed, seeds }: CheckOptions): void {
  stepOf(step)
  for (const [name, value, most] of [
    ['seed', seed, SEED_MAX],
    ['seeds', seeds, SEEDS_MAX],
  ] as const) {
    if (value !== undefined && !(Number.isInteger(value) && value >= 1 && value <= most))
      throw new RangeError(`${name} must be an integer from 1 to ${most}, got ${value}`)
  }
}

function idsOf(checks: readonly Listed[]): readonly string[] {
  return [...new Set(checks.map(idOf))].sort(compareIds)
}

/** Returns the names of the checks that `filter` selects among those of some checkpoints. Throws if there are none. */
function namesFor(listed: readonly Listed[], ids: readonly string[], step: string, filter: string): readonly string[] {
  const names = listed.filter((check) => ids.includes(idOf(check))).map(({ name }) => name)
  const selected = selectNames(names, filter)
  if (selected.length > 0) return selected
  const other = listed.find(({ name }) => hasPart(name, filter))
  const advice =
    other === undefined ? `Its checks are:\n  ${names.join('\n  ')}` : `${capitalLabelOf(idOf(other))} has one.`
  throw new RangeError(`${capitalLabelOf(step)} has no check with ${JSON.stringify(filter)} in its name. ${advice}`)
}

function tasksOf(listed: readonly Listed[], options: CheckOptions): readonly Task[] {
  const { step, only, names, filter, seed, seeds = 0 } = options
  const own = idsOf(listed.filter((check) => isCheckOf(check, step)))
  if (own.length === 0) throw new RangeError(`minikv has no checkpoint "${step}"`)
  const earlier = only ? [] : idsOf(listed).filter((id) => isBefore(id, step))
  const selected = filter === undefined ? undefined : namesFor(listed, [...own, ...earlier], step, filter)
  return [...own, ...earlier].flatMap((id) =>
    listed.flatMap((check, index) => {
      if (idOf(check) !== id || (names !== undefined && check.name.search(names) < 0)) return []
      if (selected?.includes(check.name) === false) return []
      if (seed !== undefined) return [{ check, index, seeds: [seed] }]
      const count = check.isExhaustive ? check.seeds : Math.max(check.seeds, seeds)
      // Two workers can share a check, so that a checkpoint's result doesn't wait for its longest check alone.
      const size = check.isSearch || check.isOptional ? SEEDS_PER_JOB : Math.min(SEEDS_PER_JOB, Math.ceil(count / 2))
      return Array.from({ length: Math.ceil(count / size) }, (_, job) => {
        const skipped = job * size
        return {
          check,
          index,
          seeds: Array.from({ length: Math.min(size, count - skipped) }, (_, at) => skipped + at + 1),
        }
      })
    }),
  )
}
