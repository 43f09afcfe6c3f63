/** Runs clients against the simulated service over several seeds, and checks that their history is linearizable. */
import { expect } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { exponential } from '#message-passing/distributions'
import type { FaultKind } from '#message-passing/simulation/fault'
import type { Segment } from '#networking/transport/segment'
import { simulated } from '../harness/simulated.ts'
import { Clients, expectLinearizable, randomOperation } from './service-clients.ts'
import { SimulatedService } from './simulated-service.ts'

const SEEDS = 2 * Number(process.env.SEEDS ?? 1)
const DURATION_MS = 2_000
/** The minimum average number of responses per client and run. */
const ANSWERS_MIN = 10

export type Faults = Readonly<Partial<Record<FaultKind, number>>>

export interface Scenario {
  readonly name: string
  readonly clients: number
  readonly servers: number
  readonly faults?: Faults
  readonly logBytesMin?: number
  readonly keys?: number
}

export async function runScenario({
  clients: count,
  servers,
  faults = {},
  logBytesMin,
  keys = 1,
}: Scenario): Promise<void> {
  const world = {
    hosts: servers,
    durationMs: DURATION_MS,
    seeds: SEEDS,
    twiceEvery: 1_000,
    shrinkRunsMax: 3,
    copy: (segment: Segment) => segment,
    inWords: formatPeerMessage,
    link: { latencyMs: exponential(2) },
    faults,
  }
  let answered = 0
  await simulated<Segment>(world, async (simulation, hosts) => {
    const service = new SimulatedService(simulation, hosts, logBytesMin)
    const clients = new Clients(simulation, service, { count, keys, choose: randomOperation })
    clients.start()
    await simulation.run(DURATION_MS)
    const { operations } = clients.history
    answered += operations.filter(({ answeredAt }) => answeredAt < Infinity).length
    expectLinearizable(clients.history)
  })
  expect(answered, 'responses in all runs').toBeGreaterThan(SEEDS * count * ANSWERS_MIN)
}
