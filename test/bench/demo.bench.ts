/** How soon `npm run chapter 5` begins, with and without `mine`, beside an earlier commit. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import type { Case, Table } from './measure.ts'
import { checkOut, copyAt } from './minikv-checks.ts'

const root = join(import.meta.dirname, '../..')

const COMMAND = ['chapters/commands/launch.mjs', 'chapters/commands/run.ts', '5']
const FIRST_SCENE = '1. Leader election'

/** The differences are tenths of a second. */
export const ROUNDS = 5

export function tables(): readonly Table[] {
  return [tableWith([])]
}

export function against(_root: string, commit: string): readonly Table[] {
  const earlier = caseOf(`npm run chapter 5, at ${commit}`, () => checkOut(root, commit))
  return [tableWith([{ ...earlier, isOfEarlierCommit: true }])]
}

function tableWith(baselines: readonly Case[]): Table {
  const mineBefore = (id: string) => caseOf(`npm run chapter 5 mine, before ${id}`, () => readerAt(id), 'mine')
  return {
    title: 'Time to the first scene of chapter 5',
    note: "Until its heading, which is the first line without mine. npm's own start is left out.",
    unit: 's',
    digits: 2,
    turns: 3,
    cases: [...baselines, caseOf('npm run chapter 5', () => readerAt('5a.7')), mineBefore('5a.7'), mineBefore('7e')],
  }
}

function readerAt(id: string): string {
  const copy = copyAt(root, findStep(id))
  process.once('exit', () => rmSync(copy, { recursive: true }))
  return copy
}

function caseOf(name: string, makeBook: () => string, ...args: readonly string[]): Case {
  let book: string | undefined
  const measure = async () => {
    if (book === undefined) {
      book = makeBook()
      await secondsToFirstScene(book, args) // fills tsx's cache, as a reader's earlier runs do
    }
    return secondsToFirstScene(book, args)
  }
  return { name, hasOwnProcesses: true, measure }
}

async function secondsToFirstScene(cwd: string, args: readonly string[]): Promise<number> {
  const startMs = performance.now()
  const child = spawn(process.execPath, [...COMMAND, ...args], { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  try {
    for await (const line of createInterface({ input: child.stdout }))
      if (line === FIRST_SCENE) return (performance.now() - startMs) / 1_000
    throw new Error(`the demo in ${cwd} ended without printing "${FIRST_SCENE}"`)
  } finally {
    child.kill()
    await exited
  }
}
