/** Lets a test run a main program in the test's own process, on a virtual clock. */
import { AsyncResource } from 'node:async_hooks'
import { ChildProcess } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import { expect, onTestFinished, vi } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AwakeClock } from '#operations/admin/awake-clock.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { useFixedSeeds } from '../fixed-seeds.ts'

/** A program that was to be started. */
export interface FakeChild {
  /** The program and its arguments. */
  readonly argv: readonly string[]
  readonly environment: readonly string[]
  readonly stdin: PassThrough
  /** The signals and messages that its parent has sent. */
  readonly received: unknown[]
  send(message: unknown): void
  exit(code: number | null, signal?: string, stderr?: string): void
}

interface SpawnOptions {
  readonly args: readonly string[]
  readonly envPairs: readonly string[]
}

// Node doesn't export the class of file handles.
const handle = await fs.promises.open(import.meta.filename)
const fileHandles: typeof handle = Object.getPrototypeOf(handle)
await handle.close()

/** Replaces the output, signals, exit, clock, seeds and children of this process until the end of the test. */
export class FakeProcess {
  readonly clock = new VirtualClock()
  readonly folder = temporaryFolder('process')
  readonly stdout: string[] = []
  readonly stderr: string[] = []
  readonly exitCodes: unknown[] = []
  readonly children: FakeChild[] = []
  /** Has the listeners that the program has added to `process`. */
  readonly signals = new EventEmitter().setMaxListeners(0)
  /** Emits `change` after each output, exit or new child, and `child` with each new child. */
  readonly events = new EventEmitter()
  readonly #opened = vi.spyOn(fs, 'openSync')

  constructor() {
    const { log, info, debug, warn, error } = console
    for (const name of ['stdout', 'stderr'] as const)
      vi.spyOn(process[name], 'write').mockImplementation((text) => this.#print(name, text))
    console.log = (text) => this.#print('stdout', text)
    console.error = (text) => this.#print('stderr', text)
    vi.spyOn(process.stdout, 'on').mockReturnThis()
    for (const method of ['on', 'once', 'off'] as const)
      vi.spyOn<EventEmitter, typeof method>(process, method).mockImplementation(this.signals[method].bind(this.signals))
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      this.exitCodes.push(code)
      this.events.emit('change')
      return undefined as never // the test's process continues
    })
    vi.spyOn(RealClock.prototype, 'now').mockImplementation(() => this.clock.now())
    vi.spyOn(RealClock.prototype, 'schedule').mockImplementation((ms, wake) =>
      this.clock.schedule(ms, AsyncResource.bind(wake)),
    )
    // A busy worker must not count as a pause of the machine.
    vi.spyOn(AwakeClock.prototype, 'now').mockImplementation(() => new RealClock().now())
    vi.spyOn(AwakeClock.prototype, 'schedule').mockImplementation((ms, wake) => new RealClock().schedule(ms, wake))
    for (const name of [...Object.keys(process.env), 'QUORUM_RELEASE'])
      if (/^(?:QUORUM_|OTEL_|npm_config_)/.test(name)) vi.stubEnv(name, undefined)
    // Syncs only take time here.
    for (const method of ['sync', 'datasync'] as const) vi.spyOn(fileHandles, method).mockResolvedValue()
    vi.spyOn(fs, 'fdatasyncSync').mockReturnValue()
    this.#fakeChildren()
    useFixedSeeds()
    syncBuiltinESMExports()
    onTestFinished(() => {
      this.releaseLocks()
      vi.restoreAllMocks().unstubAllEnvs().unstubAllGlobals()
      syncBuiltinESMExports()
      Object.assign(console, { log, info, debug, warn, error })
      fs.rmSync(this.folder, { recursive: true, maxRetries: 3 })
    })
  }

  /** Waits for the output, exit or child that makes the condition true. Fails if the program exits before that. */
  async until(isReached: () => boolean): Promise<void> {
    while (!isReached()) {
      expect(this.exitCodes, this.stderr.join('\n')).toEqual([])
      await once(this.events, 'change')
    }
  }

  /** Unlocks the data directories in the folder, as the end of a real process would. */
  releaseLocks(): void {
    const { calls, results } = this.#opened.mock
    for (const [at, { type, value }] of results.entries()) {
      const path = String(calls[at]?.[0])
      const isLatest = at === calls.findLastIndex(([other], n) => other === path && results[n]?.type === 'return')
      if (type === 'return' && path.endsWith('lock.open') && isLatest && fs.existsSync(path.replace(/open$/, 'pid')))
        fs.closeSync(value) // on Windows
    }
    this.#opened.mockClear()
    for (const path of fs.readdirSync(this.folder, { recursive: true, encoding: 'utf8' }))
      if (/lock(?:\.[\w-]+\.socket)?$/.test(path)) fs.unlinkSync(join(this.folder, path))
  }

  #print(name: 'stdout' | 'stderr', text: unknown): boolean {
    this[name].push(stripVTControlCharacters(String(text)).replace(/\n$/, ''))
    this.events.emit('change')
    return true
  }

  #fakeChildren(): void {
    // `spawn` and `execFile` both call this method, which has no declaration.
    const prototype = ChildProcess.prototype as ChildProcess & { spawn(options: SpawnOptions): void }
    const { spawn } = prototype
    const { children, events } = this
    vi.spyOn(prototype, 'spawn').mockImplementation(function (this: ChildProcess, options) {
      if (/\bps$/.test(options.args[0] ?? '')) return spawn.call(this, options) // a directory's lock needs it on macOS
      const [stdin, stderr] = [new PassThrough(), new PassThrough()]
      const received: unknown[] = []
      const receive = (what: unknown) => received.push(what) > 0
      Object.assign(this, { pid: 100 + children.length, connected: true, stdin, stderr, kill: receive, send: receive })
      const send = AsyncResource.bind((message: unknown) => this.emit('message', message))
      const exit = AsyncResource.bind((code: number | null, signal?: string, text = '') => {
        stderr.emit('data', text)
        for (const event of ['exit', 'close']) this.emit(event, code, signal ?? null)
      })
      children.push({ argv: options.args, environment: options.envPairs, stdin, received, send, exit })
      events.emit('child', children.at(-1))
      events.emit('change')
    })
  }
}

/** Replaces a property of `process`, such as `platform`, until the end of the test. */
export function stubProcess(name: string, value: unknown): void {
  const original = Object.getOwnPropertyDescriptor(process, name)
  Object.defineProperty(process, name, { value, configurable: true })
  onTestFinished(() => {
    if (original === undefined) Reflect.deleteProperty(process, name)
    else Object.defineProperty(process, name, original)
  })
}
