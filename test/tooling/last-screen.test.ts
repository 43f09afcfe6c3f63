/** At 80 × 24, a command that checks the reader's code ends with its first failure. */
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, test } from 'vitest'
import { formatEnding } from '../../chapters/commands/challenge/output.ts'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import type { Explanation } from '../../chapters/commands/exercise-runner/explanation.ts'
import { renderOverview, renderReport } from '../../chapters/commands/exercise-runner/print.ts'
import type { CheckReport, CheckResult } from '../../chapters/commands/exercise-runner/report.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { wrap } from '../../chapters/commands/terminal/wrap.ts'

const screen = { columns: 80, rows: 23 }
const book = readBook(root)
const exercise = findExercise(book, '5.1')
const mine = 'chapters/05-raft/election.ts'

const lastScreen = (text: string) => stripVTControlCharacters(wrap(text, 80)).split('\n').slice(-23).join('\n')
const many = (count: number, text: string) => Array.from({ length: count }, (_, n) => `${text} ${n + 1}`)
const passes = many(100, 'holds').map((name): CheckResult => ({ name, state: 'passed' }))
const fails = (name: string, failure: string, parts: Partial<Explanation> = {}): CheckResult => ({
  name,
  state: 'failed',
  failure,
  explanation: { reason: failure, ...parts },
  suspects: [`${mine}:31, in startElection`, `${mine}:83, in onVote`],
})
const waitsFor = (part: string): CheckResult => ({
  ...fails('waits', `${part} is not written yet: Write it.`, { thrownAt: `${mine}:7` }),
  unwritten: { part, what: 'Write it.' },
})

function reportOf(changes: Partial<CheckReport>): CheckReport {
  return { exercise: '5.1', state: 'failed', checks: [], tested: [mine], printed: [], durationMs: 1, ...changes }
}

const shown = (changes: Partial<CheckReport>) => lastScreen(renderReport(exercise, reportOf(changes), screen))

describe('the last screen of an exercise', () => {
  test('has one failure, its places and the counts, however many checks follow', () => {
    const text = shown({ checks: [fails('one vote', 'two votes'), fails('b', 'b'), ...passes, fails('c', 'c')] })
    expect(text).toContain(`✗ one vote\n  two votes\n  Look at:  ${mine}:31`)
    expect(text).toContain('100 of 103 checks passed')
    expect(text.match(/[✓✗]/g)).toEqual(['✗'])
  })

  test('keeps the reason, the input, the last step and the place of a long failure, beside output and type errors', () => {
    const input = ['3', ...many(60, 'step')].join('\n')
    const check = fails('one vote', `wrong ${'value '.repeat(100)}`, { input, thrownAt: `${mine}:40` })
    const error = { file: mine, line: 7, column: 1, message: 'no such property '.repeat(40), source: '' }
    const printed = [{ check: 'one vote', lines: many(100, 'log'), isCut: false }]
    const text = shown({ checks: [check], printed, types: { errors: [error] } })
    for (const part of [
      '✗ one vote',
      'wrong value',
      'Input:    3',
      'step 60',
      `at ${mine}:40`,
      `type error at ${mine}:7`,
    ])
      expect(text).toContain(part)
  })

  const long = fails('one vote', '', {
    rule: 'vote once',
    input: ['a', ...many(40, 'step')].join('\n'),
    actual: '2',
    expected: '1',
  })

  test('has the line of each function, and each file once, if it is shortened', () => {
    const suspects = ['a.ts:31, in start', 'a.ts:83, in stop', 'b.ts:5, in send']
    const text = renderReport(exercise, reportOf({ checks: [{ ...long, suspects }] }), { columns: 80, rows: 13 })
    expect(text).toContain('a.ts:31, in start; line 83, in stop; b.ts:5, in send')
  })

  test.each([13, 15, 23, 40])('keeps every label of a long failure within %i rows', (rows) => {
    const text = wrap(renderReport(exercise, reportOf({ checks: [long] }), { columns: 80, rows }), 80)
    expect(stripVTControlCharacters(text).split('\n').slice(-rows).join('\n')).toMatch(
      /✗ one vote\n +Rule: +vote once\n +Input: +a\n.*npm run check 5\.1 -- --list.*step 40\n +Actual: +2\n +Expected: 1\n.*onVote.*Hints:/s,
    )
  })

  test.each([13, 23])('names the command for a hint in %i rows, unless a watcher offers the key', (rows) => {
    const render = (hasKeys: boolean) =>
      renderReport(exercise, reportOf({ checks: [long] }), { columns: 80, rows }, { hasKeys })
    expect(render(false)).toContain('npm run hint 5.1\n')
    expect(render(true)).not.toContain('npm run hint')
  })

  test('is not the limit for --list, which shows every check and every line', () => {
    const text = renderReport(exercise, reportOf({ checks: [long, ...passes] }), screen, { isListed: true })
    expect(text.match(/✓/g)).toHaveLength(100)
    expect(text.match(/step \d+/g)).toHaveLength(40)
  })

  test('has the unwritten parts and the replay of another check, below a mistake', () => {
    const stubs = ['b', 'c', 'b'].map((part) => waitsFor(`5.1${part}`))
    const run = fails('a cluster', 'one leader', { rerun: 'it', replay: '5.1-a' })
    expect(shown({ checks: [...stubs, run, fails('one vote', 'two votes')] })).toMatch(
      /✗ one vote.*checks passed.*Also failed: a cluster\n +Its replay: http:\S+\/replay\?run=5\.1-a\n.*Left to write: 5\.1b, 5\.1c\n/s,
    )
  })

  test('has a rerun command that selects the same checks', () => {
    const report = reportOf({ checks: [fails('a cluster', 'one leader', { rerun: 'npm run check 5.1 -- --seed 2' })] })
    expect(renderReport(exercise, report, screen)).toContain('--seed 2\n')
    expect(renderReport(exercise, report, screen, { name: 'a cluster' })).toMatch(/--seed 2 -t ['"]a cluster['"]\n/)
  })

  test('has the task and the place of an unwritten part, if nothing else fails', () => {
    const stub = waitsFor('5.1b')
    expect(shown({ checks: [stub] })).toContain(`5.1b is not written yet: Write it.\n  Look at:  ${mine}:7\n`)
  })

  test('has all of a pass, which says what the code is for unless the run was partial', () => {
    const report = reportOf({ state: 'passed', checks: passes })
    expect(shown(report)).toMatch(/^5\.1 .*All 100 checks passed.*full service.*Run it: npm run /s)
    expect(renderReport(exercise, report, screen, { isPartial: true })).not.toContain('Run it')
  })

  test('has the cause of a crash, however long its stack is', () => {
    expect(shown({ state: 'broken', problem: ['out of memory', ...many(50, 'frame')].join('\n') })).toContain(
      'out of memory',
    )
  })

  test('does not repeat a failure that is on it', () => {
    expect(shown({ checks: [...passes, fails('one vote', 'two votes')] }).match(/two votes/g)).toHaveLength(1)
  })
})

test('the last screen of several exercises has the first failure, and the unfinished exercises', () => {
  const passed = reportOf({ state: 'passed' })
  const reports = [passed, reportOf({ checks: [fails('a', 'first')] }), reportOf({ checks: [fails('b', 'second')] })]
  const runs = reports.map((report, index) => ({ exercise: findExercise(book, `5.${index + 1}`), report }))
  expect(lastScreen(renderOverview(runs, screen))).toMatch(/in 5\.2:\n✗ a\n +first\n.*Unfinished: 5\.2, 5\.3$/s)
})

describe('the last screen of a challenge', () => {
  const failure = {
    verdict: '✗ level 2',
    lines: ['no write is lost', 'but 7 was'],
    advice: ['file: a.ts', 'rerun: it'],
  }

  test.each([
    ['later levels', failure, many(30, 'level')],
    ['its own length', { ...failure, lines: [...failure.lines, ...many(40, 'operation')] }, []],
  ])('repeats a failure that has scrolled off through %s', (_, first, below) => {
    const text = lastScreen(formatEnding(first, below, ['Failed: 2'], screen).join('\n'))
    expect(text).toMatch(/✗ level 2\nno write is lost\nbut 7 was\n.*file: a\.ts\nrerun: it\nFailed: 2$/s)
  })

  test('does not repeat a failure that is on it', () => {
    expect(formatEnding(failure, ['✓ level 3'], ['Failed: 2'], screen)).toEqual(['Failed: 2'])
  })
})

test.each(['npm run minikv next 3a.3', 'npm run check 2.8', 'npm run learn'])('wrapping never splits %s', (command) => {
  for (let columns = 30; columns <= 70; columns++) {
    const lines = wrap(`When you have read all of it, run ${command} and continue`, columns).split('\n')
    expect(lines.filter((line) => line.includes(command) && line.length <= columns)).toHaveLength(1)
  }
})
