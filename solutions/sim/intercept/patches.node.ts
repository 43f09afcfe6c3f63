/** Replaces properties of Node's own objects, and restores them. */
import { currentProcess, type HostProcess } from '#sim/host-process.node'

/** Any of Node's functions. */
export type NodeFunction = (...args: unknown[]) => unknown

/** What a function does when a simulated process calls it. `real` calls the original with other arguments. */
export type Replacement<Args, This> = (process: HostProcess, args: Args, self: This, real: NodeFunction) => unknown

export class Patches {
  readonly #undo: (() => void)[] = []

  /** Sets a property. `restore` leaves it alone if other code has replaced it again. */
  set(owner: object, key: PropertyKey, value: unknown): void {
    const original = Object.getOwnPropertyDescriptor(owner, key)
    const { configurable = true, enumerable = false } = original ?? {}
    Object.defineProperty(owner, key, { value, configurable, enumerable, writable: true })
    this.#undo.push(() => {
      if (Reflect.get(owner, key) !== value) return
      if (original === undefined) Reflect.deleteProperty(owner, key)
      else Object.defineProperty(owner, key, original)
    })
  }

  /** Replaces a property by a getter and a setter, unless it can't be replaced. */
  accessor(owner: object, key: PropertyKey, accessors: { get(): unknown; set?(value: unknown): void }): void {
    const original = Object.getOwnPropertyDescriptor(owner, key)
    if (!Reflect.defineProperty(owner, key, { ...accessors, configurable: true })) return
    this.#undo.push(() => {
      if (original === undefined) Reflect.deleteProperty(owner, key)
      else Object.defineProperty(owner, key, original)
    })
  }

  /** Replaces a function for simulated processes only. It keeps its properties. Does nothing if `owner` lacks the function. */
  inHosts<Args extends readonly unknown[] = unknown[], This = unknown>(
    owner: object,
    key: string,
    replacement: Replacement<Args, This>,
  ): void {
    const original: unknown = Reflect.get(owner, key)
    if (typeof original !== 'function') return
    const apply = (target: typeof original, self: This, args: unknown[]) => {
      const process = currentProcess.getStore()
      if (process === undefined) return Reflect.apply(target, self, args)
      // The replacement declares the arguments that Node documents.
      return replacement(process, args as unknown as Args, self, (...other) => Reflect.apply(target, self, other))
    }
    this.set(owner, key, new Proxy(original, { apply }))
  }

  restore(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo()
  }
}

/** Returns the last argument if it is a function. */
export function findCallback(args: readonly unknown[]): NodeFunction | undefined {
  const last = args.at(-1)
  return typeof last === 'function' ? (last as NodeFunction) : undefined // the condition checks it
}
