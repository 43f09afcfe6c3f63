/** Host names, IP addresses and Node's error codes on top of the hosts' kernels. It records every connection. */
import { errorMessage } from '#message-passing/error-message'
import type { Random } from '#message-passing/random'
import type { Address, Connection, ConnectionEvents, ConnectionHandler, Listener } from '#networking/transport'
import { pick } from '#sim/faults/plan'
import { Kernel } from '#sim/network/kernel'
import { replyType, requestType } from '#sim/network/message-type'
import type { KernelSocket, Machines } from '#sim/network/socket'
import { PostgresMessageTypes } from '#sim/postgres/message-type'
import { isOpening } from '#sim/postgres/wire'
import type { Entry, Flow } from '#sim/recording'

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|::1?)$/
const IP_ADDRESS = /^[\d.]+$|:/
const HTTP_PORT = 80
const HTTPS_PORT = 443

/** How a process ends. Its peers get the end of the stream, a reset or nothing. */
export type Death = 'exit' | 'kill' | 'power failure'

/** An application's connection. */
export interface AppConnection extends Connection {
  readonly localPort?: number
  setKeepAlive?(idleMs: number | undefined): void
  /** Records that the application has closed its socket, so that whatever still arrives counts as lost. */
  markClosed?(): void
}

/** The first write of an instant on a connection. */
export interface SentMessage {
  readonly type: string
  readonly flow: Flow
  readonly socket: KernelSocket
  readonly bytes: Uint8Array
  /** How many bytes the socket had sent before. */
  readonly offset: number
}

/** An attempt to connect. `peer` is undefined if the simulation has no such host, and `problem` if the attempt succeeded. */
export interface Attempt {
  readonly host: string
  readonly address: Address
  readonly peer: string | undefined
  readonly problem: string | undefined
  /** If the peer has refused the connection, the ports on which it listens. */
  readonly openPorts?: readonly number[]
}

/** The parts of the simulation that the network uses. */
interface Environment extends Machines {
  readonly random: Random
  readonly recording: Entry[]
}

/** The network state of a running host. It omits the connections between a cluster's nodes. */
interface Stack {
  readonly kernel: Kernel
  readonly ports: Set<number>
  /** The open connections, each with the direction that it receives. */
  readonly connections: Map<KernelSocket, Flow>
}

/** What both ends of a connection share. */
interface Dialogue {
  readonly requests: Flow
  readonly responses: Flow
  lastRequestType: string
  postgres?: PostgresMessageTypes
}

/** The network of one run, as the applications see it. */
export class TcpNetwork {
  /** Whether writes are cut at random bytes, and merged with earlier ones. */
  isSplitting = false
  /** Connections that have been idle for this long are probed, whatever their programs have set. */
  keepAliveMsMax = Infinity
  onMessage = (_message: SentMessage): void => {}
  onAttempt = (_attempt: Attempt): void => {}
  /** The hosts that have listened on a port. */
  readonly listeners = new Set<string>()
  readonly #world: Environment
  readonly #random: Random
  readonly #addresses = new Map<string, string>()
  /** The hosts behind each name and each IP address. */
  readonly #targets = new Map<string, readonly string[]>()
  readonly #stacks = new Map<string, Stack>()
  /** By the client's end. */
  readonly #dialogues = new WeakMap<KernelSocket, Dialogue>()

  constructor(world: Environment) {
    this.#world = world
    this.#random = world.random.fork('load balancer')
  }

  /** Gives a name and an IP address to a host, or to a group of hosts behind a load balancer. */
  addHost(name: string, hosts: readonly string[] = [name]): void {
    const number = this.#addresses.size + 1
    const address = `10.0.${number >> 8}.${number & 255}`
    this.#addresses.set(name, address)
    this.#targets.set(name, hosts).set(address, hosts)
  }

  /** Returns the hosts behind a name, or undefined if the name is unknown. */
  hostsOf(name: string): readonly string[] | undefined {
    return this.#targets.get(name)
  }

  /** Connects a host when it starts. */
  attach(host: string): void {
    const kernel = new Kernel(host, this.#world, (name) => this.#stacks.get(name)?.kernel)
    this.#stacks.set(host, { kernel, ports: new Set(), connections: new Map() })
  }

  /** Closes the sockets of a process that has ended. */
  detach(host: string, death: Death): void {
    const { kernel, connections } = this.#stackOf(host)
    for (const flow of connections.values())
      this.#world.recording.push({ atMs: this.#world.nowMs, kind: 'close', flow })
    for (const socket of kernel.sockets) {
      if (death === 'kill') socket.reset()
      if (death === 'power failure') socket.lose(death)
      socket.orphan()
    }
    this.#stacks.delete(host)
  }

  /** Returns a running host's kernel, for connections that are not recorded. */
  kernelOf(host: string): Kernel {
    return this.#stackOf(host).kernel
  }

  /** Returns the connections that a host's application has open. */
  socketsOf(host: string): readonly KernelSocket[] {
    return [...(this.#stacks.get(host)?.connections.keys() ?? [])].filter(({ isOpen }) => isOpen)
  }

  /** Whether a host listens on `port`, or without one, on any port. */
  isListening(host: string, port?: number): boolean {
    const ports = this.#stacks.get(host)?.ports
    return ports !== undefined && (port === undefined ? ports.size > 0 : ports.has(port))
  }

  /** Returns the IP address of `name`, as `host` sees it. */
  lookUp(host: string, name: string): string | undefined {
    if (IP_ADDRESS.test(name)) return name
    const address = LOOPBACK.test(name) ? '127.0.0.1' : this.#addresses.get(normalize(name))
    if (address === undefined) this.#note(host, `cannot resolve ${name}: the simulation has no such host`)
    return address
  }

  async listen(host: string, port: number, onConnection: ConnectionHandler): Promise<Listener> {
    const stack = this.#stackOf(host)
    const listener = await stack.kernel.listen({ host, port }, (socket) => {
      const dialogue = this.#dialogues.get(socket.peer)
      return dialogue === undefined ? onConnection(socket) : this.#record(stack, socket, dialogue, onConnection)
    })
    this.listeners.add(host)
    stack.ports.add(listener.address.port)
    const close = () => {
      stack.ports.delete(listener.address.port)
      return listener.close()
    }
    return { address: listener.address, close }
  }

  /** Without encryption, HTTPS and HTTP are the same, so a TLS connection to port 443 may use port 80 instead. */
  async connect(host: string, address: Address, isTls: boolean, onConnection: ConnectionHandler): Promise<Connection> {
    const stack = this.#stackOf(host)
    const peer = this.#choosePeer(host, address)
    const ports = this.#stacks.get(peer)?.ports
    const usesHttpPort = isTls && address.port === HTTPS_PORT && !ports?.has(HTTPS_PORT)
    const port = usesHttpPort && ports?.has(HTTP_PORT) !== false ? HTTP_PORT : address.port
    const requests: Flow = { from: host, to: peer, requests: undefined }
    const dialogue: Dialogue = { requests, responses: { from: peer, to: host, requests }, lastRequestType: '' }
    if (!this.#world.isPowered(peer)) this.#note(host, `cannot connect to ${peer}:${port} yet: the host has no power`)
    else if (this.#world.ignoresConnects(peer))
      this.#note(host, `cannot connect to ${peer}:${port} yet: the host is down`)
    try {
      return await stack.kernel.connect({ host: peer, port }, (socket) => {
        this.#dialogues.set(socket, dialogue)
        this.onAttempt({ host, address, peer, problem: undefined })
        return this.#record(stack, socket, dialogue, onConnection)
      })
    } catch (error) {
      const code = errorMessage(error).endsWith('timed out') ? 'ETIMEDOUT' : 'ECONNREFUSED'
      const open = [...(this.#stacks.get(peer)?.ports ?? [])]
      const hint = code === 'ECONNREFUSED' && open.length > 0 ? ` (${peer} listens on port ${open.join(', ')})` : ''
      this.#note(host, `cannot connect to ${peer}:${port}: ${code}${hint}`)
      this.onAttempt({
        host,
        address,
        peer,
        problem: `${code}${hint}`,
        ...(code === 'ECONNREFUSED' && { openPorts: open }),
      })
      throw systemError('connect', code, `${address.host}:${address.port}`)
    }
  }

  /** Like a load balancer with health checks, a group's name prefers the hosts that are listening. */
  #choosePeer(host: string, { host: name, port }: Address): string {
    const hosts = LOOPBACK.test(name) ? [host] : this.#targets.get(normalize(name))
    if (hosts === undefined) {
      this.#note(host, `cannot connect to ${name}:${port}: the simulation has no such host`)
      this.onAttempt({
        host,
        address: { host: name, port },
        peer: undefined,
        problem: 'the simulation has no such host',
      })
      if (IP_ADDRESS.test(name)) throw systemError('connect', 'EHOSTUNREACH', `${name}:${port}`)
      throw Object.assign(systemError('getaddrinfo', 'ENOTFOUND', name), { hostname: name })
    }
    const healthy = hosts.filter((each) => this.isListening(each))
    return pick(this.#random, healthy.length > 0 ? healthy : hosts)
  }

  #record(
    stack: Stack,
    connection: KernelSocket,
    dialogue: Dialogue,
    onConnection: (connection: AppConnection) => ConnectionEvents,
  ): ConnectionEvents {
    const world = this.#world
    const isClient = this.#dialogues.has(connection)
    const [sent, received] = isClient
      ? [dialogue.requests, dialogue.responses]
      : [dialogue.responses, dialogue.requests]
    let wroteMs: number | undefined
    const setKeepAlive = (idleMs = Infinity) => connection.setKeepAlive(Math.min(idleMs, this.keepAliveMsMax))
    setKeepAlive()
    stack.connections.set(connection, received)
    const events = onConnection({
      remote: `${this.#addresses.get(sent.to)}:${connection.remote.split(':').at(-1)}`,
      get unsentBytes() {
        return connection.unsentBytes
      },
      write: (bytes) => {
        const type = typeOf(dialogue, bytes, isClient, wroteMs !== world.nowMs)
        wroteMs = world.nowMs
        if (isClient) dialogue.lastRequestType = type ?? dialogue.lastRequestType
        world.recording.push({ atMs: world.nowMs, kind: 'write', flow: sent, bytes, type })
        const offset = connection.writtenBytes
        const hasRoom = this.isSplitting ? this.#writeSplit(connection, bytes) : connection.write(bytes)
        if (type !== undefined) this.onMessage({ type, flow: sent, socket: connection, bytes, offset })
        return hasRoom
      },
      localPort: Number(connection.peer.remote.split(':').at(-1)),
      setKeepAlive,
      markClosed: () => void world.recording.push({ atMs: world.nowMs, kind: 'close', flow: received }),
      end: () => connection.end(),
      abort: (reason) => connection.abort(reason),
      pause: () => connection.pause(),
      resume: () => connection.resume(),
    })
    return {
      onBytes: (bytes) => {
        world.recording.push({ atMs: world.nowMs, kind: 'read', flow: received, length: bytes.length })
        events.onBytes(bytes)
      },
      onEnd: () => events.onEnd?.(),
      onDrain: () => events.onDrain?.(),
      onClose: (reason) => {
        stack.connections.delete(connection)
        world.recording.push({ atMs: world.nowMs, kind: 'close', flow: received })
        events.onClose(reason)
      },
    }
  }

  /**
   * Cuts a write in two: anywhere, or where parsers most often go wrong, which is in a length prefix, in a delimiter and
   * inside a UTF-8 character. The random draws don't depend on the bytes, because headers may differ between two runs.
   */
  #writeSplit(socket: KernelSocket, bytes: Uint8Array): boolean {
    const random = this.#random
    const anywhere = Math.floor(random.uniform() * bytes.length)
    const inCharacter = bytes.findIndex((byte, index) => index >= anywhere && byte >> 6 === 2)
    const edge = random.integer(1, 4)
    const wanted = pick(random, [anywhere, inCharacter < 0 ? anywhere : inCharacter, edge, bytes.length - edge])
    const at = Math.max(1, Math.min(wanted, bytes.length - 1))
    socket.write(bytes.subarray(0, at), random.chance(0.5))
    return socket.write(bytes.subarray(at), false)
  }

  #stackOf(host: string): Stack {
    const stack = this.#stacks.get(host)
    if (stack === undefined) throw new RangeError(`${host} is down`)
    return stack
  }

  #note(host: string, text: string): void {
    this.#world.recording.push({ atMs: this.#world.nowMs, kind: 'note', host, text })
  }
}

/** Only the first write of an instant has a type. */
function typeOf(dialogue: Dialogue, bytes: Uint8Array, isRequest: boolean, isFirst: boolean): string | undefined {
  const { lastRequestType } = dialogue
  if (lastRequestType === '' && isOpening(bytes)) dialogue.postgres = new PostgresMessageTypes()
  const known = isRequest ? dialogue.postgres?.request(bytes) : dialogue.postgres?.reply(bytes, lastRequestType)
  if (!isFirst) return undefined
  return known ?? (isRequest ? requestType(bytes) : replyType(bytes, lastRequestType))
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/\.$/, '')
}

/** Returns an error like those of Node's system calls: `connect ECONNREFUSED shop:80`. */
export function systemError(syscall: string, code: string, subject?: string): Error {
  return Object.assign(new Error(`${syscall} ${code}${subject === undefined ? '' : ` ${subject}`}`), { code, syscall })
}
