/** What a stopping node needs from each of its servers (see `process/drain`). */

/** The reason that a node gives from the moment it is asked to stop. */
export const SHUTTING_DOWN = 'this node is shutting down'

/** A server that executes requests. */
export interface RequestServer {
  /** Whether a request is waiting for the service. A request that is waiting for its own client doesn't count. */
  readonly isExecuting: boolean
  /** From now on, rejects every request that has not begun to execute, with an error that says that it had no effect. */
  rejectUnstarted(): void
}
