/**
 * The contract between a node and its extensions. A node program is an ordered list of extensions: `runNode` asks each
 * extension for its `Contribution`, and `compose` merges the contributions.
 */

import type { Authorizer } from '#key-value-service/auth'
import type { NodeConfig } from '#key-value-service/config/node-config'
import type { SettingGroup } from '#key-value-service/config/setting-spec'
import type { CorsPolicy } from '#key-value-service/http/cors'
import type { HttpResponse } from '#key-value-service/http/message'
import type { PeerClient } from '#key-value-service/http/peer-client'
import type { HttpService, Routes } from '#key-value-service/http/route'
import type { ClientMemory } from '#key-value-service/limits/client-memory'
import type { LogEvent, LogTopic, WriteLog } from '#key-value-service/log-record'
import type { Counter, Measurements, SlowRequest } from '#key-value-service/measurements'
import type { NodeService } from '#key-value-service/node/node-service'
import type { OpenReplica, OpenReplicaOptions } from '#key-value-service/node/open-replica.node'
import type { AuthenticationRecord } from '#key-value-service/process/authentication-record'
import type { TransportFactory, Trust } from '#key-value-service/process/transports.node'
import type { CommandTable } from '#key-value-service/redis/commands'
import type { RespServer } from '#key-value-service/redis/server'
import type { Service, ServingFault, ShardLog } from '#key-value-service/service'
import type { Changes } from '#key-value-service/store/change-feed'
import type { ValueTypes } from '#key-value-service/store/value-type'
import type { Feeds } from '#key-value-service/watch/watches'
import type { Clock } from '#message-passing/clock'
import type { Transport } from '#networking/transport'
import type { ServerId } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'
import type { Folders } from '#raft/disk/generation-folder'

/** An optional feature of a node, such as streams or TLS. `Config` is what its settings parse to. */
export interface NodeExtension<Config = unknown> {
  /** Identifies the extension in the start-up log and in errors. */
  readonly name: string
  /** The extension's own settings. A node without the extension rejects their flags. */
  readonly settings?: SettingGroup<Config>
  /**
   * Returns transports that replace plain TCP, or `undefined` to keep plain TCP. At most one extension can replace it.
   * This method is separate from `create`, because `create` receives a `NodeContext`, which cannot be built until the
   * transports exist.
   */
  transports?(config: Config): TransportFactory | undefined
  /** Returns what the extension adds to the node, or `undefined` if its settings switch it off. */
  create?(node: NodeContext, config: Config): Contribution | undefined | Promise<Contribution | undefined>
}

/** The parts of a node that an extension can use. */
export interface NodeContext {
  readonly clock: Clock
  /** The built-in settings. `shards` and `copies` are the values that the node's data directory records. */
  readonly options: NodeConfig
  /** Sends requests to the routes of the other nodes. */
  readonly others: PeerClient
  /** The number of connected clients, of both protocols. */
  clients(): number
  /** The memory budget for clients. */
  readonly clientMemory: ClientMemory
  /** The certificate in use and its expiry dates, if connections are encrypted. */
  trust(): Trust | undefined
  /** The connection and command counters that `INFO` reports. Throws if the backend is not open yet. */
  redis(): Pick<RespServer, 'connections' | 'totalConnections' | 'totalCommands'>
  /** Runs the task once, at the end of the current turn of the event loop. */
  atTurnEnd(task: () => void): void
  /**
   * Wraps additional folders that are on the node's disk, so that writes to them fail too when the playground simulates
   * a full disk.
   */
  onSameDisk(folders: Folders): Folders
  /** Writes a line to the node's log and to the dashboard. */
  readonly log: LogEvent
  /** Writes an entry with fields to the node's log. The dashboard does not show it. */
  readonly writeLog: WriteLog
  /** The counters of all extensions. Empty before the backend is open. */
  counters(): readonly Counter[]
  /** The value types of all extensions. Empty before the backend is open. */
  valueTypes(): ValueTypes
  /** Exits the process. `path` is the directory that the error refers to. */
  fail(error: unknown, path: string): never
}

/** What one extension adds to a node. */
export interface Contribution {
  /**
   * A backend that replaces the default one, which is a single Raft group. At most one extension can provide a backend,
   * and only that extension may replace built-in routes and commands.
   */
  readonly backend?: BackendFactory
  /**
   * Authenticates clients and checks their permissions. At most one extension provides it. Without an authorizer, every
   * client may do everything.
   */
  readonly authorizer?: Authorizer
  /**
   * The request statistics that the dashboard shows. At most one extension can provide them. If none does, the
   * dashboard collects basic statistics itself.
   */
  readonly statistics?: RequestStatistics
  /**
   * Wraps the service that clients use. A request passes through the middleware of all extensions in list order, then
   * through the authorizer, and then reaches the backend.
   */
  readonly middleware?: Middleware
  /** HTTP routes for clients and for other nodes. */
  readonly routes?: Routes
  /** The descriptions of `routes` for `/openapi.json`, as OpenAPI path items by path. */
  readonly openApiPaths?: Readonly<Record<string, object>>
  /**
   * Routes that only other nodes can call, over the peer connection. If a path is in both `peerRoutes` and `routes`,
   * the peer connection uses the handler in `peerRoutes`.
   */
  readonly peerRoutes?: Routes
  /** Redis commands, with their metadata for `COMMAND`. */
  readonly commands?: CommandTable
  /** Additional value types, besides strings. The node passes these types to every replica that stores keys. */
  readonly valueTypes?: ValueTypes
  /** This extension's counters. The extension that exports metrics publishes them. */
  readonly counters?: readonly Counter[]
  /**
   * The topics of the events that this extension logs itself. The node does not log these events, so that each event
   * appears only once.
   */
  readonly loggedTopics?: readonly LogTopic[]
  /** This extension's callbacks for node events. The node calls the hooks of all extensions, in list order. */
  readonly hooks?: Hooks
  /**
   * Returns replacements for the node's peer network and for its data directory, such as ones that fail on demand. At
   * most one extension can provide them. A node without a data directory does not call this method.
   */
  devices?(directory: string, network: Transport): Devices
  /** Returns the parts of the extension that need the open backend. Called once, before the node serves clients. */
  attach?(node: OpenNode): Attachment
}

/** The network and the disk that a node's replicas use. */
export interface Devices {
  readonly network: Transport
  /** The folders of the data directory. */
  readonly folders: Folders
  /** Wraps additional folders that are on the same disk. */
  sharingDisk(folders: Folders): Folders
}

/** A node whose backend is open. */
export interface OpenNode {
  /** The backend's service, without middleware and authorization. */
  readonly service: NodeService
  readonly statistics: RequestStatistics | undefined
  /** The routes for keys, sessions and watches, after the backend has replaced any of them, and the extensions' routes. */
  readonly routes: Routes
  /** Whether the node serves HTTPS. */
  readonly isEncrypted: boolean
  /** Transfers the leadership of every Raft group that this node leads. */
  handOver(to: ServerId): Promise<void>
}

/** What an extension adds to a node whose backend is open. */
export interface Attachment {
  /** HTTP routes for clients and for other nodes. The backend may replace them, as it may replace built-in routes. */
  readonly routes?: Routes
  /** The cross-origin requests that the node accepts. At most one extension can provide a policy. */
  readonly cors?: CorsPolicy
  /** Wraps the service, outside the middleware of all contributions. */
  readonly middleware?: Middleware
  /** Called with the text of each event that the node logs through `NodeContext.log`. */
  onEvent?(text: string): void
  /** Starts background work once the node serves clients. The returned function stops the work. */
  start?(): () => void
}

/** Wraps the service that the clients of one protocol use. */
export type Middleware = (service: HttpService, protocol: 'redis' | 'http') => HttpService

/** What the dashboard shows about a node's requests. */
export interface RequestStatistics {
  readonly measurements: Measurements
  /** Slow and failed requests, oldest first. */
  readonly slow?: readonly SlowRequest[]
}

/** Callbacks for events in the life of a node. */
export interface Hooks {
  /** Called before the node checks for free disk space and opens its log. It can delete obsolete files. */
  beforeOpen?(): Promise<void>
  /** Called after each Raft step of the node's own replica. */
  onStep?(state: RaftState): void
  /**
   * Called when a replica of a shard starts on this node. The returned function is called after each of that replica's
   * Raft steps.
   */
  watchShard?(log: ShardLog): (state: RaftState) => void
  /** Called when this node's replica of a shard is removed. */
  unwatchShard?(shard: number): void
  /** Called with the changes that a replica on this node has applied to its keys. */
  onChanges?(changes: Changes): void
  /** Starts background work once the node serves clients. The returned function stops the work, and must resolve promptly. */
  start?(service: Service): () => Promise<void>
}

/** Creates the backend, after all contributions have been merged. */
export interface BackendFactory {
  open(context: BackendContext): Promise<Backend>
  /**
   * A backend that can store only strings defines this method. If an extension has its own value types, all of its
   * commands then reply with an error. This method returns that error, given the extension's name.
   */
  unsupportedTypeError?(extension: string): string
}

/** What a backend needs from the node and from the other extensions. */
export interface BackendContext {
  readonly valueTypes: ValueTypes
  readonly hooks: Hooks
  /** Opens the replica in the node's data directory. Rejects if the node has no data directory. */
  openReplica(
    options: Pick<OpenReplicaOptions, 'types' | 'onChanges' | 'maxMemoryBytes' | 'preferredBytes'>,
  ): Promise<OpenReplica>
}

/** Stores the keys and executes the clients' operations. */
export interface Backend {
  readonly service: HttpService
  /** The change feeds that serve watches. */
  readonly feeds: Feeds<HttpResponse>
  /** The ID of the external store that has the keys, if there is one. */
  readonly storeId?: string | undefined
  /** Where an external store records that its nodes authenticate their clients. */
  readonly authenticationRecord?: AuthenticationRecord
  start(): Promise<void>
  /**
   * Resolves with the reasons why the backend cannot serve reads or commit writes, within `PROBE_TIMEOUT_MS`. It must not
   * add to the log of an idle cluster. Without this method, a node counts as ready if it can serve a read.
   */
  probe?(): Promise<readonly ServingFault[]>
  /** Resolves with the message of an external store that is out of space, within `PROBE_TIMEOUT_MS`. Never rejects. */
  spaceAlarm?(): Promise<string | undefined>
  /**
   * Whether the operations in flight can still succeed, as far as the node can tell at once. If not, a stopping node
   * doesn't wait for them to time out. Without this method, they can if the service's status names a leader.
   */
  hasQuorum?(): boolean
  /**
   * Transfers leadership in every Raft group that this node leads. The new leader is `to` if given, or else any other
   * node.
   */
  handOver(to?: ServerId): Promise<void>
  stop(): Promise<void>
}
