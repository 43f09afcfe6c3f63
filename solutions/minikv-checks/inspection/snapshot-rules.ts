/**
 * Raft's rules for snapshots, as far as the start of a log shows them.
 *
 * A node may keep entries that its snapshot covers, and may restart with an earlier snapshot and a longer log.
 */

import { LESSONS } from '#minikv-checks/harness/lessons'
import type { Rule } from '#minikv-checks/inspection/election-rules'
import { termAt } from '#minikv-checks/inspection/log-terms'

const startNeverFalls: Rule = ({ node, before, now }) => {
  const was = before?.logStart?.index ?? 0
  const index = now.logStart?.index ?? was
  if (index >= was) return undefined
  return {
    rule: 'a node never goes back to an older snapshot',
    seen: `${node} had a snapshot up to entry ${was}, and has replaced it with one that ends at entry ${index}.`,
    lesson: LESSONS.installSnapshot,
  }
}

const coversCommitted: Rule = ({ node, before, now: { logStart, commitIndex } }, known) => {
  if (before === undefined || logStart === undefined || commitIndex === undefined) return undefined
  const { index } = logStart
  const committed = Math.max(commitIndex, known.commits.at(-1)?.index ?? 0)
  if (index <= committed || index === before.logStart?.index) return undefined
  const test = (other: string) => {
    const state = known.states.get(other)
    return Math.max(state?.commitIndex ?? 0, state?.logStart?.index ?? 0) >= index
  }
  return {
    rule: 'a snapshot covers only committed entries',
    seen: `${node}'s snapshot ends at entry ${index}, but the entries after ${committed} are not committed.`,
    lesson: LESSONS.snapshotApplied,
    unless: { groups: known.nodes.filter((other) => other !== node).map((other) => [other]), test },
  }
}

const keepsLastTerm: Rule = ({ node, now: { logStart } }, known) => {
  const commit = logStart?.index ? known.commitOf(logStart.index) : undefined
  if (logStart === undefined || commit === undefined || commit.doubt !== undefined) return undefined
  const term = termAt(commit.log, logStart.index)
  if (term === undefined || term === logStart.term) return undefined
  return {
    rule: 'a snapshot keeps the index and the term of its last entry',
    seen: `${node}'s log starts after entry ${logStart.index} of term ${logStart.term}, but the committed entry ${logStart.index} is of term ${term}.`,
    lesson: LESSONS.snapshotApplied,
  }
}

/** They come before the rules for logs, which rely on a snapshot's index and term. */
export const SNAPSHOT_RULES: readonly Rule[] = [startNeverFalls, keepsLastTerm, coversCommitted]
