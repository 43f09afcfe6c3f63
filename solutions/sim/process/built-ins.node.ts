/**
 * All processes share Node's built-in objects, and programs replace their functions: Next.js wraps `Date` and `Math.random`, for
 * example. Each start would add another wrapper, which keeps that process in memory and outlasts the simulation. So the original
 * functions return whenever the last program ends. The programs' additions then go too, because one may be the mark by which a
 * program patches only once. If a mark can't be deleted, its object keeps the patches.
 *
 * The test's modules are not loaded again, so their polyfills must stay. While a program starts or the test calls `require`, it
 * is known whose a change is. A new function that appears at any other time is taken for a polyfill.
 */
import { webcrypto } from 'node:crypto'
import { inspect } from 'node:util'
import type { HostProcess } from '#sim/host-process.node'

/** The functions of some objects, by object and key. Undefined stands for one that the object must not have itself. */
type Snapshot = Map<object, Map<PropertyKey, PropertyDescriptor | undefined>>
/** The new keys of some objects. */
type Additions = ReadonlyMap<object, readonly PropertyKey[]>

export class BuiltIns {
  readonly #saved: Snapshot = new Map()
  /** The keys that no program has added. */
  readonly #keys = new Map<object, Set<PropertyKey>>()
  /** The keys that programs have added while they started. */
  readonly #claimed = new Map<object, Set<PropertyKey>>()
  #programs = 0
  #isKeeping = false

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

  /** Calls `start`, which runs a program's entry file, and notes what it adds. */
  claimingAdditions<T>(start: () => T): T {
    const before = this.#additions()
    try {
      return start()
    } finally {
      for (const [owner, key] of this.#additionsSince(before))
        this.#claimed.set(owner, (this.#claimed.get(owner) ?? new Set<PropertyKey>()).add(key))
    }
  }

  /** Calls `load`, and keeps its changes, because a shared package or a module of the test makes them only once. */
  keepingChanges<T>(load: () => T): T {
    if (this.#isKeeping) return load()
    const before: Snapshot = new Map([...this.#saved.keys()].map((owner) => [owner, functionsOf(owner)]))
    const added = this.#additions()
    this.#isKeeping = true
    try {
      return load()
    } finally {
      this.#isKeeping = false
      for (const [owner, key] of this.#additionsSince(added)) this.#keys.get(owner)?.add(key)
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

  #additions(): Additions {
    return new Map([...this.#keys.keys()].map((owner) => [owner, this.#additionsTo(owner)]))
  }

  *#additionsSince(before: Additions): Iterable<readonly [object, PropertyKey]> {
    for (const [owner, keys] of this.#additions())
      for (const key of keys) if (!before.get(owner)?.includes(key)) yield [owner, key]
  }

  /** A program may also use a function as its mark: the original, which it has stored under another key. */
  #isPolyfill(owner: object, key: PropertyKey): boolean {
    const { value, get } = Object.getOwnPropertyDescriptor(owner, key) ?? {}
    if (this.#claimed.get(owner)?.has(key) || typeof (value ?? get) !== 'function') return false
    const originals = [...(this.#saved.get(owner)?.values() ?? [])]
    return value === undefined || !originals.some((original) => original?.value === value)
  }

  #restore(): void {
    const changes = [...changesSince(this.#saved)]
    const marked = new Set<object>()
    for (const owner of changes.length > 0 ? this.#keys.keys() : []) {
      const additions = this.#additionsTo(owner).filter((key) => !this.#isPolyfill(owner, key))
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
    this.#claimed.clear()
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
