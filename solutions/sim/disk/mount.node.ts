/** One process's access to its host's disk. It runs the operations, at once or in simulated time, until the process ends. */
import { AsyncResource } from 'node:async_hooks'
import type { Disk } from '#sim/disk/disk'
import { notSimulated } from '#sim/disk/errors.node'
import { OPERATIONS, type Steps } from '#sim/disk/operations.node'
import { SystemCalls } from '#sim/disk/system-calls.node'
import type { HostProcess } from '#sim/host-process.node'

/** Receives the outcome of an asynchronous call. */
export type Completion = (error: unknown, result?: unknown) => void

export class Mount {
  readonly folder: string
  readonly #host: HostProcess
  /** Undefined once the process has ended. */
  #calls: SystemCalls | undefined

  /** A process with several disks needs another `firstDescriptor` for each. */
  constructor(host: HostProcess, disk: Disk, firstDescriptor?: number) {
    this.folder = disk.folder
    this.#host = host
    this.#calls = new SystemCalls(disk, () => host.wallMs, firstDescriptor)
    host.cleanups.add(() => {
      this.#calls = undefined
      disk.pendingSyncs.clear()
    })
  }

  /** Runs an operation in no simulated time, because nothing can suspend a synchronous call. */
  callSync(method: string, args: readonly unknown[]): unknown {
    if (this.#calls === undefined) throw new Error(`${this.#host.name} has exited`)
    const steps = start(this.#calls, method, args)
    for (;;) {
      const step = steps.next()
      if (step.done) return step.value
    }
  }

  /** Starts an operation, and throws if an argument is invalid. If the process ends first, `complete` is never called. */
  call(method: string, args: readonly unknown[], complete: Completion): void {
    const [host, calls] = [this.#host, this.#calls]
    if (calls === undefined) return
    const steps = start(calls, method, args)
    // The callback keeps the context of other `AsyncLocalStorage` instances, such as a request's trace.
    const context = new AsyncResource('SimulatedFileCall')
    const advance = (isFirst = false): void => {
      const finish = (error: unknown, result?: unknown) => {
        const deliver = () => context.runInAsyncScope(complete, undefined, error, result)
        if (isFirst) host.schedule(0, deliver)
        else deliver()
      }
      let step: ReturnType<Steps['next']>
      try {
        step = steps.next()
      } catch (error) {
        return finish(error)
      }
      if (step.done) finish(null, step.value)
      else if (step.value === 'access') host.schedule(calls.disk.drawLatencyMs('access'), advance)
      else this.#awaitSync(calls.disk, step.value.syncs, advance)
    }
    advance(true)
  }

  promise(method: string, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) =>
      this.call(method, args, (error, result) => (error === null ? resolve(result) : reject(error))),
    )
  }

  #awaitSync(disk: Disk, name: string, proceed: () => void): void {
    const host = this.#host
    const dueMs = host.nowMs + disk.drawLatencyMs('sync')
    const keepsAlive = () => true
    let cancel = () => {}
    const schedule = () => {
      cancel()
      if (disk.syncDelayMs === Infinity) return
      cancel = host.schedule(Math.max(0, dueMs + disk.syncDelayMs - host.nowMs), () => {
        cancel()
        if (!disk.pendingSyncs.delete(schedule)) return
        host.handles.delete(keepsAlive)
        proceed()
      })
    }
    if (disk.syncDelayMs > 0) disk.note(`begins to sync ${name}`)
    host.handles.add(keepsAlive)
    disk.pendingSyncs.add(schedule)
    schedule()
  }
}

function start(calls: SystemCalls, method: string, args: readonly unknown[]): Steps {
  const operation = OPERATIONS[method]
  return operation === undefined
    ? reject(method, String(args[0]))
    : Reflect.apply(operation, undefined, [calls, ...args])
}

function* reject(method: string, path: string): Steps {
  yield 'access'
  throw notSimulated(method, path)
}
