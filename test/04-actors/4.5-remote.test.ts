import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { exponential } from '#message-passing/distributions'
import { runRemote } from './fixtures/remote-fixture.ts'

const BAD_LINK = { latencyMs: exponential(20), loss: 0.1, duplication: 0.1 }
const ORDERS = Array.from({ length: 30 }, (_, index) => `order ${index + 1}`)

describe('a remote actor', () => {
  test('handles one sender’s messages in order on a faulty network', () =>
    runRemote(
      async ({ find, clock, handled }) => {
        const orders = await find()
        for (const order of ORDERS) {
          orders.tell(order)
          await sleep(clock, 5)
        }
        await sleep(clock, 20_000)
        expect(handled, 'no message was permanently lost, so all must be handled in order').toEqual(ORDERS)
      },
      { link: BAD_LINK },
    ))

  test('handles each message once across a partition, with `exactly one effect`', () =>
    runRemote(async ({ find, clock, handled, simulation }) => {
      const orders = await find('exactly one effect')
      for (const [index, order] of ORDERS.entries()) {
        orders.tell(order)
        if (index === 10) simulation.network.partitionOneWay(['server'], ['client'])
        if (index === 20) simulation.network.repair()
        await sleep(clock, 500)
      }
      await sleep(clock, 60_000)
      expect(handled, 'the acknowledgements of 11 to 20 were lost, but each order must be handled once').toEqual(ORDERS)
    }))

  test('terminates when its host crashes, and its successor gets none of its messages', () =>
    runRemote(async ({ find, clock, handled, simulation, deadLetters }) => {
      const orders = await find('exactly one effect')
      orders.tell('for the first')
      await sleep(clock, 1_000)
      simulation.crash('server')
      orders.tell('undeliverable')
      await sleep(clock, 500)
      simulation.restart('server')
      await sleep(clock, 60_000)
      expect(handled, 'the reference must not reach a new actor of the same name').toEqual(['for the first'])
      const letters = deadLetters.takeAll().map(({ message }) => message)
      expect(letters, 'an undeliverable message must become a dead letter').toEqual(['undeliverable'])
    }))
})

describe('a watcher of a remote actor', () => {
  test('is notified once when the actor stops', () =>
    runRemote(async ({ find, clock, local }) => {
      const orders = await find()
      const notified: number[] = []
      orders.watch(() => notified.push(clock.now()))
      await sleep(clock, 5_000)
      expect(
        notified,
        'a watch may end only when phi exceeds PHI_MAX, which it does not while heartbeats arrive',
      ).toEqual([])
      await local().stop()
      await sleep(clock, 5_000)
      expect(notified.length, 'the watcher must be notified exactly once').toBe(1)
    }))

  test('is notified once when the host is unreachable, and later messages become dead letters', () =>
    runRemote(async ({ find, clock, handled, simulation, deadLetters }) => {
      const orders = await find()
      let notified = 0
      orders.watch(() => {
        notified += 1
      })
      await sleep(clock, 5_000)
      simulation.network.partition(['client'], ['server'])
      await sleep(clock, 2_500)
      expect(
        notified,
        'a watch must check phi again every LOOK_MS, and end once it exceeds PHI_MAX (the number of notifications)',
      ).toBe(1)
      simulation.network.repair()
      await sleep(clock, 30_000)
      orders.tell('too late')
      await sleep(clock, 5_000)
      const rule = 'termination is final: one notification, and every later message is a dead letter'
      expect({ notified, handled, deadLetters: deadLetters.count }, rule).toEqual({
        notified: 1,
        handled: [],
        deadLetters: 1,
      })
    }))
})
