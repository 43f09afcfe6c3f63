/** A minikv cluster of real processes, on free ports and in a temporary folder. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { request } from './connection.ts'
import { type Endpoint, type Leader, PATIENCE_MS, retry, waitForLeader } from './membership.ts'
import { FIRST_IDS, flagsOfNode, type NodeSettings } from './node-flags.ts'
import type { ProcessGroup, Server } from './process-group.ts'

/** How to run a minikv program. */
export interface Program {
  /** The arguments with which Node runs it, ending with its `main.ts`. */
  readonly args: readonly string[]
  readonly cwd: string
}

/** A node. It keeps its ports and its directory across restarts. */
export interface TemporaryNode extends Endpoint, Pick<NodeSettings, 'directory' | 'peers' | 'isJoining'> {
  readonly peerPort: number
  server?: Server
}

/** Starts, kills and deletes the nodes. The group ends whatever is left. */
export class TemporaryCluster {
  readonly #group: ProcessGroup
  readonly #program: Program
  /** The nodes that exist, whether or not they are running. */
  nodes: readonly TemporaryNode[] = []
  /** The value of `--log-bytes` for every later start. */
  logBytes: number | undefined

  /** Starts three nodes, and resolves when all of them answer and one leads. */
  static async start(group: ProcessGroup, program: Program, logBytes?: number): Promise<TemporaryCluster> {
    const cluster = new TemporaryCluster(group, program)
    cluster.logBytes = logBytes
    const peers = await Promise.all(FIRST_IDS.map(async (id) => [id, await group.freePort()] as const))
    await Promise.all(peers.map(([id, peerPort]) => cluster.#create({ id, peerPort, peers, isJoining: false })))
    await cluster.leader()
    return cluster
  }

  private constructor(group: ProcessGroup, program: Program) {
    this.#group = group
    this.#program = program
  }

  leader(): Promise<Leader> {
    return waitForLeader(this.nodes, this.#group.signal)
  }

  /** Starts a new node with `--join`. It is no member yet. */
  async join(id: string): Promise<TemporaryNode> {
    const peerPort = await this.#group.freePort()
    const peers = [...this.nodes, { id, peerPort }].map((node) => [node.id, node.peerPort] as const)
    return this.#create({ id, peerPort, peers, isJoining: true })
  }

  /** Starts a node that is down, unless it has been deleted. */
  launch(node: TemporaryNode): void {
    if (!this.nodes.includes(node)) return
    const flags = flagsOfNode({ ...node, logBytes: this.logBytes })
    const command = [process.execPath, ...this.#program.args, ...flags]
    node.server = this.#group.start(node.id, command, { cwd: this.#program.cwd })
  }

  /** Resolves when the node answers, or has been deleted. */
  async answers(node: TemporaryNode): Promise<void> {
    const ping = async () => (this.nodes.includes(node) ? request(node.port, ['PING']) : 'deleted')
    if ((await retry(this.#group.signal, ping)) === undefined)
      throw new Error(`${node.id} did not answer PING within ${PATIENCE_MS / 1_000} s of its start.`)
  }

  /** Kills a node with SIGKILL, and deletes its directory. */
  async delete(node: TemporaryNode): Promise<void> {
    this.nodes = this.nodes.filter((each) => each !== node)
    await node.server?.kill()
    rmSync(node.directory, { recursive: true, force: true, maxRetries: 5 })
  }

  async #create(settings: Pick<TemporaryNode, 'id' | 'peerPort' | 'peers' | 'isJoining'>): Promise<TemporaryNode> {
    const node = { ...settings, port: await this.#group.freePort(), directory: join(this.#group.folder, settings.id) }
    this.nodes = [...this.nodes, node].sort((one, other) => one.id.localeCompare(other.id))
    this.launch(node)
    await this.answers(node)
    return node
  }
}
