/**
 * The data and the sessions of one Redis host, for one run. The engine reads `Date.now` and `Math.random` and sets timers as
 * any program does, so inside a host it runs on simulated time.
 *
 * The package has this module and its imports in a bundle of their own, so they may share no state with the simulator's.
 */
import { RedisScriptCache, RedisServerState } from 'js-redis-server/core'
import type { Clock } from '#message-passing/clock'
import type { Connection, ConnectionEvents } from '#networking/transport'
import { type ExecutionPolicy, Executor } from '#sim/redis/executor.node'
import { luaForNewServer } from '#sim/redis/lua.node'
import { FairTurnQueue, Session } from '#sim/redis/session.node'

const DATABASES = 16
/** Redis looks for expired keys ten times per second. */
const SWEEP_INTERVAL_MS = 100
const SCRIPT_COMMAND = /^(?:eval|evalsha|fcall)$/

/** Also keeps every script for the report, through flushes and crashes. */
class RecordingScriptCache extends RedisScriptCache {
  readonly sources = new Map<string, Uint8Array>()

  override load(source: Buffer): string {
    const hash = super.load(source)
    this.sources.set(hash, source)
    return hash
  }
}

export class Store {
  readonly scripts = new RecordingScriptCache()
  /** Called after a script has changed data, with the commands that did so. */
  onScript = (_writes: readonly (readonly Uint8Array[])[]): void => {}
  readonly #state = new RedisServerState({
    databaseCount: DATABASES,
    activeExpiryIntervalMs: false,
    scriptCache: this.scripts,
  })
  readonly #executor = new Executor([this.#traceScripts(), this.#expireKeys()])
  readonly #turns = new FairTurnQueue()
  #clock: Clock | undefined
  #isSweeping = false
  #lastClientId = 0

  /** Starts the server's process, with the data that the previous one left. */
  start(clock: Clock): void {
    const lua = luaForNewServer()
    this.#state.getLuaRuntime = async () => lua
    this.#clock = clock
  }

  /** Forgets what an append-only file doesn't hold. */
  stop(): void {
    for (const session of this.#state.getConnectedClients()) if (session instanceof Session) session.close()
    this.scripts.flush()
    this.#state.notifyKeyspaceEvents = ''
    this.#isSweeping = false
  }

  accept(connection: Connection, clock: Clock): ConnectionEvents {
    const id = String(++this.#lastClientId)
    return new Session(connection, clock, { id, server: this.#state, executor: this.#executor, turnQueue: this.#turns })
  }

  /** A key expires when it is read. Only `WATCH` and keyspace notifications can tell, so only they pay for a sweep. */
  #expireKeys(): ExecutionPolicy {
    const sweep = () => {
      this.#state.sweepExpired()
      this.#isSweeping = this.#state.notifyKeyspaceEvents !== ''
      if (this.#isSweeping) this.#clock?.schedule(SWEEP_INTERVAL_MS, sweep)
    }
    return {
      name: 'expiry',
      beforeExecute: ({ definition: { name } }) => {
        if (name === 'watch' || name === 'exec') this.#state.sweepExpired()
      },
      afterExecute: ({ definition }, _, result) => {
        if (definition.name === 'config' && !this.#isSweeping) sweep()
        return result
      },
    }
  }

  #traceScripts(): ExecutionPolicy {
    const writes: (readonly Uint8Array[])[] = []
    let hasChanged = false
    for (const database of this.#state.databases) {
      database.subscribe(({ type }) => {
        hasChanged ||= type !== 'evict'
      })
    }
    return {
      name: 'script trace',
      afterExecute: ({ definition, rawCommand, rawArgs }, { monitor }, result) => {
        if (hasChanged && monitor?.clientAddress === 'lua') writes.push([rawCommand, ...rawArgs])
        if (writes.length > 0 && SCRIPT_COMMAND.test(definition.name)) this.onScript(writes.splice(0))
        hasChanged = false
        return result
      },
    }
  }
}
