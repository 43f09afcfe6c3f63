/** A node's disk: a map in memory, whose writes a journal makes durable. */
import { toJson } from '#challenges/harness/messaging'
import type { Disk } from '#challenges/node'
import { type Clock, sleep } from '#message-passing/clock'
import type { Random } from '#message-passing/random'
import { abridge, type DiskEntry } from '#message-passing/simulation/replay'

/** A key and its JSON. A deletion has no JSON. */
export type DiskWrite = readonly [key: string, json?: string]

/** Where a disk's writes go. */
export interface Journal {
  append(write: DiskWrite): void
  sync(): Promise<void>
}

/** Returns a disk that starts with the `recovered` writes. */
export function openDisk(recovered: Iterable<DiskWrite>, journal: Journal): Disk {
  const values = new Map<string, string>()
  for (const write of recovered) applyWrite(values, write)
  const write = (change: DiskWrite): void => {
    if (typeof change[0] !== 'string') throw new TypeError(`a key on the disk must be a string, not ${change[0]}`)
    applyWrite(values, change)
    journal.append(change)
  }
  return {
    get(key) {
      const json = values.get(key)
      return json === undefined ? undefined : JSON.parse(json)
    },
    set: (key, value) => write(value === undefined ? [key] : [key, toJson(value)]),
    delete: (key) => write([key]),
    keys: (prefix = '') => [...values.keys()].filter((key) => key.startsWith(prefix)),
    sync: () => journal.sync(),
  }
}

function applyWrite(values: Map<string, string>, [key, json]: DiskWrite): void {
  if (json === undefined) values.delete(key)
  else values.set(key, json)
}

/** A sync takes a time in this range. */
const SYNC_MS = { least: 4, end: 12 } as const

/** Receives the new status of the keys that a write, a sync or a recovery has affected. */
export type DiskObserver = (change: 'write' | 'sync' | 'recovery', entries: readonly DiskEntry[]) => void

/** The storage of a simulated machine, which outlives the machine's crashes. */
export class SimulatedStorage {
  /** The number of syncs that programs have asked for. */
  syncs = 0
  /** While this is set, no sync completes. Opening the disk clears it. */
  isStalled = false
  /** Whether a crash keeps every write, as in the experiment that looks for a missing sync. */
  keepsWrites = false
  observer: DiskObserver | undefined
  readonly #random: Random
  readonly #durable = new Map<string, string>()
  #unsynced: DiskWrite[] = []

  constructor(random: Random) {
    this.#random = random
  }

  get hasUnsyncedWrites(): boolean {
    return this.#unsynced.length > 0
  }

  /** Opens the disk for a new start. Of the writes that were not synced, some of the oldest may have survived. */
  open(clock: Clock, onLoss?: (keys: readonly string[]) => void): Disk {
    const drawn = this.#random.chance(0.25) ? this.#random.integer(0, this.#unsynced.length + 1) : 0
    const survivors = this.keepsWrites ? this.#unsynced.length : drawn
    for (const write of this.#unsynced.slice(0, survivors)) applyWrite(this.#durable, write)
    if (survivors < this.#unsynced.length) onLoss?.([...new Set(this.#unsynced.slice(survivors).map(([key]) => key))])
    this.isStalled = false
    const unsynced: DiskWrite[] = []
    const interrupted = this.#unsynced
    this.#unsynced = unsynced
    this.#report('recovery', interrupted)
    let synced = 0
    return openDisk(this.#durable, {
      append: (write) => {
        unsynced.push(write)
        this.#report('write', [write])
      },
      sync: async () => {
        this.syncs += 1
        const written = synced + unsynced.length
        await sleep(clock, this.#random.integer(SYNC_MS.least, SYNC_MS.end))
        if (this.isStalled) await new Promise(() => {}) // until the crash
        const flushed = unsynced.splice(0, Math.max(0, written - synced))
        for (const write of flushed) applyWrite(this.#durable, write)
        this.#report('sync', flushed)
        synced = Math.max(synced, written)
      },
    })
  }

  #report(change: Parameters<DiskObserver>[0], writes: readonly DiskWrite[]): void {
    if (this.observer === undefined || writes.length === 0) return
    const pending = new Map((change === 'write' ? writes : this.#unsynced).map(([key, json]) => [key, json]))
    const entries = [...new Set(writes.map(([key]) => key))].map((key): DiskEntry => {
      const [value, durable] = [pending.get(key), this.#durable.get(key)].map((json) => json && abridge(json))
      return pending.has(key) ? { key, value, unsynced: { durable } } : { key, value: durable }
    })
    this.observer(change, entries)
  }
}
