/** Follows an entry's way from the leader's log to each node's commit index, and finds where it has stopped. */
import { type Evidence, type Finding, ms } from '#minikv-checks/diagnosis/evidence'
import { lastOfEachType } from '#minikv-checks/diagnosis/show-nodes'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { lastIndexOf, matchingLength, termAt } from '#minikv-checks/inspection/log-terms'

/** A step of replication that takes longer than this has stopped. */
const STUCK_MS = 700

/** Returns the first step that an old entry of the leader has not taken. */
export function replicationFinding(evidence: Evidence): Finding | undefined {
  const { leader, group, members, endMs } = evidence
  if (leader === undefined || !evidence.isMajority(group) || endMs - evidence.calmMs < STUCK_MS) return undefined
  const earlier = evidence.stateOf(leader, endMs - STUCK_MS)
  const { term, log, commitIndex, matchIndex } = evidence.stateOf(leader) ?? {}
  if (earlier?.role !== 'leader' || earlier.term !== term || !log || commitIndex === undefined) return undefined
  const followers = group.filter((node) => node !== leader)
  const matched = (node: string) => matchingLength(log, evidence.stateOf(node)?.log ?? log)
  const dialogue = (node: string) =>
    [...lastOfEachType(evidence.between(leader, node)), ...lastOfEachType(evidence.between(node, leader))]
      .sort((one, other) => one.sentPosition - other.sentPosition)
      .filter(({ sentMs }) => sentMs > endMs - STUCK_MS)
      .slice(-2)
  const index = commitIndex + 1
  if (index > lastIndexOf(earlier.log ?? [])) {
    const late = followers.find(
      (node) => (evidence.stateOf(node)?.commitIndex ?? Infinity) < (earlier.commitIndex ?? 0),
    )
    if (late === undefined || matched(late) < commitIndex) return undefined
    const text = `${leader} committed entry ${earlier.commitIndex} long ago. ${late} has that entry, but its commit index is still ${evidence.stateOf(late)?.commitIndex}.`
    return { text, lesson: LESSONS.followerCommit, messages: dialogue(late) }
  }
  const holders = followers.filter((node) => matched(node) >= index)
  const behind = followers.find((node) => !holders.includes(node))
  if (behind !== undefined && !evidence.isMajority([leader, ...holders])) {
    const sinceMs = evidence.unchangedSinceMs(behind, (state) => state.log)
    const pace = sinceMs < endMs - STUCK_MS ? `has not changed since ${ms(sinceMs)}` : 'grows too slowly'
    const text = `${behind}'s log matches the leader's only up to entry ${matched(behind)}, and ${pace}.`
    return { text, lesson: LESSONS.logMatching, messages: dialogue(behind) }
  }
  const confirmed = holders.filter((node) => (matchIndex?.[node] ?? 0) >= index)
  const unconfirmed = holders.find((node) => !confirmed.includes(node))
  if (matchIndex !== undefined && unconfirmed !== undefined && !evidence.isMajority([leader, ...confirmed])) {
    const text = `${unconfirmed} has ${leader}'s entries up to ${matched(unconfirmed)}, but ${leader}'s matchIndex for it is ${matchIndex[unconfirmed] ?? 'missing'}.`
    return { text, lesson: LESSONS.matchIndex, messages: dialogue(unconfirmed) }
  }
  if (termAt(log, lastIndexOf(log)) !== term) {
    const text = `${leader}'s log has no entry of its own term, so it can't commit those of earlier terms.`
    return { text, lesson: LESSONS.emptyEntry }
  }
  const text = members.includes(leader)
    ? `Entry ${index} is on ${holders.length + 1} of the ${members.length} nodes, counting the leader ${leader}, which has not committed it.`
    : `Entry ${index} is on ${holders.length} of the ${members.length} members, but the departing leader ${leader} has not committed it.`
  return { text, lesson: LESSONS.commitMajority }
}
