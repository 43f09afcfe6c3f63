// @module-tag exhaustive
import { test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { exponential } from '#message-passing/distributions'
import type { Host } from '#message-passing/simulation/host'
import type { Segment } from '#networking/transport/segment'
import { stateKey } from '#streams-and-shards/workers/group-partition'
import type { KvOperations } from '#streams-and-shards/workers/retrying-client'
import { inText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { share } from '../../../09-streams-and-shards/fixtures/billing-store.ts'
import { BillingWorld } from '../../../09-streams-and-shards/fixtures/billing-world.ts'
import { simulated } from '../../../harness/simulated.ts'

const SEEDS = Number(process.env.SEEDS ?? 2)
const NODES = 3
const END_MS = 8_000

test('on the full service, each order is billed once and in order while nodes and workers fail', () =>
  simulated<Segment>(
    {
      hosts: NODES + 2,
      durationMs: END_MS,
      calmMs: END_MS / 2,
      seeds: SEEDS,
      twiceEvery: SEEDS,
      shrinkRunsMax: 5,
      copy: (segment) => segment, // segments are never modified
      inWords: formatPeerMessage,
      link: { latencyMs: exponential(2) },
      faults: { crash: 4, pause: 3, partition: 2, loss: 1 },
    },
    (simulation, hosts) => {
      const nodes = hosts.slice(0, NODES)
      const service = new SimulatedService(simulation, nodes, 4_000)
      const bills = new Map<string, string>()
      let revision = 0
      service.onChanges = (_, changes) => {
        if (changes.revision <= revision) return // another node has reported this revision
        revision = changes.revision
        for (const { key, value } of changes.changes) bills.set(inText(key), inText(value ?? new Uint8Array()))
      }
      const world = new BillingWorld(
        simulation,
        {
          of: (customer) => bills.get(inText(stateKey(share, customer))),
          get revision() {
            return revision
          },
        },
        END_MS,
      )
      for (const name of hosts.slice(NODES)) {
        simulation.host(name, (host) => {
          const anyNode = () => service.node(nodes[host.random.integer(0, NODES)] ?? '')
          return world.work(host, () => clientFor(host, anyNode()))
        })
      }
    },
  ))

/** Wraps a node so that its responses reach the host only while the host is up. */
function clientFor({ clock }: Host<Segment>, node: KvOperations | undefined): KvOperations | undefined {
  return (
    node && {
      update: (update, settle) => node.update(update, (outcome) => void clock.schedule(1, () => settle(outcome))),
      query: (query, settle) => node.query(query, (outcome) => void clock.schedule(1, () => settle(outcome))),
    }
  )
}
