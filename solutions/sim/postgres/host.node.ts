/** `sim.postgres`: a simulated host that passes its connections to a real server. Simulated time pauses meanwhile. */
import { errorMessage } from '#message-passing/error-message'
import type { ConnectionEvents } from '#networking/transport'
import type { PostgresDatabase, PostgresOptions } from '#sim/api'
import { EPOCH_MS, type HostProcess } from '#sim/host-process.node'
import { requireOptions, show } from '#sim/options'
import { Engine } from '#sim/postgres/engine.node'
import type { Pausing } from '#sim/postgres/pauses'
import { provisioner } from '#sim/postgres/provisioner.node'
import { POSTGRES_PORT, type PostgresServer, SUPERUSER } from '#sim/postgres/server.node'
import { Session } from '#sim/postgres/session.node'
import { concatenate } from '#sim/postgres/wire'
import type { AppConnection } from '#sim/tcp'
import type { World } from '#sim/world.node'

/** With Linux's default of two hours, a client that lost power would keep its locks for the rest of the run. */
const KEEP_ALIVE_MS = 10_000
const NAME_LENGTH_MAX = 63

/** Crash recovery empties these. */
const TRUNCATE_UNLOGGED = `set session_replication_role = replica; do $$ begin execute (
  select coalesce('truncate ' || string_agg(oid::regclass::text, ','), '') from pg_class where relpersistence = 'u' and relkind = 'r'
); end $$`

/** Resets a run's databases, and starts their hosts. Rejects if PostgreSQL can't start, or an `init` fails. */
export async function startDatabases(
  hosts: readonly PostgresHost[],
  simulation: object,
  isHarsh: boolean,
): Promise<void> {
  if (hosts.length === 0) return
  const server = await provisioner.provide(hosts, simulation)
  for (const host of hosts) host.start(server, isHarsh ? 'all' : 'without-ddl')
}

export class PostgresHost {
  readonly name: string
  readonly init: PostgresOptions['init']
  /** What the run has not simulated faithfully. */
  readonly warnings = new Set<string>()
  readonly #world: World
  #lastSessionId = 0
  #needsRecovery = false

  constructor(world: World, name: string, options: PostgresOptions) {
    requireOptions(options, ['init'], 'sim.postgres')
    if (!['string', 'function', 'undefined'].includes(typeof options.init)) {
      const given = ArrayBuffer.isView(options.init)
        ? "a Buffer; read the file with the encoding 'utf8'"
        : show(options.init)
      throw new TypeError(`init must be a string of SQL or a function, got ${given}`)
    }
    if (name.length > NAME_LENGTH_MAX)
      throw new RangeError(`the name of sim.postgres may have up to ${NAME_LENGTH_MAX} characters, got ${show(name)}`)
    this.#world = world
    this.name = name
    this.init = options.init
  }

  get nodes(): readonly string[] {
    return [this.name]
  }

  get isReady(): boolean {
    return this.#world.tcp.isListening(this.name)
  }

  get address(): PostgresDatabase {
    return { url: `postgres://${SUPERUSER}:${SUPERUSER}@${this.name}:${POSTGRES_PORT}/${this.name}` }
  }

  start(server: PostgresServer, pausing: Pausing): void {
    const [world, { name }] = [this.#world, this]
    world.host(name, async () => {
      const process = world.process(name)
      if (process === undefined) return
      const bridge = new Bridge(world, process, server, this.warnings)
      if (this.#needsRecovery) bridge.step(() => server.inDatabase(name, (backend) => backend.query(TRUNCATE_UNLOGGED)))
      this.#needsRecovery = true
      process.events.on('SIGTERM', () => {
        this.#needsRecovery = false
        bridge.shutDown()
      })
      await world.tcp.listen(name, POSTGRES_PORT, (connection) =>
        bridge.accept(connection, ++this.#lastSessionId, pausing),
      )
    })
  }
}

/** Carries bytes between the simulated connections and the engine, from one start of the host to its next crash. */
class Bridge {
  readonly #world: World
  readonly #process: HostProcess
  readonly #engine: Engine
  readonly #connections = new Map<Session, AppConnection>()
  #cancelTimer = (): void => {}

  constructor(world: World, process: HostProcess, server: PostgresServer, warnings: Set<string>) {
    const { name: host } = process
    this.#world = world
    this.#process = process
    this.#engine = new Engine(server, host, {
      note: (text) => void (process.os && world.recording.push({ atMs: world.nowMs, kind: 'note', host, text })),
      suspect: (what) => process.os?.suspect(what),
      warn: (text) => void warnings.add(`in ${host}, ${text}`),
    })
    process.cleanups.add(() => void provisioner.enqueue(() => this.#engine.shutDown()))
  }

  accept(connection: AppConnection, id: number, pausing: Pausing): ConnectionEvents {
    const [client = ''] = this.#world.tcp.hostsOf(connection.remote.replace(/:\d+$/, '')) ?? []
    const session = new Session(id, client, this.#process.random.uniform(), pausing)
    const disconnect = () => void (session.isEnded || this.step(() => this.#engine.disconnect(session)))
    this.#connections.set(session, connection)
    connection.setKeepAlive?.(KEEP_ALIVE_MS)
    return {
      onBytes: (bytes) => this.step(() => this.#engine.receive(session, bytes)),
      onEnd: disconnect,
      onClose: disconnect,
    }
  }

  /** PostgreSQL's fast shutdown, which tells the clients. */
  shutDown(): void {
    this.step(() => this.#engine.shutDown())
    this.#process.schedule(0, () => this.#process.exit(0))
  }

  /** Does `work` and all that follows from it, and then sends the replies. */
  step(work: () => unknown): void {
    const { os, name, nowMs } = this.#process
    if (os === undefined) return
    const clockOffsetMs = EPOCH_MS + os.wallClockMs() - nowMs
    let isPending = true
    const done = provisioner.enqueue(async () => {
      try {
        await provisioner.reset
        await work()
        await this.#engine.settle(nowMs, clockOffsetMs)
      } catch (error) {
        this.#world.violation ??= {
          kind: 'exception',
          rule: `${name} can simulate every statement`,
          seen: errorMessage(error),
        }
      }
      isPending = false
    })
    os.waitFor('PostgreSQL', () => isPending, done)
    os.clock.schedule(0, () => this.#flush())
  }

  #flush(): void {
    for (const [session, connection] of this.#connections) {
      // One write, however the real socket cut the bytes.
      if (session.output.length > 0) connection.write(concatenate(session.output.splice(0)))
      if (session.isEnded && this.#connections.delete(session)) connection.end()
    }
    this.#cancelTimer()
    const delayMs = Math.max(0, this.#engine.deadlineMs - this.#process.nowMs)
    if (delayMs < Infinity) this.#cancelTimer = this.#process.schedule(delayMs, () => this.step(() => {}))
  }
}
