/** Saving a benchmark's results, and showing them on a page. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type BenchmarkTable, readBenchmarkTable } from '../../.vitepress/markdown/benchmark-tables.ts'
import { checkRowsAreKept, mergeResults, type Run } from '../bench/saved-results.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

function read(results: object, selector: string): BenchmarkTable {
  const root = temporaryFolder('benchmark-tables')
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'test/bench/results'), { recursive: true })
  writeFileSync(join(root, 'test/bench/results/01-a.json'), JSON.stringify(results))
  return readBenchmarkTable(root, '01-a', selector)
}

function tableText(selector: string): string {
  const medians = { 'put: ours': 200, 'put: slow': 50, 'get: ours': 10, 'get: fast': 30, 'get: noisy': 7 }
  const cases = Object.entries(medians).map(([name, median]) => ({ name, median }))
  return read({ machine: {}, rounds: 3, tables: [{ title: 'Rates', unit: '/s', cases }] }, selector).text
}

function runOn(node: string): Run {
  return { machine: { node, processor: 'M1', cores: 8 }, program: node, load: { before: 0, after: 0 }, rounds: 3 }
}

function tableWith(title: string, median: number) {
  return { title, unit: '/s', cases: [{ name: 'ours', median }] }
}

test('a relative table divides each case by the first case with the same load', () => {
  expect(tableText('relative Rates except noisy')).toBe('put: slow  0.25 ×\nget: fast  3.00 ×')
})

test('omitting a case that does not exist is an error', () => {
  expect(() => tableText('relative Rates except quiet')).toThrow('"Rates" has no case "quiet"')
})

test('saving one table keeps the others, and each caption names the run that measured its table', () => {
  const earlier = { ...runOn('20'), tables: [tableWith('Puts', 100), tableWith('Gets', 200)] }
  const merged = mergeResults(earlier, runOn('26'), [tableWith('Gets', 300)], ['Puts', 'Gets'])
  expect(read(merged, 'Puts')).toMatchObject({ text: 'ours  100 /s', caption: expect.stringContaining('Node 20') })
  expect(read(merged, 'Gets')).toMatchObject({ text: 'ours  300 /s', caption: expect.stringContaining('Node 26') })
  expect(read(merged, 'put = Puts | get = Gets').caption).toMatch(/Node 20.*; .*Node 26/)
  expect(merged.tables.map((table) => (table.run ?? merged).program)).toEqual(['20', '26'])
})

test('saving one table drops the tables that the benchmark no longer has, and keeps its order', () => {
  const earlier = { ...runOn('20'), tables: [tableWith('Old', 1), tableWith('Gets', 2)] }
  const merged = mergeResults(earlier, runOn('26'), [tableWith('New', 3)], ['New', 'Gets', 'Never measured'])
  expect(merged.tables.map(({ title }) => title)).toEqual(['New', 'Gets'])
})

test('saving all tables leaves nothing of earlier runs', () => {
  const earlier = { ...runOn('20'), tables: [{ ...tableWith('Puts', 1), run: runOn('22') }] }
  const tables = [tableWith('Puts', 2)]
  expect(mergeResults(earlier, runOn('26'), tables, ['Puts'])).toEqual({ ...runOn('26'), tables })
})

test('a table cannot be saved without a peer that it had, but the peer may have a new version', () => {
  const puts = (...names: string[]) => ({ title: 'Puts', cases: names.map((name) => ({ name })) })
  const earlier = { ...runOn('20'), tables: [puts('1 client: ours', '1 client: etcd 3.4.23'), tableWith('Gets', 1)] }
  const refusal = 'would drop the row "1 client: etcd 3.4.23" from "Puts"'
  expect(() => checkRowsAreKept(earlier, [puts('1 client: ours')])).toThrow(refusal)
  expect(() => checkRowsAreKept(earlier, [puts('1 client: ours', '2 client: etcd 3.4.23')])).toThrow(refusal)
  expect(() => checkRowsAreKept(earlier, [puts('1 client: ours', '1 client: etcd 3.5.16', 'new')])).not.toThrow()
})
