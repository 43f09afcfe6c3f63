/** Sends a process's TCP and TLS connections through the simulated network. TLS connections are not encrypted. */
import net from 'node:net'
import tls from 'node:tls'
import type { Connection, ConnectionEvents, Listener } from '#networking/transport'
import { SharedConnection } from '#sim/failure'
import type { HostProcess } from '#sim/host-process.node'
import { findCallback, type Patches } from '#sim/intercept/patches.node'
import { type NodeSocket, SocketHandle } from '#sim/intercept/socket-handle.node'
import { systemError } from '#sim/tcp'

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
  const fail = (error: Error) => void process.schedule(1, () => socket._handle === handle && socket.destroy(error))
  const onConnection = (connection: Connection) => {
    process.schedule(0, () => {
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
  if (path) fail(systemError('connect', 'ENOENT', path))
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
  const handle = {
    close: () =>
      void listening?.then(
        (each) => each.close(),
        () => {},
      ),
    getsockname: (result: object) =>
      void Object.assign(result, { address, family: 'IPv4', port: listener?.address.port ?? port }),
    ref: () => {},
    unref: () => {},
  }
  server._handle = handle
  process.hasActed = true
  process.servers.add(server)
  signal?.addEventListener('abort', () => server.close())
  const listening = process.os?.listen(port, (connection) =>
    accept(process, server, connection, listener?.address.port),
  )
  listening?.then(
    (opened) => {
      listener = opened
      if (server._handle === handle) process.run(() => server.emit('listening'))
    },
    () => {
      server._handle = null
      process.run(() => server.emit('error', systemError('listen', 'EADDRINUSE', `${address}:${port}`)))
    },
  )
  return server
}

function accept(process: HostProcess, server: NodeServer, connection: Connection, port?: number): ConnectionEvents {
  const socket = new net.Socket({ allowHalfOpen: server.allowHalfOpen }) as NodeSocket // every socket has these members
  const events = new SocketHandle(process, socket, port).attach(connection)
  if (server._connections >= server.maxConnections) {
    socket.destroy()
    return events
  }
  server._connections += 1
  Object.assign(socket, { server, _server: server })
  if (server.keepAlive) socket.setKeepAlive(true, 1_000 * server.keepAliveInitialDelay)
  if (server.pauseOnConnect) socket.pause()
  process.run(() => {
    if (server instanceof tls.Server) server.emit('secureConnection', markEncrypted(socket))
    else (server as net.Server).emit('connection', socket) // the check above narrows the type too far
  })
  return events
}
