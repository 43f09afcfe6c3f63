/** A killed process loses no unsynced write, so only the system calls can show that the real disk is synced. */
import fs from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { NodeDisk } from '#raft/disk/disk.node'
import { FsyncStrategy } from '#raft/disk/fsync.node'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** Replaces the calls that sync with counters, until the test ends. */
async function countSyncs() {
  const handle = await open(import.meta.filename)
  const prototype = Object.getPrototypeOf(handle)
  const inThread = vi.spyOn(prototype, 'datasync').mockResolvedValue(undefined)
  const withMetadata = vi.spyOn(prototype, 'sync').mockResolvedValue(undefined)
  const blocking = vi.spyOn(fs, 'fdatasyncSync').mockReturnValue()
  syncBuiltinESMExports()
  onTestFinished(async () => {
    for (const spy of [inThread, withMetadata, blocking]) spy.mockRestore()
    syncBuiltinESMExports()
    await handle.close()
  })
  return { handle, inThread: inThread.mock, withMetadata: withMetadata.mock, blocking: blocking.mock }
}

test('every sync is one system call, in a thread or on the event loop', async () => {
  const { handle, inThread, blocking } = await countSyncs()
  const strategy = new FsyncStrategy(() => 0)
  let syncs = 0
  while (blocking.calls.length < 3 && syncs < 10_000) {
    await strategy.sync(handle)
    expect(inThread.calls.length + blocking.calls.length).toBe(++syncs)
  }
  expect([inThread.calls.length > 0, blocking.calls.length]).toEqual([true, 3])
})

test('a disk syncs a file after each append, and its directory on request', async () => {
  const { inThread, blocking, withMetadata } = await countSyncs()
  const folder = temporaryFolder('fsync')
  const disk = await NodeDisk.open(folder)
  onTestFinished(() => disk.close().then(() => fs.rmSync(folder, { recursive: true })))
  await disk.create('log')
  for (let record = 1; record <= 3; record++) {
    await disk.append('log', Uint8Array.of(record))
    const before = inThread.calls.length + blocking.calls.length
    await disk.sync('log')
    expect(inThread.calls.length + blocking.calls.length, `syncs of record ${record}`).toBe(before + 1)
  }
  withMetadata.calls.length = 0
  await disk.syncDirectory()
  if (process.platform !== 'win32') expect(withMetadata.calls, 'syncs of the directory').toHaveLength(1)
})

test('a disk syncs the entry of each directory that it creates, from the top down', async () => {
  const { handle } = await countSyncs()
  const folder = temporaryFolder('fsync')
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  const synced: bigint[] = []
  vi.mocked(handle.sync).mockImplementation(async function (this: FileHandle) {
    synced.push((await this.stat({ bigint: true })).ino)
  })
  await NodeDisk.open(join(folder, 'data', 'log'))
  const parents = ['..', '.', 'data'].map((name) => fs.statSync(join(folder, name), { bigint: true }).ino)
  expect(synced).toEqual(parents)
})

test('a disk waits for the system call, and reports its failure', async () => {
  const { handle } = await countSyncs()
  const folder = temporaryFolder('fsync')
  const disk = await NodeDisk.open(folder)
  onTestFinished(() => disk.close().then(() => fs.rmSync(folder, { recursive: true })))
  await disk.create('log')
  await disk.append('log', Uint8Array.of(1))
  vi.mocked(handle.datasync).mockRejectedValueOnce(new Error('EIO'))
  await expect(disk.sync('log')).rejects.toThrow('EIO')
  await expect(disk.sync('log'), 'a second sync would not save the data').rejects.toThrow('EIO')
})
