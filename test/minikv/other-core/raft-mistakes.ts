/** Mistakes in Raft's rules that show only if two conditions meet, or if the inputs come in another order. */
import type { RareMistake } from './size-mistakes.ts'

/** `position` is the reader's checkpoint, if only later given code produces the input. */
export const RAFT_MISTAKES: readonly (RareMistake & { readonly position?: string })[] = [
  {
    checkpoint: '5a.7',
    file: 'election.ts',
    clause: 'follows',
    edit: ['{ type: "vote" });', '{ type: "vote" }); node.role = { name: "follower", leader: request.from };'],
  },
  {
    checkpoint: '5b.7',
    file: 'election.ts',
    clause: 'recentLog',
    edit: ['if ((node.state.votedFor ??', 'if (request.lastTerm > logEnd(node).lastTerm || (node.state.votedFor ??'],
  },
  {
    checkpoint: '5b.7',
    file: 'election.ts',
    clause: 'oneVote',
    edit: ['node.state.term, request.from)', 'node.state.term, isBehind(logEnd(node), request) ? null : request.from)'],
  },
  {
    checkpoint: '7c.4',
    file: 'election.ts',
    clause: 'saysYes',
    edit: ['if (isOrphan &&', 'if ((isOrphan || isBehind(logEnd(node), request)) &&'],
  },
  {
    checkpoint: '7c.4',
    file: 'election.ts',
    clause: 'countsApart',
    edit: [
      'name: "candidate", votes: new Set()',
      'name: "candidate", votes: new Set(node.role.name === "precandidate" && node.members.length > 3 ? node.role.votes : [])',
    ],
  },
  {
    checkpoint: '7c.4',
    file: 'election.ts',
    clause: 'countsApart',
    edit: [
      'name: "precandidate", votes: new Set()',
      'name: "precandidate", votes: new Set(node.role.name === "candidate" ? node.role.votes : [])',
    ],
  },
  {
    checkpoint: '5b.3',
    file: 'commit.ts',
    clause: 'commitsMajority',
    edit: ['if (hasQuorum(indexes, n)', 'if (n <= indexes[0] && hasQuorum(indexes, n)'],
  },
  {
    checkpoint: '5b.8',
    file: 'commit.ts',
    clause: 'ownTerm',
    edit: ['=== log.term)', '=== log.termAt(indexes[0]))'],
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    clause: 'needless',
    edit: ['if (index > log.commitIndex', 'if (commands.length > 0 || index > log.commitIndex'],
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    clause: 'discards',
    edit: [
      'this.pieces.get(index) ?? [];',
      '(this.total === total && [...this.pieces.values()][0]) || []; this.total = total;',
    ],
  },
  {
    checkpoint: '7c.1',
    file: 'read-queue.ts',
    clause: 'promptly',
    edit: ['log.termAt(log.commitIndex) < log.term', 'log.termAt(log.commitIndex + 1) !== 0'],
  },
  {
    checkpoint: '5c',
    file: 'turn.ts',
    clause: 'stops',
    edit: ['save().then', 'save().catch((error) => error.code === "ENOSPC" ? save() : Promise.reject(error)).then'],
  },
  {
    checkpoint: '5b.4',
    file: 'indexes.ts',
    clause: 'highest',
    edit: [
      'if (accepted &&',
      'if (accepted && index >= follower.nextIndex) follower.nextIndex = index + 1; else if (accepted &&',
    ],
  },
  {
    checkpoint: '5b.5',
    position: '7d.3',
    file: 'follower.ts',
    clause: 'matches',
    edit: ['{ ...entry }', '{ term: entry.term, request: entry.request }'],
  },
  {
    checkpoint: '5b.7',
    position: '7a.3',
    file: 'election.ts',
    clause: 'recentLog',
    edit: [
      '=== request.from && !isBehind(request, logEnd(node))',
      '=== request.from && !isBehind(request, { ...logEnd(node), lastIndex: node.state.termAt(request.lastIndex + 1) ? Infinity : 0 })',
    ],
  },
  {
    checkpoint: '7c.4',
    file: 'election.ts',
    clause: 'asksFirst',
    edit: ['type: "preVoteRequest"', 'lastTerm: node.state.termAt(1), type: "preVoteRequest"'],
  },
  {
    checkpoint: '7b.1',
    file: 'snapshot-receiver.ts',
    clause: 'installs',
    edit: [
      'log.install({ ...snapshot, commands });',
      'if (!this.isDone) log.install({ ...snapshot, commands }); this.isDone = true;',
    ],
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    clause: 'needless',
    edit: ['index > log.commitIndex', '(index > log.commitIndex || snapshot.commands.length < total)'],
  },
  {
    checkpoint: '7d.7',
    file: 'member-rules.ts',
    clause: 'seesThrough',
    edit: [
      '!committed.removed.includes(id)',
      '(!committed.removed.includes(id) || latest.removed.length > committed.removed.length)',
    ],
  },
]
