/** Times each incident's checks after a save, beside those of lesson 3.7. */
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { CheckRunner } from '../../chapters/commands/exercise-runner/runner.ts'
import { INCIDENTS } from '../../chapters/commands/progress/route.ts'
import { copyProject } from '../site/project-copy.ts'
import type { Table } from './measure.ts'
import { TYPING_MS } from './minikv-checks.ts'

/** Returns the tables. */
export function tables(): readonly Table[] {
  const note =
    "The unsolved exercise has been checked once, and then our solution is saved. The checks run as they do under npm start and npm run learn, but without the watcher's own delay."
  const cases = ['3.7', ...INCIDENTS].map((number) => ({
    name: `${number === '3.7' ? 'lesson' : 'incident'} ${number}`,
    measure: () => secondsAfterSave(number),
    hasOwnProcesses: true,
  }))
  return [{ title: "Time from a save to an incident's verdict", note, unit: 's', digits: 2, cases }]
}

async function secondsAfterSave(number: string): Promise<number> {
  const { root, remove } = copyProject()
  const runner = new CheckRunner(root)
  try {
    const exercise = findExercise(readBook(root), number)
    await runner.check(exercise)
    await sleep(TYPING_MS)
    for (const { mine, reference } of exercise.modules) copyFileSync(join(root, reference), join(root, mine))
    const savedMs = performance.now()
    const { state, problem = 'a check fails' } = await runner.check(exercise)
    if (state !== 'passed') throw new Error(`our solution of ${number} doesn't pass: ${problem}`)
    return (performance.now() - savedMs) / 1_000
  } finally {
    await runner.close()
    remove()
  }
}
