/** Mistakes that keep their clause on small inputs, to plant in the files of this folder. */
import type { Edit } from './mistakes.ts'

/** A mistake that only one case of a direct check finds. */
export interface RareMistake {
  readonly checkpoint: string
  readonly file: string
  readonly clause: string
  readonly edit: Edit
}

/** Only a direct check's large case finds each of these. */
export const SIZE_MISTAKES: readonly RareMistake[] = [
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
