/** Planted mistakes in snapshots, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/05-raft'

export const mutants: readonly Mutant[] = [
  {
    name: 'compacts entries that are not applied yet',
    file: `${folder}/core/snapshots.ts`,
    find: 'if (count < 1 || count > state.appliedIndex) return',
    replace: 'if (count < 1 || count > lastIndexOf(state.log)) return',
    caughtBy: 'nothing happens if the index is already compacted or not yet applied',
  },
  {
    name: "forgets the term of the snapshot's last entry",
    file: `${folder}/core/snapshots.ts`,
    find: 'advanceLogStart(state, count, termAt(state.log, count) ?? 0)',
    replace: 'advanceLogStart(state, count, 0)',
    caughtBy: "an empty compacted log still reports the term of the snapshot's last entry",
  },
  {
    name: "keeps a log that conflicts with the leader's snapshot",
    file: `${folder}/core/snapshots.ts`,
    find: '  if (termAt(state.log, count) !== start.term) forgetLog(state)\n',
    replace: '',
    caughtBy: 'a log with a different entry at that index is discarded',
  },
  {
    name: 'discards entries after the snapshot that the leader has counted',
    file: `${folder}/core/snapshots.ts`,
    find: 'if (termAt(state.log, count) !== start.term) forgetLog(state)',
    replace: 'forgetLog(state)',
    caughtBy: "a log that has the snapshot's last entry keeps all later entries",
  },
  {
    name: 'reverts to an older state when a snapshot arrives late',
    file: `${folder}/core/snapshots.ts`,
    find: 'if (count <= state.commitIndex) return',
    replace: 'if (count < 1) return',
    caughtBy: 'a snapshot of entries that are already committed changes nothing',
  },
  {
    name: 'mixes the snapshots of two servers',
    file: `${folder}/driver/snapshot-transfer.ts`,
    find: 'this.#receiving?.from !== from || this.#receiving.draft.start.index !== index',
    replace: 'this.#receiving?.draft.start.index !== index',
    caughtBy: 'starts over when another server sends a snapshot with the same last entry',
  },
  {
    name: 'sends a chunk for every reply, so one duplicate doubles all later chunks',
    file: `${folder}/driver/snapshot-transfer.ts`,
    find: ' || sending.offset === offset) return',
    replace: ') return',
    caughtBy: 'sends a chunk once even if the previous reply is duplicated',
  },
  {
    name: 'renames the new file before its contents are on disk',
    file: `${folder}/disk/replace-file.ts`,
    find: '  await disk.sync(draft)\n  await disk.rename(draft, name)\n',
    replace: '  await disk.rename(draft, name)\n  await disk.sync(name)\n',
    caughtBy: 'after a power failure at any point, the file is the complete old one or the complete new one',
  },
  {
    name: 'does not sync the directory after the rename',
    file: `${folder}/disk/replace-file.ts`,
    find: '  await disk.rename(draft, name)\n  await disk.syncDirectory()\n',
    replace: '  await disk.rename(draft, name)\n',
    caughtBy: 'once replaceFile resolves, no power failure brings back the old file',
  },
  {
    name: "looks up the snapshot's last entry at its cluster-wide index",
    file: `${folder}/core/snapshots.ts`,
    find: 'termAt(state.log, count) !== start.term',
    replace: 'state.log.entries[start.index - 1]?.term !== start.term',
    caughtBy: "a log that was compacted before is compared at the snapshot's local index",
  },
  {
    name: 'still counts the entries of a discarded log as durable',
    file: `${folder}/core/snapshots.ts`,
    find: 'start.term) forgetLog(state)',
    replace: 'start.term) state.log.entries.splice(0)',
    caughtBy: 'a log with a different entry at that index is discarded',
  },
  {
    name: 'replies to a chunk without waiting for its write',
    file: `${folder}/driver/snapshot-transfer.ts`,
    find: 'await draft.append(bytes)',
    replace: 'draft.append(bytes).catch(this.#options.onFatal)',
    caughtBy: 'replies to each chunk with the number of bytes that it has',
  },
  {
    name: 'installs a snapshot although the write of a chunk has failed',
    file: `${folder}/driver/snapshot-transfer.ts`,
    find: 'await draft.append(bytes)',
    replace: 'await draft.append(bytes).catch(() => {})',
    caughtBy: 'installs nothing if the disk fails, and the server stops',
  },
  {
    name: 'renames the new file although its sync has failed',
    file: `${folder}/disk/replace-file.ts`,
    find: 'await disk.sync(draft)',
    replace: 'await disk.sync(draft).catch(() => {})',
    caughtBy: 'if a disk operation fails, the file stays complete',
  },
]
