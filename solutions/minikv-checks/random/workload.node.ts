/**
 * The clients of the random checks. Whenever a write is acknowledged, they read it at other nodes. Each round has a counter
 * of its own, so no later write hides one that was lost or repeated.
 */
import type { Random } from '#message-passing/random'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { type Command, isSuccess } from '#minikv-checks/harness/reply'
import { UNSEEN } from '#minikv-checks/snapshots/moves.node'
import { noise, showSize } from '#minikv-checks/snapshots/sizes.node'

/** Each write with an unknown outcome doubles the orders that the checker may have to try. */
const OPEN_WRITES_MAX = 5
const PAUSE_MS_MAX = 200
/** Lets the slower follower get an entry before the next one. */
const PART_PAUSE_MS = 10
/** That many outlast an election. */
const FAILED_PARTS_MAX = 3

/** The data that fills the store and the logs: the keys `part-1`, `part-2` and so on. */
export interface Data {
  readonly parts: number
  readonly partBytes: number
}

/** It fits into one message. */
export const SMALL: Data = { parts: 4, partBytes: 1_000 }
/** Most designs write it to the disk in several calls. */
export const MEDIUM: Data = { parts: 6, partBytes: 6_000 }
/** Most designs send it in several pieces. */
export const LARGE: Data = { parts: 16, partBytes: 9_000 }

export class Workload {
  /** The node that gets more than its share of the commands. */
  focus: string
  readonly #cluster: Cluster
  readonly #data: Data
  readonly #random: Random
  /** The last reply that a `GET` gave for each key, or that it should give after an acknowledged write. */
  readonly #expected = new Map<string, string | undefined>()
  #counter = ''
  #counters = 0
  #openWrites = 0
  #partWrites = 0

  constructor(cluster: Cluster, data: Data) {
    this.#cluster = cluster
    this.#data = data
    this.#random = cluster.random.fork('workload')
    this.focus = cluster.pick(cluster.members)
  }

  /** Begins a new counter, and keeps writing until the returned function is called. */
  start(): () => void {
    const cluster = this.#cluster
    this.#counter = `n${++this.#counters}`
    this.#expected.set(this.#counter, undefined)
    this.#openWrites = 0
    let isRunning = cluster.acts()
    const work = async () => {
      while (isRunning) {
        const node = this.#pick([this.focus, this.#pick(cluster.members), this.#leader, this.#leader])
        if (this.#openWrites < OPEN_WRITES_MAX || node === this.#leader) void this.write(node)
        await cluster.lab.sleep(this.#random.integer(1, PAUSE_MS_MAX))
      }
    }
    void work()
    return () => {
      isRunning = false
    }
  }

  /** Sends a write to a node. Once it is acknowledged, reads it at the focus, and at each other node that claims to lead. */
  async write(node: string = this.#leader): Promise<boolean> {
    const cluster = this.#cluster
    const key = this.#counter
    if (!cluster.lab.program(node).isListening || this.#openWrites >= 2 * OPEN_WRITES_MAX) return false
    this.#openWrites++
    const reply = await cluster.request(node, ['INCR', key])
    if (key === this.#counter) this.#openWrites--
    if (!isSuccess(reply)) return false
    const leaders = cluster.nodes.filter((each) => cluster.monitor.isLeader(each))
    const others = this.#random.chance(0.5) ? [this.#pick(cluster.inUse)] : []
    if (key === this.#counter) this.read(this.focus, ...others, ...leaders.filter((each) => each !== node))
    return true
  }

  /** Sends a `GET` of the counter to each of these nodes, and doesn't wait for the replies. */
  read(...nodes: readonly string[]): void {
    const cluster = this.#cluster
    for (const node of new Set(nodes))
      if (cluster.lab.program(node).isListening) void cluster.request(node, ['GET', this.#counter])
  }

  /** Gives one part after another a new value, until `bytes` are written, several writes have failed, or `isDone` returns true. */
  async fill(bytes: number, isDone = (): boolean => false): Promise<void> {
    const cluster = this.#cluster
    const { parts, partBytes } = this.#data
    if (!cluster.acts()) return
    let [count, failures] = [0, 0]
    while (count * partBytes < bytes && failures < FAILED_PARTS_MAX && !isDone()) {
      const version = ++this.#partWrites
      const key = `part-${1 + (version % parts)}`
      const value = `v${version}-${noise(version, partBytes)}`.slice(0, partBytes)
      // A snapshot must also remove the keys that it lacks.
      const isDeleted = version > parts && this.#random.chance(0.1)
      const command: Command = isDeleted ? ['DEL', key] : ['SET', key, value]
      const reply = await cluster.request(this.#leader, command, { isQuiet: true, timeoutMs: 6 * ROUND_MS })
      this.#expected.set(key, isSuccess(reply) ? (isDeleted ? '(nil)' : `"${value}"`) : undefined)
      if (isSuccess(reply)) count++
      else failures++
      await cluster.lab.sleep(PART_PAUSE_MS)
    }
    if (count > 0)
      cluster.lab.note(`at ${this.#leader}: ${count} writes to the keys part-N (${showSize(partBytes)} each)`)
  }

  /** Reads every key at every node. Only an unexpected reply is read again for the history and the story. */
  async readEverywhere(): Promise<void> {
    const cluster = this.#cluster
    const keys = [...this.#expected.keys()]
    const scan = async (node: string) => {
      const client = cluster.lab.connect(node, { ...UNSEEN, timeoutMs: 3 * ROUND_MS })
      const replies = await client.pipeline(keys.map((key) => ['GET', key]))
      client.close()
      const isUnexpected = (key: string, at: number) =>
        isSuccess(replies[at] ?? '') && replies[at] !== this.#expected.get(key)
      return keys.filter(isUnexpected).map((key) => [node, key] as const)
    }
    const scans = await Promise.all(cluster.working.map(scan))
    const readAgain = async ([node, key]: readonly [string, string]) => {
      const reply = await cluster.request(node, ['GET', key], { timeoutMs: 3 * ROUND_MS })
      if (isSuccess(reply)) this.#expected.set(key, reply)
    }
    await Promise.all(scans.flat().map(readAgain))
  }

  get #leader(): string {
    return this.#cluster.leaderAmong(this.#cluster.working) ?? this.focus
  }

  #pick(nodes: readonly string[]): string {
    return nodes[this.#random.integer(0, nodes.length)] ?? this.focus
  }
}
