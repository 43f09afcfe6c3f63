/**
 * An `EventLog` on NATS JetStream: one stream, with one subject per partition. Code that uses `EventLog` works
 * unchanged.
 *
 * JetStream drops duplicates within two minutes by their message ID. Later duplicates are stored, and consumers detect
 * them by their sequence numbers.
 *
 * While the server is unreachable, `read` and `append` reject. The client reconnects until the log is closed.
 */
import { randomUUID } from 'node:crypto'
import { unescape as unescapeHeader } from 'node:querystring'
import {
  type ConsumerMessages,
  DeliverPolicy,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  jetstream,
  jetstreamManager,
} from '@nats-io/jetstream'
import { connect, headers, type NatsConnection } from '@nats-io/transport-node'
import { percentDecoded } from '#key-value-service/http/target'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { Channel, CLOSED, EMPTY } from '#message-passing/channel'
import { errorMessage } from '#message-passing/error-message'
import { BEGINNING, type EventId, type EventLog, type LoggedEvent } from '#streams-and-shards/events/event-log'
import { senderNamesOf } from '#streams-and-shards/events/sender-names'

/** The maximum number of events per read. */
const EVENTS_MAX = 16

/** The maximum number of prefetched events per partition. */
const BUFFERED_MAX = 100

const CONNECT_MS_MAX = 2_000

/** The default pause between two attempts to reconnect. */
const RECONNECT_WAIT_MS = 2_000

/** JetStream is unavailable. The message gives the reason. */
export class NoJetStream extends Error {
  override readonly name = 'NoJetStream'
}

/** Consumes one partition, starting at a given offset. */
interface Reader {
  /** The prefetched events. No more are requested while this channel is full. */
  readonly arrived: Channel<LoggedEvent>
  readonly messages: ConsumerMessages
  /** The offset of the last event that `read` returned. */
  after: string
}

export class JetStreamLog implements EventLog {
  readonly #connection: NatsConnection
  readonly #manager: JetStreamManager
  readonly #client: JetStreamClient
  readonly #stream: string
  readonly #readers = new Map<number, Reader>()
  #isConnected = true

  private constructor(connection: NatsConnection, manager: JetStreamManager, stream: string) {
    this.#connection = connection
    this.#manager = manager
    this.#client = jetstream(connection)
    this.#stream = stream
    void this.#trackConnection()
  }

  /**
   * Discards the readers when the connection drops, because their JetStream consumers don't survive a server restart.
   */
  async #trackConnection(): Promise<void> {
    for await (const { type } of this.#connection.status()) {
      if (type === 'reconnect') this.#isConnected = true
      if (type !== 'disconnect') continue
      this.#isConnected = false
      for (const [partition, reader] of this.#readers) this.#discard(partition, reader)
    }
  }

  #discard(partition: number, reader: Reader): void {
    if (this.#readers.get(partition) === reader) this.#readers.delete(partition)
    reader.arrived.close()
    reader.messages.stop()
  }

  #requireConnection(): void {
    if (this.#connection.isClosed()) throw new NoJetStream(`the connection to the log ${this.#stream} is closed`)
    if (!this.#isConnected)
      throw new NoJetStream(`lost the connection to the NATS server of the log ${this.#stream}; reconnecting`)
  }

  /**
   * Opens or creates the named log on a server such as `127.0.0.1:4222`. Rejects with `NoJetStream` if JetStream is
   * unavailable.
   */
  static async open(server: string, stream: string, reconnectWaitMs = RECONNECT_WAIT_MS): Promise<JetStreamLog> {
    const reconnect = { maxReconnectAttempts: -1, reconnectTimeWait: reconnectWaitMs } // by default it gives up after 10
    const connection = await connect({ servers: server, timeout: CONNECT_MS_MAX, ...reconnect }).catch((error) => {
      throw new NoJetStream(`cannot connect to a NATS server at ${server}: ${errorMessage(error)}`, { cause: error })
    })
    try {
      const manager = await jetstreamManager(connection)
      await manager.streams.add({ name: stream, subjects: [`${stream}.*`] })
      return new JetStreamLog(connection, manager, stream)
    } catch (error) {
      await connection.close()
      throw new NoJetStream(`JetStream is not available on the NATS server at ${server}: ${errorMessage(error)}`, {
        cause: error,
      })
    }
  }

  /** Creates a log with a unique name. The caller must `destroy` it. */
  static temporary(server: string): Promise<JetStreamLog> {
    return JetStreamLog.open(server, `quorum-${randomUUID()}`)
  }

  async append(partition: number, { sender, serial }: EventId, event: Uint8Array): Promise<void> {
    this.#requireConnection()
    const messageHeaders = headers()
    messageHeaders.set('Sender', encodeURIComponent(sender))
    messageHeaders.set('Serial', `${serial}`)
    const msgID = `${partition} ${serial} ${encodeURIComponent(sender)}`
    await this.#client.publish(`${this.#stream}.${partition}`, event, { msgID, headers: messageHeaders })
  }

  async read(partition: number, after: string): Promise<readonly LoggedEvent[]> {
    this.#requireConnection()
    let reader = this.#readers.get(partition)
    if (reader?.after !== after) {
      if (reader !== undefined) this.#discard(partition, reader)
      reader = await this.#readFrom(partition, after)
      this.#readers.set(partition, reader)
    }
    const events: LoggedEvent[] = []
    while (events.length < EVENTS_MAX) {
      const event = reader.arrived.tryReceive()
      if (event === EMPTY || event === CLOSED) break
      events.push(event)
    }
    reader.after = events.at(-1)?.at ?? after
    return events
  }

  /** Starts consuming the events after an offset. Rejects if some of the events after that offset have been deleted. */
  async #readFrom(partition: number, after: string): Promise<Reader> {
    const { state } = await this.#manager.streams.info(this.#stream)
    if (after !== BEGINNING && state.first_seq > Number(after) + 1) {
      throw new RangeError(`events after ${after} were deleted: the log now starts at ${state.first_seq}`)
    }
    const consumer = await this.#client.consumers.get(this.#stream, {
      filter_subjects: `${this.#stream}.${partition}`,
      deliver_policy: DeliverPolicy.StartSequence,
      opt_start_seq: Number(after) + 1,
    })
    const reader = {
      arrived: new Channel<LoggedEvent>(BUFFERED_MAX),
      messages: await consumer.consume({ max_messages: BUFFERED_MAX }),
      after,
    }
    const discard = () => this.#discard(partition, reader) // the next read creates a new consumer, or reports why it can't
    void receiveAll(reader).then(discard, discard)
    return reader
  }

  /** Deletes all events and closes the connection. */
  async destroy(): Promise<void> {
    await this.#manager.streams.delete(this.#stream)
    await this.close()
  }

  /** Closes the connection. */
  async close(): Promise<void> {
    await this.#connection.close()
  }
}

async function receiveAll({ arrived, messages }: Reader): Promise<void> {
  for await (const message of messages) await arrived.send(toLoggedEvent(message))
}

/**
 * Converts a message to an event. A message without a valid sender and serial is identified by its sequence number in
 * the stream, so it never counts as a duplicate.
 */
function toLoggedEvent({ seq, headers: messageHeaders, data }: JsMsg): LoggedEvent {
  const header = messageHeaders?.get('Sender') ?? ''
  const bytes = percentDecoded(toBinaryString(Buffer.from(header))) ?? Buffer.from(header)
  const names = senderNamesOf(bytes, unescapeHeader(header))
  const serial = Number(messageHeaders?.get('Serial'))
  const isNumbered = names.sender !== '' && Number.isSafeInteger(serial) && serial > 0
  return { at: `${seq}`, ...(isNumbered ? { ...names, serial } : { sender: '', serial: seq }), event: data }
}
