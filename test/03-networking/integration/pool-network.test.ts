import { expect, test } from 'vitest'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { Pool } from '#networking/pool'
import type { Address } from '#networking/transport'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import { answering, askAll, clientsOver } from '../fixtures/pool-clients.ts'

const SIZE_MAX = 4
const LOAD = { requests: 400, atOnce: 8 }

test('when a server restarts, requests continue with the other server', async () => {
  const world = new Simulation<Segment>({ seed: 1, link: { latencyMs: constant(1) }, ...SEGMENT_OPTIONS })
  const endpoints = ['a', 'b'].map((host): Address => ({ host, port: 7 }))
  for (const endpoint of endpoints) {
    world.host(endpoint.host, async (host) => {
      await new SimulatedTransport(host).listen(endpoint, answering(host.name))
    })
  }
  let answers: readonly string[] = []
  world.host('client', async (host) => {
    using pool = new Pool(host.clock, endpoints, clientsOver(new SimulatedTransport(host)), { sizeMax: SIZE_MAX })
    answers = await askAll(
      () => pool.acquire(),
      LOAD,
      (count) => {
        if (count !== 100) return
        world.crash('b')
        world.restart('b')
      },
    )
  })
  await world.runToEnd(60_000)
  expectFailover(answers)
})

/** Checks that only requests with a connection to b at the time of its crash have failed. */
function expectFailover(answers: readonly string[]): void {
  expect(new Set(answers.slice(0, 100)), 'both servers must respond before b is killed').toEqual(new Set(['a', 'b']))
  const lost = answers.filter((answer) => answer === 'failed').length
  expect(lost, 'each connection to b may fail once, and must not be lent again').toBeLessThanOrEqual(SIZE_MAX)
  expect(answers.length).toBe(LOAD.requests)
}
