/** The client's connections to the nodes. Opening one costs more than most commands, so an idle one is used again. */
import type { Client, ClientOptions } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import type { Life } from '#minikv-checks/harness/program.node'
import { type Command, isSuccess } from '#minikv-checks/harness/reply'

/** A server may close a connection that has been idle for long, and a command could cross with that. */
const IDLE_MS_MAX = 1_000

interface Idle {
  readonly client: Client
  readonly life: Life | undefined
  readonly sinceMs: number
}

export class Connections {
  readonly #lab: Lab
  /** At most one for each node and set of options. */
  readonly #idle = new Map<string, Idle>()

  constructor(lab: Lab) {
    this.#lab = lab
  }

  /** Sends a command on a connection on which no other waits. */
  async request(node: string, command: Command, options: ClientOptions): Promise<string> {
    const lab = this.#lab
    const [key, { life }] = [`${node} ${JSON.stringify(options)}`, lab.program(node)]
    const client = this.#take(key, node) ?? lab.connect(node, options)
    const reply = await client.send(...command)
    if (isSuccess(reply) && !this.#idle.has(key)) this.#idle.set(key, { client, life, sinceMs: lab.sim.nowMs })
    else client.close()
    return reply
  }

  #take(key: string, node: string): Client | undefined {
    const idle = this.#idle.get(key)
    if (idle === undefined) return undefined
    this.#idle.delete(key)
    const { life, isListening } = this.#lab.program(node)
    const isFresh = this.#lab.sim.nowMs - idle.sinceMs <= IDLE_MS_MAX
    if (isFresh && isListening && life === idle.life && idle.client.closed === undefined) return idle.client
    idle.client.close()
    return undefined
  }
}
