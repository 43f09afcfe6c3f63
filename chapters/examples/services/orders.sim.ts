/** Ada places three orders. She doesn't repeat one that fails, but looks later which of them the shop lists. */
import { readFileSync } from 'node:fs'
import { Redis } from 'ioredis'
import { call } from './http.ts'
import { check, send } from './testing.ts'

const ORDERS = ['ada-1', 'ada-2', 'ada-3']
const TIMEOUT_MS = 3_000
const init = readFileSync(new URL('orders.sql', import.meta.url), 'utf8')

// The database needs up to 22 seconds to release the locks of a client that has lost power.
await check({ settleMs: 30_000 }, (sim) => {
  const confirmed = new Set<string>()

  const env = { DATABASE_URL: sim.postgres('db', { init }).url, REDIS_URL: sim.redis('events').url }
  sim.process('shop', new URL('orders.ts', import.meta.url), { env, share: ['ioredis', 'pg'] })
  sim.client('ada', async () => {
    for (const order of ORDERS) {
      await call('PUT', `http://shop/orders/${order}`, TIMEOUT_MS, '12 Mill Lane').then(
        () => confirmed.add(order),
        () => sim.note(`doesn't know whether ${order} was placed`),
      )
    }
  })

  sim.sometimes('all orders are confirmed', () => confirmed.size === ORDERS.length)
  sim.atEnd('the shop and the mail room have the same orders', async () => {
    const events = await new Redis(env.REDIS_URL).xrange('orders', '-', '+')
    for (const order of ORDERS) {
      const isListed = (await send('GET', `http://shop/orders/${order}`))[0] === 200
      const isMailed = events.some(([, fields]) => fields.includes(order))
      if (isListed && !isMailed) return `the shop lists ${order}, but the mail room never received it`
      if (!isListed && isMailed) return `the mail room sends tickets for ${order}, which the shop doesn't list`
      if (!isListed && confirmed.has(order)) return `the shop confirmed ${order}, and lost it`
    }
    return true
  })
})
