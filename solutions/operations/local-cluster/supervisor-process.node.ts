/** Runs a Node program as a child process, for a supervisor. */
import { spawn } from 'node:child_process'
import { STOP } from '#key-value-service/process/shutdown'
import { DISK_FULL_MESSAGE } from '#key-value-service/replica/full-disk'
import type { ProgramExit, Running } from '#operations/local-cluster/supervisor'

/** The program to run, and the callbacks for its events. */
export interface ProcessOptions {
  /** The arguments for `node`. */
  readonly args: readonly string[]
  /** The program's source, if `args` make Node read it from standard input. */
  readonly source?: Uint8Array
  /** Receives what the program sends with `process.send`. */
  onMessage(message: unknown): void
  onEnd(end: ProgramExit): void
}

/**
 * How much of the end of the program's standard error is kept. That text is reported as the reason why the program
 * exited.
 */
const REASON_LENGTH_MAX = 4_000

/** Matches Node's own non-fatal warnings, such as `(node:27603) Warning: …`. */
const WARNING = /^\((?:node:\d+\)|Use `node ).*$/gm

/** A running child process. */
export interface RunningProcess extends Running {
  /** The process ID. Absent if the process could not be spawned. */
  readonly pid: number | undefined
}

/**
 * Starts the program as a child process in its own session. Ctrl-C in a terminal then reaches only this process, which
 * decides whether to stop the child. If this process dies, the child gets a `disconnect` event. On Windows the child is
 * stopped with a message, because a signal would kill it immediately.
 */
export function startProcess({ args, source, onMessage, onEnd }: ProcessOptions): RunningProcess {
  const child = spawn(process.execPath, args, {
    stdio: ['pipe', 'ignore', 'pipe', 'ipc'],
    detached: true,
    windowsHide: true,
  })
  let stderr = ''
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-REASON_LENGTH_MAX)
  })
  child.stdin?.on('error', () => {}) // the child exited before reading its program; `close` reports why
  child.stdin?.end(source)
  let isFull = false
  child.on('message', (message) => {
    if (message === DISK_FULL_MESSAGE) isFull = true
    else onMessage(message)
  })
  child.on('error', (error) => {
    if (child.pid === undefined) onEnd({ kind: 'failed', code: 1, reason: error.message })
  })
  child.on('close', (code, signal) => {
    if (child.pid !== undefined) onEnd(endFrom({ code, signal, stderr: stderr.trim(), isFull }))
  })
  return {
    pid: child.pid,
    stop() {
      if (process.platform === 'win32') return void (child.connected && child.send(STOP))
      child.kill('SIGTERM')
      child.kill('SIGCONT') // a paused process handles the signal only once it is resumed
    },
    kill: () => child.kill('SIGKILL'),
  }
}

/** What is known about a process that has exited. */
export interface Ended {
  readonly code: number | null
  readonly signal: string | null
  /** The end of its standard error. */
  readonly stderr: string
  /** Whether the process reported that its disk is full. */
  readonly isFull: boolean
}

/**
 * Classifies how a process exited. Windows has no signals, so a killed process there exits with a code that the killer
 * chooses, often 1. A node that fails by itself also exits with a code, so the code cannot tell the two cases apart.
 * The error output can: a failing node prints an error before it exits.
 */
export function endFrom({ code, signal, stderr, isFull }: Ended, platform: string = process.platform): ProgramExit {
  if (signal !== null) return { kind: 'killed', signal }
  if (code === 0) return { kind: 'stopped' }
  if (isFull) return { kind: 'full', reason: stderr }
  if (platform === 'win32' && stderr.replaceAll(WARNING, '').trim() === '')
    return { kind: 'killed', signal: `exit code ${code}` }
  return { kind: 'failed', code: code ?? 1, reason: stderr }
}
