/** A demonstration shows what a mistake does to a client, and shows nothing once the mistake is fixed. */
import { rmSync } from 'node:fs'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { checkStep, Workers, withProgram } from '#minikv-checks/check.node'
import { DEMONSTRATIONS, type DemonstrationId } from '#minikv-checks/demonstrations/list'
import { findHarm } from '#minikv-checks/find-harm.node'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { readSavedRun } from '#minikv-checks/harness/saved-run.node'
import type { Run } from '#minikv-checks/playground/protocol'
import type { CheckOptions, Failure } from '#minikv-checks/report'
import { hasReached } from '#minikv-checks/step-order'
import { root } from '../../../chapters/commands/files/root.ts'
import { check } from '../../../chapters/commands/minikv/checking/check.ts'
import { runNext } from '../../../chapters/commands/minikv/core/command.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { readResult } from '../../../chapters/commands/minikv/progress/results.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { edit, readerAt } from '../core-reader.ts'
import { otherCoreAt } from '../other-core/files.ts'
import { type Edit, programFolder } from '../program-folder.ts'

interface Case {
  readonly id: DemonstrationId
  readonly step: string
  readonly mistake: Edit
}

const TRUNCATES: Edit = ['follower.ts', 'if (log.termAt(index) !== entry.term) ', '']
const HALF: Edit = ['commit.ts', 'Math.floor(values.length / 2) + 1', 'Math.ceil(values.length / 2)']
const SORTS_STRINGS: Edit = ['commit.ts', 'toSorted((a, b) => b - a)', 'toSorted().reverse()']
const RECOVERY = 'return decodeRecords<T>(bytes.subarray(0, end))'
const CUTS_LOG: Edit = [
  'record.ts',
  RECOVERY,
  `for (let cut = end; ; cut--) try { ${RECOVERY.replace('end', 'cut')} } catch {}`,
]

const CASES: readonly Case[] = [
  { id: 'damagedByte', step: '2b', mistake: CUTS_LOG },
  { id: 'evenSplit', step: '5b.3', mistake: HALF },
  { id: 'longLog', step: '5b.3', mistake: SORTS_STRINGS },
  { id: 'lateAppend', step: '5b.4', mistake: ['follower.ts', 'if (index > log.lastIndex) ', ''] },
  { id: 'lateAppend', step: '5b.5', mistake: TRUNCATES },
]
/** A reader may make the same mistakes when they return to a file. */
const LATER_CASES: readonly Case[] = ['5b.6', '5b.8', '7d.7'].flatMap((step) => [
  { id: 'evenSplit', step, mistake: HALF },
  { id: 'longLog', step, mistake: SORTS_STRINGS },
  { id: 'lateAppend', step, mistake: TRUNCATES },
])
const WRONG_REPLIES: Readonly<Record<DemonstrationId, RegExp>> = {
  damagedByte: /GET a returned \(nil\)/,
  evenSplit: /could reach only \w, and yet SET x 1 returned OK/,
  longLog: /could reach no other node, and yet SET x 13 returned OK/,
  lateAppend: /GET x returned "old", after SET x new/,
}
const SEEDS = [1, 2, 3, 4, 5, 6]

const write = programFolder()
const workers = new Workers(1)
const replayFolder = temporaryFolder('minikv-harm')
afterAll(async () => {
  await workers.end()
  rmSync(replayFolder, { recursive: true })
})

/** Writes our program with some edits, and returns the options that check it. */
function programWith(step: string, ...edits: readonly Edit[]): CheckOptions {
  const folder = write(programAfter(root, step), edits)
  return { folder, step, replayFolder, isCore: true, only: true, keepsWorkers: true, skipsShrinking: true }
}

/** Returns the edits that give other correct programs: with other election timeouts, and with a second set of files. */
function correctVariants(step: string): readonly (readonly Edit[])[] {
  const ours = programAfter(root, step)
  const fitting = [
    'channel.ts',
    'record.ts',
    'durable.ts',
    ...(hasReached(step, '5b.5') ? ['follower.ts', 'indexes.ts'] : []),
  ]
  const otherFiles = [...otherCoreAt(step)]
    .filter(([file]) => hasReached(step, '7d.7') || fitting.includes(file))
    .map(([file, text]): Edit => [file, ours.get(file) ?? '', text])
  if (!hasReached(step, '5b.3')) return [[], otherFiles]
  const timeouts = ['1 + Math.random() / 4', '2 - Math.random()']
  return [[], otherFiles, ...timeouts.map((factor): Edit[] => [['election.ts', '1 + Math.random()', factor]])]
}

/** Runs a demonstration with each seed, whatever the direct checks say. */
function demonstrate(id: DemonstrationId, options: CheckOptions): Promise<readonly (Failure | undefined)[]> {
  return withProgram(options, workers, async ({ folder, programs: { 'main.ts': program } }) => {
    if ('failure' in program) throw new Error(program.failure.text)
    const worker = workers.processes[0] ?? expect.unreachable()
    const index = DEMONSTRATIONS.findIndex((each) => each.id === id)
    const job = { ...program, folder, index, isDemonstration: true, target: options.step, replayFolder: undefined }
    const failures = []
    for (const seed of SEEDS) failures.push(await worker.run({ ...job, seeds: [seed] }))
    return failures
  })
}

/** Repeats a saved run, as the playground does. */
function watch(replayFile: string | undefined, options: CheckOptions): Promise<Run> {
  return withProgram(options, workers, async ({ folder, programs: { 'main.ts': program } }) => {
    if ('failure' in program) throw new Error(program.failure.text)
    const repeat = readSavedRun(replayFile ?? '') ?? expect.unreachable('the run was not saved')
    expect(repeat.step).toBe(options.step)
    const played = await workers.processes[0]?.play({ ...program, folder, repeat, request: { step: repeat.step } })
    return played?.run ?? expect.unreachable(played?.failure?.text)
  })
}

describe('a demonstration', { timeout: 120_000 }, () => {
  gateRuns('5b.5').for(CASES)(
    '$id at $step ends in a wrong reply, and the same run is harmless after the fix',
    async ({ id, step, mistake }) => {
      const options = programWith(step, mistake)
      const harm = await findHarm(await checkStep(options, workers), options, workers)
      expect(harm?.text).toMatch(WRONG_REPLIES[id])
      const { flags, lines, openMs } = await watch(harm?.replayFile, options)
      const lastReply = lines.findLast(({ kind }) => kind === 'reply' || kind === 'stdout')
      expect(lastReply?.atMs, 'the run opens with the wrong reply shown').toBeLessThanOrEqual(openMs)
      expect(flags.at(-1)?.seen).toMatch(WRONG_REPLIES[id])
      if (id === 'lateAppend') expect(flags.map(({ lesson }) => lesson)).toEqual([LESSONS.keepEntries, undefined])

      const fixed = await watch(harm?.replayFile, programWith(step))
      expect(fixed.flags).toEqual([])
      if (id === 'lateAppend') expect(fixed.lines.findLast(({ kind }) => kind === 'reply')?.text).toBe('"new"')
    },
  )

  test('does not run while another file breaks a clause', { tags: 'exhaustive' }, async () => {
    const options = programWith('5b.5', TRUNCATES, HALF)
    const report = await checkStep(options, workers)
    expect(report.checks.find(({ failure }) => failure)?.failure?.task?.file).toBe('follower.ts')
    expect(await findHarm(report, options, workers)).toBeUndefined()
  })

  test.for([...CASES, ...LATER_CASES])(
    '$id at $step tells its mistake from correct programs with every seed',
    { tags: ['exhaustive'] },
    async ({ id, step, mistake }) => {
      const failures = await demonstrate(id, programWith(step, mistake))
      expect
        .soft(failures.map((failure) => failure?.text))
        .toEqual(SEEDS.map(() => expect.stringMatching(WRONG_REPLIES[id])))
      for (const edits of correctVariants(step))
        expect(await demonstrate(id, programWith(step, ...edits))).toEqual(SEEDS.map(() => undefined))
    },
  )
})

test('a watched check continues past the broken rule, to the wrong reply', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const options = programWith('5b.7', ['election.ts', 'if (!isUpToDate(request, logEndOf(node))) return', ''])
  const { checks } = await checkStep({ ...options, skipsShrinking: false }, workers)
  const { flags, openMs } = await watch(checks.find(({ failure }) => failure)?.failure?.replayFile, options)
  expect(flags).toMatchObject([
    { lesson: LESSONS.recentLog },
    { atMs: openMs, promise: 'an acknowledged write is never lost', seen: expect.stringContaining('GET x returned') },
  ])
})

test('check and next print the harm after their verdict, and save it for the page', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const reader = await readerAt('2b')
  solve(reader)
  edit(reader, 'record.ts', (text) => text.replace(CUTS_LOG[1], CUTS_LOG[2]))
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  const { signal } = new AbortController()
  const expectHarm = () => {
    expect(log.mock.calls.join('\n')).toMatch(/rerun: .*GET a returned \(nil\).*\/run\/minikv-2b-recovery/s)
    const failed = readResult(reader, '2b')?.checks.find(({ failure }) => failure)
    expect(failed?.failure?.harm?.text).toMatch(WRONG_REPLIES.damagedByte)
    log.mockClear()
  }
  expect(await check(reader, { step: undefined, isOurs: false, signal, workers })).toBe(false)
  expectHarm()
  expect(await runNext(reader, undefined, signal)).toBe(1)
  expectHarm()
})
