/** The tasks of step 7d: changes of the members. */
import type { Task } from '#minikv-checks/tasks/task'

/** A checkpoint's tasks are in the order in which a reader does them. */
export const MEMBER_TASKS = [
  {
    checkpoint: '7d.3',
    file: 'member-rules.ts',
    names: ['trackMembership', 'membershipInForce'],
    goal: 'Derive the members from the log, even when entries are overwritten.',
    clauses: [
      {
        name: 'tracks',
        fault: 'The list of memberships differs from the log.',
        text: "`trackMembership` returns exactly the memberships that are now in the log, in the log's order.",
        reason:
          'The node would count majorities among other members than its log names, so two groups could each elect a leader.',
        lesson: '#rule-members-in-log',
      },
      {
        name: 'inForce',
        fault: 'Looking up a membership gave the wrong one, or changed the list.',
        text: "A membership is in force from its own entry until the next membership's, whether it is committed or not. Before the first, the snapshot's is in force. `membershipInForce` only reads the list.",
        reason:
          'Votes and copies would be counted among the wrong members, so two majorities might share no node, and commit conflicting writes.',
        lesson: '#rule-members-in-log',
      },
    ],
    context:
      '`RaftState` keeps the list `logged`. It calls `trackMembership` after every `setEntry`, which has replaced all entries from `index` on. For an ordinary entry, `membership` is `undefined`. It calls `membershipInForce` with its last index to count a majority, and with an earlier one to take a snapshot.',
  },
  {
    checkpoint: '7d.4',
    file: 'member-rules.ts',
    names: ['reasonToWait'],
    goal: 'Keep all memberships that can be in force within one step of each other.',
    clauses: [
      {
        name: 'waits',
        fault: 'A change was allowed while an earlier one may be unfinished.',
        text: "No change of the members starts while an earlier one may be unfinished, whether that one is in this leader's log, or in a log that it cannot see.",
        reason:
          'Two unfinished changes can produce majorities that share no node, so two leaders could commit conflicting writes.',
        lesson: '#rule-one-change',
      },
      {
        name: 'nothingElse',
        fault: 'A change was delayed without need.',
        text: "Only a change that may be unfinished delays the next one. In particular, uncommitted writes don't.",
        reason: "The operator's safe changes would be refused, so a dead node might never be replaced.",
        lesson: '#rule-one-change',
      },
    ],
    context:
      "The leader calls this before each change, and the operator gets your reason, one line of text, with `NOTDONE`. `membershipIndex` is the index of the latest membership in the leader's log, or 0 if there is none. `log` is the `CommitStatus` that your read queue also gets.",
  },
  {
    checkpoint: '7d.6',
    file: 'member-rules.ts',
    names: ['reasonToRefuse'],
    goal: 'Refuse a change after which the cluster could not commit.',
    clauses: [
      {
        name: 'joinsReady',
        fault: 'A node was allowed to join before it was ready.',
        text: 'A node becomes a member only when it is ready, even if the others could commit without it.',
        reason:
          'A member that is down or behind counts towards the size of a majority without confirming anything, so the next failure can stop all writes.',
        lesson: '#rule-catch-up-first',
      },
      {
        name: 'canCommit',
        fault: 'The leader misjudged whether the ready nodes can commit a change.',
        text: 'A change goes ahead only if the nodes that are ready can commit it. No other change is refused, so a cluster can still remove or replace a dead node.',
        reason:
          'A change is in force at once, so without a ready majority the cluster can commit nothing, not even its reversal, while a needless refusal keeps a dead node in the cluster.',
        lesson: '#rule-catch-up-first',
      },
    ],
    context:
      "`before` and `after` are the members' IDs, and differ by one node. `isReady(id)` says whether a node is up and has caught up, which is always true of the leader. The operator gets your reason, one line of text, with `NOTDONE`.",
  },
  {
    checkpoint: '7d.7',
    file: 'member-rules.ts',
    names: ['mayLead'],
    goal: 'Let a node lead for as long as the cluster may need it.',
    clauses: [
      {
        name: 'onlyMembers',
        fault: 'The node misjudged whether it may lead.',
        text: 'A member may lead. A node that is waiting to join may not.',
        reason:
          "If members may not lead, the cluster has no leader, and a node that campaigns before it has joined disturbs a cluster to which it doesn't belong.",
        lesson: '#rule-leader-leaves',
      },
      {
        name: 'seesThrough',
        fault: 'A node that is being removed misjudged whether it may still lead.',
        text: 'A node that is being removed can see that change through, even after a restart. It may not lead once it knows that the change is final.',
        reason:
          'Until its removal is committed, this node may be the only one that can win an election, and afterwards the operator will switch it off, so either mistake leaves no leader.',
        lesson: '#rule-leader-leaves',
      },
    ],
    context:
      "`Raft` calls this before a node campaigns, and after each turn of a leader, which steps down if you return `false`. `latest` is in force at the end of the node's log, and `committed` at its commit index. Each has `members`, objects with an `id`, and `removed`, the IDs of all former members.",
  },
  {
    checkpoint: '7d.7',
    file: 'election.ts',
    names: ['onVote', 'onPreVote'],
    goal: 'Count correctly for a candidate that is no member.',
    clauses: [
      {
        name: 'onlyMembers',
        fault: 'The node miscounted the votes of the members.',
        text: "An election or a trial is won only with more than half of `node.members`. No other node's vote counts, not even the candidate's own.",
        reason:
          'Only majorities of the members are sure to share a node, so counting any other vote can elect two leaders in one term.',
        lesson: '#rule-leader-leaves',
      },
      {
        name: 'answersStrangers',
        fault: 'The node ignored a message because its sender is not a member.',
        text: 'Only the counting of votes depends on the members. A node still follows a leader, and votes for a candidate, that is not among them.',
        reason:
          "This node's list of members may be out of date, so it would ignore the very leader that could update it, or block the only possible election.",
        lesson: '#strangers',
      },
    ],
    context:
      'Until now, `node.members` always included a node that campaigned. If your code never relied on that, it needs no change.',
  },
] as const satisfies readonly Task[]
