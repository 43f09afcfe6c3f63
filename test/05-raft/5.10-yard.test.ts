import { setTimeout as sleep } from 'node:timers/promises'
import { test } from 'vitest'
import { startPlanner } from '#raft/yard.node'
import { expectToPass } from '../harness/incident.ts'
import {
  DOORS,
  inWarehouse,
  STALL_MS_MAX,
  type Stall,
  TAKEOVER_MS,
  theIncident,
  type Warehouse,
} from './fixtures/warehouse.ts'

const STEPS_MAX = 12

const run = (name: string, script: (warehouse: Warehouse) => Promise<unknown>) =>
  expectToPass(inWarehouse(startPlanner, name, script))

/**
 * Runs `script` once for each message that the leader and Redis exchange about KX-204, with a stall that has begun at that
 * message. The gate keeps waiting for the leader's answer.
 */
async function stallAtEachStep(
  name: string,
  script: (warehouse: Warehouse, stall: Stall) => Promise<void>,
): Promise<void> {
  for (let step = 1, hasStalled = true; hasStalled && step <= STEPS_MAX; step++) {
    await run(name, async (warehouse) => {
      let steps = 0
      const stall = warehouse.stall(warehouse.leader, ({ type }) => type !== '' && ++steps === step)
      await Promise.race([stall.begun, warehouse.ask(warehouse.leader, 'KX-204', STALL_MS_MAX)])
      hasStalled = stall.hasBegun
      if (!hasStalled) return
      await script(warehouse, stall)
      await warehouse.verify()
    })
  }
}

test('the morning of the complaint', () => expectToPass(theIncident(startPlanner)))

test('other mornings', async () => {
  // The run with true clocks comes first, so that a report mentions a clock only if the planner relies on it.
  for (const skewMs of [0, 3_600_000]) {
    await run('other-morning', async (warehouse) => {
      const { sim, leader, standby } = warehouse
      if (skewMs > 0) {
        sim.skew(leader, skewMs)
        warehouse.circumstances.push(`In this run, ${leader}’s clock is an hour ahead.`)
      }
      await warehouse.admit('GH-925', [leader, standby])
      const [stall] = await warehouse.stallWhileSaving(leader, 'KX-204')
      await warehouse.admit('MT-580', [standby], skewMs > 0 ? TAKEOVER_MS : STALL_MS_MAX)
      stall.end()
      await warehouse.verify()
    })
  }
})

test('the network recovers while the other planner is busy with a lorry', () =>
  run('both-busy', async (warehouse) => {
    const { leader, standby } = warehouse
    const [first] = await warehouse.stallWhileSaving(leader, 'KX-204')
    const [second] = await warehouse.stallWhileSaving(standby, 'MT-580')
    warehouse.circumstances.push(
      `${leader}’s messages reached Redis after ${standby} had taken over, but before its message about MT-580.`,
    )
    first.end()
    await sleep(300)
    second.end()
    await warehouse.verify()
  }))

test('the first planner takes over again', async () => {
  await stallAtEachStep('back-again', async (warehouse, stall) => {
    const { sim, leader, standby } = warehouse
    await warehouse.admit('MT-580', [standby], STALL_MS_MAX)
    sim.crash(standby)
    stall.endOthers()
    await sleep(TAKEOVER_MS)
    warehouse.circumstances.push(
      `One of ${leader}’s connections stayed stalled until ${standby} had taken over and died.`,
    )
    stall.end()
  })
  await run('both-stalled', async (warehouse) => {
    const { leader, standby } = warehouse
    const [first] = await warehouse.stallWhileSaving(leader, 'KX-204')
    const [second] = await warehouse.stallWhileSaving(standby, 'MT-580')
    warehouse.circumstances.push(
      `${standby}’s message about MT-580 reached Redis after ${leader} had taken over again.`,
    )
    first.end()
    await warehouse.admit('KX-204', [leader], STALL_MS_MAX)
    second.end()
    await sleep(500)
    await warehouse.admit('MT-580', undefined, STALL_MS_MAX)
    await warehouse.verify()
  })
})

test('only one connection stalls', () =>
  run('one-connection', async (warehouse) => {
    const { leader, standby } = warehouse
    const [stall] = await warehouse.stallWhileSaving(leader, 'KX-204')
    stall.endOthers()
    // A planner that gives up on the connection and opens another one can answer meanwhile, but none has to.
    for (let tries = 0; tries < 7; tries++) {
      if ((await warehouse.ask(leader, 'MT-580')) || (await warehouse.ask(standby, 'MT-580'))) break
      await sleep(1_000)
    }
    stall.end()
    await warehouse.verify()
  }))

test('either planner still takes over in time, and knows the plan', () =>
  run('takeover', async (warehouse) => {
    const { sim, leader, standby } = warehouse
    const [stall] = await warehouse.stallWhileSaving(leader, 'KX-204')
    await warehouse.admit('MT-580', [standby])
    stall.end()
    sim.crash(standby)
    await warehouse.admit('GH-925', [leader])
    sim.restart(standby)
    sim.crash(leader)
    await warehouse.admit('RV-316', [standby])
    await warehouse.verify()
  }))

test('lorries that arrive together still fill all twelve doors', () =>
  run('rush', async (warehouse) => {
    const { leader, standby } = warehouse
    const [stall] = await warehouse.stallWhileSaving(leader, 'KX-204')
    await warehouse.admit('KX-204', [standby], STALL_MS_MAX)
    stall.end()
    await sleep(500)
    const lorries = Array.from({ length: DOORS - 2 }, (_, at) => `LN-${101 + at}`)
    await Promise.all([...lorries.slice(0, 2), ...lorries].map((lorry) => warehouse.admit(lorry)))
    await warehouse.ask(standby, 'MT-580') // one lorry too many
    await warehouse.admit('BD-771')
  }))
