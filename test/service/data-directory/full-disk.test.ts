/** What a node with a full disk abandons, what it preserves, and when it recovers. */
import { rmSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { exitStatusOf } from '#key-value-service/process/exit-codes'
import { isDiskFull, requireDiskSpace } from '#key-value-service/replica/full-disk'
import { ENTRY_BYTES, Snapshots } from '#key-value-service/replica/snapshots'
import { Store } from '#key-value-service/store'
import { TcpTransport } from '#networking/transport/tcp.node'
import { FillableFolders } from '#operations/dashboard/fault-injection/disk-full'
import { FaultInjector } from '#operations/dashboard/fault-injection/fault-injector.node'
import { formatEvent } from '#operations/local-cluster/output.node'
import type { Save } from '#raft/core/effects'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import { keepLatest } from '#raft/disk/generation-folder'
import { WalFailed } from '#raft/disk/wal-errors'
import { SimulatedFolders } from '#raft/simulated/folders'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const systemError = (code: string) => Object.assign(new Error(`${code}: write`), { code })
const never = (error: unknown) => expect.fail(`the log has failed: ${error}`)

async function opened(onFatal: (error: unknown) => void = never) {
  const disks = new SimulatedFolders()
  const folders = new FillableFolders(disks.open())
  return { disks, folders, storage: await CompactingStorage.open(folders, { onFatal }) }
}

/** Resolves when the entry is on the disk. */
function append(storage: CompactingStorage, index: number, text = ''): Promise<void> {
  const entries = [{ term: 1, command: fromText(text) }]
  const save: Save = { kind: 'save', save: index, term: 1, votedFor: undefined, from: index, entries }
  return new Promise((resolve) => storage.save(save, resolve))
}

test('a full disk is distinguished from a broken one, even if it is only the cause of an error', () => {
  expect(
    [systemError('ENOSPC'), systemError('EDQUOT'), new WalFailed('1.wal', systemError('ENOSPC'))].map(isDiskFull),
  ).toEqual([true, true, true])
  expect([systemError('EIO'), new WalFailed('1.wal', systemError('EIO')), 'ENOSPC'].map(isDiskFull)).toEqual([
    false,
    false,
    false,
  ])
})

test('the message names the disk and says what to do', async () => {
  const cause = new Error('ENOSPC: no space left on device, write', { cause: systemError('ENOSPC') })
  const { line: reason } = exitStatusOf(new WalFailed('log/0000000000000001.wal', cause), '.data/b')
  const output = stripVTControlCharacters(formatEvent({ kind: 'full', id: 'b', reason }, new Map()))
  await expect(`${output}\n`).toMatchFileSnapshot('../golden/full-disk.txt')
})

test('a write that runs out of space is not acknowledged, and a restart recovers all acknowledged writes', async () => {
  const { promise: failed, resolve: fail } = Promise.withResolvers()
  const { disks, folders, storage } = await opened(fail)
  await append(storage, 1, 'kept')
  folders.room = 20 // enough for only the start of a record
  let isAcknowledged = false
  void append(storage, 2, 'lost').then(() => {
    isAcknowledged = true
  })
  expect(isDiskFull(await failed)).toBe(true)
  expect(isAcknowledged).toBe(false)
  const again = await CompactingStorage.open(disks.open(), { onFatal: never })
  expect(again.saved?.log.entries.map(({ command }) => String.fromCharCode(...(command ?? [])))).toEqual(['kept'])
})

test('a node starts only if the largest record fits on the disk, and deletes its probe file', async () => {
  const { disks, folders } = await opened()
  folders.room = 8 * 2 ** 20
  await requireDiskSpace(folders)
  folders.room = 8 * 2 ** 20 - 1
  await expect(requireDiskSpace(folders)).rejects.toSatisfy(isDiskFull)
  expect(disks.names).toEqual(['log'])
})

test.each([
  ['were never complete', undefined, 'log'],
  ['are older than the latest', 'log-18', 'log-18'],
])('a starting node reclaims the space of logs that %s', async (_, complete, kept) => {
  const { disks, folders, storage } = await opened()
  folders.room = 20_000_000
  for (const index of [9, 18]) {
    const draft = await storage.draft({ index, term: 1 })
    await draft.append(new Uint8Array(6_000_000))
    await draft.finish()
  }
  if (complete !== undefined) await disks.disk(complete).open().create('complete')
  await keepLatest(folders)
  await requireDiskSpace(folders)
  expect(disks.names).toEqual([kept])
})

test('a snapshot that runs out of space is abandoned and retried later, and the node keeps running', async () => {
  const { disks, folders, storage } = await opened()
  const store = new Store()
  const value = fromText('x'.repeat(1_000))
  const { promise: full, resolve: onFull } = Promise.withResolvers<void>()
  const { promise: taken, resolve: onTaken } = Promise.withResolvers<number>()
  const snapshots = new Snapshots({ storage, logBytesMin: 8_000, onFatal: never, onFull }, setImmediate)
  let index = 0
  const write = async (count: number) => {
    for (let last = index + count; index < last;) {
      index += 1
      await append(storage, index)
      store.apply(index, { kind: 'set', key: fromText(`k${index}`), value })
      snapshots.logBytes += 1_000 + ENTRY_BYTES
      if (snapshots.logBytes >= snapshots.dueBytes) snapshots.take(store, { index, term: 1 }, onTaken)
    }
  }
  folders.room = 5_000
  await write(8)
  await full
  expect(disks.names, 'the snapshot’s space was freed').toEqual(['log'])
  for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate) // the remaining pieces are skipped
  folders.room = Infinity
  await write(1)
  expect(await taken).toBe(9)
  expect(disks.names).toEqual(['log', 'log-9'])
})

test('when fault injection fills a disk, other folders on that disk are full too', async () => {
  const folder = temporaryFolder('playground')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const playground = new FaultInjector(folder, new TcpTransport(), new Map())
  const shard = await playground.sharingDisk(new SimulatedFolders().open()).open('log')
  await shard.create('1.wal')
  await shard.append('1.wal', fromText('there is room'))
  playground.fillDisk(3)
  await expect(shard.append('1.wal', fromText('there is none'))).rejects.toThrow('ENOSPC')
  const later = await playground.sharingDisk(new SimulatedFolders().open()).open('log')
  await later.create('1.wal')
  await expect(later.append('1.wal', fromText('there is none'))).rejects.toThrow('ENOSPC')
})

test('a node does not start on a disk that reports that it is full only at the sync', async () => {
  const folders = new SimulatedFolders().open(async (operation) => {
    if (operation === 'sync') throw systemError('ENOSPC')
  })
  await expect(requireDiskSpace(folders, 1)).rejects.toSatisfy(isDiskFull)
})
