/** One end of a TCP connection, in the kernel. It buffers what arrives until its process can run. */
import { Queue } from '#message-passing/queue'
import {
  type Connection,
  type ConnectionEvents,
  type ConnectionHandler,
  ConnectionLost,
  UNSENT_BYTES_MAX,
} from '#networking/transport'
import { Pipe, type Wire } from '#sim/network/pipe'

const PACKET_BYTES_MAX = 16 * 1_024
const RECEIVE_WINDOW_BYTES = 64 * 1_024

/** A list of writes is data. `open` completes the handshake, and `probe` is a keep-alive. */
type Packet = Uint8Array[] | 'open' | 'end' | 'reset' | 'probe'

/** What follows a cut: a reset, the end of the stream, as when a proxy closes it, or nothing, as when a firewall forgets it. */
export type Ending = 'reset' | 'end' | 'silence'

/** The parts of the simulation that sockets use. */
export interface Machines extends Wire {
  /** Whether a machine has power, even if its process is dead. */
  isPowered(host: string): boolean
  /** Whether attempts to connect to a host get no response, although it has power. */
  ignoresConnects(host: string): boolean
  /** Runs `task` in a host's process: at once if `isUrgent` and the process is not paused, and otherwise as its next event. */
  wake(host: string, task: () => void, isUrgent: boolean): void
}

export class KernelSocket implements Connection {
  readonly host: string
  readonly remote: string
  /** Carries what this end sends. */
  readonly pipe: Pipe<Packet>
  peer: KernelSocket = this
  /** Called on the server's end when the handshake completes. */
  onOpen = (): void => {}
  /** Called when the process no longer owns the socket. */
  onRelease = (): void => {}
  readonly #machines: Machines
  readonly #received = new Queue<Uint8Array | 'end'>()
  #events: ConnectionEvents | undefined
  /** The last packet, for as long as further writes can join it. */
  #tail: { readonly writes: Uint8Array[]; readonly sentMs: number; length: number } | undefined
  /** The bytes that this end has written, and that the peer's process has not read. */
  #unreadBytes = 0
  #writtenBytes = 0
  #deliveredBytes = 0
  #cut: { readonly offset: number; readonly ending: Ending } | undefined
  /** Whether the network drops all of this end's packets, including its resets. */
  #isSilenced = false
  #keepAliveMs: number | undefined
  #probeAtMs: number | undefined
  #heardAtMs = 0
  #hasEnded = false
  #hasPeerEnded = false
  #isPaused = false
  #isTurnDue = false
  #owesDrain = false
  /** An `orphaned` socket has lost its process, but still sends what was written. */
  #state: 'open' | 'orphaned' | 'gone' = 'open'
  #reason: Error | undefined

  constructor(machines: Machines, host: string, to: string, port: number) {
    this.#machines = machines
    this.host = host
    this.remote = `${to}:${port}`
    this.pipe = new Pipe(machines, {
      from: host,
      to,
      deliver: (packet) => {
        if (packet === this.#tail?.writes) this.#tail = undefined
        return machines.isPowered(to) && !this.#isSilenced && this.#deliver(packet)
      },
      onTimeout: () => this.lose('timed out'),
    })
  }

  get unsentBytes(): number {
    return Math.max(0, this.#unreadBytes - RECEIVE_WINDOW_BYTES)
  }

  get writtenBytes(): number {
    return this.#writtenBytes
  }

  get isOpen(): boolean {
    return this.#state === 'open'
  }

  /** Hands the socket to its process. */
  attach(onConnection: (socket: KernelSocket) => ReturnType<ConnectionHandler>): void {
    this.#events = onConnection(this)
    if (this.#received.size > 0 || !this.isOpen) this.#requestTurn()
  }

  /** By default, the writes of one instant share a packet. `joins` overrides whether these bytes join the last packet. */
  write(bytes: Uint8Array, joins = this.#tail?.sentMs === this.#machines.nowMs): boolean {
    if (this.#hasEnded || !this.isOpen) return false
    if (!joins) this.#tail = undefined
    for (let at = 0; at < bytes.length;) {
      if (this.#tail === undefined || this.#tail.length === PACKET_BYTES_MAX) {
        this.#tail = { writes: [], sentMs: this.#machines.nowMs, length: 0 }
        this.pipe.send(this.#tail.writes)
      }
      const part = bytes.subarray(at, at + PACKET_BYTES_MAX - this.#tail.length)
      this.#tail.writes.push(part)
      this.#tail.length += part.length
      at += part.length
    }
    this.#writtenBytes += bytes.length
    this.#unreadBytes += bytes.length
    this.#owesDrain ||= this.unsentBytes > UNSENT_BYTES_MAX
    return this.unsentBytes <= UNSENT_BYTES_MAX
  }

  end(): void {
    if (this.#hasEnded || !this.isOpen) return
    this.#hasEnded = true
    this.pipe.send('end')
    if (this.#hasPeerEnded) this.#requestTurn()
  }

  /** The peer gets a reset after what was written, unless the network drops either. */
  abort(reason: Error): void {
    if (!this.isOpen) return
    this.pipe.send('reset')
    while (this.#received.size > 0) this.#received.take()
    this.#fail(reason)
  }

  /** Resets the connection, as a fault does. The reset may overtake what was written. */
  reset(): void {
    if (!this.isOpen) return
    this.#sendReset()
    this.lose('connection reset')
  }

  /** Breaks the connection once `offset` of this end's bytes have arrived. Returns false if it is too late for that. */
  cutAt(offset: number, ending: Ending): boolean {
    if (this.#cut !== undefined || this.#isSilenced || this.#state === 'gone' || offset < this.#deliveredBytes)
      return false
    this.#cut = { offset, ending }
    return true
  }

  /** Fails the connection on this end only. The peer finds out when it next sends something. */
  lose(why: string): void {
    if (this.#state !== 'gone') this.#fail(new ConnectionLost(this.remote, why))
  }

  /** Closes the socket as the kernel does when the process exits. */
  orphan(): void {
    if (this.#received.next instanceof Uint8Array) this.abort(new Error('closed with unread data'))
    this.end()
    this.#release()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    if (this.#received.size > 0) this.#requestTurn()
  }

  /** Probes the peer whenever it has been silent for `idleMs`. Without that, an idle connection sends nothing. */
  setKeepAlive(idleMs: number | undefined): void {
    this.#keepAliveMs = idleMs
    this.#scheduleProbe(this.#machines.nowMs)
  }

  #scheduleProbe(sinceMs: number): void {
    const atMs = sinceMs + (this.#keepAliveMs ?? Infinity)
    if (atMs >= (this.#probeAtMs ?? Infinity)) return
    this.#probeAtMs = atMs
    this.#machines.at(atMs, () => {
      if (this.#probeAtMs !== atMs || !this.isOpen) return
      this.#probeAtMs = undefined
      if (this.#heardAtMs + (this.#keepAliveMs ?? Infinity) > atMs) return this.#scheduleProbe(this.#heardAtMs)
      if (this.pipe.isEmpty) this.pipe.send('probe')
      this.#scheduleProbe(atMs)
    })
  }

  /** Returns false if the packet gets no response. */
  #deliver(packet: Packet): boolean {
    const [{ peer }, cut] = [this, this.#cut]
    if (typeof packet === 'string') return peer.#receive(packet)
    const end = packet.reduce((sum, { length }) => sum + length, this.#deliveredBytes)
    if (cut === undefined || end <= cut.offset) {
      if (!peer.#receive(packet)) return false
      this.#deliveredBytes = end
      return true
    }
    const part = concatenate(packet).subarray(0, cut.offset - this.#deliveredBytes)
    if (cut.ending === 'silence') this.#isSilenced = peer.#isSilenced = true
    else {
      this.pipe.clear()
      this.lose('connection reset')
    }
    if (part.length > 0) peer.#receive([part])
    if (cut.ending !== 'silence') peer.#receive(cut.ending)
    return cut.ending !== 'silence'
  }

  #receive(packet: Packet): boolean {
    if (packet === 'open') this.onOpen()
    if (packet === 'reset') this.lose('connection reset by peer')
    else if (this.#state === 'gone') return this.#sendReset(this.pipe.lastArrivalMs)
    else if (!this.isOpen) return typeof packet === 'string' || this.#sendReset(this.pipe.lastArrivalMs)
    else if (packet === 'end' || typeof packet !== 'string') {
      this.#heardAtMs = this.#machines.nowMs
      this.#received.add(packet === 'end' ? packet : concatenate(packet))
      this.#requestTurn(true)
    }
    return true
  }

  /** Returns false if a partition drops the reset. */
  #sendReset(earliestMs = 0): boolean {
    const arrivalMs = this.#isSilenced ? undefined : this.#machines.arrivalMs(this.host, this.peer.host)
    if (arrivalMs === undefined) return false
    this.#machines.at(Math.max(arrivalMs, earliestMs + 1), () => this.peer.#receive('reset'))
    return true
  }

  #fail(reason: Error): void {
    this.#state = 'gone'
    this.#reason = reason
    this.pipe.abandon()
    this.#requestTurn()
  }

  #release(): void {
    if (this.isOpen) this.#state = 'orphaned'
    this.#events = undefined
    this.onRelease()
  }

  #requestTurn(isUrgent = false): void {
    if (this.#isTurnDue || this.#events === undefined) return
    this.#isTurnDue = true
    this.#machines.wake(this.host, this.#turn, isUrgent)
  }

  /** Gives the process one piece of news. Its promises settle before it gets the next. */
  readonly #turn = (): void => {
    this.#isTurnDue = false
    const events = this.#events
    if (events === undefined) return
    if (this.#isReadable) this.#read(events)
    else if (this.#isFinished) {
      this.#release()
      events.onClose(this.#reason)
    } else if (this.#isDrained) {
      this.#owesDrain = false
      events.onDrain?.()
    }
    if (this.#isReadable || this.#isFinished || this.#isDrained) this.#requestTurn()
  }

  #read(events: ConnectionEvents): void {
    const next = this.#received.take()
    if (next === 'end') {
      this.#hasPeerEnded = true
      return events.onEnd?.()
    }
    const { peer } = this
    peer.#unreadBytes -= next.length
    if (peer.#isDrained) peer.#requestTurn()
    events.onBytes(next)
  }

  get #isReadable(): boolean {
    return this.#received.next === 'end' || (this.#received.size > 0 && !this.#isPaused)
  }

  get #isFinished(): boolean {
    return !this.isOpen || (this.#hasEnded && this.#hasPeerEnded)
  }

  get #isDrained(): boolean {
    return this.#owesDrain && !this.#hasEnded && this.unsentBytes <= UNSENT_BYTES_MAX
  }
}

function concatenate(writes: readonly Uint8Array[]): Uint8Array {
  if (writes.length === 1 && writes[0] !== undefined) return writes[0]
  const bytes = new Uint8Array(writes.reduce((sum, { length }) => sum + length, 0))
  let offset = 0
  for (const write of writes) {
    bytes.set(write, offset)
    offset += write.length
  }
  return bytes
}
