/** The store's client requests and responses, and the messages between its nodes. All are immutable JSON values. */
import type { SwimMessage } from '#eventual-consistency/gossip/swim'
import type { TreeHash } from '#eventual-consistency/merkle'
import type { Versions } from '#eventual-consistency/versions'
import type { VectorTime } from '#message-passing/vector-clock'

/** A client's request. `quorum` is the number of replicas to wait for: R for a get, and W for a put. */
export type Request =
  | { readonly kind: 'get'; readonly key: string; readonly quorum: number }
  | {
      readonly kind: 'put'
      readonly key: string
      readonly quorum: number
      /** The context returned by the read that this write is based on, or `{}` if there was no such read. */
      readonly context: VectorTime
      /** The value to write. Pass `undefined` to delete the values that `context` covers. */
      readonly value: string | undefined
    }

/** A node's response. */
export type Response =
  | { readonly kind: 'found'; readonly values: readonly string[]; readonly context: VectorTime }
  /** A later read includes this write, or what has replaced it, if the read's context covers this `context`. */
  | { readonly kind: 'stored'; readonly context: VectorTime }
  /** Too few replicas replied in time. A put is not rolled back: it stays on some replicas, and spreads later. */
  | { readonly kind: 'no quorum' }
  /** The request had no effect. */
  | { readonly kind: 'rejected'; readonly reason: string }

/** Keys with their states. */
export type EntryList = readonly (readonly [key: string, versions: Versions])[]

/** The messages of reads and writes. `id` identifies the request on its coordinator. */
export type QuorumMessage =
  | { readonly kind: 'fetch'; readonly id: string; readonly key: string }
  | { readonly kind: 'replicate'; readonly id: string; readonly key: string; readonly versions: Versions }
  /** The replica's state of the key, after it has handled a `fetch` or a `replicate`. */
  | { readonly kind: 'reply'; readonly id: string; readonly versions: Versions }

/** The messages that anti-entropy exchanges. Read repair also uses the `repair` message. */
export type RepairMessage =
  | { readonly kind: 'hashes'; readonly hashes: readonly TreeHash[] }
  | { readonly kind: 'buckets'; readonly buckets: readonly number[]; readonly entries: EntryList }
  | { readonly kind: 'repair'; readonly entries: EntryList }

/** A message between nodes. It may be lost, delayed, reordered or duplicated. */
export type Message = QuorumMessage | RepairMessage | SwimMessage

/** Sends a message to a node. */
export type Send = (to: string, message: Message) => void

/** What a test's stand-in for the store may respond. It can acknowledge a write without a context. */
export type MockResponse = Response | { readonly kind: 'stored'; readonly context?: undefined }
