import { expect, test } from 'vitest'
import { clientNetwork } from '#key-value-service/checker/client-network'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { KeyValueClient } from '#key-value-service/client/client'
import { exponential } from '#message-passing/distributions'
import { RpcError } from '#networking/rpc/status'
import type { Segment } from '#networking/transport/segment'
import { simulated } from '../harness/simulated.ts'
import { SimulatedService } from './fixtures/simulated-service.ts'

const DURATION_MS = 1_000
/** The number of increments that each client must complete. */
const ANSWERED_MIN = 3
/** Every client has finished by then, because an operation takes at most ten seconds. */
const DEADLINE_MS = 25_000

test('each increment is counted once, despite lost requests, lost responses and crashes', () => {
  const world = {
    hosts: 3,
    durationMs: DURATION_MS,
    seeds: 2,
    twiceEvery: 100,
    shrinkRunsMax: 2,
    copy: (segment: Segment) => segment,
    inWords: formatPeerMessage,
    link: { latencyMs: exponential(1) },
    faults: { crash: 2 },
  }
  return simulated<Segment>(world, async (simulation, nodes) => {
    const service = new SimulatedService(simulation, nodes)
    const ask = clientNetwork(simulation, service, 0.1)
    const counted = { done: 0, perhaps: 0 }
    let [latest, ended] = [0, 0]
    for (const name of ['client-1', 'client-2']) {
      simulation.host(name, async ({ clock, random }) => {
        const client = new KeyValueClient({ clock, random, nodes, ask })
        // Faults may use up the whole duration, so the client continues until some increments have succeeded.
        for (let answered = 0; answered < ANSWERED_MIN || clock.now() < DURATION_MS;) {
          try {
            await client.increment('visits')
            answered += 1
            counted.done += 1
          } catch (error) {
            if (!(error instanceof RpcError)) throw error
            if (error.mayHaveHappened) counted.perhaps += 1
          }
        }
        const sum = Number(await client.increment('visits', 0n))
        latest = Math.max(latest, sum)
        ended += 1
      })
    }
    while (ended < 2 && simulation.nowMs < DEADLINE_MS) await simulation.run(simulation.nowMs + 100)
    expect(ended, 'clients that finished before the deadline').toBe(2)
    expect(latest, 'every acknowledged increment must be counted').toBeGreaterThanOrEqual(counted.done)
    expect(latest, 'a retried increment must be counted only once').toBeLessThanOrEqual(counted.done + counted.perhaps)
  })
})
