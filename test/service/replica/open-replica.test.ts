/** How a process opens a replica from its log folders, which are simulated here. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { type OpenReplicaOptions, openReplica } from '#key-value-service/node/open-replica.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Transport } from '#networking/transport'
import type { Folders } from '#raft/disk/generation-folder'
import { SimulatedFolders } from '#raft/simulated/folders'
import { increment } from '../../07-key-value-service/store-fixture.ts'

/** Runs a single node that takes a snapshot whenever it can, and increments a counter. */
async function run(folders: Folders) {
  const [clock, onFatal, onLog, settle] = [new VirtualClock(), vi.fn(), vi.fn(), vi.fn()]
  const options: OpenReplicaOptions = {
    ...{ id: 'a', cluster: 'blue', members: new Map([['a', { host: 'a', port: 1 }]]) },
    ...{ folders, clock, onFatal, onLog, logBytesMin: 300, isWatched: false },
    storageIdentity: { directory: 'd', directories: new Map([['a', 'd']]), write: async () => {} },
    transport: { listen: async () => undefined } as unknown as Transport, // no peer connects
    atTurnEnd: (task) => void clock.schedule(0, task),
  }
  const { replica } = await openReplica(options)
  onTestFinished(() => replica.stop())
  await replica.start()
  replica.update(increment('n'), settle)
  await clock.advance(10)
  return { outcome: settle.mock.lastCall?.[0], stops: onFatal.mock.calls.length, log: onLog.mock.calls.join() }
}

test('a node that restarts continues from its snapshot', async () => {
  const folders = new SimulatedFolders()
  await run(folders.open())
  expect(folders.names).toEqual([expect.stringMatching(/^log-/)])
  expect((await run(folders.open())).outcome).toEqual({ kind: 'number', number: 2n })
})

test.each([
  ['ENOSPC', 0, true],
  ['EIO', 1, false],
])('a snapshot that fails with %s stops the node %i times', async (code, stops, isWarned) => {
  const folders = new SimulatedFolders().open()
  const open = (name: string) =>
    name === 'log' ? folders.open(name) : Promise.reject(Object.assign(new Error(code), { code }))
  const result = await run({ ...folders, open })
  expect([result.stops, result.log.includes('no disk space for a snapshot')]).toEqual([stops, isWarned])
})
