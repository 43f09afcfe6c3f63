/** A log that is compacted repeatedly, on a disk that loses power at random moments. */
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Save } from '#raft/core/effects'
import type { Entry } from '#raft/core/messages'
import type { LogStart } from '#raft/core/state'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import { readChunks, writeSnapshot } from '#raft/disk/snapshot-file'
import { syncsTaking } from '#raft/simulated/disk'
import { SimulatedFolders } from '#raft/simulated/folders'

const SEEDS = 40 * Number(process.env.SEEDS ?? 1)
const SYNC_MS = 1

/** The model of a server's log: all entries, including compacted ones, and where the compacted log starts. */
interface Known {
  readonly entries: readonly Entry[]
  readonly start: LogStart
}

/** Appends entries, replaces uncommitted ones and takes snapshots, with the same saves that the core would request. */
class Writer {
  /** The expected contents of the disk after each save. */
  readonly history: Known[]
  /** The number of acknowledged saves. */
  done = 0
  readonly #storage: CompactingStorage
  readonly #random: Random
  #term: number
  #isTaking = false

  constructor(storage: CompactingStorage, random: Random, found: Known) {
    this.#storage = storage
    this.#random = random
    this.history = [found]
    this.#term = (found.entries.at(-1)?.term ?? 0) + 1
  }

  get #now(): Known {
    return this.history.at(-1) ?? { entries: [], start: { index: 0, term: 0 } }
  }

  #save(next: Known, changes: Pick<Save, 'from' | 'entries' | 'start'>): void {
    const save = this.history.length
    this.history.push(next)
    this.#storage.save({ kind: 'save', save, term: this.#term, votedFor: undefined, ...changes }, () => {
      expect(save, 'saves must be acknowledged in order').toBe(this.done + 1)
      this.done = save
    })
  }

  /** Appends entries, which sometimes replace the last two. */
  write(): void {
    const { entries, start } = this.#now
    const isConflict = entries.length - start.index > 2 && this.#random.chance(0.2)
    if (isConflict) this.#term += 1
    const kept = entries.slice(0, entries.length - (isConflict ? 2 : 0))
    const added = Array.from({ length: this.#random.integer(1, 4) }, () => ({
      term: this.#term,
      command: Uint8Array.of(this.#random.integer(0, 256)),
    }))
    this.#save({ entries: [...kept, ...added], start }, { from: kept.length - start.index + 1, entries: added })
  }

  /** Takes its own snapshot or installs a leader's, unless one is in progress. */
  async takeSnapshot(isOwn: boolean): Promise<void> {
    if (this.#isTaking) return
    this.#isTaking = true
    await (isOwn ? this.#compact() : this.#install())
    this.#isTaking = false
  }

  /** Compacts all but the last few entries into a snapshot. */
  async #compact(): Promise<void> {
    const { entries, start } = this.#now
    const index = entries.length - 3
    const last = entries[index - 1]
    if (last === undefined || index <= start.index) return
    await this.#take({ index, term: last.term }, entries)
    const { entries: all } = this.#now
    if (all[index - 1] !== last) return // the entry was replaced in the meantime
    const next = { index, term: last.term }
    this.#save({ entries: all, start: next }, { from: 1, entries: all.slice(index), start: next })
  }

  /** Installs a snapshot from a leader whose log has diverged. */
  async #install(): Promise<void> {
    this.#term += 1
    const command = Uint8Array.of(7)
    const ahead = this.#random.integer(1, 5)
    const entries = [...this.#now.entries, ...Array.from({ length: ahead }, () => ({ term: this.#term, command }))]
    const start = { index: entries.length, term: this.#term }
    await this.#take(start, entries)
    if (this.#now.entries.length < entries.length) this.#save({ entries, start }, { from: 1, entries: [], start })
  }

  async #take(start: LogStart, entries: readonly Entry[]): Promise<void> {
    const state = Uint8Array.from(entries.slice(0, start.index), ({ command }) => command?.[0] ?? 0)
    await writeSnapshot(await this.#storage.draft(start), [state])
  }
}

/** Formats the commands on the disk: those in the snapshot, followed by those in the log. */
async function read(storage: CompactingStorage): Promise<string> {
  let state = ''
  if (storage.latest !== undefined) for await (const piece of readChunks(storage.latest)) state += [...piece].join(' ')
  const log = storage.saved?.log.entries.map(({ command }) => command?.[0]) ?? []
  return [...(state === '' ? [] : [state]), ...log].join(' ')
}

const format = ({ entries }: Known) => entries.map(({ command }) => command?.[0]).join(' ')

describe('a log that is compacted with each snapshot', () => {
  test(
    'keeps all acknowledged saves through a power failure, and contains nothing that was never saved',
    async () => {
      let snapshotStarts = 0
      for (let seed = 1; seed <= SEEDS; seed++) {
        const random = new Random(seed)
        const folders = new SimulatedFolders()
        let known: Known = { entries: [], start: { index: 0, term: 0 } }
        for (let life = 0; life < 4; life++) {
          const clock = new VirtualClock()
          const onFatal = (error: unknown) => expect.fail(`seed ${seed}: ${error}`)
          const opening = CompactingStorage.open(folders.open(syncsTaking(clock, SYNC_MS)), { onFatal })
          await clock.advance(100)
          const storage = await opening
          const found = await read(storage)
          expect(found, `seed ${seed}, restart ${life}`).toBe(format(known))
          if (storage.latest !== undefined) snapshotStarts += 1
          const start = storage.saved?.start ?? { index: 0, term: 0 }
          const writer = new Writer(storage, random, { entries: known.entries, start })
          for (let step = random.integer(0, 40); step > 0; step--) {
            const choice = random.uniform()
            if (choice < 0.7) writer.write()
            else if (choice < 0.95) void writer.takeSnapshot(choice < 0.9)
            await clock.advance(random.integer(0, 4))
          }
          folders.crash((count) => random.integer(0, count))
          const probe = CompactingStorage.open(folders.open(), { onFatal })
          const left = await read(await probe)
          const at = writer.history.findLastIndex((each) => format(each) === left)
          const rule = `seed ${seed}, restart ${life}: ${writer.done} saves were acknowledged, and the disk has: ${left}`
          expect(at, rule).toBeGreaterThanOrEqual(writer.done)
          known = writer.history[at] ?? known
        }
      }
      expect(snapshotStarts, 'restarts from a snapshot').toBeGreaterThan(SEEDS)
    },
    SEEDS * 500 + 10_000,
  )
})
