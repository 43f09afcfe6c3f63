/**
 * Measures `quorum/sim` on the first five services of the lesson *Test your own service*, and compares it with real
 * processes on a service that uses PostgreSQL.
 */
import { SERVICES } from '../sim/lesson-fixes.ts'
import { BUGS } from '../sim/postgres/wallet.ts'
import type { Case, Table } from './measure.ts'
import { type Program, runProgram } from './sim/program.ts'

const [SIMULATED, REAL] = ['quorum/sim', 'real processes']
const MEASURED: readonly string[] = ['seats', 'checkout', 'prices', 'gift-cards', 'tickets']

function once<T>(compute: () => T): () => T {
  let result: T | undefined
  return () => (result ??= compute())
}

function lessonCases(argument: 'time' | 'bug', profiles?: string): readonly Case[] {
  return SERVICES.filter(({ name }) => MEASURED.includes(name)).map(({ name, fix }) => {
    const entry = `chapters/examples/services/${name}.sim.ts`
    const program: Program = { entry, argument, edits: argument === 'time' ? fix : [], profiles }
    return { name, comparedWith: name, hasOwnProcesses: true, measure: () => runProgram(program) }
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
  /** For a result that doesn't depend on the machine's speed. */
  const inFirstRoundOnly = (one: Case): Case => ({ ...one, measure: once(one.measure) })
  return [
    {
      title: 'Time for 100 seeds',
      note: "With the fix, in a new process, so the time includes V8's warm-up.",
      unit: 's of CPU time',
      digits: 1,
      cases: lessonCases('time', profiles),
    },
    {
      title: 'Runs until the bug is found',
      note: 'The median over all starting points in 100 seeds. A seed that is repeated counts as two runs.',
      unit: 'runs',
      digits: 0,
      cases: lessonCases('bug', profiles).map(inFirstRoundOnly),
    },
    {
      title: 'Growth of the heap from seed 100 to seed 1,000',
      note: 'An Express service under sim.process, whose modules are loaded again at each start.',
      unit: 'MB',
      digits: 1,
      cases: [
        {
          name: SIMULATED,
          hasOwnProcesses: true,
          measure: () => runProgram({ entry: 'test/bench/sim/memory.ts', profiles }),
        },
      ],
    },
    ...postgresTables(profiles),
  ]
}
