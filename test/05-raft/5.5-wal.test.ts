import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Save } from '#raft/core/effects'
import type { Disk } from '#raft/disk/disk'
import type { WalFailed } from '#raft/disk/wal-errors'
import { SimulatedDisk, syncsTaking } from '#raft/simulated/disk'
import { SEGMENT_BYTES_MAX, Wal } from '#raft/wal'
import { PAYLOAD_BYTES_MAX } from '#serialization/record'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traceSetup, traceStep } from '../harness/traced.ts'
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

describe('a log that is opened', () => {
  test('for the first time is empty, and has a segment that survives a power failure', async () => {
    const disk = new SimulatedDisk()
    const wal = await opened(disk)
    expect(wal.saved, 'nothing was ever saved').toBeUndefined()
    disk.crash(() => 0)
    expect(disk.names, 'create the segment, and sync the directory before anything is written').toEqual([FIRST])
  })

  test('has the term and the vote of the last save, and the log that results from all saves', async () => {
    const history = historyOf(
      [{ term: 1, votedFor: 'a', from: 1, commands: ['one', 'two', 'three'] }],
      [{ term: 2 }],
      [{ term: 3, votedFor: 'b', from: 2, commands: ['zwei'] }],
      [{ term: 3, votedFor: 'b' }],
    )
    const disk = new SimulatedDisk()
    showOnFailure(() => ['Input:', ...history.flat().map((save) => `  save ${summarize(save)}`)].join('\n'))
    await runHistory(new CrashingDisk(disk.open()), history, 1_000)
    const wal = await opened(disk)
    const rule = 'a save replaces all entries starting at `from`, and without `from` it leaves the log unchanged'
    expect(formatState(wal.saved), rule).toBe('term 3, vote for b: 1 one, 3 zwei')
  })

  test('has the saved state, for any saves and any segment size', () =>
    checkProperty(
      fc.tuple(fc.array(saveSpec, { maxLength: 12, size: 'max' }), fc.integer({ min: 1, max: 400 })),
      150,
      async (example, story) => {
        const [steps, segmentBytesMax] = example
        const history = historyOf(...toValidSaves(steps).map((save) => [save]))
        const disk = new SimulatedDisk()
        for (const [save] of history) if (save !== undefined) story.record(`save ${summarize(save)}`)
        await runHistory(new CrashingDisk(disk.open()), history, segmentBytesMax)
        story.record(`reopen the log: ${filesOf(disk)}`)
        const wal = await opened(disk, segmentBytesMax)
        const [found, expected] = [formatState(wal.saved), statesOf(history).at(-1)]
        expect(found, 'replay the saves in order').toBe(expected)
      },
    ))

  test('ignores files that are not segments', async () => {
    const disk = new SimulatedDisk()
    for (const name of ['notes.txt', '0000000000000001.wal.bak', '1.wal']) disk.create(name, Uint8Array.of(1, 2, 3))
    const wal = await opened(disk)
    expect(wal.saved, "a segment's name is 16 digits followed by .wal").toBeUndefined()
    expect(disk.file('1.wal').visible.length, 'an unknown file must not be modified').toBe(3)
  })
})

describe('a save', () => {
  test('is acknowledged when its sync completes, and not before', async () => {
    const { clock, save, doneSaves } = await slow()
    save({ term: 1, votedFor: 'a' })
    await pass(clock, 9)
    expect(
      doneSaves,
      '`done` may be called only after the record has been appended and its sync has completed, which takes 10 ms here',
    ).toEqual([])
    await pass(clock, 1)
    expect(doneSaves, '`done` must be called once the record’s sync has completed').toEqual([1])
  })

  test('writes the term, the vote and the entries in one record', async () => {
    const { clock, disk, save } = await slow()
    save({ term: 3, votedFor: 'b', from: 1, commands: ['one', 'two'] })
    await pass(clock, 100)
    const rule = "with two records or files, a crash in between leaves entries from a term that the server doesn't know"
    expect(disk.counts.appends, rule).toBe(1)
  })
})

describe('saves that are requested during a sync', () => {
  test('share one record and one sync (group commit)', async () => {
    const { clock, disk, save, doneSaves } = await slow()
    save({ term: 1 })
    await pass(clock, 5)
    const { appends, syncs } = disk.counts
    for (let n = 0; n < 9; n++) save({ term: 2, from: n + 1, commands: [`command ${n}`] })
    await pass(clock, 5)
    expect(
      doneSaves,
      'a sync must acknowledge only the saves in its own record, and not those that were requested meanwhile',
    ).toEqual([1])
    await pass(clock, 10)
    const rule = 'one more sync must acknowledge all saves, in the order of their requests'
    expect(doneSaves.join(', '), rule).toBe('1, 2, 3, 4, 5, 6, 7, 8, 9, 10')
    expect(
      disk.counts.appends - appends,
      'the nine saves need one record, because a crash can persist the second of two records without the first',
    ).toBe(1)
    expect(disk.counts.syncs - syncs, 'expected the sync of the first save, and one for the other nine').toBe(2)
    expect(formatState((await reopened(disk)).saved), 'all saves must be recovered').toMatch(/^term 2.*, 2 command 8$/)
  })

  test("may replace each other's entries, and are replayed in order", async () => {
    const { clock, disk, save } = await slow()
    save({ term: 1 })
    save({ term: 1, from: 1, commands: ['one', 'two', 'three'] })
    save({ term: 2, from: 2, commands: ['zwei', 'drei'] })
    save({ term: 3, votedFor: 'b', from: 3, commands: ['trois'] })
    save({ term: 3, votedFor: 'b' })
    await pass(clock, 20)
    const found = formatState((await reopened(disk)).saved)
    const expected = 'term 3, vote for b: 1 one, 2 zwei, 3 trois'
    const rule =
      'a record must hold each change of its group separately and in order, because a later one may replace entries of an earlier one'
    expect(found, rule).toBe(expected)
  })

  test('may be requested from a `done` callback', async () => {
    const { clock, crashing, wal, doneSaves, save } = await slow()
    const [[first, second] = []] = historyOf([{ term: 1 }, { term: 2 }])
    if (first === undefined || second === undefined) throw new Error('expected two saves in the history')
    wal.save(first, () => {
      save({ term: 2 })
      save({ term: 3 })
    })
    await pass(clock, 20)
    expect(doneSaves, 'saves that are waiting when a sync completes must be written next').toEqual([1, 2])
    const rule = 'write one group at a time: #isWriting stays true while saves are waiting, including during each done'
    expect(crashing.inFlightMax, `concurrent disk operations; ${rule}`).toBe(1)
  })

  test('are split across records if they are too long for one', async () => {
    const disk = new SimulatedDisk()
    const lengths = [PAYLOAD_BYTES_MAX / 2 - 100, PAYLOAD_BYTES_MAX / 2 + 100, 1_000]
    const saves = lengths.map((length, at): SaveSpec => ({ term: 1, from: at + 1, commands: ['x'.repeat(length)] }))
    const history = historyOf([{ term: 1 }, ...saves])
    const { done } = await runHistory(new CrashingDisk(disk.open()), history, 1e9)
    expect(done, 'all saves must be acknowledged').toBe(4)
    const rule =
      'the two long saves need separate records, the short one fits after the second, and the first save may be written alone'
    expect(disk.counts.appends, rule).toBeGreaterThanOrEqual(2)
    expect(disk.counts.appends, rule).toBeLessThanOrEqual(3)
    const found = await opened(disk, 1e9).then(({ saved }) => formatState(saved), String)
    const oldest = 'write the oldest first: a group ends at the first save that does not fit, even if a later one would'
    const expected = statesOf(history).at(-1)
    expect(found, oldest).toBe(expected)
  })

  test('are written alone if `lengthMax` exceeds the limit', async () => {
    const [disk, votedFor] = [new SimulatedDisk(), 'b'.repeat(PAYLOAD_BYTES_MAX / 2)]
    const { done } = await runHistory(
      new CrashingDisk(disk.open(), 20),
      historyOf([{ term: 1 }, { term: 2, votedFor }]),
      1e9,
    )
    const rule =
      'lengthMax assumes three bytes per character, so it overestimates this save. Always take at least one save'
    expect(done, rule).toBe(2)
  })
})

describe('a segment', () => {
  test('is followed by a new one when a record would make it too long', async () => {
    const disk = new SimulatedDisk()
    const saves = Array.from(
      { length: 12 },
      (_, index): SaveSpec => ({ term: 1, from: index + 1, commands: ['a command'] }),
    )
    await runHistory(new CrashingDisk(disk.open()), historyOf(...saves.map((save) => [save])), 120)
    for (const name of disk.names) {
      expect(
        disk.file(name).visible.length,
        `a new segment must start before a record would make the current one too long, so every write must update the segment’s length (${name} must have at most segmentBytesMax bytes)`,
      ).toBeLessThanOrEqual(120)
      expect(
        disk.file(name).visible.length,
        `a new segment may start only if the record would exceed segmentBytesMax (${name} must hold as many records as fit)`,
      ).toBeGreaterThan(80)
    }
    expect(
      disk.names,
      'a segment must take records up to exactly segmentBytesMax, and be named after its first record, so every write must advance the record number',
    ).toEqual([FIRST, '0000000000000005.wal', '0000000000000009.wal'])
    const { names } = disk
    disk.crash(() => 0)
    const rule =
      "a new segment's directory entry must be durable before any record in it is acknowledged: use `startSegment`"
    expect(disk.names, rule).toEqual(names)
  })

  test('never exceeds segmentBytesMax, even by one byte', async () => {
    const history = historyOf(...[1, 2, 3].map((from) => [{ term: 1, from, commands: ['a command'] }]))
    for (let limit = 30; limit <= 90; limit++) {
      const disk = new SimulatedDisk()
      await runHistory(new CrashingDisk(disk.open()), history, limit)
      showOnFailure(() => `Input: three saves, with segmentBytesMax ${limit}`)
      const longest = Math.max(...disk.names.map((name) => disk.file(name).visible.length))
      const rule = `a new segment must start if the segment’s length plus the whole record, 30 bytes with its header, would exceed segmentBytesMax (${filesOf(disk)})`
      expect(longest, rule).toBeLessThanOrEqual(limit)
    }
  })

  test('holds SEGMENT_BYTES_MAX bytes by default', async () => {
    const disk = new SimulatedDisk()
    const crashing: Disk & CrashingDisk = new CrashingDisk(disk.open())
    crashing.append = () => Promise.resolve() // discarding the data keeps the check fast
    const wal = await Wal.open(crashing, { onFatal: fail })
    const entries = [{ term: 1, command: new Uint8Array(SEGMENT_BYTES_MAX / 8 - 1_000) }]
    for (let from = 1; from <= 9; from++) {
      await new Promise<void>((resolve) =>
        wal.save({ kind: 'save', save: from, term: 1, votedFor: undefined, from, entries }, resolve),
      )
    }
    expect(disk.names, 'segmentBytesMax must default to SEGMENT_BYTES_MAX').toEqual([FIRST, '0000000000000009.wal'])
  })

  test('may exceed its limit with a single record', async () => {
    const disk = new SimulatedDisk()
    const commands = ['x'.repeat(500)]
    const history = historyOf([{ term: 1, from: 1, commands }], [{ term: 1, from: 2, commands }])
    await runHistory(new CrashingDisk(disk.open()), history, 100)
    expect(disk.names, 'an empty segment must take the next record, even one that exceeds segmentBytesMax').toEqual([
      FIRST,
      '0000000000000002.wal',
    ])
    expect((await opened(disk, 100)).saved?.log.entries.length, 'both entries must be recovered').toBe(2)
  })
})

const saveSpec: fc.Arbitrary<SaveSpec> = fc.record(
  {
    term: fc.nat(3),
    votedFor: fc.constantFrom('a', 'b', 'c'),
    from: fc.nat(5),
    commands: fc.array(fc.string({ maxLength: 5 }), { maxLength: 3 }),
  },
  { requiredKeys: ['term', 'commands'] },
)

/** Makes saves valid: terms never decrease, and entries leave no gap after the end of the log. */
function toValidSaves(steps: readonly SaveSpec[]): readonly SaveSpec[] {
  let [term, lastIndex] = [1, 0]
  return steps.map(({ term: more, from: back, commands = [], ...rest }) => {
    term += more
    if (back === undefined) return { term, ...rest }
    const from = Math.max(1, lastIndex + 1 - back)
    lastIndex = from + commands.length - 1
    return { term, from, commands, ...rest }
  })
}

function summarize({ save, term, votedFor = 'no server', from, entries }: Save): string {
  const log = from === undefined ? 'log unchanged' : `${entries.length} entries from ${from} on`
  return `${save}: term ${term}, vote for ${votedFor}, ${log}`
}

function opened(disk: SimulatedDisk, segmentBytesMax = 1_000): Promise<Wal> {
  return Wal.open(disk.open(), { segmentBytesMax, onFatal: fail })
}

/** Reopens the log after a power failure that loses all unsynced data. */
function reopened(disk: SimulatedDisk): Promise<Wal> {
  disk.crash(() => 0)
  return opened(disk)
}

function fail(error: WalFailed): void {
  throw error
}

/** Opens a log on a disk whose syncs take 10 ms. */
async function slow() {
  const clock = new VirtualClock()
  const disk = new SimulatedDisk()
  const crashing = new CrashingDisk(disk.open(syncsTaking(clock, 10)))
  const opening = Wal.open(crashing, { onFatal: fail })
  await pass(clock, 100)
  const wal = await opening
  traceSetup('wal', 'an empty log on a disk whose syncs take 10 ms')
  const doneSaves: number[] = []
  let saveCount = 0
  const save = (saveSpec: SaveSpec) => {
    traceStep(`at ${clock.now() - 100} ms, save ${saveCount + 1} is requested: ${show(saveSpec)}`)
    const [[first] = []] = historyOf([saveSpec])
    if (first === undefined) throw new Error('expected one save in the history')
    saveCount += 1
    const number = saveCount
    wal.save({ ...first, save: number }, () => doneSaves.push(number))
  }
  return { clock, disk, crashing, wal, save, doneSaves }
}

async function pass(clock: VirtualClock, ms: number): Promise<void> {
  if (clock.now() > 0) traceStep(`${ms} ms pass`) // the first wait only opens the log
  await clock.advance(ms)
}
