/**
 * An etcd cluster in memory, and nodes that use it. It replaces the calls of the gRPC client and the system's time until
 * the test ends, so all of a node's code runs without a socket or a delay. The integration tests use the real etcd.
 */
import { EventEmitter } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { Client, connectivityState, type Metadata, status } from '@grpc/grpc-js'
import { expect, onTestFinished, vi } from 'vitest'
import type { NodeContext } from '#key-value-service/node/extension'
import type { LogOperation, Query } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { fromBinaryString, toBinaryString } from '#key-value-service/store/binary-string'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { etcdBackend, type etcdContribution } from '#production/etcd/extension.node'
import type { KeyValue, RangeRequest, TxnRequest, WatchRequest } from '#production/etcd/messages'
import type { Login } from '#production/etcd/token-cache'
import { inProcessNode } from '../backup/in-process-node.ts'
import { useFixedSeeds } from '../fixed-seeds.ts'

/** The wall-clock time at which a `FakeEtcd` starts. */
export const START_MS = 1_800_000_000_000

const EMPTY = new Uint8Array(0)

/** A unary request. `method` is etcd's name for it, or `Write` for a transaction that writes. */
interface Call {
  readonly port: number
  readonly method: string
}

/** Fails a request with this gRPC status. With `DEADLINE_EXCEEDED`, the server stays silent until the deadline. */
export function reject(code: status, details: string): never {
  throw Object.assign(new Error(details), { code, details })
}

export class FakeEtcd {
  readonly clock = new VirtualClock()
  readonly calls: Call[] = []
  /** The seconds of each lease, by its ID. No lease ends by itself. */
  readonly leases = new Map<bigint, number>()
  /** The versions of the servers, whose ports are 1 and 2. */
  versions = ['3.6.0', '3.6.0']
  /** The cluster ID that each server reports. */
  clusterIds = [1n, 1n]
  /** The member ID that each server reports. */
  memberIds = [1n, 2n]
  alarms: string[] = []
  /** If set, requests need the current token, and may read only the prefix `blue/`. */
  password: string | undefined
  token = 'first'
  compactedAt = 0
  /** Returns the revision that a response claims, if that is not the current one. */
  staleRevision: (call: Call) => number | undefined = () => undefined
  /** How many values the servers have returned. */
  valuesRead = 0
  /** Runs before each request, and may `reject` it. */
  onCall: (call: Call) => void = () => {}
  /** The state at each revision, from 1. */
  readonly #states = [new Map<string, KeyValue>()]
  readonly #watches = new Map<EventEmitter, WatchRequest>()
  readonly #onConnectionLost: (() => void)[] = []
  #down: readonly number[] = []

  constructor() {
    const { getChannel } = Client.prototype
    const portOf = (client: Client) => Number(getChannel.call(client).getTarget().at(-1))
    const replace = (name: keyof Client, fake: (port: number, ...args: never[]) => unknown) =>
      vi.spyOn(Client.prototype, name).mockImplementation(function (this: Client, ...args: unknown[]) {
        return Reflect.apply(fake, undefined, [portOf(this), ...args])
      })
    replace('getChannel', (port) => ({
      getConnectivityState: () => connectivityState[this.#down.includes(port) ? 'TRANSIENT_FAILURE' : 'READY'],
      watchConnectivityState: (_state: unknown, _deadline: unknown, onChange: () => void) =>
        this.#onConnectionLost.push(onChange),
    }))
    replace('waitForReady', (_, deadline: number, done: (error: Error) => void) =>
      this.#at(deadline, () => done(new Error('not ready'))),
    )
    replace('makeUnaryRequest', this.#unary.bind(this))
    replace('makeBidiStreamRequest', (_port, _path, _encode, _decode, metadata: Metadata) => this.#watch(metadata))
    vi.spyOn(Date, 'now').mockImplementation(() => START_MS + this.clock.now())
    vi.spyOn(timers, 'setTimeout').mockImplementation((ms = 0) => sleep(this.clock, ms))
    useFixedSeeds()
    syncBuiltinESMExports()
    onTestFinished(() => {
      vi.restoreAllMocks()
      syncBuiltinESMExports()
    })
  }

  get revision(): number {
    return this.#states.length
  }

  /** The current keys and values, as `etcdctl get` shows them. */
  get contents(): Record<string, string> {
    return Object.fromEntries(Array.from(this.#states.at(-1) ?? [], ([key, kv]) => [key, toBinaryString(kv.value)]))
  }

  /** Stops the servers with these ports, starts the others, and breaks all connections. */
  setDown(...ports: number[]): void {
    this.#down = ports
    for (const notify of this.#onConnectionLost.splice(0)) notify()
    this.breakWatches()
  }

  /** Breaks all watches, but not their connections. */
  breakWatches(): void {
    for (const stream of this.#watches.keys()) stream.emit('error')
  }

  /** Writes a key as another client of etcd does, or deletes it if there is no value. */
  write(name: string, value?: string): void {
    const key = fromBinaryString(name)
    const put = { kind: 'put', key, value: fromBinaryString(value ?? ''), lease: 0n } as const
    this.#txn({ compare: [], success: [value === undefined ? { kind: 'delete', key, rangeEnd: EMPTY } : put] }, 1)
  }

  /** Discards all later revisions, as restoring a snapshot does. */
  restore(revision: number): void {
    this.#states.length = revision
  }

  /** Lets time pass until the work has ended. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const onEnd = vi.fn()
    work.then(onEnd, onEnd)
    for (let step = 0; step < 200; step++) {
      await this.clock.advance(step === 0 ? 0 : 100)
      if (onEnd.mock.calls.length > 0) return work
    }
    return expect.fail('the work did not end')
  }

  async startNode(cluster = 'blue', etcdAs?: string) {
    const log: string[] = []
    const options = { id: 'a', cluster, httpMembers: new Map() }
    const etcd = [1, 2].map((port) => ({ host: '127.0.0.1', port }))
    const context = { options, clock: this.clock, log: (line: string) => log.push(line) } as unknown as NodeContext // it uses nothing else
    const parts = etcdBackend.create?.(context, { etcd, etcdAs }) as ReturnType<typeof etcdContribution> // since `etcd` is set
    const backend = await this.finish(parts.backend.open())
    onTestFinished(() => backend.stop())
    const { service, feeds } = backend
    return {
      ...{ log, backend, factory: parts.backend, http: inProcessNode(service, parts.routes) },
      update: (update: LogOperation) => this.finish(new Promise<Outcome>((settle) => service.update(update, settle))),
      read: (query: Query) => this.finish(new Promise<Outcome>((settle) => service.read(query, settle))),
      /** Collects the changes after a revision as `key=value@revision`, and then the reason for the watch's end. */
      watch: (after = this.revision) => {
        const watches = feeds.find(EMPTY)
        const seen: string[] = []
        if (!('open' in watches)) expect.fail('the node cannot watch all keys')
        watches.open(EMPTY, after, {
          take({ updates }) {
            for (const { revision, changes } of updates)
              for (const { key, value } of changes)
                seen.push(`${toBinaryString(key)}=${value && toBinaryString(value)}@${revision}`)
            return true
          },
          end: (reason) => seen.push(reason),
        })
        return seen
      },
    }
  }

  #at(deadline: number, task: () => void): void {
    this.clock.schedule(Math.max(0, deadline - Date.now()), task)
  }

  #header(port: number) {
    const [clusterId, memberId] = [this.clusterIds[port - 1], this.memberIds[port - 1]]
    return { clusterId, memberId, revision: this.revision, raftTerm: 1 }
  }

  #unary(
    port: number,
    path: string,
    _encode: unknown,
    _decode: unknown,
    request: AnyRequest,
    metadata: Metadata,
    { deadline }: { readonly deadline: number },
    respond: (error: unknown, response?: object) => void,
  ): void {
    const method = request.success?.some(({ kind }) => kind !== 'range') ? 'Write' : path.replace(/.*\//, '')
    try {
      if (this.#down.includes(port)) reject(status.UNAVAILABLE, 'connect ECONNREFUSED')
      this.calls.push({ port, method })
      this.onCall({ port, method })
      const needsToken = method !== 'Authenticate' && request.success?.length !== 0 // an empty transaction needs none
      if (needsToken && !this.#accepts(metadata)) reject(status.UNAUTHENTICATED, 'etcdserver: invalid auth token')
      const response = this.#handle(method, request, port)
      const revision = this.staleRevision({ port, method }) ?? this.revision
      respond(null, { ...response, header: { ...this.#header(port), revision } })
    } catch (error) {
      if (Object(error).code === status.DEADLINE_EXCEEDED) this.#at(deadline, () => respond(error))
      else respond(error)
    }
  }

  #accepts(metadata: Metadata): boolean {
    return this.password === undefined || metadata.get('token')[0] === this.token
  }

  #handle(method: string, request: AnyRequest, port: number): object {
    switch (method) {
      case 'Range':
        return this.#range(request, port)
      case 'Status':
        return { version: this.versions[port - 1], errors: this.alarms }
      case 'LeaseGrant':
        if (this.leases.has(request.id)) reject(status.FAILED_PRECONDITION, 'etcdserver: lease already exists')
        this.leases.set(request.id, request.seconds)
        return {}
      case 'Authenticate':
        if (this.password === undefined) reject(status.FAILED_PRECONDITION, 'etcdserver: authentication is not enabled')
        if (request.password !== this.password) reject(status.INVALID_ARGUMENT, 'etcdserver: authentication failed')
        return { token: this.token }
      default:
        return this.#txn(request, port)
    }
  }

  #find({ key, rangeEnd }: Pick<RangeRequest, 'key' | 'rangeEnd'>, revision = this.revision): KeyValue[] {
    const from = toBinaryString(key)
    const end = toBinaryString(rangeEnd) || `${from}\0`
    if (this.password !== undefined && (from < 'blue/' || end > 'blue0'))
      reject(status.PERMISSION_DENIED, 'etcdserver: permission denied')
    const found = [...(this.#states[revision - 1] ?? [])].filter(([name]) => name >= from && name < end)
    return found.map(([, kv]) => kv).sort((one, other) => Buffer.compare(one.key, other.key))
  }

  #range(request: RangeRequest, port: number) {
    const found = this.#find(request, request.revision || this.revision)
    const page = request.countOnly ? [] : found.slice(0, request.limit || Infinity)
    const omitted = { value: EMPTY, ...(this.versions[port - 1]?.startsWith('3.7') && { lease: 0n }) }
    if (!request.keysOnly) this.valuesRead += page.length
    return { kind: 'range', count: found.length, kvs: page.map((kv) => ({ ...kv, ...(request.keysOnly && omitted) })) }
  }

  #txn({ compare, success }: TxnRequest, port: number) {
    if (Math.max(compare.length, success.length) > 128) reject(status.INVALID_ARGUMENT, 'too many operations')
    const succeeded = compare.every(({ result, modRevision = 0, ...range }) => {
      const latest = Math.max(0, ...this.#find(range).map((kv) => kv.modRevision))
      return result === { '-1': 'less', 0: 'equal', 1: 'greater' }[Math.sign(latest - modRevision)]
    })
    const responses = success.flatMap((step) => (step.kind === 'range' ? [this.#range(step, port)] : []))
    if (!succeeded || responses.length === success.length) return { succeeded, responses }
    const [state, modRevision] = [new Map(this.#states.at(-1)), this.revision + 1]
    for (const step of success) {
      const name = toBinaryString(step.key)
      const createRevision = state.get(name)?.createRevision ?? modRevision
      if (step.kind !== 'put') state.delete(name)
      else if (step.lease !== 0n && !this.leases.has(step.lease)) reject(status.NOT_FOUND, 'requested lease not found')
      else state.set(name, { ...step, value: step.value.slice(), createRevision, modRevision, version: 1 })
    }
    this.#states.push(state)
    for (const [stream, request] of this.#watches) this.#sendEvents(stream, request, modRevision)
    return { succeeded, responses }
  }

  #watch(metadata: Metadata): EventEmitter {
    const stream = new EventEmitter()
    const open = (request: WatchRequest) => {
      if (!this.#accepts(metadata)) return this.#send(stream, { canceled: true, cancelReason: 'invalid auth token' })
      this.#send(stream, { created: true })
      if (request.startRevision < this.compactedAt)
        return this.#send(stream, { canceled: true, compactRevision: this.compactedAt })
      this.#watches.set(stream, request)
      for (let at = request.startRevision; at <= this.revision; at++) this.#sendEvents(stream, request, at)
    }
    return Object.assign(stream, { write: open, cancel: () => this.#watches.delete(stream) })
  }

  #sendEvents(stream: EventEmitter, request: WatchRequest, modRevision: number): void {
    const puts = this.#find(request, modRevision).filter((kv) => kv.modRevision === modRevision)
    // Like etcd before 3.5.18, this omits the deletes at the revision of a compaction.
    const before = modRevision === this.compactedAt ? [] : this.#find(request, modRevision - 1)
    const deletes = before.filter(({ key }) => !this.#states[modRevision - 1]?.has(toBinaryString(key)))
    const events = [
      ...puts.map((kv) => ({ type: 'put', kv })),
      ...deletes.map((kv) => ({ type: 'delete', kv: { ...kv, modRevision, value: EMPTY } })),
    ]
    if (events.length > 0) this.#send(stream, { events })
  }

  #send(stream: EventEmitter, fields: object): void {
    const response = { header: this.#header(1), events: [], compactRevision: 0, ...fields }
    this.clock.schedule(0, () => stream.emit('data', response))
  }
}

/** The fields of all unary requests. The method decides which of them exist. */
type AnyRequest = TxnRequest & RangeRequest & Login & { readonly id: bigint; readonly seconds: number }
