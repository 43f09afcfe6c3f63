/** Four customers, one after another, ask two replicas for three tickets. */
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { check, send } from './testing.ts'

const CUSTOMERS = ['ada', 'ben', 'eve', 'max']
const TICKETS = 3
const INTERVAL_MS = 150
const init = readFileSync(new URL('inventory.sql', import.meta.url), 'utf8')

// Several long pauses in a row can hold a customer up for minutes.
await check({ timeLimitMs: 600_000 }, (sim) => {
  const buyers: string[] = []

  const env = { DATABASE_URL: sim.postgres('db', { init }).url }
  for (const name of ['shop-1', 'shop-2']) sim.process(name, new URL('inventory.ts', import.meta.url), { env })
  for (const [index, customer] of CUSTOMERS.entries()) {
    sim.client(customer, async () => {
      await setTimeout(index * INTERVAL_MS)
      const [status] = await send('PUT', `http://shop-${1 + (index % 2)}/sales/${customer}-1`, 'hamlet')
      if (status === 200) buyers.push(customer)
    })
  }

  sim.always(
    'the show is not oversold',
    () => buyers.length <= TICKETS || `${buyers.join(', ')} share ${TICKETS} tickets`,
  )
  sim.atEnd('the show sells out', () => buyers.length === TICKETS || `only ${buyers.length} customers got a ticket`)
})
