import { describe, expect, test } from 'vitest'
import { WalCorrupt } from '#raft/disk/wal-errors'
import { recordOf } from '#raft/disk/wal-format'
import { SimulatedDisk } from '#raft/simulated/disk'
import { Wal } from '#raft/wal'
import { readRecords } from '#serialization/record'
import { flipped } from '../02-serialization/fixtures/log-file.ts'
import { show, showOnFailure } from '../harness/input.ts'
import {
  CrashingDisk,
  filesOf,
  formatState,
  historyOf,
  runHistory,
  type SaveSpec,
  statesOf,
} from './fixtures/wal-history.ts'

const FIRST = '0000000000000001.wal'
const SECOND = '0000000000000004.wal'
const commands: readonly SaveSpec[] = ['one', 'two', 'three', 'four', 'five'].map((command, index) => ({
  term: 1,
  votedFor: 'a',
  from: index + 1,
  commands: [command],
}))
const history = historyOf(...commands.map((save) => [save]))
const states = statesOf(history)

/** Writes two segments, of three records and of two, and returns their contents. */
async function written(): Promise<ReadonlyMap<string, Uint8Array>> {
  const disk = new SimulatedDisk()
  await runHistory(new CrashingDisk(disk.open()), history, 85)
  return new Map(disk.names.map((name) => [name, disk.file(name).visible]))
}

describe('the last segment is incomplete', () => {
  test('at any length: the log keeps the complete records, and appends after them', async () => {
    const files = await written()
    const file = files.get(SECOND) ?? new Uint8Array(0)
    for (let length = 0; length <= file.length; length++) {
      const disk = diskOf(files, [SECOND, file.slice(0, length)])
      const whole = readRecords(file.subarray(0, length))
      const when = `${SECOND} was truncated to ${length} of ${file.length} bytes`
      const { found, done } = await runHistory(
        new CrashingDisk(disk.open()),
        historyOf([{ term: 9, votedFor: 'z' }]),
        1_000,
      )
      const rule = `${when}. A torn record was never acknowledged, so the server must start`
      const expected = states[3 + whole.records.length]
      expect(found, rule).toBe(expected)
      expect(done, `${when}, and a new save must succeed`).toBe(1)
      const [kept, ...trailing] = readRecords(disk.file(SECOND).visible.subarray(whole.end.offset)).records
      expect(kept, `${when}. The torn record must be truncated, and the next one written at its offset`).toBeDefined()
      expect(trailing, `${when}. Nothing may follow the new record`).toEqual([])
      const again = await Wal.open(disk.open(), { onFatal: () => {} })
      expect(formatState(again.saved), `${when}, a save was acknowledged, and the log was reopened`).toMatch(
        /^term 9, vote for z/,
      )
    }
  })

  test('because its last record lacks a sector: that record is truncated', async () => {
    const disk = new SimulatedDisk()
    const long = historyOf([{ term: 1 }], [{ term: 1, from: 1, commands: ['x'.repeat(2_000)] }])
    await runHistory(new CrashingDisk(disk.open()), long, 10_000)
    const file = disk.file(FIRST).visible.slice().fill(0, 1_024, 1_536)
    const opened = await Wal.open(diskOf(new Map(), [FIRST, file]).open(), { onFatal: () => {} })
    expect(formatState(opened.saved), 'sectors reach the disk in any order').toBe(
      'term 1, vote for no server: no entries',
    )
  })
})

describe('damage that a crash cannot cause', () => {
  test('any flipped bit: the log is rejected, with the file and the offset of the record', async () => {
    const files = await written()
    for (const [name, file] of files) {
      const { records } = readRecords(file)
      for (let bit = 0; bit < file.length * 8; bit++) {
        const disk = diskOf(files)
        disk.flip(name, bit)
        const corruption = await corruptionOf(disk)
        const when = `bit ${bit & 7} of byte ${bit >>> 3} of ${name} was flipped`
        expect(
          corruption,
          `${when}. A corrupt record must make recovery reject with WalCorrupt, even in the last segment`,
        ).toBeDefined()
        expect(corruption?.file, `${when}. The error must name the file`).toBe(name)
        const damaged = records.findLast(({ offset }) => offset <= bit >>> 3)
        expect(corruption?.offset, `${when}. The error must have the offset of the damaged record`).toBe(
          damaged?.offset,
        )
        expect(
          corruption?.reason,
          `${when}. A segment that ends in a corrupt record must be rejected with WalCorrupt, with the reason from readRecords`,
        ).toBe(reasonIn(disk.file(name).visible))
      }
    }
  })

  test('a truncated earlier segment is rejected, because a crash never loses synced data', async () => {
    const files = await written()
    const file = files.get(FIRST) ?? new Uint8Array(0)
    for (let length = 0; length < file.length; length++) {
      const whole = readRecords(file.subarray(0, length)).end.offset
      const corruption = await corruptionOf(diskOf(files, [FIRST, file.slice(0, length)]))
      const when = `${FIRST} was truncated to ${length} of ${file.length} bytes, and ${SECOND} follows`
      expect(
        corruption,
        `${when}. Only the last segment may be torn, so recovery must reject with WalCorrupt`,
      ).toBeDefined()
      expect(
        `${corruption?.file} ${corruption?.offset}`,
        `${when}. The error must point to where the records are missing`,
      ).toBe(`${FIRST} ${whole}`)
    }
  })

  test('an earlier segment with trailing bytes is rejected, even if no record is missing', async () => {
    const files = await written()
    const file = files.get(FIRST) ?? new Uint8Array(0)
    for (const trailing of [Uint8Array.of(0), new Uint8Array(600), Uint8Array.of(1, 2, 3)]) {
      const corruption = await corruptionOf(diskOf(files, [FIRST, Uint8Array.from([...file, ...trailing])]))
      const when = `the bytes ${show(trailing)} were added to ${FIRST}, and ${SECOND} follows`
      expect(
        corruption?.offset,
        `${when}. Only the last segment may be torn, so open must reject with this offset`,
      ).toBe(file.length)
    }
  })

  test('an earlier segment with an extra corrupt record is rejected, even if no record is missing', async () => {
    const files = await written()
    const file = files.get(FIRST) ?? new Uint8Array(0)
    const bytes = Uint8Array.from([...file, ...flipped(recordOf([{ term: 9, entries: [] }]), 0)])
    const corruption = await corruptionOf(diskOf(files, [FIRST, bytes]))
    const when = `${FIRST} ends with a record whose checksum is wrong, and ${SECOND} follows`
    expect(corruption?.offset, `${when}. A corrupt record must be rejected in every segment`).toBe(file.length)
    expect(corruption?.reason, `${when}. The error must have the reason from readRecords`).toBe(reasonIn(bytes))
  })

  test('a missing segment is detected from the name of the next one', async () => {
    const files = await written()
    const second = files.get(SECOND) ?? new Uint8Array(0)
    showOnFailure(() => `Input: ${FIRST} was deleted, and only ${SECOND} is left`)
    const corruption = await corruptionOf(diskOf(new Map([[SECOND, second]])))
    expect(corruption?.message, 'the error must say which record is missing').toContain('record 1 is missing')
  })

  test('no file is modified when the log is rejected', async () => {
    const files = await written()
    const [first, second] = [FIRST, SECOND].map((name) => files.get(name) ?? new Uint8Array(0))
    if (first === undefined || second === undefined) throw new Error('expected two segments')
    const cases: readonly (readonly [string, Uint8Array, Uint8Array])[] = [
      ['a bit of the first segment is flipped, and the second is torn', flipped(first, 0), second.slice(0, -1)],
      ['the first segment is torn', first.slice(0, -1), second],
      ['a bit of the second segment is flipped', first, flipped(second, 0)],
    ]
    for (const [when, ...bytes] of cases) {
      const disk = diskOf(files, [FIRST, bytes[0]], [SECOND, bytes[1]])
      const before = filesOf(disk)
      expect(await corruptionOf(disk), `recovery must reject with WalCorrupt (${when})`).toBeDefined()
      expect(
        filesOf(disk),
        `${when}. Reject the log before you truncate anything, so that an operator can inspect it`,
      ).toBe(before)
    }
  })
})

describe('a record with valid checksums', () => {
  const faults: readonly (readonly [string, Uint8Array, RegExp])[] = [
    [
      'leaves a gap in the log',
      recordOf([{ term: 1, from: 7, entries: [] }]),
      /begin at 7, (?:after|behind) a log of 5/,
    ],
    ['starts before the first entry', recordOf([{ term: 1, from: 0, entries: [] }]), /begin at 0/],
    ['lowers the term', recordOf([{ term: 0, entries: [] }]), /term 0 comes after term 1/],
  ]
  test.each(faults)('is rejected if it %s', async (_, record, reason) => {
    const files = await written()
    const file = files.get(SECOND) ?? new Uint8Array(0)
    const corruption = await corruptionOf(diskOf(files, [SECOND, Uint8Array.from([...file, ...record])]))
    expect(corruption?.reason, 'only a bug can write such a record').toMatch(reason)
    expect(corruption?.offset, 'the error must have the offset of the record').toBe(file.length)
  })
})

/** Returns a disk with these files, all synced. */
function diskOf(files: ReadonlyMap<string, Uint8Array>, ...changed: readonly [string, Uint8Array][]): SimulatedDisk {
  const disk = new SimulatedDisk()
  for (const [name, bytes] of new Map([...files, ...changed])) disk.create(name, bytes.slice())
  disk.crash(() => 1)
  return disk
}

/** Returns the reason that `readRecords` from chapter 2 gives for a damaged segment. */
function reasonIn(bytes: Uint8Array): string | undefined {
  const { end } = readRecords(bytes)
  return end.kind === 'clean' ? undefined : end.reason
}

async function corruptionOf(disk: SimulatedDisk): Promise<WalCorrupt | undefined> {
  try {
    await Wal.open(disk.open(), { onFatal: () => {} })
    return undefined
  } catch (error) {
    if (error instanceof WalCorrupt) return error
    throw error
  }
}
