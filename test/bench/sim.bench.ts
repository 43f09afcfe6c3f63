/**
 * Measures `quorum/sim` on the box office example, with two servers, three nodes and three buyers, and compares it with the
 * same test on real processes. Also compares it with version 0.2.0, on the services of the lesson *Test your own service*.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { extractRelease } from '../released/checkout.ts'
import { SERVICES } from '../sim/lesson-fixes.ts'
import { BUGS } from '../sim/postgres/wallet.ts'
import type { Case, Table } from './measure.ts'
import { type Program, runProgram } from './sim/program.ts'
import { measureRealProcesses } from './sim/real-processes.ts'

const root = join(import.meta.dirname, '../..')
const [SIMULATED, REAL] = ['quorum/sim', 'real processes']
const BASELINE = { name: 'quorum/sim 0.2.0', commit: '79f1cb4d' } as const

function simulated(argument: string, profiles: string | undefined): Case {
  const entry = 'test/bench/sim/simulated.ts'
  return { name: SIMULATED, hasOwnProcesses: true, measure: () => runProgram({ entry, argument, profiles }) }
}

function againstBaseline(program: Program): readonly Case[] {
  const measure = async () => {
    const checkout = extractRelease(BASELINE.commit)
    if (checkout === undefined) return { skipped: `the git history lacks ${BASELINE.commit}` }
    return runProgram({ ...program, checkout }).finally(() => rmSync(checkout, { recursive: true }))
  }
  return [
    { name: SIMULATED, hasOwnProcesses: true, measure: () => runProgram(program) },
    { name: BASELINE.name, hasOwnProcesses: true, measure },
  ]
}

function lessonTables(profiles: string | undefined): readonly Table[] {
  return SERVICES.flatMap(({ name, fix }) => {
    const program = { entry: `chapters/examples/services/${name}.sim.ts`, profiles }
    return [
      {
        title: `Lesson: 100 seeds of ${name}`,
        note: 'With the fix, in a new process.',
        unit: 's of CPU time',
        digits: 1,
        cases: againstBaseline({ ...program, argument: 'time', edits: fix }),
      },
      {
        title: `Lesson: runs until the bug in ${name} is found`,
        note: 'The median over all starting points in 200 seeds. A seed that is repeated counts as two runs.',
        unit: 'runs',
        digits: 0,
        cases: againstBaseline({ ...program, argument: 'bug' }),
      },
    ]
  })
}

function postgresTables(profiles: string | undefined): readonly Table[] {
  const measured = (name: string, argument: string): Case => ({
    name,
    hasOwnProcesses: true,
    measure: () => runProgram({ entry: 'test/bench/sim/postgres.ts', argument, profiles }),
  })
  const common = { note: 'Elapsed time in a new process, including the start of the server.', unit: 's', digits: 1 }
  return [
    { ...common, title: 'PostgreSQL: 100 seeds of two replicas', cases: [measured(SIMULATED, 'speed')] },
    ...Object.keys(BUGS).map((bug) => ({
      ...common,
      title: `PostgreSQL: time to find the ${bug}`,
      cases: [measured(SIMULATED, `simulated ${bug}`), measured(REAL, `real ${bug}`)],
    })),
  ]
}

export function tables(profiles?: string): readonly Table[] {
  const real = { name: REAL, hasOwnProcesses: true, measure: () => measureRealProcesses(root) }
  return [
    {
      title: 'Time for 100 seeds',
      note: 'In a new process.',
      unit: 's of CPU time',
      digits: 1,
      cases: [simulated('speed', profiles)],
    },
    {
      title: 'Growth of the heap from seed 100 to seed 1,000',
      unit: 'MB',
      digits: 1,
      cases: [simulated('memory', profiles)],
    },
    {
      title: 'Time per attempt to find a planted bug',
      unit: 'ms',
      digits: 0,
      note: 'An attempt is a seed, or a sale during which a real process is killed and restarted.',
      cases: [simulated('bug', profiles), real],
    },
    {
      title: 'Memory retained by sim.process from seed 100 to seed 1,000',
      note: 'An Express service, whose modules are loaded again at each start.',
      unit: 'MB',
      digits: 1,
      cases: [simulated('processMemory', profiles)],
    },
    ...lessonTables(profiles),
    ...postgresTables(profiles),
  ]
}
