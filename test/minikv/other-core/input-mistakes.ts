/** Mistakes that keep their clause for the most common form of an input, to plant in the files of this folder. */
import type { RareMistake } from './size-mistakes.ts'

const PAUSE = 'const pause = Math.random() * Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** n)'
const SUPERVISOR_LOOP = 'for (;;) {'

/** Each needs another form of its input: zeros, a further failure, another command, or a look at another moment. */
export const INPUT_MISTAKES: readonly RareMistake[] = [
  {
    checkpoint: '2a.1',
    file: 'write-ahead.ts',
    clause: 'logsFirst',
    edit: ['append(writes)', 'append(writes.filter((c, i) => i === writes.findLastIndex(({ key }) => key === c.key)))'],
  },
  {
    checkpoint: '2a.2',
    file: 'record.ts',
    clause: 'noticesDamage',
    edit: ['rest.length >= 13', 'rest.length >= 13 && rest.subarray(0, 13).some(Boolean)'],
  },
  {
    checkpoint: '2b',
    file: 'record.ts',
    clause: 'noticesDamage',
    edit: [
      'let size = bytes.length;',
      'let size = Buffer.concat([bytes, Buffer.alloc(13)]).indexOf(Buffer.alloc(13));',
    ],
  },
  {
    checkpoint: '4a.1',
    file: 'supervisor.ts',
    clause: 'skipsBatch',
    edit: [SUPERVISOR_LOOP, 'for (let restarts = 0; ; restarts++) { if (restarts > 10) throw new Error("giving up");'],
  },
  {
    checkpoint: '4a.1',
    file: 'supervisor.ts',
    clause: 'pauses',
    edit: [
      SUPERVISOR_LOOP,
      'for (let n = 0; ; n++) { if (n > 0) await new Promise((resolve) => setTimeout(resolve, 2 ** n));',
    ],
  },
  {
    checkpoint: '6b',
    file: 'retry.ts',
    clause: 'retries',
    edit: [PAUSE, 'const pause = Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** n) - Math.random()'],
  },
  {
    checkpoint: '6b',
    file: 'retry.ts',
    clause: 'retries',
    edit: ['const pause =', 'const pause = used.has(connection.route()) ? 100 :'],
  },
  {
    checkpoint: '6b',
    file: 'retry.ts',
    clause: 'noCopies',
    edit: ['!== "GET"', '=== "INCR" || command.name === "DEL"'],
  },
  {
    checkpoint: '6b',
    file: 'retry.ts',
    clause: 'noCopies',
    edit: ['!== "GET"', '=== "INCR" || command.name === "SET"'],
  },
  {
    checkpoint: '7a.2',
    file: 'replace-file.ts',
    clause: 'holdsChunks',
    edit: [
      '"ax", 0o600);\n\ttry {\n\t\tfor (const chunk of chunks) await file.appendFile(chunk);',
      '"ax"); try { for (const chunk of chunks) await file.appendFile(chunk); await file.chmod(0o600);',
    ],
  },
  {
    checkpoint: '7c.2',
    file: 'retry.ts',
    clause: 'oneDeadline',
    edit: ['return request.commands.map(', 'return (writes ? request.commands : [0]).map('],
  },
  {
    checkpoint: '7c.2',
    file: 'retry.ts',
    clause: 'oneDeadline',
    edit: ['Math.min(left, pause)', 'writes ? Math.min(left, pause) : pause'],
  },
]
