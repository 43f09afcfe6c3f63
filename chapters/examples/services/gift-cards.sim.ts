/** Ada and Ben share a gift card that is worth three tickets. Each orders two, through a different instance. */
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import type { Sim } from 'quorum/sim'
import { type Card, startGiftCards } from './gift-cards.ts'
import { check, send } from './testing.ts'

const VALUE = 30
const PRICE = 10
const FRAUD_CHECK_MS = 100
const BLOCKED_MS_MAX = 60_000
/** During the fraud check, and then often enough to find the instance waiting for each of its next commands. */
const PAUSES_MS = [FRAUD_CHECK_MS / 2, ...[0.1, 10, 20, 30, 40].map((afterMs) => FRAUD_CHECK_MS + afterMs)]

async function issueCard(): Promise<void> {
  const redis = new Redis('redis://db:6379')
  await redis.set('card:xmas', JSON.stringify({ balance: VALUE, orders: [] }))
  redis.disconnect()
}

/** Adds the store, the shops and the invariants. Returns a function that places a customer's two orders. */
function addShops(sim: Sim, onFraudCheck = () => {}): (customer: string, shop: string) => Promise<void> {
  const paid: string[] = []
  let isIssued = false
  sim.kv('db')
  for (const shop of ['shop-1', 'shop-2']) {
    sim.server(shop, async () => {
      if (!isIssued) {
        isIssued = true
        await issueCard() // the clients and the faults start once both shops listen
      }
      startGiftCards('redis://db:6379', () => {
        onFraudCheck()
        return setTimeout(FRAUD_CHECK_MS, false)
      })
    })
  }

  sim.always('a card never pays more than its value', () => {
    return paid.length * PRICE <= VALUE || `a card worth ${VALUE} paid ${PRICE} each for ${paid.join(', ')}`
  })
  sim.atEnd('the card is used up', async () => {
    const card: Card = JSON.parse((await new Redis('redis://db:6379').get('card:xmas')) ?? '{}')
    const spent = paid.length * PRICE
    return (spent === VALUE && card.balance === 0) || `the card paid ${spent} of ${VALUE}, and has ${card.balance} left`
  })

  return async (customer, shop) => {
    for (const order of [`${customer}-1`, `${customer}-2`]) {
      const [status] = await send('POST', `http://${shop}/cards/xmas`, JSON.stringify({ order, amount: PRICE }))
      if (status === 200) paid.push(order)
    }
  }
}

function shareCard(sim: Sim): void {
  const placeOrders = addShops(sim)
  sim.client('ada', () => placeOrders('ada', 'shop-1'))
  sim.client('ben', () => placeOrders('ben', 'shop-2'))
}

/** Pauses Ada's instance, `pauseAfterMs` after its first fraud check has begun, until Ben has finished. */
function stallInstance(sim: Sim, pauseAfterMs: number): void {
  let fraudChecks = 0
  let isBenWaiting = false
  let hasStalled = false
  const placeOrders = addShops(sim, () => {
    if (++fraudChecks === 1) sim.at(sim.nowMs + pauseAfterMs, () => sim.pause('shop-1'))
  })
  sim.client('ada', () => placeOrders('ada', 'shop-1'))
  sim.client('ben', async () => {
    await setTimeout(1_000)
    isBenWaiting = true
    hasStalled = fraudChecks > 0
    await placeOrders('ben', 'shop-2')
    isBenWaiting = false
    sim.resume('shop-1')
  })

  sim.sometimes('Ada’s order gets its fraud check within a second', () => hasStalled)
  sim.always('a paused instance blocks a card for less than a minute', () => {
    return !isBenWaiting || sim.nowMs < BLOCKED_MS_MAX || 'shop-1 is still paused, and Ben is still waiting at shop-2'
  })
}

await check(
  {},
  shareCard,
  PAUSES_MS.map((pauseAfterMs) => (sim) => stallInstance(sim, pauseAfterMs)),
)
