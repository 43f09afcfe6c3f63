/** Runs `npm run kv` for tests, and reads its output line by line. */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { isRunning, processIdentity } from '#key-value-service/process/data-directory-process.node'
import { HTTP_PORT_OFFSET, membersAt, NODE_NAMES } from '#operations/local-cluster/options'
import { argumentsToRun } from '../harness/bundled-script.ts'

const root = join(import.meta.dirname, '../..')

/** The exit code of a clean `stop`. On Windows every signal kills the process, so there is no exit code. */
export const STOPPED = process.platform === 'win32' ? null : 0

export class ClusterCommand {
  readonly #child: ChildProcessByStdio<null, Readable, Readable>
  readonly #ended: Promise<unknown>
  readonly #lines: AsyncIterator<string>
  /** The output so far. */
  readonly said: string[] = []
  /** The latest pid that the command has printed for each node. */
  readonly pids = new Map<string, number>()
  leader = ''

  /**
   * Starts the command. If `directory` is empty, `--data` is omitted. `subcommand` precedes the flags, for example
   * `['remove-node', 'c']`. `book` runs the sources in that copy of the book instead of a bundle, with
   * import `conditions` such as `mine-1.1`.
   */
  constructor(
    directory: string,
    port: number,
    flags: readonly string[] = [],
    subcommand: readonly string[] = [],
    { book, conditions = [] }: { readonly book?: string; readonly conditions?: readonly string[] } = {},
  ) {
    const script = join(book ?? root, 'solutions/operations/local-cluster/up.node.ts')
    const conditionFlags = conditions.map((condition) => `--conditions=${condition}`)
    const data = directory === '' ? [] : ['--data', directory]
    const program = book === undefined ? argumentsToRun(script) : [...conditionFlags, '--import', 'tsx', script]
    const args = [...program, ...subcommand, ...data, '--port', String(port), ...flags]
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined }
    this.#child = spawn(process.execPath, args, { cwd: book ?? root, env, stdio: ['ignore', 'pipe', 'pipe'] })
    this.#ended = once(this.#child, 'close')
    this.#child.stderr.setEncoding('utf8').on('data', (text: string) => this.said.push(text))
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
  }

  /** Reads until a line contains `text`. Rejects if the command exits first. */
  async says(text: string): Promise<void> {
    for (let line = await this.#read(); line !== undefined; line = await this.#read()) {
      if (line.includes(text)) return
    }
    throw new Error(`the command exited without printing "${text}":\n${this.said.join('\n')}`)
  }

  /** Reads until the command exits, so that `said` is complete. */
  async readOn(): Promise<void> {
    while ((await this.#read()) !== undefined);
    await this.#ended
  }

  /** Returns the next line, or `undefined` at the end of the output. */
  async #read(): Promise<string | undefined> {
    const { value, done } = await this.#lines.next()
    if (done) return undefined
    this.said.push(value)
    const [, id, pid] = /^ *([a-g]) .*pid (\d+)/.exec(value) ?? []
    if (id !== undefined) this.pids.set(id, Number(pid))
    if (value.includes('leads')) this.leader = value.trim().slice(0, 1)
    return value
  }

  /** Kills a node like `kill -9`. */
  killNode(id: string): void {
    process.kill(this.pids.get(id) ?? Number.NaN, 'SIGKILL')
  }

  /** Stops the command, waits until all of its processes have exited, and returns its exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.#child.kill(signal)
    await this.#ended
    if (process.platform === 'win32' && signal === 'SIGTERM') await this.#nodesEnd()
    return this.#child.exitCode
  }

  /** On Windows, the nodes exit some time after the command was killed. */
  async #nodesEnd(): Promise<void> {
    for (const pid of this.pids.values()) while (isRunning(pid)) await setImmediate()
  }

  /** Kills every process that is still running, for example after a failed test. */
  async kill(): Promise<void> {
    await this.stop('SIGKILL')
    for (const pid of this.pids.values()) {
      if ((await processIdentity(pid)) !== undefined) process.kill(pid, 'SIGKILL')
    }
    if (process.platform === 'win32') await this.#nodesEnd() // their files can't be deleted before that
  }
}

/** As in `npm run minikv cluster`. An import would make minikv's commands an input of every test of a cluster. */
const MINIKV_PEER_OFFSET = 100

/** A block has a port for each node, and ends with the port that reserves it. */
const BLOCK_PORTS = 10

/**
 * The first port of each block. The gaps keep a block clear of the ports that are derived from another one: minikv's peer
 * ports are 100 higher, HTTP ports are 2,000 higher, and the service's peer ports are 10,000 higher or lower.
 */
const BLOCKS = Array.from({ length: 6_000 / BLOCK_PORTS }, (_, at) => 20_000 + at * BLOCK_PORTS).filter((port) =>
  [MINIKV_PEER_OFFSET, HTTP_PORT_OFFSET].every((offset) => port % (2 * offset) < offset),
)

const RESERVATIONS_MAX = 5

/** A thread keeps its latest reservations, and its first one, because a torture run's first cluster outlives the others. */
class Reservations {
  readonly #listeners: Server[] = []

  keep(listener: Server): void {
    this.#listeners.push(listener.unref())
    if (this.#listeners.length > RESERVATIONS_MAX) this.#listeners.splice(1, 1)[0]?.close()
  }
}

const reservations = new Reservations()

/**
 * Returns a value for `--port` at which the ports of all nodes are free, for the service or for minikv. It reserves them,
 * so that no other thread or process gets them before the nodes listen, or while a node is down.
 */
export async function freePort(nodeCount = 3): Promise<number> {
  const first = randomInt(BLOCKS.length)
  for (const port of [...BLOCKS.slice(first), ...BLOCKS.slice(0, first)]) {
    const reservation = await tryListen(port + BLOCK_PORTS - 1)
    if (reservation === undefined) continue
    const needed = membersAt(port, NODE_NAMES.slice(0, nodeCount)).flatMap(({ forClients, forHttp, forPeers }) => [
      forClients.port,
      forClients.port + MINIKV_PEER_OFFSET,
      forHttp.port,
      forPeers.port,
    ])
    if ((await Promise.all(needed.map(isFree))).every(Boolean)) {
      reservations.keep(reservation)
      return port
    }
    reservation.close()
  }
  throw new Error(`all ${BLOCKS.length} blocks of ports are in use`)
}

async function isFree(port: number): Promise<boolean> {
  const server = await tryListen(port)
  if (server !== undefined) await once(server.close(), 'close')
  return server !== undefined
}

function tryListen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', () => resolve(undefined))
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
