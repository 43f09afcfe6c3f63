import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { DECLINED_CARD } from '#networking/bank/ledger'
import { BankClient, OutcomeUnknown } from '#networking/bank-client.node'
import { importAfresh } from '../harness/fresh-module.ts'
import { APPROVED, BANK, expectRejection, expectResult, inShop, PAYMENT, settle } from './fixtures/bank-scenario.ts'
import { drip, lostResponse, normal, reply, silence } from './fixtures/faulty-bank.ts'

const { order } = PAYMENT
const HEALTHY = 'the bank is healthy, and approves this call'
const UNKNOWN = 'no decision arrived, so the call must reject with OutcomeUnknown'
/** An encoding that drops, replaces, truncates or only partly escapes characters gives two of these the same key. */
const SIMILAR_ORDERS = [
  ...['李-1', '王-1', 'a\r\nb', 'a', 'a ', 'A', 'Ł', '🎭', '🎬', '\u00e9', 'e\u0301'],
  ...['a b', 'a%20b', 'a+b', 'a_b', '€', '%E2%82%AC', '\\u20ac', '\x01#', '\x12\x03'],
]

// Another shop is another process, so it has its own copy of the module's variables.
const otherShop = await importAfresh(() => import('#networking/bank-client.node'))

describe('a client', () => {
  test('uses another idempotency key for each order and each operation', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK, { connections: 1 })
      const rule =
        'the idempotency key must contain both the path and the order, because the bank refuses a key that it has seen with others'
      const { afterMs } = await expectResult(client.authorize(PAYMENT), APPROVED, HEALTHY)
      expect(afterMs, 'a call whose first attempt succeeds needs no pause; its time in ms').toBeLessThan(100)
      await expectResult(client.authorize({ ...PAYMENT, order: 'ben-1' }), APPROVED, rule)
      await expectResult(client.capture(order), APPROVED, rule)
      await expectResult(client.cancel('ben-1'), APPROVED, rule)
      expect(bank.requests.length, 'a call must stop at its first decision, so four calls need four requests').toBe(4)
      expect(bank.connections, 'all calls must share the client’s pool (the number of connections)').toBe(1)
    }))

  test('accepts an order with any characters', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK)
      const ordersByKey = new Map<unknown, string>()
      for (const order of SIMILAR_ORDERS) {
        const shown = JSON.stringify(order)
        const call = client.authorize({ ...PAYMENT, order })
        const { state } = await settle(call)
        const key = bank.requests.at(-1)?.key
        if (state === 'resolved' && ordersByKey.has(key))
          expect.fail(`different orders need different keys, but ${ordersByKey.get(key)} and ${shown} both got ${key}`)
        ordersByKey.set(key, shown)
        await expectResult(call, APPROVED, `the order ${shown} must be encoded into a key that is a valid header value`)
      }
    }))

  test('tells long orders apart that differ in one character', () =>
    inShop(async () => {
      const client = new BankClient(BANK)
      const padding = 'x'.repeat(300)
      const rule = 'two orders of 601 characters differ only in the middle, so the key must depend on the whole order'
      for (const middle of ['1', '2'])
        await expectResult(client.authorize({ ...PAYMENT, order: padding + middle + padding }), APPROVED, rule)
    }))

  test('returns a refusal without retrying', () =>
    inShop(async (bank) => {
      const call = new BankClient(BANK).authorize({ ...PAYMENT, card: DECLINED_CARD })
      await expectResult(call, { approved: false, reason: 'card-declined' }, 'the bank declined the card')
      expect(bank.requests.length, 'a refusal is a decision, so it needs one request').toBe(1)
    }))

  test('retries after any response that is no decision', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK)
      for (const status of [400, 404, 302, 202]) {
        for (const body of ['<html>Proxy error</html>', '{}']) {
          bank.script = [reply(status, body)]
          const rule = `every attempt that rejects must be awaited and retried, whatever its error (status ${status} with the body ${body})`
          await expectResult(client.authorize(PAYMENT), APPROVED, rule)
        }
      }
    }))

  test('retries after a lost response, and pays once', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK)
      bank.script = [normal, lostResponse, lostResponse]
      await expectResult(client.authorize(PAYMENT), APPROVED, HEALTHY)
      await expectResult(client.capture(order), APPROVED, 'two responses were lost, and a third attempt would succeed')
      expect(bank.chargesFor(order), 'every attempt must send the same key; the charges on the card').toBe(1)
    }))

  test('returns a refusal that arrives on a retry', () =>
    inShop(async (bank) => {
      bank.script = [lostResponse]
      const call = new BankClient(BANK).authorize({ ...PAYMENT, card: DECLINED_CARD })
      const rule = 'the first decision must be returned, even if it is a refusal and an earlier response was lost'
      await expectResult(call, { approved: false, reason: 'card-declined' }, rule)
    }))

  // A report shows the first check that fails. For a random key, that should be this one, with its double charge.
  test('pays once if another shop repeats the call later', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK)
      await expectResult(client.authorize(PAYMENT), APPROVED, HEALTHY)
      await expectResult(client.capture(order), APPROVED, HEALTHY)
      await sleep(61_000)
      await expectResult(new otherShop.BankClient(BANK).capture(order), APPROVED, HEALTHY)
      expect(
        bank.chargesFor(order),
        'a call that another process repeats must send the same key, so derive it only from the path and the order; the charges on the card',
      ).toBe(1)
    }))

  test('derives its keys, and doesn’t remember random ones', async () => {
    const keys: unknown[] = []
    // Both runs draw the same random numbers, so random keys would be equal.
    for (const order of ['first-run', 'second-run']) {
      await inShop(async (bank) => {
        await expectResult(new BankClient(BANK).authorize({ ...PAYMENT, order }), APPROVED, HEALTHY)
        keys.push(bank.requests[0]?.key)
      })
    }
    expect(keys[0], 'the key must come from the order, because a crash loses a remembered key').not.toBe(keys[1])
  })

  test('lets the bank refuse an order that is reused for another seat', () =>
    inShop(async () => {
      const client = new BankClient(BANK)
      await expectResult(client.authorize(PAYMENT), APPROVED, HEALTHY)
      const rule = 'the key must depend only on the path and the order, so that the bank notices the other seat'
      await expectResult(client.authorize({ ...PAYMENT, seat: 'B1' }), { approved: false, reason: 'key-reused' }, rule)
    }))

  test('reports an unknown outcome after the last attempt, and pauses only between attempts', () =>
    inShop(async (bank) => {
      bank.script = [lostResponse, reply(500, ''), reply(429, ''), reply(504, '')]
      const client = new BankClient(BANK, { attemptsMax: 4, pauseMs: 700 })
      const { value } = await expectRejection(
        client.authorize(PAYMENT),
        `a call may make only attemptsMax attempts, 4 here. In those, ${UNKNOWN}`,
      )
      if (!(value instanceof OutcomeUnknown)) expect.fail(`${UNKNOWN}, but it rejected with ${value}`)
      expect(bank.requests.length, 'a call must make exactly attemptsMax attempts, 4 here').toBe(4)
      expect(String(value.cause), 'the cause must be the last attempt’s error').toContain('504')
      const times = bank.requests.map(({ atMs }) => atMs)
      for (const [index, atMs] of times.slice(1).entries()) {
        const gapMs = Math.round(atMs - (times[index] ?? 0))
        expect(gapMs, `a call must wait pauseMs, 700 here, before attempt ${index + 2}`).toBeCloseTo(700, -2)
      }
      expect(
        performance.now() - Math.max(...times),
        'a call must not pause after its last attempt (the wait in ms)',
      ).toBeLessThan(50)
    }))

  test('gives two calls at once their own attempts', () =>
    inShop(async (bank) => {
      bank.script = Array(12).fill(reply(500, ''))
      const client = new BankClient(BANK, { attemptsMax: 3, pauseMs: 100 })
      await Promise.all([
        expectRejection(client.authorize(PAYMENT), UNKNOWN),
        sleep(50).then(() => expectRejection(client.capture('ben-1'), UNKNOWN)),
      ])
      expect(
        bank.requests.map(({ line }) => line).toSorted(),
        'each of two overlapping calls must make attemptsMax attempts, 3 here, so keep its request and its count in variables inside the method',
      ).toEqual([...Array(3).fill('POST /authorize'), ...Array(3).fill('POST /capture')])
    }))

  test('pauses after a timeout too', () =>
    inShop(async (bank) => {
      bank.script = [silence]
      const client = new BankClient(BANK, { attemptMs: 300, pauseMs: 700 })
      const rule = 'an attempt that times out after 300 ms must be followed by the whole pause of 700 ms, and a retry'
      const { afterMs } = await expectResult(client.authorize(PAYMENT), APPROVED, rule)
      expect(afterMs, rule).toBeCloseTo(1_000, -2)
    }))

  test('gives each attempt its own timeout, which a silent or dripping response can’t outlast', () =>
    inShop(async (bank) => {
      bank.script = [silence, drip(402)]
      const client = new BankClient(BANK, { connections: 1, attemptMs: 2_000, pauseMs: 0 })
      const rule =
        'each attempt must have its own timeout of attemptMs, whose signal aborts the request: two hang for 2,000 ms each, and the third succeeds'
      const { afterMs } = await expectResult(client.authorize(PAYMENT), APPROVED, rule)
      expect(afterMs, rule).toBeCloseTo(4_000, -3)
    }))

  test('leaves no connection occupied by a body that never ends', () =>
    inShop(async (bank) => {
      const client = new BankClient(BANK, { connections: 1, attemptsMax: 1 })
      for (const status of [503, 200]) {
        bank.script = [drip(status)]
        await settle(client.authorize(PAYMENT))
        const rule = `an endless body with status ${status} must not keep the only connection; does post wait for the body?`
        await expectResult(client.authorize(PAYMENT), APPROVED, rule)
      }
    }))

  test('keeps the deadlines of calls that wait for a connection, and never sends them late', () =>
    inShop(async (bank, sim) => {
      const client = new BankClient(BANK, { connections: 1, attemptMs: 300, attemptsMax: 1 })
      sim.partition('bank')
      const calls = ['ada', 'ben', 'cy'].map((order) =>
        expectRejection(client.authorize({ ...PAYMENT, order }), UNKNOWN),
      )
      for (const { value, afterMs } of await Promise.all(calls)) {
        expect(value, UNKNOWN).toBeInstanceOf(OutcomeUnknown)
        expect(afterMs, 'the attemptMs of 300 includes the wait in the pool’s queue').toBeLessThan(350)
      }
      sim.heal()
      await sleep(5_000)
      expect(
        bank.requests.length,
        'a request must get the attempt’s signal, so that it is never sent after its deadline',
      ).toBe(0)
    }))

  test('reaches a bank that restarts during the call', () =>
    inShop(async (_, sim) => {
      sim.crash('bank')
      setTimeout(() => sim.restart('bank'), 150)
      const rule = 'the bank refused two connections, and a third attempt would succeed'
      await expectResult(new BankClient(BANK).authorize(PAYMENT), APPROVED, rule)
    }))

  test('reports an unknown outcome if the bank refuses every connection', () =>
    inShop(async (_, sim) => {
      sim.crash('bank')
      const { value } = await expectRejection(new BankClient(BANK).authorize(PAYMENT), UNKNOWN)
      if (!(value instanceof OutcomeUnknown)) expect.fail(`${UNKNOWN}, but it rejected with ${value}`)
    }))

  test.each([1, 2, 3])('charges ten concurrent orders once each under random faults, with seed %i', (seed) =>
    inShop(async (bank) => {
      const random = new Random(seed)
      const treatments = [normal, normal, lostResponse, lostResponse, silence, drip(402), reply(503, 'busy')]
      bank.script = Array.from({ length: 40 }, () => treatments[random.integer(0, treatments.length)] ?? normal)
      const client = new BankClient(BANK, { connections: 4, attemptMs: 200, attemptsMax: 60 })
      const rule = 'the faults end before the attempts run out, so every call must be approved'
      const buy = async (order: string): Promise<void> => {
        await expectResult(client.authorize({ ...PAYMENT, order }), APPROVED, rule)
        await expectResult(client.capture(order), APPROVED, rule)
        expect(bank.chargesFor(order), `the charges for ${order}`).toBe(1)
      }
      await Promise.all(Array.from({ length: 10 }, (_, index) => buy(`order-${index}`)))
    }),
  )
})
