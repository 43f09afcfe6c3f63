/**
 * Work that is not simulated. Files, compression and cryptography finish on their own, so simulated time waits for them, and
 * they seem to take no time. Everything else is only remembered, as the likely cause if a run doesn't repeat.
 */

import { AsyncResource, createHook } from 'node:async_hooks'
import { isPromise } from 'node:util/types'
import { FILE_SYSTEM } from '#sim/blind-spots'
import type { HostProcess } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'
import type { Realm } from '#sim/intercept/realm.node'

/** Node's names for the kinds of async resource, by what a report calls them. */
const FILES = /^(?:FSREQCALLBACK|FSREQPROMISE|FILEHANDLECLOSEREQ)$/
const CRYPTO = /REQUEST$/
/** The tasks of add-ons such as bcrypt and argon2. */
const ADD_ON = /:\w*Worker$|async_work$/
const UNTRACKED: Readonly<Record<string, string>> = {
  PROCESSWRAP: 'a child process',
  WORKER: 'a worker thread',
  MESSAGEPORT: 'a message port',
  FSEVENTWRAP: 'a file watcher',
  STATWATCHER: 'a file watcher',
  GETADDRINFOREQWRAP: 'the real name resolver',
  QUERYWRAP: 'the real name resolver',
}

/** V8 compiles WebAssembly in another thread, and creates no async resource for that. */
export function patchWebAssembly(patches: Patches, realms: readonly Realm[]): void {
  for (const realm of realms) {
    for (const method of ['compile', 'instantiate']) {
      patches.inHosts(realm.WebAssembly, method, ({ os }, args, _, real) => {
        let isPending = true
        os?.waitFor('WebAssembly', () => isPending)
        return Promise.resolve(real(...args)).finally(() => {
          isPending = false
        })
      })
    }
  }
}

export class RealIo {
  /** The async IDs of the operations whose callback has not started. */
  readonly #pending = new Set<number>()
  /** Enabled only while operations are pending, because it slows down every promise. */
  readonly #hook = createHook({ before: (id) => this.#finish(id) })

  /** Handles an async resource that a process is creating. */
  track(process: HostProcess, id: number, type: string, resource: object): void {
    if (type.startsWith('Simulated') || type.startsWith('HTTP') || type === 'Microtask') return
    if (FILES.test(type)) this.#begin(process, id, FILE_SYSTEM)
    else if (type === 'ZLIB') this.#trackWrites(process, id, resource)
    else if (CRYPTO.test(type) && !(resource instanceof AsyncResource)) this.#trackJob(process, id, resource)
    else if (ADD_ON.test(type) && !(resource instanceof AsyncResource)) this.#begin(process, id, 'a native add-on')
    else if (UNTRACKED[type] !== undefined) {
      process.os?.suspect(UNTRACKED[type])
      if (type !== 'MESSAGEPORT') process.handles.add(() => true)
    }
  }

  stop(): void {
    this.#pending.clear()
    this.#hook.disable()
  }

  /** Synchronous cryptography creates a job too. Only an asynchronous job has a callback, or returns a promise. */
  #trackJob(process: HostProcess, id: number, job: { readonly ondone?: unknown; run?: () => unknown }): void {
    const { run } = job
    let result: unknown
    job.run = () => {
      result = run?.call(job)
      return result
    }
    void Promise.resolve().then(() => {
      if (job.ondone !== undefined || isPromise(result)) this.#begin(process, id, 'asynchronous cryptography')
    })
  }

  #trackWrites(process: HostProcess, id: number, stream: { write?: (...args: unknown[]) => unknown }): void {
    const { write } = stream
    stream.write = (...args) => {
      this.#begin(process, id, 'asynchronous compression')
      return write?.apply(stream, args)
    }
  }

  #begin({ os }: HostProcess, id: number, what: string): void {
    if (os === undefined) return
    this.#pending.add(id)
    this.#hook.enable()
    os.suspect(what)
    os.blindSpots?.onRealWork(what)
    os.waitFor(what, () => this.#pending.has(id))
  }

  #finish(id: number): void {
    if (this.#pending.delete(id) && this.#pending.size === 0) this.#hook.disable()
  }
}
