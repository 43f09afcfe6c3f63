/** Given code relies only on the clauses, so other files that keep them make a correct program too. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { stageOf } from '#minikv-checks/step-order'
import { root } from '../../../chapters/commands/files/root.ts'
import { isOptional } from '../../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { otherCoreAt } from '../other-core/files.ts'
import { coreChecker } from './core-programs.ts'

const check = coreChecker()
const ends = new Map(CHECKPOINTS.filter((each) => !isOptional(each)).map(({ stage, id }) => [stage, id]))

/** It runs the stage's own checks with one seed. `MINIKV_SEEDS=all` runs all checks so far, with every seed. */
test.for([...ends])(
  "the second set of the reader's files passes stage %i",
  { timeout: 900_000 },
  async ([stage, step]) => {
    const sample = { seed: 1, selects: (each: { readonly step: string }) => stageOf(each.step) === stage }
    const files = [...programAfter(root, step), ...otherCoreAt(step)]
    expect(await check(files, { step, ...(process.env.MINIKV_SEEDS !== 'all' && sample) })).toBeUndefined()
  },
)
