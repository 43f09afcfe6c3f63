/** The write-ahead log on a real file system. */
import { spawn } from 'node:child_process'
import { type FileHandle, mkdtemp, open, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Random } from '#message-passing/random'
import { NodeDisk } from '#raft/disk/disk.node'
import { FsyncStrategy } from '#raft/disk/fsync.node'
import { SimulatedDisk } from '#raft/simulated/disk'
import { Wal } from '#raft/wal'
import { argumentsToRun } from '../../harness/bundled-script.ts'
import { CrashingDisk, filesOf, historyOf, runHistory, statesOf } from '../fixtures/wal-history.ts'

const KILLS = 5

let parent = ''
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'quorum-wal-'))
})
afterEach(() => rm(parent, { recursive: true }))

const history = historyOf(
  [{ term: 1, votedFor: 'a' }],
  [{ term: 1, votedFor: 'a', from: 1, commands: ['one', 'two'] }, { term: 2 }],
  [{ term: 2, from: 2, commands: ['zwei'] }],
  [{ term: 3, votedFor: 'b', from: 3, commands: ['x'.repeat(700)] }],
)

test('a missing directory is created, and has the saved state when it is reopened', async () => {
  const disk = await NodeDisk.open(join(parent, 'servers', 'a'))
  await runHistory(new CrashingDisk(disk), history, 100)
  await disk.close()
  const again = await NodeDisk.open(join(parent, 'servers', 'a'))
  const { found } = await runHistory(new CrashingDisk(again), [], 100)
  await again.close()
  expect(found).toBe(statesOf(history).at(-1))
})

test("a directory's parent is synced before anything is created in it, even if the directory already existed", async () => {
  const whenNew = await syncsOf(() => NodeDisk.open(join(parent, 'servers', 'a')))
  expect(whenNew).toEqual(['synced with servers in it', 'servers synced with a in it'])
  const whenThere = await syncsOf(() => NodeDisk.open(join(parent, 'servers', 'a')))
  expect(whenThere, 'the process that created it may have stopped before the sync').toEqual([
    'servers synced with a in it',
  ])
})

/** Returns which directories under `parent` are synced, and their contents at that time. */
async function syncsOf(act: () => Promise<NodeDisk>): Promise<readonly string[]> {
  const fileHandle = await methodsOfFiles()
  const syncs: string[] = []
  const { sync } = fileHandle
  fileHandle.sync = async function (this: FileHandle) {
    const { ino } = await this.stat()
    for (const name of ['', 'servers']) {
      const found = await stat(join(parent, name)).catch(() => undefined)
      if (found?.ino === ino) syncs.push(`${name} synced with ${await readdir(join(parent, name))} in it`.trim())
    }
    return sync.call(this)
  }
  try {
    await (await act()).close()
  } finally {
    fileHandle.sync = sync
  }
  return syncs
}

/** Returns the prototype of `FileHandle`, so that its methods can be replaced. */
async function methodsOfFiles(): Promise<FileHandle> {
  const handle = await open(parent)
  await handle.close()
  return Object.getPrototypeOf(handle)
}

test.for(['EIO', 'ENOSPC'])('a sync that fails with %s removes its unsynced bytes from the file', async (code) => {
  const disk = await NodeDisk.open(parent)
  await disk.create('a')
  await disk.append('a', Uint8Array.of(1, 2, 3))
  await disk.sync('a')
  await disk.append('a', Uint8Array.of(4, 5, 6))
  using _ = vi.spyOn(await methodsOfFiles(), 'datasync').mockRejectedValueOnce(Object.assign(new Error(code), { code }))
  await expect(disk.sync('a')).rejects.toThrow(code)
  await expect(disk.sync('a'), 'the OS would report success for a retry').rejects.toThrow(code)
  await disk.close()
  expect([...(await readFile(join(parent, 'a')))]).toEqual([1, 2, 3])
})

test('the first sync of an existing file rewrites all of it, and later syncs do not', async () => {
  await writeFile(join(parent, 'a'), Uint8Array.of(1, 2, 3))
  const disk = await NodeDisk.open(parent)
  using write = vi.spyOn(await methodsOfFiles(), 'write')
  await disk.sync('a')
  expect(write.mock.calls.length, 'an earlier process may have failed to sync the file').toBe(1)
  await disk.append('a', Uint8Array.of(4))
  await disk.sync('a')
  expect(write.mock.calls.length).toBe(1)
  await disk.close()
  expect([...(await readFile(join(parent, 'a')))]).toEqual([1, 2, 3, 4])
})

test('preallocated zeros are not part of the contents, and are removed when the file is closed', async () => {
  const disk = await NodeDisk.open(parent, (name) => name === 'ahead')
  for (const name of ['plain', 'ahead']) {
    await disk.create(name)
    await disk.append(name, Uint8Array.of(1, 2, 3))
    await disk.sync(name)
    const size = name === 'ahead' ? 256 * 1_024 : 3
    expect((await stat(join(parent, name))).size, name).toBe(size)
    expect([await disk.length(name), ...(await disk.read(name)), ...(await disk.readPart(name, 1, 9))]).toEqual([
      3, 1, 2, 3, 2, 3,
    ])
    await disk.append(name, Uint8Array.of(4))
    await disk.close()
    expect([...(await readFile(join(parent, name)))], name).toEqual([1, 2, 3, 4])
    await disk.append(name, new Uint8Array(256 * 1_024).fill(5))
    expect([await disk.length(name), (await disk.read(name)).at(-1)], name).toEqual([256 * 1_024 + 4, 5])
    await disk.truncate(name, 2)
    await disk.append(name, Uint8Array.of(6))
    expect([...(await disk.read(name))], name).toEqual([1, 2, 6])
  }
  await disk.close()
})

test('a slow disk is synced in a thread, and a fast one on the event loop', async () => {
  let [nowMs, tookMs] = [0, 0.2]
  const syncing = new FsyncStrategy(() => {
    nowMs += tookMs
    return nowMs
  })
  const file = await open(join(parent, 'a'), 'w')
  using datasync = vi.spyOn(file, 'datasync')
  const threadSyncsIn = async (count: number) => {
    datasync.mockClear()
    for (let sync = 0; sync < count; sync++) await syncing.sync(file)
    return datasync.mock.calls.length
  }
  expect(await threadSyncsIn(64), "the disk's speed is unknown at first").toBe(64)
  expect(await threadSyncsIn(100)).toBe(0)
  tookMs = 10
  expect(await threadSyncsIn(65), 'the first slow sync still runs on the event loop').toBe(64)
  expect(await threadSyncsIn(65), 'an occasional sync on the event loop measures the disk again').toBe(64)
  tookMs = 0.2
  expect(await threadSyncsIn(100)).toBe(0)
  await syncing.sync(file, 4 * 1_024 ** 2)
  expect(datasync, 'a large write is synced in a thread, even on a fast disk').toHaveBeenCalledOnce()
  expect(await threadSyncsIn(100)).toBe(0)
  await file.close()
})

test('the files are byte-for-byte identical to those of the simulated disk', async () => {
  const real = await NodeDisk.open(parent)
  const simulated = new SimulatedDisk()
  await runHistory(new CrashingDisk(real), history, 100)
  await runHistory(new CrashingDisk(simulated.open()), history, 100)
  await real.close()
  const names = (await readdir(parent)).toSorted()
  expect(names).toEqual([...simulated.names].toSorted())
  expect(names.length, filesOf(simulated)).toBeGreaterThan(1)
  for (const name of names) {
    expect(new Uint8Array(await readFile(join(parent, name)))).toEqual(simulated.file(name).visible)
  }
})

test('a torn record is truncated, and the log accepts new saves', async () => {
  const disk = await NodeDisk.open(parent)
  await runHistory(new CrashingDisk(disk), history, 1_000)
  await disk.close()
  const [name = ''] = await readdir(parent)
  const whole = await stat(join(parent, name))
  await writeFile(join(parent, name), Uint8Array.of(1, 2, 3), { flag: 'a' })
  const again = await NodeDisk.open(parent)
  const { found, done } = await runHistory(new CrashingDisk(again), historyOf([{ term: 9 }]), 10_000)
  await again.close()
  expect(`${found}; then ${done} done`).toBe(`${statesOf(history).at(-1)}; then 1 done`)
  expect((await stat(join(parent, name))).size, 'the new record must replace the torn one').toBe(whole.size + 12 + 5)
})

test('creating an existing file and accessing a missing one both reject', async () => {
  const disk = await NodeDisk.open(parent)
  await disk.create('a.wal')
  await expect(disk.create('a.wal')).rejects.toThrow(/EEXIST/)
  await expect(disk.append('b.wal', Uint8Array.of(1))).rejects.toThrow(/ENOENT/)
  await expect(disk.read('b.wal')).rejects.toThrow(/ENOENT/)
  expect(await disk.list()).toEqual(['a.wal'])
  await disk.close()
})

test('a process that is killed while writing loses nothing that it acknowledged', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const random = new Random(1)
  for (let kill = 1; kill <= KILLS; kill++) {
    const acknowledged = await killedAfter(random.integer(1, 150))
    const disk = await NodeDisk.open(parent)
    const wal = await Wal.open(disk, { onFatal: () => {} })
    await disk.close()
    const commands = wal.saved?.log.entries.map(({ command }) => new TextDecoder().decode(command)) ?? []
    const when = `process ${kill} was killed after it had acknowledged entry ${acknowledged}`
    expect(commands.length, when).toBeGreaterThanOrEqual(acknowledged)
    for (const [at, command] of commands.entries()) expect(command, when).toMatch(new RegExp(`^entry ${at + 1} \\.*$`))
  }
})

/** Starts a writer process, and kills it after `count` acknowledgements. Returns the last acknowledged index. */
async function killedAfter(count: number): Promise<number> {
  const script = join(import.meta.dirname, '../wal-writer.ts')
  const child = spawn(process.execPath, [...argumentsToRun(script), parent], { stdio: ['ignore', 'pipe', 'inherit'] })
  let [lineCount, last] = [0, 0]
  for await (const line of createInterface({ input: child.stdout })) {
    lineCount += 1
    last = Number(line)
    if (lineCount === count) child.kill('SIGKILL')
  }
  if (lineCount < count) throw new Error(`the process exited on its own after ${lineCount} lines`)
  return last
}
