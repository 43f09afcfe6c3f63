/** A temporary copy of the book, for tests of a reader who writes the core. */
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { root as book } from '../../chapters/commands/files/root.ts'
import { startAt } from '../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../chapters/commands/minikv/core/next.ts'
import { findStep, recordOf, spanOf } from '../../chapters/commands/minikv/find-step.ts'
import { MINE, writeFiles } from '../../chapters/commands/minikv/folder.ts'
import { currentStep, fingerprintOfMine, recordReport } from '../../chapters/commands/minikv/progress/passes.ts'
import { saveResults } from '../../chapters/commands/minikv/progress/results.ts'
import { CHECKPOINTS, type Step } from '../../chapters/commands/minikv/steps.ts'
import { SOURCE } from '../../chapters/commands/minikv/versions/source.ts'
import { readProgress } from '../../chapters/commands/progress/progress.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** Returns the root of a copy after `npm run minikv start`. It lasts until the end of the test. */
export function startedAt(id: string): string {
  const root = temporaryFolder('minikv-core')
  onTestFinished(() => rmSync(root, { recursive: true }))
  cpSync(join(book, SOURCE), join(root, SOURCE), { recursive: true })
  startAt(root, findStep(id))
  return root
}

/** Like `startedAt`, and then runs `next`. */
export async function readerAt(id: string): Promise<string> {
  const root = startedAt(id)
  await next(root)
  return root
}

/** Links the book's pages into a copy, and returns its root. */
export function withPages(root: string): string {
  symlinkSync(join(book, 'docs'), join(root, 'docs'), 'junction')
  return root
}

/** Returns all files in the reader's folder, with one character for each byte. */
export function readFolder(root: string): Readonly<Record<string, string>> {
  const folder = join(root, MINE)
  return Object.fromEntries(filesBelow(folder).map((name) => [name, readFileSync(join(folder, name), 'latin1')]))
}

/** Changes a file in the reader's folder, in the format of `readFolder`, and returns its new bytes. */
export function edit(root: string, name: string, change: (bytes: string) => string): string {
  const bytes = change(readFolder(root)[name] ?? '')
  writeFileSync(join(root, MINE, name), bytes, 'latin1')
  return bytes
}

/** Saves a pass of a checkpoint, by default the current one, as the watcher would, so that `next` runs no checks. */
export function savePass(root: string, { id, stepId }: Step = currentStep(root)): void {
  const checks = [{ step: stepId, checkpoint: id, name: 'it works', state: 'passed' } as const]
  saveResults(root, { step: id, passed: true, checks }, fingerprintOfMine(root))
}

/** Records a run in which the earlier checkpoints pass, and this one, by default the current one, has this result. */
export function recordRun(root: string, state: 'passed' | 'failed', step: string = currentStep(root).id): void {
  const checks = CHECKPOINTS.slice(0, spanOf(findStep(step)).last + 1).map(
    ({ id, stepId }) =>
      ({ step: stepId, checkpoint: id, name: 'it works', state: id === step ? state : 'passed' }) as const,
  )
  recordReport(root, { step, passed: state === 'passed', checks }, fingerprintOfMine(root))
}

/** Returns the lines of `before` that `after` doesn't have in the same order. */
export function lostLines(before: string, after = ''): readonly string[] {
  const lines = after.split('\n')
  let from = 0
  return before.split('\n').filter((line) => {
    const at = lines.indexOf(line, from)
    if (at >= 0) from = at + 1
    return at < 0
  })
}

/** Records a run in which only this checkpoint runs, and fails. Its report may blame a file. */
export function recordFailure(root: string, step: string, file?: string): void {
  const failure = { text: 'wrong', ...(file !== undefined && { task: { checkpoint: step, file } }) }
  const check = { step: findStep(step).stepId, checkpoint: step, name: 'it works', state: 'failed', failure } as const
  recordReport(root, { step, passed: false, checks: [check] }, fingerprintOfMine(root))
}

export type Folder = ReturnType<typeof readFolder>

/** Returns a letter for each checkpoint that has a record: written, given or failed. */
export function progressOf(root: string): string {
  const progress = readProgress(root)
  const records = CHECKPOINTS.flatMap((checkpoint) => recordOf(progress, checkpoint) ?? [])
  return records.map(({ state, isGiven }) => (state === 'failed' ? 'f' : isGiven ? 'g' : 'w')).join('')
}

/** Like `git checkout`, it leaves the files that the copy lacks, unless it `cleans`. */
export function checkOut(root: string, copy: Folder, cleans = false): void {
  if (cleans) rmSync(join(root, MINE), { recursive: true })
  const files = Object.entries(copy).map(([name, bytes]) => [name, Buffer.from(bytes, 'latin1')] as const)
  writeFiles(join(root, MINE), new Map(files))
}

export async function passAndContinue(root: string): Promise<void> {
  savePass(root)
  await next(root)
}
