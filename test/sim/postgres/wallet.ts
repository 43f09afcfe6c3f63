/** A service on Express and pg with two bugs to choose from, and its test. The benchmark also runs both on real processes. */
import pg from 'pg'
import type { Setup } from 'quorum/sim'
import { retry } from '../retry.ts'

export const SCHEMA = `create table accounts (id int primary key, balance int not null);
  create table deposits (key text primary key, at timestamptz default now(), receipt uuid default gen_random_uuid());
  insert into accounts values (1, 0)`

/** The entry file. Each deposit adds 1 to the balance. */
export const WALLET = `const { Pool } = require('pg')
const pool = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000, query_timeout: 2000 })
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}))
const app = require('express')()
app.put('/deposits/:key', async (request, response) => {
  const db = await pool.connect()
  try {
    await db.query('begin')
    const added = await db.query('insert into deposits values ($1) on conflict do nothing returning *', [request.params.key])
    const { rows } = await db.query('select balance from accounts where id = 1 for update')
    await db.query('update accounts set balance = $1 where id = 1', [rows[0].balance + added.rowCount])
    await db.query('commit')
    db.release()
    response.sendStatus(204)
  } catch (error) {
    db.release(error)
    response.sendStatus(503)
  }
})
const server = app.listen(process.env.PORT, '127.0.0.1', () => console.log(server.address().port))`

export const BUGS = {
  'lost update': WALLET.replace(' for update', ''),
  'lost COMMIT': WALLET.replace('added.rowCount', '1'),
} as const

export const CUSTOMERS: readonly string[] = ['ada', 'ben']
const DEPOSITS = 3
const TIMEOUT_MS = 5_000

/** Makes a customer's deposits, and repeats each until it is confirmed. */
export async function deposit(origin: string, customer: string): Promise<void> {
  for (let number = 1; number <= DEPOSITS; number++) {
    await retry(async () => {
      const response = await fetch(`${origin}/deposits/${customer}-${number}`, {
        method: 'PUT',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      })
      if (!response.ok) throw new Error(await response.text())
    })
  }
}

/** Returns true, or the wrong balance. */
export async function checkBalance(url: string): Promise<true | string> {
  const db = new pg.Client(url)
  await db.connect()
  const { rows } = await db.query('select balance from accounts')
  await db.end()
  return rows[0].balance === CUSTOMERS.length * DEPOSITS || `the balance is ${rows[0].balance}`
}

/** Each customer has a replica of `entryFile`. */
export function wallets(entryFile: string): Setup {
  return (sim) => {
    const { url } = sim.postgres('db', { init: SCHEMA })
    for (const [index, customer] of CUSTOMERS.entries()) {
      sim.process(`wallet-${index + 1}`, entryFile, { env: { PORT: 80, DATABASE_URL: url } })
      sim.client(customer, () => deposit(`http://wallet-${index + 1}`, customer))
    }
    sim.atEnd('each deposit counts once', () => checkBalance(url))
  }
}
