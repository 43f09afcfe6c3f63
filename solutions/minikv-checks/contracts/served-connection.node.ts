/** One call of the reader's `serveConnection`, with the client at the other end. */
import type { Socket } from 'node:net'
import type * as Connection from '#minikv/connection'
import type { Demand } from '#minikv-checks/contracts/contract'
import { Loopback, type Pair, SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import { type Probe, show, type Watched } from '#minikv-checks/contracts/probe.node'

const SHOWN_BYTES_MAX = 60
/** More than a kernel buffers for one connection. */
const FLOOD_BYTES_MAX = 64 * 1024 * 1024

/** Explains a socket that was destroyed although its connection worked. */
export const DESTROYED = 'your code destroyed the socket (leaving a plain for await over a socket does that too)'

/** Takes the place of the server's `respond`. */
export type Respond = (chunk: string, served: ServedConnection) => AsyncIterable<string>
/** Connects a new client to the reader's function. `name` tells a case's second client from its first. */
export type Serve = (respond: Respond, name?: string) => Promise<ServedConnection>

/** Runs a check with a listener that is set up like the given server's. */
export function serving(
  probe: Probe,
  module: typeof Connection,
  options: { allowHalfOpen: boolean },
  check: (serve: Serve) => Promise<void>,
): Promise<void> {
  return Loopback.run(options, (loopback) =>
    check(async (respond, name) => new ServedConnection(probe, module, await loopback.pair(), respond, name)),
  )
}

export class ServedConnection {
  /** What a report calls the client. */
  readonly name: string
  readonly client: Socket
  readonly socket: Socket
  readonly call: Watched<void>
  /** Everything that `respond` has yielded. */
  yielded = ''
  /** Everything that the client has read. */
  received = ''
  /** The calls of `respond` that have begun, and that have run to their end. */
  begun = 0
  ended = 0
  /** An error of the socket for which the reader's code had no listener. */
  unhandled: Error | undefined
  readonly #probe: Probe

  constructor(
    probe: Probe,
    { serveConnection }: typeof Connection,
    { client, socket }: Pair,
    respond: Respond,
    name?: string,
  ) {
    this.name = name ?? 'the client'
    this.#probe = probe
    this.client = client.on('data', (bytes) => {
      this.received += bytes
    })
    this.socket = socket.on('error', (error) => {
      // This listener and the loopback's run first, so one that the reader added with `once` still counts.
      if (socket.listenerCount('error') === 2) this.unhandled = error
    })
    this.call = probe.watch(
      async () => void (await serveConnection(socket, (chunk) => this.#record(respond(chunk, this)))),
      name === undefined ? 'the promise' : `the promise for ${name}`,
    )
  }

  /** The bytes that were yielded, and that the operating system has not taken. */
  get unsentBytes(): number {
    return this.yielded.length - this.socket.bytesWritten + this.socket.writableLength
  }

  /** The socket's listeners, for all events. */
  get listenerCount(): number {
    return this.socket.eventNames().reduce((sum, event) => sum + this.socket.listenerCount(event), 0)
  }

  /** Yields different pieces of one size, for as long as `continues` holds and the socket is open. */
  *flood(pieceBytes: number, continues: () => boolean): Iterable<string> {
    while (!this.socket.destroyed && continues() && this.yielded.length < FLOOD_BYTES_MAX)
      yield String(this.yielded.length).padEnd(pieceBytes, '.')
  }

  /** Waits until the operating system takes no more bytes, and the reader's code has had time to react. */
  async filled(): Promise<void> {
    await until(this.#probe, () => this.ended > 0 || this.socket.writableLength > 0)
    await this.#probe.sleep(SETTLE_MS)
  }

  /** Demands that the client gets exactly these bytes, counted from the start of the connection. */
  async expectBytes(demand: Demand, bytes: string): Promise<void> {
    await until(this.#probe, () => this.received.length >= bytes.length)
    const { received } = this
    if (received.length < bytes.length) this.#explainLoss()
    const remark = received.length > SHOWN_BYTES_MAX && !bytes.startsWith(received) ? ', with other contents' : ''
    demand(received === bytes, `send the client ${describe(bytes)}`, `the client got ${describe(received)}${remark}`)
  }

  /** Demands that the first call of `respond` ends, and that the client gets all of its pieces. */
  async expectAllPieces(demand: Demand): Promise<void> {
    const hasEnded = await until(this.#probe, () => this.ended > 0)
    if (!hasEnded) this.#explainLoss()
    demand(
      hasEnded,
      'send every piece that respond yields',
      `it stopped when the client had got ${describe(this.received)}`,
    )
    await this.expectBytes(demand, this.yielded)
  }

  /** Waits for the promise, and notes if it stays pending. */
  async outcome(): Promise<Watched<void>> {
    if (!(await until(this.#probe, () => this.call.state !== 'pending'))) this.#probe.note('the promise never settled')
    return this.call
  }

  async expectResolved(demand: Demand): Promise<void> {
    demand((await this.outcome()).state === 'resolved', 'resolve, because the connection is over')
  }

  #explainLoss(): void {
    const { errored, destroyed, writableFinished } = this.socket
    if (Object(errored).code === 'ERR_STREAM_WRITE_AFTER_END' || writableFinished)
      this.#probe.note(
        'socket.end() was called before the last reply was written, and a socket sends nothing after its end',
      )
    else if (destroyed) this.#probe.note(`${DESTROYED}, which discards the unsent bytes`)
  }

  async *#record(pieces: AsyncIterable<string>): AsyncIterable<string> {
    this.begun++
    for await (const piece of pieces) {
      this.yielded += piece
      yield piece
    }
    this.ended++
  }
}

function describe(bytes: string): string {
  if (bytes === '') return 'nothing'
  return bytes.length <= SHOWN_BYTES_MAX ? show(bytes) : `${bytes.length.toLocaleString('en')} bytes`
}
