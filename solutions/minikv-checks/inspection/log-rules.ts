/**
 * Raft's rules for logs and commits.
 *
 * They allow what correct designs do: a commit index that falls back, a leader without an empty entry, and a follower that
 * drops a conflicting entry when it rejects an append.
 */

import { LESSONS } from '#minikv-checks/harness/lessons'
import { isMoreRecent, type Rule } from '#minikv-checks/inspection/election-rules'
import { lastIndexOf, matchingLength, termAt } from '#minikv-checks/inspection/log-terms'
import {
  type Commit,
  hasMajority,
  type Members,
  type Observations,
  type Suspicion,
  type Turn,
  withOneRemoved,
} from '#minikv-checks/inspection/observations'

const OWN_TERM = 'a leader commits by counting only entries of its own term'
const FOLLOWER_COMMIT = 'a follower commits only what the leader has verified'

/** A node may lose an entry to the leader of a term before the one in which the entry was committed. */
const keepsEntries: Rule = ({ node, before, now }, known) => {
  if (before?.log === undefined || now.log === undefined || before.term === undefined) return undefined
  const index = matchingLength(before.log, now.log) + 1
  const term = termAt(before.log, index)
  if (term === undefined) return undefined
  const commit = known.commitOf(index)
  const isCommitted =
    commit !== undefined && commit.term <= before.term && matchingLength(commit.log, before.log) >= index
  if (!isCommitted && term !== now.term) return undefined
  if (isCommitted && commit.doubt !== undefined) return premature(commit, index, `${node} has now replaced it`)
  const last = lastIndexOf(before.log)
  const which = isCommitted ? 'is committed' : "came from this term's leader"
  const start = now.logStart?.index ?? 0
  if (start > (before.logStart?.index ?? 0)) {
    const seen = `${node} had ${last} entries. With its snapshot up to entry ${start}, it has also dropped entry ${index}, which ${which}.`
    const isOwn = !known.maySendSnapshots || now.role === 'leader' || start <= (before.commitIndex ?? 0)
    const lesson = isOwn ? LESSONS.snapshotApplied : LESSONS.installSnapshot
    const advice = ` Its log already had entry ${start}, so it didn't need that snapshot, whatever its commit index was.`
    const rule = 'a node keeps the entries that follow its snapshot'
    return { rule, seen: isOwn || index <= start ? seen : seen + advice, lesson }
  }
  return {
    rule: 'a node drops entries only where they conflict with the leader',
    seen: `${node} had ${last} entries, and has dropped them from entry ${index} on. That entry, of term ${term}, ${which}.`,
    lesson: LESSONS.keepEntries,
  }
}

/** One leader creates all entries of a term, so they start after the same entries in every log. */
const logsMatch: Rule = ({ node, before, now: { log = [] } }, known) => {
  const checked = matchingLength(log, before?.log ?? [])
  for (const [at, { term }] of log.entries()) {
    const previous = log[at - 1] ?? { term: 0, lastIndex: 0 }
    const index = previous.lastIndex + 1
    if (index <= checked) continue
    const suspicion = { rule: 'a follower appends only where its log matches', lesson: LESSONS.logMatching }
    if (term < previous.term) {
      const seen = `${node} has entry ${index} of term ${term} after one of term ${previous.term}. No leader has such a log.`
      return { ...suspicion, seen }
    }
    const origin = known.origins.get(term)
    if (origin === undefined) continue
    const start = (origin.log[origin.log.findIndex((run) => run.term === term) - 1]?.lastIndex ?? 0) + 1
    const common = matchingLength(log, origin.log)
    if (start === index && common >= index) continue
    const seen =
      start === index
        ? `${node} has accepted entry ${index} of term ${term}, although its entry ${common + 1} differs from ${origin.node}'s.`
        : `${node}'s entries of term ${term} start at index ${index}, but ${origin.node} put the first of them at index ${start}.`
    return { ...suspicion, seen }
  }
  return undefined
}

const entriesComeFromLeader: Rule = ({ node, now: { term, log = [] } }, known) => {
  const leader = term !== undefined && log.at(-1)?.term === term ? known.leaders.get(term) : undefined
  if (leader === undefined || leader === node) return undefined
  const index = lastIndexOf(log)
  const test = () => {
    const state = known.states.get(leader)
    return state?.role !== 'leader' || state.term !== term || !state.log || lastIndexOf(state.log) >= index
  }
  return {
    rule: "a follower's log has the leader's entries, each at its index",
    seen: `${node} has an entry ${index} of term ${term}, which ${leader}, the leader of that term, never created.`,
    lesson: LESSONS.logMatching,
    unless: { groups: [[leader]], test },
  }
}

const leaderIsComplete: Rule = ({ node, now: { role, term, log } }, known) => {
  const committed = known.commits.at(-1)
  if (role !== 'leader' || term === undefined || log === undefined || committed === undefined) return undefined
  const index = matchingLength(log, committed.log) + 1
  const commit = known.commitOf(index)
  if (commit === undefined || commit.term >= term) return undefined
  const voter = known.carelessVoters.get(`${term} ${node}`)
  if (voter === undefined && commit.doubt !== undefined)
    return premature(commit, index, `${node} now leads term ${term} without it`)
  const cause = voter === undefined ? '' : ` ${voter} voted for it, although its own log was more recent.`
  const seen = `${node} leads term ${term} without entry ${index}, which ${commit.node} committed in term ${commit.term}.${cause}`
  return {
    rule: 'a leader has every committed entry',
    seen,
    lesson: LESSONS.recentLog,
    isConsequence: voter === undefined,
  }
}

function matchIndexIsTrue(follower: string): Rule {
  return ({ node, before, now: { role, term, log, matchIndex, members } }, known) => {
    const index = matchIndex?.[follower] ?? 0
    if (role !== 'leader' || term === undefined || log === undefined || index === 0 || follower === node)
      return undefined
    const isNew = before?.role !== 'leader' || before.term !== term
    if (isNew ? members?.includes(follower) === false : before.matchIndex?.[follower] === index) return undefined
    const test = () => known.mayHold(follower, log, index, term)
    if (test()) return undefined
    const common = matchingLength(log, known.states.get(follower)?.log ?? [])
    return {
      rule: "a leader's match index counts only what the follower has",
      seen: `${node} ${isNew ? 'begins its term with' : 'has set'} matchIndex ${index} for ${follower}, whose log matches its own only up to entry ${common}.`,
      lesson: LESSONS.matchIndex,
      peer: follower,
      unless: { groups: [[follower]], test },
    }
  }
}

const commitsAgree: Rule = ({ node, before, now: { role, term, log, commitIndex = 0 } }, known) => {
  if (log === undefined) return undefined
  const common = matchingLength(log, known.commits.at(-1)?.log ?? log)
  const index = common + 1
  const commit = known.commitOf(index)
  const [rule, lesson] =
    role === 'leader'
      ? ['a committed entry is on a majority', LESSONS.commitMajority]
      : [FOLLOWER_COMMIT, LESSONS.followerCommit]
  if (commitIndex > lastIndexOf(log)) {
    const seen = `${node} has set its commit index to ${commitIndex}, but its log has only ${lastIndexOf(log)} entries.`
    return { rule, seen, lesson }
  }
  if (commit === undefined || commitIndex < index) return undefined
  if (commit.doubt !== undefined) return premature(commit, index, `${node} now commits another entry there`)
  const seen = `${node} commits its entry ${index} of term ${termAt(log, index)}, but ${commit.node} has committed one of term ${termAt(commit.log, index)} there.`
  const leader = role === 'leader' || term === undefined ? undefined : known.leaders.get(term)
  const leaderStart = known.states.get(leader ?? '')?.logStart?.index ?? 0
  if (!known.maySendSnapshots || leaderStart <= (before?.commitIndex ?? Infinity)) return { rule, seen, lesson }
  const advice = ` ${leader}'s log starts after entry ${leaderStart}, so ${node} may have skipped a snapshot. It may do so only if it has the snapshot's last entry, with the same term.`
  return { rule, seen: seen + advice, lesson: LESSONS.installSnapshot }
}

const commitIsOnMajority: Rule = (turn, known) => {
  const commit = newCommit(turn, known)
  if (commit === undefined) return undefined
  const { node, index, log, term } = commit
  const test = (other: string) => other === node || known.mayHold(other, log, index, term)
  const groups = possibleMembers(turn, known)
  if (hasMajority(groups, test)) return undefined
  const holders = known.nodes.filter(test)
  const members = known.haveMembersChanged ? ` Its members are ${groups[0]?.join(', ')}.` : ''
  const isLeader = turn.now.role !== 'follower' || turn.before?.role === 'leader'
  return {
    rule: isLeader ? 'a committed entry is on a majority' : FOLLOWER_COMMIT,
    seen: `${node} commits entry ${index} of term ${termAt(log, index)}, which is only on ${holders.join(' and ')}${isLeader ? '' : ', and which no leader has committed'}.${members}`,
    lesson: isLeader ? (members ? LESSONS.membersInLog : LESSONS.commitMajority) : LESSONS.followerCommit,
    unless: { groups, test },
  }
}

/** A follower may show a commit first. Its leader may have counted other members, which it has not even published yet. */
function possibleMembers(turn: Turn, known: Observations): readonly Members[] {
  const { before, now } = turn
  const own = known.membersDuring(turn)
  const hasCounted = now.role === 'leader' || (before?.role === 'leader' && before.term === now.term)
  if (hasCounted || now.members === undefined) return own
  return withOneRemoved([...own, ...known.memberSets])
}

/** Only a commit that a rival could undo fails the run, because the rule comes last in step 5b. */
const countsOwnTerm: Rule = (turn, known) => {
  const commit = newCommit(turn, known)
  if (commit?.doubt !== 'earlier term') return undefined
  const { node, index, log, term } = commit
  const entry = [{ term: termAt(log, index) ?? 0, lastIndex: index }]
  const test = (other: string) => known.mayHold(other, log, index, term)
  const isRival = (other: string) => !test(other) && isMoreRecent(known.states.get(other)?.log ?? [], entry)
  const rival = known.membersDuring(turn)[0].find((other) => other !== node && isRival(other))
  if (rival === undefined) return undefined
  return {
    rule: OWN_TERM,
    seen: `${node} leads term ${term}, and commits entry ${index} of term ${termAt(log, index)}. ${rival}'s log ends in a later term, so ${rival} can still win, and replace that entry.`,
    lesson: LESSONS.ownTerm,
    unless: { groups: [[rival]], test },
  }
}

/** Returns the turn's commit, if it goes further than any before it. */
export function newCommit({ node, now }: Turn, known: Observations): Commit | undefined {
  const { role, term, log, commitIndex: index = 0 } = now
  if (term === undefined || log === undefined || index <= (known.commits.at(-1)?.index ?? 0)) return undefined
  const commit = { index, term, node, log }
  if (termAt(log, index) === term) return { ...commit, doubt: undefined }
  if (role === 'leader') return { ...commit, doubt: 'earlier term' }
  return { ...commit, doubt: role === 'follower' ? 'ahead of the leader' : undefined }
}

/** Blames the commit of an entry that has turned out not to be permanent. */
function premature({ node, term, log, doubt }: Commit, index: number, consequence: string): Suspicion {
  const entry = `entry ${index} of term ${termAt(log, index)}`
  if (doubt === 'earlier term') {
    const seen = `As the leader of term ${term}, ${node} committed ${entry} without one of its own term. ${consequence}.`
    return { rule: OWN_TERM, seen, lesson: LESSONS.ownTerm }
  }
  const seen = `As a follower, ${node} committed ${entry} before any leader did. ${consequence}.`
  return { rule: FOLLOWER_COMMIT, seen, lesson: LESSONS.followerCommit }
}

/** Returns the rules for a cluster of these nodes. Of two that break in one turn, the first is closer to the cause. */
export function logRules(nodes: readonly string[]): readonly Rule[] {
  return [
    keepsEntries,
    logsMatch,
    entriesComeFromLeader,
    leaderIsComplete,
    ...nodes.map(matchIndexIsTrue),
    commitsAgree,
    commitIsOnMajority,
    countsOwnTerm,
  ]
}
