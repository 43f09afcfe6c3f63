/** Which saved texts stay available as earlier versions. */
import { expect, test } from 'vitest'
import {
  type AutomaticVersion,
  distinctVersions,
  planHistoryUpdate,
  planPass,
  VERSIONS_MAX,
} from '../../chapters/commands/reader-files/version-history.ts'

const work = 'const answer = computeTheAnswer(question, context)\n'

/** Saves each text over its predecessor, `stepMs` apart. Returns the texts in the history, oldest first. */
function saveAll(texts: readonly string[], stepMs = 1_000): readonly string[] {
  let history: readonly AutomaticVersion[] = []
  for (const [index, text] of texts.entries()) {
    const { add, remove } = planHistoryUpdate(history, [texts[index - 1] ?? '', text], 1e12 + index * stepMs)
    history = [...history.filter((version) => !remove.includes(version)), ...add]
  }
  expect(new Set(history.map(({ keptMs }) => keptMs)).size).toBe(history.length)
  return history.map(({ text }) => text)
}

const prefixes = Array.from(work, (_, index) => work.slice(0, index + 1))

test('continuous typing is merged into one version', () => {
  expect(saveAll(prefixes)).toEqual(['c', work])
})

test('a long session leaves a version every few minutes', () => {
  expect(saveAll(prefixes, 60_000).length).toBeGreaterThan(prefixes.length / 5)
})

test.each([
  ['deleted at once', ['', 'x', 'xy']],
  ['overwritten by a longer text', ['-'.repeat(500)]],
  ['deleted one character at a time', [...prefixes.toReversed(), 'x']],
])('a text that is %s stays available', (_, edits) => {
  expect(saveAll([...prefixes, ...edits])).toContain(work)
})

test('the oldest versions are dropped at the limit, even if the clock goes back', () => {
  const rewrites = Array.from({ length: VERSIONS_MAX + 10 }, (_, index) => `${index} ${work} ${index}.`)
  expect(saveAll(rewrites, -1_000)).toEqual(rewrites.slice(10))
})

/** Lets each text pass, `stepMs` apart. Returns the versions that stay, oldest first. */
function passAll(texts: readonly string[], stepMs = 1_000): readonly AutomaticVersion[] {
  let passed: readonly AutomaticVersion[] = []
  for (const [index, text] of texts.entries()) {
    const { add, remove } = planPass(passed, text, 1e12 + index * stepMs)
    passed = [...passed.filter((version) => !remove.includes(version)), ...add]
  }
  return passed
}

const other = 'return anotherWayToComputeIt(everything);\n'

test.each([
  ['replaces the previous one after a small edit', prefixes, 1_000, [work]],
  ['keeps the previous one after a rewrite', [work, other, `${other}//`], 1_000, [work, `${other}//`]],
  ['keeps the previous one after five minutes', [work, `${work}//`], 300_000, [work, `${work}//`]],
  ['of a known text replaces no other', [work, `${work}//`, other, work], 1_000, [`${work}//`, other, work]],
  ['is the newest even if the clock goes back', [work, other, work], -1_000, [other, work]],
])('a pass %s', (_, texts, stepMs, expected) => {
  const passed = passAll(texts, stepMs).toSorted((one, next) => one.keptMs - next.keptMs)
  expect(passed.map(({ text }) => text)).toEqual(expected)
})

test('a text that passes again gets the new time', () => {
  expect(passAll([work, work], 600_000)).toEqual([{ text: work, keptMs: 1e12 + 600_000 }])
})

test('a text is listed once, with its pass, even if it was saved again later', () => {
  const pass = { text: work, keptMs: 2, hasPassed: true }
  const saves = [work, work, other, other].map((text, index) => ({ text, keptMs: 1 + 2 * index }))
  expect(distinctVersions([...saves, pass])).toEqual([{ text: other, keptMs: 7 }, pass])
})
