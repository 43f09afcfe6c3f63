/**
 * Sends requests to an etcd cluster, and fails over between its servers. A request that may have reached a server is
 * retried only if it is idempotent. A write is not retried in that case, and the caller learns that its outcome is
 * unknown. https://jepsen.io/analyses/jetcd-0.8.2 shows what happens when a client retries such writes.
 *
 * The client uses only the etcd cluster that responded first. It treats a server of any other cluster as unreachable,
 * and also a server whose member ID it knows from another address (see `MemberIds`). Requests begin with the first
 * address, so clients with the same list choose the same one of two such servers.
 *
 * With a `RevisionGuard`, no request follows a lost connection or a failover until etcd's revision has been compared.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClientDuplexStream } from '@grpc/grpc-js'
import { UsageError } from '#key-value-service/address'
import type { LogEvent } from '#key-value-service/log-record'
import type { Address } from '#networking/transport'
import { clusterIdOf, EtcdConnection, revisionOf } from '#production/etcd/connection.node'
import { EtcdFailure, UNAVAILABLE } from '#production/etcd/failure'
import { MemberIds } from '#production/etcd/member-ids'
import type { WatchRequest, WatchResponse } from '#production/etcd/messages'
import { authenticate, type Method, range, status } from '#production/etcd/methods.node'
import type { RevisionGuard } from '#production/etcd/revision-guard'
import type { EtcdTls } from '#production/etcd/tls.node'
import { type Authentication, type Login, TokenCache } from '#production/etcd/token-cache'

/** The addresses of an etcd cluster, and the credentials for it. */
export interface EtcdClientOptions {
  /** The addresses of its servers, at least one. */
  readonly addresses: readonly Address[]
  /** Without this, connections are not encrypted. */
  readonly encryption?: EtcdTls | undefined
  /** Returns the current name and password, if there are any. */
  readonly login?: (() => Login | undefined) | undefined
  /** Logs an event for the operator. */
  readonly log?: LogEvent
}

/** The time limit of a request, including retries. It is the same as without etcd. */
const REQUEST_TIMEOUT_MS = 5_000
/** How long one server may take for an idempotent request before the next server is tried. */
const ATTEMPT_TIMEOUT_MS = 1_500
/** The pause after all servers have failed once. */
const PAUSE_MS = 50
/**
 * How many times one request is retried with a new token. A change of users or roles can invalidate even a new token.
 */
const LOGINS_MAX = 3

const NONE = new Uint8Array(0)

/** One connection to a server whose IDs are accepted. */
interface Link {
  readonly server: EtcdConnection
  /** Is aborted when the connection is lost. */
  readonly signal: AbortSignal
}

export class EtcdClient {
  readonly #servers: readonly EtcdConnection[]
  readonly #guard: RevisionGuard | undefined
  readonly #tokens: TokenCache
  readonly #memberIds = new MemberIds()
  readonly #log: LogEvent
  /** The refusals that have been logged. */
  readonly #logged = new Set<string>()
  /** The index of the server that is tried first, which is the one that responded last. */
  #first = 0
  #isClosed = false
  #clusterId: bigint | undefined

  constructor(
    { addresses, encryption, login = () => undefined, log = () => {} }: EtcdClientOptions,
    guard?: RevisionGuard,
  ) {
    this.#guard = guard
    this.#servers = addresses.map((address) => new EtcdConnection(address, encryption))
    this.#tokens = new TokenCache(login, Date.now)
    this.#log = log
  }

  /** The ID of the etcd cluster in use, in hexadecimal as `etcdctl` prints it. It is unknown until a server responds. */
  get clusterId(): string | undefined {
    return this.#clusterId?.toString(16)
  }

  /** Rejects with a `UsageError` if the servers that respond belong to several etcd clusters. */
  async requireOneCluster(): Promise<void> {
    if (this.#servers.length === 1) return
    const dueMs = Date.now() + ATTEMPT_TIMEOUT_MS
    await Promise.allSettled(this.#servers.map((server) => server.connect(dueMs).then(() => server.identify(dueMs))))
    const known = this.#servers.filter(({ clusterId }) => clusterId !== undefined)
    this.#clusterId ??= known[0]?.clusterId
    if (known.every(({ clusterId }) => clusterId === this.#clusterId)) return
    const found = known.map(({ address, clusterId }) => `${address} belongs to ${clusterId?.toString(16)}`)
    throw new UsageError(`--etcd must list the servers of one etcd cluster, but ${found.join(', and ')}`)
  }

  /** Resolves with the response of any server, or rejects with an `EtcdFailure`. */
  async call<Request, Response>(method: Method<Request, Response>, request: Request): Promise<Response> {
    const dueMs = Date.now() + REQUEST_TIMEOUT_MS
    const causes = this.#servers.map(() => '')
    for (let tried = 1; ; tried++) {
      this.#guard?.throwIfLost()
      const index = this.#first
      try {
        return await this.#askServer(this.#server(index), method, request, dueMs)
      } catch (error) {
        if (!(error instanceof EtcdFailure) || !error.shouldFailOver) throw error
        if (this.#first === index) this.rotateEndpoint()
        if (error.mayHaveHappened && !method.isIdempotent) throw error
        causes[index] = error.message
        if (this.#isClosed || Date.now() + PAUSE_MS >= dueMs)
          throw new EtcdFailure(error.code, causes.filter(Boolean).join('; '), error.mayHaveHappened)
      }
      if (tried % this.#servers.length === 0) await sleep(PAUSE_MS)
    }
  }

  /** Opens a watch at one server. Rejects with an `EtcdFailure` if no server is reachable. */
  async watch(request: WatchRequest): Promise<ClientDuplexStream<WatchRequest, WatchResponse>> {
    for (let tried = 1; ; tried++) {
      const server = this.#server(this.#first)
      try {
        const dueMs = Date.now() + REQUEST_TIMEOUT_MS
        const link = await this.#connect(server, dueMs)
        await this.#compareRevision(link, dueMs)
        const { token } = await this.#authenticate(server, dueMs)
        this.#requireUsable(link)
        return server.watch(request, token)
      } catch (error) {
        this.rotateEndpoint()
        if (tried >= this.#servers.length) throw error
      }
    }
  }

  /**
   * Returns the version of each server, by address. Omits servers that are unreachable or that do not reveal their
   * version to this user.
   */
  async versions(): Promise<ReadonlyMap<string, string>> {
    const dueMs = Date.now() + REQUEST_TIMEOUT_MS
    const results = await Promise.allSettled(
      this.#servers.map(async (server) => {
        const { version } = await this.#send(await this.#connect(server, dueMs), status, {}, dueMs)
        return [server.address, version] as const
      }),
    )
    return new Map(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])))
  }

  /** Whether every server is refused, or has failed the latest attempt to connect. */
  get isDown(): boolean {
    return this.#servers.every((server) => server.isDown || this.#isRefused(server))
  }

  /** Moves on to the next server in the list, so that later requests try that server first. */
  rotateEndpoint(): void {
    this.#first = (this.#first + 1) % this.#servers.length
    this.#guard?.forgetComparisons()
  }

  close(): void {
    this.#isClosed = true
    for (const server of this.#servers) server.close()
  }

  #server(index: number): EtcdConnection {
    const server = this.#servers[index]
    if (server === undefined) throw new TypeError('no etcd server address is configured')
    return server
  }

  /**
   * Sends a request to one server, and rejects a response whose revision has gone back, as behind a gRPC proxy that
   * hides a lost connection. That proves no loss, but the failover that follows makes the guard compare the revision.
   */
  async #askServer<Request, Response>(
    server: EtcdConnection,
    method: Method<Request, Response>,
    request: Request,
    dueMs: number,
  ): Promise<Response> {
    const link = await this.#connect(server, dueMs)
    // A server reports its status from its own state, which may lag.
    if (this.#guard === undefined || method.path === status.path) return this.#send(link, method, request, dueMs)
    await this.#compareRevision(link, dueMs)
    const { reached } = this.#guard
    const response = await this.#send(link, method, request, dueMs)
    const revision = revisionOf(response)
    this.#guard.note(revision)
    if (revision >= reached) return response
    const cause = `etcd at ${server.address} responded at revision ${revision}, but etcd had reached ${reached}`
    throw new EtcdFailure(UNAVAILABLE, cause, !method.isIdempotent)
  }

  /** Resolves when the guard admits this connection. Otherwise rejects with an `EtcdFailure`. */
  async #compareRevision(link: Link, dueMs: number): Promise<void> {
    const guard = this.#guard
    await guard?.admit(link.signal, async () => {
      const request = { key: guard.key, rangeEnd: NONE, limit: 1, revision: 0, keysOnly: true, countOnly: false }
      const response = await this.#send(link, range, request, dueMs).catch(({ code, message }: EtcdFailure) => {
        throw new EtcdFailure(code, message, false) // the caller's own request was never sent
      })
      return revisionOf(response)
    })
  }

  /**
   * Sends a request over one connection. etcd checks credentials before it applies a request, so even a write can
   * safely be sent again after its token was rejected.
   */
  async #send<Request, Response>(
    link: Link,
    method: Method<Request, Response>,
    request: Request,
    dueMs: number,
  ): Promise<Response> {
    const { server } = link
    for (let logins = 0; ; logins++) {
      const used = await this.#authenticate(server, dueMs)
      this.#requireUsable(link)
      const deadline = method.isIdempotent ? Math.min(dueMs, Date.now() + ATTEMPT_TIMEOUT_MS) : dueMs
      try {
        const response = await server.call(method, request, used.token, deadline)
        this.#requireOwnCluster(server, clusterIdOf(response), !method.isIdempotent)
        return response
      } catch (error) {
        if (!(error instanceof EtcdFailure) || !this.#tokens.invalidate(used, error)) throw error
        if (logins >= LOGINS_MAX || Date.now() >= dueMs) throw error
      }
    }
  }

  /** Must directly precede a request, or grpc-js could send that request over a new, unchecked connection. */
  #requireUsable({ signal }: Link): void {
    this.#guard?.throwIfLost()
    signal.throwIfAborted()
  }

  /** Resolves when this server is connected, and its IDs are accepted. Otherwise rejects with an `EtcdFailure`. */
  async #connect(server: EtcdConnection, dueMs: number): Promise<Link> {
    const signal = await server.connect(dueMs)
    if (server.clusterId === undefined || this.#isRefused(server))
      await server.identify(Math.min(dueMs, Date.now() + ATTEMPT_TIMEOUT_MS))
    this.#requireOwnCluster(server, server.clusterId, false)
    this.#requireOwnMemberId(server)
    return { server, signal }
  }

  /** Whether the server's latest response rules it out. */
  #isRefused({ address, clusterId, memberId }: EtcdConnection): boolean {
    if (clusterId === undefined) return false
    return clusterId !== this.#clusterId || this.#memberIds.otherHolder(address, memberId) !== undefined
  }

  #requireOwnMemberId({ address, memberId }: EtcdConnection): void {
    if (memberId === undefined) return
    const holder = this.#memberIds.claim(address, memberId)
    if (holder === undefined) return
    const clash = `etcd at ${address} has the same member ID as ${holder}, ${memberId.toString(16)}`
    const cause = 'it is a separate etcd that was started alike, or a second address of that server'
    const refusal = `${clash}, and is not used: ${cause}. List each member of one etcd cluster once in --etcd`
    if (!this.#logged.has(refusal)) this.#log(refusal, { level: 'warn' })
    this.#logged.add(refusal)
    throw new EtcdFailure(UNAVAILABLE, refusal, false)
  }

  #requireOwnCluster({ address }: EtcdConnection, found: bigint | undefined, mayHaveHappened: boolean): void {
    this.#clusterId ??= found
    if (found === undefined || found === this.#clusterId) return
    const mismatch = `etcd at ${address} belongs to the etcd cluster ${found.toString(16)}, not to ${this.clusterId}`
    const remedy = 'correct --etcd, or restart this node if you have replaced etcd'
    throw new EtcdFailure(UNAVAILABLE, `${mismatch}: ${remedy}`, mayHaveHappened)
  }

  #authenticate(server: EtcdConnection, dueMs: number): Promise<Authentication> {
    return this.#tokens.get(async (login) => (await server.call(authenticate, login, undefined, dueMs)).token)
  }
}
