/** Which tests of an earlier release count as repeats of the current ones. */
import { expect, test } from 'vitest'
import { fingerprintsOf, skippingSeen } from '../released/repeated-tests.ts'

const OLD = `import { open } from 'quorum/client'
const LIMIT = 1
const limit = () => LIMIT
describe('a client', () => {
  beforeEach(open)
  test('reads', () => read(limit()))
  test.each([1])('writes', write)
})`

const toRun = (current: string) => skippingSeen(OLD, new Set(fingerprintsOf(current)))

test('a file does not run again if only imports, unused helpers and other tests were added', () => {
  expect(toRun(`import 'more'\nconst unused = 1\n${OLD}\ntest('new', run)`)).toBeUndefined()
})

test('a test runs again if its text or a helper that it reaches has changed, and the others are skipped', () => {
  expect(toRun(OLD.replace('[1]', '[2]'))).toBe(OLD.replace("test('reads'", "test.skip('reads'"))
  expect(toRun(OLD.replace('LIMIT = 1', 'LIMIT = 2'))).toBe(OLD.replace('test.each', 'test.skip.each'))
})

test('all tests of a suite run again if its hook or its heading has changed', () => {
  expect(toRun(OLD.replace('beforeEach(open)', ''))).toBe(OLD)
  expect(toRun(OLD.replace('describe(', 'describe.each([1])('))).toBe(OLD)
})

test('a file does not run again if it has moved to another folder', () => {
  const at = (root: string) => `const root = join(folder, '${root}')\ntest('reads', () => read(root))`
  expect(skippingSeen(at('../..'), new Set(fingerprintsOf(at('../../..'))))).toBeUndefined()
})

test('a file whose tests are declared by a helper runs again only if it has changed', () => {
  const seen = new Set(fingerprintsOf("import 'new'\nscenario('reads', read)"))
  expect(skippingSeen("scenario('reads', read)", seen)).toBeUndefined()
  expect(skippingSeen("scenario('writes', write)", seen)).toBe("scenario('writes', write)")
})

test('a test does not run again if it now skips where it annotated itself', () => {
  const leaving = (call: string) => `test('reads', async (context) => {\nif (!etcd) return ${call}\nread()\n})`
  const seen = new Set(fingerprintsOf(leaving('context.skip(NO_ETCD)')))
  expect(skippingSeen(leaving('void (await context.annotate(NO_ETCD))'), seen)).toBeUndefined()
})

test('a test does not run again if only its options, its rows in the gate and its line breaks have changed', () => {
  const before = "describe.for([1])('a', () => {\ntest.each([1, 2])(\n'reads',\n() => read(\n1,\n2,\n),\n5)\n})"
  const after = `gateRuns().describe.for([1])('a', () => {
    gateRuns('2').each([1, 2])('reads', { timeout: 5 }, () => read(1, 2))
  })`
  expect(fingerprintsOf(after)).toEqual(fingerprintsOf(before))
  expect(fingerprintsOf(after.replace('(1, 2)', '(1, 3)'))).not.toEqual(fingerprintsOf(before))
  const withNew = `${after}\ntest('new', run)`
  expect(skippingSeen(withNew, new Set(fingerprintsOf(before)))).toContain("if (false) gateRuns('2')")
})
