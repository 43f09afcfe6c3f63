/** A backup is a snapshot of a program and its data. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { encodeRecord } from '#minikv/record'
import { listBackups } from '../../../chapters/commands/minikv/backups/backups.ts'
import { addUser, useData, usersOf } from '../../../chapters/commands/minikv/backups/data-users.ts'
import { folderOfOurCluster } from '../../../chapters/commands/minikv/backups/our-cluster.ts'
import { describeWork } from '../../../chapters/commands/minikv/backups/recommend.ts'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask, startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { claimDirectory } from '../../../chapters/commands/minikv/run-directory.ts'
import { notOnWindows, onlyOnLinux } from '../../harness/windows.ts'
import { edit, readerAt, readFolder, startedAt } from '../core-reader.ts'
import { rootsAfterKills } from './other-process.ts'

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

const FIRST = 'minikv.mine-backup'
const LOGS = ['.data/minikv/log', '.data/minikv-cluster/a/log']
const store = (root: string, text: string) => writeFiles(root, new Map(LOGS.map((log) => [log, text])))
const stored = (root: string) =>
  LOGS.map((log) => (fs.existsSync(join(root, log)) ? fs.readFileSync(join(root, log), 'utf8') : 'nothing'))

function fail(code: string): never {
  throw Object.assign(new Error(code), { code })
}

/** The first backup has the data `first`, and the present program, which is later, has `second`. */
function readerWhoLookedAhead(): string {
  const root = startedAt('1a.2')
  store(root, 'first')
  startAt(root, findStep('1b.1'))
  store(root, 'second')
  return root
}

function noticesOfResume(root: string, name: string): string {
  const notices: string[] = []
  resume(root, name, (notice) => notices.push(notice))
  return notices.join('\n')
}

test('each resume restores the data as it was, and the list says which backups have data', () => {
  const root = readerWhoLookedAhead()
  resume(root, FIRST)
  store(root, 'third')
  resume(root, `${FIRST}-2`)
  expect(stored(root)).toEqual(['second', 'second'])
  fs.rmSync(join(root, '.data'), { recursive: true })
  resume(root, FIRST)
  expect(stored(root)).toEqual(['first', 'first'])
  expect(listBackups(root).slice(0, 2).map(describeWork)).toEqual(['only our code', 'only our code, with data'])
})

test.for([
  ['stays if its code is not there yet', startedAt, 'keys'],
  ['moves into the backup if its code is there', readerAt, 'nothing'],
] as const)('at a start of the current checkpoint, the data %s', async ([, open, left]) => {
  const root = await open('1b.1')
  store(root, 'keys')
  startAt(root, findStep('1b.1'))
  expect(stored(root)).toEqual([left, left])
})

test('resuming the present program keeps the present data, and says so', () => {
  const root = readerWhoLookedAhead()
  resume(root, FIRST)
  store(root, 'newer')
  expect(noticesOfResume(root, FIRST)).toContain('keeps its present data')
  expect(stored(root)).toEqual(['newer', 'newer'])
})

test('the data of a running cluster is neither copied nor replaced', () => {
  const root = readerWhoLookedAhead()
  useData(root, 'minikv-cluster')
  expect(startAt(root, findStep('2a'))).toContain('no copy of .data/minikv-cluster/')
  expect(fs.readdirSync(join(root, `chapters/${FIRST}-2/.saved-data`))).toEqual(['minikv'])
  expect(noticesOfResume(root, FIRST)).toContain(`process ${process.pid} is using .data/minikv-cluster/`)
  expect(stored(root)).toEqual(['first', 'second'])
})

test('a disk that fills up while data is copied changes nothing, and leaves no partial copy', () => {
  const root = readerWhoLookedAhead()
  const state = () => [
    readFolder(root),
    stored(root),
    ...['chapters', '.data'].map((name) => fs.readdirSync(join(root, name))),
  ]
  const before = state()
  const copy = fs.cpSync
  vi.spyOn(fs, 'cpSync').mockImplementation((from, ...rest) => {
    copy(from, ...rest)
    if (String(from).endsWith('minikv-cluster')) fail('ENOSPC')
  })
  for (const command of [() => startAt(root, findStep('2a')), () => resume(root, FIRST)]) {
    expect(command).toThrow('ENOSPC\nYour program was not changed')
    expect(state()).toEqual(before)
  }
})

test('a move is undone even if the disk is full', () => {
  const root = readerWhoLookedAhead()
  const interfere = () => {
    edit(root, 'main.ts', () => 'saved meanwhile')
    vi.spyOn(fs, 'cpSync').mockImplementation(() => fail('ENOSPC'))
  }
  expect(() => resume(root, FIRST, interfere)).toThrow('Your program was not changed')
  expect(stored(root)).toEqual(['second', 'second'])
})

test('data on another disk moves into a backup, and returns', () => {
  const root = readerWhoLookedAhead()
  const rename = fs.renameSync
  const isInData = (path: fs.PathLike) => String(path).startsWith(join(root, '.data'))
  vi.spyOn(fs, 'renameSync').mockImplementation((from, to) =>
    isInData(from) === isInData(to) ? rename(from, to) : fail('EXDEV'),
  )
  syncBuiltinESMExports()
  resume(root, FIRST)
  expect(stored(root)).toEqual(['first', 'first'])
  resume(root, `${FIRST}-2`)
  expect(stored(root)).toEqual(['second', 'second'])
})

test('a backup has the data behind a symlink', () => {
  const root = readerWhoLookedAhead()
  fs.renameSync(join(root, '.data/minikv'), join(root, 'elsewhere'))
  fs.symlinkSync('../elsewhere', join(root, '.data/minikv'))
  resume(root, FIRST)
  resume(root, `${FIRST}-2`)
  expect([stored(root), fs.readdirSync(join(root, 'elsewhere'))]).toEqual([['second', 'second'], ['log']])
})

test.for([
  [FIRST, 'first'],
  ['1a.2', 'nothing'],
  ['1b.2', 'second'],
] as const)(
  'a switch to %s that is killed at any rename can be repeated',
  { timeout: 300_000, tags: 'exhaustive' },
  async ([target, data]) => {
    // A position means that the switch is over, and that `openTask` has gone on to supply the checkpoint.
    const roots = (await rootsAfterKills(readerWhoLookedAhead(), target))
      .slice(0, -1)
      .filter((root) => !readFolder(root)['.checkpoint.json']?.includes('"given"'))
    for (const [renames, root] of roots.entries()) {
      if (target === FIRST) resume(root, FIRST)
      else openTask(root, findStep(target))
      expect(stored(root), `after ${renames} renames`).toEqual([data, data])
      resume(root, `${FIRST}-2`)
      expect(stored(root), `the backup, after ${renames} renames`).toEqual(['second', 'second'])
    }
    expect(roots.length).toBeGreaterThan(4)
  },
)

test('another user’s process can use the data, but not one that has only inherited a user’s ID', () => {
  const root = startedAt('1a')
  const marker = join(root, `.data/minikv-users/minikv/${process.pid}`)
  useData(root, 'minikv')
  vi.spyOn(process, 'kill').mockImplementation(() => fail('EPERM'))
  expect(usersOf(root, 'minikv')).toEqual([String(process.pid)])
  fs.writeFileSync(marker, '')
  fs.utimesSync(marker, 1, 1) // before the computer started
  expect(usersOf(root, 'minikv')).toEqual([])
  if (process.platform !== 'linux') return
  fs.writeFileSync(marker, '1') // another start time
  expect(usersOf(root, 'minikv')).toEqual([])
})

test('our program has its own directory, which starts once as a copy of a log that it can read', () => {
  const root = startedAt('1a')
  vi.spyOn(console, 'error').mockReturnValue()
  const runOursAfter = (log: string | Buffer) => {
    writeFiles(root, new Map([['.data/minikv/store.wal', log]]))
    expect(claimDirectory(root, root, [], true).flags).toEqual(['--dir', '.data/minikv-ours'])
    return fs.readFileSync(join(root, '.data/minikv-ours/store.wal'))
  }
  expect(() => runOursAfter('a format of the reader’s own')).toThrow('ENOENT')
  expect(runOursAfter(encodeRecord('earlier'))).toEqual(encodeRecord('earlier'))
  expect(runOursAfter(encodeRecord('later'))).toEqual(encodeRecord('earlier'))
})

test('our program starts empty if the reader’s log has a name that it would refuse', () => {
  const root = startedAt('1a')
  fs.mkdirSync(join(root, '.data/minikv'), { recursive: true })
  fs.writeFileSync(join(root, '.data/minikv/data.wal'), encodeRecord('mine'))
  claimDirectory(root, root, [], true)
  expect(fs.existsSync(join(root, '.data/minikv-ours'))).toBe(false)
})

test('a program uses the data that its --dir names', () => {
  const root = startedAt('1a')
  const flags = ['--dir=.data/minikv-cluster/a']
  expect(claimDirectory(root, root, flags, true).flags).toEqual(flags)
  expect([usersOf(root, 'minikv'), usersOf(root, 'minikv-cluster')]).toEqual([[], [String(process.pid)]])
})

describe('a run that is typed in another folder', () => {
  test("counts as a user of the book's data, and says nothing", () => {
    const root = startedAt('1a')
    const printed = vi.spyOn(console, 'error').mockReturnValue()
    expect(claimDirectory(root, join(root, MINE), [], false)).toEqual({ cwd: root, flags: [] })
    expect([usersOf(root, 'minikv'), printed.mock.calls]).toEqual([[String(process.pid)], []])
  })

  test.each([
    ['.data/minikv', false],
    ['.data/minikv-ours', true],
  ])("leaves that folder's %s alone, and prints the --dir that opens it", (directory, isOurs) => {
    const root = startedAt('1a')
    const typedIn = join(root, MINE)
    for (const folder of [root, typedIn]) writeFiles(folder, new Map([[`${directory}/log`, folder]]))
    const printed = vi.spyOn(console, 'error').mockReturnValue()
    expect(claimDirectory(root, typedIn, [], isOurs).cwd).toBe(root)
    expect(claimDirectory(root, typedIn, ['--dir', directory], isOurs).cwd).toBe(typedIn)
    claimDirectory(root, root, [], isOurs)
    expect(printed.mock.calls).toEqual([[expect.stringMatching(` --dir ${directory}$`)]])
    expect(fs.readFileSync(join(typedIn, directory, 'log'), 'utf8')).toBe(typedIn)
  })
})

test('a killed process that its parent never reaps no longer uses the data', async (context) => {
  onlyOnLinux(context, 'shows that a process is a zombie')
  const root = startedAt('1a')
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600'])
  onTestFinished(() => void parent.kill())
  const pid = Number(await once(parent.stdout, 'data'))
  addUser(root, 'minikv', pid)
  expect(usersOf(root, 'minikv')).toEqual([String(pid)])
  const statOf = (id?: number) => fs.readFileSync(`/proc/${id}/stat`, 'utf8')
  await vi.waitFor(() => expect(statOf(parent.pid)).toContain('(sleep)'), { timeout: 30_000 }) // the shell would reap it
  process.kill(pid, 'SIGKILL')
  await vi.waitFor(() => expect(statOf(pid)).toContain(') Z '), { timeout: 30_000 })
  expect(usersOf(root, 'minikv')).toEqual([])
})

test('a backup with a dangling link can be resumed', (context) => {
  notOnWindows(context, 'has no symbolic links')
  const root = startedAt('1a.2')
  const link = join(root, 'chapters/minikv/notes.md')
  fs.symlinkSync('../../gone.md', link)
  startAt(root, findStep('1b.1'))
  const copy = fs.cpSync
  vi.spyOn(fs, 'cpSync').mockImplementation((from, ...rest) =>
    fs.existsSync(from) ? copy(from, ...rest) : fail('ENOENT'),
  )
  resume(root, FIRST)
  expect(fs.readlinkSync(link)).toBe('../../gone.md')
})

describe('what our cluster stored inside the reader’s folder up to 0.11.0', () => {
  const [EARLIER, OURS] = ['.data/minikv-cluster/ours', '.data/minikv-cluster-ours']
  const storeIn = (root: string, folder: string, text: string) => writeFiles(root, new Map([[`${folder}/a/log`, text]]))
  const logIn = (root: string, folder: string) => fs.readFileSync(join(root, folder, 'a/log'), 'utf8')

  test('moves out before a backup can take it, and leaves no folder that would keep the reader’s data from returning', () => {
    const root = readerWhoLookedAhead()
    fs.rmSync(join(root, '.data/minikv-cluster'), { recursive: true })
    storeIn(root, EARLIER, 'ours')
    startAt(root, findStep('1a.1'))
    expect(logIn(root, folderOfOurCluster(root))).toBe('ours')
    expect(fs.readdirSync(join(root, `chapters/${FIRST}-2/.saved-data`))).toEqual(['minikv'])
  })

  test('is used where it is while a process may have it open', () => {
    const root = startedAt('1a')
    storeIn(root, EARLIER, 'ours')
    const release = addUser(root, 'minikv-cluster', process.pid)
    expect(folderOfOurCluster(root)).toBe(EARLIER)
    release()
    expect([folderOfOurCluster(root), logIn(root, OURS)]).toEqual([OURS, 'ours'])
  })

  test('replaces no newer data if an old backup brings it back', () => {
    const root = startedAt('1a')
    const warn = vi.spyOn(console, 'error').mockReturnValue()
    storeIn(root, OURS, 'newer')
    storeIn(root, EARLIER, 'older')
    expect([logIn(root, folderOfOurCluster(root)), logIn(root, EARLIER)]).toEqual(['newer', 'older'])
    expect(warn).toHaveBeenCalledWith(expect.stringContaining(`move ${OURS}/ away`))
  })
})
