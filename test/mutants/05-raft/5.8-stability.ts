/** Planted mistakes in PreVote, CheckQuorum and leadership transfer, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/05-raft/core/pre-vote.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'starts a new term before it requests pre-votes',
    file,
    find: '  state.preVotes.clear()\n',
    replace: '  state.preVotes.clear()\n  state.term += 1\n  raft.unsaved.markVote()\n',
    caughtBy: 'requests pre-votes from all other members, without starting a term',
  },
  {
    name: 'still redirects clients to a leader that has timed out',
    file,
    find: "state.role = { kind: 'follower', leader: undefined,",
    replace: "state.role = { kind: 'follower', leader: state.role.kind === 'follower' ? state.role.leader : undefined,",
    caughtBy: 'forgets its leader, so that clients are not redirected to a server that may be down',
  },
  {
    name: 'does not reply to a pre-vote request from an earlier term',
    file,
    find: "  raft.sendWhenSaved(from, { kind: 'preVote', term: state.term, granted })",
    replace:
      "  if (request.term === state.term) raft.sendWhenSaved(from, { kind: 'preVote', term: state.term, granted })",
    caughtBy: 'denies it for an earlier term, and reports its own term',
  },
  {
    name: 'adds up the pre-votes of several attempts',
    file,
    find: '  state.preVotes.clear()\n',
    replace: '',
    caughtBy: 'discards the old pre-votes when it retries',
  },
  {
    name: 'grants its vote to any up-to-date candidate, although it has an active leader',
    file,
    find: "state.role.kind === 'leader' || nowMs < state.loyalUntilMs",
    replace: "state.role.kind === 'leader'",
    caughtBy: 'denies a pre-vote request, and does not adopt its higher term',
  },
  {
    name: 'never steps down when it loses its majority',
    file,
    find: 'return nowMs - reachedByMajority(state, heardAtMs) <= options.electionTimeoutMsMax',
    replace: 'return nowMs - reachedByMajority(state, heardAtMs) <= Infinity',
    caughtBy: 'steps down when no majority has responded for the maximum election timeout',
  },
  {
    name: 'does not count itself in CheckQuorum',
    file,
    find: '(id === state.id ? nowMs : (state.heardAtMs.get(id) ?? -Infinity))',
    replace: '(state.heardAtMs.get(id) ?? -Infinity)',
    caughtBy: 'stays in office as long as a majority responds',
  },
  {
    name: 'transfers leadership to a follower that lacks entries',
    file,
    find: 'progress === undefined || knownMatchIndex(progress) !== raft.lastIndex',
    replace: 'progress === undefined',
    caughtBy: 'waits until the target has the whole log, so that it can win without losing entries',
  },
  {
    name: 'treats a follower without the snapshot as caught up with an empty log',
    file,
    find: 'knownMatchIndex(progress) !== raft.lastIndex',
    replace: 'progress.matchIndex !== raft.lastIndex',
    caughtBy: 'does not send TimeoutNow to a target that lacks compacted entries',
  },
  {
    name: 'stays a candidate after its election times out, and so ignores its pre-votes',
    file,
    find: "  state.role = { kind: 'follower',",
    replace: `  if (state.role.kind === 'candidate') state.role.electionDueMs = raft.drawElectionDueMs()
  else state.role = { kind: 'follower',`,
    caughtBy: 'as a candidate starts another election, again only after PreVote',
  },
]
