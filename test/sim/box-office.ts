/** Runs `chapters/examples/box-office.ts` in a simulation: two offices, a cluster, and buyers who compete for the seats. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as http from 'node:http'
import * as client from 'quorum/client'
import type { Setup } from 'quorum/sim'
import { transform } from 'sucrase'
import { retry } from './retry.ts'

/** Every buyer tries to buy every seat. */
const SEATS = 5
/** The buyers take turns in using the two offices. */
const BUYERS: readonly string[] = ['ada', 'ben', 'cleo']
const TIMEOUT_MS = 3_000

/** The example's text. */
export const BOX_OFFICE = readFileSync(new URL('../../chapters/examples/box-office.ts', import.meta.url), 'utf8')

/** The example with a bug: a buyer who repeats a successful request is told that the seat is sold. */
export const WITHOUT_IDEMPOTENCE = BOX_OFFICE.replace('results[0]?.entry?.value === buyer', 'false')

/** The example is a program with top-level state. As the body of a function, it can start again after each crash. */
function asFunction(source: string): () => Promise<void> {
  const { code } = transform(source, { transforms: ['typescript', 'imports'] })
  const modules: Readonly<Record<string, object>> = { 'node:http': http, 'quorum/client': client }
  const own = { env: { NODES: 'db-1:8380,db-2:8380,db-3:8380', PORT: '80' }, once: () => {} }
  const main = new Function('require', 'process', `return (async () => {${code}\n})()`)
  return () => main((name: string) => modules[name], own)
}

/** Returns the buyer's status, 200, 201 or 409, once the office has given a definite one. */
export function buy(office: string, seat: number, buyer: string): Promise<number> {
  return retry(async () => {
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const response = await fetch(`${office}/seats/${seat}?buyer=${buyer}`, { method: 'PUT', signal })
    if (response.status > 500) throw new Error(await response.text())
    await response.text()
    return response.status
  })
}

/** Returns the system, with `source` as the offices' program. */
export function boxOffice(source: string): Setup {
  const main = asFunction(source)
  return (sim) => {
    const sales: (readonly [seat: number, buyer: string])[] = []
    sim.kv('db')
    // The program exits if it can't reach the cluster when it starts, and its supervisor starts it again.
    for (const office of ['office-0', 'office-1']) sim.server(office, () => retry(main))
    for (const [index, buyer] of BUYERS.entries()) {
      sim.client(buyer, async () => {
        for (let seat = 1; seat <= SEATS; seat++) {
          const status = await buy(`http://office-${index % 2}`, seat, buyer)
          assert.ok([200, 201, 409].includes(status), `${buyer} got status ${status}`)
          if (status < 300) sales.push([seat, buyer])
        }
      })
    }
    sim.always('no seat has two buyers', () => new Set(sales.map(([seat]) => seat)).size === sales.length)
    sim.atEnd('the list of seats matches what the buyers were told', async () => {
      const listed = await retry(async () => {
        const response = await fetch('http://office-0/seats')
        assert.equal(response.status, 200)
        return response.json()
      })
      assert.deepEqual(listed, { sold: SEATS, buyers: Object.fromEntries(sales) })
    })
  }
}
