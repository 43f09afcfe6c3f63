/**
 * Runs the nodes of a test as processes. The network, the clients and the services are still the simulator's, but its
 * time follows the real clock, except while this process is paused.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Cluster, NodeRuntime } from '#challenges/harness/cluster'
import { formatBody, formatMs, formatValue } from '#challenges/harness/workload'
import { formatEnvelope, parseEnvelope } from '#challenges/processes/envelope'
import { excerptOf } from '#challenges/processes/error-output'
import { NodeProcess } from '#challenges/processes/node-process.node'
import type { Host } from '#message-passing/simulation/host'
import { abridge } from '#message-passing/simulation/replay'
import { AwakeStopwatch } from '#sim/awake-time.node'

/** How to start the nodes. */
export interface ProcessOptions {
  /** A shell command. */
  readonly command: string
  readonly cwd: string
  /** How long a node may take to answer `init` (default: 10,000). */
  readonly initTimeoutMs?: number
  readonly onStderr?: (node: string, text: string) => void
  /** Called with each line that a node sends or receives. */
  readonly onMessage?: (direction: 'send' | 'recv', line: string) => void
}

interface Started {
  readonly process: NodeProcess
  readonly host: Host<string>
  /** The messages that wait for the answer to `init`. Undefined once the node has answered. */
  held: string[] | undefined
  /** A node may call a service before it answers `init`. So once it has sent something, replies are not held. */
  hasSent: boolean
  /** The lines that the node has printed in the current second of the run. */
  second: { readonly index: number; lines: number }
}

/** Reading stops while this many lines wait to be routed. */
const QUEUED_LINES_MAX = 5_000
/** On a slow machine, one flooding node may not reach the limit for the whole network, so each has its own. */
const LINES_PER_SECOND_MAX = 10_000
/** A pause of the machine counts as this long, which is well below the timeouts of the clients. */
const PAUSE_MS_MAX = 100
const LOG_CHARACTERS_MAX = 500
/** A node may forward a message with its original `src`. This field carries that `src` across the simulated network. */
const ORIGIN_FIELD = 'forwarded for'

/** The processes of one run. `close` ends them. */
export class ProcessNodes implements NodeRuntime {
  readonly initTimeoutMs: number
  readonly #options: ProcessOptions
  readonly #directory = mkdtempSync(join(tmpdir(), 'quorum-challenge-'))
  readonly #nodes = new Map<string, Started>()
  readonly #stopwatch = new AwakeStopwatch(PAUSE_MS_MAX)
  /** The stopwatch's time at which the run's time was 0. The run's time is paused until all nodes have answered `init`. */
  #originMs: number | undefined
  #nextMessageId = 0
  /** Restores the latency of the links to services, which have none while the run's time is paused. */
  readonly #restoreLinks: (() => void)[] = []
  #output: (() => void)[] = []
  #wake: () => void = () => {}

  constructor(options: ProcessOptions) {
    this.#options = options
    this.initTimeoutMs = options.initTimeoutMs ?? 10_000
  }

  start(host: Host<string>, cluster: Cluster): void {
    const { command, cwd, onStderr } = this.#options
    const dataDirectory = join(this.#directory, host.name)
    mkdirSync(dataDirectory, { recursive: true })
    const process = new NodeProcess({
      command,
      cwd,
      dataDirectory,
      onLine: (line) => this.#queue(node, () => this.#route(node, cluster, line)),
      onStderr: (text) => {
        onStderr?.(host.name, text)
        for (const line of text.match(/.+/g) ?? []) host.note(abridge(line, LOG_CHARACTERS_MAX))
      },
      onProblem: (rule, seen) =>
        this.#queue(node, () => cluster.fail({ rule, seen: `${host.name} ${seen}${this.evidence(host.name)}` })),
    })
    const node: Started = { process, host, held: [], hasSent: false, second: { index: 0, lines: 0 } }
    this.#nodes.set(host.name, node)
    host.onMessage((from, json) => {
      const { [ORIGIN_FIELD]: src = from, ...body } = JSON.parse(json)
      const line = formatEnvelope({ id: this.#nextMessageId++, src, dest: host.name, body })
      this.#options.onMessage?.('recv', line)
      if (node.held === undefined || body.type === 'init' || (node.hasSent && body.in_reply_to !== undefined))
        process.write(line)
      else node.held.push(line)
    })
    const { network } = cluster.simulation
    for (const service of this.#originMs === undefined ? cluster.services : []) {
      for (const link of [network.link(host.name, service), network.link(service, host.name)]) {
        const { latencyMs } = link.settings
        link.change({ latencyMs: () => 0 })
        this.#restoreLinks.push(() => link.change({ latencyMs }))
      }
    }
  }

  onFault(node: string, fault: 'crash' | 'pause' | 'resume'): void {
    const process = this.#nodes.get(node)?.process
    if (fault === 'crash') process?.kill()
    else process?.signal(fault === 'pause' ? 'SIGSTOP' : 'SIGCONT')
  }

  async advance(cluster: Cluster, untilMs: number): Promise<number> {
    const { simulation } = cluster
    if (this.#output.length === 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, 1)
        this.#wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
    }
    if (this.#originMs === undefined) this.#awaitInit(cluster)
    const nowMs = this.#originMs === undefined ? 0 : Math.min(untilMs, this.#stopwatch.elapsedMs() - this.#originMs)
    const output = this.#output
    this.#output = []
    simulation.at(nowMs, () => {
      for (const handle of output) if (cluster.violation === undefined) handle()
    })
    for (const { process } of this.#nodes.values()) process.setReading(true)
    return nowMs
  }

  evidence(node: string): string {
    const { stderr = '', partialLine = '' } = this.#nodes.get(node)?.process ?? {}
    const unfinished =
      partialLine === '' ? '' : `\n  Its output ends without a newline: ${formatValue(partialLine.slice(0, 200))}`
    const lines = excerptOf(stderr).map((line) => `\n    ${line}`)
    return unfinished + (lines.length === 0 ? '' : `\n  The end of its standard error:${lines.join('')}`)
  }

  /** Kills all processes, and deletes their directories. */
  close(): void {
    for (const { process } of this.#nodes.values()) process.kill()
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 })
  }

  #awaitInit(cluster: Cluster): void {
    const [silent] = [...this.#nodes.values()].filter(({ held }) => held !== undefined).map(({ host }) => host.name)
    if (silent === undefined) {
      this.#originMs = this.#stopwatch.elapsedMs()
      for (const restore of this.#restoreLinks) restore()
    } else if (this.#stopwatch.elapsedMs() > this.initTimeoutMs) {
      const seen = `${silent} did not answer within ${formatMs(this.initTimeoutMs)}. Does it flush its standard output after each message?`
      cluster.fail({ rule: 'a node answers init with init_ok', seen: seen + this.evidence(silent) })
    }
  }

  #queue({ process }: Started, handle: () => void): void {
    if (this.#output.push(handle) > QUEUED_LINES_MAX) process.setReading(false)
    this.#wake()
  }

  #route(node: Started, cluster: Cluster, line: string): void {
    const { host, process, held } = node
    const message = parseEnvelope(line)
    if (typeof message === 'string') {
      const seen = `${host.name} printed ${formatValue(line.trimEnd())}, which ${message}. Write logs to standard error.`
      return cluster.fail({
        rule: 'a node prints only messages to its standard output',
        seen: seen + this.evidence(host.name),
      })
    }
    this.#options.onMessage?.('send', line)
    node.hasSent = true
    const { src, dest, body } = message
    const index = Math.floor(cluster.simulation.nowMs / 1_000)
    if (index !== node.second.index) node.second = { index, lines: 0 }
    if (++node.second.lines > LINES_PER_SECOND_MAX) {
      const seen = `${host.name} sent more than ${LINES_PER_SECOND_MAX} messages in one second, last ${formatBody(body)} to ${formatValue(dest)}`
      return cluster.fail({ rule: 'nodes do not flood the network', seen: seen + this.evidence(host.name) })
    }
    const isForwarded = src !== host.name && cluster.nodes.includes(dest)
    cluster.send(host, dest, body.type, JSON.stringify(isForwarded ? { ...body, [ORIGIN_FIELD]: src } : body))
    if (held === undefined || body.type !== 'init_ok') return
    node.held = undefined
    for (const waiting of held) process.write(waiting)
  }
}
