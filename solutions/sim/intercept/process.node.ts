/** Keeps a simulated process's output, exceptions, signal handlers and exit away from the real process. */
import { AsyncResource } from 'node:async_hooks'
import { constants } from 'node:os'
import { format } from 'node:util'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import { findCallback, type NodeFunction, type Patches } from '#sim/intercept/patches.node'
import { systemError } from '#sim/tcp'

/** The events that concern the life of a process. A simulated process has its own. */
const LIFECYCLE_EVENT = /^(?:SIG[A-Z0-9]+|exit|beforeExit|uncaughtException(?:Monitor)?|unhandledRejection)$/
const LISTENER_METHODS = [
  ...['on', 'addListener', 'once', 'prependListener', 'prependOnceListener'],
  ...['off', 'removeListener', 'removeAllListeners', 'listeners', 'rawListeners', 'listenerCount'],
]

/** Replaces the console, and the parts of `process` that concern the life of a process. */
export function patchProcess(patches: Patches): void {
  for (const method of ['log', 'info', 'debug', 'warn', 'error'])
    patches.inHosts(console, method, ({ os }, args) => os?.log(format(...args)))
  for (const stream of [process.stdout, process.stderr]) patches.inHosts(stream, 'write', write)
  patchLifecycle(patches)
  // An exception in a microtask reaches `process` without its async context.
  patches.inHosts<[NodeFunction]>(globalThis, 'queueMicrotask', (host, [task], _, real) =>
    real(typeof task === 'function' ? () => host.run(task) : task),
  )
  // A library may leave its caller's async context on purpose, as node-redis does for its timers. It's still the same process.
  patches.inHosts<[NodeFunction, ...unknown[]]>(
    AsyncResource.prototype,
    'runInAsyncScope',
    (host, [task, self, ...args], _, real) => real(() => currentProcess.run(host, () => task.apply(self, args))),
  )
  // Vitest and loaders such as tsx fetch each module from another thread or process.
  for (const [owner, method] of [
    [MessagePort.prototype, 'postMessage'],
    [process, 'send'],
  ] as const) {
    patches.inHosts(owner, method, ({ os }, args, _, real) => {
      os?.suspect('another thread or process')
      os?.waitForImport()
      return real(...args)
    })
  }
}

function patchLifecycle(patches: Patches): void {
  // Test runners listen for uncaught errors, and would report each run's exception as an error of the test file.
  patches.inHosts<[string, ...unknown[]]>(process, 'emit', (host, [event, ...args], self, real) => {
    if (event === 'uncaughtException') host.uncaught(args[0])
    else if (event === 'unhandledRejection') host.uncaught(args[0], args[1])
    else if (self === process && !LIFECYCLE_EVENT.test(String(event)))
      return event === 'rejectionHandled' || real(event, ...args)
    else if (event !== 'uncaughtExceptionMonitor') return host.events.emit(event, ...args)
    return true
  })
  for (const method of LISTENER_METHODS) {
    patches.inHosts(process, method, ({ events }, args, self, real) => {
      if (self === process && !LIFECYCLE_EVENT.test(String(args[0]))) return real(...args)
      const result: unknown = Reflect.apply(Reflect.get(events, method), events, args)
      return result === events ? self : result
    })
  }
  // The exception unwinds the caller's stack, and the errors of a process that has exited are ignored.
  for (const method of ['exit', 'reallyExit', 'abort']) {
    patches.inHosts<[code?: number]>(process, method, (host, [code]) => {
      host.exit(method === 'abort' ? 128 + constants.signals.SIGABRT : (code ?? undefined))
      throw new Error(`${host.name} has exited`)
    })
  }
  // The ID of a simulated process means nothing to the real operating system.
  patches.inHosts<[number, (string | number)?]>(process, 'kill', (host, [pid, signal = 'SIGTERM'], _, real) => {
    const own: { readonly pid?: number } = host.copies.get(process) ?? process
    if (pid !== own.pid && pid !== process.pid) {
      if (own === process && host.os !== undefined) return real(pid, signal)
      throw systemError('kill', 'ESRCH')
    }
    const [name] = Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? []
    if (name !== undefined) host.signal(name as NodeJS.Signals) // a key of `constants.signals`
    return true
  })
}

function write({ os }: HostProcess, args: readonly unknown[]): boolean {
  const [chunk] = args
  os?.log((chunk instanceof Uint8Array ? new TextDecoder().decode(chunk) : String(chunk)).trimEnd())
  const callback = findCallback(args)
  if (callback !== undefined) process.nextTick(callback)
  return true
}
