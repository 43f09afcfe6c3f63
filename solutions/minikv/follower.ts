/** How a follower makes its log equal to the leader's. */
import type { Append, AppendReply } from './messages.ts'
import type { RaftState } from './raft-state.ts'

/** How far a follower asks the leader to go back when their logs conflict. */
const BACKTRACK_ENTRIES = 100

/** Stores the entries that the leader of the current term has sent. */
export function acceptAppend(state: RaftState, append: Append): AppendReply {
  // What precedes the start of our log is committed, so the leader has it too.
  if (append.previousIndex < state.start.index) return confirm(state.start.index)
  if (append.previousIndex > state.lastIndex) return reject(state.lastIndex)
  // Log Matching: if two logs have the same term at an index, they agree up to there.
  if (state.termAt(append.previousIndex) !== append.previousTerm) {
    return reject(Math.max(state.commitIndex, append.previousIndex - BACKTRACK_ENTRIES))
  }
  let index = append.previousIndex
  for (const entry of append.entries) {
    index++
    // Keep what matches: a late copy of an old append must not remove newer entries.
    if (state.termAt(index) !== entry.term) state.setEntry(index, entry)
  }
  // Beyond `index`, our log may still differ from the leader's.
  state.commit(Math.min(append.commitIndex, index))
  return confirm(index)
}

function confirm(index: number): AppendReply {
  return { type: 'appendReply', accepted: true, index }
}

function reject(index: number): AppendReply {
  return { type: 'appendReply', accepted: false, index }
}
