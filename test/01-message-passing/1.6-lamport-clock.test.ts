import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { compareStamps, LamportClock, type Stamp } from '#message-passing/lamport-clock'
import { showOnFailure } from '../harness/input.ts'
import { type CaseLog, checkProperty, listed } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { expectOfEachPair, formatEvent, history, runHistory } from './fixtures/message-history.ts'

describe('a Lamport clock', () => {
  test('counts the events of its host', () => {
    const clock = traced('clock', LamportClock)
    expect(clock.time, 'nothing has happened yet').toBe(0)
    expect([clock.tick(), clock.tick(), clock.tick()], 'tick must add one, and return the new time').toEqual([1, 2, 3])
    expect(clock.time, '`time` must be the latest timestamp').toBe(3)
  })

  test('jumps ahead when it receives a later timestamp', () => {
    const clock = traced('clock', LamportClock)
    clock.tick()
    expect(
      clock.receive(10),
      'receive must set the time to one more than the greater of the local time and `sentAt`',
    ).toBe(11)
    expect(clock.tick(), 'receive must store the timestamp that it returns').toBe(12)
  })

  test('does not go backwards when it receives an earlier timestamp', () => {
    const clock = traced('clock', LamportClock)
    for (let n = 0; n < 5; n++) clock.tick()
    expect(
      clock.receive(2),
      'receive must set the time to one more than the greater of the local time and `sentAt`',
    ).toBe(6)
    expect(clock.receive(6), 'an equal timestamp must also advance the clock').toBe(7)
    expect(clock.time, '`time` must be the latest timestamp').toBe(7)
  })

  test('accepts the timestamp 0', () => {
    expect(new LamportClock().receive(0), '0 is a valid timestamp, and receiving it must count as an event').toBe(1)
  })

  test.each([-1, 1.5, Number.NaN, Infinity, 2 ** 53])('rejects the timestamp %d and stays unchanged', (sentAt) => {
    const clock = traced('clock', LamportClock)
    clock.tick()
    const receive = () => clock.receive(sentAt)
    expect(receive, `${sentAt} is not a non-negative safe integer, so receive must throw a RangeError`).toThrow(
      RangeError,
    )
    expect(receive, 'the error must include the rejected timestamp').toThrow(String(sentAt))
    expect(clock.time, 'a rejected message must not change the clock').toBe(1)
  })

  test('in any history, if one event happened before another, its timestamp is smaller', () =>
    checkProperty(history, 100, async (steps, log) => {
      const events = runHistory(steps, log, () => new LamportClock())
      const rule = 'a cause must have a smaller timestamp than its effect'
      expectOfEachPair(events, rule, (a, b, relation) => relation !== 'before' || a.stamp < b.stamp)
    }))

  test('in any history, a timestamp is the length of the longest causal chain that ends at its event', () =>
    checkProperty(history, 100, async (steps, log) => {
      const events = runHistory(steps, log, () => new LamportClock())
      const lengths: number[] = []
      for (const [index, { stamp, past }] of events.entries()) {
        const length = 1 + Math.max(0, ...[...past].map((cause) => lengths[cause] ?? 0))
        lengths.push(length)
        if (stamp === length) continue
        expect.fail(`each event must add exactly one: ${formatEvent(events, index)} must be ${length}`)
      }
    }))
})

describe('the order of stamps', () => {
  const stamp = fc.record({ time: fc.nat(5), host: fc.constantFrom('a', 'b', 'c', 'B', 'ä', 'a\u0308', 'a10', 'a9') })

  test('is by time, with ties broken by host', () => {
    const stamps: Stamp[] = [
      { time: 2, host: 'b' },
      { time: 10, host: 'a' },
      { time: 2, host: 'a' },
      { time: 1, host: 'c' },
    ]
    const given = stamps.map(formatStamp)
    showOnFailure(() => `Input: the stamps ${listed(given)}, sorted with compareStamps`)
    const inOrder = stamps.sort(compareStamps).map(({ time, host }) => `${time} on ${host}`)
    expect(listed(inOrder), 'compare times numerically first, and then hosts').toBe('1 on c, 2 on a, 2 on b, 10 on a')
  })

  test('distinguishes host names that only look the same', () => {
    const [composed, combined] = ['ä', 'a\u0308'].map((host) => ({ time: 1, host }))
    if (composed === undefined || combined === undefined) throw new Error('two stamps are compared')
    const rule = "'ä' and 'a\\u0308' are different hosts: compare code units, not by locale"
    expect(compareStamps(composed, combined), rule).not.toBe(0)
    expect(compareStamps(combined, composed), rule).not.toBe(0)
  })

  test('is total and antisymmetric', () =>
    checkProperty(fc.tuple(stamp, stamp), 200, async ([a, b], log) => {
      const [order, reversed] = [compared(a, b, log), compared(b, a, log)]
      const isSame = a.time === b.time && a.host === b.host
      if (isSame !== (order === 0)) expect.fail('the result must be 0 exactly for equal stamps')
      if (order !== -reversed) expect.fail('swapping the arguments must reverse the sign')
    }))

  test('is transitive', () =>
    checkProperty(fc.tuple(stamp, stamp, stamp), 200, async ([a, b, c], log) => {
      const isChain = compared(a, b, log) < 0 && compared(b, c, log) < 0
      if (isChain && compared(a, c, log) >= 0) expect.fail('a < b and b < c must imply a < c')
    }))

  test('is consistent with causality, and never ties two events', () =>
    checkProperty(history, 100, async (steps, log) => {
      const events = runHistory(steps, log, () => new LamportClock())
      expectOfEachPair(events, 'a cause must sort first, and no two events may tie', (a, b, relation) => {
        const order = compareStamps({ time: a.stamp, host: a.host }, { time: b.stamp, host: b.host })
        return relation === 'before' ? order < 0 : order !== 0
      })
    }))
})

/** Logs the result of `compareStamps` and returns its sign: -1, 0, 1 or NaN. */
function compared(a: Stamp, b: Stamp, log: CaseLog): number {
  const order = compareStamps(a, b)
  log.record(`compareStamps(${formatStamp(a)}, ${formatStamp(b)}) returns ${order}`)
  return Math.sign(order)
}

function formatStamp({ time, host }: Stamp): string {
  return `${time} on ${host === 'a\u0308' ? 'a\\u0308' : host}`
}
