/**
 * A process's own versions of those built-in modules whose objects stay active until someone stops them. The end of the process
 * does that. Otherwise, every earlier process would stay in memory, and its `AsyncLocalStorage` would slow down every promise.
 */
import asyncHooks from 'node:async_hooks'
import perfHooks from 'node:perf_hooks'
import workerThreads from 'node:worker_threads'
import type { HostProcess } from '#sim/host-process.node'
import { overlay } from '#sim/process/globals.node'
import { inProgramFolder } from '#sim/process/worker-folder.node'

const WORKER = new Proxy(workerThreads.Worker, {
  construct: (target, args, newTarget) => Reflect.construct(target, inProgramFolder(args), newTarget),
})

/** Returns undefined if the process can use the module as it is. */
export function ownModule(name: string, host: HostProcess): object | undefined {
  const owned = <Create extends object, T>(create: Create, stop: (resource: T) => unknown): Create => {
    const own = (resource: T & object) => {
      host.cleanups.add(() => stop(resource))
      return resource
    }
    return new Proxy(create, {
      apply: (target, self, args) => own(Reflect.apply(Object(target), self, args)),
      construct: (target, args, newTarget) => own(Reflect.construct(Object(target), args, newTarget)),
    })
  }
  switch (name) {
    case 'node:async_hooks':
      return overlay(asyncHooks, {
        AsyncLocalStorage: owned(asyncHooks.AsyncLocalStorage, disable),
        createHook: owned(asyncHooks.createHook, disable),
      })
    case 'node:perf_hooks':
      return overlay(perfHooks, {
        PerformanceObserver: owned(perfHooks.PerformanceObserver, disconnect),
        monitorEventLoopDelay: owned(perfHooks.monitorEventLoopDelay, disable),
      })
    case 'node:worker_threads':
      return overlay(workerThreads, { Worker: owned(WORKER, terminate) })
    default:
      return undefined
  }
}

function disable(resource: { disable(): unknown }): void {
  resource.disable()
}

function disconnect(observer: perfHooks.PerformanceObserver): void {
  observer.disconnect()
}

/** The program's listeners must not run after its end. */
function terminate(worker: workerThreads.Worker): void {
  for (const event of ['online', 'message', 'messageerror', 'error', 'exit']) worker.removeAllListeners(event)
  void worker.on('error', () => {}).terminate()
}
