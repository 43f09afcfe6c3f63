/** Helpers for the tests of `sim.postgres`. */
import pg from 'pg'
import { type PostgresOptions, type Sim, simulate } from 'quorum/sim'
import { CALM } from '../support.ts'

/** A connection whose `ask` returns the rows as text, or else the command's tag, or the SQLSTATE of an error. */
export type Client = pg.Client & { ask(sql: string, values?: unknown[]): Promise<string> }

export async function connect(
  connectionString = 'postgres://postgres@db/db',
  options?: pg.ClientConfig,
): Promise<Client> {
  const client = new pg.Client({ connectionString, types: { getTypeParser: () => String }, ...options })
  await client.on('error', () => {}).connect()
  const format = ({ rows, command, rowCount }: pg.QueryArrayResult) =>
    rows.join(' ') || `${command} ${rowCount ?? ''}`.trim()
  const ask = (text: string, values: unknown[] = []) =>
    client.query({ text, values, rowMode: 'array' }).then(
      (results) => [results].flat().map(format).join('; '),
      (error) => `error ${error.code}`,
    )
  return Object.assign(client, { ask })
}

/** Runs `program` in a client next to the database `db`, without faults. The simulator checks that the run repeats. */
export async function withDatabase<T>(init: PostgresOptions['init'], program: (sim: Sim) => Promise<T>): Promise<T> {
  const results: T[] = []
  await simulate(CALM, (sim) => {
    sim.postgres('db', { init })
    sim.client('ada', async () => results.push(await program(sim)))
  })
  return results.at(-1) as T // the simulation passed, so the client finished
}
