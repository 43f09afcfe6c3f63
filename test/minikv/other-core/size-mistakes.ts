/** Mistakes that keep their clause on small inputs, to plant in the files of this folder. */
import type { Edit } from './mistakes.ts'

/** A mistake that only one case of a direct check finds. */
export interface RareMistake {
  readonly checkpoint: string
  readonly file: string
  readonly clause: string
  readonly edit: Edit
}

/** Each of these compares numbers as text, which shows only when one of them has two digits. */
const TEXT_ORDER_MISTAKES: readonly RareMistake[] = [
  {
    checkpoint: '5a.5',
    file: 'election.ts',
    clause: 'dropsOlder',
    edit: ['term <= node.state.term', 'String(term) <= String(node.state.term)'],
  },
  {
    checkpoint: '5b.7',
    file: 'election.ts',
    clause: 'recentLog',
    edit: ['a.lastTerm < b.lastTerm', 'String(a.lastTerm) < String(b.lastTerm)'],
  },
  {
    checkpoint: '5b.3',
    file: 'indexes.ts',
    clause: 'highest',
    edit: ['index > follower.matchIndex', 'String(index) > String(follower.matchIndex)'],
  },
  {
    checkpoint: '5b.4',
    file: 'indexes.ts',
    clause: 'goesBack',
    edit: ['index < follower.nextIndex', 'String(index) < String(follower.nextIndex)'],
  },
  {
    checkpoint: '5b.6',
    file: 'follower.ts',
    clause: 'commitsProven',
    edit: ['at < append.commitIndex', 'String(at) < String(append.commitIndex)'],
  },
  {
    checkpoint: '5b.8',
    file: 'commit.ts',
    clause: 'ownTerm',
    edit: ['log.termAt(n) === log.term', 'String(log.termAt(n)) >= String(log.term)'],
  },
  {
    checkpoint: '7b.1',
    file: 'snapshot-receiver.ts',
    clause: 'installs',
    edit: ['index > log.commitIndex', 'String(index) > String(log.commitIndex)'],
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    clause: 'counts',
    edit: ['offset <= commands.length', 'String(offset) <= String(commands.length)'],
  },
  {
    checkpoint: '7c.1',
    file: 'read-queue.ts',
    clause: 'knowsCommits',
    edit: ['log.termAt(log.commitIndex) < log.term', 'String(log.termAt(log.commitIndex)) < String(log.term)'],
  },
  {
    checkpoint: '7d.3',
    file: 'member-rules.ts',
    clause: 'tracks',
    edit: ['entry.index < index', 'String(entry.index) < String(index)'],
  },
  {
    checkpoint: '7d.4',
    file: 'member-rules.ts',
    clause: 'nothingElse',
    edit: ['membershipIndex <= log.commitIndex', 'String(membershipIndex) <= String(log.commitIndex)'],
  },
]

/** Only a direct check's large case finds each of these. */
export const SIZE_MISTAKES: readonly RareMistake[] = [
  ...TEXT_ORDER_MISTAKES,
  {
    checkpoint: '7d.7',
    file: 'member-rules.ts',
    clause: 'seesThrough',
    edit: ['!committed.removed.includes(id)', 'committed.removed.at(-1) !== id'],
  },
  { checkpoint: '1b.1', file: 'channel.ts', clause: 'takesAll', edit: ['splice(0, this.capacity)', 'splice(0, 100)'] },
  {
    checkpoint: '2a.1',
    file: 'write-ahead.ts',
    clause: 'logsFirst',
    edit: ['log.append(writes)', 'log.append(writes.slice(0, 100))'],
  },
  {
    checkpoint: '2a.2',
    file: 'record.ts',
    clause: 'decodes',
    edit: [
      'all.reduce((sum, json) => sum + 13 + json.length, 0)',
      '(function sum(at) { const json = all[at], rest = json && sum(at + 1); return json ? 13 + json.length + rest : 0 })(0)',
    ],
  },
  {
    checkpoint: '2b',
    file: 'record.ts',
    clause: 'dropsTail',
    edit: ['=== 0) size', '=== 0 && bytes.length - size < 4096) size'],
  },
  {
    checkpoint: '2b',
    file: 'record.ts',
    clause: 'dropsTail',
    edit: [
      'while (bytes[size - 1] === 0) size -= 1;',
      'const trim = (n) => (bytes[n - 1] === 0 ? trim(n - 1) : n); size = trim(size);',
    ],
  },
  {
    checkpoint: '2b',
    file: 'record.ts',
    clause: 'dropsTail',
    edit: [
      'return decodeRecords(',
      'if (size - decodeRecords(bytes.subarray(0, size)).length > 65536) throw new Error("damaged"); return decodeRecords(',
    ],
  },
  {
    checkpoint: '2b',
    file: 'record.ts',
    clause: 'dropsTail',
    edit: ['let size = bytes.length;', 'let size = [].push(...bytes);'],
  },
  {
    checkpoint: '3a.3',
    file: 'frames.ts',
    clause: 'counts',
    edit: [
      'push(chunk: string): void {',
      '#all = ""; push(chunk: string): void { this.#all = this.length ? this.#all + chunk : "";',
    ],
  },
  {
    checkpoint: '5b.3',
    file: 'follower.ts',
    clause: 'namesEnd',
    edit: ['append.entries.forEach', 'append.entries.slice(0, 100).forEach'],
  },
  {
    checkpoint: '7a.5',
    file: 'deduplication.ts',
    clause: 'once',
    edit: ['return isFresh', 'if (session.applied.size > 1000) session.applied.delete(number - 1000); return isFresh'],
  },
  {
    checkpoint: '7b.2',
    file: 'snapshot-receiver.ts',
    clause: 'assembles',
    edit: ['commands[offset + i]', 'commands[(offset + i) % 1024]'],
  },
  {
    checkpoint: '7c.1',
    file: 'read-queue.ts',
    clause: 'promptly',
    edit: ['return confirmed', 'return confirmed.slice(0, 1000)'],
  },
]
