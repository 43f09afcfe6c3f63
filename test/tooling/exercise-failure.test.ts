/** Which failure an exercise's report shows, and how it is labelled. The errors come from Vitest's real matchers. */
import { processError } from '@vitest/utils/error'
import { describe, expect, test } from 'vitest'
import { failuresOf, withSuspects } from '../../chapters/commands/exercise-runner/diagnosis.ts'
import { type Explanation, explain } from '../../chapters/commands/exercise-runner/explanation.ts'
import { onDisk } from '../../chapters/commands/exercise-runner/on-disk.ts'
import { resultOf } from '../../chapters/commands/exercise-runner/outcome.ts'
import type { CheckResult } from '../../chapters/commands/exercise-runner/report.ts'
import { root } from '../../chapters/commands/root.ts'
import { CaseLog, PropertyViolation } from '../harness/property.ts'
import { simulated } from '../harness/simulated.ts'

function thrownBy(check: () => unknown): unknown {
  try {
    check()
  } catch (error) {
    return error
  }
  throw new Error('the check passed')
}

function explainError(error: unknown): Explanation {
  const exercise = { number: '1.1', folder: '', modules: [], checks: [] }
  const errors = [processError(error)]
  return explain(resultOf(onDisk(root), exercise, { name: '', state: 'failed', errors, meta: {} }))
}

function failed(name: string, changes: Partial<CheckResult> = {}): CheckResult {
  return { name, state: 'failed', failure: 'wrong', ...changes }
}

describe('the parts of a failure', () => {
  const rule = "a node's term: expected to rise"

  test.each<[string, string, () => void]>([
    ['0', '1', () => expect(0, rule).toBe(1)],
    ["'1'", '1', () => expect('1', rule).toBe(1)],
    ["'a: expected b to be c'", "'it\\'s to be'", () => expect('a: expected b to be c', rule).toBe("it's to be")],
    ['[ 1 ]', '[ 2 ]', () => expect([1], rule).toEqual([2])],
    ['[ 1 ]', 'the same object, and not an equal one', () => expect([1], rule).toBe([1])],
    ['3', 'less than 3', () => expect(3, rule).toBeLessThan(3)],
    ['3', 'not to be 3', () => expect(3, rule).not.toBe(3)],
    ['3', 'undefined', () => expect(3, rule).toBeUndefined()],
    ['[ 1 ]', 'to include 2', () => expect([1], rule).toContain(2)],
    ['nothing was thrown', 'an error', () => expect(() => {}, rule).toThrow()],
    ['nothing was thrown', 'an error', () => expect(() => {}, rule).toThrow(RangeError)],
  ])('an assertion has the actual value %s, and expects %s', (actual, expected, check) => {
    expect(explainError(thrownBy(check))).toMatchObject({ rule, actual, expected, reason: '', input: '', figure: '' })
  })

  test('long values show their first difference, also in a property check', () => {
    const log = (wrong: number) => Array.from({ length: 200 }, (_, index) => ({ term: index === wrong ? -1 : index }))
    const steps = new CaseLog()
    steps.record('append')
    const error = thrownBy(() => expect(log(100)).toEqual(log(150)))
    expect(explainError(new PropertyViolation(error, steps, 'rerun: it'))).toMatchObject({
      rule: '',
      input: 'Smallest failing case:\n  1. append',
      actual: expect.stringMatching(/^….*\{ term: 99 \}, \{ term: -1 \}.*…$/),
      expected: expect.stringContaining('{ term: 99 }, { term: 100 }'),
      figure: expect.stringMatching(/^- Expected/),
      rerun: 'it',
    })
  })

  test('an assertion in a simulated run has the same parts', async () => {
    const run = simulated({ hosts: 1, durationMs: 1, seeds: 1 }, async () => expect(2, rule).toBe(1))
    expect(explainError(await run.catch((error: unknown) => error))).toMatchObject({ rule, actual: '2', expected: '1' })
  })

  test('an exception is not taken for a comparison', () => {
    expect(explainError(new RangeError('offset 0: expected 3 to be even\nA counter:\n  1. adds 3'))).toMatchObject({
      reason: 'RangeError: offset 0: expected 3 to be even',
      input: 'A counter:\n  1. adds 3',
      actual: '',
    })
  })

  test('prose is not taken for a comparison, also in a property check', () => {
    const reason = 'offset 0: expected an integer from 0 to 9, found 12'
    const error = thrownBy(() => expect.fail(reason))
    for (const each of [error, new PropertyViolation(error, new CaseLog(), 'rerun: it')])
      expect(explainError(each)).toMatchObject({ reason, actual: '', expected: '' })
  })

  test('an uncaught error keeps its own place', () => {
    const failure = 'wrong\n  the check: a.ts:1\n\nThere was also an uncaught exception: lost\n  at b.ts:2'
    expect(explain(failed('', { failure }))).toMatchObject({
      reason: 'wrong',
      checkAt: 'a.ts:1',
      also: 'an uncaught exception: lost\n  at b.ts:2',
    })
  })

  test.each(['npm start, then /replay', '/replay'])('a simulated run has a diagram, and the link "%s"', (link) => {
    const failure = `one leader\n  but two\n\nSeed 1 fails with\n  no faults\n\n a  b\n |  |\n\nrerun:  it\nreplay: ${link}`
    expect(explain(failed('', { failure, broken: { seed: 1, events: 9 } }))).toMatchObject({
      rule: 'one leader',
      input: 'Seed 1 fails with\n  no faults',
      actual: 'two',
      figure: ' a  b\n |  |',
      replay: '/replay',
    })
  })
})

test('failures keep their order, except that seeded and long checks come last', () => {
  const checks = [
    failed('unwritten', { failure: '1.1a is not written yet: Write it.' }),
    failed('property', { failure: 'wrong\nrerun: npm run check 1.1 -- --seed 1' }),
    failed('simulated', { broken: { seed: 1, events: 9 } }),
    failed('long', { callCount: 5_000 }),
    failed('first', { callCount: 9 }),
    failed('second', { callCount: 1 }),
  ]
  expect(failuresOf(checks).map(({ name }) => name)).toEqual(['first', 'second', 'property', 'simulated', 'long'])
})

test('a failure names three functions that it called, starting with the one that mostly failed checks call', () => {
  const calling = (result: CheckResult, ...places: string[]) => ({ result, calls: { places, count: places.length } })
  const [roundTrip] = withSuspects([
    calling(failed('round trip'), 'read', 'size', 'fold', 'write'),
    calling(failed('writes'), 'write', 'other'),
    calling({ name: 'reads', state: 'passed' }, 'read'),
  ])
  expect(roundTrip?.suspects).toEqual(['write', 'size', 'fold'])
})
