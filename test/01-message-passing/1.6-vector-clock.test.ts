import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { compare, merge, VectorClock, type VectorTime } from '#message-passing/vector-clock'
import { expectCalls, show } from '../harness/input.ts'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { expectOfEachPair, formatEvent, history, runHistory } from './fixtures/message-history.ts'

describe('a vector clock', () => {
  test('counts local events under its own host only', () => {
    const clock = traced('clock', VectorClock, 'a')
    expect(
      compare(clock.time, {}),
      'compare must return equal if neither timestamp has a greater count for any host',
    ).toBe('equal')
    clock.tick()
    expect(clock.tick(), 'tick must add one to the count of its own host, which starts at 0').toEqual({ a: 2 })
    expect(clock.time, 'tick must store the timestamp that it returns').toEqual({ a: 2 })
  })

  test('merges the sender’s timestamp and counts the receive event', () => {
    const clock = traced('clock', VectorClock, 'a')
    clock.tick()
    expect(
      clock.receive({ b: 3, c: 1 }),
      'receive must merge the two timestamps, and then add one to its own host’s count for the receive event',
    ).toEqual({ a: 2, b: 3, c: 1 })
  })

  test('keeps the highest count that it has seen for each host', () => {
    const clock = traced('clock', VectorClock, 'a')
    clock.receive({ b: 5, c: 1 })
    expect(
      clock.receive({ b: 2, c: 4, d: 1 }),
      'a merge must keep the greater count for every host in either timestamp',
    ).toEqual({
      a: 2,
      b: 5,
      c: 4,
      d: 1,
    })
  })

  test('ignores an outdated count for its own host', () => {
    const clock = traced('clock', VectorClock, 'a')
    for (let n = 0; n < 3; n++) clock.tick()
    expect(
      clock.receive({ a: 1, b: 1 }),
      'a merge must keep the greater count for every host in either timestamp',
    ).toEqual({
      a: 4,
      b: 1,
    })
  })

  test('does not mutate timestamps that were returned or passed in', () => {
    const clock = traced('clock', VectorClock, 'a')
    const sentAt = clock.tick()
    const incoming: VectorTime = { b: 1 }
    clock.tick()
    clock.receive(incoming)
    clock.tick()
    expect(
      sentAt,
      'each event must create a new timestamp object, because an earlier one may be part of a message in flight',
    ).toEqual({ a: 1 })
    expect(incoming, 'the sender’s timestamp must not be mutated').toEqual({ b: 1 })
  })

  test('in any history, its order is exactly the happened-before relation', () =>
    checkProperty(history, 100, async (steps, log) => {
      const events = runHistory(steps, log, (host) => new VectorClock(host))
      const rule =
        '`compare` must consider every host in either timestamp, and return concurrent exactly if each is ahead for some host'
      expectOfEachPair(events, rule, (a, b, relation) => compare(a.stamp, b.stamp) === relation)
    }))

  test('in any history, each count is the number of that host’s events in the causal past', () =>
    checkProperty(history, 100, async (steps, log) => {
      const events = runHistory(steps, log, (host) => new VectorClock(host))
      for (const [index, { host, stamp, past }] of events.entries()) {
        const counts: Record<string, number> = { [host]: 1 }
        for (const cause of past) {
          const name = events[cause]?.host ?? ''
          counts[name] = (counts[name] ?? 0) + 1
        }
        if (isSame(stamp, counts)) continue
        expect.fail(`${formatEvent(events, index)} must be ${JSON.stringify(counts)}: its causal past plus itself`)
      }
    }))
})

describe('comparing two timestamps', () => {
  const cases: readonly (readonly [VectorTime, VectorTime, string])[] = [
    [{}, {}, 'equal'],
    [{ a: 1 }, { a: 1 }, 'equal'],
    [{ a: 1, b: 0 }, { a: 1 }, 'equal'],
    [{}, { a: 1 }, 'before'],
    [{ a: 1 }, { a: 2 }, 'before'],
    [{ a: 1, b: 2 }, { a: 1, b: 3 }, 'before'],
    [{ a: 1 }, { a: 1, b: 1 }, 'before'],
    [{ a: 9, b: 10 }, { a: 10, b: 10 }, 'before'],
    [{ a: 1 }, { b: 1 }, 'concurrent'],
    [{ a: 2, b: 1 }, { a: 1, b: 2 }, 'concurrent'],
    [{ a: 1, b: 100 }, { a: 2, b: 1, c: 100 }, 'concurrent'],
    [{ a: 1 }, { b: 5, c: 5 }, 'concurrent'],
  ]
  test.each(cases)('%j and %j: %s', (a, b, causality) => {
    const reversed: Readonly<Record<string, string>> = { before: 'after', equal: 'equal', concurrent: 'concurrent' }
    expect(
      compare(a, b),
      `compare(${show(a)}, ${show(b)}): a timestamp is before another if it is behind for some host and ahead for none, and concurrent if each is ahead for some host. A missing host counts as 0`,
    ).toBe(causality)
    expect(
      compare(b, a),
      `compare(${show(b)}, ${show(a)}): a timestamp is before another if it is behind for some host and ahead for none, and concurrent if each is ahead for some host. A missing host counts as 0`,
    ).toBe(reversed[causality])
  })

  test('handles hosts named like Object.prototype members', () => {
    const rule = 'a host may be named like an inherited property, so read counts with `countOf`'
    expectCalls('compare', compare, [[[timeOf('constructor', 1), {}], 'after', rule]])
    expectCalls('merge', merge, [[[{}, timeOf('toString', 2)], { toString: 2 }, rule]])
    expect(new VectorClock('constructor').tick(), `the first tick of the host constructor (${rule})`).toEqual({
      constructor: 1,
    })
  })

  test('handles a host named __proto__', () => {
    const rule = 'a host may be called __proto__: does `times[host] = count` set a prototype instead?'
    const [one, two] = [timeOf('__proto__', 1), timeOf('__proto__', 2)]
    expectCalls('compare', compare, [
      [[one, two], 'before', rule],
      [[two, {}], 'after', rule],
    ])
    for (const [a, b] of [
      [one, two],
      [two, one],
      [{}, two],
      [two, {}],
    ] as const) {
      expect(Object.entries(merge(a, b)), `merge(${show(a)}, ${show(b)}): ${rule}`).toEqual([['__proto__', 2]])
    }
    const clock = traced('clock', VectorClock, '__proto__')
    clock.tick()
    expect(Object.entries(clock.receive({})), rule).toEqual([['__proto__', 2]])
  })
})

describe('merging timestamps', () => {
  const time = fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.integer({ min: 1, max: 5 }), { noNullPrototype: true })

  test('takes the greater count for each host', () => {
    expectCalls('merge', merge, [
      [
        [
          { a: 3, b: 1 },
          { b: 4, c: 2 },
        ],
        { a: 3, b: 4, c: 2 },
        'every host has the greater of its two counts',
      ],
      [[{ a: 3 }, { a: 1 }], { a: 3 }, 'the greater count may be in the first argument'],
    ])
  })

  test('is commutative, associative and idempotent', () =>
    checkProperty(fc.tuple(time, time, time), 100, async ([a, b, c], log) => {
      const [ab, ba] = [merged(a, b, log), merged(b, a, log)]
      if (!isSame(ab, ba)) expect.fail('merge(a, b) differs from merge(b, a)')
      if (!isSame(merged(ab, c, log), merged(a, merged(b, c, log), log))) expect.fail('merge is not associative')
      if (!isSame(merged(a, a, log), a)) expect.fail('merge(a, a) differs from a')
    }))

  test('returns the least upper bound, and mutates neither argument', () =>
    checkProperty(fc.tuple(time, time, time), 100, async ([a, b, other], log) => {
      const copies = [{ ...a }, { ...b }]
      const both = merged(a, b, log)
      expect([a, b], 'merge must create a new object').toEqual(copies)
      const comesAfter = (later: VectorTime, part: VectorTime) => {
        const causality = compare(later, part)
        log.record(`compare(${JSON.stringify(later)}, ${JSON.stringify(part)}) returns ${causality}`)
        return causality === 'after' || causality === 'equal'
      }
      for (const part of [a, b]) {
        if (!comesAfter(both, part)) expect.fail('the result must be after or equal to each argument')
      }
      if (!comesAfter(other, a) || !comesAfter(other, b)) return
      if (!comesAfter(other, both)) expect.fail('a timestamp that covers both arguments must cover the result')
    }))
})

function timeOf(host: string, count: number): VectorTime {
  return Object.fromEntries([[host, count]])
}

/** Calls `merge` and logs the result. */
function merged(a: VectorTime, b: VectorTime, log: CaseLog): VectorTime {
  const [first, second] = [JSON.stringify(a), JSON.stringify(b)]
  const both = merge(a, b)
  log.record(`merge(${first}, ${second}) returns ${JSON.stringify(both)}`)
  return both
}

/** Whether two timestamps have the same counts. A missing host counts as 0. */
function isSame(a: VectorTime, b: VectorTime): boolean {
  return Object.keys({ ...a, ...b }).every((host) => (a[host] ?? 0) === (b[host] ?? 0))
}
