/** A worker that refunds the orders of a cancelled show, as credit in the customer's account. Each order is one job. */
import { type Job, Worker } from 'bullmq'
import { transaction } from './database.ts'

async function refund(job: Job<{ order: string; customer: string; cents: number }>): Promise<void> {
  const { order, customer, cents } = job.data
  console.log(`refunds ${order}`)
  await transaction(async (db) => {
    await db.query('UPDATE accounts SET cents = cents + $1 WHERE customer = $2', [cents, customer])
  })
}

const connection = { url: process.env.REDIS_URL ?? '', socketTimeout: 15_000 }
const worker = new Worker('refunds', refund, { connection, maxStalledCount: 10 })
worker.on('error', (error) => console.error(error.message))
process.on('SIGTERM', () => worker.close().finally(() => process.exit()))
