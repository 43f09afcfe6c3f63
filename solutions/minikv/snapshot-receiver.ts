/** How a follower takes over the snapshot that its leader sends. */
import type { AppendReply, Install, InstallReply } from './messages.ts'
import type { RaftState } from './raft-state.ts'
import type { Snapshot } from './snapshot.ts'

/** It serves one term, so that nothing from an earlier leader is left in it. */
export class SnapshotReceiver {
  /** The pieces so far. */
  #partial: Snapshot | undefined

  accept(state: RaftState, piece: Install): AppendReply | InstallReply {
    const { snapshot, offset, total } = piece
    const { index } = snapshot
    if (isNeeded(snapshot, state)) {
      // Never mix the pieces of two snapshots.
      if (this.#partial?.index !== index) this.#partial = { ...snapshot, commands: [] }
      const { commands } = this.#partial
      // A piece that begins earlier is a copy. One that begins later would leave a gap.
      if (offset === commands.length) commands.push(...snapshot.commands)
      const received = commands.length
      const accepted = offset <= received // false only after a gap
      if (received < total) return { type: 'installReply', accepted, index, received }
      state.install(this.#partial)
    }
    this.#partial = undefined
    state.commit(index)
    return { type: 'appendReply', accepted: true, index }
  }
}

/** Installing a snapshot that we don't need would drop entries that we confirmed. */
function isNeeded({ index, term }: Snapshot, state: RaftState): boolean {
  return index > state.commitIndex && state.termAt(index) !== term
}
