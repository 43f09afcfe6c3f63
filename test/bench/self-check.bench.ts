/** How long plain Vitest takes to check one exercise, beside `npm run check`. */
import { execSync } from 'node:child_process'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { TemporaryClone } from '../harness/temporary-clone.ts'
import type { Table } from './measure.ts'

export function tables(): readonly Table[] {
  return Object.entries({ '1.1': 'channel', '3.1': 'framing' }).map(([number, word]) => ({
    title: `Checking exercise ${number}, the only one that is begun`,
    unit: 'seconds',
    digits: 2,
    cases: [`npm run check ${number}`, 'npx vitest run', `npx vitest run ${word}`].map((name) => ({
      name,
      hasOwnProcesses: true,
      measure: async () => secondsOf(name, number),
    })),
  }))
}

/** Times the second run of the command, which finds tsx's cache filled, as a reader's runs do. */
export function secondsOf(command: string, number: string): number {
  using clone = new TemporaryClone()
  for (const { mine, reference } of findExercise(readBook(clone.root), number).modules)
    clone.write(mine, clone.read(reference))
  execSync(command, { cwd: clone.root })
  const startedMs = performance.now()
  execSync(command, { cwd: clone.root })
  return (performance.now() - startedMs) / 1_000
}
