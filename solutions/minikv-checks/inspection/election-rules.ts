/**
 * Raft's rules for terms, votes and leaders.
 *
 * A rule must hold for every correct Raft. One turn may handle many messages, so a node can pass through a term or a role
 * without publishing it, and a candidate in a PreVote round has not voted for itself.
 */
import { LESSONS } from '#minikv-checks/harness/lessons'
import { type LogTerms, lastIndexOf, matchingLength } from '#minikv-checks/inspection/log-terms'
import type { Observations, Suspicion, Turn } from '#minikv-checks/inspection/observations'

/** Returns what is suspicious about a turn. */
export type Rule = (turn: Turn, known: Observations) => Suspicion | undefined

/** Whether one log is more recent than another: by the terms of the last entries, and then by length. */
export function isMoreRecent(one: LogTerms, other: LogTerms): boolean {
  return ((one.at(-1)?.term ?? 0) - (other.at(-1)?.term ?? 0) || lastIndexOf(one) - lastIndexOf(other)) > 0
}

const termGrows: Rule = ({ node, before, now }) => {
  if (before?.term === undefined || now.term === undefined || now.term >= before.term) return undefined
  const seen = `${node} went back from term ${before.term} to term ${now.term}, without a restart.`
  return { rule: "a node's term never decreases", seen, lesson: LESSONS.newerTerm }
}

/** A candidate that gives up may drop its vote for itself, and some designs record the leader as their vote. */
const oneVote: Rule = ({ node, before, now: { role, term, votedFor } }, known) => {
  if (term === undefined || votedFor === undefined || before?.term !== term) return undefined
  const first = known.voteOf(node, term)
  if (first === undefined || votedFor === first || votedFor === before.votedFor) return undefined
  const hasLed = known.leaders.get(term) === node
  if (first === node && (votedFor === null || (role !== 'candidate' && role !== 'leader' && !hasLed))) return undefined
  const rule = 'a node keeps its one vote for the whole term'
  const start = `In term ${term}, ${node} voted for ${first === node ? 'itself' : first}`
  if (votedFor === null)
    return { rule, seen: `${start}, and has now cleared that vote in the same term.`, lesson: LESSONS.oneVote }
  const unless = { groups: [[votedFor]], test: () => known.leaders.get(term) === votedFor }
  return { rule, seen: `${start}, and now for ${votedFor}.`, lesson: LESSONS.oneVote, peer: votedFor, unless }
}

const voteOfThisTerm: Rule = ({ node, before, now: { term, votedFor } }, known) => {
  if (!votedFor || votedFor === node || votedFor !== before?.votedFor) return undefined
  if (term === undefined || before.term === undefined || term <= before.term) return undefined
  return {
    rule: 'a node that enters a newer term clears its vote',
    seen: `${node} went from term ${before.term} to ${term}, and kept its vote for ${votedFor}, which is no candidate in term ${term}.`,
    lesson: LESSONS.newerTerm,
    unless: { groups: [[votedFor]], test: () => (known.states.get(votedFor)?.term ?? term) >= term },
  }
}

/** Only a vote that endangers a committed entry fails the run, because the rule comes late in step 5b. */
const recentLog: Rule = ({ node, before, now: { term, votedFor, log } }, known) => {
  if (term === undefined || !votedFor || votedFor === node || known.voteOf(node, term) !== undefined) return undefined
  const candidate = known.states.get(votedFor)
  if (candidate?.term !== term || candidate.role !== 'candidate' || !candidate.log || !before?.log || !log)
    return undefined
  if (!isMoreRecent(before.log, candidate.log) || !isMoreRecent(log, candidate.log)) return undefined
  const unless = { groups: [[votedFor]], test: () => known.leaders.get(term) === votedFor }
  known.carelessVoters.set(`${term} ${votedFor}`, node)
  const index = matchingLength(before.log, candidate.log) + 1
  const commit = known.commitOf(index)
  if (commit === undefined || commit.term >= term || matchingLength(before.log, commit.log) < index) return undefined
  return {
    rule: 'a node votes only for a log that is as recent as its own',
    seen: `In term ${term}, ${node} voted for ${votedFor}, whose log is older, and lacks the committed entry ${index}.`,
    lesson: LESSONS.recentLog,
    peer: votedFor,
    unless,
  }
}

const majorityOfVotes: Rule = (turn, known) => {
  const { node, before } = turn
  const { role, term, votedFor } = turn.now
  if (role !== 'leader' || term === undefined || known.leaders.get(term) === node) return undefined
  const mayHaveVoted = (voter: string) => {
    if (voter === node) return !votedFor || votedFor === node
    const [state, vote] = [known.states.get(voter), known.voteOf(voter, term)]
    if (state === undefined || vote !== undefined) return vote === node
    return state.term === undefined || state.term > term || (state.term === term && state.votedFor === undefined)
  }
  const groups = known.membersDuring(turn)
  const unless = { groups, test: mayHaveVoted }
  if (before?.role === 'leader') {
    const seen = `${node} led term ${before.term}. It has adopted term ${term} and still leads, without having won that term.`
    return { rule: 'a node that sees a newer term becomes a follower', seen, lesson: LESSONS.newerTerm, unless }
  }
  if (votedFor && votedFor !== node) {
    const seen = `${node} became the leader of term ${term} by counting its own vote, which it has also given to ${votedFor}.`
    return { rule: 'a candidate votes for itself, and for no rival', seen, lesson: LESSONS.oneVote, unless }
  }
  const [members] = groups
  const votes = members.filter(mayHaveVoted).length
  const voters = known.haveMembersChanged ? `its members ${members.join(', ')}` : `the ${members.length} nodes`
  const was = before?.role === undefined || before.role === 'candidate' ? '' : `, a ${before.role},`
  return {
    rule: 'a leader has the votes of a majority in its own term',
    seen: `${node}${was} became the leader of term ${term}, but only ${votes} of ${voters} had set votedFor to ${node} in that term.`,
    lesson: known.haveMembersChanged ? LESSONS.membersInLog : LESSONS.majority,
    unless,
  }
}

const oneLeader: Rule = ({ node, now: { role, term } }, known) => {
  const rival = role === 'leader' && term !== undefined ? known.leaders.get(term) : undefined
  if (rival === undefined || rival === node) return undefined
  const seen = `Both ${rival} and ${node} have become the leader of term ${term}.`
  return { rule: 'a term has at most one leader', seen, lesson: LESSONS.oneVote, isConsequence: true }
}

/** Of two rules that break in one turn, the first is closer to the cause. */
export const ELECTION_RULES: readonly Rule[] = [
  termGrows,
  oneVote,
  voteOfThisTerm,
  recentLog,
  majorityOfVotes,
  oneLeader,
]
