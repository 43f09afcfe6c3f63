/** Decides which direct checks run for a reader who writes the core, and leads each failure to one of their files. */

import { join } from 'node:path'
import { writeProbedProgram } from '#minikv-checks/contracts/program.node'
import { declarationOf, misspellingOf, stubsOf } from '#minikv-checks/contracts/sources.node'
import { suspectOf } from '#minikv-checks/contracts/suspects'
import { describeViolation, GENERAL_FAULTS } from '#minikv-checks/contracts/violation'
import { listOf } from '#minikv-checks/contracts/wording'
import type { DirectJob } from '#minikv-checks/harness/job'
import type { ProgramFiles } from '#minikv-checks/harness/program-files.node'
import { wrap } from '#minikv-checks/harness/story'
import type { CoreOptions, Failure } from '#minikv-checks/report'
import type { Task } from '#minikv-checks/tasks/task'
import { tasksUpTo } from '#minikv-checks/tasks/tasks'

/** Runs a direct check in a worker. */
export type Runner = (job: DirectJob) => Promise<Failure | undefined>

const SCENARIO_HEADING = 'The whole program also failed, in a separate run with other input:'
const COMPARE = 'To see how your code differs from ours, run npm run minikv compare'

/** The direct checks of one version of a program. Each runs at most once. */
export class Core {
  readonly #files: ProgramFiles
  readonly #shared: Omit<DirectJob, 'task' | 'text'>
  readonly #tasks: readonly Task[]
  readonly #hasOurCode: CoreOptions['hasOurCode']
  readonly #results = new Map<Task, Promise<Failure | undefined>>()

  /** `compiled` is the result of `compileProgram` for `main.ts`. */
  constructor(files: ProgramFiles, compiled: string, position: string, { release, hasOurCode }: CoreOptions) {
    this.#files = files
    this.#shared = { folder: files.folder, position, file: writeProbedProgram(compiled) }
    this.#tasks = tasksUpTo(position, release)
    this.#hasOurCode = hasOurCode
  }

  hasStub(task: Task): boolean {
    return stubsOf(this.#textOf(task.file), task).length > 0
  }

  jobOf(task: Task): DirectJob {
    return { ...this.#shared, task, text: this.#textOf(task.file) }
  }

  /** Checks a task, and then the earlier tasks in its file, whose rules the new code must keep. */
  async check(task: Task, runner: Runner): Promise<Failure | undefined> {
    const earlier = this.#tasks.slice(0, this.#tasks.indexOf(task)).filter(({ file }) => file === task.file)
    const [failure] = await this.#failuresOf([task, ...earlier], runner)
    if (failure === undefined || failure.isUnwritten) return failure
    if (!this.#differsFromOurs(task.file)) {
      const { task: _task, place: _place, ...unblamed } = failure // the cause is in a file that this one imports
      return unblamed
    }
    // A finished function may call a later task's stub.
    const source = this.#textOf(task.file)
    const stubs = this.#tasks.flatMap((each) => (each.file === task.file ? stubsOf(source, each) : []))
    return (stubs.some(({ place }) => place.line === failure.place?.line) && (await this.#unwritten(runner))) || failure
  }

  /**
   * Runs what `check` would for these tasks, and returns the failure that `explain` will put first, unless another file is
   * wrong too. If a stub is left, it runs nothing.
   */
  async diagnose(tasks: readonly Task[], runner: Runner): Promise<Failure | undefined> {
    if (this.#tasks.some((task) => this.hasStub(task))) return undefined
    const isCovered = ({ file }: Task, at: number) =>
      tasks.some((task) => task.file === file && at <= this.#tasks.indexOf(task))
    return (await this.#failuresOf(this.#blamable(this.#tasks.filter(isCovered)), runner))[0]
  }

  /** Puts what the direct checks find before a scenario's failure. If a stub is left, that task replaces the failure. */
  async explain(failure: Failure, checkpoint: string, runner: Runner): Promise<Failure> {
    const unwritten = await this.#unwritten(runner)
    if (unwritten !== undefined) return unwritten
    const blamable = this.#blamable(this.#tasks)
    const found = await this.#failuresOf(blamable, runner)
    const suspect = suspectOf(failure, checkpoint, blamable)
    const thrownAt = suspect?.place
    const inSameFile = found.find(({ place }) => place?.file === thrownAt?.file)
    const main = inSameFile ?? found[0]
    if (main !== undefined) {
      const otherTasks = found.flatMap((each) => (each === main ? [] : (each.task ?? [])))
      const others = otherTasks.map((task) => `${task.file} (task ${task.checkpoint})`)
      const also = others.length === 0 ? [] : wrap(`A rule is also broken in ${listOf(others)}.`)
      const scenario = main.violation?.actual === proseOf(failure) ? [] : ['', SCENARIO_HEADING, failure.text]
      const text = [main.text, ...also, ...scenario].join('\n')
      return { ...failure, ...main, text, otherTasks, ...(inSameFile && thrownAt && { place: thrownAt }) }
    }
    if (suspect === undefined) return failure

    const { file } = suspect.task
    const task = { checkpoint: suspect.task.checkpoint, file }
    if (thrownAt !== undefined) return { ...failure, task, place: thrownAt }
    const guess = `Your files pass their direct checks, but those cannot try every input. Our guess is that the mistake is in ${file}.`
    const text = [failure.text, '', ...wrap(guess), COMPARE].join('\n')
    return { ...failure, task, isGuess: true, place: { file, line: 1 }, text }
  }

  /** Leaves out the tasks whose files have our code. */
  #blamable(tasks: readonly Task[]): readonly Task[] {
    const files = [...new Set(tasks.map(({ file }) => file))].filter((file) => this.#differsFromOurs(file))
    return tasks.filter(({ file }) => files.includes(file))
  }

  #differsFromOurs(file: string): boolean {
    return !this.#hasOurCode?.(file, this.#textOf(file))
  }

  #textOf(file: string): string {
    return this.#files.read(join(this.#files.folder, file)) ?? ''
  }

  async #unwritten(runner: Runner): Promise<Failure | undefined> {
    const withStubs = this.#tasks.filter((task) => this.hasStub(task))
    return (await this.#failuresOf(withStubs, runner)).find(({ isUnwritten }) => isUnwritten)
  }

  /** Returns the first failure of each file. */
  async #failuresOf(tasks: readonly Task[], runner: Runner): Promise<readonly Failure[]> {
    const failures = new Map<string, Failure>()
    for (const task of tasks) {
      if (failures.has(task.file)) continue
      if (!this.#results.has(task)) this.#results.set(task, this.#run(task, runner))
      const failure = await this.#results.get(task)
      if (failure !== undefined) failures.set(task.file, failure)
    }
    return [...failures.values()]
  }

  async #run(task: Task, runner: Runner): Promise<Failure | undefined> {
    const { checkpoint, file, goal, names } = task
    const failure = await runner(this.jobOf(task))
    if (failure === undefined) return undefined
    const source = this.#textOf(file)
    const stubs = stubsOf(source, task)
    if (stubs[0] === undefined) {
      const place = failure.place?.file === file ? failure.place : declarationOf(source, file, names[0])
      if (failure.violation !== undefined) return { ...failure, place }
      // The worker has ended, and with it the record of the input.
      return {
        ...describeViolation(task, { ...GENERAL_FAULTS.neverReturns, input: '', actual: proseOf(failure) }),
        place,
      }
    }
    for (const { name } of stubs) {
      const similar = misspellingOf(source, name)
      if (similar === undefined) continue
      const misspelt = describeViolation(task, {
        fault: `The name ${name} seems to be misspelt.`,
        input: '',
        actual: `it exports ${similar}, while ${name} is only a stub`,
        expected: `have your code under the name ${name}: delete the stub, and correct the spelling of ${similar}`,
        reason: `The given code calls only ${name}, so your code would never run.`,
      })
      return { ...misspelt, place: declarationOf(source, file, similar) }
    }
    const missing = listOf(stubs.map(({ name }) => name))
    const text = `Task ${checkpoint}: ${goal}\nWrite ${missing} in ${file}, in place of the TODO. CONTRACTS.md has the rules.`
    return { text: wrap(text).join('\n'), task: { checkpoint, file }, place: stubs[0].place, isUnwritten: true }
  }
}

/** Returns a failure's sentences on one line, without its stack. */
function proseOf({ text }: Failure): string {
  return text
    .replace(/^ +at .*$/gm, '')
    .replace(/\s+/g, ' ')
    .trim()
}
