/** Checks a minikv program from outside. The checks run in worker processes, so that any program can be stopped. */
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Compiled, compileProgram, WORKER_FILE, writeWorkers } from '#minikv-checks/harness/compile.node'
import { type Entry, type Listed, SEEDS_PER_JOB } from '#minikv-checks/harness/messages'
import { WorkerProcess } from '#minikv-checks/harness/worker-process.node'
import {
  type CheckOptions,
  type CheckReport,
  type Failure,
  isCheckOf,
  STEP_IDS,
  type StepReport,
} from '#minikv-checks/report'

export type { CheckOptions, CheckReport, Failure, Place, StepReport } from '#minikv-checks/report'
export { writeWorkers }

const WORKERS_MAX = 4
const SEED_MAX = 2 ** 32 - 1
const SEEDS_MAX = 1_000_000

/** Some seeds of a check. `outcome` is set once they have run. */
interface Task {
  readonly check: Listed
  readonly index: number
  readonly seeds: readonly number[]
  outcome?: Failure | 'passed'
  warning?: string
}

/** Runs a step's own checks, and then those of all earlier steps, until one fails. Invalid options cause a `RangeError`. */
export async function checkStep(options: CheckOptions): Promise<StepReport> {
  const { step, signal } = options
  validate(options)
  const folder = existsSync(options.folder) ? realpathSync(options.folder) : resolve(options.folder)
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'minikv-')))
  const workers: WorkerProcess[] = []
  const endWorkers = () => Promise.all(workers.map((worker) => worker.end()))
  signal?.addEventListener('abort', endWorkers)
  try {
    const [workerFile, main, channel] = await Promise.all([
      findWorkerFile(scratch),
      compileProgram(folder, 'main.ts', join(scratch, 'main')),
      compileProgram(folder, 'channel.ts', join(scratch, 'channel')),
    ])
    signal?.throwIfAborted()
    const cwd = join(scratch, 'data')
    mkdirSync(cwd)
    for (let count = Math.min(WORKERS_MAX, availableParallelism()); count > 0; count--)
      workers.push(new WorkerProcess(workerFile, cwd))
    const [listed = []] = await Promise.all(workers.map((worker) => worker.list()))
    const checks = await runTasks(
      tasksOf(listed, options),
      workers,
      { 'main.ts': main, 'channel.ts': channel },
      { ...options, folder },
    )
    return { step, passed: checks.every(({ state }) => state === 'passed'), checks }
  } catch (error) {
    throw signal?.aborted ? signal.reason : error
  } finally {
    signal?.removeEventListener('abort', endWorkers)
    await endWorkers()
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
  }
}

function validate({ step, seed, seeds }: CheckOptions): void {
  if (!STEP_IDS.some((id) => id === step.replace(/\.\d$/, '')))
    throw new RangeError(`minikv has no step "${step}"; its steps are ${STEP_IDS.join(', ')}`)
  for (const [name, value, most] of [
    ['seed', seed, SEED_MAX],
    ['seeds', seeds, SEEDS_MAX],
  ] as const) {
    if (value !== undefined && !(Number.isInteger(value) && value >= 1 && value <= most))
      throw new RangeError(`${name} must be an integer from 1 to ${most}, got ${value}`)
  }
}

/** A bundle of this module has the workers next to it. */
async function findWorkerFile(scratch: string): Promise<string> {
  const bundled = fileURLToPath(new URL(WORKER_FILE, import.meta.url))
  if (existsSync(bundled)) return bundled
  await writeWorkers(scratch)
  return join(scratch, WORKER_FILE)
}

function tasksOf(listed: readonly Listed[], { step, only, names, seed, seeds = 0 }: CheckOptions): readonly Task[] {
  const idOf = (check: Listed) => check.checkpoint ?? check.step
  const idsOf = (checks: readonly Listed[]) => [...new Set(checks.map(idOf))].sort()
  const own = idsOf(listed.filter((check) => isCheckOf(check, step)))
  if (own.length === 0) throw new RangeError(`minikv has no checkpoint "${step}"`)
  const earlier = only ? [] : idsOf(listed).filter((id) => id < step)
  return [...own, ...earlier].flatMap((id) =>
    listed.flatMap((check, index) => {
      if (idOf(check) !== id || (names !== undefined && check.name.search(names) < 0)) return []
      if (seed !== undefined) return [{ check, index, seeds: [seed] }]
      const count = check.isExhaustive ? check.seeds : Math.max(check.seeds, seeds)
      return Array.from({ length: Math.ceil(count / SEEDS_PER_JOB) }, (_, job) => {
        const skipped = job * SEEDS_PER_JOB
        return {
          check,
          index,
          seeds: Array.from({ length: Math.min(SEEDS_PER_JOB, count - skipped) }, (_, at) => skipped + at + 1),
        }
      })
    }),
  )
}

/** The report is the one that a single worker would give, whichever task finishes first. */
async function runTasks(
  tasks: readonly Task[],
  workers: readonly WorkerProcess[],
  programs: Readonly<Record<Entry, Compiled>>,
  { step: target, folder, replayFolder, signal, onResult }: CheckOptions,
): Promise<readonly CheckReport[]> {
  const reports: CheckReport[] = []
  const report = ({ step, checkpoint, name }: Listed, rest: Pick<CheckReport, 'state' | 'failure' | 'warning'>) => {
    const result = { step, ...(checkpoint && { checkpoint }), name, ...rest }
    reports.push(result)
    onResult?.(result)
  }
  const waiting = tasks.values()
  let [reported, hasFailed] = [0, false]
  await new Promise<void>((finish, reject) => {
    const advance = () => {
      for (let task = tasks[reported]; task?.outcome !== undefined; task = tasks[++reported]) {
        if (task.outcome !== 'passed') {
          report(task.check, { state: 'failed', failure: task.outcome })
          reported = tasks.length
          return finish()
        }
        if (tasks[reported + 1]?.check !== task.check)
          report(task.check, { state: 'passed', ...(task.warning && { warning: task.warning }) })
      }
    }
    const work = async (worker: WorkerProcess) => {
      for (let task = waiting.next().value; task !== undefined && !hasFailed; task = waiting.next().value) {
        const [{ index, seeds }, program] = [task, programs[task.check.entry]]
        const job = { index, seeds, folder, target, replayFolder: replayFolder && resolve(replayFolder) }
        task.outcome = 'failure' in program ? program.failure : ((await worker.run({ ...job, ...program })) ?? 'passed')
        signal?.throwIfAborted()
        if (task.check.isOptional && task.outcome !== 'passed') {
          task.warning = task.outcome.text.split('\n\n')[0]?.replace(/^Broken promise/, 'Optional') ?? ''
          task.outcome = 'passed'
        }
        hasFailed ||= task.outcome !== 'passed'
        advance()
      }
    }
    Promise.all(workers.map(work)).then(() => finish(), reject)
  })
  for (const check of [...new Set(tasks.map(({ check }) => check))].slice(reports.length))
    report(check, { state: 'skipped' })
  return reports
}
