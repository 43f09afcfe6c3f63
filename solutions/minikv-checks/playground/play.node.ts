/** Executes a run of the playground in the checks' worker. To the harness, it is one more check. */
import { continuePastRules } from '#minikv-checks/demonstrations/past-rules.node'
import { recordsOf, untaughtOf } from '#minikv-checks/diagnosis/describe-failure.node'
import type { Check } from '#minikv-checks/harness/check'
import { watchingExceptions } from '#minikv-checks/harness/exceptions.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { limitNote } from '#minikv-checks/harness/limits'
import type { Output } from '#minikv-checks/harness/output'
import { brokenOf, run, type Session, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { Broken, wrap } from '#minikv-checks/harness/story'
import { Console } from '#minikv-checks/playground/console.node'
import { Controls } from '#minikv-checks/playground/controls.node'
import { type Breach, breachOf, flagsOf } from '#minikv-checks/playground/flags.node'
import { Observer } from '#minikv-checks/playground/observer.node'
import type { Played, PlayJob } from '#minikv-checks/playground/play-job'
import { LIMITS, modeOf, type Run, type RunRequest } from '#minikv-checks/playground/protocol'
import { Unreached } from '#minikv-checks/playground/script-steps.node'
import { SCRIPTS } from '#minikv-checks/playground/scripts.node'
import { isSituation, nodesOf, SITUATIONS } from '#minikv-checks/playground/situations'
import { REPLY_MS_MAX } from '#minikv-checks/playground/terminal.node'
import { chunksOf, cutsOf, messagesOf, rounded } from '#minikv-checks/playground/traffic'
import type { Entry } from '#sim/recording'

const EVENTS_MAX = 400_000
/** How long a run continues after its last action. A cluster may take 5 s to recover. */
const TAIL_MS = { prompt: 1_000, server: 1_000, cluster: 6_000 } as const
/** How long the first process may take to read its files. */
const START_MS = 100

/** Resolves with the run. `repeated` is the check that the job names, if it names one. */
export async function play(session: Session, job: PlayJob, repeated: Check | undefined): Promise<Played> {
  if (job.repeat !== undefined && repeated === undefined)
    return { failure: { text: 'This version of the book no longer has that check. Run the checks again.' } }
  const once = () => playOnce(session, job, repeated)
  const { played, hidesException } = await once()
  return hidesException ? (await watchingExceptions(once)).played : played
}

/** `hidesException` says that the program failed after it printed an exception without its place. */
async function playOnce(
  session: Session,
  job: PlayJob,
  repeated: Check | undefined,
): Promise<{ readonly played: Played; readonly hidesException: boolean }> {
  const { request, repeat } = job
  const isCluster = repeated === undefined && modeOf(request.step) === 'cluster'
  const nodes = repeated?.hosts ?? (isCluster ? nodesOf(request.situation) : ['minikv'])
  let live: LiveRun | undefined
  let finished: Observed | undefined
  const check: Check = {
    ...(repeated ?? { name: 'the playground', hosts: nodes, eventsMax: EVENTS_MAX }),
    async run(lab, plan) {
      live = new LiveRun(lab, job, nodes)
      await (repeated === undefined ? live.perform() : live.repeat(repeated, plan))
      if (lab.world.violation === undefined) finished = live.result() // before the simulator heals all faults
    },
  }
  const seed = repeat?.simulationSeed ?? seedOf(request)
  const outcome = await run(session, check, job.file, repeat?.plan, { seed, simulationSeed: seed }, request.step)
  const { violation } = outcome
  const untaught = untaughtOf(outcome)
  if (live === undefined) throw new Error(`the run did not begin: ${violation?.seen}`)
  const { world } = live.lab
  const ending = finished === undefined && violation !== undefined ? brokenOf(violation) : undefined
  const isCause = repeat?.showsRule || untaught?.lesson === repeated?.lesson
  const rule = ending && untaught && isCause ? Broken.byTurn(untaught) : undefined
  const { breaches, ...observed } = finished ?? live.result()
  const isNew = ({ promise }: Broken) => breaches.every(({ broken }) => broken.promise !== promise)
  const last = [rule, ending].flatMap((broken) => (broken && isNew(broken) ? breachOf(broken, world) : []))
  const flags = flagsOf([...breaches, ...last], () => recordsOf(outcome), job)
  // The first flag may be one of Raft's rules. The last is the harm that followed from it.
  const ofCheck = repeated && { check: repeated.name, openMs: flags.at(-1)?.atMs ?? observed.endMs }
  const flag = repeated === undefined ? flags.find(({ promise }) => promise === ending?.promise) : undefined
  const failure = flag && { text: wrap(`Broken promise: ${flag.promise}.\n${flag.seen}`).join('\n') }
  const hidesException = violation?.kind !== 'stuck' && flags.length > 0 && outcome.recording.some(lacksPlace)
  return { played: { run: { ...observed, flags, ...ofCheck }, ...(failure && { failure }) }, hidesException }
}

function seedOf({ seed = 1, situation = '' }: RunRequest): number {
  return (seed + (isSituation(situation) ? (SITUATIONS[situation].seedOffset ?? 0) : 0)) % 2 ** 32
}

function lacksPlace(entry: Entry): boolean {
  const { places, isMistake, isFatal }: Partial<Output> = entry.kind === 'log' ? Object(entry) : {}
  return places?.length === 0 && (isMistake === true || isFatal === true)
}

type Observed = Omit<Run, 'flags'> & { readonly breaches: readonly Breach[] }

/** A run in progress, and what has been observed of it. */
class LiveRun {
  readonly lab: Lab
  readonly #job: PlayJob
  readonly #nodes: readonly string[]
  readonly #console: Console
  readonly #observer: Observer
  readonly #notices: string[] = []
  /** The first of Raft's rules that a repeated check broke, if any. */
  readonly #rules: Breach[] = []
  #controls: Controls | undefined
  #openMs: number | undefined
  #readyMs: number | undefined

  constructor(lab: Lab, job: PlayJob, nodes: readonly string[]) {
    this.lab = lab
    this.#job = job
    this.#nodes = nodes
    this.#console = new Console(lab, nodes)
    this.#observer = new Observer(lab, nodes, job.repeat === undefined)
    if (modeOf(job.request.step) === 'prompt') this.#console.followPrompt()
  }

  repeat(check: Check, plan: unknown): Promise<void> {
    this.#console.followClients()
    continuePastRules(this.lab, (rule) => this.#rules.push(breachOf(rule, this.lab.world)))
    return check.run(this.lab, plan)
  }

  async perform(): Promise<void> {
    const { lab } = this
    const { step, actions = [], untilMs = 0 } = this.#job.request
    const controls = new Controls(lab, step, this.#nodes, this.#console)
    this.#controls = controls
    await this.#prepare(controls)
    await lab.sleep(Math.floor(lab.world.nowMs) + 1 - lab.world.nowMs)
    const readyMs = Math.round(lab.world.nowMs)
    this.#readyMs = readyMs
    const reach = (afterMs: number) => lab.sleep(Math.max(0, readyMs + afterMs - lab.world.nowMs))
    for (const action of actions.toSorted((one, other) => one.afterMs - other.afterMs)) {
      await reach(action.afterMs)
      controls.perform(action)
    }
    await reach(Math.max(untilMs, Math.max(0, ...actions.map(({ afterMs }) => afterMs)) + TAIL_MS[modeOf(step)]))
    await lab.until(() => controls.terminal.waiting === 0, REPLY_MS_MAX)
  }

  result(): Observed {
    const { recording, nowMs, suspects } = this.lab.world
    const [mode, nodes] = [modeOf(this.#job.request.step), this.#nodes]
    const breaches = this.#controls?.checker.finish() ?? this.#rules
    const caveat = this.#controls?.checker.caveat()
    const notices = [...this.#notices, limitNote([...suspects]).trim()].filter((notice) => notice !== '')
    const lines = this.#console.lines().map((line) => ({ ...line, text: withoutPaths(line.text, this.#job) }))
    if (this.#console.isFlooded)
      notices.push(`The program printed more than ${LIMITS.printedLines} lines. The console shows only the first.`)
    const limited = <T>(items: readonly T[], countMax: number, what: string) => {
      if (items.length > countMax) notices.push(`The run has more than ${countMax} ${what}. Only the first are shown.`)
      return items.slice(0, countMax)
    }
    const readyMs = this.#readyMs ?? rounded(nowMs)
    return {
      mode,
      nodes,
      openMs: rounded(this.#openMs ?? readyMs),
      readyMs,
      endMs: rounded(nowMs),
      lines: limited(lines, LIMITS.lines, 'console lines'),
      states: limited(this.#observer.states, LIMITS.states, "changes of the nodes' states"),
      timers: limited(this.#observer.timers, LIMITS.timers, 'restarts of timers'),
      messages: limited(messagesOf(recording, nodes), LIMITS.messages, 'messages'),
      cuts: cutsOf(recording),
      files: limited(this.#observer.files, LIMITS.fileChanges, 'changes of files'),
      chunks: limited(mode === 'server' ? chunksOf(recording, this.lab.program().name) : [], LIMITS.chunks, 'chunks'),
      breaches,
      notices,
      ...(caveat && { caveat }),
    }
  }

  async #prepare(controls: Controls): Promise<void> {
    const { situation = '' } = this.#job.request
    const logBytes = isSituation(situation) ? SITUATIONS[situation].logBytes : undefined
    if (controls.cluster && logBytes) controls.cluster.flags = ['--log-bytes', `${logBytes}`]
    await controls.start(...this.#nodes)
    if (controls.cluster === undefined) await this.lab.sleep(START_MS)
    if (!isSituation(situation)) return
    try {
      const absent = this.#nodes.find((node) => !this.lab.program(node).isRunning)
      if (absent !== undefined) throw new Unreached(`${absent} ended right after its start`)
      this.#openMs = (await SCRIPTS[situation](controls)) ?? undefined
    } catch (error) {
      if (!(error instanceof Unreached)) throw error
      this.#notices.push(`The program did not reach this situation: ${error.message}.`)
    }
  }
}
