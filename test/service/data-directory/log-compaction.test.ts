/** What a compacted log has on its disk, whenever the power fails. */
import { expect, test, vi } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Save } from '#raft/core/effects'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import { createDraft, keepLatest } from '#raft/disk/generation-folder'
import { readChunks, writeSnapshot } from '#raft/disk/snapshot-file'
import { syncsTaking } from '#raft/simulated/disk'
import { SimulatedFolders } from '#raft/simulated/folders'

const onFatal = (error: unknown) => expect.fail(`${error}`)
const START = { index: 2, term: 1 }

/** A save in which each letter is one entry of the term `term`. */
function saveOf(term: number, from: number | undefined, letters: string, more: Partial<Save> = {}): Save {
  const entries = Array.from(letters, (letter) => ({ term, command: Buffer.from(letter) }))
  return { kind: 'save', save: 0, term, votedFor: undefined, from, entries, ...more }
}

/** Returns the term, the vote, and the letters in the snapshot and the log, after a restart. */
async function recovered(folders: SimulatedFolders): Promise<string> {
  const { latest, saved } = await CompactingStorage.open(folders.open(), { onFatal })
  const parts: Uint8Array[] = []
  if (latest !== undefined) for await (const chunk of readChunks(latest)) parts.push(chunk)
  for (const { command } of saved?.log.entries ?? []) if (command !== undefined) parts.push(command)
  return `${saved?.term} ${saved?.votedFor ?? '-'} ${Buffer.concat(parts)}`
}

/** Saves the log `log`, and finishes a snapshot of two entries with the letters `state`. Each sync takes 1 ms. */
async function withSnapshot(log: string, state: string, start = START) {
  const [folders, clock] = [new SimulatedFolders(), new VirtualClock()]
  const preparing = CompactingStorage.open(folders.open(syncsTaking(clock, 1)), { onFatal }).then(async (storage) => {
    await new Promise<void>((resolve) => storage.save(saveOf(1, 1, log), resolve))
    await writeSnapshot(await storage.draft(start), [Buffer.from(state)])
    return storage
  })
  await clock.advance(20)
  return { folders, clock, storage: await preparing }
}

const LEADERS = { index: 2, term: 2 }

test.each([
  {
    name: 'its own snapshot',
    state: 'ab',
    start: START,
    saves: [
      [saveOf(1, 1, 'cd', { start: START }), '1 - abcd'],
      [saveOf(2, 2, 'x'), '2 - abcx'],
      [saveOf(2, 3, 'y'), '2 - abcxy'],
      [saveOf(3, undefined, '', { votedFor: 'b' }), '3 b abcxy'],
      [saveOf(3, 4, 'z', { votedFor: 'b' }), '3 b abcxyz'],
    ] as const,
  },
  {
    name: "a leader's snapshot that conflicts with it",
    state: 'aB',
    start: LEADERS,
    saves: [
      [saveOf(2, 1, '', { start: LEADERS }), '2 - aB'],
      [saveOf(2, 1, 'x'), '2 - aBx'],
    ] as const,
  },
])(
  'a log that adopts $name keeps every acknowledged save, whenever the power fails',
  async ({ state, start, saves }) => {
    const states = ['1 - abcd', ...saves.map(([, after]) => after)]
    for (let crashMs = 0; crashMs <= 10; crashMs++) {
      const { folders, clock, storage } = await withSnapshot('abcd', state, start)
      const acknowledged: number[] = []
      for (const [at, [save]] of saves.entries())
        clock.schedule(at, () => storage.save(save, () => acknowledged.push(at)))
      await clock.advance(crashMs)
      if (crashMs === 10) expect([folders.names, acknowledged]).toEqual([['log-2'], [...saves.keys()]])
      folders.crash(() => 0)
      expect(states.slice(acknowledged.length), `at ${crashMs} ms`).toContain(await recovered(folders))
    }
  },
)

test('a snapshot that has lost whole records is rejected', async () => {
  const { folders, clock, storage } = await withSnapshot('ab', 'ab')
  storage.save(saveOf(1, 1, '', { start: START }), () => {})
  await clock.advance(20)
  const disk = folders.disk('log-2').open()
  await disk.truncate('snapshot', (await disk.length('snapshot')) - 12 - 2)
  await expect(recovered(folders)).rejects.toThrow('the snapshot is damaged')
})

test('a starting node keeps the complete log with the highest number, and leaves other folders alone', async () => {
  const folders = new SimulatedFolders()
  for (const name of ['log', 'log-9', 'log-10', 'log-10.copy']) await folders.disk(name).open().create('complete')
  folders.disk('log-11')
  expect([await keepLatest(folders.open()), folders.names]).toEqual(['log-10', ['log-10', 'log-10.copy']])
})

test.each([
  [16 * 2 ** 20, []],
  [16 * 2 ** 20 - 1, ['removed', 'ENOSPC']],
])('a snapshot leaves 16 MiB for the log: with %i free bytes, it reports %j', async (free, expected) => {
  const events: string[] = []
  const draft = await createDraft(new SimulatedFolders().disk('log-2').open(), START, {
    freeBytes: async () => free,
    onFinished() {},
    onFailed: async () => void events.push('removed'),
  })
  await draft.append(new Uint8Array(2 ** 20)).catch(({ code }) => events.push(code))
  expect(events).toEqual(expected)
})

const MIB = 2 ** 20

test.each([[[9]], [[MIB]], [[MIB, 9]]])(
  'a snapshot with chunks of %j bytes survives a power failure as soon as it is finished',
  async (lengths) => {
    const [folders, clock] = [new SimulatedFolders(), new VirtualClock()]
    const writing = createDraft(folders.disk('log-2').open(syncsTaking(clock, 1)), START, {
      freeBytes: async () => Infinity,
      onFinished: () => folders.crash(() => 0),
      onFailed: async () => {},
    }).then(async (draft) => {
      for (const length of lengths) await draft.append(new Uint8Array(length))
      return draft.finish()
    })
    await clock.advance(10)
    expect(await folders.disk('log-2').open().length('snapshot')).toBe((await writing).length)
  },
)

test.each([[[MIB]], [[MIB, MIB]]])(
  'a snapshot with chunks of %j bytes is abandoned if its first sync fails, although later ones succeed',
  async (lengths) => {
    const disk = new SimulatedFolders().disk('log-2').open()
    const sync = vi.fn(async () => {}).mockRejectedValueOnce(new Error('EIO'))
    const [onFinished, onFailed] = [vi.fn(), vi.fn()]
    const options = { freeBytes: async () => Infinity, onFinished, onFailed }
    const draft = await createDraft(Object.assign(disk, { sync, append: async () => {} }), START, options)
    const write = async () => {
      for (const length of lengths) await draft.append(new Uint8Array(length))
      await draft.finish()
    }
    await expect(write()).rejects.toThrow('EIO')
    expect([onFinished.mock.calls.length, onFailed.mock.calls.length]).toEqual([0, 1])
  },
)

test('compaction keeps every entry after the snapshot, even if they are copied in several batches', async () => {
  const { folders, clock, storage } = await withSnapshot('ab', 'ab')
  const lengths = [1, MIB, 2, 3, MIB, MIB, 4]
  const entries = lengths.map((length) => ({ term: 1, command: new Uint8Array(length) }))
  storage.save(saveOf(1, 1, '', { start: START, entries }), () => {})
  await clock.advance(20)
  const { saved } = await CompactingStorage.open(folders.open(), { onFatal })
  expect([saved?.start, saved?.log.entries.map(({ command }) => command?.length)]).toEqual([START, lengths])
})

test.each([1, 2, 3, 4])("a node stops without acknowledging a leader's snapshot if sync %i fails", async (failing) => {
  const [folders, events] = [new SimulatedFolders(), new Set<string>()]
  let syncs = -Infinity
  const wait = async (operation: string) => {
    if (operation.startsWith('sync') && ++syncs === failing) throw new Error('EIO')
  }
  const storage = await CompactingStorage.open(folders.open(wait), { onFatal: () => events.add('stopped') })
  const draft = await storage.draft(LEADERS)
  await writeSnapshot(draft, [])
  syncs = 0
  storage.save(saveOf(2, 1, '', { start: LEADERS }), () => events.add('acknowledged'))
  await new Promise(setImmediate)
  expect([...events]).toEqual(['stopped'])
})

test('a compaction that is requested during another one follows it, and unused snapshots are deleted', async () => {
  const { folders, clock, storage } = await withSnapshot('abcde', 'ab')
  const writing = (async () => {
    await storage.draft({ index: 4, term: 1 }) // abandoned, and then written again
    for (const state of ['abc', 'abcd'])
      await writeSnapshot(await storage.draft({ index: state.length, term: 1 }), [Buffer.from(state)])
  })().catch(String)
  await clock.advance(20)
  expect(await writing).toBeUndefined()
  const acknowledged: number[] = []
  const saves = [
    saveOf(1, 1, 'cde', { start: START }),
    saveOf(1, 1, 'e', { start: { index: 4, term: 1 } }),
    saveOf(1, 2, 'f'),
  ]
  for (const [at, save] of saves.entries()) storage.save(save, () => acknowledged.push(at))
  await clock.advance(40)
  expect([acknowledged, folders.names]).toEqual([[0, 1, 2], ['log-4']])
  folders.crash(() => 0)
  expect(await recovered(folders)).toBe('1 - abcdef')
})

test('the error for a damaged record names its file in the folder of the compacted log', async () => {
  const { folders, clock, storage } = await withSnapshot('abcd', 'ab')
  for (const save of [saveOf(1, 1, 'cd', { start: START }), saveOf(1, 3, 'x'), saveOf(1, 4, 'y')]) {
    storage.save(save, () => {})
    await clock.advance(20)
  }
  const segment = '0000000000000001.wal'
  folders.disk('log-2').flip(segment, 8 * 20)
  await expect(recovered(folders)).rejects.toMatchObject({ file: `log-2/${segment}` })
})
