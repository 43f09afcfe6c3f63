/**
 * One run of a workload: the nodes start, the clients send requests while faults strike, the faults heal, and the
 * clients send their final requests. Then the history is checked.
 */
import { Adversary, type Controls } from '#challenges/adversary/adversary'
import { attack } from '#challenges/adversary/tactics'
import { checkAvailability } from '#challenges/harness/availability'
import { Clients, NodeUnavailable } from '#challenges/harness/clients'
import { Cluster, NO_ERRORS_RULE, type NodeRuntime } from '#challenges/harness/cluster'
import { type Fault, FaultInjector } from '#challenges/harness/faults'
import { checkBudget, measure } from '#challenges/harness/figures'
import type { Plan, PlannedRequest } from '#challenges/harness/plan'
import { catchRejections } from '#challenges/harness/realm'
import { SERVICES } from '#challenges/harness/services'
import type { Figures, RunSettings } from '#challenges/harness/settings'
import {
  type Client,
  formatBody,
  formatMs,
  type History,
  type Violation,
  type Workload,
  type WorkloadFactory,
} from '#challenges/harness/workload'
import type { Body } from '#challenges/node'
import { Random } from '#message-passing/random'
import { HostFailed, RunStuck } from '#message-passing/simulation/run-failures'
import type { Scenario } from '#message-passing/simulation/scenario'
import type { Trace } from '#message-passing/simulation/trace'

/** What is tested, and how. */
export interface Test {
  readonly workload: WorkloadFactory
  readonly settings: RunSettings
  readonly runtime: NodeRuntime
  /** Called as the run's time advances. The last call has `isOver`, and the checker runs after it. */
  readonly onTime?: (nowMs: number, isOver?: boolean) => void
  readonly onLog?: ((line: string) => void) | undefined
  /** Whether crashes keep the writes that were not synced. */
  readonly keepsWrites?: boolean
  /** An adversary that takes the place of the plan's tactic. */
  readonly drive?: ((controls: Controls) => Promise<void>) | undefined
}

/** The outcome of a run. */
export interface RunResult {
  readonly scenario: Omit<Scenario, 'faults'> & { readonly faults: readonly Fault[] }
  readonly history: History
  readonly violation: Violation | undefined
  /** Empty if a node misbehaved, which ends a run early. */
  readonly figures: Figures
  readonly simulatedMs: number
  readonly events: number
}

/** The outcome of a run, with a plan that repeats it: the faults that were injected, and the requests that were sent. */
export interface RecordedRun extends RunResult {
  readonly scenario: Plan
}

/** The run reports its progress, and notices its end, at this interval. */
const STEP_MS = 100

/** Runs a plan. A node's misbehaviour is part of the result, and never a rejection. */
export async function runPlan(test: Test, plan: Plan, trace?: Trace): Promise<RecordedRun> {
  test.onTime?.(0, false)
  const adapted = plan.isAdversarial ? { ...test, settings: underAdversary(test.settings, plan) } : test
  const result = await new Run(adapted, plan, trace).complete(trace !== undefined)
  if (trace !== undefined || result.violation?.rule !== NO_ERRORS_RULE) return result
  // A program that reads a stack may have thrown only because the stack was empty.
  const again = test.drive === undefined ? plan : result.scenario
  return new Run({ ...adapted, onLog: undefined, drive: undefined }, again, undefined).complete(true)
}

/** An adversary leaves no healthy period to measure, and a budget holds only for the level's own size and rate. */
function underAdversary(settings: RunSettings, { isContended = false }: Plan): RunSettings {
  const availability = settings.availableWhen === 'always' && settings.availability === 1 ? 1 : 0
  return { ...settings, isAdversarial: true, isContended, budget: {}, availability }
}

/**
 * Keeps errors from capturing their stacks, which is slow, until the returned function is called. A report loses
 * nothing, because it comes from a repetition with a trace.
 */
function omitStacks(): (() => void) | undefined {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit')
  if (!limit) return undefined
  Reflect.set(Error, 'stackTraceLimit', 0)
  return () => void Reflect.set(Error, 'stackTraceLimit', limit)
}

class Run {
  readonly #test: Test
  readonly #plan: Plan
  readonly #workload: Workload
  readonly #cluster: Cluster
  readonly #clients: Clients
  /** For each node: how often it has started, whether it is ready for requests, and its clients. */
  readonly #nodes = new Map<string, { starts: number; isReady: boolean; readonly idle: Client[]; clients: number }>()
  readonly #inProgress = new Set<Promise<unknown>>()
  readonly #injector: FaultInjector
  readonly #sent: PlannedRequest[] = []
  readonly #silenced = new Set<string>()
  #isFinished = false
  #harnessError: { readonly error: unknown } | undefined

  constructor(test: Test, plan: Plan, trace: Trace | undefined) {
    const { settings, runtime } = test
    this.#test = test
    this.#plan = plan
    this.#workload = test.workload(settings, plan.hosts, new Random(plan.seed).fork('workload'))
    const standard = Object.entries(SERVICES).filter(([id]) => settings.services.includes(id))
    const services = { ...Object.fromEntries(standard), ...this.#workload.services }
    const cluster = new Cluster(settings, { nodes: plan.hosts, services: Object.keys(services) }, plan.seed, trace)
    this.#cluster = cluster
    cluster.keepsWrites = test.keepsWrites ?? false
    cluster.onLog = test.onLog
    cluster.onBurst = () => test.onTime?.(cluster.simulation.nowMs, false)
    this.#clients = new Clients(cluster, this.#workload, settings)
    // The programs are async functions, so that the simulation lets promises settle after each event.
    for (const [id, program] of Object.entries(services))
      cluster.simulation.host(id, async (host) => cluster.runProgram(host, program))
    const initializer = this.#clients.connect()
    for (const id of plan.hosts) {
      this.#nodes.set(id, { starts: 0, isReady: false, idle: [], clients: 0 })
      cluster.simulation.host(id, async (host) => {
        runtime.start(host, cluster)
        this.#track(this.#initialize(initializer, id))
      })
    }
    this.#injector = new FaultInjector(cluster, (id, fault) => {
      runtime.onFault?.(id, fault)
      const node = this.#nodes.get(id)
      if (fault === 'crash' && node !== undefined) Object.assign(node, { isReady: false, starts: node.starts + 1 })
    })
    for (const fault of plan.faults) this.#injector.schedule(fault)
    this.#scheduleClients()
    this.#startAdversary()
  }

  async complete(hasStacks: boolean): Promise<RecordedRun> {
    const cluster = this.#cluster
    const { simulation } = cluster
    const { runtime, settings, onTime } = this.#test
    const stopCatching = catchRejections((error) => cluster.failWith('a promise that no code awaits', error))
    const restoreStacks = hasStacks ? undefined : omitStacks()
    try {
      await simulation.run(0)
      while (!this.#isFinished && cluster.violation === undefined && this.#harnessError === undefined) {
        await simulation.run(await runtime.advance(cluster, simulation.nowMs + STEP_MS))
        onTime?.(simulation.nowMs, false)
      }
    } catch (error) {
      if (error instanceof HostFailed) cluster.failWith(error.host, error.cause)
      else if (error instanceof RunStuck)
        cluster.fail({ rule: 'time advances', seen: error.message, isStatistical: true })
      else throw error
    } finally {
      stopCatching()
      restoreStacks?.()
    }
    if (this.#harnessError !== undefined) throw this.#harnessError.error
    onTime?.(simulation.nowMs, true)
    const scenario = { ...this.#plan, tactic: undefined, faults: this.#injector.faults, requests: this.#sent }
    const faults = scenario.faults.map((fault) => ({ ...fault, atMs: fault.stallAtMs ?? fault.atMs }))
    const history = { operations: this.#clients.history, nodes: cluster.nodes, faults }
    const result = { scenario, history, simulatedMs: simulation.nowMs, events: simulation.happened }
    if (cluster.violation !== undefined) return { ...result, violation: cluster.violation, figures: {} }
    const figures = { ...measure(history, cluster), ...this.#workload.measure?.(history) }
    const violation =
      this.#workload.check(history) ??
      checkAvailability(history, settings, this.#workload) ??
      checkBudget(figures, this.#plan.ignoresBudget ? {} : settings.budget)
    if (violation !== undefined) cluster.fail(violation)
    return { ...result, violation, figures }
  }

  /** Sends `init` and the workload's setup to a node that has started. A crash in between is not the node's fault. */
  async #initialize(initializer: ReturnType<Clients['connect']>, id: string): Promise<void> {
    const node = this.#nodes.get(id)
    if (node === undefined) return
    const start = ++node.starts
    const { initTimeoutMs } = this.#test.runtime
    const { setup } = this.#workload
    const requests: Body[] = [{ type: 'init', node_id: id, node_ids: this.#cluster.nodes }, ...(setup ? [setup] : [])]
    for (const request of requests) {
      const reply = await this.#clients.request(await initializer, id, request, initTimeoutMs)
      if (node.starts !== start) return
      if (reply?.type === `${request.type}_ok`) continue
      const result =
        reply === undefined ? `did not answer within ${formatMs(initTimeoutMs)}` : `answered ${formatBody(reply)}`
      return this.#cluster.fail({
        rule: `a node answers ${request.type} with ${request.type}_ok`,
        seen: `${id} ${result}${this.#test.runtime.evidence?.(id) ?? ''}`,
      })
    }
    node.isReady = true
  }

  #startAdversary(): void {
    const { tactic, seed } = this.#plan
    const cluster = this.#cluster
    const request = (node: string, atMs: number): void => cluster.simulation.at(atMs, () => this.#act({ node, atMs }))
    const controls = { cluster, injector: this.#injector, request, silenced: this.#silenced }
    if (this.#test.drive !== undefined) this.#track(this.#test.drive(controls))
    else if (tactic !== undefined)
      this.#track(attack(new Adversary(controls, this.#test.settings, new Random(seed).fork(tactic)), tactic))
  }

  /** The schedule runs on a host of its own, so that the simulation lets its promises settle. */
  #scheduleClients(): void {
    const { requests, faults, durationMs } = this.#plan
    const { simulation, nodes } = this.#cluster
    const workload = this.#workload
    simulation.host('schedule', async ({ clock }) => {
      const sleep = (delayMs: number): Promise<void> => new Promise((wake) => clock.schedule(delayMs, wake))
      for (const request of requests)
        clock.schedule(request.atMs, () => this.#silenced.has(request.node) || this.#act(request))
      const finish = async (): Promise<void> => {
        await sleep(Math.max(durationMs, ...faults.map(({ untilMs }) => untilMs)) + 1)
        while (this.#inProgress.size > 0 || [...this.#nodes.values()].some(({ isReady }) => !isReady))
          await sleep(STEP_MS)
        if (workload.finish !== undefined) {
          await sleep(this.#test.settings.recoveryMs)
          await Promise.all(
            nodes.flatMap((node) => Array.from({ length: workload.finalClients ?? 1 }, () => this.#finishOn(node))),
          )
        }
        this.#isFinished = true
      }
      this.#track(finish())
    })
  }

  async #finishOn(node: string): Promise<void> {
    try {
      await this.#workload.finish?.(await this.#clients.open(node, true))
    } catch (error) {
      if (!(error instanceof NodeUnavailable)) throw error // the check of availability reports that one
    }
  }

  #act({ atMs, node: id, number = this.#sent.length + 1 }: PlannedRequest): void {
    const { nodes, violation } = this.#cluster
    const { clientsPerNode, clientCount = clientsPerNode * nodes.length } = this.#test.settings
    const clientsMax = Math.ceil((clientCount - nodes.indexOf(id)) / nodes.length)
    const node = this.#nodes.get(id)
    if (violation !== undefined || !node?.isReady || (node.idle.length === 0 && node.clients >= clientsMax)) return
    this.#sent.push({ atMs, node: id, number })
    const act = async (): Promise<void> => {
      if (node.idle.length === 0) node.clients += 1
      const client = node.idle.shift() ?? (await this.#clients.open(id, false))
      await this.#workload.act(client, number, new Random(this.#plan.seed).fork(`action ${number}`))
      node.idle.push(client)
      this.#inProgress.delete(action)
    }
    const action = act()
    this.#inProgress.add(action)
    this.#track(action)
  }

  /** Keeps a bug of the harness from being blamed on a node. */
  #track(task: Promise<void>): void {
    task.catch((error: unknown) => {
      this.#harnessError ??= { error }
    })
  }
}
