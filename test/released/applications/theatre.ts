/** An application for release 0.1.0 of `quorum/client`. Never adapt it to a later release. */
import { setTimeout as work } from 'node:timers/promises'
import { connect, distributedLock, fencedValue, type SagaStep, saga, transactions } from 'quorum/client'

const connection = await connect({ nodes: process.argv.slice(2), timeoutMs: 60_000 })

/** The application's own client, which logs the writes to seats. */
const kv: Parameters<typeof transactions>[0] = {
  get: (key, options) => connection.get(key, options),
  set(key, value, options) {
    if (String(key).includes('seat:')) console.log('audit:', key)
    return connection.set(key, value, options)
  },
  delete: (key, options) => connection.delete(key, options),
  increment: (key, by) => connection.increment(key, by),
  list: (prefix, options) => connection.list(prefix, options),
  transaction: (transaction) => connection.transaction(transaction),
  watch: (prefix, options) => connection.watch(prefix, options),
  close: () => connection.close(),
}
const db = transactions(kv)
const nameOf = (error: Error) => error.name

// Two buyers want the same seat.
const [ada, ben] = [await db.begin(), await db.begin()]
ada.set('seat:12', (await ada.get('seat:12')) ?? 'ada')
await ada.commit()
ben.set('seat:12', (await ben.get('seat:12')) ?? 'ben')
console.log('second buyer:', await ben.commit().catch(nameOf))

// The nightly report outlasts its lease, while carts come and go.
const [lock, status] = [distributedLock(kv, 'nightly'), fencedValue(kv, 'nightly')]
const lease = await lock.acquire(1_000, 0)
if (lease === undefined) throw new Error('the report is already running')
await db.run((each) => each.set('cart:0', 'seat 13'))
const report = await transactions(connection).begin()
for (let cart = 0; cart < 8; cart++) {
  await db.run((each) => [each.delete(`cart:${cart}`), each.set(`cart:${cart + 1}`, 'seat 14')])
  await work(1_000)
}
report.set('report', `${await report.get('seat:12')}, ${await report.get('cart:0')}, ${await report.get('cart:1')}`)
await report.commit()
console.log('report:', await (await db.begin()).get('report'))
const renewed = await lock.renew(lease)
console.log('renewed late:', renewed?.token === lease.token, 'released:', await lock.release(renewed ?? lease))
await status.write((await lock.acquire(1_000, 0))?.token ?? 0, 'next night')
console.log('earlier holder:', await lock.renew(lease), await status.read(lease.token).catch(nameOf))

// A buyer submits an order twice, and another buyer's card is declined.
async function takeOrders(): Promise<void> {
  const effects = new Set<string>()
  const step = (name: string, result: 'done' | 'rejected'): SagaStep => ({
    name,
    async run(key) {
      if (result === 'done') effects.add(key)
      return result
    },
    compensate: async (key) => void effects.delete(key),
  })
  const order = (id: string, card: 'done' | 'rejected') => saga(kv, id, [step('seat', 'done'), step('card', card)])
  console.log(
    'orders:',
    ...(await Promise.all([order('1', 'done'), order('1', 'done'), order('2', 'rejected')])),
    ...effects,
  )
}
await takeOrders()
await kv.close()
