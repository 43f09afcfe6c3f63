/** Runs nodes as processes under a memory limit, and observes them through `/proc`. It needs Linux. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { requiredMemory } from '#key-value-service/config/max-memory'
import { V8_FLAGS } from '#operations/local-cluster/node-argv.node'
import { flagsOf } from '../../../bench/key-value/child-processes.ts'
import { nodeProgram } from '../../../harness/bundled-node.ts'
import { freeAddresses } from '../../../harness/ephemeral-ports.ts'
import { call } from './wire.ts'

const MIB = 1_024 ** 2

/** The memory that the handbook says a node needs. */
export function sizingRule(quotaBytes: number, shards = 1): number {
  return requiredMemory(quotaBytes, { nodeCount: 1, shardCount: shards, replicaBytes: 96 * MIB })
}

/** The hard limit is higher than the rule, because `ulimit -d` also counts memory that V8 reserves and never uses. */
const RESERVED_BYTES = 512 * MIB

/** Returns how much more an empty Node process reserves than it uses, which is about 512 MiB. */
function reservedAtStartBytes(): number {
  const status = execFileSync(process.execPath, ['-p', 'fs.readFileSync("/proc/self/status", "latin1")']).toString()
  const kibibytes = (field: string) => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1])
  return 1_024 * Math.max(0, kibibytes('VmData') - kibibytes('VmRSS'))
}

/** The heap limit that Node chooses on a large machine. The rule must hold although this limit is far away. */
const HEAP_FLAG = '--max-old-space-size=4096'

const PAUSE_REPORTER = join(import.meta.dirname, 'pause-reporter.mjs')

interface NodeProcess {
  readonly child: ChildProcess
  readonly closed: Promise<unknown>
  readonly isListening: Promise<unknown>
}

export interface NodesOptions {
  readonly shards?: number
  /** The nodes' entry point, if it isn't the complete program. */
  readonly main?: string
  /** Additional environment variables. */
  readonly env?: NodeJS.ProcessEnv
}

export class LimitedNodes {
  readonly #folder = mkdtempSync(join(tmpdir(), 'limited-nodes-'))
  readonly #program = join(this.#folder, 'node.mjs')
  readonly #env: NodeJS.ProcessEnv
  readonly #shards: number
  readonly #addresses: readonly (readonly string[])[]
  readonly #quotaBytes: number
  #processes: readonly NodeProcess[] = []
  /** Everything that the nodes have logged. */
  log = ''
  #takenLength = 0
  #term = 0

  private constructor(addresses: readonly (readonly string[])[], quotaBytes: number, options: NodesOptions) {
    writeFileSync(this.#program, nodeProgram(options.main))
    this.#env = { ...process.env, ...options.env }
    this.#shards = options.shards ?? 1
    this.#addresses = addresses
    this.#quotaBytes = quotaBytes
  }

  static async plan(count: number, quotaBytes: number, options: NodesOptions = {}): Promise<LimitedNodes> {
    const free = await freeAddresses(3 * count)
    return new LimitedNodes(
      Array.from({ length: count }, (_, at) => free.slice(3 * at, 3 * at + 3)),
      quotaBytes,
      options,
    )
  }

  /** The ports of the first node, which receives all requests. */
  get ports(): Readonly<Record<'redis' | 'http', number>> {
    const [redis = 0, http = 0] = (this.#addresses[0] ?? []).map((address) => Number(address.split(':')[1]))
    return { redis, http }
  }

  /** The HTTP addresses of all nodes. */
  get httpAddresses(): readonly string[] {
    return this.#addresses.map(([, http = '']) => http)
  }

  /** Starts the nodes, and resolves once the cluster serves every shard. */
  async start(): Promise<void> {
    const members = this.#addresses.map(([, , peers], at) => `n${at}=${peers}`).join()
    const limitKibibytes =
      (sizingRule(this.#quotaBytes, this.#shards) + RESERVED_BYTES + reservedAtStartBytes()) / 1_024
    this.#processes = this.#addresses.map(([listen = '', http = ''], at) => {
      const data = join(this.#folder, `n${at}`)
      const flags = flagsOf({
        id: `n${at}`,
        cluster: 'heavy',
        data,
        members,
        listen,
        http,
        'max-memory': this.#quotaBytes,
        ...(this.#shards > 1 && { shards: this.#shards }),
      })
      const command = [process.execPath, ...V8_FLAGS, HEAP_FLAG, '--import', PAUSE_REPORTER, this.#program, ...flags]
      return this.#run(['-c', `ulimit -d ${limitKibibytes} && exec "$@"`, 'sh', ...command])
    })
    await Promise.all(this.#processes.map(({ isListening }) => isListening))
    // Without a leader, each attempt waits for the request timeout.
    while (!(await call(this.ports.redis, ['DBSIZE'])).head.startsWith(':'));
  }

  #run(args: readonly string[]): NodeProcess {
    const child = spawn('sh', args, { env: this.#env })
    const closed = once(child, 'close')
    const isListening = new Promise<void>((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.setEncoding('utf8').on('data', (text: string) => {
          this.log += text
          if (text.includes('listens for HTTP')) resolve()
        })
      void closed.then(() => reject(new Error(`a node exited while it was starting:\n${this.log}`)))
    })
    return { child, closed, isListening }
  }

  /** Suspends the last node's process during `work`. Returns that node's Redis port. */
  async withLastFrozen(work: () => Promise<void>): Promise<number> {
    const child = this.#processes.at(-1)?.child
    child?.kill('SIGSTOP')
    await work().finally(() => child?.kill('SIGCONT'))
    return Number(this.#addresses.at(-1)?.[0]?.split(':')[1])
  }

  /** Returns the highest resident memory that any node has had since it started. Throws if a node has exited. */
  peakBytes(): number {
    const peaks = this.#processes.map(({ child }) => {
      const status = child.exitCode === null && child.signalCode === null ? this.#proc(child, 'status') : ''
      const [, kibibytes] = /VmHWM:\s+(\d+)/.exec(status) ?? []
      if (kibibytes === undefined) throw new Error(`a node has exited:\n${this.log.slice(-2_000)}`)
      return 1_024 * Number(kibibytes)
    })
    return Math.max(...peaks)
  }

  /** Returns what the nodes have logged since the last call: their longest pause in ms of CPU time, and the elections. */
  takeEvents(): { readonly pauseMs: number; readonly elections: number } {
    const log = this.log.slice(this.#takenLength)
    this.#takenLength = this.log.length
    const pauses = Array.from(log.matchAll(/^paused (\d+)/gm), ([, ms]) => Number(ms))
    // A node also logs the old term when it has lost its leader for a moment, and found it again without an election.
    const terms = Array.from(log.matchAll(/leads term (\d+)/g), ([, term]) => Number(term))
    const newTerms = new Set(terms.filter((term) => term > this.#term))
    this.#term = Math.max(this.#term, ...newTerms)
    return { pauseMs: Math.max(0, ...pauses), elections: newTerms.size }
  }

  #proc({ pid }: ChildProcess, file: string): string {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1')
  }

  async kill(): Promise<void> {
    for (const { child } of this.#processes) child.kill('SIGKILL')
    await Promise.all(this.#processes.map(({ closed }) => closed))
  }

  /** Kills the nodes, and deletes their data. */
  async close(): Promise<void> {
    await this.kill()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
