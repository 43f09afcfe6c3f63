import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { TimeWindow } from '#resilience/sliding-window'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'

test('two windows count their calls separately', () => {
  const [one, other] = [traced('one', TimeWindow, 1_000), traced('other', TimeWindow, 1_000)]
  other.add(false, 0)
  const before = { ...other.tally(0) }
  one.add(true, 0)
  const rule =
    'each breaker has its own window, so keep the counts in the instance’s fields, and none at the top level of the module'
  expect(other.tally(0), rule).toEqual(before)
})

test('a window counts finished calls and failures', () => {
  const window = traced('window', TimeWindow, 1_000)
  for (const isFailure of [true, false, true]) window.add(isFailure, 0)
  expect(window.tally(0), 'every call must count in `calls`, and a failed one in `failures` too').toEqual({
    calls: 3,
    failures: 2,
  })
})

test('a call expires when it is older than the window', () => {
  const window = traced('window', TimeWindow, 1_000)
  window.add(true, 50)
  window.add(true, 500)
  expect(window.tally(950), 'tally must add up all of the last ten slices').toEqual({ calls: 2, failures: 2 })
  expect(
    window.tally(1_100),
    'each call must go into the slice of its own time, and tally must count only the last ten slices at `nowMs`, even if add was not called since',
  ).toEqual({ calls: 1, failures: 1 })
  expect(
    window.tally(5_000),
    'each call must go into the slice of its own time, and tally must count only the last ten slices at `nowMs`, even if add was not called since',
  ).toEqual({
    calls: 0,
    failures: 0,
  })
})

test('expired calls stay expired when new calls are added', () => {
  const window = traced('window', TimeWindow, 1_000)
  for (let nowMs = 0; nowMs < 10_000; nowMs += 50) window.add(true, nowMs)
  window.add(false, 20_000)
  expect(
    window.tally(20_000),
    'each call must go into the slice of its own time, and tally must count only the last ten slices at `nowMs`, even if add was not called since',
  ).toEqual({ calls: 1, failures: 0 })
})

test('a window’s memory does not grow over time', () => {
  const window = new TimeWindow(1_000)
  let kept = 0
  for (let second = 0; second < 60; second++) {
    for (let ms = 0; ms < 1_000; ms += 50) window.add(true, 1_000 * second + ms)
    kept = longestFilteredArray(() => window.tally(1_000 * (second + 1)))
  }
  const rule = 'add must drop expired slices, so that their number stays bounded (the slices after a minute of calls)'
  expect(kept, rule).toBeLessThanOrEqual(40)
})

test('a window’s memory does not grow with the traffic', () => {
  const window = new TimeWindow(1_000)
  for (let nowMs = 0; nowMs < 1_000; nowMs += 5) window.add(true, nowMs)
  const kept = longestFilteredArray(
    () => window.tally(999),
    (item) => 'number' in Object(item),
  )
  const rule = 'calls with the same slice number must share one slice (the slices after 200 calls in one second)'
  expect(kept, rule).toBeLessThanOrEqual(40)
})

/**
 * Runs a function and returns the length of the longest array that it filters. The provided `#recent` filters all
 * slices, so this measures how many are kept. It counts only the items that `isCounted` accepts.
 */
function longestFilteredArray(run: () => void, isCounted: (item: unknown) => boolean = () => true): number {
  const { filter } = Array.prototype
  let most = 0
  const counting = function (this: unknown[], ...args: Parameters<typeof filter>) {
    most = Math.max(most, filter.call(this, isCounted).length)
    return filter.apply(this, args)
  }
  try {
    Object.assign(Array.prototype, { filter: counting })
    run()
  } finally {
    Object.assign(Array.prototype, { filter })
  }
  return most
}

test('a window counts every call younger than nine tenths of its length, and no call older than its length', () =>
  checkProperty(
    fc.array(fc.tuple(fc.nat(400), fc.boolean()), { minLength: 1, maxLength: 60 }),
    200,
    async (steps, story) => {
      const window = new TimeWindow(1_000)
      const ended: { readonly atMs: number; readonly isFailure: boolean }[] = []
      let nowMs = 0
      for (const [passedMs, isFailure] of steps) {
        nowMs += passedMs
        ended.push({ atMs: nowMs, isFailure })
        window.add(isFailure, nowMs)
        story.record(`at ${nowMs} ms a call ${isFailure ? 'fails' : 'succeeds'}`)
        const countSince = (ageMs: number) => {
          const recent = ended.filter(({ atMs }) => nowMs - atMs < ageMs)
          return { calls: recent.length, failures: recent.filter((call) => call.isFailure).length }
        }
        const [least, most, seen] = [countSince(900), countSince(1_000), window.tally(nowMs)]
        for (const what of ['calls', 'failures'] as const) {
          expect(seen[what], `the tally must include all ${what} of the last 900 ms`).toBeGreaterThanOrEqual(
            least[what],
          )
          expect(seen[what], `the tally must include only ${what} of the last 1,000 ms`).toBeLessThanOrEqual(most[what])
        }
      }
    },
  ))
