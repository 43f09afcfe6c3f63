/** A reader who typed in a release's minikv still passes that release's steps with today's checks. */
import { join } from 'node:path'
import { expect } from 'vitest'
import { STEP_IDS } from '#minikv-checks/steps'
import { gateRuns } from '../../harness/exhaustive.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { RELEASES } from '../../released/releases.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const PROGRAMS = RELEASES.flatMap(({ version, commit, minikv: step }) => (step ? [{ version, commit, step }] : []))

const checkStep = checkStepInWarmWorker()
const seed = process.env.MINIKV_SEEDS === 'all' ? undefined : 1

gateRuns().for([
  ...PROGRAMS.slice(0, 1).map((program) => ({ ...program, scope: 'one check' })),
  ...PROGRAMS.map((program) => ({ ...program, scope: 'all checks' })),
])(
  'the finished minikv of $version passes $scope of each step up to $step',
  { timeout: 900_000 },
  async ({ version, commit, step, scope }, context) => {
    const release = sharedRelease(commit)
    if (release === undefined) return context.skip(`the git history lacks release ${version}`)
    const stepsLeft = new Set<string>(STEP_IDS)
    const selects = (check: { readonly step: string }) => scope === 'all checks' || stepsLeft.delete(check.step)
    const { checks } = await checkStep({ folder: join(release, 'solutions/minikv'), step, seed, selects })
    expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
    expect(checks.map((check) => check.step)).toEqual(expect.arrayContaining(['1a', step]))
  },
)
