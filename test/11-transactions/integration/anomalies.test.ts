/** Runs the same interleavings on our transactions and on PostgreSQL, and compares everything that clients observe. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { WriteConflict } from '#transactions/errors'
import type { Transaction } from '#transactions/transaction'
import { ANOMALIES, type Observation, observeScript, type Session } from '../fixtures/anomalies.ts'
import { World } from '../fixtures/builders.ts'
import { NO_POSTGRES, PostgresServer } from '../fixtures/postgres-server.ts'

function sessionIn(world: World): Session {
  let transaction: Transaction
  return {
    async begin() {
      transaction = await world.client().begin()
    },
    get: (key) => transaction.get(key),
    set: async (key, value) => transaction.set(key, value),
    commit: () =>
      transaction.commit().then(
        () => true,
        (error) => (error instanceof WriteConflict ? false : Promise.reject(error)),
      ),
    abort: async () => {},
  }
}

async function observeAll(open: () => Session): Promise<readonly Observation[]> {
  const sessions = [open(), open(), open()]
  const observations: Observation[] = []
  for (const { script } of ANOMALIES) observations.push(await observeScript(script, sessions))
  return observations
}

test('our transactions behave like PostgreSQL at repeatable read', async (context) => {
  await using postgres = await PostgresServer.start()
  if (postgres === undefined) return context.skip(NO_POSTGRES)
  const world = await World.create()
  const columns = new Map([['ours', await observeAll(() => sessionIn(world))]])
  for (const level of ['repeatable read', 'read committed', 'serializable'])
    columns.set(level, await observeAll(() => postgres.session(level)))
  expect(columns.get('ours')).toEqual(columns.get('repeatable read'))

  const line = (name: string, cells: readonly string[]) =>
    `${name.padEnd(25)}${cells.map((cell, index) => cell.padEnd(index === 0 ? 9 : 17)).join('')}`.trimEnd()
  const rows = ANOMALIES.map(({ name, occurs }, index) =>
    line(
      name,
      [...columns.values()].map((column) => (occurs(column[index] ?? expect.fail('no result')) ? 'occurs' : '-')),
    ),
  )
  const table = [line('', ['', 'PostgreSQL:']), line('', [...columns.keys()]), ...rows]
  await expect(`${table.join('\n')}\n`).toMatchFileSnapshot('../golden/anomalies.txt')
}, 120_000)
