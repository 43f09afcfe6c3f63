/** The transactions that `quorum/client` exports. They use a connected client and the real clock. */
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import type { BasicClient } from '#production/client/api'
import { requireClient } from '#transactions/client-keys'
import type { TransactionsOptions } from '#transactions/cluster/options'
import { ClusterTransactions } from '#transactions/cluster/transactions'
import { distributedLock, fencedValue } from '#transactions/locks.node'
import { saga } from '#transactions/sagas.node'

/**
 * Returns an object that starts transactions with snapshot isolation. A transaction's keys can be in different shards.
 */
export function transactions(client: BasicClient, options: TransactionsOptions = {}): ClusterTransactions {
  requireClient(client)
  const random = new Random(Math.floor(Math.random() * 2 ** 32))
  return new ClusterTransactions(client, { clock: new RealClock(), random, wallClockMs: Date.now }, options)
}

export {
  /** @deprecated Import it from `#transactions/locks.node`. */
  distributedLock,
  /** @deprecated Import it from `#transactions/locks.node`. */
  fencedValue,
  /** @deprecated Import it from `#transactions/sagas.node`. */
  saga,
}
