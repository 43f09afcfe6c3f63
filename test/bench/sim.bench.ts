/**
 * Compares `quorum/sim` with version 0.2.0, on the services of the lesson *Test your own service* that both can run. Also
 * compares it with real processes, on the box office example with two servers, three nodes and three buyers.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { extractRelease } from '../released/checkout.ts'
import { commitOf } from '../released/releases.ts'
import { SERVICES } from '../sim/lesson-fixes.ts'
import { BUGS } from '../sim/postgres/wallet.ts'
import type { Case, Table } from './measure.ts'
import { type Program, runProgram } from './sim/program.ts'
import { measureRealProcesses } from './sim/real-processes.ts'

const root = join(import.meta.dirname, '../..')
const [SIMULATED, REAL] = ['quorum/sim', 'real processes']
const BASELINE = { version: '0.2.0', commit: commitOf('0.2.0') } as const
const COMPARED: readonly string[] = ['seats', 'checkout', 'prices', 'gift-cards', 'tickets']

function once<T>(compute: () => T): () => T {
  let result: T | undefined
  return () => (result ??= compute())
}

function extractBaseline(): string | undefined {
  const checkout = extractRelease(BASELINE.commit)
  if (checkout !== undefined) process.once('exit', () => rmSync(checkout, { recursive: true }))
  return checkout
}

function lessonCases(argument: 'time' | 'bug', baseline: () => string | undefined, profiles?: string): readonly Case[] {
  return SERVICES.filter(({ name }) => COMPARED.includes(name)).flatMap(({ name, fix }) => {
    const entry = `chapters/examples/services/${name}.sim.ts`
    const program: Program = { entry, argument, edits: argument === 'time' ? fix : [], profiles }
    const measureBaseline = async () => {
      const checkout = baseline()
      return checkout === undefined
        ? { skipped: `the git history lacks ${BASELINE.commit}` }
        : runProgram({ ...program, checkout })
    }
    const common = { comparedWith: name, hasOwnProcesses: true }
    return [
      { ...common, name, measure: () => runProgram(program) },
      { ...common, name: `${name}, with ${BASELINE.version}`, measure: measureBaseline },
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
  const baseline = once(extractBaseline)
  const simulated = (argument: string): Case => ({
    name: SIMULATED,
    hasOwnProcesses: true,
    measure: () => runProgram({ entry: 'test/bench/sim/simulated.ts', argument, profiles }),
  })
  /** For a result that doesn't depend on the machine's speed. */
  const inFirstRoundOnly = (one: Case): Case => ({ ...one, measure: once(one.measure) })
  return [
    {
      title: 'Time for 100 seeds',
      note: "With the fix, in a new process, so the time includes V8's warm-up.",
      unit: 's of CPU time',
      digits: 1,
      cases: lessonCases('time', baseline, profiles),
    },
    {
      title: 'Runs until the bug is found',
      note: 'The median over all starting points in 100 seeds. A seed that is repeated counts as two runs.',
      unit: 'runs',
      digits: 0,
      cases: lessonCases('bug', baseline, profiles).map(inFirstRoundOnly),
    },
    {
      title: 'Growth of the heap from seed 100 to seed 1,000',
      note: 'An Express service under sim.process, whose modules are loaded again at each start.',
      unit: 'MB',
      digits: 1,
      cases: [simulated('memory')],
    },
    {
      title: 'Time per attempt to find a planted bug',
      unit: 'ms',
      digits: 0,
      note: 'An attempt is a seed, or a sale during which a real process is killed and restarted.',
      cases: [simulated('bug'), { name: REAL, hasOwnProcesses: true, measure: () => measureRealProcesses(root) }],
    },
    ...postgresTables(profiles),
  ]
}
