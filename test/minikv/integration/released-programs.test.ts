/** A reader who typed in a release's minikv still passes that release's steps with today's checks. */
// @module-tag exhaustive

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sharedRelease } from '../../released/checkout.ts'
import { RELEASES } from '../../released/releases.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const PROGRAMS = RELEASES.flatMap(({ version, commit, minikv: step }) => (step ? [{ version, commit, step }] : []))

const checkStep = checkStepInWarmWorker()
const seed = process.env.MINIKV_SEEDS === 'all' ? undefined : 1

test.for(PROGRAMS)(
  'the finished minikv of $version passes all checks up to $step',
  { timeout: 900_000 },
  async ({ version, commit, step }, context) => {
    const release = sharedRelease(commit)
    if (release === undefined) return context.skip(`the git history lacks release ${version}`)
    const { checks } = await checkStep({ folder: join(release, 'solutions/minikv'), step, seed })
    expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
    expect(checks.map((check) => check.step)).toEqual(expect.arrayContaining(['1a', step]))
  },
)
