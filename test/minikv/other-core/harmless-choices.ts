/** Correct choices that a stricter direct check could mistake for faults, as edits of the files of this folder. */
import type { Edit } from './mistakes.ts'

type Choice = [checkpoint: string, choice: string, file: string, ...edits: Edit[]]

/** Each must pass its task's check. */
export const HARMLESS_CHOICES: readonly Choice[] = [
  [
    '4a.1',
    'a pause that grows to a second',
    'supervisor.ts',
    ['for (;;) {', 'for (let n = 0; ; n++) {'],
    ['await actor.handle(await mailbox.receive());', '{ await actor.handle(await mailbox.receive()); n = 0 }'],
    ['resolve, RESTART_DELAY_MS', 'resolve, Math.min(1000, RESTART_DELAY_MS * 4 ** n)'],
  ],
  [
    '6a.2',
    "a set of the requests' commands",
    'load-shedder.ts',
    ['private free: number;', 'private free: number; running = new Set();'],
    ['this.free === 0', 'this.free === this.running.size'],
    ['this.free -= 1', 'this.running.add(commands)'],
    ['this.free += 1', 'this.running.delete(commands)'],
  ],
  ['6b', 'waits that vary by a twentieth', 'retry.ts', ['Math.random()', '(1 - Math.random() / 20)']],
  ['6b', 'no jitter at the maximum', 'retry.ts', ['Math.random()', '(n < 2 ? Math.random() : 1)']],
  [
    '7a.5',
    'pruning only above 10,000 numbers',
    'deduplication.ts',
    ['session.applied = new', 'if (session.applied.size > 10000) session.applied = new'],
  ],
  [
    '7c.1',
    'answering reads as soon as all earlier terms are committed',
    'read-queue.ts',
    ['log.termAt(log.commitIndex) <', '(log.termAt(log.commitIndex + 1) || log.term) <'],
  ],
  ['7c.2', 'NOTDONE for a read that has left', 'retry.ts', ['used.size ?', 'writes && used.size ?']],
]
