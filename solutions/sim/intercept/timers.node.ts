/**
 * Moves a process's timers to the simulated clock.
 *
 * Replacing `setTimeout` would miss Node's internal timers, such as socket timeouts, and every library that saved the function
 * earlier. So Node creates each timer as usual, an async hook reports it, and this module takes it off Node's timer list.
 */
import { AsyncResource } from 'node:async_hooks'
import { clearImmediate, clearTimeout, setTimeout } from 'node:timers'
import type { HostProcess } from '#sim/host-process.node'

/** The fields of Node's `Timeout`. `clearTimeout` removes `_onTimeout`. */
export interface Timeout {
  refresh(): unknown
  unref(): Timeout
  hasRef(): boolean
  _onTimeout: ((...args: unknown[]) => void) | null | undefined
  _idleStart: number
  _idleTimeout: number
  _timerArgs: readonly unknown[] | undefined
  readonly _repeat: number | null
}

/** The fields of Node's `Immediate`. */
export interface Immediate extends NodeJS.Immediate {
  readonly _destroyed: boolean
}

/** Expires the `Date` header that all of Node's HTTP servers share, so it has to stay real. */
const SHARED_CALLBACK = 'resetCache'

/** Compares the age of HTTP requests with the real clock, so it must never run. */
const REAL_TIME_CALLBACK = 'bound checkConnections'

/** The key of Node's mark on a timer that was converted to a number. */
const HAS_NUMBER = symbolOfTimers('kHasPrimitive')

/** The key that marks a timer's latest adoption, which alone may fire it. Node reuses a socket's cleared timer. */
const LATEST_START = Symbol('latestStart')

function symbolOfTimers(name: string): symbol | undefined {
  const sample = setTimeout(() => {}, 0)
  clearTimeout(sample)
  return Object.getOwnPropertySymbols(sample).find(({ description }) => description === name)
}

/** Takes over a timer that Node is creating. */
export function adoptTimeout(process: HostProcess, timeout: Timeout): void {
  const name = timeout._onTimeout?.name
  if (name === SHARED_CALLBACK) return
  const delayMs = Math.trunc(timeout._idleTimeout)
  let cancel = () => {}
  const start = () => {
    cancel()
    cancel = process.schedule(delayMs, fire, () => Boolean(timeout._onTimeout) && timeout.hasRef())
    return timeout
  }
  // Each callback keeps the context of other `AsyncLocalStorage` instances, such as a request's trace.
  const context = new AsyncResource('SimulatedTimeout')
  const fire = () => {
    if (!timeout._onTimeout || Reflect.get(timeout, LATEST_START) !== start) return
    if (timeout._repeat !== null) start()
    context.runInAsyncScope(timeout._onTimeout, timeout, ...(timeout._timerArgs ?? []))
  }
  Reflect.set(timeout, LATEST_START, start)
  if (name !== REAL_TIME_CALLBACK) start()
  timeout.refresh = start
  // Node lists the timer only after the hook returns.
  if (process.listedTimers.size === 0) void Promise.resolve().then(() => unlistNewTimers(process))
  process.listedTimers.add(() => {
    unlist(timeout)
    // An HTTP agent compares this with the real clock, and would close an idle connection that seems to have timed out.
    timeout._idleStart = Infinity
    keepNumber(process, timeout)
    keepAbortable(timeout)
  })
}

/** Takes a process's new timers off Node's list. It must run before Node's timers do, or they would also fire in real time. */
export function unlistNewTimers({ listedTimers }: HostProcess): void {
  for (const takeOff of listedTimers) takeOff()
  listedTimers.clear()
}

/** A timer that was converted to a number can be cleared by that number, but `unlist` makes Node forget the number. */
function keepNumber(process: HostProcess, timeout: Timeout): void {
  if (HAS_NUMBER === undefined || Reflect.get(timeout, HAS_NUMBER) !== true) return
  Reflect.set(timeout, HAS_NUMBER, false)
  const number = Number(timeout)
  process.cleanups.add(() => clearTimeout(number))
}

/**
 * `node:timers/promises` ignores the signal of a timer that is `_destroyed`, as `unlist` leaves it. The callback of such a
 * timer is a promise's `resolve`, with one argument.
 */
function keepAbortable(timeout: Timeout): void {
  const { _onTimeout, _timerArgs } = timeout
  if (_timerArgs?.length !== 1 || _onTimeout?.name !== '' || !String(_onTimeout).includes('[native code]')) return
  // Node must not count the timer among those that keep the real process alive, so `ref` and `unref` see it as destroyed.
  let isChangingRef = false
  Object.defineProperty(timeout, '_destroyed', { get: () => isChangingRef || !timeout._onTimeout })
  for (const name of ['ref', 'unref']) {
    const change: () => Timeout = Reflect.get(timeout, name)
    Reflect.set(timeout, name, () => {
      isChangingRef = true
      change.call(timeout)
      isChangingRef = false
      return timeout
    })
  }
}

/** Takes a timer off Node's list, and leaves it looking active. */
export function unlist(timeout: Timeout): void {
  const { _onTimeout, _idleTimeout, _timerArgs } = timeout
  clearTimeout(timeout as unknown as NodeJS.Timeout) // the same object, with its documented members
  timeout._onTimeout = _onTimeout
  timeout._idleTimeout = _idleTimeout
  timeout._timerArgs = _timerArgs
}

/** Node runs immediates in a fixed order, so they stay real. Simulated time stands still until they have run. */
export function adoptImmediate(process: HostProcess, immediate: Immediate): void {
  const cancel = () => clearImmediate(immediate)
  if (process.os === undefined) return void Promise.resolve().then(cancel)
  process.cleanups.add(cancel)
  process.os.waitFor('setImmediate', () => {
    if (immediate._destroyed) process.cleanups.delete(cancel)
    return !immediate._destroyed
  })
}
