/** The leaderless store in a simulation. Each node's replica survives crashes, and everything else is lost. */
import type { Message, MockResponse, Request, Response } from '#eventual-consistency/store/messages'
import { DEFAULT_SETTINGS, StoreNode, type StoreSettings } from '#eventual-consistency/store/node'
import { Replica } from '#eventual-consistency/store/replica'
import { valuesOf } from '#eventual-consistency/versions'
import type { Simulation } from '#message-passing/simulation'

/** The step by which `waitFor` advances the simulation, and the longest that it waits. */
const STEP_MS = 1
const WAIT_MS_MAX = 10_000

/** A simulated cluster. Clients call its nodes directly, as if each client ran on the same machine as its node. */
export class SimulatedStore {
  readonly simulation: Simulation<Message>
  /** Called for each message sent. */
  onSend: ((from: string, to: string, message: Message) => void) | undefined
  readonly #replicas = new Map<string, Replica>()
  readonly #nodes = new Map<string, StoreNode>()
  #replacements = 0

  /** Adds the nodes to the simulation. They start when it next runs. */
  constructor(simulation: Simulation<Message>, nodes: readonly string[], settings: Partial<StoreSettings> = {}) {
    this.simulation = simulation
    for (const self of nodes) {
      this.#replicas.set(self, new Replica(self))
      simulation.host(self, (host) => {
        const send = (to: string, message: Message) => {
          this.onSend?.(self, to, message)
          host.send(to, message)
        }
        const { clock, random } = host
        const replica = this.replica(self)
        const node = new StoreNode({ ...DEFAULT_SETTINGS, ...settings, self, nodes, replica, clock, random, send })
        this.#nodes.set(self, node)
        host.onMessage((from, message) => node.receive(from, message))
      })
    }
  }

  replica(name: string): Replica {
    const replica = this.#replicas.get(name)
    if (replica === undefined) throw new RangeError(`there is no node named ${name}`)
    return replica
  }

  /** Returns a running node. Throws if it is down, or if the simulation has not run yet. */
  node(name: string): StoreNode {
    const node = this.#nodes.get(name)
    if (node === undefined || !this.simulation.isUp(name)) throw new RangeError(`node ${name} is not running`)
    return node
  }

  /** Returns the values that one replica holds for a key, without a read and so without read repair. */
  valuesOn(name: string, key: string): readonly string[] {
    return valuesOf(this.replica(name).get(key))
  }

  /** Restarts a crashed node with an empty disk. */
  replace(name: string): void {
    this.#replacements += 1
    this.#replicas.set(name, new Replica(`${name}.${this.#replacements}`))
    this.simulation.restart(name)
  }

  /** Sends a request to a node, and runs the simulation until the response arrives. */
  request(name: string, request: Request): Promise<Response> {
    return this.waitFor((done) => this.node(name).handle(request, done))
  }

  /** Starts an operation, and runs the simulation until the operation calls `done`. */
  async waitFor(start: (done: (response: MockResponse) => void) => void): Promise<Response> {
    const responses: Response[] = []
    await this.run(0)
    start((response) => responses.push(response as Response)) // only a mock omits the context
    for (let waitedMs = 0; waitedMs <= WAIT_MS_MAX; waitedMs += STEP_MS) {
      if (responses[0] !== undefined) return responses[0]
      await this.run(STEP_MS)
    }
    throw new Error(`no response within ${WAIT_MS_MAX} ms of simulated time; the node has probably crashed`)
  }

  /** Advances the simulation. */
  run(durationMs: number): Promise<void> {
    return this.simulation.run(this.simulation.nowMs + durationMs)
  }
}
