/** Converts the errors of the retry layers and the HTTP API to `QuorumError`. */

import { QuorumError, type QuorumErrorCode } from '#client/quorum-error'
import { QuotaExceeded, RequestRejected } from '#key-value-service/client/request'
import { errorMessage } from '#message-passing/error-message'
import { RpcError } from '#networking/rpc/status'
import { mayHaveHappened } from '#resilience/call'

/**
 * The error code for each HTTP status. A node responds with 422 if a key holds a hash or a stream, and with 429 after
 * too many wrong tokens.
 */
const STATUS_CODES: Readonly<Record<number, QuorumErrorCode>> = {
  401: 'UNAUTHENTICATED',
  403: 'PERMISSION_DENIED',
  422: 'FAILED_PRECONDITION',
  429: 'UNAUTHENTICATED',
}

/**
 * Returns the error for a failed call. A read is always reported as having had no effect, even if `cause` is
 * indefinite.
 */
export function translateError(cause: unknown, access: 'read' | 'write'): QuorumError {
  if (cause instanceof QuorumError) return cause
  const details = { cause, mayHaveHappened: access === 'write' && mayHaveHappened(cause) }
  return new QuorumError(codeOf(cause), errorMessage(cause), details)
}

/** Returns the error for a call whose signal was aborted. */
export function abortedBy({ reason }: AbortSignal, mayHaveHappened = false): QuorumError {
  return new QuorumError('ABORTED', `the call was aborted: ${errorMessage(reason)}`, { cause: reason, mayHaveHappened })
}

/** Throws a `QuorumError` with the code `ABORTED` if the signal has been aborted. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw abortedBy(signal)
}

/**
 * Corrects the error of one request for the call that it ends, whose earlier steps may have taken effect. The error
 * stays the same object, because it can be one that the application has thrown.
 */
export function afterEffects(error: unknown): unknown {
  if (error instanceof QuorumError) Reflect.set(error, 'mayHaveHappened', true)
  return error
}

function codeOf(error: unknown): QuorumErrorCode {
  if (error instanceof RequestRejected) return STATUS_CODES[error.status] ?? 'INVALID_ARGUMENT'
  if (error instanceof QuotaExceeded) return 'QUOTA_EXCEEDED'
  return error instanceof RpcError && error.code === 'FAILED_PRECONDITION' ? error.code : 'UNAVAILABLE'
}

/** Returns whether the error is a `QuorumError` with one of these codes. */
export function hasCode(error: unknown, ...codes: readonly QuorumErrorCode[]): error is QuorumError {
  return error instanceof QuorumError && codes.includes(error.code)
}
