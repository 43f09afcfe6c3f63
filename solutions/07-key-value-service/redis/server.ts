/** The state that all Redis connections of a node share: scan cursors, and the counters that `INFO` reports. */

import { ClientMemory } from '#key-value-service/limits/client-memory'
import type { RequestServer } from '#key-value-service/limits/request-server'
import { commandsWith } from '#key-value-service/redis/commands'
import { Cursors } from '#key-value-service/redis/cursors'
import type { Handler, RespServerOptions, ServerState } from '#key-value-service/redis/handler'
import { KeyTurns } from '#key-value-service/redis/key-turns'
import type { Connection } from '#networking/transport'
import { Writer } from '#serialization/writer'

export class RespServer implements ServerState, RequestServer {
  readonly options: RespServerOptions
  readonly cursors = new Cursors()
  readonly keyTurns = new KeyTurns()
  readonly writer = new Writer()
  readonly memory: ClientMemory
  readonly #startedMs: number
  readonly #connections = new Map<Connection, Pick<RequestServer, 'isExecuting'>>()
  /** The total number of connections accepted. This counter is also used to assign connection IDs. */
  totalConnections = 0
  /** The total number of commands received. */
  totalCommands = 0
  /** The number of clients in a blocking command. */
  waiting = 0
  /** Whether the node is shutting down, and is ending its connections. */
  isStopping = false
  /** Whether the node is shutting down, and starts no more operations. */
  isRejecting = false
  /** The command handlers, by lowercase name. */
  readonly commands: ReadonlyMap<string, Handler>

  constructor(options: RespServerOptions) {
    this.options = options
    this.commands = commandsWith(options.commands)
    this.memory = options.memory ?? new ClientMemory({ clock: options.clock })
    this.#startedMs = options.clock.now()
  }

  /** The mode that `INFO` and `HELLO` report. A node is in cluster mode if it has the `CLUSTER` command. */
  get mode(): 'cluster' | 'standalone' {
    return this.commands.has('cluster') ? 'cluster' : 'standalone'
  }

  /** The number of open connections. */
  get connections(): number {
    return this.#connections.size
  }

  get ageMs(): number {
    return this.options.clock.now() - this.#startedMs
  }

  get isExecuting(): boolean {
    return [...this.#connections.values()].some(({ isExecuting }) => isExecuting)
  }

  rejectUnstarted(): void {
    this.isRejecting = true
  }

  /** Registers a new connection and its commands, and returns the connection's ID. */
  admit(connection: Connection, commands: Pick<RequestServer, 'isExecuting'>): number {
    this.#connections.set(connection, commands)
    this.totalConnections += 1
    return this.totalConnections
  }

  /** Unregisters a closed connection. */
  release(connection: Connection): void {
    this.#connections.delete(connection)
  }
}
