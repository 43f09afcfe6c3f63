/** Times the playground's runs as a page gets them: through the dev server's route, up to the parsed result. */
import type { RunRequest } from '#minikv-checks/playground/protocol'
import { FINISHING_STEP } from '../../chapters/commands/minikv/find-step.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { type PlaygroundSite, startPlaygroundSite } from '../minikv/playground-site.ts'
import type { Table } from './measure.ts'

const STEP = FINISHING_STEP.id
const REPEATS = 7

/** 30 simulated seconds, in which the leader is cut off, and later killed. `last` stands for the reader's latest click. */
function requestWith(last: number): RunRequest {
  const writes = Array.from({ length: 10 }, (_, index) => 2_000 * (index + 1))
  return {
    step: STEP,
    program: 'mine',
    untilMs: 30_000,
    actions: [
      ...writes.map((afterMs) => ({ afterMs, kind: 'command', text: 'INCR n' }) as const),
      { afterMs: 5_000, kind: 'partition', nodes: ['leader'] },
      { afterMs: 9_000, kind: 'heal' },
      { afterMs: 13_000, kind: 'kill' },
      { afterMs: 15_000, kind: 'restart' },
      { afterMs: 22_000 + last, kind: 'command', text: 'GET n' },
    ],
  }
}

export function playgroundTable(root: string): Table {
  const save = (site: PlaygroundSite, version: number) => {
    const files = programAfter(root, STEP)
    site.save(files.set('main.ts', `${files.get('main.ts')}\n// version ${version}\n`))
  }
  /** Returns the median time of `before` and the run after it. With no repeats, it returns that of the first run. */
  const measure = async (repeats: number, before?: (site: PlaygroundSite, repeat: number) => Promise<void>) => {
    const site = await startPlaygroundSite()
    try {
      save(site, 0)
      const timesMs: number[] = []
      for (let repeat = 0; repeat <= repeats; repeat++) {
        const startMs = performance.now()
        if (repeat > 0) await before?.(site, repeat)
        const { run, failure } = await site.run(requestWith(repeat))
        timesMs.push(performance.now() - startMs)
        if (run === undefined || run.endMs < 30_000) throw new Error(`the run ended early: ${failure?.text}`)
      }
      return timesMs.slice(Math.min(1, repeats)).sort((one, other) => one - other)[repeats >> 1] ?? Number.NaN
    } finally {
      await site.close()
    }
  }
  const afterSave = (site: PlaygroundSite, repeat: number) => {
    save(site, repeat)
    return site.nextNotice()
  }
  return {
    title: 'The playground',
    note: 'A run of three nodes for 30 simulated seconds, until the page has its data. Drawing is not included.',
    unit: 'ms',
    digits: 0,
    cases: [
      { name: 'after a click', hasOwnProcesses: true, measure: () => measure(REPEATS) },
      { name: 'after a save', hasOwnProcesses: true, measure: () => measure(REPEATS, afterSave) },
      { name: 'the first run, which starts the worker', hasOwnProcesses: true, measure: () => measure(0) },
    ],
  }
}
