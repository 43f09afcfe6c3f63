/** `sim.redis`: a simulated host that runs js-redis-server. The engine is large, so it is loaded only if a test uses it. */
import { errorMessage } from '#message-passing/error-message'
import type { RedisServer } from '#sim/api'
import type { Store } from '#sim/redis/store.node'
import { formatScriptWrites, type Scripts } from '#sim/report/redis-text'
import type { AppConnection } from '#sim/tcp'
import type { World } from '#sim/world.node'

const PORT = 6379
/** Redis's default for `tcp-keepalive`. */
const KEEP_ALIVE_MS = 300_000

export class RedisHost {
  scripts: Scripts = new Map()
  readonly #world: World
  readonly #name: string

  constructor(world: World, name: string) {
    this.#world = world
    this.#name = name
  }

  get nodes(): readonly string[] {
    return [this.#name]
  }

  get isReady(): boolean {
    return this.#world.tcp.isListening(this.#name)
  }

  get address(): RedisServer {
    return { url: `redis://${this.#name}:${PORT}` }
  }

  /** Starts the host, with an empty store. Rejects if the engine is not installed. */
  async start(): Promise<void> {
    const [world, host] = [this.#world, this.#name]
    const store = await createStore()
    this.scripts = store.scripts.sources
    store.onScript = (writes) =>
      world.recording.push({ atMs: world.nowMs, kind: 'note', host, text: formatScriptWrites(writes), isRemark: true })
    world.host(host, async ({ clock }) => {
      store.start(clock)
      world.process(host)?.cleanups.add(() => store.stop())
      await world.tcp.listen(host, PORT, (connection: AppConnection) => {
        connection.setKeepAlive?.(KEEP_ALIVE_MS)
        return store.accept(connection, clock)
      })
    })
  }
}

async function createStore(): Promise<Store> {
  const engine = await import('#sim/redis/store.node').catch((cause) => {
    const remedy = 'run npm ci in the book, and pack the client again if you use its package'
    throw new Error(`sim.redis cannot load js-redis-server; ${remedy} (${errorMessage(cause)})`, { cause })
  })
  return new engine.Store()
}
