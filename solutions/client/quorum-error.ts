/** The only error that the client package throws. */

/** Why a call failed. */
export type QuorumErrorCode =
  /** An argument or an option is invalid, or a node rejected the request as invalid. */
  | 'INVALID_ARGUMENT'
  /** The token is missing or wrong, or its user was removed. */
  | 'UNAUTHENTICATED'
  /** The user lacks a permission for one of the keys. */
  | 'PERMISSION_DENIED'
  /** The storage quota is exhausted. */
  | 'QUOTA_EXCEEDED'
  /** The stored data doesn't allow the operation. For example, a value that is not an integer cannot be incremented. */
  | 'FAILED_PRECONDITION'
  /** No result arrived before the timeout. */
  | 'UNAVAILABLE'
  /** A watch cannot resume. Read the keys again, and start a new watch. */
  | 'WATCH_INTERRUPTED'
  /** Another client held the lock for all of `waitMs`. */
  | 'LOCK_HELD'
  /** The lease of a lock ended before the work under it did. */
  | 'LOCK_LOST'
  /** A step failed at or after a saga's point of no return. Resume the saga later. */
  | 'SAGA_STALLED'
  /** The call's `signal` was aborted. The error's `cause` is the signal's reason. */
  | 'ABORTED'
  /** The client has been closed. */
  | 'CLOSED'

/** A call failed. Check `mayHaveHappened` before you repeat a write. */
export class QuorumError extends Error {
  override readonly name = 'QuorumError'
  readonly code: QuorumErrorCode
  /** If `false`, the call changed nothing and never will. If `true`, the write may have taken effect, or still may. */
  readonly mayHaveHappened: boolean

  constructor(
    code: QuorumErrorCode,
    message: string,
    { mayHaveHappened = false, cause }: { readonly mayHaveHappened?: boolean; readonly cause?: unknown } = {},
  ) {
    super(message, cause === undefined ? {} : { cause })
    this.code = code
    this.mayHaveHappened = mayHaveHappened
  }
}
