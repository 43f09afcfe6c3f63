/** The PostgreSQL clients in the table of `docs/sim.md`. With each, two clients compete for the same rows. */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { eq } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import { integer, pgTable, text } from 'drizzle-orm/pg-core'
import knex from 'knex'
import pg from 'pg'
import postgres from 'postgres'
import type { Setup } from 'quorum/sim'
import { retry } from '../retry.ts'

const init = 'create table seats (id int primary key, buyer text)'
const seats = pgTable('seats', { id: integer(), buyer: text() })
const TIMEOUT_MS = 5_000

/** Takes a seat if it is free, and returns its row. */
type Claim = (id: number, buyer: string) => Promise<readonly { readonly buyer?: string | null }[]>

function claiming(open: (url: string) => Claim): Setup {
  return (sim) => {
    const { url } = sim.postgres('db', { init })
    const won: number[] = []
    const timeout = () => setTimeout(TIMEOUT_MS).then(() => Promise.reject(new Error('timed out')))
    for (const buyer of ['ada', 'ben']) {
      sim.client(buyer, async () => {
        const claim = open(url)
        for (const id of [1, 2]) {
          const [row] = await retry(() => Promise.race([claim(id, buyer), timeout()]))
          if (row?.buyer === buyer) won.push(id)
        }
      })
    }
    sim.atEnd('each seat has one buyer', () => assert.deepEqual(won.sort(), [1, 2]))
  }
}

function openPool(connectionString: string): pg.Pool {
  return new pg.Pool({ connectionString }).on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
}

export const POSTGRES_LIBRARIES: Readonly<Record<string, Setup>> = {
  pg: claiming((url) => {
    const pool = openPool(url)
    return async (id, buyer) => {
      await pool.query('insert into seats values ($1, $2) on conflict do nothing', [id, buyer])
      return (await pool.query({ name: 'owner', text: 'select buyer from seats where id = $1' }, [id])).rows
    }
  }),
  postgres: claiming((url) => {
    const sql = postgres(url)
    return (id, buyer) =>
      sql.begin(async (transaction) => {
        await transaction`insert into seats values (${id}, ${buyer}) on conflict do nothing`
        return transaction`select buyer from seats where id = ${id}`
      })
  }),
  knex: claiming((url) => {
    const db = knex({ client: 'pg', connection: url })
    return (id, buyer) =>
      db.transaction(async (transaction) => {
        await transaction('seats').insert({ id, buyer }).onConflict().ignore()
        return transaction('seats').where({ id })
      })
  }),
  'drizzle-orm': claiming((url) => {
    const db = drizzle(openPool(url))
    return (id, buyer) =>
      db.transaction(async (transaction) => {
        await transaction.insert(seats).values({ id, buyer }).onConflictDoNothing()
        return transaction.select().from(seats).where(eq(seats.id, id))
      })
  }),
}
