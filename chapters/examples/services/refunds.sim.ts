/** The manager cancels a show for which Ada has two orders. Two workers refund them. */
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { Queue } from 'bullmq'
import pg from 'pg'
import { check } from './testing.ts'

const ORDERS = ['ada-1', 'ada-2']
const CENTS = 4_500
const init = readFileSync(new URL('refunds.sql', import.meta.url), 'utf8')

await check({ timeLimitMs: 600_000 }, (sim) => {
  const env = { DATABASE_URL: sim.postgres('db', { init }).url, REDIS_URL: sim.redis('queue').url }
  const connection = { url: env.REDIS_URL, maxRetriesPerRequest: null, socketTimeout: 15_000 }
  const openQueue = () => new Queue('refunds', { connection }).on('error', () => {})

  for (const name of ['worker-1', 'worker-2'])
    sim.process(name, new URL('refunds.ts', import.meta.url), { env, share: ['bullmq', 'pg'] })
  sim.client('manager', async () => {
    const queue = openQueue()
    // BullMQ ignores a job whose ID it already has, so no order is queued twice.
    for (const order of ORDERS)
      await queue.add(
        'refund',
        { order, customer: 'ada', cents: CENTS },
        { jobId: order, attempts: 30, backoff: 3_000 },
      )
  })

  sim.atEnd('every order is refunded once', async () => {
    const queue = openQueue()
    while ((await queue.getJobCountByTypes('completed', 'failed')) < ORDERS.length) await setTimeout(10_000)
    const { rows } = await new pg.Pool({ connectionString: env.DATABASE_URL }).query('SELECT cents FROM accounts')
    return (
      rows[0].cents === ORDERS.length * CENTS || `Ada paid ${ORDERS.length * CENTS} cents, and got ${rows[0].cents}`
    )
  })
})
