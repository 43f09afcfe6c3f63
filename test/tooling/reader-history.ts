/** Generates a reader's history, and plays it on a small book with any release's commands. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { progressFile } from '../../chapters/commands/progress/progress.ts'
import { type Commands, EXERCISES, type Outcome, type SmallBook } from './small-book.ts'

const WORKS = ['minikv', ...EXERCISES]

/**
 * What a reader does, in words: `solve 1.1`, `break minikv`, `mistype 3.7`, `open 4b`, `check`, `check 1.1`, `format`,
 * `sort imports`, `commit`, `stash` (and pop), `check in a stash`, `switch branches`, `clone`, `update`, or `pull`,
 * which brings the newer commands without running their update.
 */
export type History = readonly string[]

const work = fc.oneof(fc.constantFrom('minikv', '3.7', '3.8'), fc.constantFrom(...WORKS))
const edit = fc.tuple(fc.constantFrom('solve', 'solve', 'solve', 'solve', 'break', 'break', 'mistype'), work)
const steps = fc.oneof(
  { weight: 4, arbitrary: edit.map(([verb, name]) => [`${verb} ${name}`]) },
  { weight: 3, arbitrary: edit.map(([verb, name]) => [`${verb} ${name}`, `check ${name}`]) },
  { weight: 4, arbitrary: edit.map(([verb, name]) => [`${verb} ${name}`, 'check']) },
  { weight: 1, arbitrary: fc.constantFrom(['open 1b.1'], ['open 3b.4'], ['open 4b']) },
  { weight: 1, arbitrary: fc.constant(['check']) },
  {
    weight: 4,
    arbitrary: fc
      .constantFrom(
        'format',
        'sort imports',
        'commit',
        'stash',
        'check in a stash',
        'switch branches',
        'clone',
        'update',
      )
      .map((action) => [action]),
  },
)

/** Each ends with two bare checks, because the first may change what the second does. */
export const histories: fc.Arbitrary<History> = fc
  .array(steps, { minLength: 2, maxLength: 9, size: 'max' })
  .map((all) => [...all.flat(), 'check', 'check'])

/** One run of `npm run check`, and what the reader knew before it. */
export interface Run extends Outcome {
  /** The history up to this run, which is its last action. */
  readonly history: History
  readonly isBare: boolean
  /** The work that failed, with code whose report the reader had never seen. */
  readonly neverSeen: readonly string[]
}

/** Follows what the reader knows from the files and the reports alone, without the book's records. */
export class Reader {
  readonly runs: Run[] = []
  readonly #book: SmallBook
  readonly #history: string[] = []
  readonly #everSeen = new Set<string>()
  #commands: Commands
  readonly #updated: Commands
  #branch: string | undefined

  /** An update runs the `updated` commands, and leaves the reader with them. */
  constructor(book: SmallBook, commands: Commands, updated: Commands = commands) {
    this.#book = book
    this.#commands = commands
    this.#updated = updated
  }

  async play(history: History): Promise<readonly Run[]> {
    for (const action of history) {
      this.#history.push(action)
      await this.#perform(action)
      this.#book.tick()
    }
    return this.runs
  }

  async #perform(action: string): Promise<void> {
    const book = this.#book
    const [verb, name = ''] = action.split(' ')
    if (action === 'check in a stash' || action === 'stash') return this.#stash(verb === 'check')
    if (verb === 'check') return this.#check(name === '' ? [] : [name])
    if (verb === 'solve' || verb === 'break') return book.edit(name, verb === 'solve')
    if (verb === 'mistype') return book.mistype(name)
    if (verb === 'open') return this.#open(name)
    if (action === 'format') return book.format()
    if (action === 'sort imports') return book.sortImports()
    if (action === 'commit') return this.#commit()
    if (action === 'switch branches') return this.#switchBranches()
    if (action === 'clone') return this.#clone()
    if (action === 'update') return this.#update()
    if (action === 'pull') return this.#pull()
    throw new Error(`a reader can't "${action}"`)
  }

  async #check(names: readonly string[]): Promise<void> {
    const failing = WORKS.filter((name) => this.#book.answerOf(name)?.includes('right') === false)
    const neverSeen = failing.filter((name) => !this.#everSeen.has(`${name} ${this.#book.answerOf(name)}`))
    const outcome = await this.#commands.check(this.#book.root, ...names)
    this.runs.push({ ...outcome, history: [...this.#history], isBare: names.length === 0, neverSeen })
    if (outcome.shown !== undefined) this.#see(outcome.shown.work)
  }

  /** The reader knows that a task fails which they have only opened. */
  #open(checkpoint: string): void {
    this.#book.openCheckpoint(checkpoint)
    this.#commands.recordFolder(this.#book.root)
    this.#see('minikv')
  }

  #see(name: string): void {
    this.#everSeen.add(`${name} ${this.#book.answerOf(name)}`)
  }

  async #stash(isChecked: boolean): Promise<void> {
    const book = this.#book
    book.addRepository()
    book.write('notes.txt', `so that there is something to stash, ${this.#history.length}`)
    book.git('stash', '--quiet', '--include-untracked')
    book.tick()
    if (isChecked) await this.#check([])
    book.tick()
    book.git('stash', 'pop', '--quiet')
  }

  #commit(): void {
    this.#book.addRepository()
    this.#book.git('add', '.')
    this.#book.git('commit', '--quiet', '--allow-empty', '--message', 'My work')
  }

  /** The second branch begins before the work that is uncommitted at the first switch. */
  #switchBranches(): void {
    this.#book.addRepository()
    if (this.#branch === undefined) this.#book.git('branch', 'experiment')
    this.#commit()
    this.#branch = this.#branch === 'experiment' ? 'reader' : 'experiment'
    this.#book.git('checkout', '--quiet', this.#branch)
  }

  /** A clone has the committed files, written in git's order, and no records. */
  #clone(): void {
    const book = this.#book
    this.#commit()
    for (const file of [progressFile, ...book.files]) rmSync(join(book.root, file), { force: true })
    book.git('checkout', '--quiet', '--', '.')
    this.#everSeen.clear()
  }

  #pull(): void {
    this.#commands = this.#updated
  }

  #update(): void {
    this.#book.addRepository()
    this.#commands = this.#updated
    this.#commands.updateToCommit(this.#book.root, 'newer')
  }
}
