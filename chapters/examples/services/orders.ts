/**
 * Takes orders for paper tickets. `PUT /orders/ada-1` with an address stores an order, and `GET` returns it.
 *
 * The mail room sends the tickets for each order that appears in the Redis stream `orders`. It ignores duplicates.
 */
import { Redis } from 'ioredis'
import { pool, transaction } from './database.ts'
import { type Reply, serve } from './http.ts'

const redis = new Redis(process.env.REDIS_URL ?? '', { socketTimeout: 2_000 })
redis.on('error', (error) => console.error(error.message))

async function place(id: string, address: string): Promise<Reply> {
  await transaction(async (db) => {
    await db.query('INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, address])
  })
  await redis.xadd('orders', '*', 'id', id)
  return [200, 'ordered']
}

async function find(id: string): Promise<Reply> {
  const { rows } = await pool.query('SELECT address FROM orders WHERE id = $1', [id])
  return rows.length === 0 ? [404, 'no such order'] : [200, rows[0].address]
}

serve(({ method, id, body }) => (method === 'PUT' ? place(id, body) : find(id)))
