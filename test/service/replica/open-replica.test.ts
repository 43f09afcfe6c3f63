/** How a process opens a replica from its log folders, which are simulated here. */

import { expect, onTestFinished, test, vi } from 'vitest'
import { type OpenReplicaOptions, openReplica } from '#key-value-service/node/open-replica.node'
import { COMMAND_VERSION_MAX } from '#key-value-service/peers/messages'
import { exitStatusOf } from '#key-value-service/process/exit-codes'
import { encodeEntries, encodeUpdate } from '#key-value-service/replica/log-command'
import { Store } from '#key-value-service/store'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Transport } from '#networking/transport'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import type { Folders } from '#raft/disk/generation-folder'
import { writeSnapshot } from '#raft/disk/snapshot-file'
import { SimulatedFolders } from '#raft/simulated/folders'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { increment, set } from '../../07-key-value-service/fixtures/store-fixture.ts'

/** Starts a single node that takes a snapshot whenever it can, unless `more` says otherwise. */
async function start(folders: Folders, more: Partial<OpenReplicaOptions> = {}) {
  const [clock, onFatal, onLog] = [new VirtualClock(), vi.fn(), vi.fn()]
  const options: OpenReplicaOptions = {
    ...{ id: 'a', cluster: 'blue', members: new Map([['a', { host: 'a', port: 1 }]]) },
    ...{ folders, clock, onFatal, onLog, logBytesMin: 300, isWatched: false },
    storageIdentity: { directory: 'd', directories: new Map([['a', 'd']]), write: async () => {} },
    transport: { listen: async () => undefined, connect: () => new Promise(() => {}) } as unknown as Transport, // no peer connects
    atTurnEnd: (task) => void clock.schedule(0, task),
  }
  const { replica, watches } = await openReplica({ ...options, ...more })
  onTestFinished(() => replica.stop())
  await replica.start()
  return { replica, watches, clock, onFatal, onLog }
}

/** Starts such a node, and increments a counter. */
async function run(folders: Folders, more: Partial<OpenReplicaOptions> = {}) {
  const { replica, clock, onFatal, onLog } = await start(folders, more)
  const settle = vi.fn()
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

const NEWER = COMMAND_VERSION_MAX + 1
const SAVE = { kind: 'save', save: 1, term: 1, votedFor: 'a' } as const

/** Saves a log whose only entry has a write, and then enables this command version. */
async function saveLog(storage: CompactingStorage, version: number): Promise<void> {
  const updates = [increment('n'), { kind: 'allow', version } as const]
  const requests = updates.map((update, serial) => ({ serial, update: encodeUpdate(update) }))
  const entries = encodeEntries(1, 'a', requests, true).map((command) => ({ term: 1, command }))
  await new Promise<void>((done) => storage.save({ ...SAVE, from: 1, entries }, done))
}

async function saveSnapshot(storage: CompactingStorage, chunks: Iterable<Uint8Array>): Promise<void> {
  const start = { index: 1, term: 1 }
  await writeSnapshot(await storage.draft(start), chunks)
  await new Promise<void>((done) => storage.save({ ...SAVE, start, from: 1, entries: [] }, done))
}

async function contentsOf(folders: Folders): Promise<ReadonlyMap<string, Uint8Array>> {
  const contents = new Map<string, Uint8Array>()
  for (const folder of await folders.list()) {
    const disk = await folders.open(folder)
    for (const file of await disk.list()) contents.set(`${folder}/${file}`, (await disk.read(file)).slice())
  }
  return contents
}

test.each<[string, (storage: CompactingStorage) => Promise<void>]>([
  [`command version ${NEWER} in its log`, (storage) => saveLog(storage, NEWER)],
  [`command version ${NEWER} in its snapshot`, (storage) => saveSnapshot(storage, snapshotChunks(new Store(), NEWER))],
  ['a snapshot of a newer format', (storage) => saveSnapshot(storage, [Uint8Array.of(200)])],
])('a node with %s exits with code 6, and changes no file', async (_, save) => {
  const folders = new SimulatedFolders().open()
  await save(await CompactingStorage.open(folders, { onFatal: vi.fn() }))
  const before = await contentsOf(folders)
  const failure = await start(folders).catch((error: unknown) => exitStatusOf(error, 'data'))
  expect(failure).toMatchObject({ exitCode: 6, line: expect.stringContaining('written by a newer release') })
  expect(await contentsOf(folders)).toEqual(before)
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

test('a node starts a new segment when a record would take the last one past 4 MiB', async () => {
  const folders = new SimulatedFolders().open()
  const disk = await folders.open('log')
  const { replica, clock } = await start({ ...folders, open: async () => disk }, { logBytesMin: undefined })
  const segments: number[] = []
  for (const length of [2 ** 21, 2 ** 21 - 500, 500]) {
    replica.update({ kind: 'set', key: Uint8Array.of(1), value: new Uint8Array(length) }, () => {})
    await clock.advance(10)
    segments.push((await disk.list()).length)
  }
  expect(segments).toEqual([1, 1, 2])
})

test.each([300, undefined])(
  'the clock keeps running while a node is stopped (snapshots after %s bytes)',
  async (logBytesMin) => {
    const [folders, now] = [new SimulatedFolders(), vi.spyOn(Date, 'now').mockReturnValue(1_000_000)]
    onTestFinished(() => now.mockRestore())
    const first = await start(folders.open(), { logBytesMin })
    for (const [key, expiresAfterMs] of Object.entries({ a: 5_000, b: 60_000 }))
      first.replica.update(set(key, 'x', { expiresAfterMs }), () => {})
    await first.clock.advance(10)
    await first.replica.stop()
    now.mockReturnValue(1_030_000)
    const { replica, clock } = await start(folders.open(), { logBytesMin })
    const outcomes: unknown[] = []
    for (const key of 'ab')
      replica.read({ kind: 'entry', key: fromText(key) }, (outcome) =>
        outcomes.push(outcome.kind === 'entry' && outcome.entry?.expiresAtMs),
      )
    await clock.advance(10)
    expect(outcomes).toEqual([undefined, 1_060_000])
  },
)

test('a node passes its changes to its watchers and to its extensions', async () => {
  const [onChanges, take] = [vi.fn(), vi.fn(() => true)]
  const { replica, watches, clock } = await start(new SimulatedFolders().open(), { isWatched: true, onChanges })
  replica.update({ kind: 'countRevisions' }, () => {})
  await clock.advance(10)
  watches.open(fromText(''), 1, { take, end() {} })
  replica.update(increment('n'), () => {})
  await clock.advance(10)
  const update = { revision: 2, changes: [{ key: fromText('n') }] }
  expect([onChanges.mock.lastCall, take.mock.lastCall]).toMatchObject([[update], [{ updates: [update] }]])
})

test.each([
  [0, 300],
  [0.9999, 600],
])('with the random number %d, a node without a leader campaigns after %i ms', async (drawn, afterMs) => {
  const uniform = vi.spyOn(Random.prototype, 'uniform').mockReturnValue(drawn)
  onTestFinished(() => uniform.mockRestore())
  const members = new Map([...'ab'].map((host) => [host, { host, port: 1 }]))
  const onStep = vi.fn()
  const { clock } = await start(new SimulatedFolders().open(), { members, onStep })
  await clock.advance(afterMs - 1)
  expect(onStep.mock.lastCall?.[0].preVotes.size).toBe(0)
  await clock.advance(1)
  expect(onStep.mock.lastCall?.[0].preVotes.size).toBe(1)
})
