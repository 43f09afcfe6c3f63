/** The tasks of stage 7: snapshots, reads and changes of the members. */
import type { Task } from '#minikv-checks/tasks/task'

/** A checkpoint's tasks are in the order in which a reader does them. */
export const SERVICE_TASKS = [
  {
    checkpoint: '7a.2',
    file: 'replace-file.ts',
    names: ['writeDraft', 'publishDraft'],
    goal: 'Replace a file, so that a power failure at any moment leaves one whole version.',
    clauses: [
      {
        name: 'holdsChunks',
        text: 'Once `writeDraft` resolves, the file `draft` holds exactly the chunks, durably, even if a crash had left an older draft there. A new draft has the mode `0o600`, so that only its owner can read it.',
        reason: "The draft becomes the node's only copy of its data, so wrong or unsynced bytes lose that data.",
        lesson: '#rule-atomic-replace',
      },
      {
        name: 'lazily',
        text: '`writeDraft` writes each chunk before it takes the next, because producing them all at once may block the process.',
        reason:
          'Encoding a large store at once blocks the process, so clients wait, and a leader misses its heartbeats.',
      },
      {
        name: 'atomic',
        text: 'Throughout `publishDraft`, `path` names the whole old file or the whole draft. Once it resolves, no power failure can bring the old file back.',
        reason:
          'A power failure would leave the node without its data, or bring back the old file without the writes that were acknowledged since.',
        lesson: '#rule-atomic-replace',
      },
      {
        name: 'announces',
        text: '`onRenamed` is called as soon as `path` names the new file, even if a later step fails, and never otherwise.',
        reason:
          'If a step fails, the log knows only from this call which file it now has, so it would treat the new file as the old one or the reverse, and could cut off acknowledged writes.',
        lesson: '#snapshot-fails',
      },
      {
        name: 'rejects',
        text: '`writeDraft` and `publishDraft` reject if any step fails, and leave no file open.',
        reason: 'A hidden error lets an incomplete draft replace good data.',
        lesson: '#snapshot-fails',
      },
    ],
    context:
      '`Log.replace` calls them in this order, with two paths in the same directory, and deletes the draft after a failure. `fs.writeFile(path, data, { mode, flush })` accepts an iterable as its data, and syncs the file if `flush` is `true`. `fs.rename(from, to)` renames a file, and `syncDirectory(directory)` syncs a directory.',
  },
  {
    checkpoint: '7a.5',
    file: 'deduplication.ts',
    names: ['shouldApply'],
    goal: 'Recognize every copy of a request, in bounded memory.',
    clauses: [
      {
        name: 'once',
        text: '`shouldApply` returns `true` at most once for each number, however late a copy arrives.',
        reason: 'A retry can put a request into the log twice, so one INCR would count twice.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'refusesOld',
        text: '`shouldApply` refuses a number below the highest `oldest` that any request of the session has carried, which it keeps in `session.oldest`. It accepts the first copy of every other request, in any order.',
        reason:
          'Numbers below session.oldest may be forgotten, so accepting one can apply a write twice, and refusing any other new number drops a write whose client is waiting.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'remembers',
        text: '`session.applied` has every accepted number from `session.oldest` on. Lower numbers may stay for a while, but do not accumulate.',
        reason:
          'A number that is forgotten too early lets a retry apply twice, and numbers that are never forgotten make the memory and every snapshot grow without limit.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'deterministic',
        text: '`shouldApply` depends only on its arguments, and remembers nothing outside `session.oldest` and `session.applied`, so that all nodes decide alike.',
        reason:
          'A snapshot saves only these two fields, so a restarted node would decide differently from the others, and their stores would diverge.',
        lesson: '#rule-snapshot-ids',
      },
    ],
    context:
      "The state machine calls this for each committed request, in the order of the log, and skips the request if you return `false`. `number` is the request's own, and `oldest` is the lowest for which its session was waiting when it created the request.",
  },
  {
    checkpoint: '7b.1',
    file: 'snapshot-receiver.ts',
    names: ['SnapshotReceiver.accept'],
    goal: "Catch up from the leader's snapshot, without ever going back.",
    clauses: [
      {
        name: 'installs',
        text: 'A follower that lacks any entry which the snapshot covers installs the snapshot.',
        reason:
          'The leader has discarded the entries that the snapshot covers, so this follower would never get those writes, or would execute conflicting ones.',
        lesson: '#rule-install-snapshot',
      },
      {
        name: 'keepsLog',
        text: "A follower that has every entry which the snapshot covers keeps its log, even if it doesn't know that those entries are committed, or has compacted them.",
        reason:
          'Installing replaces the whole log and the store, so a late snapshot would erase later entries that the follower has confirmed, and can lose acknowledged writes.',
        lesson: '#rule-install-snapshot',
      },
      {
        name: 'confirms',
        text: "Once the follower has all that the snapshot covers, it has committed that much, and replies as to an accepted append that ends at the snapshot's index.",
        reason:
          "Without the exact confirmation, the leader keeps sending the snapshot or miscounts its copies, and without the commit, the follower's store stays behind.",
        lesson: '#rule-install-snapshot',
      },
    ],
    context:
      '`Raft` calls this for each `Install` of the current term. `install.snapshot` has the `index` and the `term` of the last entry that it covers. What you install is saved before your reply leaves.',
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    names: ['SnapshotReceiver.accept'],
    goal: 'Put a snapshot together from pieces that may be lost or repeated.',
    clauses: [
      {
        name: 'assembles',
        text: 'A snapshot is installed as soon as all `total` commands have arrived. It has each of them once, in order, and all of its other fields. A piece may be empty, and so may a whole snapshot.',
        reason:
          "The snapshot becomes the follower's whole state, so the follower would never catch up, or would lack keys or the IDs that keep retries from applying twice.",
        lesson: '#rule-pieces',
      },
      {
        name: 'counts',
        text: 'While a snapshot is incomplete, the reply is an `InstallReply` with the number of commands that the follower has. Only a piece that would leave a gap is rejected.',
        reason:
          'The leader chooses its next piece by this reply, so it would skip commands, or keep resending them, and the transfer might never finish.',
        lesson: '#rule-pieces',
      },
      {
        name: 'discards',
        text: 'A piece of another snapshot, older or newer, discards the pieces so far.',
        reason:
          'Pieces of two snapshots add up to a store that never existed, from which the follower would serve wrong values.',
        lesson: '#mixed-pieces',
      },
      {
        name: 'needless',
        text: "A snapshot that the follower doesn't need is confirmed at any of its pieces. After a confirmation, no pieces stay in memory.",
        reason:
          'A needless transfer keeps the follower from getting new entries, and leftover pieces can hold a second copy of the whole store in memory.',
        lesson: '#rule-install-snapshot',
      },
    ],
    context:
      '`install.snapshot.commands` now has only the commands from `install.offset` on. Every piece has all other fields of the snapshot, which you must pass on. You may ignore the commands of a piece that begins too early. `Raft` creates a new receiver for each term.',
  },
  {
    checkpoint: '7c.1',
    file: 'read-queue.ts',
    names: ['ReadQueue.round', 'ReadQueue.startRound', 'ReadQueue.add', 'ReadQueue.takeConfirmed'],
    goal: 'Hold each read until its answer cannot be stale.',
    clauses: [
      {
        name: 'rises',
        text: '`round` starts at 0, and never falls. `startRound` raises it, and returns the new value.',
        reason:
          'The round is how the leader tells a fresh reply from an old one, so an old reply could confirm a read at a leader that has been replaced.',
        lesson: '#rounds',
      },
      {
        name: 'laterRound',
        text: "A read is confirmed only by replies to messages that were sent after it arrived. It doesn't have to wait for the heartbeat timer.",
        reason:
          'Only a reply to a later message proves that this node still led when the read arrived, so a replaced leader could return a value that has been overwritten.',
        lesson: '#rounds',
      },
      {
        name: 'knowsCommits',
        text: "No read is returned while the leader may be unaware of an earlier leader's commits.",
        reason:
          "A new leader's commit index may be behind its predecessor's, so a read could miss a write that was already acknowledged.",
        lesson: '#first-commit',
      },
      {
        name: 'promptly',
        text: "Each read is returned once, as soon as it is confirmed and the leader knows all earlier commits. Later reads don't delay it.",
        reason:
          'A read that is held back or dropped times out although the cluster is healthy, and one that stays in the queue is served again at every turn.',
        lesson: '#rule-read-index',
      },
    ],
    context:
      "The leader calls `add` for each read. It puts `round` into every message, and sends to its followers when that number has risen. After each turn it calls `takeConfirmed`, with the highest round that a majority has repeated. From 7d.6 on, it also calls `startRound` itself. You needn't look inside a `Read`.",
  },
  {
    checkpoint: '7c.2',
    file: 'retry.ts',
    names: ['submit'],
    goal: "Keep a read from timing out when the leader's answer is lost.",
    clauses: [
      {
        name: 'repeatsReads',
        text: "A request that only reads gets its result even if the leader's answer is lost while the route stays the same. Each such loss delays it by at most `BACKOFF_MS_MAX`, which is 800 ms.",
        reason:
          'One lost answer would make a GET wait until its deadline and fail, although the cluster is healthy, and repeating a read is harmless.',
        lesson: '#follower-reads',
      },
    ],
    context:
      "`route()` covers only the way to the leader, and a read's index returns on another connection. `isReadOnly(request)`, which you import from `./request.ts`, tells a read from a write. The rule for writes stays as it is.",
  },
  {
    checkpoint: '7c.4',
    file: 'election.ts',
    names: ['startPreVote', 'onPreVoteRequest', 'onPreVote'],
    goal: 'Keep a node that cannot win from deposing a working leader.',
    clauses: [
      {
        name: 'asksFirst',
        text: 'A precandidate asks every peer, and says how its log ends. It starts a real election as soon as a majority would vote for it, counting itself. Otherwise it waits a whole timeout. Until the election, its term and its vote stay as they are.',
        reason:
          "A node that raises its term without a majority's consent deposes a working leader, and one that never gets from the trial to the election can't replace a dead one.",
        lesson: '#rule-pre-vote',
      },
      {
        name: 'saysYes',
        text: "A node says yes to a precandidate exactly if the sender's log is at least as recent as its own, and it knows no working leader: it doesn't lead, and has had no message from a leader for `ELECTION_TIMEOUT_MS`, which is 400 ms.",
        reason:
          'A wrong yes lets a node with a bad connection or an old log force a needless election, and a wrong refusal keeps the cluster from replacing a dead leader.',
        lesson: '#rule-pre-vote',
      },
      {
        name: 'changesNothing',
        text: 'Answering a precandidate changes nothing in the node that answers, and a refusal sends nothing.',
        reason:
          "A node that cannot win keeps asking, so it would use up the others' votes, or keep postponing the election of a node that can.",
        lesson: '#rule-pre-vote',
      },
      {
        name: 'countsApart',
        text: 'A yes to a precandidate never counts as a vote, nor a vote as a yes. Each trial counts from the beginning, and only while the node is a precandidate.',
        reason:
          'A node may say yes to many precandidates, so counting a yes as a vote can elect two leaders, and counting an outdated answer deposes a working one.',
        lesson: '#rule-pre-vote',
      },
    ],
    context:
      "When the timeout expires, `Raft` now calls `startPreVote`, so only your code calls `startElection`. The role is `{ name: 'precandidate', votes }`. `node.leaderHeardAt` is the value of `performance.now()` at the last message from a leader.",
  },
  {
    checkpoint: '7d.3',
    file: 'member-rules.ts',
    names: ['trackMembership', 'membershipInForce'],
    goal: 'Derive the members from the log, even when entries are overwritten.',
    clauses: [
      {
        name: 'tracks',
        text: "`trackMembership` returns exactly the memberships that are now in the log, in the log's order.",
        reason:
          'The node would count majorities among other members than its log names, so two groups could each elect a leader.',
        lesson: '#rule-members-in-log',
      },
      {
        name: 'inForce',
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
        text: "No change of the members starts while an earlier one may be unfinished, whether that one is in this leader's log, or in a log that it cannot see.",
        reason:
          'Two unfinished changes can produce majorities that share no node, so two leaders could commit conflicting writes.',
        lesson: '#rule-one-change',
      },
      {
        name: 'nothingElse',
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
        text: 'A node becomes a member only when it is ready, even if the others could commit without it.',
        reason:
          'A member that is down or behind counts towards the size of a majority without confirming anything, so the next failure can stop all writes.',
        lesson: '#rule-catch-up-first',
      },
      {
        name: 'canCommit',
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
        text: 'A member may lead. A node that is waiting to join may not.',
        reason:
          "If members may not lead, the cluster has no leader, and a node that campaigns before it has joined disturbs a cluster to which it doesn't belong.",
        lesson: '#rule-leader-leaves',
      },
      {
        name: 'seesThrough',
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
        text: "An election or a trial is won only with more than half of `node.members`. No other node's vote counts, not even the candidate's own.",
        reason:
          'Only majorities of the members are sure to share a node, so counting any other vote can elect two leaders in one term.',
        lesson: '#rule-leader-leaves',
      },
      {
        name: 'answersStrangers',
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
