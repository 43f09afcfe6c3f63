/** What a log file on a real file system contains after syncs, failures and closing. No sync reaches the disk. */
import fs from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { NodeFolders } from '#raft/disk/folders.node'
import { FsyncStrategy } from '#raft/disk/fsync.node'
import { Wal } from '#raft/disk/wal'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

let folder: string
let folders: NodeFolders
let fileHandle: FileHandle

beforeEach(async () => {
  folder = temporaryFolder('log-files')
  folders = new NodeFolders(folder)
  const handle = await open(import.meta.filename)
  await handle.close()
  fileHandle = Object.getPrototypeOf(handle)
  for (const method of ['sync', 'datasync'] as const) vi.spyOn(fileHandle, method).mockResolvedValue()
  vi.spyOn(fs, 'fdatasyncSync').mockReturnValue()
  syncBuiltinESMExports()
})
afterEach(async () => {
  await folders.close()
  vi.restoreAllMocks()
  syncBuiltinESMExports()
  fs.rmSync(folder, { recursive: true })
})

const stored = (name: string) => fs.readFileSync(join(folder, 'log', name))

async function logWith(name: string) {
  const disk = await folders.open('log')
  await disk.create(name)
  await disk.append(name, Uint8Array.of(1, 2, 3))
  return disk
}

test('a failed sync removes all bytes that no earlier sync covered', async () => {
  const disk = await logWith('1.wal')
  vi.mocked(fileHandle.datasync).mockImplementationOnce(() => disk.append('1.wal', Uint8Array.of(4)))
  await disk.sync('1.wal')
  vi.mocked(fileHandle.datasync).mockRejectedValueOnce(new Error('ENOSPC'))
  await expect(disk.sync('1.wal')).rejects.toThrow('ENOSPC')
  await expect(disk.append('1.wal', Uint8Array.of(5))).rejects.toThrow('ENOSPC')
  expect(stored('1.wal').toString('hex', 0, 8)).toBe('010203')
})

test('a segment loses its preallocated zeros, and is synced, before the next one is created', async () => {
  const disk = await logWith('1.wal')
  expect([stored('1.wal').length, (await disk.read('1.wal')).length]).toEqual([256 * 1_024, 3])
  const synced: unknown[] = []
  vi.mocked(fileHandle.datasync).mockImplementation(async () => {
    synced.push(stored('1.wal').length, await disk.list())
  })
  await disk.create('2.wal')
  expect(synced).toEqual([3, ['1.wal']])
})

test('a restarted node rewrites its last segment, and appends where it truncated a torn record', async () => {
  await logWith('1.wal')
  const disk = await folders.open('log')
  const write = vi.spyOn(fileHandle, 'write')
  await disk.truncate('1.wal', 2)
  await disk.sync('1.wal')
  expect(write, 'the earlier process may have failed to sync it').toHaveBeenCalledOnce()
  await disk.append('1.wal', Uint8Array.of(9))
  expect([...(await disk.read('1.wal'))]).toEqual([1, 2, 9])
})

test('a new log folder is private, and its name is synced', async () => {
  await logWith('1.wal')
  expect(fileHandle.sync, 'the data directory and its parent').toHaveBeenCalledTimes(2)
  const modes = ['log', 'log/1.wal'].map((name) => fs.statSync(join(folder, name)).mode & 0o777)
  if (process.platform !== 'win32') expect(modes).toEqual([0o700, 0o600])
})

test('only writes of up to 256 KiB are synced on the main thread, and on a slow disk only one in 65', async () => {
  let [nowMs, tookMs] = [0, 0.5]
  const strategy = new FsyncStrategy(() => (nowMs += tookMs))
  const blockingIn = async (count: number, bytes = 1) => {
    vi.mocked(fs.fdatasyncSync).mockClear()
    const handle = Object.create(fileHandle, { fd: { value: -1 } })
    for (let sync = 0; sync < count; sync++) await strategy.sync(handle, bytes)
    return vi.mocked(fs.fdatasyncSync).mock.calls.length
  }
  expect([await blockingIn(64), await blockingIn(9, 262_144), await blockingIn(9, 262_145)]).toEqual([0, 9, 0])
  tookMs = 10
  expect([await blockingIn(65), await blockingIn(1), await blockingIn(64)]).toEqual([1, 1, 0])
})

test('a file whose first sync fails is emptied, and a second sync fails too', async () => {
  const disk = await logWith('1.wal')
  vi.mocked(fileHandle.datasync).mockRejectedValueOnce(new Error('EIO'))
  for (const _ of ['at first', 'again']) await expect(disk.sync('1.wal')).rejects.toThrow('EIO')
  expect(stored('1.wal').length).toBe(0)
})

test('a failed sync after a truncation removes the bytes that replaced synced ones', async () => {
  const disk = await logWith('1.wal')
  await disk.sync('1.wal')
  await disk.truncate('1.wal', 1)
  await disk.append('1.wal', Uint8Array.of(8, 9))
  vi.mocked(fileHandle.datasync).mockRejectedValueOnce(new Error('EIO'))
  await expect(disk.sync('1.wal')).rejects.toThrow('EIO')
  expect([...stored('1.wal')]).toEqual([1])
})

/** Simulates a disk that stores one byte per write, and has room for files of `room` bytes. */
function limitWrites(room: number): void {
  const { writeSync } = fs
  const write = (file: number, bytes: Uint8Array, offset: number, _: number, at: number) => {
    if (at >= room) throw new Error('ENOSPC')
    return writeSync(file, bytes, offset, 1, at)
  }
  vi.spyOn(fs, 'writeSync').mockImplementation(write as typeof writeSync) // the log uses only this overload
  syncBuiltinESMExports()
}

test('an almost full disk stores a record that fits, and rejects one that fits only in part', async () => {
  limitWrites(4)
  const disk = await logWith('1.wal')
  await disk.sync('1.wal')
  expect([...stored('1.wal')]).toEqual([1, 2, 3])
  await expect(disk.append('1.wal', Uint8Array.of(4, 5))).rejects.toThrow('ENOSPC')
  expect([...stored('1.wal')]).toEqual([1, 2, 3])
})

test('a restarted node rewrites all of a long segment before it syncs it', async () => {
  const disk = await folders.open('log')
  fs.writeFileSync(join(folder, 'log/1.wal'), new Uint8Array(2 ** 20 + 1))
  const write = vi.spyOn(fileHandle, 'write')
  vi.mocked(fileHandle.datasync).mockImplementation(async () => expect(write).toHaveBeenCalledTimes(2))
  await disk.sync('1.wal')
  expect(fileHandle.datasync).toHaveBeenCalledOnce()
})

test('a failed sync of a directory is reported, when the directory is opened and later', async () => {
  const disk = await folders.open('log')
  vi.mocked(fileHandle.sync).mockRejectedValue(Object.assign(new Error('EIO'), { code: 'EIO' }))
  await expect(disk.syncDirectory()).rejects.toThrow('EIO')
  await expect(folders.open('log'), 'an earlier process may not have synced its name').rejects.toThrow('EIO')
})

test('a failed sync on the main thread is reported', async () => {
  const [strategy, handle] = [new FsyncStrategy(() => 0), Object.create(fileHandle, { fd: { value: -1 } })]
  for (let sync = 0; sync < 64; sync++) await strategy.sync(handle)
  vi.mocked(fs.fdatasyncSync).mockImplementation(() => {
    throw new Error('EIO')
  })
  await expect(strategy.sync(handle)).rejects.toThrow('EIO')
})

test('the free space excludes the blocks that are reserved for the superuser', async () => {
  vi.spyOn(fs.promises, 'statfs').mockResolvedValue({ ...fs.statfsSync(folder), bsize: 512, bfree: 9, bavail: 2 })
  syncBuiltinESMExports()
  expect(await folders.freeBytes()).toBe(1_024)
})

test('recovery reads one segment at a time, and the event loop runs between them', async () => {
  const options = { segmentBytesMax: 1, onFatal: (error: unknown) => expect.fail(String(error)) }
  const wal = await Wal.open(await folders.open('log'), options)
  for (const term of [1, 2])
    await new Promise<void>((done) =>
      wal.save({ kind: 'save', save: term, term, votedFor: undefined, from: undefined, entries: [] }, done),
    )
  const disk = await folders.open('log')
  const read = disk.read.bind(disk)
  const events: string[] = []
  vi.spyOn(disk, 'read').mockImplementation((name) => {
    events.push('read')
    setImmediate(() => events.push('turn'))
    return read(name)
  })
  await Wal.open(disk, options)
  expect(events.slice(0, 3)).toEqual(['read', 'turn', 'read'])
})

test('a first start on a full disk leaves nothing behind', async () => {
  vi.mocked(fileHandle.datasync).mockRejectedValueOnce(Object.assign(new Error('full'), { code: 'ENOSPC' }))
  const opening = openDataDirectory(join(folder, 'a'), { cluster: 'blue', id: 'a', members: ['a'] })
  await expect(opening).rejects.toThrow('the disk is full')
  expect(fs.readdirSync(folder)).toEqual([])
})
