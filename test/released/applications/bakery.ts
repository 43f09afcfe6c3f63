/** An application for release 0.9.0 of `quorum/client`. Never adapt it to a later release. */
import { connect, saga, transactions } from 'quorum/client'

const kv = await connect({ nodes: process.argv.slice(2), timeoutMs: 60_000 })
const shelf = transactions(kv, { attemptsMax: 50 })
await shelf.run((transaction) => transaction.set('loaves', '2'))

function takeLoaf(): Promise<boolean> {
  return shelf.run(async (transaction) => {
    const loaves = Number(await transaction.get('loaves'))
    if (loaves > 0) await transaction.set('loaves', String(loaves - 1))
    return loaves > 0
  })
}
const served = await Promise.all([takeLoaf(), takeLoaf(), takeLoaf()])
console.log('served:', served.filter(Boolean).length)

const stock = (loaves: string): Promise<void> => shelf.run((transaction) => transaction.set('loaves', loaves))
const bake = { name: 'bake', run: () => stock('12').then(() => 'done' as const), compensate: () => stock('0') }
console.log('batch:', await saga(kv, 'morning', [bake]))
console.log('loaves:', await shelf.run((transaction) => transaction.get('loaves')))
await kv.close()
