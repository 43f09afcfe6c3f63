/**
 * The watch protocol: the URL that opens a watch, and the JSON messages that the server sends.
 *
 *     { "revision": 42, "updates": [{ "revision": 40, "changes": [{ "key": "tea", "value": "5", "created": 7 }] }] }
 *     { "ended": "compacted", "detail": "…" }
 *
 * After a message with `updates`, the client has received all changes up to that message's `revision`. A change without
 * a value is a deletion, and one with a `type` has only a summary of a hash or a stream as its value. A message with
 * `ended` is the last message of a watch.
 */
import { encodeBytesField } from '#key-value-service/http/json-bytes'
import type { HttpResponse } from '#key-value-service/http/message'
import { problem } from '#key-value-service/http/problem'
import { integerParameter, parametersOf, type Target } from '#key-value-service/http/target'
import type { Revision } from '#key-value-service/operation'
import type { Service } from '#key-value-service/service'
import type { Change } from '#key-value-service/store/change-feed'
import type { Watch, WatchEnd, Watches } from '#key-value-service/watch/watches'
import type { Batch } from '#key-value-service/watch-cursor'
import { updateBytes } from '#key-value-service/watch-history'

/** The path at which a watch is opened. */
export const WATCH_PATH = '/watch'

/** The parameters of a watch. */
export interface WatchRequest {
  readonly prefix: Uint8Array
  /** The revision after which to start. If `undefined`, the watch starts now. */
  readonly after: Revision | undefined
  /** Whether the service enforces permissions. If so, read permission is checked again before each message. */
  readonly checksPermissions?: boolean
}

/** Parses the URL of a watch, or returns a problem response. */
export function parseWatchRequest({ query }: Target): WatchRequest | HttpResponse {
  const parameters = parametersOf(query, ['prefix', 'after'])
  if (typeof parameters === 'string') return problem('bad-request', parameters)
  const after = integerParameter(parameters, 'after')
  if (typeof after === 'string') return problem('bad-request', after)
  return { prefix: parameters.get('prefix') ?? new Uint8Array(0), after }
}

/** The `detail` text for each reason that a watch can end with. */
export const ENDS: Readonly<Record<WatchEnd | 'ahead' | 'unavailable' | 'not allowed', string>> = {
  compacted: 'the changes after this revision were compacted on this node; try another node, or read the keys again',
  ahead: 'the cluster has not reached this revision; it is from another cluster, or from before a restore',
  'cut off': 'this node has lost contact with the leader; resume at another node',
  stopping: 'this node is shutting down; resume at another node',
  unavailable: 'no majority of the servers can be reached',
  'not allowed': 'this user does not have, or has lost, permission to read these keys',
}

/** The reason why a watch ended. */
export type End = keyof typeof ENDS

/** Receives the messages of a watch. */
export interface Listener {
  /** Sends a message. Returns `false` to apply backpressure. */
  send(message: string): boolean
  /** Sends the last message and closes the watch. */
  end(reason: End, message: string): void
}

/** A listener that encodes each message itself, when it has memory for it. */
export interface ChunkListener extends Pick<Listener, 'end'> {
  /**
   * Sends the message whose consecutive parts are `chunks`. `bytes` is the memory of the message's changes. Returns
   * `false` to apply backpressure.
   */
  sendChunks(chunks: Iterator<string, string>, bytes: number): boolean
}

/**
 * Opens a watch once this node has applied all changes that were committed before the request. Without that wait, a
 * lagging node could tell a resuming client that a revision which the client has already seen doesn't exist.
 */
export function openWatch(
  service: Service,
  watches: Watches,
  request: WatchRequest,
  listener: Listener | ChunkListener,
): Watch {
  const { prefix, after, checksPermissions = false } = request
  let watch: Watch | undefined
  let isClosed = false
  const end = (reason: End) => listener.end(reason, JSON.stringify({ ended: reason, detail: ENDS[reason] }))
  const take = (batch: Batch) => {
    if ('send' in listener) return listener.send(joined(encodeChunks(batch)))
    const bytes = batch.updates.reduce((sum, update) => sum + updateBytes(update), 0)
    return listener.sendChunks(encodeChunks(batch), bytes)
  }
  /** Checks that the user may still read these keys, and then sends the batch. The watch is paused during the check. */
  const takeIfAllowed = (batch: Batch) => {
    mayRead(service, prefix, (refusal) => {
      if (isClosed) return
      if (refusal === undefined) return void (take(batch) && watch?.resume())
      isClosed = true
      watch?.close()
      end(refusal)
    })
    return false
  }
  const begin = () =>
    service.read({ kind: 'entry', key: prefix }, (outcome) => {
      if (isClosed) return
      if (outcome.kind !== 'entry') return end('unavailable')
      if (after !== undefined && after > outcome.revision) return end('ahead')
      watch = watches.open(prefix, after ?? outcome.revision, { take: checksPermissions ? takeIfAllowed : take, end })
    })
  if (checksPermissions) mayRead(service, prefix, (refusal) => (refusal === undefined ? begin() : end(refusal)))
  else begin()
  return {
    resume: () => watch?.resume(),
    close: () => {
      isClosed = true
      watch?.close()
    },
  }
}

/** Checks read permission for a prefix by listing its keys with a limit of 0. */
function mayRead(service: Service, prefix: Uint8Array, settle: (refusal: End | undefined) => void): void {
  service.read({ kind: 'keys', prefix, from: undefined, limit: 0 }, (outcome) => {
    if (outcome.kind === 'keys') return settle(undefined)
    settle(outcome.kind === 'not done' && outcome.denied !== undefined ? 'not allowed' : 'unavailable')
  })
}

/** A message is encoded in chunks of about this many characters, because one update can change many large values. */
const CHUNK_LENGTH = 512 * 1_024

/** Yields the chunks of a batch's message, and returns the last one. */
function* encodeChunks({ revision, updates }: Batch): Generator<string, string> {
  let text = `{"revision":${revision},"updates":[`
  for (const [position, update] of updates.entries()) {
    text += `${position > 0 ? ',' : ''}{"revision":${update.revision},"changes":[`
    for (const [at, change] of update.changes.entries()) {
      if (text.length >= CHUNK_LENGTH) {
        yield text
        text = ''
      }
      text += `${at > 0 ? ',' : ''}${JSON.stringify(changeToJson(change))}`
    }
    text += ']}'
  }
  return `${text}]}`
}

function joined(chunks: Iterator<string, string>): string {
  for (let text = ''; ;) {
    const { done, value } = chunks.next()
    text += value
    if (done) return text
  }
}

function changeToJson({ key, value, created, type }: Change): object {
  if (value === undefined) return encodeBytesField('key', key)
  return { ...encodeBytesField('key', key), ...encodeBytesField('value', value), created, type }
}
