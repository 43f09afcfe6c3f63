/** How a report of a direct check shows Raft logs. */
import { expect, test } from 'vitest'
import { longLog } from '#minikv-checks/contracts/fake-log'
import { formatLogTable, logTableOf } from '#minikv-checks/contracts/log-table'

test("an append's entries appear below their indexes", () => {
  const table = logTableOf([
    { label: 'log', terms: [1, 2], commitIndex: 1 },
    { label: 'append', terms: [3, Number.NaN], firstIndex: 2 },
    { label: 'other', terms: [] },
  ])
  expect(formatLogTable(table)).toEqual([
    '  index   1   2   3  [term]',
    '  log    [1] [2]     commit index 1',
    '  append     [3] [?]',
    '  other              empty',
  ])
})

test('long logs keep their ends and the first wrong entry, within 80 columns', () => {
  const table = logTableOf([
    { label: 'log before', terms: longLog(300, 400), commitIndex: 9 },
    { label: 'log after', terms: longLog(...Array(12).fill(100)), commitIndex: 1_000, isWrong: (index) => index > 950 },
  ])
  expect(table.indexes).toEqual([1, null, 10, null, 101, null, 700, null, 951, null, 1_200])
  for (const line of formatLogTable(table)) expect(line.length).toBeLessThanOrEqual(80)
})
