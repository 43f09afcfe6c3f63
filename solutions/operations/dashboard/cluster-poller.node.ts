/** Polls all nodes once a second, even if no dashboard is open, so that a page opened later can show the history. */

import { decodeBody, json } from '#key-value-service/http/message'
import { type Routes, syncHandler } from '#key-value-service/http/route'
import type { Measurements, SlowRequest } from '#key-value-service/measurements'
import type { NodeService } from '#key-value-service/node/node-service'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import type { RequestHeaders } from '#key-value-service/service'
import type { CancelTimer, Clock } from '#message-passing/clock'
import { dashboardUrl, type MemberAddresses } from '#operations/dashboard/cors-policy'
import type { Event, EventLog } from '#operations/dashboard/event-log'
import type { FaultInjector } from '#operations/dashboard/fault-injection/fault-injector.node'
import { type KnownProcess, Processes } from '#operations/dashboard/processes.node'
import { ReplicationLag } from '#operations/dashboard/replication-lag'
import {
  type NodeObservation,
  type Overview,
  type Report,
  reportOf,
  type TimelineSample,
} from '#operations/dashboard/report'
import { Timeline } from '#operations/dashboard/timeline'
import type { ServerId } from '#raft/core/messages'

/** The local node, and the addresses of the other nodes. */
export interface PollerOptions extends MemberAddresses {
  readonly id: ServerId
  readonly service: NodeService
  readonly eventLog: EventLog
  readonly measurements: Measurements
  /** Recent slow requests, oldest first. */
  readonly slow?: readonly SlowRequest[] | undefined
  /** Present if fault injection is enabled on this node. */
  readonly playground?: FaultInjector | undefined
}

const POLL_INTERVAL_MS = 1_000

/** A node that doesn't respond within this time is shown as unresponsive. */
const POLL_TIMEOUT_MS = 700

/**
 * If this much time passes between two of a node's own polls, the node asks its peers for the history that it missed.
 */
const MISSED_MS = 3_000

/** The samples and events that a node sends to a peer, so that the peer can fill a gap in its history. */
interface NodeHistory {
  readonly moments: readonly TimelineSample[]
  readonly events: readonly Event[]
  readonly processes: readonly KnownProcess[]
}

/** A `GET` of this path makes a node poll, and returns its `Overview`. */
export const OVERVIEW_PATH = '/dashboard/cluster'
const REPORT_PATH = '/dashboard/node'
const HISTORY_PATH = '/dashboard/remembered'

/** Whether the operating system has a signal that pauses a process. */
export const CAN_PAUSE = process.platform !== 'win32'

export class ClusterPoller {
  readonly processes = new Processes()
  readonly #options: PollerOptions
  readonly #timeline = new Timeline()
  readonly #lag = new ReplicationLag()
  readonly #processIdentity = processIdentity(process.pid)
  #cancel: CancelTimer = () => {}
  #polledAtMs = 0
  /**
   * After a gap in its own polls, this node keeps fetching history from its peers until this time. One fetch is not
   * enough, because a peer might record an event from the gap (such as this node's restart) only later.
   */
  #missedUntilMs = 0
  #hasCaughtUp = false
  /**
   * The `Authorization` header of the last dashboard request. Background polls reuse it, because nodes that require
   * authentication reject HTTP requests without one.
   */
  #authorization: RequestHeaders[string]

  constructor(options: PollerOptions) {
    this.#options = options
  }

  /** The routes that other nodes poll. */
  get routes(): Routes {
    const history = (): NodeHistory => {
      const { moments, events } = this.#timeline
      return { moments, events, processes: this.processes.all }
    }
    return {
      [REPORT_PATH]: { GET: (_, respond) => void this.#report().then((report) => respond(json(report))) },
      [HISTORY_PATH]: { GET: syncHandler(() => json(history())) },
    }
  }

  /** The IDs of all nodes, whether or not they are running. */
  get members(): readonly ServerId[] {
    const { service, addresses } = this.#options
    return [...new Set([...service.status.members, ...addresses.keys()])].sort()
  }

  /** Starts polling. */
  start(clock: Clock): void {
    this.#cancel = clock.schedule(POLL_INTERVAL_MS, () => this.start(clock))
    this.poll().catch(() => {}) // a failed poll must not stop the node
  }

  stop(): void {
    this.#cancel()
  }

  /** Polls all nodes with this `Authorization` header, and returns the current overview. */
  async poll(authorization = this.#authorization): Promise<Overview> {
    this.#authorization = authorization
    const { id, playground, service } = this.#options
    const nodes = await Promise.all(this.members.map((member) => this.#pollNode(member)))
    const nowMs = Date.now()
    if (nowMs - this.#polledAtMs > MISSED_MS) {
      this.#missedUntilMs = nowMs + MISSED_MS
      this.#hasCaughtUp = false
    }
    this.#polledAtMs = nowMs
    this.#timeline.record(nowMs, nodes)
    this.#lag.record(
      nowMs,
      nodes.flatMap(({ report }) => report ?? []),
    )
    const measured = nodes.map((node) => ({
      ...node,
      rate: this.#timeline.rateOf(node.id),
      lag: node.report && this.#lag.of(node.report),
    }))
    if (!this.#hasCaughtUp || nowMs < this.#missedUntilMs) await this.#catchUp()
    const { members, shards = 1 } = service.status
    return {
      from: id,
      isPlayground: playground !== undefined,
      canPause: CAN_PAUSE,
      nodes: measured,
      sparedMax: shards > 1 ? undefined : Math.floor((members.length - 1) / 2),
      moments: this.#timeline.moments,
      events: this.#timeline.events,
    }
  }

  /** Makes the other nodes poll now, so that their timelines keep this node's events if it exits before their next poll. */
  async shareEvents(): Promise<void> {
    await Promise.all(this.#others.map((member) => this.#fetchJson<Overview>(member, OVERVIEW_PATH)))
  }

  get #others(): readonly ServerId[] {
    return this.members.filter((member) => member !== this.#options.id)
  }

  async #report(): Promise<Report> {
    const { service, eventLog, measurements, slow, playground } = this.#options
    const connectedTo = this.members.filter((member) => service.others?.transport.reaches(member))
    const report = reportOf(service.status, eventLog.events, measurements, slow, process.pid, playground)
    return { ...report, connectedTo, process: await this.#processIdentity }
  }

  async #pollNode(member: ServerId): Promise<NodeObservation> {
    const { id, addresses, isEncrypted } = this.#options
    const known = addresses.get(member)
    const address = known === undefined ? '' : dashboardUrl(known, isEncrypted)
    const report = member === id ? await this.#report() : await this.#fetchJson<Report>(member, REPORT_PATH)
    if (report !== undefined) await this.processes.record({ id: member, pid: report.pid, process: report.process })
    const process = await this.processes.stateOf(member, report !== undefined)
    return { id: member, address, process, ...(report && { report }) }
  }

  /** Fetches the history from the other nodes and merges it. */
  async #catchUp(): Promise<void> {
    const histories = await Promise.all(
      this.#others.map((member) => this.#fetchJson<NodeHistory>(member, HISTORY_PATH)),
    )
    for (const history of histories) {
      if (history === undefined) continue
      this.#hasCaughtUp = true
      this.#timeline.add(history.moments, history.events)
      await this.processes.add(history.processes)
    }
  }

  /** Fetches JSON from another node. Returns `undefined` unless the node responds with status 200 in time. */
  async #fetchJson<Body>(member: ServerId, target: string): Promise<Body | undefined> {
    const request = { method: 'GET', target, authorization: this.#authorization }
    const { others } = this.#options.service
    if (others === undefined) return undefined
    const wasConnected = others.transport.reaches(member)
    let response = await others.request(member, request, POLL_TIMEOUT_MS)
    // If the link failed during the request, the node may still be running. The retry uses its client port.
    if (response.status !== 200 && wasConnected && !others.transport.reaches(member))
      response = await others.request(member, request, POLL_TIMEOUT_MS)
    return response.status === 200 ? (JSON.parse(decodeBody(response.body)) as Body) : undefined // peers are trusted
  }
}
