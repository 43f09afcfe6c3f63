/** The tasks of steps 7a to 7c: snapshots and reads. */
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
        fault: 'The draft on the disk has the wrong contents or permissions.',
        text: 'Once `writeDraft` resolves, the file `draft` holds exactly the chunks, durably, even if a crash had left an older draft there. A new draft has the mode `0o600`, so that only its owner can read it.',
        reason: "The draft becomes the node's only copy of its data, so wrong or unsynced bytes lose that data.",
        lesson: '#rule-atomic-replace',
      },
      {
        name: 'lazily',
        fault: 'A chunk was taken before the previous one was written.',
        text: '`writeDraft` writes each chunk before it takes the next, because producing them all at once may block the process.',
        reason:
          'Encoding a large store at once blocks the process, so clients wait, and a leader misses its heartbeats.',
      },
      {
        name: 'atomic',
        fault: 'A crash could leave the wrong file, or none.',
        text: 'Throughout `publishDraft`, `path` names the whole old file or the whole draft. Once it resolves, no power failure can bring the old file back.',
        reason:
          'A power failure would leave the node without its data, or bring back the old file without the writes that were acknowledged since.',
        lesson: '#rule-atomic-replace',
      },
      {
        name: 'announces',
        fault: 'The rename was not announced exactly when it happened.',
        text: '`onRenamed` is called as soon as `path` names the new file, even if a later step fails, and never otherwise.',
        reason:
          'If a step fails, the log knows only from this call which file it now has, so it would treat the new file as the old one or the reverse, and could cut off acknowledged writes.',
        lesson: '#snapshot-fails',
      },
      {
        name: 'rejects',
        fault: 'An error was hidden, or a file was left open.',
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
        fault: 'A copy of a request would be applied again.',
        text: '`shouldApply` returns `true` at most once for each number, however late a copy arrives.',
        reason: 'A retry can put a request into the log twice, so one INCR would count twice.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'refusesOld',
        fault: 'The session misjudged which requests are too old.',
        text: '`shouldApply` refuses a number below the highest `oldest` that any request of the session has carried, which it keeps in `session.oldest`. It accepts the first copy of every other request, in any order.',
        reason:
          'Numbers below session.oldest may be forgotten, so accepting one can apply a write twice, and refusing any other new number drops a write whose client is waiting.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'remembers',
        fault: 'The session remembers the wrong request numbers.',
        text: '`session.applied` has every accepted number from `session.oldest` on. Lower numbers may stay for a while, but do not accumulate.',
        reason:
          'A number that is forgotten too early lets a retry apply twice, and numbers that are never forgotten make the memory and every snapshot grow without limit.',
        lesson: '#rule-expire-ids',
      },
      {
        name: 'deterministic',
        fault: "The code keeps state outside the session's two fields.",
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
        fault: 'The follower did not install the snapshot that it needs.',
        text: 'A follower that lacks any entry which the snapshot covers installs the snapshot.',
        reason:
          'The leader has discarded the entries that the snapshot covers, so this follower would never get those writes, or would execute conflicting ones.',
        lesson: '#rule-install-snapshot',
      },
      {
        name: 'keepsLog',
        fault: "The follower installed a snapshot that it doesn't need.",
        text: "A follower that has every entry which the snapshot covers keeps its log, even if it doesn't know that those entries are committed, or has compacted them.",
        reason:
          'Installing replaces the whole log and the store, so a late snapshot would erase later entries that the follower has confirmed, and can lose acknowledged writes.',
        lesson: '#rule-install-snapshot',
      },
      {
        name: 'confirms',
        fault: 'The follower did not commit and confirm what the snapshot covers.',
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
        fault: 'The pieces were not installed as one whole snapshot.',
        text: 'A snapshot is installed as soon as all `total` commands have arrived. It has each of them once, in order, and all of its other fields. A piece may be empty, and so may a whole snapshot.',
        reason:
          "The snapshot becomes the follower's whole state, so the follower would never catch up, or would lack keys or the IDs that keep retries from applying twice.",
        lesson: '#rule-pieces',
      },
      {
        name: 'counts',
        fault: 'The follower mishandled a piece of an incomplete snapshot.',
        text: 'While a snapshot is incomplete, the reply is an `InstallReply` with the number of commands that the follower has. Only a piece that would leave a gap is rejected, and a rejected piece is not kept.',
        reason:
          'The leader chooses its next piece by this reply, so it would skip commands, or keep resending them, and the transfer might never finish.',
        lesson: '#rule-pieces',
      },
      {
        name: 'discards',
        fault: 'The follower did not start afresh for another snapshot.',
        text: 'A piece of another snapshot, older or newer, discards the pieces so far.',
        reason:
          'Pieces of two snapshots add up to a store that never existed, from which the follower would serve wrong values.',
        lesson: '#mixed-pieces',
      },
      {
        name: 'needless',
        fault: 'The follower did not confirm and forget a snapshot that it already has.',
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
        fault: 'The round has the wrong number.',
        text: '`round` starts at 0, and never falls. `startRound` raises it, and returns the new value.',
        reason:
          'The round is how the leader tells a fresh reply from an old one, so an old reply could confirm a read at a leader that has been replaced.',
        lesson: '#rounds',
      },
      {
        name: 'laterRound',
        fault: 'A read relies on a round from before it arrived.',
        text: "A read is confirmed only by replies to messages that were sent after it arrived. It doesn't have to wait for the heartbeat timer.",
        reason:
          'Only a reply to a later message proves that this node still led when the read arrived, so a replaced leader could return a value that has been overwritten.',
        lesson: '#rounds',
      },
      {
        name: 'knowsCommits',
        fault: 'A read was released before the leader knew all earlier commits.',
        text: "No read is returned while the leader may be unaware of an earlier leader's commits.",
        reason:
          "A new leader's commit index may be behind its predecessor's, so a read could miss a write that was already acknowledged.",
        lesson: '#first-commit',
      },
      {
        name: 'promptly',
        fault: 'The queue did not return exactly the confirmed reads.',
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
        fault: 'An unanswered read was not sent again in time.',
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
        fault: 'The precandidate did not run its trial correctly.',
        text: 'A precandidate asks every peer, and says how its log ends. It starts a real election as soon as a majority would vote for it, counting itself. Otherwise it waits a whole timeout. Until the election, its term and its vote stay as they are.',
        reason:
          "A node that raises its term without a majority's consent deposes a working leader, and one that never gets from the trial to the election can't replace a dead one.",
        lesson: '#rule-pre-vote',
      },
      {
        name: 'saysYes',
        fault: 'The node gave a precandidate the wrong answer.',
        text: "A node says yes to a precandidate exactly if the sender's log is at least as recent as its own, and it knows no working leader: it doesn't lead, and has had no message from a leader for `ELECTION_TIMEOUT_MS`, which is 400 ms.",
        reason:
          'A wrong yes lets a node with a bad connection or an old log force a needless election, and a wrong refusal keeps the cluster from replacing a dead leader.',
        lesson: '#rule-pre-vote',
      },
      {
        name: 'changesNothing',
        fault: "A precandidate's question changed the node that answered it.",
        text: 'Answering a precandidate changes nothing in the node that answers, and a refusal sends nothing.',
        reason:
          "A node that cannot win keeps asking, so it would use up the others' votes, or keep postponing the election of a node that can.",
        lesson: '#rule-pre-vote',
      },
      {
        name: 'countsApart',
        fault: 'An answer was counted for the wrong trial or election.',
        text: 'A yes to a precandidate never counts as a vote, nor a vote as a yes. Each trial counts from the beginning, and only while the node is a precandidate.',
        reason:
          'A node may say yes to many precandidates, so counting a yes as a vote can elect two leaders, and counting an outdated answer deposes a working one.',
        lesson: '#rule-pre-vote',
      },
    ],
    context:
      "When the timeout expires, `Raft` now calls `startPreVote`, so only your code calls `startElection`. The role is `{ name: 'precandidate', votes }`. `node.leaderHeardAt` is the value of `performance.now()` at the last message from a leader.",
  },
] as const satisfies readonly Task[]
