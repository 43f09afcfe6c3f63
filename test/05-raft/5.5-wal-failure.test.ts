import { describe, expect, test } from 'vitest'
import type { Disk } from '#raft/disk/disk'
import { WalFailed } from '#raft/disk/wal-errors'
import { SimulatedDisk } from '#raft/simulated/disk'
import { Wal } from '#raft/wal'
import { showOnFailure } from '../harness/input.ts'
import { settled } from '../harness/observe.ts'
import { CrashingDisk, formatState, historyOf } from './fixtures/wal-history.ts'

const SEGMENT_BYTES_MAX = 100
const history = historyOf(
  [{ term: 1, votedFor: 'a' }],
  [{ term: 1, votedFor: 'a', from: 1, commands: ['lost'] }],
  [{ term: 2, votedFor: 'b', from: 1, commands: ['x'.repeat(90)] }],
)
const [[first] = [], [second] = [], [long] = []] = history

describe('a failed sync', () => {
  test('stops all acknowledgements, and is reported once', async () => {
    const { disk, wal, doneSaves, failures } = await openedOnce()
    await saveAndSettle(wal, first, doneSaves)
    disk.failSyncs(1)
    await saveAndSettle(wal, second, doneSaves)
    await saveAndSettle(wal, long, doneSaves)
    const rule =
      "after a failed sync, neither that save nor any later one may be acknowledged, because the disk's contents are unknown"
    expect(doneSaves, rule).toEqual([1])
    expect(failures.length, 'onFatal must be called once, to stop the server').toBe(1)
    expect(failures[0], 'onFatal must get a WalFailed that wraps the disk’s error').toBeInstanceOf(WalFailed)
    expect(failures[0]?.file, 'the error must name the segment that was being written').toBe('0000000000000001.wal')
  })

  test('is not retried, because a retry can report success although the data is lost', async () => {
    const { disk, crashing, wal, doneSaves } = await openedOnce()
    await saveAndSettle(wal, first, doneSaves)
    const before = crashing.operations.length
    disk.failSyncs(1)
    await saveAndSettle(wal, second, doneSaves)
    const { length } = crashing.operations
    const syncs = crashing.operations.slice(before).filter((operation) => operation.startsWith('sync'))
    expect(
      syncs.length,
      'a failed sync must not be retried, because the retry can succeed although the data is lost (the number of syncs)',
    ).toBe(1)
    await saveAndSettle(wal, second, doneSaves)
    expect(crashing.operations.slice(length), 'after a failure, nothing more may be written').toEqual([])
    expect(doneSaves, 'a save whose sync failed must never be acknowledged').toEqual([1])
    disk.crash(() => 0)
    const again = await Wal.open(disk.open(), { onFatal: () => {} })
    expect(formatState(again.saved), 'a power failure must leave exactly the acknowledged saves').toBe(
      'term 1, vote for a: no entries',
    )
  })

  test('also fails the saves that are waiting for the next group', async () => {
    const { disk, wal, doneSaves, failures } = await openedOnce()
    disk.failSyncs(1)
    await Promise.all([
      saveAndSettle(wal, first, doneSaves),
      saveAndSettle(wal, second, doneSaves),
      saveAndSettle(wal, long, doneSaves),
    ])
    expect(doneSaves, 'the first save failed, so no later one may be acknowledged').toEqual([])
    expect(failures.length, 'onFatal must be called once').toBe(1)
  })

  test('is reported once, however many saves were waiting for it', async () => {
    const { disk, wal, doneSaves, failures } = await openedOnce()
    if (first === undefined || second === undefined || long === undefined)
      throw new Error('expected three saves in the history')
    wal.save(first, () => {
      doneSaves.push(first.save)
      disk.failSyncs(1)
      for (const save of [second, long]) wal.save(save, () => doneSaves.push(save.save))
    })
    await new Promise((resolve) => setImmediate(resolve))
    expect(doneSaves, 'a save whose sync failed must never be acknowledged').toEqual([1])
    expect(failures.length, 'onFatal must be called once, not once per waiting save').toBe(1)
  })

  test('of the directory is also fatal, because the new segment could vanish in a power failure', async () => {
    const { disk, wal, doneSaves, failures } = await openedOnce()
    await saveAndSettle(wal, second, doneSaves)
    disk.failSyncs(1) // the long save starts a new segment
    await saveAndSettle(wal, long, doneSaves)
    expect(doneSaves, 'a failure to start a new segment must be fatal, like a failed write').toEqual([2])
    expect(failures.length, 'onFatal must be called once').toBe(1)
  })

  test('during recovery makes `open` reject', async () => {
    const { disk, wal, doneSaves } = await openedOnce()
    await saveAndSettle(wal, first, doneSaves)
    disk.failSyncs(1)
    const opening = Wal.open(disk.open(), { onFatal: () => {} })
    expect(await settled(opening), 'recovery must await the sync of the last segment, and reject if it fails').toThrow(
      /EIO/,
    )
  })
})

describe('a failed write', () => {
  test('is also fatal, because no record may follow a partial one', async () => {
    const { crashing, wal, doneSaves, failures } = await openedOnce()
    await saveAndSettle(wal, first, doneSaves)
    crashing.append = () => Promise.reject(new Error('ENOSPC: no space is left on the disk'))
    await saveAndSettle(wal, second, doneSaves)
    crashing.append = CrashingDisk.prototype.append
    await saveAndSettle(wal, long, doneSaves)
    expect(doneSaves, 'nothing may be acknowledged after the failure').toEqual([1])
    expect(failures.length, 'onFatal must be called once').toBe(1)
    expect(failures[0]?.message, "the error must include the disk's message").toMatch(/no space is left/)
  })
})

async function openedOnce() {
  const disk = new SimulatedDisk()
  const crashing: Disk & CrashingDisk = new CrashingDisk(disk.open())
  const steps = () => crashing.operations.map((operation, at) => `  ${at + 1}. ${operation}`)
  showOnFailure(() => ['The operations on the disk:', ...steps()].join('\n'))
  const failures: WalFailed[] = []
  const options = { segmentBytesMax: SEGMENT_BYTES_MAX, onFatal: (error: WalFailed) => failures.push(error) }
  const doneSaves: number[] = []
  return { disk, crashing, wal: await Wal.open(crashing, options), doneSaves, failures }
}

/** Requests a save, and waits until all resulting work has finished. */
async function saveAndSettle(
  wal: Wal,
  save: (typeof history)[number][number] | undefined,
  doneSaves: number[],
): Promise<void> {
  if (save === undefined) throw new Error('expected three saves in the history')
  wal.save(save, () => doneSaves.push(save.save))
  await new Promise((resolve) => setImmediate(resolve))
}
