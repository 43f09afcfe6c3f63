/** `next ID` passes a skippable task with our solution, and never replaces what the reader wrote. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, readSources } from '../../../chapters/commands/minikv/folder.ts'
import { readPosition } from '../../../chapters/commands/minikv/progress/position.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { edit, readerAt, readFolder, savePass, startedAt } from '../core-reader.ts'

async function goTo(root: string, id: string): Promise<readonly string[]> {
  const notices: string[] = []
  const result = await next(root, { target: findStep(id), onNotice: (notice) => void notices.push(notice) })
  expect(result.checkpoint.id).toBe(id)
  return notices
}

const textOf = (root: string, file: string) => readSources(join(root, MINE)).get(file)

gateRuns('3b.4').for([
  { from: '3a.1', to: '3a.3', skipped: ['3a.1 connection.ts'] },
  { from: '3a.4', to: '4a.1', skipped: ['3b.3 connection.ts', '3b.4 pipeline.ts'] },
  { from: '4a.2', to: '5a.4', skipped: ['4b connection.ts', '5a.3 reconnector.ts'] },
  { from: '6c', to: '7a.2', skipped: ['6c shutdown.ts'] },
])('next $to solves the tasks on the way from $from, and says so', async ({ from, to, skipped }) => {
  for (const root of [startedAt(from), await readerAt(from)]) {
    const tasks = skipped.map((key) => key.split(' '))
    expect(await goTo(root, to)).toEqual(tasks.map(([id]) => expect.stringContaining(`skipped the task of ${id}`)))
    for (const [, file = ''] of tasks) expect(textOf(root, file)).toBe(programAfter(root, to).get(file))
    expect(readPosition(root)?.solved).toEqual(expect.arrayContaining(skipped))
  }
})

test("the target's own task stays open, although an earlier one in its file was skipped", async () => {
  const root = await readerAt('3a.1')
  await goTo(root, '3a.3')
  savePass(root)
  await goTo(root, '3b.3')
  expect(textOf(root, 'connection.ts')).toBe(programAfter(root, '3a.1').get('connection.ts'))
})

test("a task in a file with the reader's code is not skipped", async () => {
  const root = await readerAt('3a.4')
  edit(root, 'connection.ts', (text) => `${text}void 'mine'\n`)
  const before = readFolder(root)
  await expect(goTo(root, '4a.1')).rejects.toThrow(/would replace your connection\.ts.*\n.*next 3b\.3 /)
  expect(readFolder(root)).toEqual(before)
})

test('our solution with another format or a comment stays until a skip replaces it, and is then backed up', async () => {
  const root = await readerAt('3a.4')
  const formatted = edit(root, 'connection.ts', (text) => `/*\nI see\n*/\n${text.replaceAll('  ', '\t')}`)
  await goTo(root, '3b.1')
  expect(readFolder(root)['connection.ts']).toBe(formatted)
  expect(await goTo(root, '4a.1')).toContainEqual(expect.stringContaining('connection.ts.mine-backup'))
  expect(textOf(root, 'connection.ts')).toBe(programAfter(root, '4a.1').get('connection.ts'))
  expect(readFolder(root)['connection.ts.mine-backup']).toBe(formatted)
})

test('the advice leads to the very next task, although it could be skipped', async () => {
  await expect(goTo(await readerAt('3a.4'), '5a.4')).rejects.toThrow(/task of 4a\.1.*\n.*next 3b\.3 /)
  await expect(goTo(await readerAt('3a.1'), '4a.1')).rejects.toThrow('Your next task is 3a.1, where you are now.')
})

test("a reader's file that has the name of a task ahead is kept", async () => {
  const root = await readerAt('5a.2')
  edit(root, 'reconnector.ts', () => 'export const mine = 1\n')
  const before = readFolder(root)
  await expect(next(root)).rejects.toThrow(/reconnector\.ts.*Rename yours/)
  expect(readFolder(root)).toEqual(before)
})

test('next finishes a skip that was interrupted before the solutions were written', async () => {
  const root = await readerAt('3a.4')
  const before = readFolder(root)
  await goTo(root, '4a.1')
  const after = readFolder(root)
  edit(root, '.checkpoint.json', (text) => JSON.stringify({ ...JSON.parse(text), isIncomplete: true }))
  edit(root, 'connection.ts', () => before['connection.ts'] ?? '')
  rmSync(join(root, MINE, 'pipeline.ts'))
  await next(root)
  expect(readFolder(root)).toEqual(after)
})
