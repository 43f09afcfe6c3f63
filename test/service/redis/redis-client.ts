/**
 * A Redis test client and a fake service, which are connected without a network. Strings represent bytes, with one
 * character per byte.
 */

import { asksForRevisions, type Query, type Update } from '#key-value-service/operation'
import { type RespOptions, respApi } from '#key-value-service/redis/connection'
import type { RespServerOptions } from '#key-value-service/redis/handler'
import type { Outcome, OutcomeCallback, RequestHeaders, Service, Status } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import type { OnChanges } from '#key-value-service/store/change-feed'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import type { ValueTypes } from '#key-value-service/store/value-type'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Connection, ConnectionEvents } from '#networking/transport'
import { engine, type HeldStore } from '../storage-engine.ts'

interface Held {
  readonly operation: Update | Query
  readonly headers: RequestHeaders | undefined
  settle(outcome?: Outcome): void
}

/** A service that executes each operation at once, but holds back the outcome until the test settles it. */
export class HeldService implements Service {
  /** The unsettled operations, oldest first. */
  readonly held: Held[] = []
  nowMs = 0
  readonly #store: HeldStore

  /** `types` are the value types that the store supports besides plain bytes. `onChanges` receives all changes. */
  constructor(types: ValueTypes = {}, onChanges?: OnChanges) {
    this.#store = engine.storeWith(types)
    this.#store.onChanges = onChanges
  }

  get status(): Status {
    const [members, role, leader] = [['a', 'b', 'c'], 'follower', 'b'] as const
    const keys = { count: this.#store.size, expiring: this.#store.expiring }
    return { id: 'a', members, role, leader, term: 3, commitIndex: 17, appliedIndex: 16, keys }
  }

  update(update: Update, settle: OutcomeCallback, headers?: RequestHeaders): void {
    const answer = this.#store.apply(this.nowMs, update)
    this.held.push({ operation: update, headers, settle: (outcome = answer) => settle(outcome) })
  }

  query(query: Query, settle: OutcomeCallback, headers?: RequestHeaders): void {
    if (asksForRevisions(query)) this.#store.apply(this.nowMs, { kind: 'countRevisions' })
    const answer = this.#store.query(query)
    this.held.push({ operation: query, headers, settle: (outcome = answer) => settle(outcome) })
  }

  read(query: Query, settle: OutcomeCallback, _ageMsMax?: number, headers?: RequestHeaders): void {
    this.query(query, settle, headers)
  }

  changeMembers(): never {
    throw new Error('a Redis client cannot change the members')
  }

  capture(): Iterable<Uint8Array> {
    if (!(this.#store instanceof Store)) throw new TypeError('only an in-process store can be captured')
    return snapshotChunks(this.#store)
  }

  settleAll(): void {
    for (const { settle } of this.held.splice(0)) settle()
  }
}

/** A service that settles its operations by itself, in a microtask. */
export class PromptService extends HeldService {
  override update(update: Update, settle: OutcomeCallback): void {
    super.update(update, settle)
    queueMicrotask(() => this.settleAll())
  }

  override query(query: Query, settle: OutcomeCallback): void {
    super.query(query, settle)
    queueMicrotask(() => this.settleAll())
  }
}

/** The memory usage that the service reports. */
const MEMORY_BYTES = 50_000_000

/** The number of unread bytes above which the connection applies backpressure. */
export const SLOW_BYTES = 1_000

/** Both ends of a connection: the service writes to it, and the test sends and receives. */
export class RespClient implements Connection {
  readonly remote = '127.0.0.1:50000'
  readonly service: HeldService
  readonly clock: VirtualClock
  /** The service's calls on this connection, in order: `pause`, `resume`, `end`, or the reason for an abort. */
  readonly acts: string[] = []
  /** The sizes of the writes since the last `receive`. */
  pieces: number[] = []
  unsentBytes = 0
  readonly #events: ConnectionEvents
  /** The events that the service receives once it resumes reading. */
  readonly #unread: (() => void)[] = []
  #isPaused = false
  #received = ''
  #isReading = true

  constructor(
    options: Partial<RespOptions> = {},
    service: HeldService = new HeldService(),
    more: Partial<RespServerOptions> = {},
  ) {
    this.service = service
    this.clock = new VirtualClock()
    this.#events = respApi(service, { clock: this.clock, memoryBytes: () => MEMORY_BYTES, ...more }, options)(this)
  }

  write(bytes: Uint8Array): boolean {
    this.#received += Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
    this.pieces.push(bytes.length)
    if (!this.#isReading) this.unsentBytes += bytes.length
    return this.unsentBytes <= SLOW_BYTES
  }

  end(): void {
    this.acts.push('end')
  }

  abort(reason: Error): void {
    this.acts.push(reason.message)
  }

  pause(): void {
    this.acts.push('pause')
    this.#isPaused = true
  }

  resume(): void {
    this.acts.push('resume')
    this.#isPaused = false
    queueMicrotask(() => this.#arrive())
  }

  /** Sends text, without settling the resulting operations. */
  send(text: string): void {
    this.sendBytes(fromBinaryString(text))
  }

  sendBytes(bytes: Uint8Array): void {
    this.#unread.push(() => this.#events.onBytes(bytes))
    this.#arrive()
  }

  /** Half-closes the connection: the client stops sending, but keeps reading. */
  sendEnd(): void {
    this.#unread.push(() => this.#events.onEnd?.())
    this.#arrive()
  }

  #arrive(): void {
    while (!this.#isPaused && this.#unread.length > 0) this.#unread.shift()?.()
  }

  /** Closes the connection. */
  leave(): void {
    this.#events.onClose(undefined)
  }

  stopReading(): void {
    this.#isReading = false
  }

  readAgain(): void {
    this.#isReading = true
    this.unsentBytes = 0
    this.#events.onDrain?.()
  }

  /** Waits for pending microtasks, and returns what has arrived since the last call. */
  async receive(): Promise<string> {
    for (let turn = 0; turn < 4; turn++) await undefined
    const received = this.#received
    this.#received = ''
    this.pieces = []
    return received
  }

  /** Sends text, settles all resulting operations, and returns the replies. */
  async ask(text: string): Promise<string> {
    this.send(text)
    return this.settle()
  }

  /** Settles operations until none is left, and returns the replies. */
  async settle(): Promise<string> {
    let received = await this.receive()
    while (this.service.held.length > 0) {
      this.service.settleAll()
      received += await this.receive()
    }
    return received
  }
}
