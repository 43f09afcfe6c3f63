/** How CI counts the checks in a stage's report. */
import { expect, test } from 'vitest'
import { describeRatio, tallyOf } from '../ci/report.ts'
import { itemsOfSuite, type Suite } from '../harness/suites.ts'

const tallyOfJson = (report: object, suite?: Suite) => tallyOf(JSON.parse(JSON.stringify(report)), suite)
const fileWith = (...assertionResults: readonly object[]) => ({ name: 'a.test.ts', status: 'failed', assertionResults })
const passed = { title: 'sends', status: 'passed' }
const failed = { title: 'closes', status: 'failed', failureMessages: ['still open\n  at a.ts:1'] }

test('a failed test, a skipped test and a file that did not load each count as a failure', () => {
  const skipped = { title: 'waits', status: 'skipped' }
  const testResults = [fileWith(passed, failed, skipped), { ...fileWith(), message: 'no such module' }]
  expect(tallyOfJson({ testResults })).toEqual({
    passed: 1,
    failed: 3,
    omitted: 0,
    lines: [
      '  failed: a.test.ts > closes: still open',
      '  failed: a.test.ts > waits: skipped',
      '  failed: a.test.ts: no such module',
    ],
  })
})

test('a test that is skipped for the version of a program counts as neither passed nor failed', () => {
  const skipped = { title: 'warns', status: 'skipped', meta: { isSkipExpected: true } }
  expect(tallyOfJson({ testResults: [fileWith(passed, skipped)] })).toEqual({
    passed: 1,
    failed: 0,
    omitted: 0,
    lines: [],
  })
})

test('a failed first attempt is listed, but not counted', () => {
  expect(tallyOfJson({ testResults: [fileWith(passed)], repeated: [fileWith(failed)] })).toEqual({
    passed: 1,
    failed: 0,
    omitted: 0,
    lines: ['  first attempt: a.test.ts > closes: still open'],
  })
})

test('a planted mistake passes only if the expected check has caught it', () => {
  const trial = { exercise: '1.1', name: 'drops a message' }
  const report = ['caught', 'caught by others', 'survived'].map((state) => ({ trial, state }))
  expect(tallyOfJson(report)).toMatchObject({ passed: 1, failed: 2 })
})

test.for([
  ['gate', 2, 1],
  ['exhaustive', 1, 2],
  ['all', 3, 0],
] as const)('in the suite "%s", only a test outside it may be skipped', ([suite, failed, omitted]) => {
  const tests = [[], [], ['exhaustive']].map((tags) => ({ title: 'waits', status: 'skipped', tags }))
  expect(tallyOfJson({ testResults: [fileWith(...tests)] }, suite)).toMatchObject({ passed: 0, failed, omitted })
})

test('the summary warns only if the gate takes more than 15 times as long as npm test', () => {
  expect(describeRatio(1500, 100)).toEqual(['The gate took 15.0 times as long as npm test.'])
  expect(describeRatio(1510, 100)).toEqual([expect.stringContaining('15.1 times'), expect.stringMatching(/^Warning/)])
})

test('the gate has the first planted mistake or alternative of each group, and the exhaustive run the others', () => {
  const itemsOf = (suite: Suite) => itemsOfSuite(suite, ['a1', 'b1', 'a2', 'b2', 'c1'], (item) => item[0]).join()
  expect([itemsOf('gate'), itemsOf('exhaustive'), itemsOf('all')]).toEqual(['a1,b1,c1', 'a2,b2', 'a1,b1,a2,b2,c1'])
})
