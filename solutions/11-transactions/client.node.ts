/** The transactions that `quorum/client` exports. They use a connected client and the real clock. */
import { randomUUID } from 'node:crypto'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import type { BasicClient } from '#production/client/api'
import { sharedState } from '#production/client/wrapped-client'
import { BACKGROUND_CLOCK } from '#transactions/background-clock.node'
import { requireClient } from '#transactions/client-keys'
import type { TransactionsOptions } from '#transactions/cluster/options'
import { SlowTransactions } from '#transactions/cluster/slow-transactions'
import { ClusterTransactions } from '#transactions/cluster/transactions'
import { distributedLock, fencedValue } from '#transactions/locks.node'
import { saga } from '#transactions/sagas.node'

/** A client makes one announcement for each namespace, even if the application calls `transactions` for every request. */
const SLOW_TRANSACTIONS = Symbol('slow transactions')

/**
 * Returns an object that starts transactions with snapshot isolation. A transaction's keys can be in different shards.
 */
export function transactions(client: BasicClient, options: TransactionsOptions = {}): ClusterTransactions {
  requireClient(client)
  const random = new Random(Math.floor(Math.random() * 2 ** 32))
  const slowIn = (prefix: string) => {
    const byPrefix = sharedState(client, SLOW_TRANSACTIONS, () => new Map<string, SlowTransactions>())
    const slow =
      byPrefix.get(prefix) ??
      new SlowTransactions({ client, prefix, id: randomUUID(), clock: BACKGROUND_CLOCK, wallClockMs: Date.now })
    byPrefix.set(prefix, slow)
    return slow
  }
  return new ClusterTransactions(client, { clock: new RealClock(), random, wallClockMs: Date.now, slowIn }, options)
}

export {
  /** @deprecated Import it from `#transactions/locks.node`. */
  distributedLock,
  /** @deprecated Import it from `#transactions/locks.node`. */
  fencedValue,
  /** @deprecated Import it from `#transactions/sagas.node`. */
  saga,
}
