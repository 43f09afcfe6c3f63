/**
 * The watch client. If a connection breaks, the client connects to the next server. The watch continues from the last
 * message that the client read, so no change is missed or delivered twice.
 */
import type { LookupFunction } from 'node:net'
import { text } from 'node:stream/consumers'
import type { ConnectionOptions } from 'node:tls'
import { type RawData, WebSocket } from 'ws'
import { parseProblemDetail } from '#key-value-service/client/request'
import { decodeBytesField } from '#key-value-service/http/json-bytes'
import { percentEncoded } from '#key-value-service/http/target'
import { type End, WATCH_PATH } from '#key-value-service/http/watch-api'
import type { Revision } from '#key-value-service/operation'
import type { Batch } from '#key-value-service/watch-cursor'
import { Channel } from '#message-passing/channel'
import { sleep } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { type Address, formatAddress } from '#networking/transport'
import { createLookup } from '#networking/transport/host-lookup.node'
import { fromBase64 } from '#serialization/json/base64'

/** Credentials for servers that require authentication. */
export interface WatchCredentials {
  readonly headers: Readonly<Record<string, string>>
  /** Set to connect over TLS. */
  readonly tls?: Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'checkServerIdentity'>
}

/** The keys to watch, and the revision to start from. */
export interface WatchOptions {
  /** Watches keys with this prefix (default: all keys). */
  readonly prefix?: Uint8Array
  /** Delivers the changes after this revision (default: changes from now on). */
  readonly after?: Revision
  readonly signal?: AbortSignal
  readonly pass?: WatchCredentials | undefined
  /** How long to retry while no server accepts the watch (default: 30 s). `Infinity` retries forever. */
  readonly retryMsMax?: number
  /** Called with the reason when a connection breaks or cannot be established. */
  onTrouble?(reason: string): void
}

/** How long the client waits, after it has tried every server once, before it starts the next round. */
const RETRY_MS = 250

/**
 * A server that is silent for this long is presumed dead. A healthy server reports progress several times within this
 * period.
 */
const SILENCE_MS_MAX = 10_000

/** The maximum number of buffered messages. Reading pauses while the buffer is full. */
const WAITING_MAX = 16

/** The default for `retryMsMax`. It is long enough for an election or the restart of a small cluster. */
export const WATCH_RETRY_MS_MAX = 30_000

/**
 * The watch can't continue, usually because no server still has the changes that it needs next. Read the keys again,
 * and start a new watch from the revision of that read.
 */
export class WatchInterrupted extends Error {
  override readonly name: string = 'WatchInterrupted'
  readonly code: string = 'WATCH_INTERRUPTED'
}

/** No server accepted the watch within `retryMsMax`. A new watch can resume after the last revision received. */
export class WatchUnavailable extends WatchInterrupted {
  override readonly name = 'WatchUnavailable'
  override readonly code = 'WATCH_UNAVAILABLE'
}

/**
 * Yields batches of changes until `signal` is aborted. `servers` are the HTTP addresses of the nodes. Throws
 * `WatchInterrupted`, or its subclass `WatchUnavailable` if the cluster is down or has no majority for too long.
 */
export async function* watchKeys(servers: readonly Address[], options: WatchOptions = {}): AsyncGenerator<Batch, void> {
  const { signal, onTrouble, retryMsMax = WATCH_RETRY_MS_MAX } = options
  const clock = new RealClock()
  const lookup = createLookup()
  let { after } = options
  let missing = 0
  /** When the watch last worked, and how many connections have failed since then. */
  let outage = { sinceMs: clock.now(), failures: 0 }
  for (let attempt = 0; !signal?.aborted; attempt++) {
    const server = servers[attempt % servers.length]
    if (server === undefined) throw new RangeError('a watch needs the address of at least one server')
    const connection = new WatchConnection(server, options, after, lookup)
    try {
      for await (const batch of connection.batches) {
        missing = 0
        after = batch.revision
        yield batch
        outage = { sinceMs: clock.now(), failures: 0 }
      }
    } finally {
      connection.close()
    }
    if (signal?.aborted) return
    const { ended, reason } = connection
    missing = ended === 'compacted' ? missing + 1 : ended === undefined ? missing : 0
    // `kv watch --json` derives its error code from the status.
    const status = ended === 'not allowed' ? 403 : connection.rejectionStatus
    if (status !== undefined) throw Object.assign(new WatchInterrupted(reason), { status })
    if (ended === 'ahead' || missing >= servers.length) throw new WatchInterrupted(reason)
    const failure = `${formatAddress(server)}: ${reason}`
    outage.failures += 1
    // Give up only after every server has been tried. That takes one more failure than there are servers, because the
    // first failure might be a working connection that broke, not a failed attempt to connect.
    if (outage.failures > servers.length && clock.now() - outage.sinceMs >= retryMsMax) {
      const resume = after === undefined ? '' : `; resume after revision ${after}`
      throw new WatchUnavailable(`no node has served the watch for ${retryMsMax / 1_000} s (${failure})${resume}`)
    }
    onTrouble?.(failure)
    if (attempt % servers.length === servers.length - 1) await sleep(clock, RETRY_MS, signal).catch(() => {})
  }
}

/** One WebSocket connection, with a buffer of the batches that have not been consumed yet. */
class WatchConnection {
  readonly #socket: WebSocket
  /** The received batches. The channel closes with the connection. */
  readonly batches = new Channel<Batch>(WAITING_MAX)
  /** The server's reason for ending the watch, if it gave one. */
  ended: End | undefined
  reason = 'the connection was lost'
  /** The HTTP status, if the request was invalid or unauthorized, so that every server would reject it. */
  rejectionStatus: number | undefined

  constructor(
    server: Address,
    { prefix, pass, signal }: WatchOptions,
    after: Revision | undefined,
    lookup: LookupFunction,
  ) {
    const query = `prefix=${percentEncoded(prefix ?? new Uint8Array(0))}${after === undefined ? '' : `&after=${after}`}`
    const scheme = pass?.tls === undefined ? 'ws' : 'wss'
    const socket = new WebSocket(`${scheme}://${formatAddress(server)}${WATCH_PATH}?${query}`, {
      ...pass?.tls,
      headers: pass?.headers,
      lookup,
      perMessageDeflate: false,
      handshakeTimeout: SILENCE_MS_MAX,
    })
    this.#socket = socket
    const silence = setTimeout(() => socket.terminate(), SILENCE_MS_MAX)
    const stop = () => socket.terminate()
    signal?.addEventListener('abort', stop)
    socket.on('message', (message) => {
      silence.refresh()
      this.#read(message)
    })
    socket.on('ping', () => silence.refresh())
    let wasRejected = false
    socket.on('unexpected-response', async (_, response) => {
      wasRejected = true
      const answer = await text(response).catch(() => '')
      this.rejectionStatus = [400, 401, 403].find((status) => status === response.statusCode)
      this.reason = parseProblemDetail(answer) ?? `the server responded with status ${response.statusCode}`
      socket.terminate()
    })
    socket.on('error', (error) => {
      if (!wasRejected) this.reason = error.message // otherwise the error only reports our own `terminate`
    })
    socket.on('close', () => {
      clearTimeout(silence)
      signal?.removeEventListener('abort', stop)
      this.batches.close()
    })
  }

  close(): void {
    this.#socket.terminate()
  }

  #read(message: RawData): void {
    const received = JSON.parse(String(message)) as Received // the server sends nothing else
    if ('ended' in received) {
      this.ended = received.ended
      this.reason = received.detail
    } else {
      const batch = batchOf(received)
      if (this.batches.trySend(batch)) return
      this.#socket.pause()
      const resumeReading = () => this.#socket.resume()
      this.batches.send(batch).then(resumeReading, resumeReading) // if it closes first, the next server resends
    }
  }
}

type Received = { readonly ended: End; readonly detail: string } | ReceivedBatch

interface ReceivedBatch {
  readonly revision: Revision
  readonly updates: readonly { readonly revision: Revision; readonly changes: readonly ReceivedChange[] }[]
}

interface ReceivedChange {
  readonly key?: string
  readonly keyBase64?: string
  readonly value?: string
  readonly valueBase64?: string
  readonly created?: Revision
  readonly type?: string
}

function batchOf({ revision, updates }: ReceivedBatch): Batch {
  return {
    revision,
    updates: updates.map((update) => ({
      revision: update.revision,
      changes: update.changes.map(({ key, keyBase64, value, valueBase64, created = 0, type }) => ({
        key: received(key, keyBase64) ?? new Uint8Array(0),
        value: received(value, valueBase64),
        created,
        ...(type !== undefined && { type }),
      })),
    })),
  }
}

function received(text: string | undefined, base64: string | undefined): Uint8Array | undefined {
  return decodeBytesField(text, base64 === undefined ? undefined : fromBase64(base64))
}
