/** Closes the real files that a process has left open when it ends, as the operating system would. */
import fs from 'node:fs'
import type { FileHandle } from 'node:fs/promises'
import { fileError } from '#sim/disk/errors.node'
import { type FileCall, type HostProcess, outsideHosts } from '#sim/host-process.node'
import { findCallback, type NodeFunction } from '#sim/intercept/patches.node'

export class RealFiles {
  /** The identity of the file behind each descriptor. Code that the simulator doesn't see may close one, and free its number. */
  readonly #descriptors = new Map<number, string | undefined>()
  readonly #handles = new Set<FileHandle>()
  /** The number of calls in progress that open or use a descriptor. */
  #pending = 0
  #hasEnded = false

  constructor(host: HostProcess) {
    host.cleanups.add(() => {
      this.#hasEnded = true
      this.#closeIfEnded()
    })
  }

  /** Passes a call on to Node, and notes what it opens or closes. */
  call({ method, style }: FileCall, args: readonly unknown[], real: NodeFunction): unknown {
    const [first] = args
    const isOwn = typeof first === 'number' && this.#descriptors.has(first)
    if (method !== 'open' && !isOwn) return real(...args)
    // A callback may still run after the end, when the number may belong to another file.
    if (isOwn && this.#hasEnded && style === 'sync') throw fileError('EBADF', [method])
    if (isOwn && this.#hasEnded) return undefined
    if (isOwn && method === 'close') this.#descriptors.delete(first)
    const note = (result: unknown) => {
      if (method === 'open' && typeof result === 'number') this.#descriptors.set(result, identify(result))
      else if (method === 'open' && result !== undefined) this.#noteHandle(Object(result))
      this.#closeIfEnded()
      return result
    }
    if (style === 'sync') return note(real(...args))
    if (style === 'promise') return Promise.resolve(real(...args)).then(note)
    const callback = findCallback(args)
    if (callback === undefined) return real(...args)
    real(...args.slice(0, -1), (...results: unknown[]) => {
      this.#pending--
      note(results[1])
      callback(...results)
    })
    this.#pending++
    return undefined
  }

  #noteHandle(handle: FileHandle & NodeJS.EventEmitter): void {
    this.#handles.add(handle)
    handle.once('close', () => this.#handles.delete(handle))
  }

  #closeIfEnded(): void {
    if (!this.#hasEnded || this.#pending > 0) return
    outsideHosts(() => {
      for (const [descriptor, identity] of this.#descriptors) {
        if (identity !== undefined && identity === identify(descriptor)) fs.closeSync(descriptor)
        this.#descriptors.set(descriptor, undefined)
      }
      for (const handle of this.#handles) {
        handle.close().catch(() => {}) // the process that would get the error has ended
      }
    })
  }
}

function identify(descriptor: number): string | undefined {
  try {
    const { dev, ino } = outsideHosts(() => fs.fstatSync(descriptor, { bigint: true }))
    return `${dev} ${ino}`
  } catch {
    return undefined // it is closed
  }
}
