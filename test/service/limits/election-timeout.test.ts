/** How long a disk may be slow before the cluster holds an election. */
import { expect, test } from 'vitest'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Message } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import { hangingDisk } from '#raft/simulated/hanging-disk'

test('a leader waits three seconds for the disks of its followers, and steps down one election timeout later', async () => {
  const world = new Simulation<Message>({ seed: 1, link: { latencyMs: constant(2) } })
  const cluster = new Cluster(world, ['a', 'b', 'c'], {
    isStable: true,
    newDisk: (id) => hangingDisk((nowMs) => (id !== 'a' && nowMs >= 1_000 ? 60_000 : 0)),
  })
  world.at(10, () => cluster.campaign('a'))
  world.at(1_000, () => cluster.propose('a', Uint8Array.of(1), () => {}))
  await world.run(1_000 + 3_200)
  expect(cluster.state('a').role.kind).toBe('leader')
  await world.run(1_000 + 3_400)
  expect(cluster.state('a').role.kind).toBe('follower')
})
