/** The puzzles about restarts, retries, reads and members. */
import type { Puzzle } from '../engine/puzzle.ts'
import { A_HAS_WRITTEN, A_LEADS, LOSE_A_WRITE, writes } from './shared.ts'

export const restart: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene: 'Node a leads, and all of Raft’s rules are in place. You may now restart a node. One restart is enough.',
  setup: A_LEADS,
  moves: ['timeout', 'send', 'write', 'restart'],
  writes: writes(1),
  flawed: {
    id: 'start',
    text: 'A node keeps everything in memory.',
    solution: 'wa-sab-rb-tc-scb',
    idea: 'A committed write is safe because two nodes would refuse a candidate that lacks it. Change the mind of one.',
    lesson:
      'The others had counted on the node that restarted: on its copy of an entry, or on its vote. It forgot both.',
  },
  fixes: [
    {
      id: 'log',
      text: 'A node saves its log before it sends anything. It can learn the term again from any message.',
      solution: 'tb-sbc-rc-wa-sac',
      idea: 'Elect a new leader without telling a. Only the term keeps the voter from following a again.',
      lesson: 'The node forgot its term and its vote, so it helped a leader that had been replaced.',
    },
    {
      id: 'vote',
      text: 'A node saves its term and its vote before it sends anything. The leader can send it the log again.',
      solution: 'wa-sab-rb-tc-scb',
      idea: 'An election can come before the leader has sent the log again.',
      lesson: 'The node forgot an entry that the leader had counted, and then voted for a candidate that lacked it.',
    },
    {
      id: 'all',
      text: 'A node saves its term, its vote and its log before it sends anything.',
      reason:
        'Every message is a promise, and these three values are all that a node has promised. To the others, a restart now looks like a pause.',
      searchedMoves: 6,
    },
  ],
}

export const retry: Puzzle = {
  goal: 'applied-twice',
  task: 'Make one INCR count twice.',
  scene:
    'Node a leads. A client has sent INCR n to c, once. Node c forwards it to the leader, and again to each later leader, until it has applied the command and can answer.',
  setup: A_LEADS,
  moves: ['timeout', 'send', 'write', 'forward'],
  writes: writes(1),
  flawed: {
    id: 'start',
    text: 'A node applies every committed entry.',
    solution: 'fca-sab-tb-sbc-fcb',
    idea: 'Node c can’t tell whether its first attempt was lost. Let that attempt survive a change of leader.',
    lesson:
      'The first attempt wasn’t lost, but c couldn’t know that. Its retry put the same request into the log again.',
  },
  fixes: [
    {
      id: 'leader',
      text: 'A leader remembers the IDs of the requests that were forwarded to it, and ignores a second copy.',
      solution: 'fca-sab-tb-sbc-fcb',
      idea: 'Which requests has a new leader been sent?',
      lesson: 'The retry went to a new leader, which had the first copy only in its log.',
    },
    {
      id: 'every',
      text: 'Every node remembers the IDs of all requests that it has applied, and skips an entry with one of them.',
      reason:
        'The log may still have the request twice, but every node skips the second copy. The IDs come from the log, so each new leader has them too.',
      searchedMoves: 6,
    },
    {
      id: 'last',
      text: 'Every node remembers the ID of the last request that it has applied, and skips an entry with that ID.',
      solution: 'fca-sab-tb-sbc-wb-fcb',
      idea: 'Node c’s client isn’t the only one.',
      lesson: 'Another client’s write came between the two copies, so the nodes had forgotten the first.',
    },
  ],
}

export const staleRead: Puzzle = {
  goal: 'stale-read',
  task: 'Make a GET return 1, although SET x 2 was answered with OK before it.',
  scene: 'Node a leads, and x is 1 on every node. A GET no longer goes into the log.',
  setup: A_HAS_WRITTEN,
  moves: ['timeout', 'send', 'write', 'read'],
  writes: [
    { name: 'SET', key: 'x', value: '1' },
    { name: 'SET', key: 'x', value: '2' },
  ],
  flawed: {
    id: 'start',
    text: 'A leader serves a GET from its own data at once.',
    solution: 'tb-sbc-wb-sbc-ga',
    idea: 'A node leads until it sees a later term. Make sure that a receives nothing.',
    lesson: 'A node can believe that it leads, although its data lacks a committed write.',
  },
  fixes: [
    {
      id: 'majority',
      text: 'A leader answers once a majority has replied to a heartbeat that it sent after the GET arrived.',
      solution: 'wa-sab-tb-sbc-gb-sbc',
      idea: 'Let a acknowledge the write, and replace a before b learns that the entry is committed. Node c rejects b’s first append, and that is a reply too.',
      lesson:
        'The new leader had the entry, but didn’t know that it was committed. So the write wasn’t in its data yet.',
    },
    {
      id: 'committed',
      text: 'A new leader first commits an entry of its own term, which proves that a majority follows it. Then it answers each GET at once.',
      solution: 'tb-sbc-wb-sbc-ga',
      idea: 'Node a has committed an entry of its term. Does it know whether that term is over?',
      lesson: 'The old leader had been replaced, and didn’t know.',
    },
    {
      id: 'both',
      text: 'A new leader first commits an entry of its own term. Then each GET waits until a majority has replied to a later heartbeat.',
      reason:
        'The replies show that no later leader existed when the GET arrived. The committed entry shows that the leader’s data has all that earlier leaders committed.',
      searchedMoves: 6,
    },
  ],
}

export const twoChanges: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene:
    'Node a leads, and you may tell a leader to remove a member. Because of PreVote, a follower helps a candidate only after it has timed out itself.',
  setup: 'ta-tb-sab-sab-sac-sab',
  moves: ['timeout', 'send', 'write', 'remove'],
  writes: writes(1),
  flawed: {
    id: 'start',
    text: 'A leader starts a change of members at any time. Each node counts majorities among the latest members in its own log.',
    solution: 'mab-mac-wa-tb-tc-sbc',
    idea: 'How small can a make its own majority, without telling the others? They can still elect a leader of their own.',
    lesson:
      'After two changes, a’s majority shared no node with a majority of the old members. Each side continued without the other.',
  },
  fixes: [
    {
      id: 'committed',
      text: 'A leader refuses a change while its log has an uncommitted change.',
      reason:
        'Two lists that are in use now differ by at most one node, so their majorities overlap. Our leader also waits until it has committed an entry of its own term, which matters in larger clusters.',
      searchedMoves: 6,
    },
    {
      id: 'term',
      text: 'A leader refuses a change until it has committed an entry of its own term, which proves that it really leads.',
      solution: 'mab-mac-wa-tb-tc-sbc',
      idea: 'Node a has already committed its empty entry.',
      lesson: 'The leader committed that entry before it was cut off.',
    },
    {
      id: 'adjacent',
      text: 'A leader refuses a change while its last entry is an uncommitted change.',
      solution: 'mab-wa-mac-tb-tc-sbc',
      idea: 'An uncommitted change needn’t stay the last entry.',
      lesson: 'A write hid the first change, which still wasn’t committed.',
    },
  ],
}
