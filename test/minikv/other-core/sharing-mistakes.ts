/** Mistakes that keep their clauses while there is only one call or one instance, to plant in the files of this folder. */
import type { Edit } from './mistakes.ts'

/** A variable that has moved to where others can reach it. */
export interface SharingMistake {
  readonly checkpoint: string
  readonly file: string
  /** The declaration to add at the top of the module. */
  readonly shared: string
  readonly edits: readonly Edit[]
  /** What the report must say. */
  readonly advice: RegExp
}

const LOCAL = /variables inside the function/
const FIELD = /in the instance's fields/

function mistake(task: string, advice: RegExp, shared: string, ...edits: Edit[]): SharingMistake {
  const [checkpoint = '', file = ''] = task.split(' ')
  return { checkpoint, file, shared, edits, advice }
}

/** Only a direct check's case with two calls or two instances explains each of these. */
export const SHARING_MISTAKES: readonly SharingMistake[] = [
  mistake('2a.2 record.ts', LOCAL, 'const scratch = Buffer.alloc(2 ** 22)', [
    'export const encodeRecord',
    'export const encodeRecord = (value) => scratch.subarray(0, encode(value).copy(scratch));\nconst encode',
  ]),
  mistake('3a.3 frames.ts', FIELD, 'let text = ""', [
    'private text = "";',
    'get text() { return text } set text(to) { text = to }',
  ]),
  mistake('3a.3 frames.ts', FIELD, 'let cursor = 0', [
    'private cursor = 0;',
    'get cursor() { return cursor } set cursor(to) { cursor = to }',
  ]),
  mistake(
    '3b.3 connection.ts',
    LOCAL,
    'let isOver',
    ['let last:', 'isOver = false; let last:'],
    ['socket.on("error", () => {})', 'socket.on("error", () => (isOver = true))'],
    ['if (!socket.write', 'if (!isOver && !socket.write'],
  ),
  mistake(
    '3b.3 connection.ts',
    LOCAL,
    'let finish',
    ['let last:', 'finish = resolve; let last:'],
    ['enqueue(resolve)', 'enqueue(() => finish())'],
  ),
  mistake('3b.4 pipeline.ts', LOCAL, 'let places', ['const places', 'places']),
  mistake(
    '4b connection.ts',
    LOCAL,
    'let wake',
    ['const done', 'wake = resolve; const done'],
    ['      resolve();', 'wake();'],
  ),
  mistake('5a.3 reconnector.ts', FIELD, 'let retryAt = -Infinity', [
    'private retryAt = -Infinity;',
    'get retryAt() { return retryAt } set retryAt(to) { retryAt = to }',
  ]),
  mistake('5a.3 reconnector.ts', FIELD, 'let heardAt', ['let heardAt', 'heardAt']),
  mistake('6a.1 deadline.ts', LOCAL, 'let timer', ['let timer: NodeJS.Timeout | undefined;', '']),
  mistake(
    '6a.2 load-shedder.ts',
    /refuse request 4/,
    'let max',
    ['this.free = limit', 'this.free = max = limit'],
    ['this.free += 1', 'this.free = max'],
  ),
  mistake('6b retry.ts', LOCAL, 'let began', ['const began', 'began']),
  mistake('6b retry.ts', LOCAL, 'let used', ['const used', 'used']),
  mistake('6b retry.ts', LOCAL, 'const used = new Set()', ['const used = new Set<string>();', '']),
  mistake(
    '6c shutdown.ts',
    FIELD,
    'let isStopping = false',
    ['if (this.#finish) hangUp', 'if (isStopping) hangUp'],
    ['listener.close();', 'listener.close(); isStopping = true;'],
  ),
  mistake('7b.2 snapshot-receiver.ts', FIELD, 'const pieces = new Map()', [
    'pieces = new Map<number, Command[]>()',
    'pieces = pieces',
  ]),
  mistake('7c.1 read-queue.ts', FIELD, 'const reads = new Map()', ['reads = new Map<number, Read>()', 'reads = reads']),
]
