/** A shard's leader collects requests while its last proposal is uncommitted. */
import { expect, test } from 'vitest'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { NODES, ObservedShards, SETTLE_MS } from '../observed-shards.ts'

const INCREMENT = { kind: 'increment', key: fromText('sold'), by: 1n } as const

/** Sends increments through the nodes in turn, `gapMs` apart. The returned list collects those that succeed. */
function increment({ simulation, world }: ObservedShards, nodes: readonly string[], count: number, gapMs: number) {
  const results: { readonly value: number; readonly tookMs: number }[] = []
  for (let at = 0; at < count; at++) {
    const startMs = simulation.nowMs + at * gapMs
    simulation.at(startMs, () =>
      world
        .node(nodes[at % nodes.length] ?? '')
        ?.find(0)
        ?.update(INCREMENT, (outcome) => {
          if (outcome.kind === 'number')
            results.push({ value: Number(outcome.number), tookMs: simulation.nowMs - startMs })
        }),
    )
  }
  return results
}

async function measure(batchesProposals: boolean, latencyMs: number, count: number, gapMs: number) {
  const cluster = await ObservedShards.start({ shards: 1, latencyMs, override: () => ({ batchesProposals }) })
  await cluster.pass(SETTLE_MS)
  const { leader } = cluster.roles
  const commitIndex = () => cluster.replicaOn(leader)?.status.commitIndex ?? 0
  await cluster.update(leader, { kind: 'nothing' }, 500) // the first write enables entries with several commands
  const before = commitIndex()
  const results = increment(cluster, [leader], count, gapMs)
  await cluster.pass(count * gapMs + 500)
  expect(results.map(({ value }) => value)).toEqual(Array.from({ length: count }, (_, at) => at + 1))
  return { entries: commitIndex() - before, slowestMs: Math.max(...results.map(({ tookMs }) => tookMs)) }
}

test('requests that arrive during a commit share the next entry', async () => {
  expect((await measure(false, 1, 100, 0.3)).entries).toBeGreaterThanOrEqual(100)
  expect((await measure(true, 1, 100, 0.3)).entries).toBeLessThan(20)
})

test.each(['crashes', 'hands over'])('waiting requests take effect once if their leader %s', async (fault) => {
  const cluster = await ObservedShards.start({ shards: 1 })
  const { leader, followers } = cluster.roles
  const results = increment(cluster, fault === 'crashes' ? followers : NODES, 100, 0.3)
  await cluster.pass(15)
  if (fault === 'crashes') cluster.simulation.crash(leader)
  else void cluster.replicaOn(leader)?.handOver()
  await cluster.pass(1_000)
  const values = results.map(({ value }) => value).sort((one, other) => one - other)
  expect(values).toEqual(Array.from({ length: 100 }, (_, at) => at + 1))
})
