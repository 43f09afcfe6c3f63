/** The checks of steps 7a and 7b on our program with mistakes that only a well-timed fault exposes. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { isBefore } from '#minikv-checks/step-order'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

/** The copy doesn't publish its state, so the checks have to find the mistake from outside. */
function copyWith(step: string, file: string, text: string, replacement: string) {
  const edits: Edit[] = [
    [file, text, replacement],
    ['inspection.ts', 'inspection.hasSubscribers', 'false'],
  ]
  // It would crash at a gap in the log, before a client could see the loss.
  if (!isBefore(step, '7a.5')) edits.push(['raft-state.ts', 'upgradeRequests(this)', ''])
  // If two snapshots overlap, this call fails for the later one, and so happens to prevent the damage.
  if (text.includes('compactor.finish')) edits.push(['log.ts', 'await fs.chmod(draft, mode)', ''])
  return folderWith(programAfter(root, step), edits)
}

/** Each has a seed of its check that exposes it. If a change moves that seed, `ANY_SEED=1` names the new one. */
const MISTAKES = [
  [
    '7a.2',
    "doesn't sync the directory",
    /power failure/,
    1,
    'replace-file.ts',
    'await syncDirectory(dirname(path))',
    '',
  ],
  ['7a.6', 'drops the writes during a snapshot', /writes during/, 5, 'log.ts', 'this.#tail?.push(bytes)', ''],
  [
    '7b.1',
    'installs an old snapshot',
    /arrives late/,
    1,
    'snapshot-receiver.ts',
    'index > log.commitIndex && log.termAt(index) !== term',
    'true',
  ],
  [
    '7b.1',
    'installs a snapshot whose last entry it has',
    /last entry keeps/,
    1,
    'snapshot-receiver.ts',
    ' && log.termAt(index) !== term',
    '',
  ],
  [
    '7b.1',
    'confirms a snapshot that found no room',
    /disk error while/,
    3,
    'replica.ts',
    'this.#log.replace(this.#state.allChanges())',
    "this.#log.replace(this.#state.allChanges()).catch((error) => { if (error.code !== 'ENOSPC') throw error })",
  ],
  ['7b.1', 'keeps its old keys', /follower's keys/, 1, 'state-machine.ts', 'this.store = new Store()', ''],
] as const

test.for(MISTAKES)('checkpoint %s fails a program that %s', { timeout: 120_000 }, async (mistake) => {
  const [step, , names, seed, file, text, replacement] = mistake
  const options = { folder: copyWith(step, file, text, replacement), step, only: true, names, skipsShrinking: true }
  const { checks } = await checkStep({ ...options, ...(!process.env.ANY_SEED && { seed }) })
  const failure = checks.find(({ state }) => state === 'failed')?.failure
  expect.soft(failure?.seed).toBe(seed)
  expect(failure?.text.replaceAll('\n', ' ')).toContain('No order of the commands explains that.')
})

test.for([
  [
    '7a.2',
    /failed write or sync/,
    7,
    'log.ts',
    'this.#syncedBytes = size\n    })',
    'this.#syncedBytes = 100\n})\nthis.#syncedBytes = size',
    /#snapshot-fails\n.* truncates store\.wal from \d+ to 100 bytes/s,
  ],
  ['7b.1', /own slow snapshot/, 2, 'replica.ts', 'await this.#compactor.finish() // our', '// our', /#own-snapshot\n/],
  ['7a.6', /append that fails/, 1, 'replica.ts', 'await this.#compactor.finish() // or', '// or', /#background\n/],
  [
    '7b.2',
    /arrives twice/,
    1,
    'snapshot-receiver.ts',
    'offset === commands.length',
    'offset <= commands.length',
    /returned \(nil\).*#rule-pieces\n/s,
  ],
] as const)('in %s, the report of %s leads to the cause', { timeout: 120_000 }, async (mistake) => {
  const [step, names, seed, file, text, replacement, report] = mistake
  const folder = copyWith(step, file, text, replacement)
  const { checks } = await checkStep({
    folder,
    step,
    only: true,
    names,
    ...(!process.env.ANY_SEED && { seed }),
    skipsShrinking: true,
  })
  expect.soft(checks[0]?.failure?.seed).toBe(seed)
  expect(checks[0]?.failure?.text).toMatch(report)
})
