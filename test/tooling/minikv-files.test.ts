/** The reader's minikv folder: what replaces it, what keeps it, and which steps it has passed. */
import fs, { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { StepReport } from '#minikv-checks/report'
import { backupNames } from '../../chapters/commands/minikv/backups/backups.ts'
import { resume } from '../../chapters/commands/minikv/backups/resume.ts'
import { startAt } from '../../chapters/commands/minikv/backups/start.ts'
import { formatEnding } from '../../chapters/commands/minikv/checking/print.ts'
import { checkpointsOf, findStep, progressKeyOf } from '../../chapters/commands/minikv/find-step.ts'
import { MINE, readSources, writeFiles } from '../../chapters/commands/minikv/folder.ts'
import {
  currentStep,
  fingerprintOfMine,
  isAtRest,
  isVerified,
  recordReport,
  stepToCheck,
} from '../../chapters/commands/minikv/progress/passes.ts'
import { STEPS, type Step } from '../../chapters/commands/minikv/steps.ts'
import { compareWithOurs } from '../../chapters/commands/minikv/versions/compare.ts'
import { newReadersProgramAfter, programAfter, programBefore } from '../../chapters/commands/minikv/versions/program.ts'
import { SOURCE } from '../../chapters/commands/minikv/versions/source.ts'
import { readProgress, storeOutcome } from '../../chapters/commands/progress/progress.ts'
import { importFromFolder } from '../../chapters/update/from-folder.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const book = join(import.meta.dirname, '../..')
const WORK = { 'main.ts': '// mine\r\n', 'raft/log.ts': 'export {}\n', 'notes.txt': Buffer.from([0xff, 0xfe, 0]) }

/** Returns a copy of the book in which the reader has added these files to the starter. */
function copyWith(files: Record<string, string | Buffer> = {}): string {
  const root = temporaryFolder('minikv')
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const folder of [SOURCE, 'chapters/commands/minikv'])
    cpSync(join(book, folder), join(root, folder), { recursive: true })
  writeFiles(root, new Map(Object.entries({ 'package.json': '{ "imports": {} }', 'chapters/tsconfig.json': '' })))
  writeFiles(join(root, MINE), new Map([...programBefore(book, '1a'), ...Object.entries(files)]))
  return root
}

/** Returns the whole steps whose record is a pass. */
function passedSteps(root: string): readonly Step[] {
  return STEPS.filter((step) => readProgress(root)[progressKeyOf(step)]?.state === 'passed')
}

function expectWork(folder: string): void {
  for (const [name, content] of Object.entries(WORK))
    expect(readFileSync(join(folder, name))).toEqual(Buffer.from(content))
}

/**
 * Returns a report with one check for each checkpoint of these steps or checkpoints. The first is the one that was
 * checked. Of a step that fails, only the first checkpoint runs.
 */
function reportOf(states: Record<string, 'passed' | 'failed' | 'skipped'>): StepReport {
  const checks = Object.entries(states).flatMap(([id, state]) =>
    checkpointsOf(findStep(id)).map((checkpoint, index) => ({
      step: checkpoint.stepId,
      checkpoint: checkpoint.id,
      name: 'it works',
      state: state === 'failed' && index > 0 ? 'skipped' : state,
    })),
  )
  return { step: Object.keys(states)[0] ?? '', passed: checks.every(({ state }) => state === 'passed'), checks }
}

function record(root: string, states: Parameters<typeof reportOf>[0], isPartial = false): string {
  recordReport(root, reportOf(states), fingerprintOfMine(root), isPartial)
  return currentStep(root).id
}

describe('starting at a step', () => {
  test('backs up every file, never into an earlier backup, and leaves hidden files in place', () => {
    const root = copyWith({ ...WORK, '.git/HEAD': 'mine' })
    expect(startAt(root, findStep('5b'))).toContain(`saved in ${MINE}.mine-backup/`)
    expect(readSources(join(root, MINE))).toEqual(programBefore(book, '5b'))
    expect([currentStep(root).id, existsSync(join(root, MINE, '.git/HEAD'))]).toEqual(['5b.1', true])
    writeFiles(join(root, MINE), new Map([['plan.md', 'second']]))
    expect(startAt(root, findStep('5b'))).toContain(`saved in ${MINE}.mine-backup-2/`)
    expectWork(join(root, `${MINE}.mine-backup`))
    expect(readFileSync(join(root, `${MINE}.mine-backup-2/plan.md`), 'utf8')).toBe('second')
  })

  test('makes no backup of the starter, and recreates a deleted folder', () => {
    const root = copyWith()
    startAt(root, findStep('2a'))
    rmSync(join(root, MINE), { recursive: true })
    startAt(root, findStep('1a'))
    expect(readdirSync(join(root, 'chapters')).filter((name) => name.startsWith('minikv'))).toEqual(['minikv'])
    expect(readSources(join(root, MINE))).toEqual(programBefore(book, '1a'))
  })
})

describe('a comparison', () => {
  test('shows only the differences, whatever the line endings, and keeps edits in its own folder', () => {
    const ours = programAfter(book, '1b')
    const root = copyWith(Object.fromEntries([...ours].map(([name, text]) => [name, text.replaceAll('\n', '\r\n')])))
    expect(compareWithOurs(root, findStep('1b'))).toContain('Your program is the same.')
    writeFiles(join(root, MINE), new Map([['main.ts', `${ours.get('main.ts')}mine()\n`]]))
    writeFiles(join(root, '.data/minikv-compare/1b'), new Map(Object.entries(WORK)))
    const text = stripVTControlCharacters(compareWithOurs(root, findStep('1b')))
    expect(text.match(/^[-+].*|^\w+\.ts.*/gm)).toEqual(['main.ts', '- mine()'])
    expect(readSources(join(root, '.data/minikv-compare/1b'))).toEqual(ours)
    expectWork(join(root, '.data/minikv-compare/1b.mine-backup'))
  })

  test('numbers the reader’s lines from 1, as an editor does', () => {
    const root = copyWith({ 'main.ts': `mine()\n${programAfter(book, '1b').get('main.ts')}` })
    expect(stripVTControlCharacters(compareWithOurs(root, findStep('1b')))).toContain('@@ your line 1\n- mine()\n')
  })

  test('shows only the changed line of a reformatted file, as the reader has it', () => {
    const ours = Object.fromEntries(programAfter(book, '1b'))
    const compareWith = (main: readonly string[]) =>
      stripVTControlCharacters(compareWithOurs(copyWith({ ...ours, 'main.ts': main.join('\n') }), findStep('1b')))
    const lines = `// This file is yours.\n${ours['main.ts']}`
      .replace(/^ +/gm, '$&$&')
      .replace(/^(import .*)'(.*)'$/gm, '$1"$2";')
      .split('\n')
    expect(compareWith(lines)).toContain('is the same.')
    const text = compareWith(lines.toSpliced(-1, 0, 'mine("a");'))
    expect(text.match(/^[-+].*/gm)).toEqual(['- mine("a");'])
    expect(text).toContain(`@@ your line ${lines.length - 1}\n  ${lines.at(-2)}\n`)
  })

  test('leaves out a file whose lines are only wrapped, unless a comment or an import type differs too', () => {
    const ours = programAfter(book, '5b.3')
    const wrapped = ours.get('commit.ts')?.replace('(log: LeaderLog, ', '(\n  log: LeaderLog,\n  ') ?? ''
    const compareWith = (commit: string) =>
      compareWithOurs(copyWith({ ...Object.fromEntries(ours), 'commit.ts': commit }), findStep('5b.3'))
    expect(wrapped).not.toBe(ours.get('commit.ts'))
    expect(compareWith(wrapped)).toContain('Your program is the same.')
    expect(compareWith(`${wrapped}// mine\n`)).toContain('- // mine')
    expect(compareWith(wrapped.replace('import type', 'import'))).toContain('+ import type')
  })

  test('shows a control character in the reader’s code as text', () => {
    const main = `${programAfter(book, '1b').get('main.ts')}clear('\u001b[2J')\n`
    expect(compareWithOurs(copyWith({ 'main.ts': main }), findStep('1b'))).toContain("clear('\\x1b[2J')")
  })

  test("doesn't miss the listings that only earlier releases need", () => {
    const programs = [programAfter(book, '7d'), newReadersProgramAfter(book, '7d')]
    expect(programs.map((files) => files.get('upgrade.ts')?.includes('any with --join'))).toEqual([true, false])
    for (const files of programs)
      expect(compareWithOurs(copyWith(Object.fromEntries(files)), findStep('7d'))).toContain('is the same.')
  })

  test('only names the files of a program with another design', () => {
    const own = Array.from({ length: 200 }, (_, line) => `mine(${line})\n`).join('')
    const lines = compareWithOurs(copyWith({ 'main.ts': own, 'node.ts': own }), findStep('6c')).split('\n')
    expect(lines.slice(0, 2)).toEqual(['Too different to compare line by line: main.ts', 'Only in yours: node.ts'])
    expect(lines.length).toBeLessThan(14)
  })
})

describe('an update from a folder', () => {
  test('brings the whole program, as a backup if the reader has started one here', () => {
    const [older, newer, started] = [copyWith(WORK), copyWith(), copyWith({ 'main.ts': '// newer' })]
    expect(importFromFolder(older, newer)).toMatch(/Imported your work.*\n {2}chapters\/minikv\//)
    expectWork(join(newer, MINE))
    expect(importFromFolder(older, started)).toMatch(/resume minikv\.mine-backup\n/)
    expectWork(join(started, `${MINE}.mine-backup`))
    expect([...readSources(join(started, MINE))]).toEqual([['main.ts', '// newer']])
    for (const root of [newer, started]) importFromFolder(older, root)
    expect([backupNames(newer), backupNames(started)]).toEqual([[], ['minikv.mine-backup']])
  })

  test('keeps the older progress of minikv with its program, and adds that of the exercises', () => {
    const [older, started] = [copyWith(WORK), copyWith({ 'main.ts': '// newer' })]
    const pass = { state: 'passed', passed: 1, failed: 0 } as const
    for (const key of ['minikv-1a', '1.1']) storeOutcome(older, key, pass, expect.unreachable)
    storeOutcome(started, '1.2', pass, expect.unreachable)
    importFromFolder(older, started)
    expect(Object.keys(readProgress(started))).toEqual(['1.1', '1.2'])
    expect(resume(started, 'minikv.mine-backup')?.id).toBe('1b.1')
  })

  test('brings tests and hidden files, and leaves out the dangling links of an editor', () => {
    const [older, newer] = [copyWith({ ...WORK, '.git/HEAD': 'mine', 'raft/log.test.ts': 'mine' }), copyWith()]
    fs.mkdirSync(join(older, 'chapters/challenges'))
    for (const folder of [MINE, 'chapters/challenges'])
      fs.symlinkSync('reader@laptop', join(older, folder, '.#main.ts'))
    importFromFolder(older, newer)
    expectWork(join(newer, MINE))
    for (const file of ['.git/HEAD', 'raft/log.test.ts'])
      expect(readFileSync(join(newer, MINE, file), 'utf8')).toBe('mine')
  })

  test.each(['cpSync', 'unlinkSync', 'mkdirSync'] as const)(
    'brings the program after any call of %s has failed',
    (name) => {
      const older = copyWith(WORK)
      const real = fs[name]
      for (let failing = 1; ; failing++) {
        const newer = copyWith()
        const spy = vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
          if (spy.mock.calls.length === failing) throw new Error('interrupted')
          return Reflect.apply(real, fs, args)
        })
        try {
          importFromFolder(older, newer)
          return expect(failing).toBeGreaterThan(1)
        } catch (error) {
          expect(String(error)).toContain('interrupted')
        } finally {
          spy.mockRestore()
        }
        const backup = /resume (\S+)/.exec(importFromFolder(older, newer))?.[1]
        if (backup !== undefined) resume(newer, backup)
        expectWork(join(newer, MINE))
      }
    },
  )
})

describe('the current step', () => {
  test('follows passes, and stays when the reader breaks an earlier step or tries a later one', () => {
    const root = copyWith(WORK)
    expect(record(root, { '1b': 'passed', '1a': 'passed' })).toBe('2a.1')
    expect(record(root, { '2b': 'failed', '1a': 'skipped', '1b': 'skipped', '2a': 'skipped' })).toBe('2a.1')
    expect(record(root, { '2a': 'passed', '1a': 'failed', '1b': 'skipped' })).toBe('2a.1')
    expect(passedSteps(root).map(({ id }) => id)).toEqual(['1b'])
  })

  test('moves by checkpoints, and a step has passed only after its last', () => {
    const root = copyWith(WORK)
    expect([record(root, { '1a.1': 'passed' }), passedSteps(root)]).toEqual(['1a.2', []])
    expect(record(root, { '1a.3': 'failed', '1a.1': 'skipped', '1a.2': 'skipped' })).toBe('1a.2')
    expect(record(root, { '1a.3': 'passed', '1a.1': 'passed', '1a.2': 'passed' })).toBe('1b.1')
    expect(passedSteps(root).map(({ id }) => id)).toEqual(['1a'])
  })

  test('starts at the checkpoint that the reader names, also the last of a step', () => {
    const root = copyWith()
    startAt(root, findStep('1a.3'))
    expect([currentStep(root).id, readSources(join(root, MINE))]).toEqual(['1a.3', programAfter(book, '1a.2')])
  })

  test('continues from the whole steps that version 0.4.0 recorded', () => {
    const root = copyWith(WORK)
    const store = (key: string, state: 'passed' | 'failed') =>
      storeOutcome(root, key, { state, passed: 1, failed: 0 }, expect.unreachable)
    store('minikv-1a', 'passed')
    expect(currentStep(root).id).toBe('1b.1')
    store('minikv-3a', 'failed')
    expect([currentStep(root).id, passedSteps(root).map(({ id }) => id)]).toEqual(['3a.1', ['1a']])
  })

  test('keeps the rest of a pass from version 0.4.0 after a failure, but does not take it as verified', () => {
    const root = copyWith(WORK)
    const files = fingerprintOfMine(root)
    storeOutcome(root, 'minikv-1a', { state: 'passed', passed: 1, failed: 0, files }, expect.unreachable)
    expect(isVerified(root, findStep('1a'))).toBe(false)
    expect(record(root, { '1a.2': 'failed', '1a.1': 'skipped' }, true)).toBe('1b.1')
  })

  test('is the first of stage 7 after a pass of 6c from version 0.4.0, but a check stays at 6c until the reader continues', () => {
    const root = copyWith(WORK)
    const files = fingerprintOfMine(root)
    const state = () => [currentStep(root).id, stepToCheck(root).id, isAtRest(root)]
    storeOutcome(root, 'minikv-6c', { state: 'passed', passed: 1, failed: 0, files }, expect.unreachable)
    expect(state()).toEqual(['7a.1', '6c', true])
    writeFiles(join(root, MINE), new Map([['snapshot.ts', '']]))
    expect(state()).toEqual(['7a.1', '6c', false])
    record(root, { '7a.1': 'failed' })
    expect(state()).toEqual(['7a.1', '7a.1', false])
    record(root, { '7d': 'passed', '7a': 'passed', '7b': 'passed', '7c': 'passed' })
    expect(state()).toEqual(['7d.7', '7d.7', true])
  })

  test('stays at the end of 7d until the reader tries the optional step', () => {
    const root = copyWith(WORK)
    const state = () => [currentStep(root).id, stepToCheck(root).id, isAtRest(root)]
    const outcome = { state: 'passed', passed: 1, failed: 0, files: fingerprintOfMine(root) } as const
    storeOutcome(root, 'minikv-7d', outcome, expect.unreachable)
    expect(state()).toEqual(['7d.7', '7d.7', true])
    record(root, { '7e': 'failed', '7d': 'skipped' })
    expect([state(), passedSteps(root).at(-1)?.id]).toEqual([['7e', '7e', false], '7d'])
    record(root, { '7e': 'passed' })
    expect([state(), passedSteps(root).at(-1)?.id]).toEqual([['7e', '7e', true], '7e'])
  })

  test('stays if a whole step fails before the earlier steps have run', () => {
    const root = copyWith(WORK)
    record(root, { '1a': 'passed' })
    const { checks } = reportOf({ '1b.1': 'passed', '1b.2': 'failed', '1a': 'skipped' })
    recordReport(root, { step: '1b', passed: false, checks }, fingerprintOfMine(root))
    expect(currentStep(root).id).toBe('1b.1')
  })

  test('learns no pass from a run with one seed', () => {
    const root = copyWith(WORK)
    record(root, { '1a': 'passed' })
    record(root, { '1b.1': 'passed', '1a': 'failed' })
    expect(record(root, { '1b.1': 'passed', '1a': 'passed' }, true)).toBe('1b.1')
    expect(passedSteps(root)).toEqual([])
  })

  test('is verified only for the code that passed, and is the first again for the starter', () => {
    const root = copyWith(WORK)
    record(root, { '1a': 'passed' })
    expect(isVerified(root, findStep('1a'))).toBe(true)
    writeFiles(join(root, MINE), new Map([['raft/vote.ts', '']]))
    expect([isVerified(root, findStep('1a')), currentStep(root).id]).toEqual([false, '1b.1'])
    rmSync(join(root, MINE), { recursive: true })
    writeFiles(join(root, MINE), programBefore(book, '1a'))
    expect([isVerified(root, findStep('1a')), currentStep(root).id]).toEqual([false, '1a.1'])
  })
})

test('a failure of the greatest size fits in 80 × 24, with its addresses and the place of its lesson', () => {
  const text = [...Array(15).fill('event'), 'Read /05-raft/minikv-repair#rule-follower-commit'].join('\n')
  const replayFile = `${'n'.repeat(44)}.jsonl`
  const failure = { text, seed: 7, filter: 'syncs', place: { file: 'log.ts', line: 3 }, replayFile }
  const checks = [{ step: '2b', name: 'it syncs', state: 'failed', failure } as const]
  const site = { origin: 'http://127.0.0.1:65535', isRunning: false, root: book }
  const subject = { folder: MINE, site, help: `${site.origin}/debugging#minikv`, command: () => 'check' }
  const lines = formatEnding({ step: '3a.1', passed: false, checks }, subject).split('\n')
  expect(lines.slice(-3).join('\n')).toMatch(/^watch: {2}http:\S+:65535\/run\/n+\n.*minikv-repair\.md:\d+.*\nrerun: /)
  expect(lines).toContain('Read http://127.0.0.1:65535/05-raft/minikv-repair#rule-follower-commit')
  expect([lines.length, lines.filter((line) => line.length > 80)]).toEqual([23, []])
})

test('a long failure is shortened to the screen, and ends with its place and its replay', () => {
  const text = Array.from({ length: 40 }, (_, line) => `event ${line}`).join('\n')
  const failure = { text, seed: 7, filter: 'syncs', place: { file: 'log.ts', line: 3 } }
  const checks = [
    { step: '2b', name: 'it syncs', state: 'failed', failure } as const,
    ...reportOf({ '2a.1': 'skipped' }).checks,
  ]
  const subject = { folder: MINE, help: 'the help', command: (step: string, flags: string) => `check ${step} ${flags}` }
  const lines = formatEnding({ step: '2b', passed: false, checks }, subject, { columns: 80, rows: 22 }).split('\n')
  expect([lines.length, lines[0], ...lines.slice(-5)]).toEqual([
    22,
    '✗ it syncs',
    'event 39',
    '',
    'Step 2b fails. See the help',
    'place:  chapters/minikv/log.ts:3',
    'rerun:  check 2b -t "syncs" --seed 7',
  ])
})
