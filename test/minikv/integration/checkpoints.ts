/** Our code for each checkpoint passes its checks and all earlier ones, and the code before it does not. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { type CheckOptions, isCheckOf } from '#minikv-checks/report'
import { root } from '../../../chapters/commands/files/root.ts'
import { formatFailure } from '../../../chapters/commands/minikv/checking/print.ts'
import { checkpointsOf, FINISHING_STEP, findStep, spanOf } from '../../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS, type Step } from '../../../chapters/commands/minikv/steps.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/versions/program.ts'
import { exhaustiveUnless } from '../../harness/exhaustive.ts'
import { programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

/** Parts of the names of stage 7's slowest checks, which only the exhaustive tests run. One random check is left. */
const SLOW = [
  'overwriting one key',
  'stays small after thousands',
  'arrives a minute late',
  'has been full for 30 s',
  'crosses a slow link',
  'dies in a transfer',
  'while faults hit slow',
  'while nodes fall behind',
  'a deposed leader serves',
  'still far behind',
  'under random faults',
  'conditional writes are linearizable',
]
const isQuick: CheckOptions['selects'] = ({ name }) => !SLOW.some((part) => name.includes(part))

/**
 * The finished program runs every seed of every check. Another checkpoint runs every seed of its own checks. At the end
 * of a step, the earlier checks then run with one seed, unless the program lacks only the finished one's last command.
 * `MINIKV_SEEDS=all` runs everything for every checkpoint.
 */
function runsFor(checkpoint: Step): readonly Omit<CheckOptions, 'folder'>[] {
  const step = checkpoint.id
  if (checkpoint === CHECKPOINTS.at(-1) || process.env.MINIKV_SEEDS === 'all') return [{ step }]
  const previous = CHECKPOINTS[CHECKPOINTS.indexOf(checkpoint) - 1]
  const endsStep = checkpoint === CHECKPOINTS[spanOf(findStep(checkpoint.stepId)).last]
  const runsEarlier = endsStep && checkpoint.stepId !== FINISHING_STEP.id
  return [{ step, only: true }, ...(runsEarlier && previous ? [{ step: previous.id, seed: 1 }] : [])]
}

/** Declares the tests of the checkpoints in these stages or steps. A page can quote a failure that has a golden file. */
export function testCheckpoints(...parts: readonly (number | string)[]): void {
  const isSelected = ({ stage, stepId }: Step) => parts.includes(stage) || parts.includes(stepId)
  const checkpoints = CHECKPOINTS.filter(isSelected)
  const checkStep = checkStepInWarmWorker()
  const folderWith = programFolder()

  describe.for(checkpoints.map(({ id }) => id))('checkpoint %s', { timeout: 900_000 }, (id) => {
    const expectToPass = async (options: Omit<CheckOptions, 'folder'>) => {
      const { checks } = await checkStep({ folder: folderWith(programAfter(root, id)), ...options, requiresAims: true })
      expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
      expect(checks.flatMap(({ warning }) => warning ?? [])).toEqual([])
      expect(isCheckOf(checks[0] ?? expect.unreachable(), options.step)).toBe(true)
    }

    test('our code passes with one seed', () => expectToPass({ step: id, only: true, seed: 1, selects: isQuick }))

    test('our code passes its checks and all earlier ones', { tags: 'exhaustive' }, async () => {
      for (const options of runsFor(findStep(id))) await expectToPass(options)
    })

    // The gate tries one checkpoint of each step. In several steps, the first is the slowest.
    const [first, second = first] = checkpointsOf(findStep(findStep(id).stepId))
    test('the code before it fails one of its checks', exhaustiveUnless(id === second?.id), async () => {
      const golden = join(root, `test/minikv/golden/before-${id}.txt`)
      const folder = folderWith(programBefore(root, id))
      const { checks } = await checkStep({ folder, step: id, only: true, skipsShrinking: !existsSync(golden) })
      const failed = checks.find(({ state }) => state === 'failed') ?? expect.unreachable('every check passed')
      if (existsSync(golden)) await expect(`${formatFailure(failed)}\n`).toMatchFileSnapshot(golden)
    })
  })
}
