import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import { startBalancer, startReplica } from '#resilience/car-park.hardened.node'
import type { Scenario } from '../../../harness/incident.ts'
import { type Client, type EndStep, keepTrying, testFaults, tryOnce } from './message-faults.ts'

const REPLICAS = ['east', 'west']

/** Cars leave before and after the balancer's first two rounds of polls. */
function departures(client: Client, endStep: EndStep): Scenario {
  return {
    name: 'departures',
    subjects: {},
    setup(sim) {
      const charges = new Set<string | undefined>()
      sim.server('balancer', () => startBalancer(REPLICAS))
      for (const name of REPLICAS) sim.server(name, () => startReplica('http://bank', new Set(['KX-204'])))
      sim.server('bank', () => {
        createServer(({ method, url }, response) => {
          if (method === 'PUT') charges.add(url)
          response.end()
        }).listen(80)
      })
      sim.client('barrier', async () => {
        for (const [ticket, pauseMs] of [
          ['T-17', 0],
          ['T-18', 9_000],
        ] as const) {
          await sleep(pauseMs)
          expect(await client('POST', `http://balancer/payments/${ticket}`)).toBe('200 open')
          expect(charges).toContain(`/charges/${ticket}`)
          await endStep()
          expect(await client('GET', 'http://balancer/passes/KX-204')).toBe('200 open')
          expect(await client('GET', 'http://balancer/passes/ZZ-999')).toBe('404 no pass')
          await endStep()
        }
      })
    },
  }
}

const isInternal = (hosts: readonly string[]) => hosts.includes('balancer') && !hosts.includes('barrier')

testFaults('the barrier opens for the right cars, at the first try', {
  scenario: (endStep) => departures(tryOnce, endStep),
  at: ({ from, to }) => isInternal([from, to]),
  inGate: ({ type }) => type.startsWith('POST'),
})

testFaults('the barrier opens for the right cars, if the drivers try again', {
  scenario: (endStep) => departures(keepTrying, endStep),
  at: ({ from, to }) => !isInternal([from, to]),
  inGate: ({ from, type }) => from === 'bank' && type.startsWith('PUT'),
})
