/** Runs a reader's actions in random order, and compares the progress and the stored keys with what that reader expects. */

import fs from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect } from 'vitest'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { filesBelow } from '../../../chapters/commands/files/files.ts'
import { listBackups } from '../../../chapters/commands/minikv/backups/backups.ts'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { currentStep, fingerprintOfMine, isVerified } from '../../../chapters/commands/minikv/progress/passes.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { SOURCE } from '../../../chapters/commands/minikv/versions/source.ts'
import { progressFile } from '../../../chapters/commands/progress/progress.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import {
  checkOut,
  edit,
  type Folder,
  passAndContinue,
  progressOf,
  readerAt,
  readFolder,
  recordFailure,
  recordRun,
} from '../core-reader.ts'

/** A folder, and the result of `progressOf` for the checkpoints before its position. */
interface Copy {
  readonly files: Folder
  readonly done: string
}

/** What the reader had when a backup was made. */
interface Saved {
  readonly fingerprint: string
  readonly done: string
  readonly keys: string
}

const LOG = '.data/minikv/log'

/** Each action takes a random number. The reader predicts their progress without reading the position. */
class Reader {
  readonly #root: string
  readonly #commits: Copy[] = []
  readonly #backups = new Map<string, Saved>()
  readonly #passes = new Set<string>()
  #done = 'ggg'
  #edits = 0
  /** The text of the program's log. */
  #keys = ''
  /** The earlier checkpoints that are known to fail, by index, each with the file that its report blames. */
  readonly #failures = new Map<number, string | undefined>()
  /** Whether older code has come back since the last pass, and perhaps its failures with it. */
  #hasOlderCode = false
  /** Whether the reader's own code has passed the current task. */
  #hasWritten = false

  constructor(root: string) {
    this.#root = root
    this.commit()
  }

  edit(choice: number): void {
    const files = [...this.#taskFiles(), ...this.#taskFiles(), 'main.ts', 'store.ts', 'helper.ts']
    edit(this.#root, pick(files, choice), (bytes) => `${bytes}void 'line-${this.#edits++}'\n`)
    this.#forgetFailuresOf(pick(files, choice))
  }

  comment(choice: number): void {
    const file = pick([...this.#taskFiles(), 'main.ts'], choice)
    edit(this.#root, file, (bytes) => `// I see\n${bytes.replaceAll('  ', '\t')}`)
  }

  storeKey(): void {
    this.#keys += `SET 'line-${this.#edits++}'\n`
    writeFiles(this.#root, new Map([[LOG, this.#keys]]))
  }

  check(): void {
    recordRun(this.#root, 'passed')
    this.#passes.add(fingerprintOfMine(this.#root))
    this.#failures.clear()
    this.#hasOlderCode = false
    this.#hasWritten ||= this.#hasOwnCode()
    expect(progressOf(this.#root)).not.toContain('f')
  }

  fail(choice: number): void {
    const index = this.#done.length - (choice % 3)
    const { id } = pick(CHECKPOINTS, index)
    const file = choice % 2 === 0 ? tasksOf(id)[0]?.file : undefined
    recordFailure(this.#root, id, file)
    if (index < this.#done.length) this.#failures.set(index, file)
    else this.#hasOlderCode ||= this.#taskFiles().length === 0 // `next` takes this failure along
  }

  /** A new release changes a given file. */
  async update(): Promise<void> {
    await this.#refresh()
    fs.appendFileSync(join(this.#root, SOURCE, 'store.ts.txt'), `//> 1a.2\nvoid ${this.#edits++}\n`)
    await this.#refresh()
  }

  async next(): Promise<void> {
    await this.#refresh() // so that the pass is for this code
    const index = this.#done.length
    const expected = this.#taskFiles().length === 0 ? 'g' : this.#hasWritten || this.#hasOwnCode() ? 'w' : undefined
    await passAndContinue(this.#root)
    this.#done += expected ?? progressOf(this.#root)[index]
    this.#hasWritten = false
  }

  solve(): void {
    if (this.#taskFiles().length === 0) return
    solve(this.#root)
    for (const file of this.#taskFiles()) this.#forgetFailuresOf(file)
    this.#hasOlderCode = true
  }

  async start(choice: number): Promise<void> {
    const index = 2 + (choice % 9)
    const hasWritten = this.#hasWritten
    this.#switch(() => startAt(this.#root, pick(CHECKPOINTS, index)))
    await next(this.#root)
    if (index <= this.#done.length) this.#keys = ''
    const left = hasWritten ? 'w' : progressOf(this.#root)[this.#done.length]
    this.#done = `${this.#done}${left}`.slice(0, index).padEnd(index, 'g')
    this.#hasOlderCode = false
  }

  resume(choice: number): void {
    if (this.#backups.size === 0) return
    const [name, { fingerprint, done, keys }] = pick([...this.#backups], choice)
    const backups = this.#backups.size
    this.#switch(() => resume(this.#root, name))
    expect(fingerprintOfMine(this.#root)).toBe(fingerprint)
    const isSameProgram = this.#backups.size === backups
    if (isSameProgram) this.#keys ||= keys
    else if (keys !== '' || done.length < this.#done.length) this.#keys = keys
    this.#done = done
  }

  commit(): void {
    this.#commits.push({ files: readFolder(this.#root), done: this.#done })
  }

  checkOut(choice: number): void {
    const { files, done } = pick(this.#commits, choice)
    checkOut(this.#root, files, choice % 5 === 0)
    if (choice % 7 === 0) fs.rmSync(join(this.#root, progressFile), { force: true })
    this.#done = done
    this.#leaveProgram()
  }

  /** Returns the lines that the reader wrote or stored, in the folder, in the log and in all backups. */
  lines(): readonly string[] {
    const folder = join(this.#root, 'chapters')
    const files = filesBelow(folder).filter((name) => !name.endsWith('.json'))
    const texts = [this.#readLog(), ...files.map((name) => fs.readFileSync(join(folder, name), 'utf8'))]
    return texts.flatMap((text) => text.match(/'line-\d+'/g) ?? [])
  }

  expectKeys(): void {
    expect(this.#readLog()).toBe(this.#keys)
  }

  expectProgress(): void {
    const progress = progressOf(this.#root)
    const fails = (index: number) => this.#failures.has(index) || (this.#hasOlderCode && progress[index] === 'f')
    expect(progress.slice(0, -1)).toBe([...this.#done].map((letter, index) => (fails(index) ? 'f' : letter)).join(''))
    if (this.#passes.has(fingerprintOfMine(this.#root))) return
    expect([progress.at(-1), isVerified(this.#root, findStep('1a.1'))]).toEqual(['f', false])
  }

  #readLog(): string {
    const log = join(this.#root, LOG)
    return fs.existsSync(log) ? fs.readFileSync(log, 'utf8') : ''
  }

  #switch(command: () => void): void {
    const before = { fingerprint: fingerprintOfMine(this.#root), done: this.#done, keys: this.#keys }
    command()
    this.#leaveProgram()
    for (const { name } of listBackups(this.#root)) if (!this.#backups.has(name)) this.#backups.set(name, before)
  }

  #leaveProgram(): void {
    this.#failures.clear()
    this.#hasOlderCode = true
    this.#hasWritten = false
  }

  async #refresh(): Promise<void> {
    const files = readFolder(this.#root)
    await next(this.#root, { target: currentStep(this.#root) })
    if (!this.#hasOlderCode && !`${files['main.ts']}${files['store.ts']}`.includes("'line-")) return
    this.#forgetFailuresOf('main.ts')
    this.#hasOlderCode = true
  }

  #forgetFailuresOf(changed: string): void {
    for (const [index, file = changed] of this.#failures) if (file === changed) this.#failures.delete(index)
  }

  #hasOwnCode(): boolean {
    const [files, tasks] = [readFolder(this.#root), this.#taskFiles()]
    return tasks.length > 0 && tasks.every((file) => files[file]?.includes("'line-"))
  }

  #taskFiles(): readonly string[] {
    return tasksOf(pick(CHECKPOINTS, this.#done.length).id).map(({ file }) => file)
  }
}

function pick<T>(items: readonly T[], choice: number): T {
  return items[choice % items.length] ?? expect.unreachable()
}

gateRuns().for([
  [1, 3],
  [2, 9],
] as const)(
  'in any order, the commands lose no line, and the progress and the keys match the folder (seed %i, %i runs)',
  { timeout: 120_000 },
  async ([seed, numRuns]) => {
    const action = fc.constantFrom(
      'edit',
      'edit',
      'comment',
      'check',
      'fail',
      'fail',
      'update',
      'next',
      'next',
      'solve',
      'start',
      'resume',
      'resume',
      'storeKey',
      'storeKey',
      'commit',
      'checkOut',
    )
    const actions = fc.array(fc.tuple(action, fc.nat(999)), { maxLength: 30, size: 'max' })
    const property = fc.asyncProperty(actions, async (chosen) => {
      const reader = new Reader(await readerAt('1b.1'))
      for (const [name, choice] of chosen) {
        const before = reader.lines()
        await reader[name](choice)
        if (name !== 'checkOut') expect(reader.lines()).toEqual(expect.arrayContaining([...before]))
        reader.expectProgress()
        reader.expectKeys()
      }
    })
    await fc.assert(property, { seed, numRuns })
  },
)
