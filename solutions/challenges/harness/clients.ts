/** The clients of a run. They send the workload's requests, validate the replies, and record the history. */
import type { Cluster } from '#challenges/harness/cluster'
import type { RunSettings } from '#challenges/harness/settings'
import { type Client, formatBody, formatValue, type Operation, type Workload } from '#challenges/harness/workload'
import { type Body, RpcError } from '#challenges/node'
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import type { Host } from '#message-passing/simulation/host'

/** How often a client tries a request of the final phase, and how long it waits in between. */
const FINAL_ATTEMPTS_MAX = 5
const FINAL_RETRY_MS = 200

/** A client's host, and its requests in progress by message ID. */
interface Connection {
  readonly host: Host<string>
  readonly waiting: Map<unknown, (reply?: Body) => void>
  /** As in Maelstrom, every client counts from 1. */
  nextMessageId: number
}

/** Whether a request got the answer that it asked for. */
export function isServed({ outcome, reply }: Operation, { answerCodes = [] }: Workload): boolean {
  return outcome === 'ok' || answerCodes.includes(Number(reply?.code))
}

/** Ends a client's final phase, because its node has not served a request in any attempt. */
export class NodeUnavailable extends Error {}

/** Creates clients, and keeps their history. */
export class Clients {
  readonly #cluster: Cluster
  readonly #workload: Workload
  readonly #settings: RunSettings
  readonly #operations: Operation[] = []
  #position = 0
  readonly #pending = new Set<Omit<Operation, 'reply' | 'outcome' | 'endMs' | 'end'>>()

  constructor(cluster: Cluster, workload: Workload, settings: RunSettings) {
    this.#cluster = cluster
    this.#workload = workload
    this.#settings = settings
  }

  /** The operations, in the order in which they started. */
  get history(): readonly Operation[] {
    const unfinished = {
      reply: undefined,
      outcome: 'unknown',
      endMs: this.#cluster.simulation.nowMs,
      end: this.#position,
      isPending: true,
    } as const
    return [...this.#operations, ...[...this.#pending].map((began) => ({ ...began, ...unfinished }))].sort(
      (left, right) => left.start - right.start,
    )
  }

  /** Adds a client of a node. */
  async open(node: string, isFinal: boolean): Promise<Client> {
    const connection = await this.connect()
    const call = async (request: Body): Promise<Operation> => {
      for (let attempt = 1; ; attempt++) {
        const operation = await this.#record(connection, node, request, isFinal)
        if (!isFinal || isServed(operation, this.#workload)) return operation
        if (attempt === FINAL_ATTEMPTS_MAX) throw new NodeUnavailable()
        await sleep(connection.host.clock, FINAL_RETRY_MS)
      }
    }
    return { id: connection.host.name, node, call }
  }

  /** Adds a client's host, whose links have no latency. */
  connect(): Promise<Connection> {
    const { simulation, clients, nodes } = this.#cluster
    const id = `c${clients.size}`
    clients.add(id)
    return new Promise((resolve) => {
      simulation.host(id, async (host) => {
        const waiting: Connection['waiting'] = new Map()
        host.onMessage((from, json) => this.#receive(waiting, from, id, JSON.parse(json)))
        for (const node of nodes) {
          simulation.network.link(id, node).change({ latencyMs: constant(0) })
          simulation.network.link(node, id).change({ latencyMs: constant(0) })
        }
        resolve({ host, waiting, nextMessageId: 1 })
      })
    })
  }

  /** Sends a request that is not part of the history. Returns undefined after a timeout. */
  request(connection: Connection, node: string, request: Body, timeoutMs: number): Promise<Body | undefined> {
    const { host, waiting } = connection
    const id = connection.nextMessageId++
    return new Promise((resolve) => {
      const cancel = host.clock.schedule(timeoutMs, () => waiting.get(id)?.())
      waiting.set(id, (reply) => {
        cancel()
        waiting.delete(id)
        resolve(reply)
      })
      host.send(node, JSON.stringify(Object.assign({}, request, { msg_id: id })))
    })
  }

  #receive(waiting: Connection['waiting'], from: string, client: string, body: Body): void {
    const { msg_id: _id, in_reply_to: id, ...reply } = body
    if (Number.isSafeInteger(id)) return waiting.get(id)?.(reply) // unless it is late, or a duplicate
    const seen = `${from} sent ${formatBody(body)} to the client ${client}, with in_reply_to ${formatValue(id)}`
    this.#cluster.fail({ rule: "a message to a client has the request's msg_id in in_reply_to", seen })
  }

  async #record(connection: Connection, node: string, request: Body, isFinal: boolean): Promise<Operation> {
    const { simulation } = this.#cluster
    const began = {
      client: connection.host.name,
      node,
      request,
      isFinal,
      startMs: simulation.nowMs,
      start: this.#position++,
    }
    this.#pending.add(began)
    const id = connection.nextMessageId
    const reply = await this.request(connection, node, request, this.#settings.timeoutMs)
    this.#pending.delete(began)
    const problem = reply && this.#problemWith(request, reply)
    const outcome = problem === undefined ? outcomeOf(reply) : 'unknown'
    const operation: Operation = Object.assign(began, {
      reply,
      outcome,
      endMs: simulation.nowMs,
      end: this.#position++,
    })
    const index = this.#operations.push(operation) - 1
    if (reply === undefined && this.#settings.isAdversarial && !isFinal)
      connection.waiting.set(id, (late) => {
        connection.waiting.delete(id)
        this.#operations[index] = this.#withLateReply(operation, late)
      })
    if (problem !== undefined) {
      const seen = `${node} answered ${request.type}, and ${problem}`
      this.#cluster.fail({
        rule: 'replies have the documented form',
        seen,
        operations: [operation],
        lesson: '/challenges/reference#messages',
        provesCause: true,
      })
    }
    return operation
  }

  /** A definite error is a promise, however late it comes. A node that retries for long gives up after its client. */
  #withLateReply(operation: Operation, reply: Body | undefined): Operation {
    const answered = { ...operation, reply, outcome: outcomeOf(reply), endMs: this.#cluster.simulation.nowMs }
    const isRejected = answered.outcome === 'failed' && !isServed(answered, this.#workload)
    return isRejected ? { ...answered, end: this.#position++ } : operation
  }

  #problemWith({ type }: Body, reply: Body): string | undefined {
    if (reply.type === 'error')
      return Number.isSafeInteger(reply.code)
        ? undefined
        : `the error's code is ${formatValue(reply.code)}, not an integer`
    if (reply.type !== `${type}_ok`) return `the reply's type is ${formatValue(reply.type)}, not "${type}_ok"`
    for (const [field, [description, matches]] of Object.entries(this.#workload.replies[type] ?? {})) {
      if (!matches(reply[field]))
        return `the field "${field}" must be ${description}, but is ${reply[field] === undefined ? 'missing' : formatValue(reply[field])}`
    }
    return undefined
  }
}

function outcomeOf(reply: Body | undefined): Operation['outcome'] {
  if (reply === undefined) return 'unknown'
  if (reply.type !== 'error') return 'ok'
  return new RpcError(Number(reply.code), '').isDefinite ? 'failed' : 'unknown'
}
