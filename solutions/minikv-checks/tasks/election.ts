/** The tasks of step 5a: terms, votes and the election timer. */
import type { Task } from '#minikv-checks/tasks/task'

/** A checkpoint's tasks are in the order in which a reader does them. */
export const ELECTION_TASKS = [
  {
    checkpoint: '5a.4',
    file: 'election.ts',
    names: ['chooseTimeoutMs', 'startElection'],
    goal: 'Start an election, at a moment when the other nodes are unlikely to.',
    clauses: [
      {
        name: 'randomTimeout',
        fault: 'The timeout is not a random time in the right range.',
        text: 'A timeout lasts between `ELECTION_TIMEOUT_MS` and twice that. Leave the constant at 400 ms, because the given heartbeats and deadlines are chosen to fit it. Two nodes that timed out together are unlikely to do so again.',
        reason:
          'Nodes with equal timeouts split the vote again and again, a shorter timeout deposes a healthy leader whose heartbeat is late, and a longer one prolongs every outage.',
        lesson: '#random-timeouts',
      },
      {
        name: 'asksPeers',
        fault: 'The node did not ask its peers for votes as a candidate of the next term.',
        text: 'A node that starts an election is a candidate in its next term, and each peer gets a vote request of that term.',
        reason:
          'A peer votes only when it is asked, and only once in each term, so this node could not win, and the cluster could stay without a leader.',
      },
      {
        name: 'restartsTimer',
        fault: 'The candidate did not restart its timer.',
        text: 'If nothing comes of an election, a whole new timeout passes before the next.',
        reason:
          'The timer has already expired, so the node would start one election after another, before any vote can arrive.',
        lesson: '#random-timeouts',
      },
    ],
    context:
      '`Raft` calls `chooseTimeoutMs` whenever the timer starts, and `startElection` when it is time to campaign. The timer never restarts by itself. A vote request is a message of the type `voteRequest`. `ElectionNode` is in `raft-views.ts`, and the messages are in `messages.ts`.',
  },
  {
    checkpoint: '5a.5',
    file: 'election.ts',
    names: ['acceptTerm'],
    goal: 'Keep a node from acting on an election that is over.',
    clauses: [
      {
        name: 'dropsOlder',
        fault: "The node misjudged a message's term.",
        text: "`acceptTerm` returns `false` only for a message of an older term. When it returns `true`, the node is in the message's term.",
        reason:
          'A node that acts on an older term obeys a deposed leader or counts outdated votes, and one that ignores a current or newer term misses the real leader.',
        lesson: '#rule-newer-term',
      },
      {
        name: 'follows',
        fault: 'The node did not enter a newer term as a follower.',
        text: 'No node carries its role into a term that another node has started: it enters that term as a follower.',
        reason:
          'A role was earned in one term, so a node that keeps it could lead the new term without having won it, beside the real leader.',
        lesson: '#rule-newer-term',
      },
      {
        name: 'ignoresOthers',
        fault: 'A message without a newer term changed the node.',
        text: "A message whose term is not newer than the node's changes nothing in `acceptTerm`.",
        reason:
          'Ordinary and late messages would reset the node, so a candidate could abandon an election that it is winning, or a node could vote twice.',
        lesson: '#rule-newer-term',
      },
    ],
    context:
      '`Raft` calls this with the term of every message, in every role, and drops the message if you return `false`. So all your other handlers see only messages of the current term.',
  },
  {
    checkpoint: '5a.6',
    file: 'election.ts',
    names: ['startElection', 'onVoteRequest', 'onVote'],
    goal: 'Elect a leader, and never two in one term.',
    clauses: [
      {
        name: 'oneVote',
        fault: 'The node lost track of its one vote in this term.',
        text: 'A node votes for at most one candidate in a term, and `state.votedFor` records which. A candidate votes for itself, and a node that adopts a newer term has its vote again.',
        reason:
          'A node that votes twice in a term can elect two leaders, which accept conflicting writes, and one that never gets its vote back blocks later elections.',
        lesson: '#rule-one-vote',
      },
      {
        name: 'firstAsker',
        fault: 'The node did not vote, although it still had its vote.',
        text: 'A node that still has its vote gives it to the first candidate that asks.',
        reason:
          'If nodes withhold their votes, no candidate reaches a majority, and the cluster has no leader to serve its clients.',
        lesson: '#rule-one-vote',
        until: '5b.7',
      },
      {
        name: 'timer',
        fault: "The node's answer to a candidate had the wrong side effects.",
        text: "A vote restarts the voter's timer. A refusal sends nothing, and changes nothing.",
        reason:
          'A voter whose timer keeps running may depose the leader that it has just elected, and a refusal with side effects lets a losing candidate disturb the next election.',
        lesson: '#rule-one-vote',
      },
      {
        name: 'majority',
        fault: 'The candidate misjudged whether it has a majority.',
        text: 'A candidate becomes the leader as soon as more than half of `node.members` have voted for it in this election, even in a cluster of one.',
        reason:
          'Any two majorities share a node, so winning with fewer votes allows two leaders in one term, and waiting for more can leave a working cluster without any.',
        lesson: '#rule-majority',
      },
      {
        name: 'lateVotes',
        fault: 'A late or repeated vote changed the node.',
        text: 'A vote changes nothing if it is a copy, or if its receiver is no longer a candidate.',
        reason:
          'The network delays and repeats messages, so a node could become the leader without a majority, or start its leadership a second time.',
        lesson: '#rule-majority',
      },
    ],
    context:
      "`Raft` calls the two handlers after `acceptTerm`. `request.from` is the candidate, and the message `{ type: 'vote' }` grants it the vote. A candidate's role now needs a set of `votes`, and the winner calls `node.becomeLeader()`.",
  },
  {
    checkpoint: '5a.7',
    file: 'election.ts',
    names: ['acceptTerm', 'onHeartbeat'],
    goal: 'Leave a living leader alone, and replace a silent one.',
    clauses: [
      {
        name: 'follows',
        fault: 'The node ended up with the wrong leader, vote or timer.',
        text: 'After a heartbeat, a node is a follower whose role names that leader, and it waits a whole timeout before it campaigns. It still cannot vote twice in the term. In a newer term, it knows no leader until the next heartbeat.',
        reason:
          "A node that doesn't follow and wait deposes a healthy leader, one that names the wrong leader misdirects clients, and one that forgets its vote can elect a second leader.",
        lesson: '#rule-timer',
      },
      {
        name: 'deposedWaits',
        fault: 'A deposed leader did not restart its timer.',
        text: 'A leader that is deposed by a newer term waits a whole timeout before it campaigns.',
        reason:
          "A leader's timer is set for its next heartbeat, so the deposed leader would campaign within 100 ms, and disrupt its successor.",
        lesson: '#rule-timer',
      },
      {
        name: 'othersDont',
        fault: "A newer term alone postponed the node's election.",
        text: 'For a node that is not the leader, a newer term alone does not postpone its next election.',
        reason:
          'Once nodes have logs, a candidate that cannot win could keep restarting the timer of the only node that can, which prolongs the time without a leader.',
        lesson: '#rule-timer',
      },
      {
        name: 'winnerKeepsTimer',
        fault: 'The winner of an election restarted its timer.',
        text: "When another node's vote wins the election, `onVote` does not restart the timer after `node.becomeLeader()`.",
        reason:
          'becomeLeader sets the timer for an immediate heartbeat, so a restart delays that heartbeat by a whole election timeout, and another node may campaign first and depose the new leader.',
        lesson: '#rule-timer',
      },
    ],
    context:
      '`Raft` calls `onHeartbeat` for each append of the current term. A node has only one timer. While it leads, `Raft` sets that timer for the next heartbeat, at most 100 ms away. That begins when your `onVote` calls `node.becomeLeader()`, so check that function too.',
  },
] as const satisfies readonly Task[]
