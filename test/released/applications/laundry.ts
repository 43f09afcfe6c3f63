/** An application that uses `quorum/client` as the last release's pages show. */
import { connect, transactions, withLock } from 'quorum/client'

const kv = await connect({ nodes: process.argv.slice(2), timeoutMs: 60_000 })
const laundry = transactions(kv, { attemptsMax: 50 })

function wash(): Promise<void> {
  return withLock(kv, 'machine', { leaseMs: 60_000, waitMs: 60_000 }, () =>
    laundry.run(async (transaction) => {
      const loads = Number((await transaction.get('loads')) ?? 0)
      await transaction.set('loads', String(loads + 1))
    }),
  )
}
await Promise.all(Array.from({ length: 3 }, wash))
console.log('loads:', await laundry.run((transaction) => transaction.get('loads')))
await kv.close()
