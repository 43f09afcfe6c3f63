/** Sells standing room. `PUT /sales/ada-1` with the name of a show buys one ticket, and may be repeated. */
import { transaction } from './database.ts'
import { type Reply, serve } from './http.ts'

serve(({ id, body: show }) =>
  transaction(async (db): Promise<Reply> => {
    const { rows } = await db.query('SELECT remaining FROM shows WHERE name = $1', [show])
    if (rows.length === 0) return [404, 'no such show']
    const earlier = await db.query('SELECT id FROM sales WHERE id = $1', [id])
    if (earlier.rowCount === 1) return [200, 'sold']
    if (rows[0].remaining === 0) return [409, 'sold out']
    await db.query('INSERT INTO sales VALUES ($1, $2)', [id, show])
    await db.query('UPDATE shows SET remaining = $1 WHERE name = $2', [rows[0].remaining - 1, show])
    return [200, 'sold']
  }),
)
