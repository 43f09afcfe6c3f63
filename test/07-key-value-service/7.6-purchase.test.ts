import { describe, expect, test } from 'vitest'
import { SEATS } from '#box-office/house'
import type { Claim, Order } from '#key-value-service/purchase.node'
import { DECLINED_CARD } from '#networking/bank/ledger'
import { expectRejection, expectResult } from '../03-networking/fixtures/bank-scenario.ts'
import { show } from '../harness/input.ts'
import { RIVAL, withEveryFault } from './fixtures/purchase-faults.ts'
import { ADA, BEN, resultOf, withShop } from './fixtures/purchase-scenario.ts'

const MEANINGS = new Map<unknown, string>([
  [true, ' (this order has the seat)'],
  [false, ' (another order has the seat)'],
])

const claimOf = ({ order, buyer }: Order): Claim => ({ order, buyer })

/** Fails with `rule` unless the claim resolves to `isWon`. */
async function expectClaim(claim: Promise<boolean>, isWon: boolean, rule: string): Promise<void> {
  const inWords = (result: unknown) => `claim returned ${show(result)}${MEANINGS.get(result) ?? ''}`
  expect(inWords(await resultOf(claim, rule)), rule.replace(/\.$/, '')).toBe(inWords(isWon))
}

describe('a claim', () => {
  test('takes a free seat, and leaves a taken seat alone', () =>
    withShop(async (shop, scenario) => {
      const first = { order: 'ada-1', buyer: 'Ada "A" O\\Neil' }
      await expectClaim(shop.claim('C12', first), true, 'C12 is free, so Ada gets it.')
      await expectClaim(shop.claim('C12', claimOf(BEN)), false, 'Ada has C12, so Ben cannot get it.')
      expect(
        scenario.owners.get('C12'),
        'the key seat:C12 must hold the first claim, as JSON with its order and buyer',
      ).toBe('ada-1')
      expect(
        JSON.parse(scenario.values.get('seat:C12') ?? ''),
        'the key seat:C12 must hold the first claim, as JSON with its order and buyer',
      ).toEqual(first)
    }))

  test('has one winner when another shop writes the seat a moment earlier', () =>
    withShop(async (shop, scenario) => {
      scenario.intercept = ({ name, subject }) => {
        if (name === 'SET' && subject === 'seat:C12') scenario.claimElsewhere(BEN)
        return undefined
      }
      const rule =
        "Another process took C12 for Ben just before Ada's SET arrived. Test and write in one command, with NX."
      await expectClaim(shop.claim('C12', claimOf(ADA)), false, rule)
      expect(scenario.owners.get('C12'), rule).toBe(BEN.order)
    }))

  test('recognizes its own order from an attempt at another shop', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      const rule =
        '(nil) says that a seat is taken, not by whom, so claim must read the owner. This very order took C12 earlier.'
      await expectClaim(shop.claim('C12', claimOf(ADA)), true, rule)
    }))

  test('recognizes its own order when ioredis sends the command twice', () =>
    withShop(async (shop, scenario) => {
      scenario.fail('SET', 'resent')
      const rule = 'The first copy of the SET took C12, so the second copy got (nil). The seat is still Ada’s.'
      await expectClaim(shop.claim('C12', claimOf(ADA)), true, rule)
    }))

  test('recognizes its own order by the ID alone', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      const rule =
        'Order ada-1 has C12, and comes again with the name Ada L. Compare the IDs, and not the whole claims.'
      await expectClaim(shop.claim('C12', { buyer: 'Ada L', order: ADA.order }), true, rule)
    }))

  test('tells two orders apart by their IDs', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere({ ...ADA, order: 'ada-12' })
      const rule = 'C12 belongs to order ada-12, from another customer named Ada. Compare the whole order IDs.'
      await expectClaim(shop.claim('C12', claimOf(ADA)), false, rule)
    }))

  test('keeps two claims at once apart', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      scenario.claimElsewhere({ ...ADA, order: 'ada-2', seat: 'A1' })
      const rule =
        'Order ada-1 has C12, and ada-2 has A1. One shop claims C12 for ada-1 and A1 for Ben at once, so each call needs its own variables.'
      await Promise.all([
        expectClaim(shop.claim('C12', claimOf(ADA)), true, rule),
        expectClaim(shop.claim('A1', claimOf(BEN)), false, rule),
      ])
    }))

  test('rejects while its write may still take effect', () =>
    withShop(async (shop, scenario) => {
      scenario.fail('SET', 'late')
      const rule =
        'The SET got UNCERTAIN, and can be committed even after a GET that finds nothing. So claim must reject.'
      await expectRejection(shop.claim('C12', claimOf(ADA)), rule)
    }))

  test('rejects if it cannot read who has the seat', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      scenario.fail('GET', 'refused')
      await expectRejection(
        shop.claim('C12', claimOf(ADA)),
        'C12 is taken and every GET fails, so the owner is unknown, and claim must reject.',
      )
    }))

  test('rejects if the store refuses the write but names no owner', () =>
    withShop(async (shop, scenario) => {
      scenario.intercept = ({ name }) => {
        if (name === 'SET') scenario.claimElsewhere(BEN)
        else scenario.loseClaim('C12')
        return undefined
      }
      const rule =
        'Every SET and every GET of C12 returns (nil). The store doesn’t say who has it, so claim must reject.'
      await expectRejection(shop.claim('C12', claimOf(ADA)), rule)
    }))
})

describe('a purchase', () => {
  test('sells a free seat, and charges the card before it replies', () =>
    withShop(async (shop, scenario) => {
      await scenario.expectReply(shop, ADA, [200], 'C12 is free, the card is valid, and nothing fails.')
      const payment = { seat: ADA.seat, card: ADA.card, cents: ADA.cents, charges: 1 }
      expect(
        scenario.paymentOf(ADA),
        'the bank must authorize the order’s seat, card and amount, and capture it once before the reply',
      ).toMatchObject(payment)
      const stored = JSON.parse(scenario.values.get('seat:C12') ?? '')
      expect(stored, 'seat:C12 must hold only the order’s ID and the buyer, and no card').toEqual(claimOf(ADA))
    }))

  test('refuses a taken seat, charges nothing, and releases the hold', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(BEN)
      await scenario.expectReply(
        shop,
        ADA,
        [409],
        'Ben already has C12, so Ada’s order must not be captured, and its hold must be cancelled before the 409.',
      )
    }))

  test('never takes the seat for a card that is declined', () =>
    withShop(async (shop, scenario) => {
      const rule = 'The bank declines Ada’s card. A claim cannot safely be undone, so ask the bank first.'
      await scenario.expectReply(shop, { ...ADA, card: DECLINED_CARD }, [402], rule)
      expect(scenario.calls, rule).not.toContainEqual({ name: 'SET', subject: 'seat:C12' })
      await scenario.expectReply(shop, BEN, [200], 'Ada’s card was declined, so C12 is still free for Ben.')
    }))

  test('blames the card only if the bank has declined it', () =>
    withShop(async (shop, scenario) => {
      const rule =
        "The bank refuses with 'invalid-cents'. Only 'card-declined' gets 402, and any other reason gets 422."
      await scenario.expectReply(shop, { ...ADA, cents: -1 }, [422], rule)
      expect([...scenario.owners.keys()], 'an order that the bank has refused must claim no seat').toEqual([])
    }))

  test('gives a repeated order the same reply, at any shop', () =>
    withShop(async (shop, scenario) => {
      const declined = { ...ADA, order: 'ada-2', seat: 'A1', card: DECLINED_CARD }
      for (const each of [shop, shop, scenario.newShop()]) {
        await scenario.expectReply(each, ADA, [200], 'Ada’s order has won C12, however often she sends it.')
        await scenario.expectReply(each, BEN, [409], 'Ben’s order has lost C12, however often he sends it.')
        await scenario.expectReply(each, declined, [402], 'This order’s card is declined, however often it comes.')
      }
    }))

  test('sells a seat once when several copies of two orders arrive together', () =>
    withShop(async (shop, scenario) => {
      const rule = 'Ada and Ben each send their order for C12 three times at once, and nothing fails.'
      const replies = [shop, shop, scenario.newShop()].flatMap((each) =>
        [ADA, BEN].map((order) => scenario.expectReply(each, order, [200, 409, 503], rule)),
      )
      expect(await Promise.all(replies), `${rule} One of them must get the seat`).toContain(200)
    }))

  test('carries out orders for different seats at once', () =>
    withShop(async (shop, scenario) => {
      const rule =
        'One shop gets orders for C12, A1 and A2 at once, of which the last has a declined card. Each call of buy needs its own variables.'
      await Promise.all([
        scenario.expectReply(shop, ADA, [200], rule),
        scenario.expectReply(shop, { ...BEN, seat: 'A1' }, [200], rule),
        scenario.expectReply(shop, { ...ADA, order: 'ada-2', seat: 'A2', card: DECLINED_CARD }, [402], rule),
      ])
    }))

  test('refuses an order ID that comes with another seat or card, and changes nothing', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      scenario.claimElsewhere({ ...BEN, seat: 'A2' })
      for (const state of ['is not paid yet', 'is paid']) {
        for (const change of [{ seat: 'A1' }, { seat: 'A2' }, { card: BEN.card }]) {
          const rule = `Order ada-1 has C12, and ${state}. Its ID comes again with ${JSON.stringify(change)}. Every order must go to the bank first, and a refusal other than a declined card must get 422.`
          await scenario.expectReply(shop, { ...ADA, ...change }, [422], rule)
          expect([...scenario.owners.keys()], `${rule} The seats that are taken`).toEqual(['C12', 'A2'])
        }
        await scenario.expectReply(shop, ADA, [200], 'Ada repeats her real order, whose first attempt took C12.')
      }
    }))
})

/** Who has Ada's seat when her order arrives. */
const STARTS: readonly (readonly [start: string, owner?: Order])[] = [
  ['the seat is free'],
  ['an earlier attempt has won', ADA],
  ['another order has the seat', RIVAL],
]

describe('with any fault at any call, every reply is true, and a retry gets a final one', () => {
  for (const [start, owner] of STARTS) {
    test(`if ${start}`, async () => {
      for (const shop of ['east', 'west'] as const) {
        await withEveryFault(async (run) => {
          if (owner !== undefined) run.claimElsewhere(owner)
          await run.buy('east', ADA)
          await run.heal()
          await run.buy(shop, ADA)
          await run.buy('east', BEN)
        })
      }
    })
  }

  test('if another customer orders the seat before the retry', () =>
    withEveryFault(async (run) => {
      await run.buy('east', ADA)
      await run.heal()
      await run.buy('east', BEN)
      await run.buy('east', ADA)
    }))
})

describe('reading the claims', () => {
  test('finds the sales of other shops, also after a seat was seen free', () =>
    withShop(async (shop, scenario) => {
      const expected = new Map<string, Claim>()
      await expectResult(shop.readClaims(SEATS), expected, 'All seats are free, so the map has no entries.')
      for (const seat of ['C12', 'J10', 'A1']) {
        const order = { ...ADA, order: `zoe-${seat}`, buyer: 'Zoë', seat }
        scenario.claimElsewhere(order)
        expected.set(seat, claimOf(order))
        const rule = `Other processes have taken ${[...expected.keys()].join(', ')}. Only the store knows of that, so readClaims must await a read of every seat on every call.`
        await expectResult(shop.readClaims(SEATS), expected, rule)
      }
    }))

  test('rejects if one seat cannot be read', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      scenario.intercept = ({ subject }) => (subject === 'seat:C12' ? 'refused' : undefined)
      const rule =
        'The GET of C12 fails. A result without C12 would say that the seat is free, so readClaims must reject.'
      await expectRejection(shop.readClaims(['C11', 'C12', 'D1']), rule)
    }))
})

describe('recovery', () => {
  const NEVER_REJECTS = 'recover must resolve, even if the bank fails.'

  for (const [start, owner] of STARTS) {
    test(`collects every payment once, with any fault at any call, if ${start}`, () =>
      withEveryFault(async (run) => {
        run.claimElsewhere({ ...BEN, seat: 'B1' })
        if (owner !== undefined) run.claimElsewhere(owner)
        await run.buy('east', ADA)
        await run.reconcile('east')
        await run.heal()
        await run.reconcile('east')
        await run.reconcile('east')
        await run.buy('east', ADA)
      }))
  }

  test('collects the payments of a full house in one call', () =>
    withShop(async (shop, scenario) => {
      const house = SEATS.map((seat) => ({ ...ADA, order: `ada-${seat}`, seat }))
      for (const order of house) scenario.claimElsewhere(order)
      await resultOf(shop.recover(house.map(claimOf)), NEVER_REJECTS)
      const paid = house.filter((order) => scenario.paymentOf(order)?.charges === 1)
      expect(paid.length, 'recover must try every claim before it resolves. The paid orders').toBe(house.length)
    }))

  test('never gives up on an order during a long outage of the bank', () =>
    withShop(async (shop, scenario) => {
      scenario.claimElsewhere(ADA)
      scenario.fail('capture', 'refused')
      for (let round = 0; round < 12; round++) await resultOf(shop.recover([claimOf(ADA)]), NEVER_REJECTS)
      scenario.heal()
      await resultOf(shop.recover([claimOf(ADA)]), NEVER_REJECTS)
      const rule =
        'recover must try an unpaid order again on every call, however often it has failed (the charges after 12 failed rounds and a good one)'
      expect(scenario.paymentOf(ADA)?.charges, rule).toBe(1)
    }))
})
