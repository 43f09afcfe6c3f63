/**
 * Raft's rules for what a restart must keep.
 *
 * A node may publish what it has not saved yet, and may then lose it. So these rules demand only what another node has
 * relied on. They fire at the restart, before a leader sends the lost entries again.
 */
import { LESSONS } from '#minikv-checks/harness/lessons'
import type { Rule } from '#minikv-checks/inspection/election-rules'
import { lastIndexOf, matchingLength } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'
import { withOneRemoved } from '#minikv-checks/inspection/observations'

const KEEPS_ENTRIES = 'a node that restarts still has the entries that it has confirmed'

function hasSnapshot(...states: readonly NodeState[]): boolean {
  return states.some(({ logStart }) => (logStart?.index ?? 0) > 0)
}

/** Says where to look for the entry `index`, which the state `last` had, and the restarted node lacks. */
function adviceOn(index: number, last: NodeState, now: NodeState, maySendSnapshots: boolean) {
  const start = last.logStart?.index ?? 0
  if (index <= start) {
    const text = `Its snapshot up to entry ${start} was not on the disk, or an older file has replaced it.`
    return { text, lesson: maySendSnapshots ? LESSONS.ownSnapshot : LESSONS.atomicReplace }
  }
  if (!hasSnapshot(last, now))
    return { text: 'A node must sync an entry before it confirms it.', lesson: LESSONS.saveFirst }
  const text =
    'Check that a new file gets all entries after its snapshot, that it and its name are synced, and that later appends go to it.'
  return { text, lesson: LESSONS.snapshotApplied }
}

/** Until an entry is committed, a later leader may overwrite it, and the node may crash before it publishes that. */
const keepsConfirmed: Rule = ({ node, now }, known) => {
  const [last, confirmed] = [known.states.get(node), known.confirmations.get(node)]
  if (last?.log === undefined || now.log === undefined || confirmed === undefined) return undefined
  const index = matchingLength(last.log, now.log) + 1
  if (index > Math.min(confirmed.index, matchingLength(confirmed.log, last.log))) return undefined
  const commit = known.commitOf(index)
  const isCommitted =
    commit !== undefined && commit.term <= confirmed.term && matchingLength(commit.log, last.log) >= index
  if (!isCommitted && known.highestTerm > confirmed.term) return undefined
  const { text, lesson } = adviceOn(index, last, now, known.maySendSnapshots)
  const seen = `${node} had confirmed entry ${confirmed.index} to the leader ${confirmed.leader}, and has restarted with only the entries up to ${index - 1}. ${text}`
  return { rule: KEEPS_ENTRIES, seen, lesson }
}

/** This also covers the leader's own copy, and a program that publishes no match indexes. */
const keepsMajority: Rule = ({ node, now }, known) => {
  const [last, committed] = [known.states.get(node), known.commits.at(-1)]
  if (last?.log === undefined || now.log === undefined || committed === undefined) return undefined
  const index = Math.min(committed.index, matchingLength(last.log, committed.log))
  const first = matchingLength(last.log, now.log) + 1
  if (index < first || known.mayHaveCommittedAlone(node)) return undefined
  const test = (other: string) => {
    const state = other === node ? now : known.states.get(other)
    return state !== undefined && (state.log === undefined || matchingLength(state.log, committed.log) >= index)
  }
  const { text, lesson } = adviceOn(first, last, now, known.maySendSnapshots)
  return {
    rule: KEEPS_ENTRIES,
    seen: `${node} has restarted with only ${lastIndexOf(now.log)} entries. The committed entry ${index} is no longer on a majority. ${text}`,
    lesson,
    unless: { groups: now.members === undefined ? known.memberSets : withOneRemoved(known.memberSets), test },
  }
}

/** Step 5c lets a design do without a saved vote, if it never votes in the term that it has loaded. Step 7a.3 doesn't. */
const keepsTermAndVote: Rule = ({ node, now }, known) => {
  const [last, confirmed] = [known.states.get(node), known.confirmations.get(node)]
  if (last === undefined || now.term === undefined || !hasSnapshot(last, now)) return undefined
  const suspicion = { rule: 'a snapshot keeps the term and the vote', lesson: LESSONS.snapshotApplied }
  const advice = 'The file that replaces the log needs both, or the node could vote twice in a term.'
  if (confirmed !== undefined && now.term < confirmed.term) {
    const seen = `${node} had confirmed entries in term ${confirmed.term}, and has restarted in term ${now.term}. ${advice}`
    return { ...suspicion, seen }
  }
  const { term, votedFor } = last
  if (term !== now.term || !votedFor || now.votedFor !== null) return undefined
  const hasBeenCounted = [...known.confirmations].some(
    ([follower, each]) => each.term === term && (follower === node || each.leader === node),
  )
  if (!hasBeenCounted || !known.electors.get(term)?.includes(node)) return undefined
  const seen = `${node} had voted for ${votedFor === node ? 'itself' : votedFor} in term ${term}, and has restarted in that term without a vote. ${advice}`
  return { ...suspicion, seen }
}

/** They apply only to the first state after a restart, while `Observations` still has the one before it. */
export const RESTART_RULES: readonly Rule[] = [keepsConfirmed, keepsMajority, keepsTermAndVote]
