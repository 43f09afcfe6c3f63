/** Mistakes that no client sees in these runs, and that a rule reports in their turn. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

test.for([
  {
    mistake: 'saves no vote with its snapshot',
    step: '7a.3',
    edit: [
      'raft-state.ts',
      "changes.push({ type: 'term', term, votedFor,",
      "changes.push({ type: 'term', term, votedFor: null,",
    ],
    report: /has restarted in that term without a vote/,
    lesson: LESSONS.snapshotApplied,
  },
  {
    mistake: 'keeps its own sessions when it installs a snapshot',
    step: '7b.1',
    edit: [
      'state-machine.ts',
      'this.#sessions = new Sessions(snapshot.sessions)',
      'if (this.#sessions.byName.size === 0) this.#sessions = new Sessions(snapshot.sessions)',
    ],
    report: /After entry \d+, \w's appliedState\.sessions\./,
    lesson: LESSONS.snapshotIds,
  },
  {
    mistake: "doesn't confirm its leadership for a read",
    step: '7c.1',
    edit: ['read-queue.ts', '++this.#round', 'this.#round'],
    report: /No node had replied to a message that was sent since then/,
    lesson: LESSONS.readIndex,
  },
  {
    mistake: 'counts itself for the commit of its own removal',
    step: '7d.7',
    edit: [
      'leader.ts',
      'return this.#state.memberIds.map(',
      'return [...new Set([this.#id, ...this.#state.memberIds])].map(',
    ],
    report: /has committed entry \d+, although only \w can have replied so far/,
    lesson: LESSONS.leaderLeaves,
  },
])('checkpoint $step reports a node that $mistake', { timeout: 120_000 }, async ({ step, edit, report, lesson }) => {
  const [file = '', text = '', replacement = ''] = edit
  const folder = folderWith(programAfter(root, step), [[file, text, replacement]])
  const { checks } = await checkStep({ folder, step, only: true, skipsShrinking: true })
  const failure = checks.find(({ state }) => state === 'failed')?.failure?.text ?? ''
  expect(failure.replaceAll('\n', ' ')).toMatch(report)
  expect(failure).toContain(lesson)
})
