/** How `npm run minikv replace` decides whether anything was lost. */
import { expect, test } from 'vitest'
import { COUNTER, Ledger, valueFor } from '../../chapters/commands/minikv/cluster/ledger.ts'

/** Returns the problems of a node with these values, after one write with each outcome, and these increments. */
function problemsOf(values: Record<string, string>, counts = ['1', '2']): string {
  const ledger = new Ledger()
  const replies = { done: 'OK', refused: 'NOTDONE no leader', uncertain: 'UNCERTAIN too late', broken: undefined }
  for (const [key, reply] of Object.entries(replies)) ledger.record(key, reply)
  for (const reply of [...counts, replies.refused, replies.uncertain, undefined]) ledger.record(COUNTER, reply)
  const stored = new Map(Object.entries(values).filter(([key]) => ledger.keys.includes(key)))
  return ledger.problemsOf('d', stored).join('\n')
}

const done = valueFor('done')

test('a write with an unknown outcome may have happened or not', () => {
  for (const counter of ['2', '3', '4']) expect(problemsOf({ done, counter })).toBe('')
  expect(problemsOf({ done, counter: '2', uncertain: valueFor('uncertain') })).toBe('')
})

test.each([
  [{ counter: '2' }, ['1', '2'], 'd has lost acknowledged SETs: 1, such as done.'],
  [{ done: 'other', counter: '2' }, ['1', '2'], 'has lost acknowledged SETs'],
  [{ done, refused: 'x', counter: '2' }, ['1', '2'], 'SETs that returned NOTDONE'],
  [{ done }, ['1', '2'], 'is 0, but it had reached 2'],
  [{ done, counter: 'two' }, ['1', '2'], 'is two, but it had reached 2'],
  [{ done, counter: '3' }, ['1', '4'], 'is 3, but it had reached 4'],
  [{ done, counter: '5' }, ['1', '2'], 'applied twice'],
  [{ done, counter: '3' }, ['1', '1'], 'Two INCRs returned 1'],
])('a node with %j, after INCRs that returned %j, is reported', (values, counts, problem) => {
  expect(problemsOf(values, counts)).toContain(problem)
})
