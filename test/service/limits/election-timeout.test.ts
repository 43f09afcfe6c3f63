/** How long a node may be busy, or a disk slow, before the cluster holds an election. */
import { expect, test, vi } from 'vitest'
import { openReplica } from '#key-value-service/node/open-replica.node'
import { constant } from '#message-passing/distributions'
import { Random } from '#message-passing/random'
import { Simulation } from '#message-passing/simulation'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Message } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import { SimulatedFolders } from '#raft/simulated/folders'
import { hangingDisk } from '#raft/simulated/hanging-disk'

test.each([
  [0, 300],
  [0.9999, 600],
])('with the random number %d, a node that hears nothing times out after %i ms', async (draw, timeoutMs) => {
  using _ = vi.spyOn(Random.prototype, 'uniform').mockReturnValue(draw)
  const [clock, ids, onStep] = [new VirtualClock(), ['a', 'b'], vi.fn()]
  const { replica } = await openReplica({
    ...{ id: 'a', cluster: 'blue', members: new Map(ids.map((host) => [host, { host, port: 1 }])), clock },
    ...{ folders: new SimulatedFolders().open(), onFatal() {}, onLog() {}, logBytesMin: undefined, isWatched: false },
    storageIdentity: { directory: 'a', directories: new Map(ids.map((id) => [id, id])), write: async () => {} },
    transport: Object({ listen: async () => undefined, connect: () => new Promise(() => {}) }),
    atTurnEnd: queueMicrotask,
    onStep,
  })
  await replica.start()
  await clock.advance(0)
  onStep.mockClear()
  await clock.advance(timeoutMs - 1)
  expect(onStep).not.toHaveBeenCalled()
  await clock.advance(1)
  expect(onStep).toHaveBeenCalled()
})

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
