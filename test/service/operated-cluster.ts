/** A simulated cluster, with one shard or several, against which operator commands run as they do over HTTP. */
import { setImmediate } from 'node:timers/promises'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { httpApi } from '#key-value-service/http/api'
import type { HttpResponse, RequestHead } from '#key-value-service/http/message'
import { PeerClient } from '#key-value-service/http/peer-client'
import { NodeService } from '#key-value-service/node/node-service'
import type { Clock } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { AdminClient, type NodeStatus } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { stream } from '#streams-and-shards/stream/value'
import { ShardedWorld } from './shards/sharded-world.ts'

/** Intercepts the requests of a command. `send` delivers the request. */
export type Interceptor = (request: string, send: () => Promise<Response>) => Promise<Response>

const STEP_MS = 20
const TIMEOUT_MS = 10_000

export class OperatedCluster {
  readonly simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(1) } })
  readonly ids: readonly string[]
  readonly #service: SimulatedService
  readonly #world: ShardedWorld | undefined
  readonly #others = new Map<string, PeerClient>()

  private constructor(shards: number, ids: readonly string[], copies: number, quotaBytes: number) {
    this.ids = ids
    this.#world = shards === 1 ? undefined : new ShardedWorld(this.simulation, ids, shards, copies)
    this.#service = this.#world?.service ?? new SimulatedService(this.simulation, ids)
    this.#service.types = { stream }
    const limit = { maxMemoryBytes: () => quotaBytes }
    if (this.#world !== undefined) {
      this.#world.adaptShard = (options) => ({ ...options, ...limit })
      return
    }
    this.#service.adapt = (options) => {
      const others = new PeerClient(options.clock)
      this.#others.set(options.id, others)
      void others.serve(
        (head) => this.#accept(options.id, head),
        (error) => Promise.reject(error),
      )
      return { ...options, ...limit, within: others.transport }
    }
  }

  /** Starts a cluster whose nodes are named by the letters of `ids`. The quota is per shard, and 0 means none. */
  static async start(shards: number, ids = 'abc', copies = 3, quotaBytes = 0): Promise<OperatedCluster> {
    const cluster = new OperatedCluster(shards, [...ids], copies, quotaBytes)
    await cluster.pass(3_000)
    return cluster
  }

  async pass(ms: number): Promise<void> {
    await this.run(() => new Promise((resolve) => this.#clock.schedule(ms, () => resolve(undefined))))
  }

  /** Runs a command while simulated time passes. The command knows the addresses of `ids`. */
  async run<T>(
    command: (cluster: ClusterRequests) => Promise<T>,
    intercept: Interceptor = (_, send) => send(),
    ids = this.ids,
  ): Promise<T> {
    const fetch = (url: string, init: RequestInit) =>
      intercept(`${init.method ?? 'GET'} ${new URL(url).pathname}`, () => this.#fetch(new URL(url), init))
    const nodes = ids.map((id) => ({ id, forHttp: { host: id, port: 8_380 } }))
    const running = command(
      new ClusterRequests(new AdminClient(1, undefined, { pass: { headers: {}, fetch }, nodes }), this.#clock),
    )
    let isOver = false
    const end = () => {
      isOver = true
    }
    running.then(end, end)
    while (!isOver) {
      for (const id of this.ids) this.#world?.node(id)?.refreshServing()
      await this.simulation.run(this.simulation.nowMs + STEP_MS)
      await setImmediate() // commands also use real files
    }
    return running
  }

  async members(): Promise<string> {
    const { members } = await this.run((cluster) => cluster.get<NodeStatus>('/cluster'))
    return members.map(({ id }) => id).join('')
  }

  readonly #clock: Clock = {
    now: () => this.simulation.nowMs,
    schedule: (delayMs, wake) => {
      let isCancelled = false
      this.simulation.at(this.simulation.nowMs + delayMs, () => isCancelled || wake())
      return () => {
        isCancelled = true
      }
    },
  }

  #accept(id: string, head: RequestHead) {
    const node = this.simulation.isUp(id) ? this.#service.node(id) : undefined
    if (node === undefined) throw new TypeError('fetch failed')
    const plain = () => httpApi(new NodeService(node, this.#others.get(id)), { listensAs: 'localhost', pid: 1 })
    return (this.#world?.accepts.get(id) ?? plain())(head)
  }

  async #fetch({ hostname, pathname, search }: URL, { method = 'GET', headers, body }: RequestInit): Promise<Response> {
    const given = { ...Object.fromEntries(new Headers(headers)), host: 'localhost' }
    const accepted = this.#accept(hostname, { method, target: `${pathname}${search}`, headers: given })
    const response = await new Promise<HttpResponse>((resolve, reject) => {
      this.#clock.schedule(TIMEOUT_MS, () => reject(new TypeError('fetch failed')))
      if (accepted.kind === 'refused') resolve(accepted.response)
      else accepted.finish(new TextEncoder().encode(String(body ?? '')), resolve)
    })
    const chunks: Uint8Array[] = []
    if (typeof response.body === 'string' || response.body instanceof Uint8Array)
      chunks.push(Buffer.from(response.body))
    else for await (const piece of response.body.pieces) chunks.push(Buffer.from(piece))
    return new Response(response.status === 204 ? null : Buffer.concat(chunks), { status: response.status })
  }
}
