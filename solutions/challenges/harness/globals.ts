/** Deterministic replacements for the globals through which a solution could reach real time, randomness or I/O. */

import { formatAnyValue } from '#challenges/harness/any-value'
import { RealDate, realGlobals } from '#challenges/harness/realm'
import type { Node } from '#challenges/node'
import type { CancelTimer } from '#message-passing/clock'

/** The globals that are replaced. */
export const GLOBAL_NAMES = [
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate'],
  ...[
    'Date',
    'Temporal',
    'performance',
    'Math',
    'crypto',
    'AbortSignal',
    'console',
    'fetch',
    'process',
    'globalThis',
    'global',
    'self',
  ],
] as const

type Globals = Record<(typeof GLOBAL_NAMES)[number], unknown>

/** Returns the globals for one start of a node. */
export function simulatedGlobals(node: Node): Globals {
  const own = Object.create(realGlobals)
  const globals: Globals = {
    ...timers(node),
    Date: simulatedDate(node),
    Temporal: simulatedTemporal(node),
    performance: { now: () => node.clock.now() },
    Math: Object.create(Math, { random: { value: () => node.random.uniform() } }),
    crypto: simulatedCrypto(node),
    AbortSignal: new Proxy(AbortSignal, {
      get: (real, name) => (name === 'timeout' ? (ms: number) => abortAfter(node, ms) : Reflect.get(real, name)),
    }),
    console: simulatedConsole(node),
    fetch: unavailable('fetch', 'use node.rpc'),
    process: new Proxy({}, { get: unavailable('process', 'use the methods of `node`') }),
    globalThis: own,
    global: own,
    self: own,
  }
  for (const name of GLOBAL_NAMES) Object.defineProperty(own, name, { value: globals[name] })
  return globals
}

const LOGGING_METHODS = 'log info warn error debug trace dir dirxml table group groupCollapsed'.split(' ')

/** Has every method of the Console standard. Those without a meaning of their own here log their arguments. */
function simulatedConsole(node: Node): object {
  const log = (...values: unknown[]): void => node.log(values.map(formatAnyValue).join(' '))
  const counts = new Map<string, number>()
  const startsMs = new Map<string, number>()
  const timeLog = (label = 'default'): void => log(`${label}: ${node.clock.now() - (startsMs.get(label) ?? 0)} ms`)
  return {
    ...Object.fromEntries(LOGGING_METHODS.map((name) => [name, log])),
    assert: (holds: unknown, ...values: unknown[]) => (holds ? undefined : log('Assertion failed:', ...values)),
    count: (label = 'default') => log(`${label}: ${counts.set(label, (counts.get(label) ?? 0) + 1).get(label)}`),
    countReset: (label = 'default') => void counts.delete(label),
    time: (label = 'default') => void startsMs.set(label, node.clock.now()),
    timeLog,
    timeEnd: timeLog,
    groupEnd: () => {},
    clear: () => {},
  }
}

function unavailable(name: string, advice: string): () => never {
  return () => {
    throw new Error(`${name} is not available in the simulator: ${advice}`)
  }
}

type Callback = (...args: unknown[]) => void
type TimerName = Extract<keyof Globals, `set${string}` | `clear${string}`>

function timers(node: Node): Record<TimerName, unknown> {
  const set = (repeats: boolean, callback: Callback, delayMs: number | undefined, args: unknown[]): object => {
    const timer = { cancel: (() => {}) as CancelTimer, ref: () => timer, unref: () => timer } // replaced by `wait`
    const wait = (): void => {
      timer.cancel = node.clock.schedule(Math.max(1, delayMs || 0), () => {
        if (repeats) wait()
        callback(...args)
      })
    }
    wait()
    return timer
  }
  const clear = (timer?: { readonly cancel?: CancelTimer }): void => timer?.cancel?.()
  return {
    setTimeout: (callback: Callback, delayMs?: number, ...args: unknown[]) => set(false, callback, delayMs, args),
    setInterval: (callback: Callback, delayMs?: number, ...args: unknown[]) => set(true, callback, delayMs, args),
    setImmediate: (callback: Callback, ...args: unknown[]) => set(false, callback, 0, args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  }
}

function simulatedDate(node: Node): unknown {
  return new Proxy(RealDate, {
    construct: (real, args) => Reflect.construct(real, args.length === 0 ? [node.wallClockMs()] : args),
    apply: () => new RealDate(node.wallClockMs()).toString(),
    get: (real, name) => (name === 'now' ? node.wallClockMs : Reflect.get(real, name)),
  })
}

/** Returns undefined in a browser without `Temporal`. The time zone is UTC, so that a run is the same on every machine. */
function simulatedTemporal(node: Node): object | undefined {
  const real: typeof Temporal | undefined = Reflect.get(realGlobals, 'Temporal')
  if (real === undefined) return undefined
  const instant = () => real.Instant.fromEpochMilliseconds(Math.floor(node.wallClockMs()))
  const zoned = (zone: Temporal.TimeZoneLike = 'UTC') => instant().toZonedDateTimeISO(zone)
  const Now: typeof real.Now = {
    instant,
    timeZoneId: () => 'UTC',
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  }
  return Object.create(real, { Now: { value: Now } })
}

function simulatedCrypto({ random }: Node): object {
  const digit = (letter: string): string =>
    (letter === 'y' ? random.integer(8, 12) : random.integer(0, 16)).toString(16)
  return {
    randomUUID: () => 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replaceAll(/[xy]/g, digit),
    getRandomValues(view: ArrayBufferView): ArrayBufferView {
      const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
      for (let index = 0; index < bytes.length; index++) bytes[index] = random.integer(0, 256)
      return view
    },
  }
}

function abortAfter(node: Node, delayMs: number): AbortSignal {
  const controller = new AbortController()
  node.clock.schedule(delayMs, () => controller.abort(new DOMException('The operation timed out', 'TimeoutError')))
  return controller.signal
}
