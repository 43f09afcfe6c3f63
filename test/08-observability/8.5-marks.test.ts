import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Marks, type Noted, partsOf } from '#observability/marks'
import { Steps } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { partsShown } from './fixtures/parts-shown.ts'

/** Returns the marks of a log that ended with these entries at these times. */
function marksOf(steps: readonly (readonly [atMs: number, upTo: number])[], size?: number): Marks {
  const marks = new Marks(size)
  const shown = new Steps(() => `The calls of \`note\`${size === undefined ? '' : `, with the size ${size}`}:`)
  for (const [atMs, upTo] of steps) {
    shown.add(() => `at ${atMs} ms the log ends with ${upTo}`)
    marks.note(atMs, upTo)
  }
  return marks
}

/** Expects `reachedAtMs` to return the same time for each of the entries. */
function expectTime(marks: Marks, indexes: readonly number[], atMs: number | undefined, why: string): void {
  for (const index of indexes) expect(marks.reachedAtMs(index), `reachedAtMs(${index}) (${why})`).toBe(atMs)
}

describe('Marks', () => {
  test('returns the time at which the log first reached an entry', () => {
    const marks = marksOf([
      [0, 0],
      [10, 3],
      [15, 3],
      [20, 8],
    ])
    expectTime(marks, [1, 3], 10, 'entries 1 to 3 arrived at 10 ms')
    expectTime(marks, [4, 8], 20, 'entries 4 to 8 arrived at 20 ms')
    expectTime(marks, [9], undefined, 'entry 9 is not in the log')
  })

  test('returns undefined for an entry that was in the log before the first mark', () => {
    const marks = marksOf([
      [100, 50],
      [110, 51],
    ])
    const rule = 'the node started at 100 ms with entry 50 already on disk, so its arrival time is unknown'
    expectTime(marks, [50], undefined, rule)
    expectTime(marks, [51], 110, 'entry 51 arrived after the first mark')
  })

  test('returns the new arrival time of an entry that was truncated and replaced', () => {
    const steps = [
      [0, 0],
      [10, 5],
      [20, 8],
      [30, 3],
    ] as const
    expectTime(marksOf(steps), [4, 8], undefined, 'entries 4 to 8 were truncated')
    const marks = marksOf([...steps, [40, 6]])
    expectTime(marks, [4, 6], 40, 'new entries 4 to 6 arrived at 40 ms')
    expectTime(marks, [3], 10, 'entry 3 survived the truncation and keeps its time')
  })

  test('retains only the last `size` steps', () => {
    const marks = marksOf(
      Array.from({ length: 1_000 }, (_, n) => [n, n] as const),
      10,
    )
    for (const index of [991, 999])
      expectTime(marks, [index], index, 'the last 10 steps are retained, and all but the oldest have known times')
    expectTime(marks, [980, 1], undefined, 'older steps must be forgotten, so that memory stays bounded')
  })

  test('uses no step for a log that has not changed', () => {
    const unchanged = [30, 40, 50, 60].map((atMs) => [atMs, 8] as const)
    const marks = marksOf([[0, 0], [10, 5], [20, 8], ...unchanged], 4)
    const rule = 'the log has only three steps, and a call with the same `upTo` must not displace one'
    expectTime(marks, [1, 5], 10, rule)
    expectTime(marks, [6, 8], 20, rule)
  })

  test('never returns a wrong time for any sequence of appends and truncations', () =>
    checkProperty(
      fc.tuple(fc.integer({ min: 1, max: 8 }), fc.array(fc.integer({ min: 0, max: 12 }), { maxLength: 40 })),
      300,
      async ([size, ends], story) => {
        const marks = new Marks(size)
        const arrivedAtMs: number[] = []
        for (const [atMs, upTo] of ends.entries()) {
          story.record(`at ${atMs} ms the log ends with ${upTo}`)
          marks.note(atMs, upTo)
          arrivedAtMs.length = Math.min(arrivedAtMs.length, upTo)
          while (arrivedAtMs.length < upTo) arrivedAtMs.push(atMs)
        }
        for (let index = 1; index <= 13; index++) {
          const found = marks.reachedAtMs(index)
          const seen = `entry ${index} arrived at ${arrivedAtMs[index - 1] ?? 'no time'}, but with size ${size} the result is ${found}`
          expect(found === undefined || found === arrivedAtMs[index - 1], seen).toBe(true)
        }
      },
    ))
})

/** A put that the leader, a, handled from 0 to 400 ms. */
const PUT = { node: 'a', leader: 'a', beganMs: 0, endedMs: 400 }

function describeParts(noted: Readonly<Record<string, Noted>>, put = PUT): readonly string[] {
  const parts = partsShown(put, new Map(Object.entries(noted)))
  return parts.map(({ what, node, fromMs, untilMs }) => `${what} ${node} ${fromMs}-${untilMs}`)
}

describe('partsOf', () => {
  const a: Noted = { appendedMs: 1, durableMs: 5, committedMs: 390 }

  test('attributes the wait to the node that completed the majority', () => {
    const noted = { a, b: { appendedMs: 3, durableMs: 388 }, c: { appendedMs: 3, durableMs: 700 } }
    expect(describeParts(noted), 'c was slower than b, but the request did not wait for c').toEqual([
      'way to the leader a 0-1',
      'way to a follower b 1-3',
      'disk b 3-388',
      'commit a 388-390',
      'answer a 390-400',
    ])
  })

  test('attributes the wait to the leader’s disk if the leader completed the majority', () => {
    const noted = {
      a: { ...a, durableMs: 389 },
      b: { appendedMs: 3, durableMs: 8 },
      c: { appendedMs: 3, durableMs: 700 },
    }
    expect(describeParts(noted), 'the entry was on disk at 8 ms on b, at 389 ms on a, and at 700 ms on c').toEqual([
      'way to the leader a 0-1',
      'disk a 1-389',
      'commit a 389-390',
      'answer a 390-400',
    ])
  })

  test('returns non-empty, consecutive parts that cover the whole request', () =>
    checkProperty(
      fc.array(fc.option(fc.integer({ min: -20, max: 450 }), { nil: undefined }), { minLength: 9, maxLength: 9 }),
      500,
      async (moments, story) => {
        const noted = Object.fromEntries(
          ['a', 'b', 'c'].map((id, n) => {
            const [appendedMs, durableMs, committedMs] = moments.slice(3 * n, 3 * n + 3)
            story.record(`${id}: appended at ${appendedMs}, durable at ${durableMs}, committed at ${committedMs}`)
            return [id, { appendedMs, durableMs, committedMs }]
          }),
        )
        const parts = partsOf(PUT, new Map(Object.entries(noted)))
        story.record(
          `for a request to the leader a from 0 to 400 ms, the parts are ${parts.map(({ fromMs, untilMs }) => `${fromMs}-${untilMs}`).join(', ')}`,
        )
        const ends = parts.map(({ untilMs }) => untilMs)
        expect(
          parts.map(({ fromMs }) => fromMs),
          'each part must start where the previous one ends',
        ).toEqual([0, ...ends.slice(0, -1)])
        expect(ends.at(-1), 'the last part must end when the request ends').toBe(400)
        expect(
          parts.every(({ fromMs, untilMs }) => untilMs > fromMs),
          'no part may be empty',
        ).toBe(true)
      },
    ))

  test('reports an unknown part if a time or the majority is not known', () => {
    const noted = { a, b: { appendedMs: 3, durableMs: 700 }, c: {} }
    const rule = 'b had the entry only after the commit, so c completed the majority, but c did not respond'
    expect(describeParts(noted), rule).toEqual(['way to the leader a 0-1', 'unknown a 1-390', 'answer a 390-400'])
    expect(describeParts({ a: {}, b: {}, c: {} }), 'no node has times for this entry').toEqual(['unknown a 0-400'])
  })

  test('attributes the last part to the node that received the request', () => {
    const noted = { a, b: { appendedMs: 3, durableMs: 388 }, c: { appendedMs: 3, durableMs: 700 } }
    expect(describeParts(noted, { ...PUT, node: 'c' }).at(-1), 'the last part').toBe('answer c 390-400')
  })
})
