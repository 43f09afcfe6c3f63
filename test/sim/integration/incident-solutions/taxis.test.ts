import { expect, test } from 'vitest'
import * as servers from '#networking/taxis.hardened.node'
import * as solution from '#networking/taxis.node'
import { theIncident } from '../../../03-networking/fixtures/taxi-firm.ts'
import { expectToPass, type Scenario } from '../../../harness/incident.ts'
import { type Client, type EndStep, involving, keepTrying, testFaults, tryOnce } from './message-faults.ts'

/** Three passengers book, two of them from the same place. */
function bookings(client: Client, endStep: EndStep): Scenario {
  const places = ['Station', 'Airport', 'Airport']
  return {
    name: 'bookings',
    subjects: {},
    setup(sim) {
      const cars: string[] = []
      sim.server('gateway', () => servers.startGateway('http://dispatch'))
      sim.server('dispatch', () => servers.startDispatch((to) => cars.push(to)))
      sim.client('app', async () => {
        for (const [index, from] of places.entries()) {
          const answer = await client('POST', 'http://gateway/rides', JSON.stringify({ from }))
          expect(answer).toBe(`201 {"car":${index + 1}}`)
          await endStep()
        }
        await endStep()
        expect(cars).toEqual(places)
      })
    },
  }
}

testFaults('each booking gets one car, at the first try', {
  scenario: (endStep) => bookings(tryOnce, endStep),
  at: involving('dispatch'),
  inGate: ({ text }) => /Station|"car":1/.test(text),
})

testFaults('an app that repeats its bookings gets one car for each', {
  scenario: (endStep) => bookings(keepTrying, endStep),
  at: involving('app'),
  inGate: ({ text }) => text.includes('"car":1'),
})

test('the gateway closes an idle connection before dispatch does, so no booking needs a retry', async () => {
  const scenario = theIncident(servers)
  const closers: string[] = []
  await expectToPass({
    ...scenario,
    setup(sim, network) {
      scenario.setup(sim, network)
      network.delayMs = (message) => {
        if (message.type === 'FIN' && involving('dispatch')(message)) closers[message.connection - 1] ??= message.from
        return 0
      }
    },
  })
  expect(new Set(closers)).toEqual(new Set(['gateway']))
})

test.each([
  ['hardened version sends a second car', servers, '201 {"car":2}', 2],
  ['solution returns an error', solution, '502 ', 1],
])('as the page warns, if dispatch restarts before its reply leaves, the %s', (_, version, answer, carCount) =>
  expectToPass({
    name: 'restart',
    subjects: {},
    setup(sim, network) {
      const cars: string[] = []
      sim.server('gateway', () => version.startGateway('http://dispatch'))
      sim.server('dispatch', () => version.startDispatch((to) => cars.push(to)))
      network.delayMs = (message) => {
        if (message.from === 'dispatch' && message.text.includes('"car":1')) {
          message.cut()
          sim.at(sim.nowMs + 1, () => sim.restart('dispatch'))
        }
        return 0
      }
      sim.client('app', async () => {
        expect(await tryOnce('POST', 'http://gateway/rides', '{"from":"Station"}')).toBe(answer)
        expect(cars).toHaveLength(carCount)
      })
    },
  }),
)
