/**
 * A node's HTTP server, built on `node:http`.
 *
 * The server bounds the resources that one client can use. It limits the size of the headers and the body, the time to
 * send them, and the number of pipelined requests. A connection executes one request at a time, so that its requests
 * take effect in order. Its other requests are queued.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Authorizer } from '#key-value-service/auth'
import { withAdmissionControl } from '#key-value-service/http/admission-middleware'
import { httpApi, ROUTES } from '#key-value-service/http/api'
import { BodyReader } from '#key-value-service/http/body-reader.node'
import { clientRequestHead } from '#key-value-service/http/client-request.node'
import { HttpConnection } from '#key-value-service/http/connection.node'
import { type CorsPolicy, withCors } from '#key-value-service/http/cors'
import { decorateService } from '#key-value-service/http/decorate-service'
import { type Accepted, empty, type HttpResponse, type RequestHead } from '#key-value-service/http/message'
import { notServing, responseWhileNotServing } from '#key-value-service/http/not-serving'
import type { ExpectedHost } from '#key-value-service/http/origin-check'
import { WAITING_MAX } from '#key-value-service/http/pipeline-queue'
import { problem } from '#key-value-service/http/problem'
import type { HttpService, Routes } from '#key-value-service/http/route'
import { Request } from '#key-value-service/http/upgrade.node'
import { rejectUpgrade, type WatchSockets, watchSockets } from '#key-value-service/http/watch-socket.node'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { ConnectionLimit, REJECT_LINGER_MS } from '#key-value-service/limits/connection-limit'
import { withReplyBackpressure } from '#key-value-service/limits/reply-backpressure'
import type { RequestServer } from '#key-value-service/limits/request-server'
import { SHUTTING_DOWN } from '#key-value-service/limits/request-server'
import type { Feeds } from '#key-value-service/watch/watches'
import { RealClock } from '#message-passing/clock.node'
import { closeWithin, type RunningServer } from '#networking/running-server.node'
import type { Address } from '#networking/transport'
import { listenAt } from '#networking/transport/listener.node'
import type { TlsContext } from '#networking/transport/tls-context.node'

/** Options for `node:http`. The header limit allows for a 16 KiB key, which takes 48 KiB if fully percent-encoded. */
const OPTIONS = {
  IncomingMessage: Request,
  maxHeaderSize: 64 * 1_024,
  headersTimeout: 10_000,
  requestTimeout: 0, // the body reader has its own timeout, because a body may have to wait for memory
  keepAliveTimeout: 60_000,
  connectionsCheckingInterval: 1_000,
}

/** The response to a client that exceeds the connection limit. */
const FULL = 'HTTP/1.1 503 Service Unavailable\r\nretry-after: 1\r\nconnection: close\r\ncontent-length: 0\r\n\r\n'

/**
 * The idle timeout. If a connection has no traffic for this long, its client has either stopped reading or gone away.
 */
const IDLE_TIMEOUT_MS = 120_000

/** How long requests in flight may take by default when a listener closes. */
const GRACE_MS = 500

/** What a listener serves once the node has started. */
export interface HttpApplication {
  readonly service: HttpService
  readonly watches: Feeds<HttpResponse>
  readonly routes: Routes
  readonly access?: Authorizer | undefined
  /** The cross-origin requests to accept. Without a policy, all of them are rejected. */
  readonly cors?: CorsPolicy | undefined
}

type ListenerState =
  | { readonly kind: 'not serving'; readonly reason: string }
  | { readonly kind: 'serving'; readonly accept: (head: RequestHead) => Accepted; readonly sockets: WatchSockets }

/**
 * The client port for HTTP. It is open for the whole life of the process, so that a node that is starting or stopping
 * is never killed for failing a liveness probe. Before `serve` and after `drain`, every request except `/health` gets
 * 503 with the reason.
 */
export class HttpListener implements RequestServer {
  readonly #server: Server
  readonly #address: Address
  readonly #reached: ExpectedHost
  readonly #memory: ClientMemory
  readonly #bodies: BodyReader
  readonly #clients = new Map<Duplex, HttpConnection>()
  readonly #connections = new Set<Socket>()
  #state: ListenerState = { kind: 'not serving', reason: 'this node is starting' }
  #watches: Feeds<HttpResponse> | undefined
  /** The number of requests that have been read completely, and have no response yet. */
  #executing = 0
  #isRejecting = false

  constructor(
    address: Address,
    places: ConnectionLimit,
    https?: TlsContext,
    memory = new ClientMemory({ clock: new RealClock(), nextTurn: setImmediate }),
  ) {
    this.#address = address
    this.#memory = memory
    this.#bodies = new BodyReader(memory.uploads)
    this.#reached = { listensAs: address.host, isEncrypted: https !== undefined }
    const server = https === undefined ? createServer(OPTIONS) : encrypted(https)
    this.#server = server
    server.timeout = IDLE_TIMEOUT_MS
    server.on('connection', (socket) => this.#onConnection(socket, places))
    server.on('request', (request, response) => this.#onRequest(request, response))
    // With `Expect: 100-continue`, a rejected client gets the response before it sends the body.
    server.on('checkContinue', (request, response) =>
      this.#onRequest(request, response, () => response.writeContinue()),
    )
    server.on('upgrade', (request, socket, head) => {
      this.#clients.delete(socket) // a watch closes its connection itself
      if (this.#state.kind === 'serving') this.#state.sockets.upgrade(request, socket, head)
      else rejectUpgrade(socket, responseWhileNotServing(clientRequestHead(request), this.#reached, this.#state.reason))
    })
  }

  /** Opens the port and resolves with its address. Rejects with `ListenFailed` if the port cannot be opened. */
  async listen(): Promise<Address> {
    return (await listenAt(this.#server, this.#address)).address
  }

  /** Sets the reason that clients see in their 503 responses until `serve` is called. */
  setStartupReason(reason: string): void {
    if (this.#state.kind === 'not serving') this.#state = { kind: 'not serving', reason }
  }

  /** Passes requests to the service from now on. */
  serve({ service, watches, routes, access, cors }: HttpApplication): void {
    const authOptions = access && { access, isPeerListener: false }
    const admitted = withAdmissionControl(service)
    const limited = decorateService(admitted, withReplyBackpressure(admitted, this.#memory))
    const api = httpApi(limited, { ...this.#reached, pid: process.pid }, routes, authOptions)
    const accept = cors === undefined ? api : withCors(api, cors, this.#reached)
    this.#watches = watches
    this.#state = {
      kind: 'serving',
      accept,
      sockets: watchSockets(service, watches, this.#reached, this.#memory, authOptions),
    }
  }

  get isExecuting(): boolean {
    return this.#executing > 0
  }

  rejectUnstarted(): void {
    this.#isRejecting = true
  }

  /** Rejects new requests and ends all watches. Resolves when the requests in flight are answered, or after `graceMs`. */
  async drain(graceMs = GRACE_MS): Promise<void> {
    const state = this.#state
    this.#state = { kind: 'not serving', reason: SHUTTING_DOWN }
    this.#watches?.stop()
    const open = [...this.#connections]
    const closed = Promise.all(open.map((socket) => new Promise((resolve) => socket.once('close', resolve))))
    // Node's `closeIdleConnections` would also close a connection whose response is written but not yet sent.
    for (const client of this.#clients.values()) client.closeWhenIdle()
    const abandon = () => {
      for (const socket of open) socket.destroy()
    }
    await closeWithin(graceMs, { close: (done) => void closed.then(done), abandon })
    if (state.kind === 'serving') state.sockets.close()
  }

  /** Closes the port, then drains. */
  close(): Promise<void> {
    this.#server.close()
    return this.drain()
  }

  #onConnection(socket: Socket, places: ConnectionLimit): void {
    const isAdmitted = places.tryAcquire()
    this.#connections.add(socket)
    socket.on('close', () => {
      this.#connections.delete(socket)
      if (isAdmitted) places.release()
    })
    if (isAdmitted) return
    socket.end(FULL)
    setTimeout(() => socket.destroy(), REJECT_LINGER_MS)
  }

  #addClient(socket: Socket): HttpConnection {
    const client = new HttpConnection(socket, this.#memory)
    this.#clients.set(socket, client)
    socket.once('close', () => this.#clients.delete(socket))
    return client
  }

  #onRequest(request: IncomingMessage, response: ServerResponse, onWanted?: () => void): void {
    // This connection exceeded the connection limit, and the server has already sent the client a 503 response.
    if (request.socket.writableEnded) return void request.resume()
    const client = this.#clients.get(request.socket) ?? this.#addClient(request.socket)
    client.expect(response)
    const reply = (answer: HttpResponse) => client.write(response, answer, this.#state.kind === 'serving')
    const head = clientRequestHead(request)
    if (this.#state.kind !== 'serving') return reply(responseWhileNotServing(head, this.#reached, this.#state.reason))
    const accepted = this.#state.accept(head)
    if (accepted.kind === 'refused') return reply(accepted.response)
    const send = (answer: HttpResponse, free: () => void) => {
      free()
      reply(answer)
      client.finish(response)
    }
    const isAdmitted = client.enqueue(request, () =>
      this.#bodies.read(request, accepted.bodyBytesMax, onWanted, (body, free) => {
        if (body instanceof Uint8Array) {
          if (this.#isRejecting) return send(notServing(SHUTTING_DOWN), free)
          this.#executing += 1
          const execute = () =>
            accepted.finish(body, (answer) => {
              this.#executing -= 1
              send(answer, free)
            })
          if (body.length <= UNPACED_BYTES_MAX || request.method !== 'POST') return execute()
          return this.#paceJson(body.length, execute)
        }
        if (body === 'too long')
          return send(problem('too-long', `the body must be at most ${accepted.bodyBytesMax} bytes`), free)
        response.shouldKeepAlive = false // the unread rest of the body precedes the next request
        send(empty(408), free)
      }),
    )
    if (!isAdmitted) reply(TOO_MANY)
  }

  /** Calls `decode` in a turn of the event loop that has time left for this much JSON. */
  #paceJson(bytes: number, decode: () => void): void {
    const { building } = this.#memory
    const run = () => {
      building.spend(JSON_COST_FACTOR * bytes)
      decode()
    }
    if (building.isSpent) building.wait(run)
    else run()
  }
}

/** A JSON body of up to this size is decoded at once. */
const UNPACED_BYTES_MAX = 4 * 1_024

/** How much of a turn's allowance one byte of JSON uses. Each short step of a transaction becomes several objects. */
const JSON_COST_FACTOR = 16

/** Listens at an address and serves requests at once. Rejects with `ListenFailed` if it cannot listen. */
export async function serveHttp(
  service: HttpService,
  watches: Feeds<HttpResponse>,
  address: Address,
  routes: Routes = ROUTES,
  places = new ConnectionLimit(),
  { https, access, cors }: { readonly https?: TlsContext | undefined } & Pick<HttpApplication, 'access' | 'cors'> = {},
): Promise<RunningServer> {
  const listener = new HttpListener(address, places, https)
  const bound = await listener.listen()
  listener.serve({ service, watches, routes, access, cors })
  return { address: bound, close: () => listener.close() }
}

/** Creates an HTTPS server for which client certificates are optional. */
function encrypted(context: TlsContext): Server {
  const server = createHttpsServer({
    ...{ ...OPTIONS, ...context.settings },
    ...{ requestCert: true, rejectUnauthorized: false, handshakeTimeout: OPTIONS.headersTimeout },
  })
  context.follow(server)
  return server
}

const TOO_MANY = problem('busy', `${WAITING_MAX} requests are already queued on this connection`)
