/** Collects what a reader who writes the core prints, and bounds its cost, so that printing changes no verdict. */
import { Console } from 'node:console'
import { formatDebugOutput, type Output, SHOWN_LINES_MAX } from '#minikv-checks/harness/output'
import type { HostProcess } from '#sim/host-process.node'
import { Patches } from '#sim/intercept/patches.node'

/** How many characters a section may print. A direct check has thousands of cases. */
const BUDGETS = { run: 500_000, case: 20_000 } as const
/** A shorter write uses this much of the budget. */
const WRITE_COST_MIN = 100
const CUT_OFF = '(further output is left out)'
const METHODS = [
  ...['log', 'info', 'debug', 'warn', 'error', 'trace', 'assert', 'dir', 'dirxml', 'table'],
  ...['count', 'countReset', 'group', 'groupCollapsed', 'groupEnd', 'time', 'timeLog', 'timeEnd'],
]

/** How the given files begin their messages on standard error. */
export const GIVEN_MESSAGE: RegExp = /^(?:minikv:|caused by) /

interface Listeners {
  /** Formatting takes real time, which the watchdog must not take for an endless loop. */
  onWrite(): void
  /** A section has used up its budget. If an endless loop did that, the job will never finish. */
  onFull(): void
}

/** A *section* is a run, or one case of a direct check. */
class DebugOutput {
  readonly #consoles = new WeakMap<HostProcess, Console | undefined>()
  #listeners: Listeners | undefined
  #first: Output[] = []
  #section: Output[] = []
  #budget = 0

  /** Takes over the console of the processes that were attached. Call it once, inside the simulator's interception. */
  install(listeners: Listeners): void {
    this.#listeners = listeners
    const patches = new Patches()
    for (const method of METHODS) {
      patches.inHosts(console, method, (host, args, _, real) => {
        if (!this.#consoles.has(host)) return real(...args)
        if (method === 'error' && typeof args[0] === 'string' && GIVEN_MESSAGE.test(args[0])) return real(...args)
        if (this.#budget > 0) return Reflect.get(this.#consoleOf(host), method)(...args)
        if (method !== 'error' && method !== 'warn') return undefined
        // A check may still look for an error's message.
        return host.onOutput?.(
          2,
          `${args.filter((arg) => typeof arg === 'string' || arg instanceof Error).join(' ')}\n`,
        )
      })
    }
  }

  attach(host: HostProcess): void {
    this.#consoles.set(host, undefined)
  }

  beginJob(): void {
    this.#first = []
    this.#section = []
  }

  beginSection(kind: keyof typeof BUDGETS): void {
    this.#section = []
    this.#budget = BUDGETS[kind]
  }

  /** Has `record` add a write to the recording, unless the section's budget is used up. */
  add(chunk: string | Uint8Array, record: (bytes: Buffer) => Output | undefined): void {
    if (this.#budget <= 0) return
    this.#budget -= Math.max(WRITE_COST_MIN, chunk.length)
    for (const each of this.#budget > 0 ? [chunk] : [chunk, CUT_OFF]) {
      const output = record(Buffer.from(each))
      if (output === undefined) continue
      this.#section.push(output)
      if (this.#first.length <= SHOWN_LINES_MAX) this.#first.push(output)
    }
    this.#listeners?.onWrite()
    if (this.#budget <= 0) this.#listeners?.onFull()
  }

  /** Goes back to an earlier run, because shrinking may have tried others since. */
  returnTo(recording: readonly object[]): void {
    this.#section = recording.filter((entry): entry is Output => 'isDebug' in entry)
  }

  /** Returns the beginning of the job's output, or after a failure the end of the section's. */
  text(hasFailed: boolean): string | undefined {
    return hasFailed ? formatDebugOutput(this.#section, 'last') : formatDebugOutput(this.#first, 'first')
  }

  /** Each process has its own counters, timers and groups. */
  #consoleOf(host: HostProcess): Console {
    const stream = (descriptor: 1 | 2) => Object({ write: (text: string) => host.onOutput?.(descriptor, text) })
    const own =
      this.#consoles.get(host) ??
      new Console({ stdout: stream(1), stderr: stream(2), ignoreErrors: false, colorMode: false })
    this.#consoles.set(host, own)
    return own
  }
}

/** A worker performs one run at a time. */
export const debugOutput: DebugOutput = new DebugOutput()
