/** A reader who wrote the core with a release keeps a working program, before and after today's `next`. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, onTestFinished, type TestContext, test } from 'vitest'
import { SITUATIONS } from '#minikv-checks/playground/situations'
import { Playground } from '#minikv-checks/playground.node'
import type { CheckOptions } from '#minikv-checks/report'
import { isBefore } from '#minikv-checks/step-order'
import { checkNameOf, TASKS } from '#minikv-checks/tasks/tasks'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { runRequest } from '../../../chapters/commands/minikv/checking/playground.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { findStep, isOptional } from '../../../chapters/commands/minikv/find-step.ts'
import { type Files, MINE, readSources, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import {
  checkOptionsOf,
  newTasksBehind,
  readPosition,
  tasksIn,
} from '../../../chapters/commands/minikv/progress/position.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { SOURCE } from '../../../chapters/commands/minikv/versions/source.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { releasedReaders } from '../../released/minikv-readers.ts'
import { CORE_RELEASES, commitOf, LAST_RELEASE } from '../../released/releases.ts'
import { edit, readFolder } from '../core-reader.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'
import { ANNOUNCED_TYPE_ERRORS, filesWithTypeErrors } from './type-errors.ts'

const IDS = CHECKPOINTS.filter((checkpoint) => !isOptional(checkpoint)).map(({ id }) => id)
const LAST = '7d.7'
/** Making a release's folders for all checkpoints is slow, so most tests use only these. */
const SAMPLE = ['3a.3', '3b.3', '5b.2', '5b.3', '5b.4', '7b.1', LAST]
const DIRECT_CHECKS = TASKS.map(checkNameOf)

const checkStep = checkStepInWarmWorker()
const positionOf = (root: string) => readPosition(root) ?? expect.fail('the folder has no position')
const refresh = (root: string) => next(root, { target: positionOf(root).checkpoint })

function scratch(): string {
  const folder = temporaryFolder('released-reader')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

/** Returns today's book with a release's folder and progress. */
function updated(readers: string, state: 'started' | 'begun' | 'solved' | 'left', id: string): string {
  const root = scratch()
  cpSync(join(book, SOURCE), join(root, SOURCE), { recursive: true })
  cpSync(join(readers, state, id), root, { recursive: true })
  return root
}

function readersOf(commit: string, context: TestContext, ids: readonly string[] = SAMPLE): string {
  return releasedReaders(commit, ids) ?? context.skip(`the git history lacks release ${commit}`)
}

async function failuresOf(root: string, options: Partial<CheckOptions>): Promise<readonly string[]> {
  const position = positionOf(root)
  const usual = { folder: join(root, MINE), step: position.checkpoint.id, seed: 1, skipsShrinking: true }
  const { checks } = await checkStep({ ...usual, ...checkOptionsOf(book, position), ...options })
  return checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))
}

const ownFailures = new Map<string, readonly string[]>()

/**
 * Runs the position's own checks, once for each program. Most releases left most checkpoints alone, and `checkpoints.ts`
 * runs today's program.
 */
async function ownFailuresOf(root: string): Promise<readonly string[]> {
  const [position, files] = [positionOf(root), readSources(join(root, MINE))]
  if (isDeepStrictEqual(files, programAfter(book, position.checkpoint.id))) return []
  const key = JSON.stringify([checkOptionsOf(book, position), ...files])
  const failures = ownFailures.get(key) ?? (await failuresOf(root, { only: true }))
  ownFailures.set(key, failures)
  return failures
}

/** Returns the exports and the public members in these files, such as `directory.ts syncDirectory`. */
function declarationsOf(files: Files): readonly string[] {
  const declaration = /^export (?:async )?\w+\*? (\w+)|^ {2}(?:readonly |async |get )?(\w+)(?=\??:|\(.*\): )/gm
  return [...files].flatMap(([file, text]) =>
    [...text.matchAll(declaration)].map(([, exported, member]) => `${file} ${exported ?? member}`),
  )
}

/** A release that left minikv alone gave its readers the same files as the one before it. */
const WITH_NEW_FILES = CORE_RELEASES.filter(({ changedMinikv }) => changedMinikv).map(({ commit }) => commit)

gateRuns().describe.for([
  [LAST_RELEASE, 'some', SAMPLE] as const,
  ...WITH_NEW_FILES.map((commit) => [commit, 'all', IDS] as const),
])('a reader of release %s, at %s checkpoints,', { timeout: 900_000 }, ([commit, , ids]) => {
  test('keeps their files, gets new tasks solved, and has no new type error', async (context) => {
    const [readers, programs] = [readersOf(commit, context, ids), scratch()]
    for (const state of ['begun', 'solved'] as const) {
      for (const id of ids) {
        const root = updated(readers, state, id)
        const [position, before] = [positionOf(root), readFolder(root)]
        await refresh(root)
        const after = readSources(join(root, MINE))
        const bytes = readFolder(root)
        for (const { file } of tasksIn(position)) expect(bytes[file], `${id} ${file}`).toBe(before[file])
        for (const { file } of newTasksBehind(position))
          expect(after.get(file), `${id} ${file}`).toBe(programAfter(book, id).get(file))
        const hasTask = tasksIn(position).some(({ checkpoint }) => checkpoint === id)
        if (state === 'solved' || hasTask) writeFiles(join(programs, state === 'begun' ? id : `${id}-solved`), after)
      }
    }
    const announced = ANNOUNCED_TYPE_ERRORS.filter((path) => ids.includes(dirname(path)))
    expect(filesWithTypeErrors(programs)).toEqual(announced)
  })

  test('can still use every given name that the contracts offered, and every member of a view', (context) => {
    const readers = readersOf(commit, context, ids)
    const offered = ids.flatMap((id) => {
      const { 'CONTRACTS.md': contracts = '', ...files } = readFolder(join(readers, 'solved', id))
      const words = new Set(
        contracts
          .match(/`[^`]+`/g)
          ?.join()
          .match(/\w+/g),
      )
      const reachable = [contracts, ...TASKS.map(({ file }) => files[file])].join()
      const imported = new Map(Object.entries(files).filter(([file]) => reachable.includes(`./${file}`)))
      const today = declarationsOf(programAfter(book, id))
      return declarationsOf(imported)
        .filter((name) => name.startsWith('raft-views.ts') || words.has(name.replace(/.* /, '')))
        .map((name) => ({ id, name, isKept: today.includes(name) }))
    })
    expect(offered.map(({ name }) => name)).toContain('directory.ts syncDirectory')
    expect(offered.filter(({ isKept }) => !isKept)).toEqual([])
  })

  test('can run next on the untouched result of start', async (context) => {
    const readers = readersOf(commit, context, ids)
    for (const id of ids) {
      const root = updated(readers, 'started', id)
      expect(await next(root)).toMatchObject({ checkpoint: { id }, hasMoved: true })
      const files = readSources(join(root, MINE))
      expect([...files.keys()].sort(), id).toEqual([...programAfter(book, id).keys()].sort())
      const stubs = [...files.values()].join().match(/(?<=TODO )\S+(?=:)/g) ?? []
      expect(
        stubs.filter((stub) => isBefore(stub, id)),
        id,
      ).toEqual([])
    }
  })
})

gateRuns().describe.each(WITH_NEW_FILES)('a reader of release %s', { timeout: 900_000 }, (commit) => {
  test("can run next on the result of start after minikv's source has changed", async (context) => {
    const root = updated(readersOf(commit, context), 'started', '7b.1')
    const path = join(root, SOURCE, 'raft.ts.txt')
    writeFileSync(path, readFileSync(path, 'utf8').replace('/** ', '/** Reworded. '))
    expect(programAfter(root, '7b.1').get('raft.ts')).toContain('Reworded')
    expect(await next(root)).toMatchObject({ checkpoint: { id: '7b.1' }, hasMoved: true })
  })

  test('can resume a backup, with its position and its data', (context) => {
    const readers = readersOf(commit, context)
    const root = updated(readers, 'left', LAST)
    expect(resume(root, 'minikv.mine-backup')?.id).toBe(LAST)
    const solved = readFolder(join(readers, 'solved', LAST))
    expect(readFolder(root)).toEqual({ ...solved, 'channel.ts': `${solved['channel.ts']}void "mine"` })
    expect(readFileSync(join(root, '.data/minikv/log'), 'utf8')).toBe('keys')
  })

  gateRuns('other').for(['our', 'other'])(
    'passes all direct checks with %s answers, before and after next',
    async (answers, context) => {
      const readers = readersOf(commit, context)
      const root = updated(readers, 'solved', LAST)
      const other = join(readers, 'other-core')
      for (const name of answers === 'other' ? readdirSync(other).filter((each) => each.endsWith('.ts.txt')) : [])
        edit(root, name.replace(/\.txt$/, ''), () => readFileSync(join(other, name), 'latin1'))
      // Up to 0.18.0, the other retry.ts broke its page's rule on the monotonic clock.
      edit(root, 'retry.ts', (text) => text.replaceAll('Date.now()', 'performance.now()'))
      expect(await failuresOf(root, { selects: ({ name }) => DIRECT_CHECKS.includes(name) })).toEqual([])
      await refresh(root)
      const selects: CheckOptions['selects'] = ({ name, step, checkpoint }) =>
        DIRECT_CHECKS.includes(name) || ['2b', '3b.3', '6c', '7a.2'].includes(checkpoint ?? step)
      expect(await failuresOf(root, { selects })).toEqual([])
      expect(filesWithTypeErrors(join(root, 'chapters'))).toEqual([])
    },
  )

  test('sees the same replies in the playground before and after next, and then also the values', {
    tags: 'exhaustive',
  }, async (context) => {
    const root = updated(readersOf(commit, context), 'solved', '5b.3')
    const playground = new Playground()
    onTestFinished(() => playground.close())
    const request = {
      step: '5b.3',
      situation: 'cut-off-leader',
      program: 'mine',
      actions: SITUATIONS['cut-off-leader'].demo,
    } as const
    const play = async () => {
      const { run } = await runRequest(root, playground, { request })
      const replies = run?.lines.filter(({ kind }) => kind === 'reply').map(({ text }) => text)
      return {
        flags: run?.flags,
        replies,
        values: [...new Set(run?.states.flatMap(({ values }) => values?.x ?? []))],
      }
    }
    const before = await play()
    expect(before).toMatchObject({ flags: [], replies: expect.arrayContaining(['OK', '"1"']) })
    await refresh(root)
    expect(await play()).toEqual({ ...before, values: expect.arrayContaining(['1']) })
  })

  test.for(IDS)('passes %s before and after next', { tags: 'exhaustive' }, async (id, context) => {
    const root = updated(readersOf(commit, context, IDS), 'solved', id)
    expect(await ownFailuresOf(root)).toEqual([])
    await refresh(root)
    expect(await ownFailuresOf(root)).toEqual([])
  })
})

describe('a reader of 0.8.0', { timeout: 300_000 }, () => {
  test('gets one notice about the new tasks, and moves on', async (context) => {
    const root = updated(readersOf(commitOf('0.8.0'), context), 'solved', '3b.3')
    const notices: string[] = []
    const onNotice = (notice: string) => void notices.push(notice)
    expect(await next(root, { onNotice })).toMatchObject({ checkpoint: { id: '3b.4' } })
    await next(root, { target: findStep('3b.4'), onNotice })
    expect(notices).toEqual([expect.stringContaining('3a.1 (connection.ts), 3b.3 (connection.ts)')])
    expect(readFolder(root)['pipeline.ts']).toContain('TODO 3b.4')
  })

  test('is asked to rename a file that has the name of a new task, and passes meanwhile', async (context) => {
    const root = updated(readersOf(commitOf('0.8.0'), context), 'solved', '3a.3')
    edit(root, 'connection.ts', () => 'export const mine = 1\n')
    edit(root, 'frames.ts', (text) => `import './connection.ts'\n${text}`)
    const before = readFolder(root)
    await expect(next(root)).rejects.toThrow(/connection\.ts.*Rename yours/)
    expect(readFolder(root)).toEqual(before)
    expect(await failuresOf(root, { selects: ({ step }) => step === '3a' })).toEqual([])
  })

  test('who repairs a damaged position with the offered text gets no new work', async (context) => {
    const root = updated(readersOf(commitOf('0.8.0'), context), 'solved', '5b.2')
    edit(root, '.checkpoint.json', () => '{')
    const message = await next(root).then(String, ({ message }) => message)
    edit(root, '.checkpoint.json', () => /\{ "version".*\}/.exec(message)?.[0] ?? '')
    await refresh(root)
    expect(readSources(join(root, MINE))).toEqual(programAfter(book, '5b.2'))
  })
})
