/** Ada looks at four shows, while a manager raises their prices from 40 to 55. The catalog is a fake. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { call, serve } from './http.ts'
import { startPrices } from './prices.ts'
import { check, send } from './testing.ts'

const SHOWS = ['hamlet', 'tosca', 'giselle', 'faust']
const INTERVAL_MS = 400
const STALL_MS_MAX = 60_000
const PATIENCE_MS_MAX = 30_000
/** Enough for a request and its response to cross the network. */
const MARGIN_MS = 25

function raisePrices(sim: Sim): void {
  const catalog = new Map(SHOWS.map((show) => [show, '40']))
  let catalogReads = 0
  sim.server('catalog', () =>
    serve(async ({ method, id, body }) => {
      if (method === 'PUT') catalog.set(id, body)
      else catalogReads++
      return [200, catalog.get(id) ?? '']
    }),
  )
  sim.server('shop', () => startPrices('http://catalog'))

  const forEachShow = (startMs: number, visit: (url: string) => Promise<unknown>) =>
    Promise.all(
      SHOWS.map(async (show, index) => {
        await setTimeout(startMs + index * INTERVAL_MS)
        await visit(`http://shop/prices/${show}`)
      }),
    )
  sim.client('ada', () => forEachShow(0, (url) => send('GET', url)))
  sim.client('manager', () => forEachShow(50, (url) => send('PUT', url, '55')))

  sim.atEnd('the shop shows the new prices', async () => {
    for (const show of SHOWS) {
      const [, price] = await send('GET', `http://shop/prices/${show}`)
      if (price !== '55' || catalog.get(show) !== '55')
        return `${show} costs ${price} in the shop, and ${catalog.get(show)} in the catalog`
    }
    return true
  })
  sim.atEnd('repeated reads come from the cache', async () => {
    const before = catalogReads
    for (const show of SHOWS) await send('GET', `http://shop/prices/${show}`)
    return catalogReads === before || `${catalogReads - before} repeated reads reached the catalog`
  })
}

/**
 * The catalog's response with the old price takes until the manager has been told that the new one is saved. If `isLong`, it
 * also takes almost as long as the shop waits, which the catalog learns by ignoring a request for another show.
 */
function stallResponse(sim: Sim, isLong: boolean): void {
  const url = 'http://shop/prices/hamlet'
  let price = '40'
  let patienceMs = isLong ? PATIENCE_MS_MAX : 0
  let stall: 'due' | 'begun' | 'over' = 'due'
  let isSaved = false
  let laterPrice: string | undefined
  sim.server('catalog', () =>
    createServer(async (request, response) => {
      const askedMs = sim.nowMs
      if (request.method === 'PUT') price = await text(request)
      const body = price
      if (request.url?.endsWith('/tosca')) {
        response.on('close', () => {
          patienceMs = Math.min(patienceMs, sim.nowMs - askedMs)
        })
        await setTimeout(PATIENCE_MS_MAX)
      } else if (request.method !== 'PUT' && stall === 'due') {
        stall = 'begun'
        sim.note(`reads ${price}, and is slow to send it`)
        await setTimeout(Math.max(0, patienceMs - MARGIN_MS))
        await until(() => isSaved || sim.nowMs > askedMs + STALL_MS_MAX)
        stall = 'over'
      }
      response.end(body)
    }).listen(80),
  )
  sim.server('shop', () => startPrices('http://catalog'))
  sim.client('customers', async () => {
    if (isLong) await call('GET', 'http://shop/prices/tosca', PATIENCE_MS_MAX).catch(() => setTimeout(MARGIN_MS))
    await send('GET', url)
    await until(() => isSaved && stall === 'over')
    if (isLong) await setTimeout(MARGIN_MS) // after a retry, the stalled response may still be on its way
    laterPrice = (await send('GET', url))[1]
  })
  sim.client('manager', async () => {
    await until(() => stall !== 'due')
    await send('PUT', url, '55')
    isSaved = true
  })

  sim.always('once a price is saved, new requests get that price', () => {
    return (laterPrice ?? '55') === '55' || `the shop had saved 55, and then returned ${laterPrice}`
  })
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await setTimeout(10)
}

await check({}, raisePrices, [(sim) => stallResponse(sim, false), (sim) => stallResponse(sim, true)])
