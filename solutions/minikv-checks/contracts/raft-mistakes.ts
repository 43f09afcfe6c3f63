/** Raft's rules can be broken in opposite directions, which do different harm. A report names the one that happened. */
import type { Mistake } from '#minikv-checks/contracts/contract'

/** The mistakes of a follower that gets an append. */
export const FOLLOWER_MISTAKES = {
  acceptsMismatch: {
    fault: "The follower did not reject an append that doesn't fit its log.",
    reason:
      'The leader would believe that their logs are equal, so the follower would execute other commands than the rest of the cluster.',
  },
  rejectsMatch: {
    fault: 'The follower did not accept an append that fits its log.',
    reason: 'The leader would send these entries again and again, and the follower would never catch up.',
  },
  differs: {
    fault: "The follower accepted an append, but its log differs from the leader's.",
    reason:
      'Every node executes its own log, so this follower would execute other commands than the rest of the cluster.',
  },
  drops: {
    fault: 'The follower dropped entries that it had to keep.',
    reason: 'The leader counts on what a follower has confirmed, so removing entries can lose an acknowledged write.',
  },
  commitsTooMuch: {
    fault: 'The follower committed more than this append allows.',
    reason:
      'A node executes what it commits, and cannot undo that. An entry that the leader has not vouched for may be missing, or may still be replaced.',
  },
  commitsTooLittle: {
    fault: 'The follower did not commit as much as this append allows.',
    reason: "A node executes only what it commits, so this follower's store would fall behind.",
  },
} as const satisfies Record<string, Mistake>

/** The mistakes of a leader that advances its commit index. */
export const COMMIT_MISTAKES = {
  noMajority: {
    fault: 'The leader committed an entry that no majority has.',
    reason: 'The client gets OK, but if the few nodes with this entry fail, the acknowledged write is lost.',
  },
  earlierTerm: {
    fault: "The leader committed an earlier term's entry by counting its copies.",
    reason:
      "A later leader can still overwrite an earlier term's entry that a majority has, so an acknowledged write can be lost.",
  },
  tooLittle: {
    fault: 'The leader did not commit as much as is safe.',
    reason: 'Clients get their replies only for committed entries, so they would keep waiting.',
  },
} as const satisfies Record<string, Mistake>

/** The mistakes of a voter. */
export const VOTE_MISTAKES = {
  votesTwice: {
    fault: 'The node voted for two candidates in one term.',
    reason: 'Both can then reach a majority, and two leaders of one term accept conflicting writes.',
  },
  grantsOlder: {
    fault: 'The node voted for a candidate whose log is less recent than its own.',
    reason: 'A leader overwrites the other logs with its own, so electing this one can erase acknowledged writes.',
  },
  refusesRecent: {
    fault: 'The node did not vote for a candidate whose log is recent enough.',
    reason: 'If voters refuse such candidates, the cluster can be left without any leader.',
  },
} as const satisfies Record<string, Mistake>
