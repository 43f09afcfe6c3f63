/**
 * The interface that a solution to a challenge is written against. A solution
 * exports a function `start`, which runs whenever a node starts or restarts.
 */
import type { CancelTimer, Clock } from '#message-passing/clock'
import type { Random } from '#message-passing/random'

/** One node of the cluster, as its own program sees it. */
export interface Node {
  /** This node's ID, such as `n2`. */
  readonly id: string
  /** The IDs of all nodes, in the same order on every node. */
  readonly ids: readonly string[]
  /** The IDs of the other nodes. */
  readonly peers: readonly string[]
  /**
   * Handles the messages of one type. If the sender expects a reply, the
   * handler's result becomes the fields of a reply of type `TYPE_ok`, and a
   * thrown `RpcError` becomes an error reply.
   */
  on<T extends object = Fields>(type: string, handler: Handler<T>): void
  /** Sends a message that gets no reply. It may be lost. */
  send(to: string, body: Body): void
  /**
   * Sends a request, and returns the reply. Rejects with an `RpcError` after
   * an error reply or after `timeoutMs` (default: 1,000). Never retries.
   */
  rpc<T extends object = Fields>(to: string, body: Body, timeoutMs?: number): Promise<T>
  /** Resolves after this much time on `clock`. */
  sleep(delayMs: number): Promise<void>
  /** Runs `task` repeatedly, with `intervalMs` between the end of one run and the start of the next. */
  every(intervalMs: number, task: () => unknown): CancelTimer
  /** A monotonic clock. Its readings mean nothing on another node, or after a restart. */
  readonly clock: Clock
  /** Milliseconds since 1970. This clock may be wrong, and may jump back. */
  wallClockMs(): number
  readonly random: Random
  readonly disk: Disk
  /**
   * States an invariant: every node that calls this with `name`, now or after a
   * restart, passes the same JSON value. `node.agree?.('entry 8', entry)`
   */
  agree?(name: string, value: unknown): void
  /** Writes a line into the replay. `console.log` does the same. */
  log(text: string): void
  /**
   * Set this to show the node's state after each step of the replay:
   * `node.inspect = () => ({ term, seen })`. It must not change anything.
   */
  inspect?: () => unknown
}

/** A node's storage for JSON values. A crash may undo writes that were not synced, newest first. */
export interface Disk {
  get<T>(key: string): T | undefined
  set(key: string, value: unknown): void
  delete(key: string): void
  /** The keys that start with `prefix`, in the order in which they were created. */
  keys(prefix?: string): string[]
  /** Resolves when all earlier writes are certain to survive a crash. */
  sync(): Promise<void>
}

/** A node's program: the function `start` of a solution. */
export type NodeProgram = (node: Node) => unknown

/** Receives a message's body and the ID of its sender. */
export type Handler<T> = (body: T, from: string) => unknown

/** The fields of a message. They travel as JSON. */
export type Fields = Readonly<Record<string, unknown>>

/** The body of a message. */
export type Body = Fields & { readonly type: string }

/** Maelstrom's error codes. */
export const ErrorCode = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  crash: 13,
  abort: 14,
  keyDoesNotExist: 20,
  keyAlreadyExists: 21,
  preconditionFailed: 22,
  txnConflict: 30,
} as const

const DEFINITE_CODES: readonly number[] = [1, 10, 11, 12, 14, 20, 21, 22, 30]

/** An error reply, or a timeout. */
export class RpcError extends Error {
  override readonly name = 'RpcError'
  readonly code: number
  /** Further fields of the error reply. */
  readonly fields: Fields

  constructor(code: number, text: string, fields: Fields = {}) {
    super(text)
    this.code = code
    this.fields = fields
  }

  /** Whether the request certainly had no effect, and never will. After a timeout, it may have. */
  get isDefinite(): boolean {
    return DEFINITE_CODES.includes(this.code)
  }
}
