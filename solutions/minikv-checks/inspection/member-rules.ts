/**
 * Raft's rules for changing the members one at a time (Ongaro's dissertation, chapter 4, with his correction of 2015).
 *
 * Only a leader's changes are checked one by one. A follower may learn of several in one turn, or lose one with its entry.
 */

import { LESSONS } from '#minikv-checks/harness/lessons'
import type { Rule } from '#minikv-checks/inspection/election-rules'
import { lastIndexOf, matchingLength, termAt } from '#minikv-checks/inspection/log-terms'
import { memberChange, type Turn } from '#minikv-checks/inspection/observations'

const changesOne: Rule = (turn) => {
  const { from = [], to = [], text } = memberChange(turn) ?? {}
  const kept = from.filter((member) => to.includes(member))
  const [removed, added] = [from.length - kept.length, to.length - kept.length]
  // A leader that is the only member left commits the removal at once, and may add a node in the same turn.
  if (removed + added <= 1 || (removed === 1 && added === 1 && `${kept}` === turn.node)) return undefined
  return { rule: 'the members change by one node at a time', seen: `${text} in one turn.`, lesson: LESSONS.oneChange }
}

const waitsForCommit: Rule = (turn, known) => {
  const { term = 0, log, commitIndex } = turn.now
  const change = memberChange(turn)
  if (change === undefined || log === undefined || commitIndex === undefined) return undefined
  if (commitIndex < (known.changeIndexes.get(term) ?? 0)) {
    const seen = `${change.text}, although it has not committed its previous change.`
    return {
      rule: 'a leader starts a change only after the previous one is committed',
      seen,
      lesson: LESSONS.oneChange,
    }
  }
  if (termAt(log, commitIndex) === term) return undefined
  return {
    rule: 'a leader commits an entry of its own term before it changes the members',
    seen: `${change.text}, although it has committed no entry of its term ${term}.`,
    lesson: LESSONS.ownTermFirst,
  }
}

/** A node whose removal is not yet committed may still have to campaign, so a former member is left alone. */
const joinsQuietly: Rule = ({ node, now: { role = '', members } }, known) => {
  if (members === undefined || members.includes(node) || !/candidate|^leader$/.test(role)) return undefined
  if (members.length > 0 && known.memberSets.some((set) => set.includes(node))) return undefined
  const reason = members.length === 0 ? 'it knows no members yet' : `its members are ${members.join(', ')}`
  return {
    rule: 'a new node campaigns only once its log makes it a member',
    seen: `${node} has become a ${role}, although ${reason}.`,
    lesson: LESSONS.join,
  }
}

/**
 * A node that is no member counts nothing, so it may publish any list without itself. One that waits to join may even
 * show its `--peers`.
 */
const followLog: Rule = (turn, known) => {
  const { node, now } = turn
  const { members, log = [] } = now
  const span = known.memberHistory.find(now)
  if (members === undefined || span === undefined || `${span.members}` === `${members}`) return undefined
  const isFounder = known.memberSets[0]?.includes(node)
  if (!span.members.includes(node) && !(isFounder && members.includes(node))) return undefined
  const other = span.leader === node ? 'it' : `the leader ${span.leader}`
  return {
    rule: 'a node counts the latest members in its log',
    seen: `${node}'s log ends at entry ${lastIndexOf(log)}, and it counts ${members.join(', ') || 'no members'}. With the same log, ${other} counted ${span.members.join(', ')}. ${adviceOnMembers(turn)}`,
    lesson: LESSONS.membersInLog,
  }
}

function adviceOnMembers({ node, before, now }: Turn): string {
  if (before === undefined) return `${node} has just restarted, so look at how the members are saved and loaded.`
  if (before.logStart?.index !== now.logStart?.index)
    return `${node} has just taken or installed a snapshot. Its members apply only if no later entry has any.`
  if (matchingLength(before.log ?? [], now.log ?? []) < lastIndexOf(before.log ?? []))
    return `${node} has just dropped entries, and their members must go with them.`
  return 'A list counts as soon as its entry is in the log, committed or not.'
}

/** They come before the rules that count majorities, which rely on the members. */
export const MEMBER_RULES: readonly Rule[] = [joinsQuietly, changesOne, waitsForCommit, followLog]
