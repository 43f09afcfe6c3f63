/**
 * Plays the same histories with today's `npm run check` and with that of 0.11.0 and of 0.12.0, and compares the exit
 * codes. Only today's book has an incident, which no reader touches, so the comparison shows that it changes nothing.
 */
import fc from 'fast-check'
import { afterAll, beforeAll, expect, type TestContext, test, vi } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { commitOf } from '../../released/releases.ts'
import { type History, histories, Reader, type Run } from '../reader-history.ts'
import { type Commands, loadCommands, SmallBook } from '../small-book.ts'

/** 0.12.0 missed the first as an edit, and mistook code that came back after the others for one. */
const MISREAD_BY_0_12 = /^(?:mistype|check in a stash|switch branches)/

const earlierBook = new SmallBook()
const todaysBook = new SmallBook(undefined, { hasIncident: true })
const loaded = new Map<string, Commands>()
let today: Commands

beforeAll(async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  today = await loadCommands(root)
  return () => log.mockRestore()
}, 120_000)
afterAll(() => {
  for (const book of [earlierBook, todaysBook]) book[Symbol.dispose]()
})

async function commandsOf(version: string, skip: TestContext['skip']): Promise<Commands> {
  const commands =
    loaded.get(version) ?? (await loadCommands(sharedRelease(commitOf(version)) ?? skip(`git lacks ${version}`)))
  loaded.set(version, commands)
  return commands
}

async function play(original: SmallBook, history: History, commands: Commands, updated?: Commands) {
  using book = new SmallBook(original)
  return await new Reader(book, commands, updated).play(history)
}

/** Both releases counted sorted imports as work. Today's exit codes must be those that they had without the sorting. */
function withoutSorting(history: History): History {
  return history.filter((action) => action !== 'sort imports')
}

/** Returns what is wrong with a run's exit code. Where the releases disagree, 0.12.0 decides, unless it misread the history. */
function faultOf(run: Run, in11: Run | undefined, in12: Run | undefined): string | undefined {
  const { isBare, exitCode, neverSeen, newFailures, history } = run
  if (isBare && exitCode === 0 && neverSeen.length > 0) return `hides the failure of ${neverSeen}`
  if (exitCode === in12?.exitCode) return undefined
  if (isBare && exitCode === 1 && newFailures.length > 0) return undefined // in a clone, every failure is new
  if (exitCode === in11?.exitCode && history.some((action) => MISREAD_BY_0_12.test(action))) return undefined
  return `exits with ${exitCode}, but with ${in11?.exitCode} in 0.11.0, and ${in12?.exitCode} in 0.12.0`
}

/** Returns the history up to the first run whose exit code is wrong, and why. */
function firstFault(runs: readonly Run[], in11: readonly Run[], in12: readonly Run[]): readonly string[] {
  const faults = runs.flatMap((run, index) => {
    const fault = faultOf(run, in11[index], in12[index])
    return fault === undefined ? [] : [`${run.history.join(', ')}: ${fault}`]
  })
  return faults.slice(0, 1)
}

test('in 150 histories, no new failure exits with 0, and only a new failure changes an exit code', {
  tags: 'exhaustive',
  timeout: 1_800_000,
}, async ({ skip }) => {
  const [of11, of12] = [await commandsOf('0.11.0', skip), await commandsOf('0.12.0', skip)]
  const faults: string[] = []
  for (const history of fc.sample(histories, { seed: 2, numRuns: 150 })) {
    const in11 = await play(earlierBook, withoutSorting(history), of11)
    const in12 = await play(earlierBook, withoutSorting(history), of12)
    faults.push(...firstFault(await play(todaysBook, history, today), in11, in12))
    if (!history.includes('update')) continue
    for (const [version, before] of Object.entries({ '0.11.0': of11, '0.12.0': of12 })) {
      const runs = await play(earlierBook, withoutSorting(history), before, today)
      const first = runs.findIndex((run) => run.history.includes('update'))
      const found = firstFault(runs.slice(first), in11.slice(first), in12.slice(first))
      faults.push(...found.map((fault) => `after the update from ${version}: ${fault}`))
    }
  }
  expect(faults).toEqual([])
})

test.for([
  ['solve 3.7, solve 3.8, check 3.7, check 3.8, mistype 3.7, check', [1, 0, 1]],
  ['solve 1.1, check 1.1, break 1.1, break 1.3, check 1.3, solve 1.3, check', [1, 0, 1]],
  ['open 1b.1, break 1.1, solve 3.7, clone, check', [1, 0, 1]],
  ['solve 1.1, check 1.1, break 1.1, solve 3.7, check 3.7, solve minikv, check', [0, 0, 1]],
  ['solve 1.1, solve 1.3, check, solve 6.1, check', [1, 1, 1]],
  ['solve 6.1, solve 1.3, check, solve 6.2, check', [0, 0, 0]],
  ['solve minikv, check, sort imports, check', [1, 1, 0]],
  ['solve minikv, solve 1.1, solve 3.7, clone, check', [1, 0, 0]],
] as const)(
  '%s exits with %j in 0.11.0, 0.12.0 and today',
  { timeout: 120_000 },
  async ([words, expected], { skip }) => {
    const history = words.split(', ')
    const runs = [
      await play(earlierBook, history, await commandsOf('0.11.0', skip)),
      await play(earlierBook, history, await commandsOf('0.12.0', skip)),
      await play(todaysBook, history, today),
    ]
    expect(runs.map((each) => each.at(-1)?.exitCode)).toEqual(expected)
  },
)

test.for([
  ['solve 1.1, check 1.1, open 1b.1, format', 'minikv'],
  ['break 3.7, solve minikv, check minikv, stash', 'minikv'],
  ['open 4b, break 3.8, check 3.8, solve 3.7', '3.7'],
] as const)('a reader of 0.12.0 who has done "%s" updates, and continues with %s', async ([words, work], { skip }) => {
  const runs = await play(
    earlierBook,
    [...words.split(', '), 'update', 'check'],
    await commandsOf('0.12.0', skip),
    today,
  )
  expect(runs.at(-1)?.shown?.work).toBe(work)
})

test('after a git pull from 0.12.0, formatting a finished lesson does not hide the failing task', async ({ skip }) => {
  const history = ['solve 3.7', 'check 3.7', 'open 1b.1', 'pull', 'check', 'format', 'check']
  const runs = await play(earlierBook, history, await commandsOf('0.12.0', skip), today)
  expect(runs.at(-1)).toMatchObject({ shown: { work: 'minikv', passed: false }, exitCode: 1 })
})
