/**
 * Runs a minikv program as three processes, and lets the user kill and restart them. Exported projects get a bundle of
 * this module, so it must not depend on the book's folder.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { forShell } from '../for-shell.ts'
import { pollRole } from './role.ts'

/** The options of `runCluster`. */
export interface ClusterOptions {
  /** The arguments with which Node runs the program, ending with its `main.ts`. */
  readonly program: readonly string[]
  /** The nodes' working directory. */
  readonly cwd: string
  /** The folder of the nodes' data directories, relative to `cwd`. */
  readonly data: string
  /** The value of `--port`, if the user gave one. */
  readonly port: string | undefined
  /** The command as the user types it, for error messages. */
  readonly command: string
  /** Printed if all nodes exit before one has reported a role. */
  readonly advice: string
}

const IDS = ['a', 'b', 'c']
const FIRST_PORT = 6401
/** A node's peer port is its client port plus this. */
const PEER_PORT_OFFSET = 100
const FIRST_PORT_MAX = 65_535 - PEER_PORT_OFFSET - (IDS.length - 1)
const HELP = 'Type kill a (SIGKILL), stop a (SIGTERM) or start a. Ctrl+C stops all nodes.'
/** Step 6c allows a graceful stop this long. */
const STOP_MS_MAX = 10_000
/** npm forwards the terminal's signal, so one Ctrl+C can arrive twice. */
const REPEAT_MS_MIN = 300
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']
const IS_WINDOWS = process.platform === 'win32'

/** One node, which is down until it is started. */
class ClusterNode {
  readonly id: string
  readonly #port: number
  readonly #args: readonly string[]
  readonly #cwd: string
  #child: ChildProcess | undefined
  /** Resolves when the latest process has exited. */
  exited: Promise<void> = Promise.resolve()
  hasReportedRole = false

  constructor(id: string, port: number, args: readonly string[], cwd: string) {
    this.id = id
    this.#port = port
    this.#args = args
    this.#cwd = cwd
  }

  start(): void {
    if (this.#child !== undefined) return console.log(`${this.id} is already running, with pid ${this.#child.pid}`)
    // In a process group of its own, the node gets one SIGTERM at Ctrl+C, and not the terminal's SIGINT as well.
    const child = spawn(process.execPath, this.#args, {
      cwd: this.#cwd,
      detached: !IS_WINDOWS,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    this.#child = child
    console.log(`${this.id} started on port ${this.#port}, with pid ${child.pid}`)
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) => console.log(`${this.id} | ${line}`))
    }
    let shown = ''
    const stopPolling = pollRole(this.#port, ({ role, term }) => {
      const state = role === 'leader' ? `leader ${term}` : role // a lone candidate's term changes all the time
      if (state !== shown) console.log(`${this.id} is ${role} in term ${term}`)
      shown = state
      this.hasReportedRole = true
    })
    child.on('error', (error) => console.log(`${this.id} | ${error.message}`))
    this.exited = new Promise((done) => {
      child.on('close', (code, signal) => {
        stopPolling()
        this.#child = undefined
        console.log(signal === null ? `${this.id} exited with code ${code}` : `${this.id} was killed by ${signal}`)
        done()
      })
    })
  }

  /** Sends a signal, and returns false if the node is down. On Windows, every signal ends the process at once. */
  signal(signal: NodeJS.Signals): boolean {
    this.#child?.kill(signal)
    return this.#child !== undefined
  }
}

/** Runs the cluster until the user ends it, and returns the exit code. Throws if a port is invalid or in use. */
export async function runCluster({ program, cwd, data, port, command, advice }: ClusterOptions): Promise<number> {
  const first = parsePort(port)
  for (const each of IDS.flatMap((_, index) => [first + index, first + index + PEER_PORT_OFFSET])) {
    await requireFreePort(each, `${command} -- --port ${first === 7401 ? 8401 : 7401}`)
  }
  const folder = first === FIRST_PORT ? data : `${data}/${first}` // two running clusters must not share a log
  const peers = IDS.map((id, index) => `${id}=127.0.0.1:${first + index + PEER_PORT_OFFSET}`).join(',')
  const nodes = IDS.map((id, index) => {
    const flags = ['--port', `${first + index}`, '--dir', resolve(cwd, join(folder, id)), '--id', id, '--peers', peers]
    return new ClusterNode(id, first + index, [...program, ...flags], cwd)
  })
  const killAll = () => nodes.map((node) => node.signal('SIGKILL'))
  const allExited = () => Promise.all(nodes.map((node) => node.exited))
  process.on('exit', killAll)
  const interrupted = new Promise<number>((done) => {
    for (const signal of STOP_SIGNALS) process.on(signal, () => done(0))
  })

  console.log(`The nodes keep their data in ${folder}/.\n${HELP}`)
  for (const node of nodes) node.start()
  const input = createInterface({ input: process.stdin })
  let hasTyped = false
  let isOver = false
  void (async () => {
    for await (const line of input) {
      hasTyped = true
      if (!isOver) await obey(line, nodes)
    }
  })()
  const failedToStart = new Promise<number>((done) => {
    void allExited().then(() => hasTyped || nodes.some((node) => node.hasReportedRole) || done(1))
  })
  const keepAlive = setInterval(() => {}, 60_000) // even if all nodes are down and the input has ended
  const code = await Promise.race([interrupted, failedToStart])
  isOver = true
  clearInterval(keepAlive)
  input.close()
  await stopGracefully(nodes)
  killAll()
  await allExited()
  if (code !== 0) console.error(forShell(advice))
  return code
}

/** Resolves when the nodes have exited, their time is up, or the user presses Ctrl+C again. */
async function stopGracefully(nodes: readonly ClusterNode[]): Promise<void> {
  const startMs = performance.now()
  if (!IS_WINDOWS) for (const node of nodes) node.signal('SIGTERM') // on Windows, the console has sent Ctrl+C to them
  const timers: NodeJS.Timeout[] = []
  await new Promise((done) => {
    const notice = () => console.log('Waiting for the nodes to stop. Ctrl+C kills them.')
    timers.push(setTimeout(notice, REPEAT_MS_MIN), setTimeout(done, STOP_MS_MAX))
    for (const signal of STOP_SIGNALS) process.on(signal, () => performance.now() - startMs > REPEAT_MS_MIN && done(0))
    void Promise.all(nodes.map((node) => node.exited)).then(done)
  })
  for (const timer of timers) clearTimeout(timer)
}

async function obey(line: string, nodes: readonly ClusterNode[]): Promise<void> {
  const [verb = '', ...ids] = line.trim().toLowerCase().split(/\s+/)
  if (verb === '') return
  const chosen = ids.flatMap((id) => nodes.filter((node) => node.id === id))
  if (!['kill', 'stop', 'start'].includes(verb) || ids.length === 0 || chosen.length < ids.length) {
    return console.log(`unknown command ${JSON.stringify(line.trim())}; the nodes are ${IDS.join(', ')}.\n${HELP}`)
  }
  for (const node of chosen) {
    if (verb === 'start') node.start()
    else if (!node.signal(verb === 'kill' ? 'SIGKILL' : 'SIGTERM')) console.log(`${node.id} is already down`)
  }
  // A graceful stop can hang, and the user must then be able to type `kill`.
  if (verb === 'kill') await Promise.all(chosen.map((node) => node.exited))
}

function parsePort(text: string | undefined): number {
  if (text === undefined) return FIRST_PORT
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= FIRST_PORT_MAX) return Number(text)
  throw new Error(`--port must be an integer from 1 to ${FIRST_PORT_MAX}, not ${text}`)
}

async function requireFreePort(port: number, otherPorts: string): Promise<void> {
  const server = createServer().listen(port, '127.0.0.1')
  try {
    await once(server, 'listening')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException // what `listen` emits
    const problem = code === 'EADDRINUSE' ? 'is in use, perhaps by another minikv' : `cannot be opened (${code})`
    throw new Error(`Port ${port} ${problem}. Free it, or move the cluster:\n  ${otherPorts}`)
  }
  await once(server.close(), 'close')
}
