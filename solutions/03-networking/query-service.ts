/**
 * A database query service, as an example of an RPC contract with deadlines and health checks.
 */
import type { Clock } from '#message-passing/clock'
import { type CallContext, within } from '#networking/deadline'
import { healthCheck } from '#networking/health'
import { contract, type Handlers, serverStream, unary } from '#networking/rpc/contract'
import { RpcError } from '#networking/rpc/status'
import { list, literal, string, struct, u32 } from '#serialization/schema'

const query = struct({ text: string, timeout_ms: u32 })

/** The methods of the query service. */
export const Queries = contract({
  /** Returns all rows at once. Fails with `Query timed out` if the database takes longer than `timeout_ms`. */
  query: unary(query, list(string)),
  /** Like `query`, but also returns the time that the database took. */
  execute_query: unary(query, struct({ rows: list(string), execution_time_ms: u32 })),
  /** Streams the rows that `query` would return, one by one, as fast as the client reads them. */
  rows: serverStream(struct({ text: string }), string),
  /** Returns `healthy`, or fails with an error that describes the problem. */
  health_check: unary(struct({}), literal('healthy')),
})

/** The database behind the service. */
export interface Database {
  /** Yields the matching rows. Throws when the signal is aborted. */
  search(text: string, context: CallContext): AsyncIterable<string>
  /** Rejects if the database cannot serve queries. */
  ping(context: CallContext): Promise<unknown>
}

/** Timeout for the database's health check. */
const PING_MS_MAX = 1_000

/** Creates the server's handlers for `Queries`. */
export function queryHandlers(clock: Clock, database: Database): Handlers<typeof Queries> {
  const execute: Handlers<typeof Queries>['execute_query'] = async (
    { text, timeout_ms: timeoutMs },
    { dueMs, signal },
  ) => {
    const beganAtMs = clock.now()
    try {
      const rows = await within(clock, { timeoutMs, dueMs, signal }, (context) =>
        Array.fromAsync(database.search(text, context)),
      )
      return { rows, execution_time_ms: Math.round(clock.now() - beganAtMs) }
    } catch (error) {
      if (!(error instanceof RpcError && error.code === 'DEADLINE_EXCEEDED')) throw error
      throw new RpcError('DEADLINE_EXCEEDED', 'Query timed out', { mayHaveHappened: true, cause: error })
    }
  }
  return {
    query: async (request, context) => (await execute(request, context)).rows,
    execute_query: execute,
    rows: ({ text }, context) => database.search(text, context),
    health_check: healthCheck({
      clock,
      checks: { database: (context) => database.ping(context) },
      timeoutMs: PING_MS_MAX,
    }),
  }
}
