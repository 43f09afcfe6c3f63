/** Implements the client package's interface on top of chapter 7's client, which handles retries and the session. */

import { setMaxListeners } from 'node:events'
import type {
  CallOptions,
  Client,
  Data,
  DeleteOptions,
  Entry,
  GetOptions,
  IncomingHeaders,
  KeyChange,
  Listing,
  ListOptions,
  ScanOptions,
  SetOptions,
  Transaction,
  TransactionResult,
  WatchEvent,
  WatchOptions,
} from '#client/api'
import {
  invalid,
  keyOf,
  requireCallOptions,
  requireDefined,
  requireFunction,
  requireInteger,
  requireKnown,
  requireSignal,
  toBytes,
} from '#client/arguments'
import { type Connection, closedError } from '#client/connection/connection.node'
import { decodePage, encodeTransaction, entryOf, textOf } from '#client/connection/json-format'
import { QuorumError } from '#client/quorum-error'
import { combineSignals } from '#client/signals'
import { abortedBy, throwIfAborted, translateError } from '#client/translate-error'
import { LINGER } from '#client/wrapped-client'
import {
  conditionOf,
  type KeyValueClient,
  parseRevision,
  pathOf,
  type CallOptions as RequestOptions,
} from '#key-value-service/client/client'
import { WatchUnavailable, watchKeys } from '#key-value-service/client/watch.node'
import { percentEncoded } from '#key-value-service/http/target'
import { TRACE_HEADERS } from '#key-value-service/http/trace-headers'
import type { RequestHeaders } from '#key-value-service/service'
import type { Change } from '#key-value-service/store/change-feed'
import { errorMessage } from '#message-passing/error-message'
import { RpcError } from '#networking/rpc/status'
import { describeType } from '#transactions/describe-type'

/** The largest page that `GET /keys` allows. */
const PAGE_KEYS_MAX = 1_000

/** The maximum number of reads that one `getMany` has in flight. It leaves connections free for other calls. */
const CONCURRENT_READS_MAX = 32

/** See `Client` for the contract of each method. */
export class ClusterClient implements Client {
  readonly #connection: Connection
  readonly #requests: KeyValueClient
  /** Whether this client belongs to a `keepOpen` whose work is still running. */
  readonly #isKeptOpen: () => boolean
  #isLingering = false

  constructor(connection: Connection, isKeptOpen: () => boolean = () => false) {
    this.#isKeptOpen = isKeptOpen
    this.#connection = connection
    this.#requests = connection.requests
  }

  get(key: Data, options: GetOptions = {}): Promise<Entry | undefined> {
    return this.#call('read', options, ['maxAgeMs'], async (call) => {
      requireInteger(options.maxAgeMs, 'maxAgeMs', 0)
      return this.#read(keyOf(key), options.maxAgeMs, call)
    })
  }

  getMany(keys: readonly Data[], options: GetOptions = {}): Promise<(Entry | undefined)[]> {
    return this.#call('read', options, ['maxAgeMs'], async (call) => {
      requireInteger(options.maxAgeMs, 'maxAgeMs', 0)
      if (!Array.isArray(keys)) throw invalid(`keys must be an array, got ${describeType(keys)}`)
      const entries: (Entry | undefined)[] = Array.from(keys, () => undefined)
      const unread = Array.from(keys, keyOf).entries()
      let hasFailed = false
      const readRest = async () => {
        for (const [at, key] of unread) {
          if (hasFailed) return
          entries[at] = await this.#read(key, options.maxAgeMs, call)
        }
      }
      await Promise.all(Array.from({ length: CONCURRENT_READS_MAX }, readRest)).catch((error: unknown) => {
        hasFailed = true
        throw error
      })
      return entries
    })
  }

  set(key: Data, value: Data, options: SetOptions = {}): Promise<number | undefined> {
    return this.#call('write', options, ['ifRevision', 'ttlMs', 'useHeadroom'], async (call) => {
      const { ttlMs, useHeadroom = false } = options
      if (typeof useHeadroom !== 'boolean')
        throw invalid(`useHeadroom must be a boolean, got ${describeType(useHeadroom)}`)
      requireInteger(ttlMs, 'ttlMs', 1)
      const path = `${pathOf(keyOf(key))}${ttlMs === undefined ? '' : `?expiresAfterMs=${ttlMs}`}`
      const sent = { ...conditionOf(requiredRevision(options)), ...(useHeadroom && { headroom: 'true' }) }
      const request = { method: 'PUT', path, headers: sent, body: toBytes(value, 'value') } as const
      const { status, headers } = await this.#requests.write(request, call)
      return status < 300 ? parseRevision(headers) : undefined
    })
  }

  delete(key: Data, options: DeleteOptions = {}): Promise<boolean> {
    return this.#call('write', options, ['ifRevision'], async (call) => {
      const request = {
        method: 'DELETE',
        path: pathOf(keyOf(key)),
        headers: conditionOf(requiredRevision(options)),
      } as const
      return (await this.#requests.write(request, call)).status === 204
    })
  }

  async increment(key: Data, by: number | bigint = 1, options: CallOptions = {}): Promise<bigint> {
    const [result] = (await this.transaction({ steps: [{ kind: 'increment', key, by }] }, options)).results
    if (result?.number !== undefined) return result.number
    const name = JSON.stringify(textOf(keyOf(key)))
    throw new QuorumError('FAILED_PRECONDITION', `cannot increment ${name}: ${result?.error}`)
  }

  list(prefix: Data, options: ListOptions = {}): Promise<Listing> {
    return this.#call('read', options, ['limit', 'from'], async (call) => {
      requireInteger(options.limit, 'limit', 1)
      const { limit = Infinity } = options
      const prefixBytes = toBytes(prefix, 'prefix')
      const entries: Entry[] = []
      let next = options.from === undefined ? undefined : toBytes(options.from, 'from')
      let revision: number | undefined
      do {
        const page = await this.#readPage(prefixBytes, next, limit - entries.length, call)
        entries.push(...page.entries)
        revision ??= page.revision
        next = page.next
      } while (next !== undefined && entries.length < limit)
      return { entries, revision, next }
    })
  }

  async *scan(prefix: Data, options: ScanOptions = {}): AsyncGenerator<Entry, void> {
    requireCallOptions(options, ['from'])
    const prefixBytes = toBytes(prefix, 'prefix')
    let next = options.from === undefined ? undefined : toBytes(options.from, 'from')
    do {
      const page = await this.#call('read', options, ['from'], (call) =>
        this.#readPage(prefixBytes, next, Infinity, call),
      )
      for (const entry of page.entries) {
        throwIfAborted(options.signal)
        yield entry
      }
      next = page.next
    } while (next !== undefined)
  }

  transaction(transaction: Transaction, options: CallOptions = {}): Promise<TransactionResult> {
    return this.#call('write', options, [], async (call) => {
      const { body, decode } = encodeTransaction(transaction)
      const headers = { 'content-type': 'application/json' }
      return decode((await this.#requests.write({ method: 'POST', path: '/transactions', headers, body }, call)).body)
    })
  }

  async *watch(prefix: Data, options: WatchOptions = {}): AsyncGenerator<WatchEvent, void> {
    this.#requireOpen()
    requireKnown(options, ['after', 'signal', 'retryMs'])
    const { after, retryMs } = options
    requireInteger(after, 'after', 0)
    if (retryMs !== Infinity) requireInteger(retryMs, 'retryMs', 0)
    requireSignal(options.signal)
    const { endpoint, closing } = this.#connection
    const closed = new AbortController()
    const end = () => closed.abort()
    const signal = options.signal ? combineSignals([options.signal, closed.signal]) : closed.signal
    const batches = watchKeys(endpoint.addresses, {
      prefix: toBytes(prefix, 'prefix'),
      pass: endpoint.credentials,
      signal,
      ...(after !== undefined && { after }),
      ...(retryMs !== undefined && { retryMsMax: retryMs }),
    })
    if (closing.aborted) return
    closing.addEventListener('abort', end)
    try {
      for await (const { updates } of batches) {
        for (const { revision, changes } of updates) {
          if (signal.aborted) return
          yield { revision, changes: changes.map(keyChangeOf) }
        }
      }
    } catch (cause) {
      const code = cause instanceof WatchUnavailable ? 'UNAVAILABLE' : 'WATCH_INTERRUPTED'
      throw new QuorumError(code, errorMessage(cause), { cause })
    } finally {
      closing.removeEventListener('abort', end)
    }
  }

  async keepOpen<T>(work: (client: Client, closing: AbortSignal) => Promise<T>): Promise<T> {
    this.#requireOpen()
    requireFunction(work, 'work')
    let isRunning = true
    const client = new ClusterClient(this.#connection, () => isRunning)
    return this.#connection.track(async () => {
      try {
        return await work(client, this.#connection.closing)
      } finally {
        isRunning = false
      }
    })
  }

  /** Keeps this client usable until `work` has ended, even after its `keepOpen`. */
  [LINGER](work: Promise<unknown>): void {
    const end = () => {
      this.#isLingering = false
    }
    this.#isLingering = true
    work.then(end, end)
    this.#connection.linger(work)
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  async #read(key: Uint8Array, maxAgeMs: number | undefined, call: RequestOptions): Promise<Entry | undefined> {
    const found = await this.#requests.get(key, { ...call, ageMsMax: maxAgeMs ?? 0 })
    return found && entryOf(key, found.value, found.revision)
  }

  async #readPage(
    prefix: Uint8Array,
    from: Uint8Array | undefined,
    limit: number,
    call: RequestOptions,
  ): Promise<Listing> {
    const start = from === undefined ? '' : `&from=${percentEncoded(from)}`
    const path = `/keys?prefix=${percentEncoded(prefix)}${start}&limit=${Math.min(PAGE_KEYS_MAX, limit)}`
    return decodePage((await this.#requests.read({ method: 'GET', path }, call)).body)
  }

  /**
   * Runs one client call and translates any error that it throws. `names` are the call's own options. `close` waits for
   * the call to finish.
   */
  async #call<T>(
    access: 'read' | 'write',
    options: CallOptions,
    names: readonly string[],
    work: (call: RequestOptions) => Promise<T>,
  ): Promise<T> {
    this.#requireOpen()
    requireCallOptions(options, names)
    const { signal, headers } = options
    throwIfAborted(signal)
    if (signal) setMaxListeners(0, signal) // many calls may share a signal, and each removes its listener
    // The circuit breakers would take a reason such as that of `AbortSignal.timeout` for a failure of the node.
    const cancel = signal && new AbortController()
    const onAbort = () =>
      cancel?.abort(new RpcError('CANCELLED', 'the caller aborted the call', { mayHaveHappened: true }))
    const call = { signal: cancel?.signal, headers: headers && recordOf(headers) }
    if (cancel) setMaxListeners(0, cancel.signal)
    signal?.addEventListener('abort', onAbort)
    try {
      return await this.#connection.track(() => work(call))
    } catch (error) {
      throw signal?.aborted && error === cancel?.signal.reason
        ? abortedBy(signal, access === 'write')
        : translateError(error, access)
    } finally {
      signal?.removeEventListener('abort', onAbort)
    }
  }

  #requireOpen(): void {
    if (this.#connection.closing.aborted && !this.#isKeptOpen() && !this.#isLingering) throw closedError()
  }
}

/** Validates a write's condition. Returns `undefined` if the write has none. */
function requiredRevision(options: DeleteOptions): number | undefined {
  const advice = 'write entry?.revision ?? 0 for a key that may be missing, or omit the option to write unconditionally'
  requireDefined(options, 'ifRevision', advice)
  requireInteger(options.ifRevision, 'ifRevision', 0)
  return options.ifRevision
}

function recordOf(headers: IncomingHeaders): RequestHeaders {
  const { get } = headers
  if (typeof get !== 'function') return headers as RequestHeaders // only `Headers` has a method
  return Object.fromEntries(TRACE_HEADERS.map((name) => [name, get.call(headers, name) ?? undefined]))
}

function keyChangeOf({ key, value, type }: Change): KeyChange {
  return {
    key: textOf(key),
    keyBytes: key,
    value: value && textOf(value),
    bytes: value,
    ...(type !== undefined && { type }),
  }
}
