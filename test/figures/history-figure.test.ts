/** Tests the history figure: its presets, linearizability verdicts, editing and links. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/history/caption.ts'
import { changed, dragged, findRoom, type Part, withBar } from '../../.vitepress/theme/figures/history/edit.ts'
import { momentsOf } from '../../.vitepress/theme/figures/history/moments.ts'
import { CLIENTS, oldAnswer, PRESETS, puzzle } from '../../.vitepress/theme/figures/history/presets.ts'
import { type HistorySetup, isUnanswered, judgeBars } from '../../.vitepress/theme/figures/history/run.ts'
import { readLink, writeLink } from '../../.vitepress/theme/figures/history/url-state.ts'

const caption = (setup: HistorySetup) => captionOf(setup, judgeBars(setup))

function setupOf(label: string): HistorySetup {
  const found = PRESETS.find((situation) => situation.label === label)
  if (found === undefined) throw new Error(`no preset has the label ${label}`)
  return found.setup
}

function drag(setup: HistorySetup, number: number, part: Part, by: number): HistorySetup {
  const bar = dragged(setup, number, part, by)
  return bar === undefined ? setup : withBar(setup, number, bar)
}

function finds(setup: HistorySetup, number: number, value: string): HistorySetup {
  const bar = setup.bars[number]
  return bar === undefined ? setup : withBar(setup, number, changed(bar, { value }))
}

const AN_ORDER = 'An order exists: the history is linearizable.'

test.each<[string, string, (setup: HistorySetup) => HistorySetup, string]>([
  [
    'A stale read',
    'No valid order: Eve reads open, though shut was acknowledged before this read began.',
    (setup) => drag(setup, 2, 'bar', -400),
    AN_ORDER,
  ],
  [
    'New, then old',
    'No valid order: Eve reads open after Ben has read shut, and no client writes open in between.',
    (setup) => finds(setup, 1, 'open'),
    AN_ORDER,
  ],
  [
    'Two writes at once',
    AN_ORDER,
    (setup) => drag(setup, 0, 'answer', -120),
    'No valid order: Eve reads shut, though ajar was acknowledged before this read began.',
  ],
  [
    'No response',
    AN_ORDER,
    (setup) => finds(setup, 2, 'open'),
    'An order exists in which Ada’s write hasn’t taken effect yet.',
  ],
  [
    'A puzzle',
    'No valid order: Eve reads shut and Ben reads open. Each could be right, but not both.',
    (setup) => drag(setup, 2, 'answer', 100),
    AN_ORDER,
  ],
])('%s: %s', (label, before, change, after) => {
  const setup = setupOf(label)
  expect(caption(setup)).toBe(before)
  expect(caption(change(setup))).toBe(after)
})

test('only moving one particular operation solves the puzzle', { tags: 'exhaustive' }, () => {
  const solved = [...puzzle.setup.bars.keys()].filter((number) =>
    (['bar', 'call', 'answer'] as const).some((part) =>
      Array.from({ length: 100 }, (_, step) => 20 * step - 1_000).some(
        (by) => judgeBars(drag(puzzle.setup, number, part, by)).misfits.length === 0,
      ),
    ),
  )
  expect(solved).toEqual([2])
})

test.each(PRESETS)('$label: each operation takes effect between its call and its response, in order', ({ setup }) => {
  const moments = momentsOf(setup, judgeBars(setup).order)
  for (const [index, { bar, at }] of moments.entries()) {
    const { from = Infinity, to = 0 } = setup.bars[bar] ?? {}
    expect(at).toBeGreaterThan(Math.max(from, moments[index - 1]?.at ?? 0))
    expect(at).toBeLessThan(to)
  }
})

test('a write whose end is dragged far right has no response, but a read always has one', () => {
  const { setup } = oldAnswer
  expect(drag(setup, 0, 'answer', 900).bars.map(isUnanswered)).toEqual([true, false, false])
  expect(drag(setup, 2, 'answer', 900).bars.map(isUnanswered)).toEqual([false, false, false])
})

test('operations can be added until no client has a free interval', () => {
  let { bars } = oldAnswer.setup
  for (let room = findRoom(bars, CLIENTS.length); room !== undefined; room = findRoom(bars, CLIENTS.length)) {
    bars = [...bars, { ...room, kind: 'get', value: 'open' }]
  }
  expect(bars.length).toBeGreaterThan(6)
  expect(readLink(writeLink({ initial: 'open', bars }))?.bars).toEqual(bars) // rejects overlapping operations
})

test.each(PRESETS)('$label round-trips through a link', ({ setup }) => {
  expect(readLink(writeLink(setup))).toEqual(setup)
})

test.each([
  ['', 'it is empty'],
  ['red', 'the door can’t be red'],
  ['open.zoe-get-open-10-300', 'no client is named Zoe'],
  ['open.ada-get-open-10-never', 'a read must have a response'],
  ['open.ada-get-open-300-10', 'it ends before it begins'],
  ['open.ada-get-open-10-300.ada-get-open-200-500', 'Ada’s operations overlap'],
])('the link “%s” is rejected: %s', (text) => {
  expect(readLink(text)).toBeUndefined()
})
