/** Our code for each checkpoint passes its checks and all earlier ones, and the code before it does not. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { type CheckOptions, isCheckOf } from '#minikv-checks/report'
import { findStep, spanOf } from '../../../chapters/commands/minikv/find-step.ts'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { formatFailure } from '../../../chapters/commands/minikv/print.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/program.ts'
import { CHECKPOINTS, type Step } from '../../../chapters/commands/minikv/steps.ts'
import { root } from '../../../chapters/commands/root.ts'
import { readText } from '../../../chapters/commands/text-file.ts'

/**
 * The finished program runs every seed of every check. Another checkpoint runs every seed of its own checks. At the end
 * of a step, the earlier checks then run with one seed. `MINIKV_SEEDS=all` runs everything for every checkpoint.
 */
function runsFor(checkpoint: Step): readonly Omit<CheckOptions, 'folder'>[] {
  const step = checkpoint.id
  if (checkpoint === CHECKPOINTS.at(-1) || process.env.MINIKV_SEEDS === 'all') return [{ step }]
  const previous = CHECKPOINTS[CHECKPOINTS.indexOf(checkpoint) - 1]
  const endsStep = checkpoint === CHECKPOINTS[spanOf(findStep(checkpoint.stepId)).last]
  return [{ step, only: true }, ...(endsStep && previous ? [{ step: previous.id, seed: 1 }] : [])]
}

function folderWith(files: ReadonlyMap<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFiles(folder, files)
  return folder
}

test('the checks name exactly the checkpoints of the book', async () => {
  const { checks } = await checkStep({ folder: folderWith(new Map()), step: '6c' }) // names every check, and runs none
  const ids = new Set(checks.map(({ step, checkpoint }) => checkpoint ?? step))
  expect([...ids].sort()).toEqual(CHECKPOINTS.map(({ id }) => id))
})

describe.for(CHECKPOINTS.map(({ id }) => id))('checkpoint %s', { timeout: 300_000 }, (id) => {
  const checkpoint = findStep(id)

  test('our code passes its checks and all earlier ones', async () => {
    const folder = folderWith(programAfter(root, id))
    for (const options of runsFor(checkpoint)) {
      const { checks } = await checkStep({ folder, ...options })
      expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
      expect(isCheckOf(checks[0] ?? expect.unreachable(), options.step)).toBe(true)
    }
  })

  test('the code before it fails one of its checks', async () => {
    const { checks } = await checkStep({ folder: folderWith(programBefore(root, id)), step: id, only: true })
    const failed = checks.find(({ state }) => state === 'failed') ?? expect.unreachable('every check passed')
    if (readText(join(root, `docs/${checkpoint.page}.md`)).includes(`golden minikv/before-${id}.txt`))
      await expect(`${formatFailure(failed)}\n`).toMatchFileSnapshot(`../golden/before-${id}.txt`)
  })
})
