/**
 * The gRPC connection to one etcd server. It never retries a request. If it cannot connect, the error includes the
 * cause.
 */
import { Client, type ClientDuplexStream, connectivityState, credentials, Metadata } from '@grpc/grpc-js'
import type { Revision } from '#key-value-service/operation'
import { type Address, formatAddress } from '#networking/transport'
import { EtcdFailure, failureWith, UNAVAILABLE } from '#production/etcd/failure'
import type { WatchRequest, WatchResponse } from '#production/etcd/messages'
import { type Method, readTxn, status, watch } from '#production/etcd/methods.node'
import type { EtcdTls } from '#production/etcd/tls.node'

const OPTIONS = {
  'grpc.enable_retries': 0, // only `EtcdClient` decides whether a request is sent again
  'grpc.enable_http_proxy': 0, // connect directly, whatever the environment says
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.keepalive_time_ms': 10_000, // detects a machine that disappeared without closing the connection
  'grpc.keepalive_timeout_ms': 3_000,
  'grpc.max_receive_message_length': -1, // a page of long values exceeds the default of 4 MiB
}

const CLOSED = 'the client was closed'

const CONNECT_TIMEOUT_MS = 500
/** The deadline of the request that only fetches the latest connection error from grpc-js. */
const PROBE_TIMEOUT_MS = 100

/** Causes that show that etcd accepted the TCP connection and then closed it. */
const CLOSED_BY_SERVER = /alert|certificate required|ECONNRESET|EPIPE|closed|Failed to connect|Protocol error/i

export class EtcdConnection {
  /** As `HOST:PORT`. */
  readonly address: string
  readonly #tls: EtcdTls | undefined
  readonly #client: Client
  /** Ends the waits for a connection. grpc-js keeps them waiting until their deadline, even after `close`. */
  readonly #connecting = new Set<(error?: Error) => void>()
  #isClosed = false
  /** The header of the latest response on the current connection. */
  #header: WatchResponse['header']
  /** Is aborted when the current connection is lost. */
  #current = AbortSignal.abort()

  constructor(address: Address, tls: EtcdTls | undefined) {
    this.address = formatAddress(address)
    this.#tls = tls
    this.#client = new Client(`dns:${this.address}`, tls ?? credentials.createInsecure(), OPTIONS)
  }

  /** The ID of the server's etcd cluster. It is unknown until the server has responded on the current connection. */
  get clusterId(): bigint | undefined {
    return this.#header?.clusterId || undefined
  }

  /** The server's ID within its etcd cluster. It is unknown as long as `clusterId` is. */
  get memberId(): bigint | undefined {
    return this.#header?.memberId || undefined
  }

  /** Whether the latest attempt to connect has failed. */
  get isDown(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE
  }

  /**
   * Resolves when a request can be sent. Otherwise rejects with an `EtcdFailure`, and nothing was sent.
   *
   * grpc-js reconnects by itself, perhaps to another server. The result is a signal that stands for the current
   * connection, and is aborted with an `EtcdFailure` when that connection is lost.
   */
  async connect(dueMs: number): Promise<AbortSignal> {
    if (this.#client.getChannel().getConnectivityState(true) === connectivityState.READY) return this.#signal()
    this.#header = undefined // another server may have this address now
    const deadline = Math.min(dueMs, Date.now() + CONNECT_TIMEOUT_MS)
    const error = await new Promise((resolve) => {
      const end = (failure?: Error) => {
        this.#connecting.delete(end)
        resolve(failure)
      }
      if (this.#isClosed) return end(new Error(CLOSED))
      this.#connecting.add(end)
      this.#client.waitForReady(deadline, end)
    })
    if (error === undefined) return this.#signal()
    throw new EtcdFailure(UNAVAILABLE, `cannot connect to etcd at ${this.address}: ${await this.#cause()}`, false)
  }

  /**
   * Learns `clusterId` and `memberId` from an empty transaction, which changes nothing and needs no permission, so that
   * no password is sent to an unknown server. Rejects with an `EtcdFailure` if the server is unavailable.
   */
  async identify(deadline: number): Promise<void> {
    await this.call(readTxn, { compare: [], success: [] }, undefined, deadline).catch((error: EtcdFailure) => {
      if (error.shouldFailOver) throw new EtcdFailure(error.code, error.message, false)
    })
  }

  /** Sends one request. Rejects with an `EtcdFailure`. */
  call<Request, Response>(
    { path, requestSerialize, responseDeserialize }: Method<Request, Response>,
    request: Request,
    token: string | undefined,
    deadline: number,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadataWith(token),
        { deadline },
        (error, response) => {
          this.#header = headerOf(response) ?? this.#header
          if (response !== undefined) resolve(response)
          else reject(failureWith(error?.code ?? UNAVAILABLE, `etcd at ${this.address}: ${error?.details}`))
        },
      )
    })
  }

  /** Opens a watch stream. */
  watch(request: WatchRequest, token: string | undefined): ClientDuplexStream<WatchRequest, WatchResponse> {
    const { path, requestSerialize, responseDeserialize } = watch
    const stream = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadataWith(token))
    stream.write(request)
    return stream
  }

  close(): void {
    this.#isClosed = true
    this.#client.close()
    for (const end of this.#connecting) end(new Error(CLOSED))
  }

  #signal(): AbortSignal {
    if (!this.#current.aborted) return this.#current
    const controller = new AbortController()
    this.#client.getChannel().watchConnectivityState(connectivityState.READY, Infinity, () => {
      controller.abort(new EtcdFailure(UNAVAILABLE, `the connection to etcd at ${this.address} was lost`, false))
    })
    this.#current = controller.signal
    return this.#current
  }

  /**
   * Returns why the connection failed. grpc-js reveals the reason only in the status of a failed call, so this method
   * makes a harmless call to get that status.
   */
  async #cause(): Promise<string> {
    if (this.#isClosed) return CLOSED
    const state = this.#client.getChannel().getConnectivityState(false)
    const failure =
      state === connectivityState.TRANSIENT_FAILURE
        ? await this.call(status, {}, undefined, Date.now() + PROBE_TIMEOUT_MS).catch((error: unknown) => error)
        : undefined
    if (!(failure instanceof EtcdFailure)) return 'the connection attempt timed out'
    const cause = cleanErrorDetails(failure.message.slice(`etcd at ${this.address}: `.length))
    if (!CLOSED_BY_SERVER.test(cause)) return cause
    return `${cause}; ${this.#tls?.adviceAt(Date.now()) ?? 'if etcd uses TLS, pass --etcd-as or an https:// address'}`
  }
}

/** Returns the ID of the etcd cluster that sent a response. */
export function clusterIdOf(response: unknown): bigint | undefined {
  return headerOf(response)?.clusterId || undefined
}

/** Returns the revision of the server that sent a response. */
export function revisionOf(response: unknown): Revision {
  return headerOf(response)?.revision ?? 0
}

function headerOf(response: unknown): WatchResponse['header'] {
  return (response as Pick<WatchResponse, 'header'> | undefined)?.header // all have this header
}

/** With `hasleader`, a server that has lost its majority rejects the request at once instead of waiting. */
function metadataWith(token: string | undefined): Metadata {
  const metadata = new Metadata()
  metadata.set('hasleader', 'true')
  if (token !== undefined) metadata.set('token', token)
  return metadata
}

/**
 * Strips the extra text that grpc-js and OpenSSL add to an error message. That text includes timestamps, which would
 * make the same error look new on every attempt.
 */
function cleanErrorDetails(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (?:Error: )?(.*?)\.? Resolution note:.*$/s, '$1')
    .replace(/\s*\(\d{4}-\d\d-\d\dT[\d:.]+Z\)/, '')
    .replace(/\w+:error:\w+:SSL routines:\w*:([^:]+):[^\n]*\n?/g, '$1')
    .replace(/\s+/g, ' ')
    .trim()
}
