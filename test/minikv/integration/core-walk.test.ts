/** A reader goes from the starter to step 7e with `next` and `solve`. `checkpoints.ts` checks the resulting code. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { TASKS, tasksOf } from '#minikv-checks/tasks/tasks'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { readersFiles } from '../../../chapters/commands/minikv/core/ownership.ts'
import { restore, solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { FINISHING_STEP } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, readSources, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { edit, lostLines, readerAt, readFolder, savePass, startedAt } from '../core-reader.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'
import { ANNOUNCED_TYPE_ERRORS, filesWithTypeErrors } from './type-errors.ts'

const NOTE = '// a line of the reader\n'

const checkStep = checkStepInWarmWorker()

function withoutNotes(folder: string): ReadonlyMap<string, string> {
  return new Map([...readSources(folder)].map(([name, text]) => [name, text.replace(NOTE, '')]))
}

test("next leads through all checkpoints, and rewrites none of the reader's text", {
  timeout: 900_000,
}, async () => {
  const root = startedAt('1a')
  const folder = join(root, MINE)
  for (const checkpoint of CHECKPOINTS) {
    const { id } = checkpoint
    const before = readFolder(root)
    expect(await next(root, { onNotice: expect.unreachable })).toMatchObject({ checkpoint, hasMoved: true })
    const after = readFolder(root)
    const files = tasksOf(id).map(({ file }) => file)
    for (const file of readersFiles(checkpoint)) {
      if (files.includes(file)) expect(lostLines(before[file] ?? '', after[file]), `${id} ${file}`).toEqual([])
      else expect(after[file], `${id} ${file}`).toBe(before[file])
    }
    writeFiles(join(root, 'supplied', id), readSources(folder))
    if (files.length === 0) continue

    solve(root)
    for (const file of files) edit(root, file, (bytes) => NOTE + bytes)
    expect(withoutNotes(folder), id).toEqual(programAfter(book, id))
    savePass(root)
  }
  expect(withoutNotes(folder)).toEqual(programAfter(book, FINISHING_STEP.id))
  expect(filesWithTypeErrors(join(root, 'supplied'))).toEqual(ANNOUNCED_TYPE_ERRORS)
})

test.for(TASKS.map(({ checkpoint, file }) => [checkpoint, file] as const))(
  'task %s fails until %s is solved',
  { tags: 'exhaustive', timeout: 120_000 },
  async ([step, file]) => {
    const root = await readerAt(step)
    const isUnwritten = readFolder(root)[file]?.includes(`TODO ${step}:`)
    solve(root)
    restore(root, file)
    const options = { step, only: true, isCore: true, skipsShrinking: true, skipsRepeating: false }
    const { checks } = await checkStep({ folder: join(root, MINE), ...options })
    const { failure } = checks.find(({ state }) => state === 'failed') ?? {}
    expect([failure?.task?.file, failure?.isUnwritten === true]).toEqual([file, isUnwritten])
  },
)
