/** Measures our minikv as a service, beside etcd, and times the checks of each stage and the playground. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isOptional } from '../../chapters/commands/minikv/find-step.ts'
import { CHECKPOINTS, STEPS } from '../../chapters/commands/minikv/steps.ts'
import type { Table } from './measure.ts'
import { checkOut, secondsAfterSave, secondsToCheck } from './minikv-checks.ts'
import { playgroundTable } from './minikv-playground.ts'
import { serviceTables, speedTables } from './minikv-service.ts'

const root = join(import.meta.dirname, '../..')

/** The last required step of each stage. */
const LAST_STEPS = [...new Map(STEPS.filter((step) => !isOptional(step)).map(({ stage, id }) => [stage, id])).values()]

/** A snapshot can triple the p99 or the longest pause of one round. */
export const ROUNDS = 5

/** Returns the tables. */
export function tables(): readonly Table[] {
  return [
    ...serviceTables(),
    {
      title: 'Time from a save to a result',
      note: "In npm run minikv, until the checkpoint's own checks have passed, on our code for that checkpoint.",
      unit: 's',
      digits: 1,
      cases: CHECKPOINTS.map((checkpoint) => ({
        name: `checkpoint ${checkpoint.id}`,
        hasOwnProcesses: true,
        measure: () => secondsAfterSave(root, checkpoint),
      })),
    },
    {
      title: 'Time to a verdict',
      note: 'The whole command, for the last step of each stage and all earlier steps, on our program.',
      unit: 's',
      digits: 1,
      cases: LAST_STEPS.map((step) => ({
        name: `step ${step}`,
        hasOwnProcesses: true,
        measure: () => secondsToCheck(root, step),
      })),
    },
    playgroundTable(root),
  ]
}

/** Returns tables that compare the service's speed, and the time to a verdict, with those of a commit. */
export function against(book: string, commit: string): readonly Table[] {
  const earlier = checkOut(book, commit)
  const earlierSteps = ['solutions/minikv-checks/steps.ts', 'chapters/commands/minikv/steps.ts'] // the latter up to 0.5.0
    .map((file) => join(earlier, file))
    .filter((file) => existsSync(file))
    .map((file) => readFileSync(file, 'utf8'))
    .join('')
  const versions = Object.entries({ [commit]: earlier, 'this version': book })
  const cases = LAST_STEPS.filter((step) => earlierSteps.includes(`'${step}'`)).flatMap((step) =>
    versions.map(([version, folder]) => ({
      name: `step ${step}, ${version}`,
      comparedWith: `step ${step}, ${commit}`,
      hasOwnProcesses: true,
      measure: () => secondsToCheck(folder, step),
    })),
  )
  const note = 'The whole command. Each version runs its own checks on its own finished program.'
  return [
    ...speedTables({ commit, folder: earlier }),
    { title: 'Time to a verdict', note, unit: 's', digits: 1, cases },
  ]
}
