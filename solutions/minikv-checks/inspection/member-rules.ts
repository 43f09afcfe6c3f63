/**
 * Raft's rules for changing the members one at a time (Ongaro's dissertation, chapter 4, with his correction of 2015).
 *
 * Only a leader's changes are checked. A follower may learn of several in one turn, or lose one with its entry.
 */

import { LESSONS } from '#minikv-checks/harness/lessons'
import type { Rule } from '#minikv-checks/inspection/election-rules'
import { termAt } from '#minikv-checks/inspection/log-terms'
import { memberChange } from '#minikv-checks/inspection/observations'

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

/** They come before the rules that count majorities, which rely on the members. */
export const MEMBER_RULES: readonly Rule[] = [joinsQuietly, changesOne, waitsForCommit]
