/** The service that a node's servers call: the backend's service, plus the client for requests to the other nodes. */
import type { PeerClient } from '#key-value-service/http/peer-client'
import type { HttpService } from '#key-value-service/http/route'
import type { AdmissionController } from '#key-value-service/limits/admission-control'
import type { LogOperation, Query } from '#key-value-service/operation'
import type { OutcomeCallback, RequestHeaders, Status } from '#key-value-service/service'
import type { MembersChange, ObservedMembers } from '#raft/core/configuration'

/** Returns why this node must not make a membership change, or `undefined` if it may. */
export type RejectChange = (change: MembersChange, status: Status) => string | undefined

export class NodeService implements HttpService {
  readonly others: PeerClient | undefined
  readonly logOf: HttpService['logOf']
  readonly #service: HttpService
  readonly #rejectChange: RejectChange | undefined

  constructor(service: HttpService, others?: PeerClient, rejectChange?: RejectChange) {
    this.#rejectChange = rejectChange
    this.others = others
    this.logOf = service.logOf
    this.#service = service
  }

  get status(): Status {
    return this.#service.status
  }

  get room(): AdmissionController | undefined {
    return this.#service.room
  }

  capture(): Iterable<Uint8Array> | undefined {
    return this.#service.capture()
  }

  update(update: LogOperation, settle: OutcomeCallback, headers?: RequestHeaders): void {
    this.#service.update(update, settle, headers)
  }

  query(query: Query, settle: OutcomeCallback, headers?: RequestHeaders): void {
    this.#service.query(query, settle, headers)
  }

  read(...[query, settle, ageMsMax, headers]: Parameters<HttpService['read']>): void {
    this.#service.read(query, settle, ageMsMax, headers)
  }

  changeMembers(change: MembersChange, settle: OutcomeCallback, seen?: ObservedMembers): void {
    const reason = this.#rejectChange?.(change, this.status)
    if (reason !== undefined) return settle({ kind: 'not done', reason, isFinal: true })
    if (this.#service.changeMembers !== undefined) return this.#service.changeMembers(change, settle, seen)
    settle({ kind: 'not done', reason: 'this cluster does not support membership changes' })
  }
}
