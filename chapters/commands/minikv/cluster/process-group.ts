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
/** How many lines are shown of a server that has exited, and of each that is still running after another failure. */
const OUTPUT_LINES_MAX = { exited: 8, running: 3 }

/** A running server. */
export interface Server {
  readonly pid: number | undefined
  /** Sends SIGKILL, and resolves when the process has exited. */
  kill(): Promise<void>
}

/** Whether a folder is kept in memory, where a sync costs nothing. */
export function isInMemory(folder: string): boolean {
  return statfsSync(folder).type === TMPFS
}

/** Owns the processes and their folder. Ctrl+C ends them, and then this process. */
export class ProcessGroup {
  readonly folder: string
  readonly #children = new Map<ChildProcess, Promise<unknown>>()
  /** The end of each server's output, by its name, while it runs. */
  readonly #outputs = new Map<string, string>()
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
    } catch (cause) {
      if (signal.aborted) throw cause
      const lines = [...group.#outputs].map(([name, output]) => lastLines(name, output, OUTPUT_LINES_MAX.running))
      throw new Error(`${Object(cause).message}${lines.sort().join('')}`, { cause })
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

  /** Starts a server. Its output is shown only after a failure. If it exits by itself, `onExit` by default ends the group. */
  start(
    name: string,
    [file = '', ...args]: readonly string[],
    options: Pick<SpawnOptions, 'cwd' | 'env'>,
    onExit = (description: string): void => this.#ended.abort(new Error(description)),
  ): Server {
    this.signal.throwIfAborted()
    // In a process group of its own, the server doesn't get the terminal's SIGINT. Windows has no such groups.
    const detached = process.platform !== 'win32'
    const child = spawn(file, args, { ...options, detached, stdio: ['ignore', 'pipe', 'pipe'] })
    const output = () => this.#outputs.get(name) ?? ''
    const remember = (text: string) => void this.#outputs.set(name, (output() + text).slice(-OUTPUT_CHARACTERS_MAX))
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', remember)
    child.on('error', (error) => remember(error.message))
    const closed = new Promise((resolve) => child.on('close', resolve)).then(() => {
      this.#children.delete(child)
      if (!child.killed) onExit(describeExit(name, child, output()))
      this.#outputs.delete(name)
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
  const end = signalCode === null ? `exited with code ${exitCode}` : `was killed by ${signalCode}`
  return `${name} ${end}.${lastLines(name, output, OUTPUT_LINES_MAX.exited)}`
}

/** Each line begins with a line break. Of a stack trace, only the first frame in the program's own code is kept. */
function lastLines(name: string, output: string, count: number): string {
  const isFrame = (line = '') => /^\s+at /.test(line)
  const lines = output
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '' && !(isFrame(line) && /\bnode:|node_modules|\(<anonymous>\)/.test(line)))
    .filter((line, at, all) => !(isFrame(line) && isFrame(all[at - 1])))
  return lines
    .slice(-count)
    .map((line) => `\n  ${name} | ${oneLine(line)}`)
    .join('')
}
