/** Edge cases of exercise 8.5, and property tests against a complete history and constructed timelines. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Marks, type Noted, type Part, partsOf } from '#observability/marks'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { partsShown } from './fixtures/parts-shown.ts'

describe('Marks', () => {
  test.each([2, 3, 100, 4_096])('with size %i knows the recent steps while it wraps around', (size) => {
    const marks = size === 4_096 ? new Marks() : new Marks(size)
    expect(marks.reachedAtMs(1), 'nothing has been recorded').toBeUndefined()
    const last = size + Math.min(size + 1, 50)
    showOnFailure(() => `Input: note(step / 2, 2 * step) for the steps 0 to ${last}`)
    for (let step = 0; step <= last; step++) marks.note(step / 2, 2 * step)
    for (const step of [last - size + 2, Math.ceil(last - size / 2 + 1), last])
      expect(marks.reachedAtMs(2 * step - 1), `reachedAtMs(${2 * step - 1}), which step ${step} added`).toBe(step / 2)
    expect(
      marks.reachedAtMs(2 * (last - size)),
      `reachedAtMs(${2 * (last - size)}) (step ${last - size} is too old)`,
    ).toBeUndefined()
  })

  test('knows every recent entry, and nothing else, after any appends and truncations', () => {
    const step = fc.tuple(fc.constantFrom(0, 0.5, 10), fc.constantFrom(1, 1, 1, 2, 5, 0, -1, -2, -5, -99))
    const example = fc.record({
      size: fc.constantFrom(1, 2, 3, 5, 10, 100),
      firstMs: fc.constantFrom(0, 1.8e12),
      base: fc.constantFrom(0, 2 ** 33),
      steps: fc.array(step, { maxLength: 30, size: 'max' }),
    })
    return checkProperty(example, 200, async ({ size, firstMs, base, steps }, story) => {
      story.record(`the size is ${size}, and at ${firstMs} ms the log ends with ${base + 3}`)
      const marks = new Marks(size)
      marks.note(firstMs, base + 3)
      /** The entries after `base`, each with its time and the number of the call that added it. */
      const log: { readonly atMs?: number; readonly call: number }[] = Array(3).fill({ call: -1 })
      let atMs = firstMs
      for (const [call, [afterMs, more]] of steps.entries()) {
        atMs += afterMs
        if (more < 0) log.splice(more)
        else log.push(...Array(more).fill({ atMs, call }))
        story.record(`at ${atMs} ms the log ends with ${base + log.length}`)
        marks.note(atMs, base + log.length)
        for (let n = 0; n < log.length + 3; n++) {
          const [entry, found] = [log[n], marks.reachedAtMs(base + n + 1)]
          const laterSteps = new Set(log.slice(n).map((each) => each.call)).size - 1
          const isRecent = entry !== undefined && call - entry.call < size - 1
          const expected = laterSteps >= size || (found === undefined && !isRecent) ? undefined : entry?.atMs
          if (found !== expected) expect(found, `the time of entry ${base + n + 1}`).toBe(expected)
        }
      }
    })
  })
})

/** Formats parts. The node of an unknown part is left out. */
const format = (parts: readonly Part[]) =>
  parts.map(({ what, node, fromMs, untilMs }) => `${what}${what === 'unknown' ? '' : ` ${node}`} ${fromMs}-${untilMs}`)

describe('partsOf', () => {
  const PUT = { node: 'a', leader: 'a', beganMs: 0, endedMs: 400 }
  const onDisk = (durableMs: number): Noted => ({ appendedMs: 2, durableMs })
  const a = { appendedMs: 1, durableMs: 5, committedMs: 390 }

  test('attributes the wait to the third of five nodes, even if later ones also precede the commit', () => {
    const noted = new Map(Object.entries({ a, b: onDisk(300), c: onDisk(100), d: onDisk(20), e: onDisk(200) }))
    expect(format(partsShown(PUT, noted)), 'a, d and c are the first majority').toContain('disk c 2-100')
  })

  test('counts the members that did not respond when it computes the majority', () => {
    const noted = new Map(Object.entries({ a, b: onDisk(300), c: {}, d: onDisk(20), e: {} }))
    expect(format(partsShown(PUT, noted)), 'a majority of five is three').toContain('disk b 2-300')
  })

  test('reports the time after the last known moment as unknown if the commit time is missing', () => {
    const noted = new Map<string, Noted>([
      ['a', { appendedMs: 1, durableMs: 5 }],
      ['b', { ...onDisk(20), committedMs: 30 }],
      ['c', onDisk(700)],
    ])
    const last = partsShown(PUT, noted).at(-1)
    expect(last, 'only the leader’s `committedMs` ends the commit').toMatchObject({ what: 'unknown', untilMs: 400 })
  })

  const gap = fc.constantFrom(0, 1, 8, 300)
  const timeline = fc.record({
    count: fc.constantFrom(1, 2, 3, 3, 4, 5, 7),
    /** Positions of nodes in the order in which they had the entry on disk. */
    ranks: fc.record({ leader: fc.nat(6), receiver: fc.nat(6), listedFirst: fc.nat(6) }),
    baseMs: fc.constantFrom(0, 0, 950, 1.8e12),
    gaps: fc.tuple(gap, fc.constantFrom(-2, 0, 1, 90), fc.constantFrom(10, 95), gap, gap),
    lateMs: fc.constantFrom(0.5, 1_000),
    missing: fc.constantFrom('', '', '', 'leader’s append', 'decisive append', 'early node', 'late nodes'),
    /** How much the request's start and end cut off the timeline, as after clock skew or a timeout. */
    cutMs: fc.tuple(fc.constantFrom(0, 0, 3), fc.constantFrom(0, 0, 5)),
  })

  test('reconstructs any timeline of one to seven nodes', () =>
    checkProperty(timeline, 400, async ({ count, ranks, baseMs, gaps, lateMs, missing, cutMs }, story) => {
      const [appendedMs = 0, receivedMs = 0, durableMs = 0, committedMs = 0, lastMs = 0] = gaps.map((_, n) =>
        gaps.slice(0, n + 1).reduce((sum: number, gap) => sum + gap, baseMs),
      )
      const nameOf = (rank: number) => 'dbgacfe'.charAt(rank % count)
      const majority = Math.floor(count / 2)
      const [leader, node, decisive] = [nameOf(ranks.leader), nameOf(ranks.receiver), nameOf(majority)]
      const silent = missing === 'early node' && majority > 0 && nameOf(0) !== leader ? nameOf(0) : undefined
      const noted = new Map<string, Noted>()
      for (let n = 0; n < count; n++) {
        const rank = (n + ranks.listedFirst) % count
        const [id, isLate] = [nameOf(rank), rank > majority]
        const lateFromMs = silent === undefined ? durableMs : committedMs
        const isSilent = id === silent || (missing === 'late nodes' && isLate && id !== leader)
        const hasNoAppend = id === (missing === 'leader’s append' ? leader : missing === 'decisive append' && decisive)
        const times = {
          appendedMs: hasNoAppend ? undefined : id === leader ? appendedMs : receivedMs + (rank - majority) / 4,
          durableMs: isLate ? lateFromMs + lateMs * (rank - majority) : durableMs - (majority - rank),
          committedMs: id === leader ? committedMs : committedMs + 4,
        }
        noted.set(id, isSilent ? {} : times)
        story.record(`${id}: ${JSON.stringify(noted.get(id))}`)
      }
      const slow = { node, leader, beganMs: baseMs + cutMs[0], endedMs: Math.max(lastMs - cutMs[1], baseMs + 4) }
      story.record(`the request is ${JSON.stringify(slow)}`)
      const known = silent === undefined ? noted.get(decisive) : undefined
      const ends: readonly (readonly [Part['what'], string, number | undefined])[] = [
        ['way to the leader', leader, noted.get(leader)?.appendedMs],
        ['way to a follower', decisive, known?.appendedMs],
        ['disk', decisive, known?.durableMs],
        ['commit', leader, committedMs],
        ['answer', node, slow.endedMs],
      ]
      const expected: Part[] = []
      for (const [n, [what, node, endMs = -Infinity]] of ends.entries()) {
        const [fromMs, untilMs] = [expected.at(-1)?.untilMs ?? slow.beganMs, Math.min(endMs, slow.endedMs)]
        const isUnknown = n > 0 && ends[n - 1]?.[2] === undefined
        if (untilMs > fromMs) expected.push({ what: isUnknown ? 'unknown' : what, node, fromMs, untilMs })
      }
      expect(format(partsOf(slow, noted)), 'the parts').toEqual(format(expected))
    }))
})
