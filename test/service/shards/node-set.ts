/** Sharded nodes as processes without a supervisor, so that a killed node stays down until the test restarts it. */
import { EventEmitter, once } from 'node:events'
import { rm } from 'node:fs/promises'
import { nodeArgv } from '#operations/local-cluster/node-argv.node'
import { type Member, membersAt, NODE_NAMES } from '#operations/local-cluster/options'
import { startProcess } from '#operations/local-cluster/supervisor-process.node'
import { nodeProgram } from '../../harness/bundled-node.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { freePort } from '../cluster-command.ts'

const RETRY_TIMEOUT_MS = 90_000

/** Repeats requests to the nodes until they succeed, or rethrows the last error. Their round trips pace the loop. */
export async function retryUntilSuccess(attempt: () => Promise<unknown>): Promise<void> {
  const deadlineMs = performance.now() + RETRY_TIMEOUT_MS
  for (;;) {
    try {
      return void (await attempt())
    } catch (error) {
      if (performance.now() > deadlineMs) throw error
    }
  }
}

export interface NodeSetOptions {
  readonly nodeCount: number
  readonly shards: number
  readonly copies: number
  /** The address on which the nodes accept Redis clients. */
  readonly redisHost?: string
}

export class NodeSet {
  readonly members: readonly Member[]
  readonly #shards: number
  readonly #copies: number
  readonly #directory = temporaryFolder('node-set')
  readonly #program = nodeProgram()
  /** By node: a function that kills the process and resolves when it has exited. */
  readonly #running = new Map<string, () => Promise<unknown>>()
  /** By node: resolves when its latest process accepts clients, and rejects if it exits before that. */
  readonly #listening = new Map<string, Promise<unknown>>()

  /** Starts the nodes. They accept clients once `untilReady` resolves. */
  static async start({ nodeCount, shards, copies, redisHost = '127.0.0.1' }: NodeSetOptions): Promise<NodeSet> {
    const members = membersAt(await freePort(nodeCount), NODE_NAMES.slice(0, nodeCount)).map((member) => ({
      ...member,
      forClients: { ...member.forClients, host: redisHost },
    }))
    const nodes = new NodeSet(members, shards, copies)
    for (const { id } of nodes.members) nodes.startNode(id)
    return nodes
  }

  private constructor(members: readonly Member[], shards: number, copies: number) {
    this.members = members
    this.#copies = copies
    this.#shards = shards
  }

  /** The Redis ports of the running nodes. */
  get ports(): readonly number[] {
    return this.#runningMembers.map(({ forClients }) => forClients.port)
  }

  get #runningMembers(): readonly Member[] {
    return this.members.filter(({ id }) => this.#running.has(id))
  }

  startNode(id: string): void {
    const { members } = this
    const place = { id, cluster: 'blue', members, founders: members.map(({ id }) => id), directory: this.#directory }
    const events = new EventEmitter()
    const { kill } = startProcess({
      args: [...nodeArgv(place), `--shards=${this.#shards}`, `--copies=${this.#copies}`],
      source: this.#program,
      onMessage: () => events.emit('status'), // a node sends its first status when it accepts clients
      onEnd: (end) => events.emit('exit', end),
    })
    const exited = once(events, 'exit')
    const failed = exited.then(([end]) => Promise.reject(new Error(`node ${id} exited: ${JSON.stringify(end)}`)))
    const listening = Promise.race([once(events, 'status'), failed])
    listening.catch(() => {}) // `untilReady` reports it
    this.#listening.set(id, listening)
    this.#running.set(id, () => {
      kill()
      return exited
    })
  }

  async killNode(id: string): Promise<void> {
    await this.#running.get(id)?.()
    this.#running.delete(id)
  }

  /** Resolves when every running node is ready and knows a running leader for every shard. */
  async untilReady(): Promise<void> {
    await Promise.all(this.#runningMembers.map(({ id }) => this.#listening.get(id)))
    await retryUntilSuccess(() => this.#requireReady())
  }

  async #requireReady(): Promise<void> {
    for (const { id, forHttp } of this.#runningMembers) {
      const get = (path: string) => fetch(`http://${forHttp.host}:${forHttp.port}${path}`)
      if (!(await get('/ready')).ok) throw new Error(`node ${id} is not ready`)
      const { shards } = (await (await get('/shards')).json()) as { shards: { leader: string }[] } // the route's shape
      const led = shards.filter(({ leader }) => this.#running.has(leader)).length
      if (led < this.#shards) throw new Error(`node ${id} knows leaders for ${led} of ${this.#shards} shards`)
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map(({ id }) => this.killNode(id)))
    await rm(this.#directory, { recursive: true, force: true, maxRetries: 5 })
  }
}
