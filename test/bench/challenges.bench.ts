/** Compares the simulated challenges with real time, which is what the same runs take as processes. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { CHALLENGES } from '#challenges/catalog'
import type { Challenge } from '#challenges/harness/challenge'
import { loadSolutionFile } from '#challenges/harness/files.node'
import { runLevel } from '#challenges/harness/level'
import type { Measured, Table } from './measure.ts'

const root = join(import.meta.dirname, '../..')
const SLOWEST = 'slowest level, ms'

/** Runs all levels on a challenge's first design. A level that the design fails includes the time for shrinking. */
async function measure(challenge: Challenge): Promise<Measured> {
  const folder = `solutions/challenges/designs/${challenge.name}`
  const design = readdirSync(join(root, folder)).find((file) => file.endsWith('.ts'))
  const program = await loadSolutionFile(root, `${folder}/${design}`)
  const total = { simulatedMs: 0, realMs: 0, slowestMs: 0 }
  for (let level = 1; level <= challenge.levels.length; level++) {
    const startMs = performance.now()
    total.simulatedMs += (await runLevel(challenge, level, program)).simulatedMs
    const realMs = performance.now() - startMs
    total.realMs += realMs
    total.slowestMs = Math.max(total.slowestMs, realMs)
  }
  return { figure: total.simulatedMs / total.realMs, besides: { [SLOWEST]: total.slowestMs } }
}

export function tables(): readonly Table[] {
  const cases = CHALLENGES.map((challenge) => ({
    name: challenge.name,
    comparedWith: challenge.name,
    measure: () => measure(challenge),
  }))
  return [
    {
      title: 'Speed of the simulated levels',
      note: 'All levels of each challenge, on one of its reference designs.',
      unit: 'times real time',
      digits: 0,
      cases,
    },
  ]
}
