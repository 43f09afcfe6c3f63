/** Tests the torture test's saved result, the report that its page shows, and the selection of faults. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { operationsAt } from '../../chaos/admin-operations.ts'
import { FAULTS, selectFaults } from '../../chaos/faults.ts'
import { type ChaosResult, reportOf } from '../../chaos/report.ts'

const file = join(import.meta.dirname, '../../chaos/results.json')
const torture = JSON.parse(readFileSync(file, 'utf8')) as ChaosResult // `npm run torture -- --save` writes it

test('the page shows the figures that were saved', async () => {
  await expect(`${reportOf(torture)}\n`).toMatchFileSnapshot('../golden/torture.txt')
})

test('the saved run has no violations, and all nodes had the same data', () => {
  expect(torture).toMatchObject({ violations: 0, replicasMatch: true })
})

test('the report shows a history that is not linearizable', () => {
  const report = reportOf({ ...torture, violations: 2, explanations: ['t1:3 has no order.'], replicasMatch: false })
  expect(report.endsWith('\nthe nodes DIFFER\n2 KEYS ARE NOT LINEARIZABLE\nt1:3 has no order.')).toBe(true)
})

const namesFor = (part: string) => selectFaults([...FAULTS, ...operationsAt(0, 1)], part).map(({ name }) => name)

test.each([
  ['paused', ['paused']],
  ['partition', ['full partition', 'partial partition']],
  ['membership', ['membership change']],
  ['full', ['full partition', 'disk full']],
])('--only "%s" selects faults by their name', (part, names) => {
  expect(namesFor(part)).toEqual(names)
})

test('--only rejects an unknown fault, and lists the current names', () => {
  expect(() => namesFor('flood')).toThrow(/got "flood"; the faults are: killed, .*paused, full partition/)
})
