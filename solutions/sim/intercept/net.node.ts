/** Sends a process's TCP and TLS connections through the simulated network. TLS connections are not encrypted. */
import { AsyncResource } from 'node:async_hooks'
import net from 'node:net'
import tls from 'node:tls'
import type { Connection, ConnectionEvents, Listener } from '#networking/transport'
import { SharedConnection } from '#sim/failure'
import type { HostProcess } from '#sim/host-process.node'
import { dateHttp2Responses } from '#sim/intercept/clock.node'
import { nodeError, withErrno } from '#sim/intercept/errors.node'
import { findCallback, type Patches } from '#sim/intercept/patches.node'
import { type NodeSocket, SocketHandle } from '#sim/intercept/socket-handle.node'

const PORT_MAX = 65_535

/** The options of `connect` and `listen` that matter here. */
interface Options {
  readonly host?: string | undefined
  readonly port?: number | string | undefined
  readonly path?: string | null | undefined
  readonly timeout?: number
  readonly signal?: AbortSignal
  readonly socket?: net.Socket
}

/** The undocumented members of a server that this module uses. */
interface NodeServer extends net.Server {
  _handle: unknown
  _connections: number
  readonly _unref: boolean
  readonly allowHalfOpen: boolean
  readonly pauseOnConnect: boolean
  readonly keepAlive: boolean
  /** In seconds. */
  readonly keepAliveInitialDelay: number
}

/** Replaces `connect` and `listen`, on which `node:http` and all other TCP libraries are built. */
export function patchNet(patches: Patches): void {
  patches.inHosts<unknown[], NodeSocket>(net.Socket.prototype, 'connect', (process, given, socket) => {
    const args: readonly unknown[] = Array.isArray(given[0]) ? given[0] : given // `net.connect` passes an array
    const callback = findCallback(args)
    if (callback !== undefined) socket.once('connect', callback)
    if (socket instanceof tls.TLSSocket)
      return socket.destroy(
        new Error('a TLSSocket cannot connect in a simulation; call tls.connect() on the tls module'),
      )
    return connect(process, socket, parseConnectArgs(args), false)
  })
  patches.inHosts(tls, 'connect', connectTls)
  patches.inHosts<unknown[], NodeServer>(net.Server.prototype, 'listen', listen)
  // Simulated sockets have their own way to write, so only sockets from outside the simulation arrive here.
  patches.inHosts<unknown[], net.Socket>(net.Socket.prototype, '_writeGeneric', ({ name, os }, args, socket, real) => {
    if (socket.remoteAddress === undefined && !socket.connecting) return real(...args) // a pipe or a terminal
    const error = new SharedConnection(`${name} used a real connection that was opened outside the simulation`)
    os?.fail(error)
    return findCallback(args)?.(error)
  })
}

/** Reads `(options)`, `(path)` and `(port, host, options)`. */
function parseConnectArgs(args: readonly unknown[]): Options {
  const [first, second] = args
  const options: Options | undefined = args.find((each) => typeof each === 'object' && each !== null) ?? undefined
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { ...options, path: first }
  if (typeof first !== 'string' && typeof first !== 'number') return options ?? {}
  return { port: first, ...(typeof second === 'string' && { host: second }), ...options }
}

function portOf(port: number | string | undefined): number {
  const number = Number(port)
  if (Number.isInteger(number) && number >= 0 && number <= PORT_MAX) return number
  const error = new RangeError(`Port should be >= 0 and < ${PORT_MAX + 1}. Received ${port}.`)
  throw Object.assign(error, { code: 'ERR_SOCKET_BAD_PORT' })
}

function connect(process: HostProcess, socket: NodeSocket, { host, port, path }: Options, isTls: boolean): NodeSocket {
  const address = { host: host || 'localhost', port: path ? 0 : portOf(port) }
  if (socket.destroyed) socket._undestroy()
  Reflect.deleteProperty(socket, 'write') // Node disables it when an earlier connection of this socket ends
  const handle = new SocketHandle(process, socket)
  socket.connecting = true
  socket._unrefTimer()
  // Failures take a millisecond, so that a loop that reconnects at once still lets time pass.
  const fail = (error: NodeJS.ErrnoException) => {
    if (error.syscall === 'connect')
      Object.assign(error, path ? { address: path } : { address: process.os?.lookUp(address.host), port: address.port })
    process.schedule(1, () => handle.dispatch(() => socket._handle === handle && socket.destroy(withErrno(error))))
  }
  const onConnection = (connection: Connection) => {
    handle.dispatch(() => {
      if (socket._handle !== handle) return
      socket.connecting = false
      socket._unrefTimer()
      socket.emit('connect')
      socket.emit('ready')
      if (isTls) socket.emit('secureConnect')
      if (!socket.isPaused()) socket.read(0)
    })
    return handle.attach(connection)
  }
  if (path && !process.hasUnixSockets) fail(nodeError('connect', 'ENOENT', path))
  else process.os?.connect(address, isTls, onConnection).catch(fail)
  return socket
}

function connectTls(process: HostProcess, args: readonly unknown[]): net.Socket {
  const options = parseConnectArgs(args)
  const { socket: existing, timeout, signal } = options
  const socket = markEncrypted(existing ?? new net.Socket(signal && { signal }))
  const callback = findCallback(args)
  if (callback !== undefined) socket.once('secureConnect', callback)
  if (timeout) socket.setTimeout(timeout)
  if (existing === undefined) return connect(process, socket as NodeSocket, options, true) // every socket has these members
  const secure = () => void process.schedule(0, () => socket.emit('secureConnect'))
  if (socket.connecting) socket.once('connect', secure)
  else secure()
  return socket
}

/** Adds the members of a `TLSSocket` that clients and servers commonly read. */
function markEncrypted(socket: net.Socket): net.Socket {
  return Object.assign(socket, {
    encrypted: true,
    authorized: true,
    alpnProtocol: false,
    getPeerCertificate: () => ({}),
    getProtocol: () => 'TLSv1.3',
    getSession: () => undefined,
    isSessionReused: () => false,
  })
}

/** A server is reachable from all hosts, even if it listens on 127.0.0.1, so that an application needs no other setting. */
function listen(process: HostProcess, args: readonly unknown[], server: NodeServer): NodeServer {
  const { port: wanted, host, path, signal } = parseConnectArgs(args)
  if (path) throw new Error(`cannot listen on ${path}: Unix sockets are not simulated; listen on a port`)
  if (server.listening)
    throw Object.assign(new Error('Listen method has been called more than once without closing.'), {
      code: 'ERR_SERVER_ALREADY_LISTEN',
    })
  const callback = findCallback(args)
  if (callback !== undefined) server.once('listening', callback)
  const port = portOf(wanted ?? 0)
  let listener: Listener | undefined
  const address = host !== undefined && net.isIPv4(host) ? host : host === 'localhost' ? '127.0.0.1' : '0.0.0.0'
  let [hasRef, isOpen] = [false, true]
  const setRef = (wanted: boolean) => {
    process.listeners += Number(wanted && isOpen) - Number(hasRef)
    hasRef = wanted && isOpen
    process.checkIdle()
  }
  const handle = {
    close: () => {
      isOpen = false
      setRef(false)
      void listener?.close()
    },
    getsockname: (result: object) =>
      void Object.assign(result, { address, family: 'IPv4', port: listener?.address.port ?? port }),
    ref: () => setRef(true),
    unref: () => setRef(false),
  }
  server._handle = handle
  process.hasActed = true
  setRef(!server._unref)
  if (!process.servers.has(server)) dateHttp2Responses(server)
  process.servers.add(server)
  signal?.addEventListener('abort', () => server.close())
  const context = new AsyncResource('SimulatedServer')
  const listening = process.os?.listen(port, (connection) => accept(process, server, connection, context))
  listening?.then(
    (opened) => {
      listener = opened
      if (isOpen) process.dispatch(() => isOpen && server.emit('listening'))
      else void opened.close()
    },
    () => {
      server._handle = null
      handle.close()
      const message = `listen EADDRINUSE: address already in use ${address}:${port}`
      process.dispatch(() =>
        server.emit('error', Object.assign(nodeError('listen', 'EADDRINUSE'), { message, address, port })),
      )
    },
  )
  return server
}

function accept(
  process: HostProcess,
  server: NodeServer,
  connection: Connection,
  context: AsyncResource,
): ConnectionEvents {
  const socket = new net.Socket({ allowHalfOpen: server.allowHalfOpen }) as NodeSocket // every socket has these members
  const events = new SocketHandle(process, socket).attach(connection)
  const emit = (event: string, value: object) =>
    process.dispatch(() => context.runInAsyncScope(() => server.emit(event, value)))
  if (server._connections >= server.maxConnections) {
    const { localAddress, localPort, localFamily, remoteAddress, remotePort, remoteFamily } = socket
    emit('drop', { localAddress, localPort, localFamily, remoteAddress, remotePort, remoteFamily })
    socket.destroy()
    return events
  }
  server._connections += 1
  Object.assign(socket, { server, _server: server })
  if (server.keepAlive) socket.setKeepAlive(true, 1_000 * server.keepAliveInitialDelay)
  if (server.pauseOnConnect) socket.pause()
  if (server instanceof tls.Server) emit('secureConnection', markEncrypted(socket))
  else emit('connection', socket)
  return events
}
