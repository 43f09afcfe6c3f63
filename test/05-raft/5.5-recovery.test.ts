import { describe, expect, test } from 'vitest'
import { type Change, recordOf } from '#raft/disk/wal-format'
import { SimulatedDisk } from '#raft/simulated/disk'
import { recover, startSegment } from '#raft/wal-recovery'
import { showOnFailure } from '../harness/input.ts'
import { settled } from '../harness/observe.ts'
import { entryOf } from './fixtures/one-server.ts'
import { CrashingDisk, formatState } from './fixtures/wal-history.ts'

const FIRST = '0000000000000001.wal'
const begun: Change = { term: 1, votedFor: 'a', from: 1, entries: [entryOf(1, 1), entryOf(1, 2), entryOf(1, 3)] }

describe('recovery', () => {
  test('creates a segment that survives a power failure in an empty directory', async () => {
    const disk = new SimulatedDisk()
    const { segment, nextRecord, saved } = await recover(disk.open())
    expect(saved, 'nothing was ever saved').toBeUndefined()
    expect({ segment, nextRecord }, 'a new segment must be named after its first record, and have length 0').toEqual({
      segment: { name: FIRST, length: 0 },
      nextRecord: 1,
    })
    await startSegment(disk.open(), 7)
    disk.crash(() => 0)
    expect(disk.names, 'sync the directory after you create a file in it').toEqual([FIRST, '0000000000000007.wal'])
  })

  test('returns the saved state and the position of the next record', async () => {
    const record = recordOf([begun, { term: 2, from: 3, entries: [entryOf(2, 3)] }])
    const { saved, segment, nextRecord } = await recover(diskOf(record).open())
    expect(formatState(saved), 'both changes in the record must be replayed').toMatch(
      /^term 2, vote for no server: .*, 2 3 of term 2$/,
    )
    expect(segment, 'the segment ends after the record').toEqual({ name: FIRST, length: record.length })
    expect(nextRecord, 'record 1 exists').toBe(2)
  })

  test('truncates a torn tail, and syncs the truncation before the log is used', async () => {
    const torn = recordOf([{ term: 2, entries: [] }]).subarray(0, -1)
    for (const before of [recordOf([begun]), new Uint8Array(0)]) {
      const disk = diskOf(Uint8Array.from([...before, ...torn]))
      const crashing = new CrashingDisk(disk.open())
      const recovered = await settled(recover(crashing))
      expect(
        recovered,
        'a crash can tear the last record of the last segment, so recovery must truncate it and succeed',
      ).not.toThrow()
      const { saved, segment } = recovered()
      const when = `${before.length} valid bytes are followed by a torn record`
      expect(saved?.term, `${when}, which was never acknowledged`).toBe(before.length === 0 ? undefined : 1)
      expect(segment.length, `${when}, so the next record starts where the torn one did`).toBe(before.length)
      const history = `disk operations: ${crashing.operations.join('; ')}`
      disk.crash(() => 0)
      expect(
        disk.file(FIRST).visible.length,
        `${when}. A power failure can undo a truncation, so await it and then sync the file (${history})`,
      ).toBe(before.length)
    }
  })

  test('fails if the directory can’t be synced', async () => {
    const disk = new CrashingDisk(diskOf(recordOf([begun])).open())
    showOnFailure(() => 'Input: one valid segment, on a disk whose syncDirectory fails with EIO')
    disk.syncDirectory = () => {
      const failure = Promise.reject(new Error('EIO: the disk failed to write the directory'))
      failure.catch(() => {}) // avoids an unhandled rejection if the code under test doesn't await the sync
      return failure
    }
    expect(
      await settled(recover(disk)),
      "recovery must await a sync of the directory, because the last segment's entry may not be durable",
    ).toThrow(/EIO/)
  })
})

/** Returns a disk whose first segment contains these bytes. */
function diskOf(bytes: Uint8Array): SimulatedDisk {
  const disk = new SimulatedDisk()
  disk.create(FIRST, bytes.slice())
  disk.crash(() => 1)
  return disk
}
