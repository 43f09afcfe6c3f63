/** A shopping cart in the leaderless store. Its value is an OR-set, so a client can merge any siblings that it reads. */
import {
  addElement,
  EMPTY_SET,
  elementsOf,
  mergeSets,
  type ObservedRemoveSet,
  removeElement,
} from '#eventual-consistency/crdt'
import { covers } from '#eventual-consistency/dot'
import type { MockResponse, Request, Response } from '#eventual-consistency/store/messages'
import { merge, type VectorTime } from '#message-passing/vector-clock'

/** Sends a request to one node of the store. */
export type Call = (request: Request, respond: (response: Response) => void) => void

/** A `Call`, or a test's mock of one. */
type AnyCall = (request: Request, respond: (response: MockResponse) => void) => void

/** A change to a cart. */
export interface CartChange {
  readonly kind: 'add' | 'remove'
  readonly item: string
}

/** Returns the items of a cart, given the values of its siblings. */
export function itemsIn(values: readonly string[]): readonly string[] {
  return elementsOf(mergeValues(EMPTY_SET, values))
}

/** One device's connection to a cart. */
export class Cart {
  readonly #key: string
  readonly #device: string
  /** A read may be stale, so the device keeps its own latest state. Otherwise it could use a dot twice. */
  #set = EMPTY_SET
  /** The context of the write of `#set`, once the store has acknowledged it. */
  #stored: VectorTime | undefined

  /** `device` is the set's writer. No other `Cart` may ever use that name for this key. */
  constructor(key: string, device: string) {
    this.#key = key
    this.#device = device
  }

  /** Reads the cart, merges its siblings, applies the change and writes the result. `quorum` is both R and W. */
  change(send: AnyCall, { kind, item }: CartChange, quorum: number, done: (response: Response) => void): void {
    const [key, call] = [this.#key, send as Call] // a mock may omit a write's context
    call({ kind: 'get', key, quorum }, (read) => {
      if (read.kind !== 'found') return done(read)
      const merged = this.#merge(read.values, read.context)
      const set = kind === 'add' ? addElement(merged, this.#device, item) : removeElement(merged, item)
      this.#set = set
      this.#stored = undefined
      call({ kind: 'put', key, quorum, context: read.context, value: JSON.stringify(set) }, (write) => {
        if (write.kind === 'stored' && this.#set === set) this.#stored = write.context
        done(write)
      })
    })
  }

  /** If the read has seen the device's last write, an addition that the read lacks was deleted along with the cart. */
  #merge(values: readonly string[], context: VectorTime): ObservedRemoveSet {
    const stored = this.#stored
    const isFresh =
      stored !== undefined && Object.entries(stored).every(([writer, counter]) => covers(context, { writer, counter }))
    if (!isFresh) return mergeValues(this.#set, values)
    const { seen, additions } = mergeValues(EMPTY_SET, values)
    return { seen: merge(seen, this.#set.seen), additions }
  }
}

function mergeValues(set: ObservedRemoveSet, values: readonly string[]): ObservedRemoveSet {
  return values.reduce((merged, value) => mergeSets(merged, JSON.parse(value)), set)
}
