import { execFile } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { MinikvRuns } from '../../../.vitepress/dev-server/minikv.ts'
import { findMinikvFile } from '../../../.vitepress/dev-server/minikv-program.ts'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { restore, solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { exportMine } from '../../../chapters/commands/minikv/export/export.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, readSources, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { currentStep, fingerprintOfMine, isVerified } from '../../../chapters/commands/minikv/progress/passes.ts'
import { POSITION, repairText } from '../../../chapters/commands/minikv/progress/position.ts'
import { RESULTS, readResult } from '../../../chapters/commands/minikv/progress/results.ts'
import { progressFile, readProgress } from '../../../chapters/commands/progress/progress.ts'
import { argumentsToRun } from '../../harness/bundled-script.ts'
import {
  checkOut,
  edit,
  passAndContinue,
  progressOf,
  readerAt,
  readFolder,
  recordFailure,
  recordRun,
  savePass,
  startedAt,
} from '../core-reader.ts'

const withCode = (bytes: string) => `${bytes}void 'mine'\n`

describe('the progress', () => {
  test('shows a run only for the code that ran, and nothing for the starter', async () => {
    const root = await readerAt('1b.1')
    recordRun(root, 'passed')
    recordRun(root, 'failed', '1a.2')
    const checked = readFolder(root)
    edit(root, 'channel.ts', withCode)
    expect([progressOf(root), isVerified(root, findStep('1a.1'))]).toEqual(['gggf', false])
    checkOut(root, readFolder(startedAt('1a')), true)
    expect(progressOf(root)).toBe('')
    checkOut(root, checked)
    expect(progressOf(root)).toBe('gfgw')
  })

  test.for<[string, (bytes: string) => string, string]>([
    ['other code as written', withCode, 'w'],
    ['a comment and another format as given', (bytes) => `// I see\n${bytes.replaceAll('  ', '\t')}`, 'g'],
  ])('after solve counts %s, and only next stores that', async ([, change, letter]) => {
    const root = await readerAt('1b.1')
    solve(root)
    edit(root, 'channel.ts', change)
    const before = readFolder(root)
    recordRun(root, 'passed')
    expect([progressOf(root), readFolder(root)]).toEqual([`ggg${letter}`, before])
    await passAndContinue(root)
    fs.rmSync(join(root, progressFile))
    expect(progressOf(root)).toBe(`ggg${letter}f`)
  })

  test('keeps a task as written if solve follows its pass, unless that attempt was discarded', async () => {
    const root = await readerAt('1b.1')
    const stub = readFolder(root)
    solve(root)
    edit(root, 'channel.ts', withCode)
    recordRun(root, 'passed')
    solve(root)
    solve(root)
    recordRun(root, 'passed')
    expect(progressOf(root)).toBe('gggw')
    checkOut(root, stub)
    solve(root)
    recordRun(root, 'passed')
    expect(progressOf(root)).toBe('gggg')
  })

  test.for([
    ['keeps', 'a failed edit', (root: string) => edit(root, 'channel.ts', withCode), 'w'],
    ['forgets', 'a return to the stub', (root: string) => restore(root, 'channel.ts'), 'g'],
  ] as const)('%s the credit for a pass after %s, for solve and for start', async ([, , change, letter]) => {
    for (const takesOurs of [true, false]) {
      const root = await readerAt('1b.1')
      edit(root, 'channel.ts', withCode)
      recordRun(root, 'passed')
      change(root)
      recordRun(root, 'failed')
      if (takesOurs) solve(root)
      openTask(root, findStep('2a.1'))
      expect(progressOf(root)).toBe(`ggg${letter}gf`)
    }
  })

  test('loses no result of checks that run at the same time', async () => {
    const [root, script] = [await readerAt('1b.1'), argumentsToRun(join(import.meta.dirname, 'racing-check.ts'))]
    const check = (id: string) => promisify(execFile)(process.execPath, [...script, root, id], { cwd: book })
    await Promise.all(['1a.1', '1a.2', '1a.3'].map(check))
    const exercises = Object.keys(readProgress(root)).filter((key) => key.startsWith('exercise'))
    expect([exercises.length, progressOf(root)]).toEqual([300, 'ffff'])
  }, 120_000)

  test.for([
    ['deleted', (path: string) => fs.rmSync(path)],
    ['damaged', (path: string) => fs.writeFileSync(path, '{')],
  ] as const)('and the page both forget a pass if .progress.json is %s', async ([, change]) => {
    const root = await readerAt('1b.1')
    recordRun(root, 'passed')
    savePass(root)
    const page = new MinikvRuns(root, () => {})
    page.close() // so that it starts no checks
    onTestFinished(() => page.close())
    expect(page.follow()).toMatchObject({ results: { '1b.1': { isCurrent: true } }, running: undefined })
    change(join(root, progressFile))
    const { results, running } = page.follow()
    expect([results, running, progressOf(root)]).toEqual([{}, '1b.1', 'gggf'])
  })
})

test('on a full disk, a save in the page names the reader’s file, and not the lock', async () => {
  const path = 'chapters/minikv/channel.ts'
  const file = findMinikvFile(await readerAt('1b.1'), path)
  const full = vi.spyOn(fs, 'writeFileSync').mockImplementation(() => {
    throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
  })
  onTestFinished(() => full.mockRestore())
  expect(() => file?.replace(file.read().version, '')).toThrow(`${path} can’t be written: the disk is full (ENOSPC)`)
})

describe('next', () => {
  test.for(['record.ts', undefined])('names a failure that blames %s, and keeps it until an edit', async (file) => {
    const root = await readerAt('2a.2')
    solve(root)
    recordFailure(root, '2a.1', file)
    savePass(root)
    const onNotice = vi.fn()
    await next(root, { onNotice }) // appends a stub to record.ts
    expect(onNotice.mock.calls).toEqual([[expect.stringContaining('checkpoint 2a.1 failed')]])
    expect(progressOf(root)).toBe('gggggfgf')
    edit(root, 'record.ts', withCode)
    expect(progressOf(root)).toBe('gggggggf')
  })

  test('forgets a failure of the whole program when it restores an edited given file', async () => {
    const root = await readerAt('1a.2')
    edit(root, 'store.ts', withCode)
    recordFailure(root, '1a.1')
    await next(root)
    expect(progressOf(root)).toBe('ggf')
  })

  test('replaces our files that a checkout has left behind, and backs up none', async () => {
    const [root, later] = [await readerAt('1a.1'), await readerAt('7d.7')]
    checkOut(root, { ...readFolder(later), ...readFolder(root) })
    await next(root, { target: findStep('1b.1'), onNotice: expect.unreachable })
    expect(readFolder(root)).toMatchObject(readFolder(await readerAt('1b.1')))
  })

  test('backs up reformatted given files in one folder, with one notice', async () => {
    const root = await readerAt('1a.2')
    const names = [...readSources(join(root, MINE)).keys()]
    const formatted = names.map((name) => edit(root, name, (bytes) => bytes.replaceAll('  ', '\t')))
    const onNotice = vi.fn()
    await next(root, { onNotice })
    expect(onNotice.mock.calls).toEqual([[expect.stringContaining(`${MINE}/given.mine-backup/`)]])
    expect(names.map((name) => readFolder(root)[`given.mine-backup/${name}.mine-backup`])).toEqual(formatted)
  })

  test('asks for a rename if a refresh brings a given file with the name of one of the reader’s', async () => {
    const root = await readerAt('1a.2')
    edit(root, '.checkpoint.json', (bytes) => bytes.replace('"store.ts"', '"older.ts"'))
    edit(root, 'store.ts', withCode)
    const before = readFolder(root)
    await expect(next(root, { target: findStep('1a.2') })).rejects.toThrow(/store\.ts.*Rename yours/)
    expect(readFolder(root)).toEqual(before)
  })

  test('offers a text that repairs a lost position', async () => {
    const root = await readerAt('5b.2')
    const before = fingerprintOfMine(root)
    for (const path of [POSITION, progressFile]) fs.rmSync(join(root, path))
    const message = await next(root).then(String, String)
    fs.writeFileSync(join(root, POSITION), /\{.*\}/.exec(message)?.[0] ?? '')
    await next(root, { target: findStep('5b.2'), onNotice: expect.unreachable })
    expect([currentStep(root).id, fingerprintOfMine(root)]).toEqual(['5b.2', before])
  })

  test('keeps the given tasks apart from the written ones after such a repair', async () => {
    const root = await readerAt('1b.2')
    recordRun(root, 'passed')
    await passAndContinue(root)
    fs.writeFileSync(join(root, POSITION), repairText(root).replace('5b.2', '2a.1'))
    recordRun(root, 'failed')
    expect(progressOf(root)).toBe('ggggwf')
    await next(root, { target: findStep('2a.1') })
    fs.rmSync(join(root, progressFile))
    expect(progressOf(root)).toBe('ggggwf')
  })

  test('checks a task again if its pass was saved ahead of the position, without the direct check', {
    timeout: 120_000,
    tags: 'exhaustive',
  }, async () => {
    const root = await readerAt('1b.1')
    solve(root)
    const files = fingerprintOfMine(root)
    savePass(root, findStep('1b.2'))
    await passAndContinue(root)
    expect(fingerprintOfMine(root)).toBe(files)
    expect(await next(root)).toMatchObject({ hasMoved: false, failed: { step: '1b.2' } })
  })

  test('checks a task again if 0.8.0 saved its pass, which still opens', async () => {
    const root = await readerAt('1b.1')
    const checks = [{ step: '1b', checkpoint: '1b.1', name: 'it works', state: 'passed' }]
    const saved = JSON.stringify({ files: fingerprintOfMine(root), checks })
    writeFiles(join(root, RESULTS), new Map([['1b.1.json', saved]]))
    expect(readResult(root, '1b.1')?.checks).toEqual(checks)
    expect(await next(root)).toMatchObject({ hasMoved: false, failed: { step: '1b.1' } })
  }, 120_000)
})

test('export names the unfinished task that fails the earlier steps, and blames no finished one', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async ({ signal }) => {
  const root = await readerAt('2a.1')
  const log = vi.spyOn(console, 'log').mockReturnValue()
  onTestFinished(() => log.mockRestore())
  const exporting = () => exportMine(root, { name: 'out', cwd: root, allowsDowngrade: false, signal })
  await expect(exporting()).rejects.toThrow(/task of checkpoint 2a\.1, or run npm run minikv solve$/)
  solve(root)
  edit(root, 'channel.ts', () => '')
  await expect(exporting()).rejects.toThrow(/To see what fails, run npm run minikv check$/)
})
