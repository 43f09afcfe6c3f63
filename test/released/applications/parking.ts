/** An application for release 0.8.0 of `quorum/client`. Never adapt it to a later release. */
import * as quorum from 'quorum/client'

const kv = await quorum.connect({ nodes: process.argv.slice(2), timeoutMs: 60_000 })
const garage = quorum.transactions(kv, { attemptsMax: 50 })

function changeFreeSpaces(by: number): Promise<void> {
  return garage.run(async (transaction) => {
    await transaction.set('free', String(Number((await transaction.get('free')) ?? 0) + by))
  })
}
await Promise.all([2, 3].map(changeFreeSpaces))

// A saga that has completed doesn't take a second space when it is started again.
const steps = [
  { name: 'space', run: () => changeFreeSpaces(-1).then(() => 'done' as const), compensate: () => changeFreeSpaces(1) },
]
for (const ticket of ['1', '2', '1']) console.log(`ticket ${ticket}:`, await quorum.saga(kv, ticket, steps))
console.log('free:', await garage.run((transaction) => transaction.get('free')))
await kv.close()
