/** Summarizes a server's disk for the replay page: what the server has asked to save, and how much of that is durable. */
import type { DiskEntry } from '#message-passing/simulation/replay'
import type { Effect } from '#raft/core/effects'
import type { Saved } from '#raft/disk/storage'

/** Returns a function that takes each step's effects, and returns the entries that have changed since the last step. */
export function watchDisk(saved: () => Saved | undefined): (effects: readonly Effect[]) => readonly DiskEntry[] {
  const summarize = ({ term = 0, votedFor = 'nobody', log }: Partial<Saved> = {}) => ({
    term,
    votedFor,
    entries: log?.entries.length ?? 0,
  })
  let written = summarize(saved())
  const reported = new Map<string, string>()
  return (effects) => {
    for (const save of effects) {
      if (save.kind !== 'save') continue
      written = {
        ...summarize(save),
        entries: save.from === undefined ? written.entries : save.from - 1 + save.entries.length,
      }
    }
    const stored = summarize(saved())
    return (['term', 'votedFor', 'entries'] as const).flatMap((key) => {
      const [value, durable] = [`${written[key]}`, `${stored[key]}`]
      if (reported.get(key) === `${value} ${durable}`) return []
      reported.set(key, `${value} ${durable}`)
      return value === durable ? { key, value } : { key, value, unsynced: { durable } }
    })
  }
}
