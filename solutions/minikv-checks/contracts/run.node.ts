/** Runs a task's direct check in a worker, and describes its failure. */
import { CALL_LOG } from '#minikv-checks/contracts/call-log'
import type { Demand } from '#minikv-checks/contracts/contract'
import { CONTRACTS } from '#minikv-checks/contracts/contracts.node'
import { Probe, textOf } from '#minikv-checks/contracts/probe.node'
import { declarationOf, misspellingOf } from '#minikv-checks/contracts/sources.node'
import { describeViolation, GENERAL_FAULTS, type Observation } from '#minikv-checks/contracts/violation'
import { placesIn } from '#minikv-checks/harness/exceptions.node'
import type { DirectJob } from '#minikv-checks/harness/job'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { lastOutput } from '#minikv-checks/harness/output'
import { describeThrown } from '#minikv-checks/harness/output-recorder.node'
import { brokenOf, run, type Session, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { Broken } from '#minikv-checks/harness/story'
import type { Failure } from '#minikv-checks/report'
import { hasReached } from '#minikv-checks/step-order'
import type { Clause } from '#minikv-checks/tasks/task'

/** In simulated time. The longest check, that of the supervisor, takes about four fifths of it. */
const DURATION_MS_MAX = 400_000

/** The part of an observation that the probe doesn't have. */
type Judgement = Pick<Observation, 'clause' | 'fault' | 'expected' | 'reason'>

class DirectCheck {
  readonly #job: DirectJob
  #probe: Probe | undefined
  /** The first one counts, even if the reader's code catches the exception and continues. */
  #failure: Failure | undefined
  #isStuck = false

  constructor(job: DirectJob) {
    this.#job = job
  }

  async run(session: Session): Promise<Failure | undefined> {
    const check = { name: this.#job.task.goal, run: (lab: Lab) => this.#inSimulation(lab) }
    const { violation } = await run(session, check, this.#job.file, undefined, { seed: 1, simulationSeed: 1 })
    if (this.#failure !== undefined || violation === undefined) return this.#failure
    const { cause, message } = brokenOf(violation)
    this.#probe?.note(cause === undefined ? message : `nothing handled ${describeThrown(cause)}`)
    return this.#describe(GENERAL_FAULTS.throws, cause)
  }

  async #inSimulation(lab: Lab): Promise<void> {
    const { task, position } = this.#job
    const contract = CONTRACTS.find(({ checkpoint, file }) => checkpoint === task.checkpoint && file === task.file)
    if (contract === undefined) throw new Error(`task ${task.checkpoint} has no direct check of ${task.file}`)
    const life = await lab.program().start([])
    await lab.until(() => 'minikvImport' in Object(life.host.copies.get(process)), 1_000)
    const probe = new Probe(lab, life, position)
    this.#probe = probe
    let isDone = false
    life.host.schedule(0, async () => {
      try {
        const module = await probe.load<Record<string, unknown>>(task.file)
        const calls = module[CALL_LOG]
        if (calls instanceof Set) probe.calls = calls
        const demands = task.clauses.map((clause) => [clause.name, this.#demandOf(probe, clause)])
        this.#failure ??= this.#findMissingExport(module)
        if (this.#failure === undefined) await contract.run(probe, module, Object.fromEntries(demands))
        probe.end()
      } catch (error) {
        if (!probe.hasThrown) probe.noteThrown(error)
        this.#failure ??= this.#describe(GENERAL_FAULTS.throws, probe.error)
      }
      isDone = true
    })
    if (await lab.until(() => isDone, DURATION_MS_MAX)) return
    this.#isStuck = true
    probe.note('its promise never settled')
    const general = this.#describe(GENERAL_FAULTS.hangs)
    probe.stopWaiting()
    await lab.until(() => isDone, 1)
    this.#failure ??= general
  }

  #findMissingExport(module: Record<string, unknown>): Failure | undefined {
    const { text, task } = this.#job
    const name = task.names.map((each) => each.replace(/\..*/, '')).find((each) => module[each] === undefined)
    if (name === undefined) return undefined
    const similar = misspellingOf(text, name)
    const failure = describeViolation(task, {
      fault: `The export ${name} is missing.`,
      input: '',
      actual: `it does not export ${name}${similar === undefined ? '' : `, but it has ${similar}`}`,
      expected: `export ${name}, with exactly that spelling`,
      reason: 'The given code calls it by that name, and would throw a TypeError each time.',
    })
    return { ...failure, place: declarationOf(text, task.file, similar ?? name) }
  }

  #demandOf(probe: Probe, clause: Clause): Demand {
    if (clause.until !== undefined && hasReached(probe.position, clause.until)) return () => {}
    return (holds, expected, seen, mistake) => {
      if (holds) return
      if (seen !== undefined) probe.note(seen)
      const thrown = probe.hasThrown ? probe.error : undefined
      const particular = typeof mistake === 'string' ? { reason: mistake } : mistake
      const { fault, reason } = this.#generalFault() ?? { ...clause, ...particular }
      this.#failure ??= this.#describe({ clause, fault, expected: textOf(expected), reason }, thrown)
      const broken = new Broken(clause.text, '')
      probe.lab.record(broken)
      throw broken
    }
  }

  /** A clause's texts are about a wrong result, and don't fit code that had no result at all. */
  #generalFault(): Judgement | undefined {
    if (this.#isStuck) return GENERAL_FAULTS.hangs
    return this.#probe?.hasThrown ? GENERAL_FAULTS.throws : undefined
  }

  #describe(judgement: Judgement, thrown?: unknown): Failure {
    const { folder, task } = this.#job
    const { file, names } = task
    const { name, input = '', result = '', logs, error, lab, recordingStart } = this.#probe ?? {}
    const clean = (text: string) => withoutPaths(text, this.#job)
    // A rejection may be one that the check has caused, so it counts only if the reader's code created the error.
    const stack = thrown === undefined ? originOf(error) : stackOf(thrown)
    const thrownAt = placesIn(stack, folder).find((place) => place.file === file)
    const actual = clean(result) + (thrownAt === undefined ? '' : ` (thrown at ${file}:${thrownAt.line})`)
    const ran = [...(this.#probe?.calls ?? [])]
    const failure = describeViolation(task, { ...judgement, name, ran, input: clean(input), logs: logs?.(), actual })
    return {
      ...failure,
      text: [failure.text, ...lastOutput(lab?.world.recording.slice(recordingStart) ?? [], clean)].join('\n'),
      place: thrownAt ?? declarationOf(this.#job.text, file, name ?? names[0]),
    }
  }
}

function stackOf(error: unknown): string {
  return String(Object(error).stack)
}

/** Returns the innermost frame that has a file, and is not Node's own. */
function originOf(error: unknown): string {
  return /^\s+at (?!.*\bnode:).*:\d+:\d+\)?$/m.exec(stackOf(error))?.[0] ?? ''
}

/** Resolves with the first broken clause, or with undefined if the task's file keeps them all. */
export function runDirectCheck(session: Session, job: DirectJob): Promise<Failure | undefined> {
  return new DirectCheck(job).run(session)
}
