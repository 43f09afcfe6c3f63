/** The records in which a node saves its Raft state. */
import type { Command } from './command.ts'
import type { Entry } from './raft-state.ts'
import type { Snapshot } from './snapshot.ts'

/** Every change to the state is one of these, so replaying them restores the state. */
export type Change =
  // `members` has the IDs with which the node was started, sorted, as in "a,b,c".
  | { type: 'term'; term: number; votedFor: string | null; members: string }
  | { type: 'entry'; index: number; entry: Entry }
  | { type: 'snapshot'; snapshot: Snapshot }
  // One command of the snapshot before it.
  | { type: 'data'; command: Command }

/** Throws if other members saved the changes: their majorities don't bind ours. */
export function checkMembers(saved: Change[], members: string): void {
  const before = saved.findLast((change) => change.type === 'term')?.members
  if (before === undefined || before === members) return
  if (before === '') throw new Error('this node has joined a cluster, and needs --join')
  if (members === '') throw new Error('--join needs a new, empty directory')
  throw new Error(`--peers must not change: ${before} before, and now ${members}`)
}
