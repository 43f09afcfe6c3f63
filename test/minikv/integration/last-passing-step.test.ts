/** How `npm run minikv export` finds the step to export, and how many checks it runs for that. */
import { appendFileSync, cpSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { Workers } from '#minikv-checks/check.node'
import type { Job } from '#minikv-checks/harness/job'
import { isCheckOf } from '#minikv-checks/report'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'
import { findStep, LAST_STEP, PROGRESS_KEYS, spanOf } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { lastPassingStep } from '../../../chapters/commands/minikv/progress/advance.ts'
import { fingerprintOfMine, recordReport } from '../../../chapters/commands/minikv/progress/passes.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { SOURCE } from '../../../chapters/commands/minikv/versions/source.ts'
import { storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const book = join(import.meta.dirname, '../../..')
/** One worker never runs ahead of a failure, so the number of jobs is exact. */
const workers = new Workers(1)
afterAll(() => workers.end())

let root: string
beforeEach(() => {
  root = temporaryFolder('last-step')
  cpSync(join(book, SOURCE), join(root, SOURCE), { recursive: true })
  writeFiles(root, new Map(Object.entries({ 'package.json': '{ "imports": {} }', 'chapters/tsconfig.json': '' })))
  onTestFinished(() => rmSync(root, { recursive: true }))
})

/** Returns the step that is found, the lines that are printed, and the jobs that are run. */
async function search(onLine: (line: string) => void = () => {}, signal = new AbortController().signal) {
  const lines: string[] = []
  const log = vi.spyOn(console, 'log').mockImplementation((line) => {
    lines.push(stripVTControlCharacters(line))
    onLine(line)
  })
  const run = vi.spyOn(WorkerProcess.prototype, 'run')
  try {
    const step = await lastPassingStep(root, signal, workers)
    return { step: step?.id, lines, jobs: run.mock.calls.flatMap(([job]) => ('seeds' in job ? job : [])) }
  } finally {
    log.mockRestore()
    run.mockRestore()
  }
}

/** Returns the checks of these jobs, and requires that no seed of a check ran twice. */
async function checksOf(jobs: readonly Job[]): Promise<readonly string[]> {
  const runs = jobs.flatMap(({ index, seeds }) => seeds.map((seed) => `${index} ${seed}`))
  expect(runs).toEqual([...new Set(runs)])
  const listed = await workers.ready()
  return [...new Set(jobs.map(({ index }) => listed[index]?.name ?? ''))]
}

async function checksIn(...ids: readonly string[]): Promise<readonly string[]> {
  const listed = await workers.ready()
  return ids.flatMap((id) => listed.filter((check) => isCheckOf(check, id)).map(({ name }) => name))
}

function recordPassesUpTo(id: string): void {
  const checkpoints = CHECKPOINTS.slice(0, spanOf(findStep(id)).last + 1)
  const checks = checkpoints.map(
    (each) => ({ step: each.stepId, checkpoint: each.id, name: '', state: 'passed' }) as const,
  )
  recordReport(root, { step: id, passed: true, checks }, fingerprintOfMine(root))
}

test('without progress, it runs each check once up to the first failure, and the next time only that one', async () => {
  writeFiles(join(root, MINE), programAfter(book, '1b'))
  const failing = (await checksIn('2a')).slice(0, 1)
  const first = await search()
  expect([first.step, await checksOf(first.jobs)]).toEqual(['1b', [...(await checksIn('1a', '1b')), ...failing]])
  expect(new Set(first.jobs.map(({ file }) => dirname(dirname(file)))).size, 'compilations').toBe(1)
  expect(first.jobs.every((job) => job.skipsShrinking && job.skipsRepeating)).toBe(true)
  expect(first.lines.slice(1)).toEqual([
    ...CHECKPOINTS.slice(0, 5).map(({ id }, at) => `Checkpoint ${id} passes. (${at + 1} of 60)`),
    'Checkpoint 2a.1 does not pass yet.',
  ])
  const second = await search()
  expect([second.step, await checksOf(second.jobs)]).toEqual(['1b', failing])
})

test('it finds the steps that the program passes beyond its records', { tags: 'exhaustive' }, async () => {
  writeFiles(join(root, MINE), programAfter(book, '1b'))
  recordPassesUpTo('1a')
  const { step, jobs } = await search()
  expect([step, await checksOf(jobs)]).toEqual(['1b', [...(await checksIn('1b')), (await checksIn('2a'))[0]]])
})

gateRuns().for([
  ['1a', '1a'],
  ['1a.2', undefined],
] as const)('it does not trust the records of other code, if the program is back at %s', async ([id, expected]) => {
  writeFiles(join(root, MINE), programAfter(book, '6c'))
  recordPassesUpTo('6c')
  rmSync(join(root, MINE), { recursive: true })
  writeFiles(join(root, MINE), programAfter(book, id))
  expect((await search()).step).toBe(expected)
})

gateRuns().for([{}, { release: '0.6.1' }])(
  "it does not trust the passes of another release's checks: %o",
  async (origin) => {
    writeFiles(join(root, MINE), programAfter(book, '1a'))
    const outcome = { state: 'passed', passed: 1, failed: 0, files: fingerprintOfMine(root), ...origin } as const
    for (const key of PROGRESS_KEYS) storeOutcome(root, key, outcome, console.warn)
    expect((await search()).step).toBe('1a')
    expect((await search()).lines[1]).toBe('This code has already passed the steps up to 1a.3.')
  },
)

test('it runs no check of a program that has passed them all', async () => {
  writeFiles(join(root, MINE), programAfter(book, LAST_STEP.id))
  recordPassesUpTo(LAST_STEP.id)
  expect(await search()).toMatchObject({ step: LAST_STEP.id, jobs: [] })
})

test('after Ctrl+C, it continues with the next checkpoint', { tags: 'exhaustive' }, async () => {
  writeFiles(join(root, MINE), programAfter(book, '1a'))
  const controller = new AbortController()
  const interrupt = (line: string) => line.includes('1a.2 passes') && controller.abort(new Error('interrupted'))
  await expect(search(interrupt, controller.signal)).rejects.toThrow('interrupted')
  const { step, jobs } = await search()
  expect([step, await checksOf(jobs)]).toEqual(['1a', await checksIn('1a.3')])
})

test('a save during the checks starts them again, because the new code is what gets exported', {
  tags: 'exhaustive',
}, async () => {
  writeFiles(join(root, MINE), programAfter(book, '1b'))
  const save = (line: string) => line.includes('1a.3 passes') && appendFileSync(join(root, MINE, 'main.ts'), 'const =')
  const { step, lines } = await search(save)
  expect(step).toBeUndefined()
  expect(lines.slice(-2)).toEqual([
    `${MINE}/ has changed, so the checks start again.`,
    'Checkpoint 1a.1 does not pass yet.',
  ])
})
