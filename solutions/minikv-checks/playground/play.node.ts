/** Executes a run of the playground in the checks' worker. To the harness, it is one more check. */
import type { Check } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import type { Played, PlayJob } from '#minikv-checks/harness/messages'
import { brokenOf, run, type Session, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { wrap } from '#minikv-checks/harness/story'
import { Console } from '#minikv-checks/playground/console.node'
import { Controls } from '#minikv-checks/playground/controls.node'
import { flagOf } from '#minikv-checks/playground/judge.node'
import { Observer } from '#minikv-checks/playground/observer.node'
import { type Flag, LIMITS, modeOf, type Run, type RunRequest } from '#minikv-checks/playground/protocol'
import { SCRIPTS, Unreached } from '#minikv-checks/playground/scripts.node'
import { isSituation } from '#minikv-checks/playground/situations'
import { REPLY_MS_MAX } from '#minikv-checks/playground/terminal.node'
import { chunksOf, cutsOf, messagesOf, rounded } from '#minikv-checks/playground/traffic'

const EVENTS_MAX = 400_000
/** How long a run goes on after its last action. A cluster may take 5 s to recover. */
const TAIL_MS = { prompt: 1_000, server: 1_000, cluster: 6_000 } as const
/** How long the first process may take to read its files. */
const START_MS = 100

/** Resolves with the run. `repeated` is the check that the job names, if it names one. */
export async function play(session: Session, job: PlayJob, repeated: Check | undefined): Promise<Played> {
  const { request, repeat } = job
  if (repeat !== undefined && repeated === undefined)
    return { failure: { text: 'This version of the book no longer has that check. Run the checks again.' } }
  const nodes = repeated
    ? (repeated.hosts ?? ['minikv'])
    : modeOf(request.step) === 'cluster'
      ? ['a', 'b', 'c']
      : ['minikv']
  let live: LiveRun | undefined
  let finished: Run | undefined
  const check: Check = {
    name: 'the playground',
    hosts: nodes,
    eventsMax: EVENTS_MAX,
    ...repeated,
    async run(lab, plan) {
      live = new LiveRun(lab, request, nodes, (text) => withoutPaths(text, job))
      await (repeated === undefined ? live.perform() : live.repeat(repeated, plan))
      if (lab.world.violation === undefined) finished = live.result([]) // before the simulator heals all faults
    },
  }
  const seed = repeat?.simulationSeed ?? request.seed ?? 1
  const { violation } = await run(session, check, job.file, repeat?.plan, { seed, simulationSeed: seed })
  if (live === undefined) throw new Error(`the run did not begin: ${violation?.seen}`)
  const broken = finished === undefined && violation !== undefined ? brokenOf(violation) : undefined
  const result = finished ?? live.result(broken ? [flagOf(broken, live.lab)] : [])
  if (repeated !== undefined) return { run: { ...result, check: repeated.name } }
  if (broken === undefined) return { run: result }
  const text = wrap(`Broken promise: ${broken.promise}.\n${withoutPaths(broken.message, job)}`).join('\n')
  return { run: result, failure: { text } }
}

/** A run in progress, and what has been observed of it. */
class LiveRun {
  readonly lab: Lab
  readonly #request: RunRequest
  readonly #nodes: readonly string[]
  /** Removes the machine's paths from a text. */
  readonly #clean: (text: string) => string
  readonly #console: Console
  readonly #observer: Observer
  readonly #notices: string[] = []
  #controls: Controls | undefined
  #openMs: number | undefined
  #readyMs: number | undefined

  constructor(lab: Lab, request: RunRequest, nodes: readonly string[], clean: (text: string) => string) {
    this.lab = lab
    this.#clean = clean
    this.#request = request
    this.#nodes = nodes
    this.#console = new Console(lab, nodes)
    this.#observer = new Observer(lab, nodes)
    if (modeOf(request.step) === 'prompt') this.#console.followPrompt()
  }

  repeat(check: Check, plan: unknown): Promise<void> {
    this.#console.followClients()
    return check.run(this.lab, plan)
  }

  async perform(): Promise<void> {
    const { lab } = this
    const { step, actions = [], untilMs = 0 } = this.#request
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

  /** `last` has the flag of what ended the run early. */
  result(last: readonly Flag[]): Run {
    const { recording, nowMs } = this.lab.world
    const [mode, nodes] = [modeOf(this.#request.step), this.#nodes]
    const flags = [...(this.#controls?.judge.finish() ?? []), ...last]
    const notices = [...this.#notices]
    if (this.#console.isFlooded)
      notices.push(`The program printed more than ${LIMITS.printedLines} lines. The console shows only the first.`)
    const limited = <T>(items: readonly T[], countMax: number, what: string) => {
      if (items.length > countMax) notices.push(`The run has more than ${countMax} ${what}. Only the first are shown.`)
      return items.slice(0, countMax)
    }
    const readyMs = this.#readyMs ?? rounded(nowMs)
    const lines = this.#console.lines().map((line) => ({ ...line, text: this.#clean(line.text) }))
    return {
      mode,
      nodes,
      openMs: this.#controls === undefined ? (flags[0]?.atMs ?? readyMs) : rounded(this.#openMs ?? readyMs),
      readyMs,
      endMs: rounded(nowMs),
      lines: limited(lines, LIMITS.lines, 'console lines'),
      states: limited(this.#observer.states, LIMITS.states, "changes of the nodes' states"),
      messages: limited(messagesOf(recording, nodes), LIMITS.messages, 'messages'),
      cuts: cutsOf(recording),
      files: limited(this.#observer.files, LIMITS.fileChanges, 'changes of files'),
      chunks: limited(mode === 'server' ? chunksOf(recording, this.lab.program().name) : [], LIMITS.chunks, 'chunks'),
      flags: flags.map((flag) => ({ ...flag, seen: this.#clean(flag.seen) })),
      notices,
    }
  }

  async #prepare(controls: Controls): Promise<void> {
    const { situation = '' } = this.#request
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
