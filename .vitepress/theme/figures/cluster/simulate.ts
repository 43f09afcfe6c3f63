/**
 * Runs a cluster of the book's Raft servers in the book's simulation, and emits its trace. Planted mistakes are applied
 * through the module graph: see `workers`, and the plugin in `.vitepress/mutant-workers`.
 */
import { uniform } from '#message-passing/distributions'
import type { TraceEvent } from '#message-passing/simulation/trace'
import type { Message } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import type { RunFailure } from '../recorder.ts'
import { Interceptor } from './interceptor.ts'
import { Recording } from './recording.ts'
import { type Action, type Input, type Setup, serverNames } from './setups.ts'
import { WRITE_INTERVAL_MS, WRITE_NOTES, WRITE_TIMEOUT_MS } from './writes.ts'

/** Receives the events since the previous call. Returns false to end the run. */
export type Listener = (events: readonly TraceEvent[], reachedMs: number, trouble?: RunFailure) => boolean

/** The simulated time between two calls of the listener. */
const SLICE_MS = 250
/** The interval at which a client retries while there is no leader. */
const RETRY_MS = 10
/** Long enough to see a message in flight, and far below the election timeout. */
const LATENCY_MS = { least: 8, most: 20 }
/** Each append carries one entry, so that logs grow visibly. */
const ENTRIES_MAX = 1

/** Runs the cluster. A violation isn't reported as a failure: it ends the trace, and the run counts as complete. */
export async function simulate(
  setup: Setup,
  inputs: readonly Input[],
  untilMs: number,
  listen: Listener,
): Promise<void> {
  const recording = new Recording()
  const play = new Play(setup, recording)
  const { simulation } = play
  try {
    for (const { atMs, action } of inputs) simulation.at(atMs, () => play.act(action))
    for (let toMs = 0; toMs < untilMs;) {
      toMs = Math.min(toMs + SLICE_MS, untilMs)
      await simulation.run(toMs)
      if (!listen(recording.take(), toMs)) return
    }
  } catch (error) {
    if (recording.isBroken) return void listen(recording.take(), untilMs)
    const sentence = error instanceof Error ? error.message : String(error)
    listen(recording.take(), simulation.nowMs, { atMs: simulation.nowMs, sentence })
  }
}

/** A simulated cluster to which actions can be applied. */
class Play {
  readonly simulation: Interceptor
  readonly #cluster: Cluster
  #commands = 0
  #hasLoad = false
  /** Servers read this flag when they start. */
  #isStable = false

  constructor({ seed, servers, lossPercent }: Setup, trace: Recording) {
    const latencyMs = uniform(LATENCY_MS.least, LATENCY_MS.most)
    const link = { latencyMs, loss: lossPercent / 100, ordered: true }
    this.simulation = new Interceptor({ seed, trace, link, copy: itself })
    const isStable = () => this.#isStable
    this.#cluster = new Cluster(this.simulation, serverNames(servers), {
      entriesMax: ENTRIES_MAX,
      isOpen: true,
      get isStable() {
        return isStable()
      },
    })
  }

  /** Applies an action. Actions that no longer apply, such as crashing a crashed server, are ignored. */
  act(action: Action): void {
    const { simulation } = this
    const { members } = this.#cluster
    switch (action.kind) {
      case 'crash':
        if (simulation.isUp(action.server)) simulation.crash(action.server)
        return
      case 'restart':
        if (!simulation.isUp(action.server)) simulation.restart(action.server)
        return
      case 'partition':
        simulation.network.repair()
        return simulation.network.partition(
          action.servers,
          members.filter((id) => !action.servers.includes(id)),
        )
      case 'deafen':
        return simulation.network.partitionOneWay(
          members.filter((id) => id !== action.server),
          [action.server],
        )
      case 'repair':
        return simulation.network.repair()
      case 'stabilize':
        this.#isStable = true
        for (const id of members.filter((each) => simulation.isUp(each))) {
          simulation.crash(id)
          simulation.restart(id)
        }
        return
      case 'command':
        return this.#command(action.server)
      case 'load':
        return this.#startLoad()
      case 'lose':
        return simulation.lose(action)
      case 'campaign':
        if (simulation.isUp(action.server)) this.#cluster.campaign(action.server)
        return
      case 'members':
        return this.#change(action.servers)
    }
  }

  #change(voters: readonly string[]): void {
    const [leader] = this.#cluster.leaders()
    if (leader === undefined) return this.simulation.at(this.simulation.nowMs + RETRY_MS, () => this.#change(voters))
    this.#cluster.change(leader, { kind: 'set voters', voters })
  }

  /** Starts the client at the first multiple of its interval at which there is a leader. */
  #startLoad(): void {
    if (this.#hasLoad) return
    this.#hasLoad = true
    let hasStarted = false
    const tick = (atMs: number): void =>
      this.simulation.at(atMs, () => {
        const [leader] = this.#cluster.leaders()
        hasStarted ||= leader !== undefined
        if (hasStarted) this.#write(leader)
        tick(atMs + WRITE_INTERVAL_MS)
      })
    tick(Math.ceil(this.simulation.nowMs / WRITE_INTERVAL_MS) * WRITE_INTERVAL_MS)
  }

  /** Sends one write, without retries. It fails if there is no leader, or if it isn't committed in time. */
  #write(leader: string | undefined): void {
    const { simulation } = this
    let isSettled = false
    const settle = (text: string): void => {
      if (!isSettled) simulation.trace?.record({ atMs: simulation.nowMs, kind: 'note', host: 'client', text })
      isSettled = true
    }
    if (leader === undefined) return settle(WRITE_NOTES.failed)
    simulation.at(simulation.nowMs + WRITE_TIMEOUT_MS, () => settle(WRITE_NOTES.failed))
    this.#cluster.propose(leader, this.#nextCommand(), ({ kind }) =>
      settle(kind === 'committed' ? WRITE_NOTES.committed : WRITE_NOTES.failed),
    )
  }

  #command(server = this.#cluster.leaders()[0]): void {
    if (server === undefined) return this.simulation.at(this.simulation.nowMs + RETRY_MS, () => this.#command())
    if (!this.simulation.isUp(server)) return
    this.#cluster.propose(server, this.#nextCommand())
  }

  #nextCommand(): Uint8Array {
    this.#commands += 1
    return new TextEncoder().encode(`${this.#commands}`)
  }
}

function itself(message: Message): Message {
  return message // servers never mutate a message
}
