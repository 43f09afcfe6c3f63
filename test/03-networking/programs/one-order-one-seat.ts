import { sleep } from '#message-passing/clock'
import type { Program } from '../../harness/program.ts'
import { answer, ask, network } from './one-order-two-seats.ts'

/** The order has a number, which stays the same in a retry. The box office remembers the orders that it has served. */
export async function oneOrderOneSeat({ print }: Program): Promise<void> {
  const world = network()
  let seatsLeft = 10
  const served = new Set<string>()
  world.host('box office', (host) =>
    answer(host, (order) => {
      if (served.has(order)) {
        print(`${host.clock.now()} ms  box office: has already served this order`)
        return 'sold'
      }
      served.add(order)
      seatsLeft -= 1
      print(`${host.clock.now()} ms  box office: sold a seat. Seats left: ${seatsLeft}`)
      return 'sold'
    }),
  )
  world.host('web shop', async (host) => {
    for (let response = ''; response !== 'sold';) {
      response = await ask(host, 'order 17: one seat for Ada', 100).catch((error: Error) => error.message)
      print(`${host.clock.now()} ms  web shop: ${response}`)
      await sleep(host.clock, 100)
    }
  })
  await world.run(1_000)
}
