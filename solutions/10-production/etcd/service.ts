/** The key-value service on etcd. The node is stateless, and forwards client operations to etcd. */
import { AdmissionController, payloadBytes, REQUEST_BYTES } from '#key-value-service/limits/admission-control'
import type { LogOperation, Query } from '#key-value-service/operation'
import type { Outcome, OutcomeCallback, Status } from '#key-value-service/service'
import { resetForRestore } from '#production/etcd/backup'
import { Gateway, type GatewayOptions, LIMITS } from '#production/etcd/gateway'
import type { RevisionOffset } from '#production/etcd/revision-offset'
import type { ServerId } from '#raft/core/messages'

/** The service's dependencies. */
export interface EtcdServiceOptions extends GatewayOptions {
  readonly id: ServerId
  /** All nodes that serve the same keys. */
  readonly members: readonly ServerId[]
  readonly numbering: RevisionOffset
  /** Returns the latest known status of etcd. */
  followed(): Pick<Status, 'leader' | 'term' | 'commitIndex' | 'appliedIndex' | 'notServing'>
}

/**
 * How long the key count for `INFO` and the dashboard is cached. It is refreshed only on demand, because etcd counts
 * keys one by one.
 */
const COUNT_MS = 2_000

export class EtcdService {
  readonly room = new AdmissionController()
  readonly #options: EtcdServiceOptions
  readonly #gateway: Gateway
  #keyCount = 0
  #countedMs = -Infinity

  constructor(options: EtcdServiceOptions) {
    this.#options = options
    this.#gateway = new Gateway(options)
  }

  get status(): Status {
    const { id, members, followed } = this.#options
    this.#count()
    const { operationsMax, bytesMax } = LIMITS
    const transactionMax = { keys: operationsMax, bytes: bytesMax }
    const keys = { count: this.#keyCount, expiring: 0 }
    return { id, members, role: 'follower', ...followed(), transactionMax, keys }
  }

  /** There is no local state to capture: a backup reads etcd directly. */
  capture(): undefined {
    return undefined
  }

  update(update: LogOperation, settle: OutcomeCallback): void {
    if (update.kind === 'joinSession') return settle(NO_SHARDS)
    if (update.kind !== 'beginAnew') return this.#gateway.update(update, this.#counted(update, settle))
    const { etcd, numbering, wallClockMs } = this.#options
    resetForRestore(etcd, numbering, update.above, wallClockMs())
      .catch((error: Error): Outcome => ({ kind: 'not done', reason: error.message }))
      .then(settle)
  }

  query(query: Query, settle: OutcomeCallback): void {
    this.#gateway.query(query, this.#counted(query, settle))
  }

  read(query: Query, settle: (outcome: Outcome, ageMs?: number) => void, ageMsMax = 0): void {
    const answer = (outcome: Outcome) => settle(outcome, ageMsMax > 0 ? 0 : undefined)
    this.#gateway.read(query, this.#counted(query, answer))
  }

  /** Counts an operation against the memory budget for requests, until the operation settles. */
  #counted(operation: LogOperation | Query, settle: OutcomeCallback): OutcomeCallback {
    const bytes = REQUEST_BYTES + payloadBytes(operation)
    this.room.acquire(bytes)
    return (outcome) => {
      this.room.release(bytes)
      settle(outcome)
    }
  }

  /** Refreshes the cached key count in the background, so that a later caller gets the new count. */
  #count(): void {
    const nowMs = this.#options.clock.now()
    if (nowMs - this.#countedMs < COUNT_MS) return
    this.#countedMs = nowMs
    this.#gateway.read({ kind: 'size' }, (outcome) => {
      if (outcome.kind === 'number') this.#keyCount = Number(outcome.number)
    })
  }
}

const NO_SHARDS: Outcome = { kind: 'not done', reason: 'shards are not supported with --engine etcd', isFinal: true }
