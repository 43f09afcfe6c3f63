/** The connection pool of the services that use PostgreSQL. None of their bugs is in this file. */
import pg from 'pg'

const TIMEOUT_MS = 2_000

/** Connects to `DATABASE_URL`. */
export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: TIMEOUT_MS,
  query_timeout: TIMEOUT_MS,
})
// Without these listeners, a broken connection would end the process.
pool.on('error', () => {}).on('connect', (client) => client.on('error', (error) => console.error(error.message)))

/** Runs `work` between `BEGIN` and `COMMIT`. After an error it closes the connection, which rolls an open transaction back. */
export async function transaction<T>(work: (client: pg.PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    const result = await work(client)
    await client.query('COMMIT')
    client.release()
    return result
  } catch (error) {
    client.release(true)
    throw error
  }
}
