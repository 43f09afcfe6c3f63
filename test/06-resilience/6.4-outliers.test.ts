import { describe, expect, test } from 'vitest'
import { Outliers } from '#resilience/outliers'
import { traced } from '../harness/traced.ts'

const SERVERS = ['a', 'b', 'c', 'd']

/** Returns a detector that ejects a server after three consecutive failures, for 100 ms the first time. */
function setUp(shareMax = 0.5) {
  const outliers = traced('outliers', Outliers<string>, { failuresMax: 3, outMs: 100, shareMax })
  const fail = (server: string, times: number, nowMs: number) => {
    for (let n = 0; n < times; n++) outliers.note(server, true, nowMs)
  }
  const inUse = (nowMs: number) => outliers.fit(SERVERS, nowMs).toSorted().join(' ')
  return { outliers, fail, inUse }
}

describe('a server that fails', () => {
  test('is ejected after exactly failuresMax consecutive failures', () => {
    const { fail, inUse } = setUp()
    fail('b', 2, 0)
    expect(inUse(0), 'a server must be ejected at exactly failuresMax consecutive failures (the servers in use)').toBe(
      'a b c d',
    )
    fail('b', 1, 0)
    expect(inUse(0), 'a server must be ejected at exactly failuresMax consecutive failures (the servers in use)').toBe(
      'a c d',
    )
  })

  test('has its failure count reset by a success', () => {
    const { outliers, fail, inUse } = setUp()
    fail('b', 2, 0)
    outliers.note('b', false, 1)
    fail('b', 2, 2)
    expect(
      inUse(2),
      'a success must reset the server’s failure count, because only consecutive failures eject it',
    ).toBe('a b c d')
  })

  test('returns after outMs', () => {
    const { fail, inUse } = setUp()
    fail('b', 3, 0)
    expect(inUse(99), 'a first ejection must last exactly outMs, and the server must then be used again').toBe('a c d')
    expect(inUse(100), 'a first ejection must last exactly outMs, and the server must then be used again').toBe(
      'a b c d',
    )
  })

  test('is ejected for longer each time, until a call succeeds', () => {
    const { outliers, fail, inUse } = setUp()
    fail('b', 3, 0)
    fail('b', 3, 100)
    expect(
      [inUse(299), inUse(300)],
      'the nth ejection in a row must last n times outMs (the second ejection must last 200 ms)',
    ).toEqual(['a c d', 'a b c d'])
    fail('b', 3, 300)
    expect(
      [inUse(599), inUse(600)],
      'the nth ejection in a row must last n times outMs (the third ejection must last 300 ms)',
    ).toEqual(['a c d', 'a b c d'])
    outliers.note('b', false, 900)
    fail('b', 3, 1_000)
    expect([inUse(1_099), inUse(1_100)], 'a success must reset the ejection count').toEqual(['a c d', 'a b c d'])
  })

  test('is not affected by outcomes that arrive while it is ejected', () => {
    const { outliers, fail, inUse } = setUp()
    fail('b', 3, 0)
    fail('b', 30, 50)
    outliers.note('b', false, 60)
    expect(
      [inUse(99), inUse(100)],
      'every outcome that arrives during an ejection, even a success, must be ignored, because its call started earlier',
    ).toEqual(['a c d', 'a b c d'])
    fail('b', 2, 100)
    expect(inUse(100), 'an ejection must reset the failure count, so that the server returns with none').toBe('a b c d')
  })
})

describe('when many servers fail', () => {
  test('at most shareMax of them are excluded', () => {
    const { fail, inUse } = setUp()
    fail('a', 3, 0)
    fail('b', 3, 0)
    expect(inUse(0), 'ejected servers must be left out as long as their share is at most shareMax').toBe('c d')
    fail('c', 3, 0)
    const rule =
      'if the ejected share exceeds shareMax, all servers must be returned, because the rest could not handle the load'
    expect(inUse(0), rule).toBe('a b c d')
  })

  test('only currently ejected servers count towards shareMax', () => {
    const { fail, inUse } = setUp()
    fail('a', 2, 0)
    fail('b', 3, 0)
    fail('c', 3, 0)
    const rule = 'only servers that are ejected now count towards shareMax, and not one that has merely failed, like a'
    expect(inUse(0), rule).toBe('a d')
    fail('d', 3, 150)
    expect(inUse(150), 'a server whose ejection has ended must not count towards shareMax').toBe('a b c')
  })

  test('at least one server remains', () => {
    const { fail, inUse } = setUp(0)
    fail('a', 3, 0)
    expect(inUse(0), 'if the ejected share exceeds shareMax, all servers must be returned').toBe('a b c d')
    const all = setUp()
    for (const server of SERVERS) all.fail(server, 3, 0)
    expect(all.inUse(0), 'if the ejected share exceeds shareMax, all servers must be returned').toBe('a b c d')
  })
})
