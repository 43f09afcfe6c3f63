/**
 * All processes share Node's built-in objects, and programs replace their functions: Next.js wraps `Date` and `Math.random`, for
 * example. Each start would add another wrapper, which keeps that process in memory and outlasts the simulation. So the original
 * functions return whenever the last program ends. The programs' additions then go too, because one may be the mark by which a
 * program patches only once. If a mark can't be deleted, its object keeps the patches.
 */
import { webcrypto } from 'node:crypto'
import { inspect } from 'node:util'
import type { HostProcess } from '#sim/host-process.node'

/** The functions of some objects, by object and key. Undefined stands for one that the object must not have itself. */
type Snapshot = Map<object, Map<PropertyKey, PropertyDescriptor | undefined>>

export class BuiltIns {
  readonly #saved: Snapshot = new Map()
  /** The keys that no program has added. */
  readonly #keys = new Map<object, Set<PropertyKey>>()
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
    const added = new Map([...this.#keys.keys()].map((owner) => [owner, this.#additionsTo(owner)]))
    try {
      return load()
    } finally {
      for (const [owner, earlier] of added)
        for (const key of this.#additionsTo(owner)) if (!earlier.includes(key)) this.#keys.get(owner)?.add(key)
      for (const [owner, key] of changesSince(before))
        this.#saved.get(owner)?.set(key, Object.getOwnPropertyDescriptor(owner, key))
    }
  }

  #save(owner: object): void {
    if (this.#saved.has(owner)) return
    this.#saved.set(owner, functionsOf(owner))
    // A program's global variables are its own anyway, and Node adds some of the real ones on first use.
    if (owner !== globalThis) this.#keys.set(owner, new Set(Reflect.ownKeys(owner)))
  }

  #additionsTo(owner: object): readonly PropertyKey[] {
    return Reflect.ownKeys(owner).filter((key) => !this.#keys.get(owner)?.has(key))
  }

  #restore(): void {
    const changes = [...changesSince(this.#saved)]
    const marked = new Set<object>()
    for (const owner of changes.length > 0 ? this.#keys.keys() : []) {
      const additions = this.#additionsTo(owner)
      if (additions.some((key) => !Object.getOwnPropertyDescriptor(owner, key)?.configurable)) marked.add(owner)
      else for (const key of additions) Reflect.deleteProperty(owner, key)
    }
    for (const [owner, key, original] of changes) {
      if (marked.has(owner)) continue
      if (original === undefined) Reflect.deleteProperty(owner, key)
      else Reflect.defineProperty(owner, key, original)
    }
    this.#saved.clear()
    this.#keys.clear()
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
