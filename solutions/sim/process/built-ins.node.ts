/**
 * All processes share Node's built-in objects, and programs replace their functions: Next.js wraps `Date` and `Math.random`, for
 * example. Each start would add another wrapper, which keeps that process in memory and outlasts the simulation. So the original
 * functions return whenever the last program ends. Additions such as polyfills stay.
 */
import { webcrypto } from 'node:crypto'
import { inspect } from 'node:util'
import type { HostProcess } from '#sim/host-process.node'

/** The functions of some objects, by object and key. Undefined stands for one that the object must not have itself. */
type Snapshot = Map<object, Map<PropertyKey, PropertyDescriptor | undefined>>

export class BuiltIns {
  readonly #saved: Snapshot = new Map()
  #programs = 0

  /** Call it before a program starts. */
  addProgram(host: HostProcess): void {
    if (host.os === undefined) return
    for (const owner of [globalThis, Math, JSON, console, performance, webcrypto]) this.#save(owner)
    for (const type of [Date, Error, Promise]) for (const owner of [type, type.prototype]) this.#save(owner)
    this.#programs++
    host.cleanups.add(() => {
      if (--this.#programs === 0) this.#restore()
    })
  }

  /** Call it before a program gets one of Node's modules. */
  addModule(exports: object): void {
    if (this.#programs === 0 || this.#saved.has(exports)) return
    this.#save(exports)
    const { value: server } = Object.getOwnPropertyDescriptor(exports, 'Server') ?? {}
    if (server !== undefined) this.#save(server.prototype) // where agents observe requests
  }

  /** Calls `load`, and keeps its changes, because a shared package makes them only once. */
  keepingChanges<T>(load: () => T): T {
    const before: Snapshot = new Map([...this.#saved.keys()].map((owner) => [owner, functionsOf(owner)]))
    try {
      return load()
    } finally {
      for (const [owner, key] of changesSince(before))
        this.#saved.get(owner)?.set(key, Object.getOwnPropertyDescriptor(owner, key))
    }
  }

  #save(owner: object): void {
    if (!this.#saved.has(owner)) this.#saved.set(owner, functionsOf(owner))
  }

  #restore(): void {
    for (const [owner, key, original] of changesSince(this.#saved)) {
      if (original === undefined) Reflect.deleteProperty(owner, key)
      else Reflect.defineProperty(owner, key, original)
    }
    this.#saved.clear()
  }
}

/** An inherited method can be replaced too, and so can the way in which the console prints an object. */
function functionsOf(owner: object): Map<PropertyKey, PropertyDescriptor | undefined> {
  const functions = new Map<PropertyKey, PropertyDescriptor | undefined>()
  for (const key of [inspect.custom, ...Reflect.ownKeys(Object.getPrototypeOf(owner) ?? {})])
    if (!Object.hasOwn(owner, key)) functions.set(key, undefined)
  for (const key of Reflect.ownKeys(owner)) {
    const descriptor = Object.getOwnPropertyDescriptor(owner, key)
    if (typeof descriptor?.value === 'function') functions.set(key, descriptor)
  }
  return functions
}

/** Ignores accessors, because `Globals` installs those. */
function* changesSince(snapshot: Snapshot): Iterable<readonly [object, PropertyKey, PropertyDescriptor | undefined]> {
  for (const [owner, functions] of snapshot) {
    for (const [key, original] of functions) {
      const current = Object.getOwnPropertyDescriptor(owner, key)
      if (current !== undefined && 'value' in current && current.value !== original?.value) yield [owner, key, original]
    }
  }
}
