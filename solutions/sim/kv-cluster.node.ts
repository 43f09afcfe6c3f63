/** The book's simulated service, with the Redis and HTTP servers of a real node in front of each replica. */

import type { Server } from 'node:net'
import { SAGA_PREFIX } from '#client/key-formats'
import { decodeSaga } from '#client/sagas/saga-records'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { ROUTES } from '#key-value-service/http/api'
import { clusterRoutes } from '#key-value-service/http/cluster-routes'
import { HttpListener } from '#key-value-service/http/server.node'
import { ConnectionLimit } from '#key-value-service/limits/connection-limit'
import { ELECTION_TIMEOUT, REQUEST_TIMEOUT_MS } from '#key-value-service/limits/node-limits'
import { type Composition, compose } from '#key-value-service/node/compose'
import type { NodeLiveness } from '#key-value-service/peers/node-liveness'
import { respApi } from '#key-value-service/redis/connection'
import { RespServer } from '#key-value-service/redis/server'
import type { Replica, ReplicaOptions } from '#key-value-service/replica/replica'
import { Store } from '#key-value-service/store'
import { Watches } from '#key-value-service/watch/watches'
import type { ConnectionHandler, Transport } from '#networking/transport'
import { hashes } from '#production/hashes/extension'
import { SimulatedStorage } from '#raft/simulated/storage'
import type { KvCluster } from '#sim/api'
import { EPOCH_MS } from '#sim/host-process.node'
import type { Kernel } from '#sim/network/kernel'
import type { KernelSocket } from '#sim/network/socket'
import { printable } from '#sim/report/message'
import type { World } from '#sim/world.node'
import { streams } from '#streams-and-shards/stream-commands/extension'

const REDIS_PORT = 6_379
const HTTP_PORT = 8_380

/** The interval at which a starting node checks whether its replica has loaded the log. */
const STARTUP_POLL_MS = 5

/** Twice the interval of a real node. Applications don't see heartbeats. */
const HEARTBEAT_MS = 100
const PEER_KEEP_ALIVE_MS = 2_000
const SYNC_MS = 1
const PREVIEW_MAX = { keys: 50, bytes: 200 } as const

/** Returns the first keys with their values, for the replay page. Of a hash or a stream, it gives the type. */
function previewOf(store: Store): ReadonlyMap<string, string> {
  const shown = new Map<string, string>()
  const page = store.query({ kind: 'range', prefix: new Uint8Array(0), limit: PREVIEW_MAX.keys })
  if (page.kind !== 'range') return shown
  for (const { key, value, type } of page.entries) {
    const text =
      value.length > PREVIEW_MAX.bytes ? `${printable(value.subarray(0, PREVIEW_MAX.bytes), true)}…` : printable(value)
    shown.set(printable(key), type === undefined ? text : `(${type})`)
  }
  return page.next === undefined ? shown : shown.set('…', `${store.size - page.entries.length} more`)
}

function hasAwaitedSaga(store: Store): boolean {
  const prefix = new TextEncoder().encode(SAGA_PREFIX)
  for (let from: Uint8Array | undefined = prefix; from !== undefined;) {
    const page = store.query({ kind: 'range', prefix, from, limit: store.size })
    if (page.kind !== 'range') return false
    if (page.entries.some(({ value }) => isAwaitedSaga(value))) return true
    from = page.next
  }
  return false
}

function isAwaitedSaga(value: Uint8Array): boolean {
  try {
    const { isAwaited, lease, state } = decodeSaga(SAGA_PREFIX, new TextDecoder().decode(value))
    return isAwaited === true && lease !== undefined && 'step' in state
  } catch {
    return false // the application has its own use for the prefix
  }
}

/** A cluster with strings, hashes and streams in one Raft group. Its logs survive crashes, on simulated disks. */
export class SimulatedCluster implements KvCluster {
  readonly nodes: readonly string[]
  readonly #name: string
  readonly #world: World
  readonly #service: SimulatedService
  readonly #stores = new Map<string, Store>()

  constructor(world: World, name: string, nodes: readonly string[]) {
    this.nodes = nodes
    this.#name = name
    this.#world = world
    world.tcp.addHost(name, nodes)
    this.#service = new SimulatedService(world, nodes)
    // An application can't tell this storage from a write-ahead log, which costs more.
    for (const [id, directory] of this.#service.directories) {
      const disk = new SimulatedStorage()
      this.#service.directories.set(id, {
        ...directory,
        open: async ({ clock, random }) => ({ storage: disk.open(clock, random, SYNC_MS) }),
      })
    }
    this.#service.adapt = (options) => this.#startNode(options)
  }

  leader(): string | undefined {
    const leaders = this.#service.running.map(({ status }) => status).filter(({ role }) => role === 'leader')
    return leaders.sort((left, right) => right.term - left.term)[0]?.id
  }

  /** Whether every node serves clients and knows the leader. */
  get isReady(): boolean {
    return this.nodes.every(
      (id) => this.#world.tcp.isListening(id) && this.#service.node(id)?.status.leader !== undefined,
    )
  }

  /** Whether a call of `saga` has waited for the lease of a saga that is still unfinished. */
  get hasAwaitedSaga(): boolean {
    return [...this.#stores.values()].some(hasAwaitedSaga)
  }

  #startNode(options: ReplicaOptions): ReplicaOptions {
    const { id, clock } = options
    const composition = compose([streams, hashes].map(({ name, create }) => [name, create()]))
    const store = new Store(composition.valueTypes)
    this.#stores.set(id, store)
    if (this.#world.states.isWanted) this.#showState(id, store)
    const watches = new Watches({
      clock,
      revision: 0,
      hasLeader: () => this.#service.node(id)?.status.leader !== undefined,
    })
    const serveWhenLoaded = () => {
      const replica = this.#service.node(id)
      if (replica === undefined) clock.schedule(STARTUP_POLL_MS, serveWhenLoaded)
      else void this.#serve(options, replica, watches, composition)
    }
    clock.schedule(STARTUP_POLL_MS, serveWhenLoaded)
    return {
      ...options,
      ...ELECTION_TIMEOUT,
      heartbeatMs: HEARTBEAT_MS,
      transport: withKeepAlive(this.#world.tcp.kernelOf(id)),
      liveness: this.#livenessOf(options),
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      store,
      types: composition.valueTypes,
      wallClockMs: () => EPOCH_MS + options.wallClockMs(),
      onChanges: (changes) => {
        watches.record(changes)
        composition.hooks.onChanges?.(changes)
      },
    }
  }

  #showState(id: string, store: Store): void {
    let [role, appliedIndex] = ['', 0]
    const hasChanged = () => {
      const status = this.#service.node(id)?.status
      if (status === undefined) return false
      const before = { role, appliedIndex }
      role = `${status.role} in term ${status.term}`
      appliedIndex = status.appliedIndex
      return role !== before.role || appliedIndex !== before.appliedIndex
    }
    this.#world.states.watch(id, () => ({ role, keys: previewOf(store) }), hasChanged)
  }

  /**
   * Lets an idle cluster quiesce, as the shards of a real node do. Heartbeats would be most of a run's events, and between
   * faults they change nothing. So a fault wakes the replicas, and they stay awake while a node is out of reach.
   */
  #livenessOf({ id, clock }: ReplicaOptions): NodeLiveness {
    const world = this.#world
    const isStopped = (node: string) => !world.isUp(node) || world.isPaused(node)
    const isSilent = (peer: string) => isStopped(id) || isStopped(peer) || world.network.link(id, peer).isCut
    let silentSinceMs: number | undefined
    return {
      clock,
      isSilent,
      heardAtMs: () => silentSinceMs ?? clock.now(),
      watch: (peers, onSilent) => {
        const check = () => {
          if (!world.faultListeners.has(onFault) || !peers.some(isSilent)) return
          silentSinceMs ??= clock.now()
          clock.schedule(0, onSilent)
        }
        const onFault = () => world.at(world.nowMs, check)
        silentSinceMs = undefined
        world.faultListeners.add(onFault)
        onFault()
        return () => void world.faultListeners.delete(onFault)
      },
    }
  }

  async #serve({ id, clock }: ReplicaOptions, replica: Replica, watches: Watches, { commands }: Composition) {
    const redis = new RespServer({ clock, wallClockMs: () => Date.now(), memoryBytes: () => 0, commands })
    const http = new HttpListener({ host: this.#name, port: HTTP_PORT }, new ConnectionLimit())
    await Promise.all([this.#world.tcp.listen(id, REDIS_PORT, respApi(replica, redis)), http.listen()])
    http.serve({ service: replica, watches, routes: { ...ROUTES, ...clusterRoutes } })
    for (const server of this.#world.process(id)?.servers ?? []) acceptAnyHostHeader(server)
  }
}

/** A quiescent replica sends nothing, so only a probe shows it that a peer has lost its end of their connection. */
function withKeepAlive(kernel: Kernel): Transport {
  const probing = (onConnection: ConnectionHandler) => (socket: KernelSocket) => {
    socket.setKeepAlive(PEER_KEEP_ALIVE_MS)
    return onConnection(socket)
  }
  return {
    listen: (address, onConnection) => kernel.listen(address, probing(onConnection)),
    connect: (address, onConnection, signal) => kernel.connect(address, probing(onConnection), signal),
  }
}

/** A node rejects a `Host` header other than its own name, but a simulated node has two names: its own and the cluster's. */
function acceptAnyHostHeader(server: Server): void {
  for (const event of ['request', 'checkContinue', 'upgrade']) {
    server.prependListener(event, (request: { readonly headers: { host?: string } }) => {
      request.headers.host = 'localhost'
    })
  }
}
