import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import type { Program } from '../../harness/program.ts'

const BOX_OFFICE = { host: 'box office', port: 1 }

/** Sends a request to the box office and resolves with the response. Rejects if none arrives within `timeoutMs`. */
export function ask(host: Host<Segment>, question: string, timeoutMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const handler = () => ({
      onBytes: (bytes: Uint8Array) => resolve(new TextDecoder().decode(bytes)),
      onClose: reject,
    })
    void new SimulatedTransport(host).connect(BOX_OFFICE, handler).then((connection) => {
      connection.write(new TextEncoder().encode(question))
      host.clock.schedule(timeoutMs, () => connection.abort(new Error(`no response within ${timeoutMs} ms`)))
    })
  })
}

/** Listens as the box office, and responds to every request with the result of `answerTo`. */
export async function answer(host: Host<Segment>, answerTo: (request: string) => string): Promise<void> {
  await new SimulatedTransport(host).listen(BOX_OFFICE, (connection) => ({
    onBytes: (bytes) => connection.write(new TextEncoder().encode(answerTo(new TextDecoder().decode(bytes)))),
    onClose: () => {},
  }))
}

/** Messages take 5 ms. From 8 to 180 ms, all messages from the box office to the web shop are lost. */
export function network(): Simulation<Segment> {
  const world = new Simulation<Segment>({ seed: 1, link: { latencyMs: constant(5) }, ...SEGMENT_OPTIONS })
  world.at(8, () => world.network.partitionOneWay(['box office'], ['web shop']))
  world.at(180, () => world.network.repair())
  return world
}

export async function oneOrderTwoSeats({ print }: Program): Promise<void> {
  const world = network()
  let seatsLeft = 10
  world.host('box office', (host) =>
    answer(host, () => {
      seatsLeft -= 1
      print(`${host.clock.now()} ms  box office: sold a seat. Seats left: ${seatsLeft}`)
      return 'sold'
    }),
  )
  world.host('web shop', async (host) => {
    for (let response = ''; response !== 'sold';) {
      response = await ask(host, 'one seat for Ada', 100).catch((error: Error) => error.message)
      print(`${host.clock.now()} ms  web shop: ${response}`)
      await sleep(host.clock, 100)
    }
  })
  await world.run(1_000)
}
