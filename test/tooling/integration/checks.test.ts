import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { describeError } from '../../../chapters/commands/exercise-runner/failure.ts'
import { onDisk } from '../../../chapters/commands/exercise-runner/on-disk.ts'
import { renderReport } from '../../../chapters/commands/exercise-runner/print.ts'
import { CheckRunner } from '../../../chapters/commands/exercise-runner/runner.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const mine = 'chapters/01-message-passing/channel.ts'
const reference = 'solutions/01-message-passing/channel.ts'

/** A few fast checks, which the tests below break in various ways. */
const checks = `import { expect, test } from 'vitest'
import { Channel } from '#message-passing/channel'

test('a channel has room', () => {
  expect(new Channel(1).trySend(1), 'the buffer is empty').toBe(true)
})

test('a message comes through', async () => {
  const channel = new Channel<number[]>(1)
  await channel.send([1, 2])
  expect(await channel.receive()).toEqual([1, 2])
})

test('a close ends a wait', async () => {
  const channel = new Channel<number>(1)
  using _lowered = { [Symbol.dispose]: () => {} } // compiled with a helper that is a virtual module
  const received = channel.receive()
  channel.close()
  await received
})
`

/** Some tests wait until an infinite loop has used its CPU time, which takes long on a busy machine. */
describe('the check runner', { timeout: 120_000 }, () => {
  const clone = new TemporaryClone({ without: ['docs'] })
  for (const file of findExercise(readBook(clone.root), '1.1').checks) rmSync(join(clone.root, file))
  clone.write('test/01-message-passing/1.1-small.test.ts', checks)
  rmSync(join(clone.root, 'vitest.config.ts')) // loading it is slow, so the runner must not need it
  const exercise = findExercise(readBook(clone.root), '1.1')
  const runner = new CheckRunner(clone.root)
  const run = () => runner.check(exercise)

  beforeEach(() => clone.solve(reference))
  afterAll(async () => {
    await runner.close()
    clone[Symbol.dispose]()
  })

  test('reports every check, and the files that ran', async () => {
    const report = await run()
    expect(report).toMatchObject({ exercise: '1.1', state: 'passed', tested: [mine], printed: [] })
    expect(report.checks).toEqual([
      { name: 'a channel has room', state: 'passed' },
      { name: 'a message comes through', state: 'passed' },
      { name: 'a close ends a wait', state: 'passed' },
    ])
    const shown = stripVTControlCharacters(renderReport(exercise, report)) // CI has colours
    expect(shown).toContain('All 3 checks passed')
    expect(shown).toContain(`on ${mine}`)
  })

  test('picks up each edit, and reports the reason and the location of a failure', async () => {
    clone.edit(mine, 'this.#buffer.add(value)\n    return true', 'throw new TypeError("not today")')
    const report = await run()
    const line = clone.read(mine).split('throw new TypeError')[0]?.split('\n').length
    expect(report.state).toBe('failed')
    expect(report.checks[0]?.failure).toContain('TypeError: not today\n')
    expect(report.checks[0]?.failure, 'the location in the reader’s file').toContain(
      `at ${mine}:${line}, in Channel.trySend`,
    )
    clone.edit(mine, 'throw new TypeError("not today")', 'return false')
    expect((await run()).checks[0]?.failure, 'the check’s own message').toBe(
      'the buffer is empty: expected false to be true\n  the check: test/01-message-passing/1.1-small.test.ts:5',
    )
  })

  test('points a failed assertion to the function of the exercise that it called', { tags: 'exhaustive' }, async () => {
    clone.edit(mine, 'this.#buffer.add(value)\n    return true', 'return false')
    clone.write(mine, `// Zoë’s 🎭\n${clone.read(mine)}`)
    const report = await run()
    const line = clone.read(mine).split('  trySend(value: T): boolean {')[0]?.split('\n').length
    expect(report.checks[0]?.lastCalls).toEqual([`${mine}:${line}, in trySend`])
    expect(stripVTControlCharacters(renderReport(exercise, report))).toContain(`Look at:  ${mine}:${line}, in trySend`)
  })

  test('picks up an edit to a helper file that the reader’s file imports', { tags: 'exhaustive' }, async () => {
    const helper = 'chapters/01-message-passing/help.ts'
    clone.write(helper, 'export const answer = true\n')
    clone.edit(mine, 'this.#buffer.add(value)\n    return true', 'this.#buffer.add(value)\n    return answer')
    clone.write(mine, `import { answer } from './help.ts'\n${clone.read(mine)}`)
    expect((await run()).state).toBe('passed')
    clone.write(helper, 'export const answer = false\n')
    expect((await run()).state).toBe('failed')
    clone.write(helper, 'export const answer = true\n')
    expect((await run()).state).toBe('passed')
  })

  test('truncates a line that contains a value of several megabytes', () => {
    const message = `expected '${'a'.repeat(4_000_000)}' to be '1'\nthe next line`
    const [first, ...rest] = describeError(onDisk(clone.root), exercise, { name: 'AssertionError', message }).split(
      '\n',
    )
    expect(first).toMatch(/^expected 'a{500,700}… \(4,000,021 characters\)$/)
    expect(rest).toEqual(['the next line'])
  })

  test('shows a failed check’s input, calls or last steps, and values of up to 100 characters', {
    tags: 'exhaustive',
  }, async () => {
    const file = 'test/01-message-passing/1.1-small.test.ts'
    const failing = `import { Steps, showOnFailure } from '../harness/input.ts'
      import { traced } from '../harness/traced.ts'
      test('an object', () => {
        const seats = traced('seats', Set, [12])
        for (const seat of [7, 7, 12]) seats.has(seat)
        throw new Error('wrong')
      })
      test('a loop', () => {
        for (const input of [1, 2, 3]) {
          showOnFailure(() => 'Input: ' + input)
          if (input === 2) expect('a'.repeat(90)).toBe('b')
        }
      })
      test('a fixture', () => {
        const steps = new Steps(() => 'A counter:')
        for (let step = 1; step <= 14; step++) steps.add(() => 'adds ' + step)
        throw new Error('wrong')
      })`
    clone.write(file, `${checks}\n${failing}`)
    const [object, loop, fixture] = (await run()).checks.slice(-3)
    clone.write(file, checks)
    expect(object?.failure).toContain(
      'wrong\nInput: seats = new Set([12])\n  1. seats.has(7) → false, 2 times\n  2. seats.has(12) → true\n',
    )
    expect(loop?.failure).toMatch(/^expected 'a{90}' to be 'b'\nInput: 2\n {2}the check: /)
    expect(fixture?.failure).toMatch(
      /^wrong\nA counter:\n {2}\.{3}\n {2}3\. adds 3\n.*\n {2}14\. adds 14\n {2}the check: /s,
    )
  })

  test('reports a broken run if the checks ran the reference', async () => {
    clone.write(mine, `export * from '../../${reference}'\n`)
    const report = await run()
    expect(report.state).toBe('broken')
    expect(report.problem).toContain(`these checks ran ${reference} instead of ${mine}`)
    expect(renderReport(exercise, report)).toContain('This run does not count.')
  })

  test('reports a broken run if no check imports the reader’s file', { tags: 'exhaustive' }, async () => {
    const file = 'test/01-message-passing/1.1-small.test.ts'
    clone.write(file, `import { test } from 'vitest'\ntest('nothing', () => {})\n`)
    const report = await run()
    clone.write(file, checks)
    expect(report).toMatchObject({ state: 'broken', problem: `no check imported ${mine}, so it was not tested` })
  })

  test('reports the file, line and column of a syntax error', async () => {
    clone.edit(mine, 'this.#closed = true', 'this.#closed = = true')
    const report = await run()
    const line = clone.read(mine).split('= = true')[0]?.split('\n').length
    expect(report).toMatchObject({ state: 'broken', checks: [] })
    expect(report.problem).toBe(
      `a syntax error in ${mine}, line ${line}, column 20: Unexpected token\n  this.#closed = = true`,
    )
  })

  test('reports the location of a top-level exception', { tags: 'exhaustive' }, async () => {
    clone.edit(mine, 'export class Channel<', 'JSON.parse("{")\nexport class Channel<')
    const report = await run()
    expect(report.state).toBe('broken')
    expect(report.problem).toMatch(/^SyntaxError: .*\n {2}at chapters\/01-message-passing\/channel\.ts:\d+/)
  })

  test('stops an infinite loop, and names the check', { tags: 'exhaustive' }, async () => {
    clone.edit(mine, 'this.#closed = true', 'for (;;) console.log("again")')
    const report = await run()
    expect(report).toMatchObject({ state: 'broken', hung: true })
    expect(report.problem).toContain(
      `the run did not finish, and was stopped: look for an infinite loop in ${mine}, or for`,
    )
    expect(report.problem).toContain('in the check "a close ends a wait"')
    expect(report.printed, 'the loop’s output').toMatchObject([{ check: 'a close ends a wait', isCut: true }])
    const states = report.checks.map((check) => check.state)
    expect(states, 'earlier checks keep their results').toEqual(['passed', 'passed', 'failed'])
  })

  test('runs again after an infinite loop', { tags: 'exhaustive' }, async () => {
    expect((await run()).state).toBe('passed')
  })

  test('locates the function that was reached, if two share a part', { tags: 'exhaustive' }, async () => {
    const withdrawn = 'return () => receiver.leave()'
    clone.edit(mine, 'return new SendOperation(this, this.#senders, value)', "throw unimplemented('1.1c', 'Send it.')")
    clone.edit(mine, withdrawn, "throw unimplemented(\n '1.1c',\n 'Let a receiver wait; it\\'s hers.')")
    clone.edit(mine, 'import { Queue }', "import { unimplemented } from '#unimplemented'\nimport { Queue }")
    const report = await run()
    const line = clone.read(mine).split("unimplemented(\n '1.1c'")[0]?.split('\n').length
    expect(report.checks[2]?.failure).toBe(
      `1.1c is not written yet: Let a receiver wait; it's hers.\n  at ${mine}:${line}`,
    )
  })

  test('reports an uncaught exception and its location with the check that failed', {
    tags: 'exhaustive',
  }, async () => {
    clone.edit(mine, 'this.#closed = true', 'queueMicrotask(() => {\n throw new TypeError("lost its way")\n })')
    clone.edit(mine, 'receiver.completion.complete(CLOSED)', 'receiver.completion.fail("no")')
    const failure = (await run()).checks[2]?.failure
    const line = clone.read(mine).split('throw new TypeError')[0]?.split('\n').length
    expect(failure).toContain(`\n\nThere was also an uncaught exception: TypeError: lost its way\n  at ${mine}:${line}`)
  })

  test('passes correct code that is slow, as all code is on a busy machine', { tags: 'exhaustive' }, async () => {
    const slow = 'for (const startMs = performance.now(); performance.now() - startMs < 2_100; );'
    clone.edit(mine, 'this.#closed = true', `this.#closed = true; ${slow}`)
    expect(await run()).toMatchObject({ state: 'passed' })
  })

  test('stops an asynchronous infinite loop, and reports its CPU time', { tags: 'exhaustive' }, async () => {
    const endless = 'for (;;) await new Promise((resolve) => setImmediate(resolve))'
    clone.edit(mine, 'receiver.completion.complete(CLOSED)', `void (async () => { ${endless} })()`)
    const report = await run()
    expect(report.checks[2]?.failure).toMatch(
      /^the check did not finish within 7 s of CPU time\nLook in .*channel\.ts for/,
    )
    expect(report, 'the process does not need to be killed').not.toHaveProperty('hung')
  })

  test('fails a check whose promise never settles, and says what to look for', async () => {
    clone.edit(mine, 'receiver.completion.complete(CLOSED)', 'void receiver')
    const report = await run()
    expect(report.state).toBe('failed')
    expect(report.checks[2]?.failure).toContain(
      'a promise never settles: the check is waiting, and no pending work can resolve it',
    )
    expect(report.checks[2]?.failure).toContain(`Look in ${mine}`)
  })

  test('reports an unhandled rejection from an unimplemented part as that part', { tags: 'exhaustive' }, async () => {
    clone.edit(mine, 'this.#closed = true', "this.#closed = true; void Promise.reject(unimplemented('1.1d', 'Close.'))")
    clone.write(mine, `import { unimplemented } from '#unimplemented'\n${clone.read(mine)}`)
    const file = 'test/01-message-passing/1.1-small.test.ts'
    clone.edit(file, 'await received', 'await new Promise(setImmediate)') // so that the rejection occurs during the check
    const report = await run()
    clone.write(file, checks)
    expect(report.checks[2]?.failure).toMatch(/^1\.1d is not written yet: Close\.\n {2}at /)
  })

  test('reports an unhandled rejection', { tags: 'exhaustive' }, async () => {
    clone.edit(mine, 'this.#closed = true', 'this.#closed = true; void Promise.reject(new Error("lost"))')
    const report = await run()
    expect(report.state).not.toBe('passed')
    const messages = [report.problem, ...report.checks.map((check) => check.failure)].join('\n')
    expect(messages).toContain('lost')
  })

  test('reports what the reader’s code prints', async () => {
    clone.edit(mine, 'this.#closed = true', 'this.#closed = true; console.log("closing", { at: 1 })')
    expect(await run()).toMatchObject({
      state: 'passed',
      printed: [{ check: expect.any(String), lines: ['closing { at: 1 }'] }],
    })
  })

  test('says how to restore a deleted file', { tags: 'exhaustive' }, async () => {
    rmSync(join(clone.root, mine))
    const problem = `${mine} is missing; npm run reset 1.1 restores it`
    expect(await run()).toMatchObject({ state: 'broken', problem })
  })

  test('runs the reference with substituted files', { tags: 'exhaustive' }, async () => {
    const wrong = clone.read(reference).replace('this.#buffer.add(value)\n    return true', 'return false')
    expect(await runner.checkReference(exercise, { [reference]: wrong })).toMatchObject({ state: 'failed' })
    expect(await runner.checkReference(exercise, {})).toMatchObject({ state: 'passed', tested: [] })
    const unused = 'solutions/01-message-passing/select.ts'
    expect(await runner.checkReference(exercise, { [unused]: '' })).toMatchObject({
      state: 'broken',
      problem: `no check imported ${unused}, so its substitute was not tested`,
    })
  })
})
