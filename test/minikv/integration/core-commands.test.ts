/** `next` and `solve` lose none of the reader's text, and the progress tells written from given. No check runs here. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { restore, solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { withStubs } from '../../../chapters/commands/minikv/core/stub.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { currentStep, fingerprintOfMine, recordReport } from '../../../chapters/commands/minikv/progress/passes.ts'
import { POSITION, readPosition } from '../../../chapters/commands/minikv/progress/position.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { formatCount, minikvProgress } from '../../../chapters/commands/progress/chapter-progress.ts'
import { readProgress } from '../../../chapters/commands/progress/progress.ts'
import { edit, lostLines, readerAt, readFolder, savePass, startedAt } from '../core-reader.ts'
import { rootsAfterKills } from './other-process.ts'

afterEach(() => void vi.restoreAllMocks())

const to = (id: string) => ({ target: findStep(id) })
const withNote = (bytes: string) => `${bytes}// mine\n`

/** The next checkpoint changes given files, creates `durable.ts`, and appends a stub to `record.ts`. */
async function readerBefore2b(style: (bytes: string) => string = withNote): Promise<string> {
  const root = await readerAt('2a.2')
  solve(root)
  edit(root, 'record.ts', style)
  savePass(root)
  return root
}

describe('next', () => {
  test.for<[string, (bytes: string) => string]>([
    ['CRLF and a BOM', (bytes) => `\xef\xbb\xbf${bytes.replaceAll('\n', '\r\n')}`],
    ['Windows-1252', (bytes) => `// caf\xe9\n${bytes}`],
    [
      'tabs, double quotes and no last line ending',
      (bytes) => `${bytes.replaceAll('  ', '\t').replaceAll("'", '"')}// end`,
    ],
    ['the new name in a comment', (bytes) => `${bytes}/*\nexport function recoverRecords() {}\n*/\n`],
  ])('appends one stub to a file with %s, even if it runs twice', async ([, style]) => {
    const root = await readerBefore2b(style)
    const before = readFolder(root)['record.ts'] ?? ''
    await next(root, to('2b'))
    const after = readFolder(root)
    expect(after['record.ts']?.slice(0, before.length)).toBe(before)
    const added = after['record.ts']?.slice(before.length) ?? ''
    expect(added.match(/TODO.*'/g)).toEqual(["TODO 2b: write recoverRecords in record.ts'"])
    expect(new Set(added.match(/\r?\n/g))).toEqual(new Set(before.match(/\r?\n/g)))
    expect((await next(root, to('2b'))).hasMoved).toBe(false)
    expect(readFolder(root)).toEqual(after)
  })

  test('adds only the imports and constants that a new stub needs and the file lacks', () => {
    const ours = `import { a, b, unused } from './x.ts'\n\nconst LIMIT = 1\n\nexport function recoverRecords(): number {\n  return a + b + LIMIT\n}\n`
    const mine = 'import {\n\ta,\n} from "./x.ts"; // why\nlet mine;\n'
    const text = withStubs('record.ts', mine, ours, ['recoverRecords'])
    expect(text).toContain("// why\nimport { b } from './x.ts'\nlet mine;\n\nconst LIMIT = 1\n\nexport function")
    expect(lostLines(mine, text)).toEqual([])
  })

  test.for<[string, string, (bytes: string) => string, RegExp]>([
    ['UTF-16', 'record.ts', (bytes) => Buffer.from(bytes, 'utf16le').toString('latin1'), /record\.ts.*UTF-16/],
    ['a syntax error', 'record.ts', (bytes) => `${bytes}{`, /record\.ts.*Unexpected token \(\d+/],
    ['a helper with the new name', 'record.ts', (bytes) => `${bytes}let recoverRecords`, /rename it/],
    ['a file with a given name', 'directory.ts', withNote, /directory\.ts.*Rename yours/],
    ['a damaged position', '.checkpoint.json', (bytes) => `<<<<<<<${bytes}`, /checkpoint\.json is damaged/],
    ['a newer position', '.checkpoint.json', () => '{ "version": 2 }', /version 2.*newer book/],
    ['a path in the position', '.checkpoint.json', (bytes) => bytes.replace('"main', '"../main'), /file names/],
  ])('changes nothing, and says why, after %s', async ([, name, change, message]) => {
    const root = await readerBefore2b()
    edit(root, name, change)
    if (name.endsWith('.ts')) savePass(root)
    const before = readFolder(root)
    await expect(next(root)).rejects.toThrow(message)
    expect(readFolder(root)).toEqual(before)
  })

  test('neither goes back nor skips a task', async () => {
    const root = await readerBefore2b()
    edit(root, 'main.ts', withNote)
    const before = readFolder(root)
    await expect(next(root, to('1b'))).rejects.toThrow('You are at 2a.2, past 1b.1')
    await expect(next(root, to('3a.3'))).rejects.toThrow('The task of 2b comes before 3a.3')
    expect(readFolder(root)).toEqual(before)
  })

  test('and solve leave a program without a position alone', async () => {
    const root = startedAt('2b')
    edit(root, 'log.ts', withNote)
    const before = readFolder(root)
    await expect(next(root)).rejects.toThrow(/start 2b\n {2}npm run minikv next/)
    expect(() => solve(root)).toThrow('Nothing was changed')
    expect(readFolder(root)).toEqual(before)
  })

  test('begins on the starter of version 0.7.0', async () => {
    const root = startedAt('1a')
    const comment = '  // Step 1a: read commands from standard input, and print their replies.\n'
    edit(root, 'main.ts', (bytes) => bytes.replace(/(?: {2}\/\/.*\n)+/, comment))
    expect((await next(root, to('1b'))).checkpoint.id).toBe('1b.1')
  })

  test('backs up an edited given file, but not one that has only other line endings', async () => {
    const root = await readerAt('1a.2')
    const edited = edit(root, 'main.ts', withNote)
    edit(root, 'prompt.ts', (bytes) => bytes.replaceAll('\n', '\r\n'))
    const onNotice = vi.fn()
    await next(root, { ...to('1b'), onNotice })
    expect(onNotice.mock.calls).toEqual([[expect.stringContaining(`${MINE}/main.ts.mine-backup`)]])
    expect(readFolder(root)['main.ts.mine-backup']).toBe(edited)
  })

  test('changes nothing if the disk is full at any write', async () => {
    const root = await readerBefore2b()
    const [before, write] = [readFolder(root), fs.writeFileSync]
    let room = 0
    for (; readPosition(root)?.checkpoint.id !== '2b' && room < 20; room++) {
      expect(readFolder(root)).toEqual(before)
      let writes = 0
      vi.spyOn(fs, 'writeFileSync').mockImplementation((path, data, options) => {
        if (!String(path).includes('.draft-') || writes++ < room) return write(path, data, options)
        write(path, '')
        throw new Error('ENOSPC')
      })
      await next(root).catch(({ message }) => expect(message).toMatch(/ENOSPC\nNo file was changed/))
    }
    expect([room > 4, currentStep(root).id]).toEqual([true, '2b'])
  })

  test('finishes after a kill at any rename, although the dead process has left its lock', async () => {
    const results = []
    for (const root of await rootsAfterKills(await readerBefore2b(), 'next')) {
      await next(root, to('2b'))
      results.push(readFolder(root))
    }
    expect(results.length).toBeGreaterThan(5)
    for (const result of results) expect(result).toEqual(results.at(-1))
  }, 300_000)

  test('names the backup of an edit in the run after an interrupted one', async () => {
    const root = await readerBefore2b()
    fs.writeFileSync(join(root, MINE, 'old.ts.mine-backup'), '')
    fs.utimesSync(join(root, MINE, 'old.ts.mine-backup'), 1, 1)
    edit(root, 'main.ts', (text) => `${text}// mine\n`)
    const rename = fs.renameSync
    const spy = vi.spyOn(fs, 'renameSync').mockImplementation((from, path) => {
      rename(from, path)
      if (String(path).endsWith('main.ts')) throw Object.assign(new Error('full'), { code: 'ENOSPC' })
    })
    syncBuiltinESMExports()
    try {
      await expect(next(root)).rejects.toThrow(/Run the command again.*\nFree some disk space/)
    } finally {
      spy.mockRestore()
      syncBuiltinESMExports()
    }
    const onNotice = vi.fn()
    await next(root, { onNotice })
    expect(onNotice.mock.calls).toEqual([[expect.stringMatching(/interrupted.*main\.ts\.mine-backup$/)]])
  })

  test('keeps a save that arrives while it writes', async () => {
    const root = await readerBefore2b()
    const write = fs.writeFileSync
    vi.spyOn(fs, 'writeFileSync').mockImplementation((path, data, options) => {
      write(path, data, options)
      if (String(path).includes('.draft-')) write(join(root, MINE, 'record.ts'), '// newer')
    })
    await expect(next(root)).rejects.toThrow('record.ts was saved at the same moment')
    expect(readFolder(root)['record.ts']).toBe('// newer')
  })

  test('moves once if two run at the same time', async () => {
    const root = await readerBefore2b()
    const results = await Promise.allSettled([next(root), next(root)])
    expect([results.map(({ status }) => status), currentStep(root).id]).toEqual([['fulfilled', 'rejected'], '2b'])
  })

  test('leaves every file to a reader who has begun step 7e', async () => {
    const root = await readerAt('7d.7')
    const edited = edit(root, 'store.ts', withNote)
    savePass(root)
    expect((await next(root)).checkpoint.id).toBe('7e')
    expect(() => solve(root, 'election.ts')).toThrow('yours to design')
    expect(readFolder(root)['store.ts']).toBe(edited)
  })
})

test("solve and restore replace only the named file, and back up each of the reader's versions once", async () => {
  const root = await readerBefore2b()
  await next(root)
  const atStart = readFolder(root)
  const attempt = edit(root, 'record.ts', (bytes) => `${bytes}// caf\xe9\n`)
  for (const name of ['record.ts', `${MINE}/record.ts`]) solve(root, name)
  expect(() => solve(root, 'log.ts')).toThrow(/"log\.ts" is not one of your files.*\n.*channel\.ts/)
  expect(restore(root, 'record.ts').slice(1)).toEqual([`Its latest backup is ${MINE}/record.ts.mine-backup`])
  expect(readFolder(root)).toEqual({ ...atStart, 'record.ts.mine-backup': attempt })
  const annotated = edit(root, 'record.ts', () => `${programAfter(root, '2b').get('record.ts')}// a note\n`)
  expect(restore(root, 'record.ts').slice(1)).toEqual([`Your version is saved as ${MINE}/record.ts.mine-backup-2`])
  expect(readFolder(root)['record.ts.mine-backup-2']).toBe(annotated)
})

test('start backs up the position and removes it, even a damaged one', async () => {
  const root = await readerBefore2b()
  edit(root, '.checkpoint.json', () => '{')
  startAt(root, findStep('1a'))
  expect(fs.existsSync(join(root, POSITION))).toBe(false)
  expect(fs.readFileSync(join(root, `${MINE}.mine-backup/.checkpoint.json`), 'utf8')).toBe('{')
})

describe('the progress', () => {
  const countOf = (root: string) => /\((.*)\)/.exec(formatCount(minikvProgress(readProgress(root)), ''))?.[1]
  function record(root: string, ids: readonly string[], failure?: { text: string; isUnwritten?: boolean }): void {
    const result = failure ? ({ state: 'failed', failure } as const) : ({ state: 'passed' } as const)
    const checks = ids.map((id) => ({ step: findStep(id).stepId, checkpoint: id, name: 'it works', ...result }))
    recordReport(root, { step: ids.at(-1) ?? '', passed: !failure, checks }, fingerprintOfMine(root))
  }

  test('counts plumbing and solved tasks as given, also in a new clone, and never passes the position', async () => {
    const root = startedAt('1a')
    await next(root, to('1b.1'))
    savePass(root)
    await next(root)
    solve(root)
    fs.rmSync(join(root, '.progress.json'))
    record(root, ['1a.1', '1a.2', '1a.3', '1b.1', '1b.2', '2a.1'])
    expect([countOf(root), currentStep(root).id]).toEqual(['1 written, 4 given', '1b.2'])
  })

  test('start says first that the page’s tasks need next', () => {
    expect(startAt(startedAt('1a.3'), findStep('5a.6'))).toMatch(/^.*run npm run minikv next/)
  })

  test('keeps what was written before a start, and credits nothing that it skips', () => {
    const root = startedAt('1a.3')
    record(root, ['1a.1', '1a.2', '1a.3'])
    expect(countOf(root)).toBe('1 written, 2 given')
    expect(startAt(root, findStep('2a'))).toContain('Your progress keeps')
    expect(countOf(root)).toBe('1 written, 4 given')
    expect(startAt(root, findStep('1a.2'))).toContain('Your progress from 1a.2 on begins again')
    expect(countOf(root)).toBe('0 written, 1 given')
  })

  test('loses a pass to a regression, but not to an unwritten stub', async () => {
    const root = await readerAt('1b.1')
    record(root, ['1a.2'], { text: 'TODO', isUnwritten: true })
    expect(countOf(root)).toBe('0 written, 3 given')
    record(root, ['1a.2'], { text: 'wrong' })
    expect(countOf(root)).toBe('0 written, 2 given')
  })
})
