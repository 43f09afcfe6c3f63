/**
 * Classifies failed etcd requests.
 *
 * A gRPC status says what went wrong, but rarely whether the request took effect anyway. This module sorts every
 * failure into one of two classes: definitely not applied, or possibly applied. etcd's errors are listed in
 * https://github.com/etcd-io/etcd/blob/main/api/v3rpc/rpctypes/error.go
 */

/** gRPC status codes: https://grpc.io/docs/guides/status-codes/ */
const CANCELLED = 1
const INVALID_ARGUMENT = 3
const DEADLINE_EXCEEDED = 4
const NOT_FOUND = 5
const PERMISSION_DENIED = 7
/** The request was rejected, and another server would reject it too. */
export const FAILED_PRECONDITION = 9
const OUT_OF_RANGE = 11
const UNIMPLEMENTED = 12
const INTERNAL = 13
/** No server is reachable, or the server is cut off from the rest of its cluster. */
export const UNAVAILABLE = 14
const UNAUTHENTICATED = 16

/** The codes with which etcd rejects a request before applying it. */
const REJECTION_CODES: ReadonlySet<number> = new Set([
  ...[
    INVALID_ARGUMENT,
    NOT_FOUND,
    PERMISSION_DENIED,
    FAILED_PRECONDITION,
    OUT_OF_RANGE,
    UNIMPLEMENTED,
    UNAUTHENTICATED,
  ],
])

/** The codes for which another server may succeed. */
const FAILOVER_CODES: ReadonlySet<number> = new Set([CANCELLED, DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE])

/**
 * Error messages which prove that a request was not applied, even though their status code is not in `REJECTION_CODES`.
 * `database space exceeded` is deliberately missing: etcd also returns that message after it has applied the
 * transaction that filled the database (https://github.com/etcd-io/etcd/blob/main/server/etcdserver/apply/quota.go).
 */
const REJECTION_MESSAGES =
  /etcdserver: (no leader|too many requests|not capable|rpc not supported for learner)$|grpc: received message larger than max/

/** Retryable errors that etcd reports with the code of a permanent rejection, and the code to treat each one as. */
const CODE_OVERRIDES: readonly (readonly [words: string, code: number])[] = [
  ['etcdserver: rpc not supported for learner', UNAVAILABLE], // `FAILED_PRECONDITION` since etcd 3.6
  ['etcdserver: revision of auth store is old', UNAUTHENTICATED], // a JSON Web Token from before a change of users or roles
  ['etcdserver: user name is empty', UNAUTHENTICATED], // a request without a token, after authentication was enabled
]

/** A request that no server is known to have completed. */
export class EtcdFailure extends Error {
  override readonly name = 'EtcdFailure'
  /** The gRPC status code. */
  readonly code: number
  readonly mayHaveHappened: boolean

  constructor(code: number, message: string, mayHaveHappened: boolean) {
    super(message)
    this.code = code
    this.mayHaveHappened = mayHaveHappened
  }

  /** Whether another server may succeed, because this one is unreachable or cut off from its cluster. */
  get shouldFailOver(): boolean {
    return FAILOVER_CODES.has(this.code)
  }

  /** The lease for a key has expired or never existed. */
  get isMissingLease(): boolean {
    return this.code === NOT_FOUND
  }

  /** The request had no token, or one that is no longer valid. */
  get isUnauthenticated(): boolean {
    return this.code === UNAUTHENTICATED
  }

  /** The request's user lacks a permission. */
  get isPermissionDenied(): boolean {
    return this.code === PERMISSION_DENIED
  }

  /** A login failed because etcd does not require one. */
  get isAuthDisabled(): boolean {
    return this.message.endsWith('etcdserver: authentication is not enabled')
  }

  /** A lease with this ID already exists. */
  get isKnownLease(): boolean {
    return this.message.endsWith('etcdserver: lease already exists')
  }
}

/** Classifies the status of a request that was sent. */
export function failureWith(code: number, details: string): EtcdFailure {
  const effectiveCode = CODE_OVERRIDES.find(([words]) => details.endsWith(words))?.[1] ?? code
  return new EtcdFailure(
    effectiveCode,
    details,
    !REJECTION_CODES.has(effectiveCode) && !REJECTION_MESSAGES.test(details),
  )
}
