/**
 * A follower that commits an entry which conflicts with its leader's may lack either of two rules. It may have committed
 * beyond what the leader had verified. Or it was sent the leader's entry, and confirmed it without replacing its own.
 */
import type { BrokenRule } from '#minikv-checks/harness/broken-rule'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { matchingLength, termAt } from '#minikv-checks/inspection/log-terms'
import type { Snapshot } from '#minikv-checks/inspection/node-state'

/** A follower's entry that differs from the leader's, and is still there at the end of the run. */
export interface KeptConflict {
  /** A sentence. */
  readonly seen: string
  /** Set if the leader's match index shows that the follower has confirmed that entry. */
  readonly broken: BrokenRule | undefined
}

/** Returns the conflict behind a follower's wrong commit, unless the follower has replaced that entry since. */
export function keptConflictOf(turn: BrokenRule, history: readonly Snapshot[]): KeptConflict | undefined {
  const { node, lesson, position } = turn
  const own = history.filter((snapshot) => snapshot.node === node)
  const { term, log: committed } = own.findLast((snapshot) => snapshot.position <= position)?.state ?? {}
  const leaders = history.filter(({ state }) => state.role === 'leader' && state.term === term)
  const [leader, log] = [leaders.at(-1), own.at(-1)?.state.log]
  if (lesson !== LESSONS.followerCommit || !committed || !log || !leader?.state.log) return undefined
  const index = matchingLength(committed, leader.state.log) + 1
  const keptTerm = termAt(committed, index)
  const isConflict = keptTerm !== undefined && termAt(leader.state.log, index) !== undefined
  if (!isConflict || termAt(log, index) !== keptTerm) return undefined
  const seen = `${node} never replaces its entry ${index} of term ${keptTerm}, which conflicts with the log of the leader ${leader.node}.`
  if (!leaders.some(({ state }) => (state.matchIndex?.[node] ?? 0) >= index)) return { seen, broken: undefined }
  const broken = {
    ...turn,
    rule: "a follower replaces the entries that conflict with the leader's",
    seen: `${seen} Yet ${leader.node} counts that entry as replicated on ${node}.`,
    lesson: LESSONS.keepEntries,
  }
  return { seen, broken }
}
