/** Servers that run in a temporary folder. Neither they nor the folder outlive this process, unless it gets SIGKILL. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, statfsSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { oneLine } from '#sim/report/message'
import { choosePort } from './ports.ts'

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const
/** Linux's file system type for tmpfs. */
const TMPFS = 0x01021994
const OUTPUT_CHARACTERS_MAX = 4_000
const OUTPUT_LINES_MAX = 8

/** A running server. */
export interface Server {
  readonly pid: number | undefined
  /** Sends SIGKILL, and resolves when the process has exited. */
  kill(): Promise<void>
}

/** The options of `ProcessGroup.start`. */
export interface ServerOptions extends Pick<SpawnOptions, 'cwd' | 'env'> {
  /** Whether the server may now exit by itself. By default, that fails the group. */
  mayExit?(): boolean
}

/** Whether a folder is kept in memory, where a sync costs nothing. */
export function isInMemory(folder: string): boolean {
  return statfsSync(folder).type === TMPFS
}

/** Owns the processes and their folder. Ctrl+C ends them, and then this process. */
export class ProcessGroup {
  readonly folder: string
  readonly #children = new Map<ChildProcess, Promise<unknown>>()
  readonly #ended = new AbortController()
  readonly #ports = new Set<number>()
  #ending: Promise<void> | undefined

  /** Runs `work`, and ends the group afterwards. Rejects as soon as a server exits by itself. */
  static async run<T>(work: (group: ProcessGroup) => Promise<T>): Promise<T> {
    const group = new ProcessGroup()
    const { signal } = group
    const failed = new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
    try {
      return await Promise.race([failed, work(group)])
    } finally {
      await group.end()
    }
  }

  constructor() {
    const onDisk = [tmpdir(), '/var/tmp'].find((folder) => existsSync(folder) && !isInMemory(folder))
    this.folder = mkdtempSync(join(onDisk ?? tmpdir(), 'minikv-nodes-'))
    process.on('exit', this.#cleanUp)
    for (const signal of STOP_SIGNALS) process.on(signal, this.#interrupt)
  }

  /** Aborts when the group ends, or with the reason when a server exits by itself. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  /** Returns a free port, and never the same one twice. */
  freePort(): Promise<number> {
    return choosePort(this.#ports)
  }

  /** Starts a server. Its output is shown only if it exits by itself. */
  start(name: string, [file = '', ...args]: readonly string[], { mayExit, ...options }: ServerOptions): Server {
    this.signal.throwIfAborted()
    // In a process group of its own, the server doesn't get the terminal's SIGINT. Windows has no such groups.
    const detached = process.platform !== 'win32'
    const child = spawn(file, args, { ...options, detached, stdio: ['ignore', 'pipe', 'pipe'] })
    let output = ''
    const remember = (text: string) => {
      output = (output + text).slice(-OUTPUT_CHARACTERS_MAX)
    }
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', remember)
    child.on('error', (error) => remember(error.message))
    const closed = new Promise((resolve) => child.on('close', resolve)).then(() => {
      this.#children.delete(child)
      if (!child.killed && !mayExit?.()) this.#ended.abort(new Error(describeExit(name, child, output)))
    })
    this.#children.set(child, closed)
    const kill = () => {
      child.kill('SIGKILL')
      return closed
    }
    return { pid: child.pid, kill }
  }

  /** Kills the servers, and deletes the folder. */
  end(): Promise<void> {
    this.#ended.abort(new Error('The servers were stopped.'))
    for (const child of this.#children.keys()) child.kill('SIGKILL')
    this.#ending ??= Promise.all(this.#children.values()).then(() => {
      this.#cleanUp()
      process.off('exit', this.#cleanUp)
      for (const signal of STOP_SIGNALS) process.off(signal, this.#interrupt)
    })
    return this.#ending
  }

  readonly #cleanUp = (): void => {
    for (const child of this.#children.keys()) child.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }

  readonly #interrupt = (signal: (typeof STOP_SIGNALS)[number]): void => {
    void this.end().then(() => process.exit(128 + constants.signals[signal]))
  }
}

function describeExit(name: string, { exitCode, signalCode }: ChildProcess, output: string): string {
  const lines = output.split(/\r?\n/).filter((line) => line.trim() !== '' && !/^\s+at /.test(line))
  const last = lines.slice(-OUTPUT_LINES_MAX).map((line) => `\n  ${name} | ${oneLine(line)}`)
  return `${name} ${signalCode === null ? `exited with code ${exitCode}` : `was killed by ${signalCode}`}.${last.join('')}`
}
