import { expect, test } from 'vitest'
import type { Case } from '../bench/measure.ts'
import { printTable } from '../bench/report.ts'

/** Returns the verdict for the results of each turn: two runs of the current version, and one of an earlier version. */
function verdictOn(...runs: readonly [ours: number[], again: number[], earlier: number[]]): string {
  const caseOf = (name: string): Case => ({ name, measure: async () => 0 })
  const cases = ['this version', 'once more', 'earlier'].map(caseOf)
  const verdict = { ours: 'this version', again: 'once more', baseline: 'earlier' }
  const figures = new Map(cases.map((one, place) => [one, runs[place] ?? []]))
  const table = { title: 'puts', unit: 'puts/s', digits: 0, cases, verdict }
  return printTable(table, { figures, besides: new Map(), skipped: new Map() }).split('\n').at(-2) ?? ''
}

/** Returns the results of 40 turns, which repeat a pattern. */
function turns(...pattern: readonly number[]): number[] {
  return Array.from({ length: 40 }, (_, turn) => pattern[turn % pattern.length] ?? 0)
}

test('a version counts as slower only if the difference exceeds the noise between two of its runs', () => {
  const noise = 'the noise between two runs of this version is 10 %'
  expect(verdictOn([100], [90], [100])).toBe(`  no slower: 0.95 times earlier; ${noise}`)
  expect(verdictOn([100], [90], [120])).toBe(`  SLOWER: 0.79 times earlier; ${noise}`)
})

test('many noisy turns reveal a slowdown that is smaller than the noise of one turn', () => {
  expect(verdictOn(turns(90, 110), turns(110, 90), turns(110))).toMatch(/SLOWER: 0.91 .* 6 %/)
})

test('two noisy runs whose means agree by chance do not make a small difference count', () => {
  expect(verdictOn(turns(90, 110), turns(110, 90), turns(103))).toMatch(/no slower: 0.97 .* 6 %/)
})

test('a pause in every fifth turn counts as a slowdown', () => {
  const paused = turns(100, 100, 100, 100, 0)
  expect(verdictOn(paused, paused, turns(100))).toMatch(/SLOWER: 0.80/)
})

test.each([
  [[0], [0], '–'],
  [[1], [0], '–'],
  [[0, 2, 2], [0, 1, 1], '2.00'],
  [[0, 2, 2], [1, 1, 1], '2.00 [0.00 .. 2.00]'],
])('the ratio of %j to %j is printed as %s', (first, second, expected) => {
  const cases = ['first', 'second'].map((name): Case => ({ name, measure: async () => 0 }))
  const figures = new Map(cases.map((one, place) => [one, place === 0 ? first : second]))
  const table = { title: 'Elections', unit: 'elections', digits: 0, cases }
  const text = printTable(table, { figures, besides: new Map(), skipped: new Map() })
  expect(text.trimEnd().split('  ').at(-1)?.trim()).toBe(expected)
})
