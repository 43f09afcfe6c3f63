import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { expect, test } from 'vitest'
import { startPlanner } from '#raft/yard.hardened.node'
import { inWarehouse, TAKEOVER_MS } from '../../../05-raft/fixtures/warehouse.ts'
import { expectToPass, record } from '../../../harness/incident.ts'
import { testFaults } from './message-faults.ts'

testFaults('each lorry gets a door of its own in time', {
  scenario: (endStep) =>
    inWarehouse(startPlanner, 'faults', async (warehouse) => {
      for (const lorry of ['KX-204', 'MT-580']) {
        await warehouse.admit(lorry)
        await endStep()
      }
      await warehouse.verify()
      expect(warehouse.sim.nowMs, 'the time for all four lorries').toBeLessThan(TAKEOVER_MS)
    }),
  at: () => true,
  inGate: ({ to, text }) => to === 'redis' && text.includes('KX-204') && !text.includes('MT-580'),
})

test('the planners’ scripts use the same keys as their other commands, if ioredis adds a prefix', () => {
  const start = (name: string, url: string) => startPlanner(name, `${url}?keyPrefix=yard:`)
  return expectToPass(inWarehouse(start, 'prefix', (warehouse) => warehouse.verify()))
})

test('a planner logs the error with which Redis refuses its script for the lease', async () => {
  const { lines } = await record(
    inWarehouse(startPlanner, 'refused', async () => {
      await new Redis('redis:6379').set('term', 'no number')
      await sleep(3_000)
    }),
  )
  expect(lines).toMatch(/lease: ReplyError: .*not an integer/)
})
