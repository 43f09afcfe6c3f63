/** The simulated network of a run, with its limits, and the interface through which nodes are attached to it. */
import { Agreements } from '#challenges/harness/agreement'
import { formatAnyValue } from '#challenges/harness/any-value'
import { SimulatedStorage } from '#challenges/harness/disk'
import { MessagingNode, toJson } from '#challenges/harness/messaging'
import { NodeRecorder } from '#challenges/harness/node-recorder'
import type { RunSettings } from '#challenges/harness/settings'
import { SimulationWithStragglers } from '#challenges/harness/stragglers'
import { formatMs, formatValue, type Violation } from '#challenges/harness/workload'
import { type Body, type NodeProgram, RpcError } from '#challenges/node'
import { constant, exponential, uniform } from '#message-passing/distributions'
import type { Host } from '#message-passing/simulation/host'
import type { Trace } from '#message-passing/simulation/trace'

/** Runs the nodes of a test: in the simulator, or as processes. */
export interface NodeRuntime {
  /** Starts a node on its host. It must handle the host's messages, beginning with `init`. */
  start(host: Host<string>, cluster: Cluster): void
  /** Called when a fault crashes, pauses or resumes a node. */
  onFault?(node: string, fault: 'crash' | 'pause' | 'resume'): void
  /** Returns when the simulation may advance, and how far. `untilMs` is the most that the run allows. */
  advance(cluster: Cluster, untilMs: number): number | Promise<number>
  /** Returns what else is known about a node that misbehaves, as further lines of a report. */
  evidence?(node: string): string
  /** How long a node may take to answer `init`, in the run's time. */
  readonly initTimeoutMs: number
}

/** A run may send this many messages, and this many characters in them, for each of its seconds. */
const PER_SECOND_MAX = { messages: 50_000, characters: 30_000_000 } as const
const BURST_MESSAGES = 1_000
/** The wall clocks start at 2026-01-01. */
const EPOCH_MS = 1_767_225_600_000
/** The message IDs of a node's starts are this far apart. */
const MESSAGE_IDS_PER_START = 10_000_000
const NOTE_CHARACTERS_MAX = 500

/** The rule that an uncaught exception breaks. */
export const NO_ERRORS_RULE = 'no node throws an error'

/** Thrown into a program to stop it, after the run has failed. */
class RunAborted extends Error {
  override readonly name = 'RunAborted'
}

/** The hosts of a run. Messages travel as the JSON of their bodies. */
export class Cluster {
  readonly simulation: SimulationWithStragglers
  readonly nodes: readonly string[]
  readonly services: readonly string[]
  readonly clients = new Set<string>()
  /** Whether crashes keep the writes that were not synced. */
  keepsWrites = false
  /** Messages between nodes, from nodes to services, and from services to nodes. `characters` counts all three. */
  readonly sent = { betweenNodes: 0, toServices: 0, fromServices: 0, characters: 0 }
  /** Called when a simulated program has sent a message. */
  onSend?: (from: string, to: string, body: Body, hasUnsyncedWrites: boolean) => void
  /** Called before a simulated program handles a message. */
  onReceive?: (from: string, to: string, body: Body) => void
  /** Receives the simulated programs' logs, with the time and the node. */
  onLog?: ((line: string) => void) | undefined
  /** Called during a burst of messages, until it exceeds the limit, so that a flood isn't taken for an endless loop. */
  onBurst?: () => void
  readonly #agreements = new Agreements()
  readonly #machines = new Map<string, { readonly storage: SimulatedStorage; starts: number }>()
  readonly #recorder: NodeRecorder | undefined
  #second = { index: 0, messages: 0, characters: 0 }
  #violation: Violation | undefined

  constructor(
    { latencyMs, latencyDistribution }: RunSettings,
    hosts: Pick<Cluster, 'nodes' | 'services'>,
    seed: number,
    trace: Trace | undefined,
  ) {
    this.nodes = hosts.nodes
    this.services = hosts.services
    const distributions = { constant, uniform: (mean: number) => uniform(0, 2 * mean), exponential }
    const link = { latencyMs: distributions[latencyMs === 0 ? 'constant' : latencyDistribution](latencyMs) }
    this.simulation = new SimulationWithStragglers({ seed, link, copy: (json) => json, ...(trace && { trace }) })
    this.#recorder = trace && new NodeRecorder(this.simulation)
  }

  /** The first misbehaviour of a node, which ends the run. */
  get violation(): Violation | undefined {
    return this.#violation
  }

  /** The number of syncs on simulated disks. */
  get syncs(): number {
    return [...this.#machines.values()].reduce((sum, { storage }) => sum + storage.syncs, 0)
  }

  hasUnsyncedWrites(node: string): boolean {
    return this.#machines.get(node)?.storage.hasUnsyncedWrites === true
  }

  /** Keeps a simulated node's syncs from completing, until it restarts. */
  stallDisk(node: string): void {
    const storage = this.#machines.get(node)?.storage
    if (storage !== undefined) storage.isStalled = true
    this.#recorder?.note(node, 'the disk stalls, and no sync completes', { topic: 'fault' })
  }

  fail(violation: Violation): void {
    if (this.#violation !== undefined) return
    this.#violation = violation
    const { rule, seen } = violation
    this.#recorder?.flush()
    this.simulation.trace?.record({ atMs: this.simulation.nowMs, kind: 'broken', rule, seen })
  }

  /** Fails the run because a program threw. */
  failWith(host: string, error: unknown): void {
    if (this.#violation !== undefined) return // a flood ends with thousands of errors, and stacks are slow to format
    const what =
      error instanceof Error ? `${error.name}: ${error.message}` : formatAnyValue(error).slice(0, NOTE_CHARACTERS_MAX)
    const seen = `at ${formatMs(this.simulation.nowMs)}, ${host} threw ${what}${ownFrames(error)}`
    this.fail({ rule: NO_ERRORS_RULE, seen, lesson: '/challenges/reference#errors', provesCause: true })
  }

  /** Sends a message from a node or a service. Returns false if it breaks a rule, which fails the run. */
  send(host: Host<string>, to: string, type: string, json: string): boolean {
    const isToNode = this.nodes.includes(to)
    if (isToNode) this.sent[this.services.includes(host.name) ? 'fromServices' : 'betweenNodes'] += 1
    else if (this.services.includes(to)) this.sent.toServices += 1
    else if (!this.clients.has(to)) {
      const known = [...this.nodes, ...this.services].join(', ')
      const seen = `${host.name} sent ${formatValue(type)} to ${formatValue(to)}, but this run has only ${known} and clients`
      this.fail({
        rule: 'messages go to nodes or services that exist',
        seen,
        lesson: '/challenges/reference#services',
        provesCause: true,
      })
    }
    if (!this.clients.has(to)) this.sent.characters += json.length
    this.#limitTraffic(host.name, type, json.length)
    if (this.#violation !== undefined) return false
    host.send(to, json)
    return true
  }

  /** Runs a TypeScript program on a host. */
  runProgram(host: Host<string>, program: NodeProgram): void {
    const { simulation } = this
    const machine = this.#machines.get(host.name) ?? {
      storage: new SimulatedStorage(simulation.random.fork(`disk ${host.name}`)),
      starts: 0,
    }
    this.#machines.set(host.name, machine)
    machine.storage.keepsWrites = this.keepsWrites
    const startMs = host.clock.now()
    const clock = this.#recorder?.watch(host, machine.storage, () => node) ?? host.clock
    const node: MessagingNode = new MessagingNode({
      id: host.name,
      ids: this.nodes,
      clock: { now: () => host.clock.now() - startMs, schedule: clock.schedule },
      random: host.random,
      disk: machine.storage.open(clock, (keys) =>
        host.note(`(the crash undid its unsynced writes to ${formatValue(keys)})`),
      ),
      firstMessageId: machine.starts++ * MESSAGE_IDS_PER_START + 1,
      wallClockMs: () => Math.floor(EPOCH_MS + host.wallClockMs()),
      log: (text) => {
        host.note(text.slice(0, NOTE_CHARACTERS_MAX))
        this.onLog?.(`${formatMs(simulation.nowMs).padStart(9)}  ${host.name}: ${text.slice(0, NOTE_CHARACTERS_MAX)}`)
      },
      agree: (name, json) => {
        const violation = this.#agreements.add(name, { node: host.name, atMs: simulation.nowMs, json })
        if (violation !== undefined) this.fail(violation)
      },
      tracesCalls: simulation.trace !== undefined,
      send: (to, body) => {
        if (!this.send(host, to, body.type, toJson(body))) throw new RunAborted('the run has already failed')
        this.onSend?.(host.name, to, body, machine.storage.hasUnsyncedWrites)
      },
      fail: (error) => this.failWith(host.name, error),
      rejectsUnknownTypes: this.services.includes(host.name),
    })
    node.on('init', () => {})
    host.onMessage((from, json) => {
      this.#recorder?.markActive(host.name)
      const body = JSON.parse(json) as Body // every sender serializes a body
      this.onReceive?.(from, host.name, body)
      node.receive(from, body)
    })
    node.start(program)
  }

  #limitTraffic(from: string, type: string, characters: number): void {
    const index = Math.floor(this.simulation.nowMs / 1_000)
    if (index !== this.#second.index) this.#second = { index, messages: 0, characters: 0 }
    this.#second.messages += 1
    this.#second.characters += characters
    const unit = (['messages', 'characters'] as const).find((each) => this.#second[each] > PER_SECOND_MAX[each])
    if (unit === undefined) {
      if (this.#second.messages % BURST_MESSAGES === 0) this.onBurst?.()
      return
    }
    const excess = `the nodes sent more than ${PER_SECOND_MAX[unit]} ${unit} in the second before ${formatMs(this.simulation.nowMs)}`
    const question =
      unit === 'messages'
        ? 'Do nodes forward a message in a circle, or retry without waiting?'
        : 'Do nodes keep resending all that they know?'
    const seen = `${excess}. The last message was ${formatValue(type)} from ${from}. ${question}`
    this.fail({ rule: 'nodes do not flood the network', seen, lesson: '/06-resilience/6.1-retry', isStatistical: true })
  }
}

/** Returns the runtime that runs a TypeScript program on every node, as fast as possible. */
export function simulatedNodes(program: NodeProgram): NodeRuntime {
  return {
    start: (host, cluster) => cluster.runProgram(host, program),
    advance: (_cluster, untilMs) => untilMs,
    initTimeoutMs: 60_000,
  }
}

const FRAMES_MAX = 3

/** Returns the frames of an error's stack that are in a solution's files, each on a new line. */
function ownFrames(error: unknown): string {
  if (error instanceof RpcError && error.cause !== undefined) return ownFrames(error.cause)
  const places = (error instanceof Error ? (error.stack ?? '') : '').match(/[^\s(@]+\.ts:\d+/g) ?? []
  const own = places.filter(
    (place) => !/solutions[\\/](?:\d|challenges[\\/](?!designs))|chapters[\\/]commands|node_modules/.test(place),
  )
  return own
    .slice(0, FRAMES_MAX)
    .map((place) => `\n    at ${place}`)
    .join('')
}
