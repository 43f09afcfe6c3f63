import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Counter, Family, OTHER, Total } from '#observability/series'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'

const family = (seriesMax?: number) => new Family(['command', 'outcome'], () => new Counter(), seriesMax)

describe('Family.with', () => {
  test('returns the same series for the same labels', () => {
    const requests = family()
    requests.with({ command: 'get', outcome: 'done' }).add()
    requests.with({ command: 'get', outcome: 'done' }).add(2)
    expect(requests.with({ command: 'get', outcome: 'done' }).value, '1 and then 2 were added to this series').toBe(3)
    expect([...requests], 'the series after three calls with { command: "get", outcome: "done" }').toHaveLength(1)
  })

  test('ignores the order of the labels', () => {
    const requests = family()
    const series = requests.with({ command: 'get', outcome: 'done' })
    const rule = '{ command: "get", outcome: "done" } and { outcome: "done", command: "get" } must give the same series'
    expect(requests.with({ outcome: 'done', command: 'get' }) === series, rule).toBe(true)
  })

  test('stores each series with its labels', () => {
    const requests = family()
    requests.with({ command: 'set', outcome: 'done' }).add(7)
    const found = Array.from(requests, ([labels, { value }]) => ({ labels, value }))
    expect(found, 'the series that iteration yields, after 7 was added to { command: "set", outcome: "done" }').toEqual(
      [{ labels: { command: 'set', outcome: 'done' }, value: 7 }],
    )
  })

  test('never gives different labels the same series, whatever characters they contain', () => {
    const characters = [...',;:|/=&#-_. \0\n\t\x1f\'"\\']
    for (const between of ['', ...characters, ...characters.map((each) => each + each), '","', '::', ', ']) {
      const requests = family()
      const one = requests.with({ command: `a${between}b`, outcome: 'c' })
      const other = requests.with({ command: 'a', outcome: `b${between}c` })
      const labels = `(${JSON.stringify(`a${between}b`)}, "c") and ("a", ${JSON.stringify(`b${between}c`)})`
      expect(one, `the labels ${labels} differ, so their keys must differ`).not.toBe(other)
    }
  })
})

describe('at the cardinality limit', () => {
  /** Returns a family in which a client has sent `commands` distinct commands. */
  const flooded = (seriesMax: number, commands: number) => {
    showOnFailure(
      () => `Input: seriesMax ${seriesMax}, and one request each for the commands get and x0 to x${commands - 1}`,
    )
    const requests = family(seriesMax)
    requests.with({ command: 'get', outcome: 'done' }).add()
    for (let n = 0; n < commands; n++) requests.with({ command: `x${n}`, outcome: 'done' }).add()
    return requests
  }

  test('a family has at most seriesMax series plus the overflow series', () => {
    const { length } = [...flooded(10, 5_000)]
    expect(length, '10 series plus the overflow series').toBe(11)
    const usual = [...flooded(1_000, 998)].length
    expect(usual, 'below the limit, each label combination has its own series').toBe(999)
  })

  test('every request is still counted', () => {
    const sum = Array.from(flooded(10, 5_000), ([, { value }]) => value).reduce((one, other) => one + other)
    expect(sum, 'the sum over all series must equal the number of requests').toBe(5_001)
  })

  test('existing series keep counting separately', () => {
    const requests = flooded(10, 5_000)
    requests.with({ command: 'get', outcome: 'done' }).add()
    expect(
      requests.with({ command: 'get', outcome: 'done' }).value,
      'this series existed before the limit was reached',
    ).toBe(2)
  })

  test('every label of the overflow series is OTHER', () => {
    const rest = [...flooded(10, 5_000)].at(-1)
    expect(rest?.[0], 'the labels of the overflow series').toEqual({ command: OTHER, outcome: OTHER })
    expect(rest?.[1].value, '9 of the 5,000 commands have their own series').toBe(4_991)
  })

  test('only one series has the overflow labels', () => {
    const requests = family(2)
    showOnFailure(
      () => `Input: seriesMax 2, and one request each for (${OTHER}, ${OTHER}), (a, done), (b, done) and (c, done)`,
    )
    requests.with({ command: OTHER, outcome: OTHER }).add()
    for (const command of ['a', 'b', 'c']) requests.with({ command, outcome: 'done' }).add()
    const rest = [...requests].filter(([{ command }]) => command === OTHER)
    expect(rest, 'Prometheus rejects a metric that has two series with the same labels').toHaveLength(1)
    const sum = Array.from(requests, ([, { value }]) => value).reduce((one, other) => one + other)
    expect(sum, 'all four requests must be counted').toBe(4)
  })
})

describe('Total.note', () => {
  const totalOf = (...samples: readonly (readonly [server: string, startedMs: number, value: number])[]) => {
    const lines = samples.map(([server, startedMs, value]) => `  ${server}, started at ${startedMs}, reports ${value}`)
    showOnFailure(() => `The samples:\n${lines.join('\n')}`)
    const total = new Total()
    for (const [server, startedMs, value] of samples) total.note(server, { startedMs, value })
    return total.value
  }

  test('adds up the counters of all servers', () => {
    expect(totalOf(['a', 1, 100], ['b', 1, 50]), 'the first sample of each server counts in full').toBe(150)
    expect(totalOf(['a', 1, 100], ['b', 1, 50], ['a', 1, 110]), 'the counter of a increased by 10').toBe(160)
  })

  test('keeps what a server counted before it restarted', () => {
    expect(totalOf(['a', 1, 100], ['a', 1, 120], ['a', 900, 5]), '120 before the restart, and 5 after it').toBe(125)
  })

  test('detects a restart by the start time, not by a lower count', () => {
    const rule = 'the server counted 100, restarted, and has counted 130 since'
    expect(totalOf(['a', 1, 100], ['a', 900, 130]), rule).toBe(230)
  })

  test('ignores a sample that arrives out of order', () => {
    expect(
      totalOf(['a', 1, 100], ['a', 1, 90]),
      'the sample 90 is older than the sample 100, and a total never decreases',
    ).toBe(100)
    expect(
      totalOf(['a', 1, 100], ['a', 1, 90], ['a', 1, 110]),
      'after 100, a late 90, and 110, the increase is 10',
    ).toBe(110)
    const rule = 'the late sample 100 is from the previous process, which had already reported 120'
    expect(totalOf(['a', 1, 120], ['a', 900, 5], ['a', 1, 100], ['a', 900, 6]), rule).toBe(126)
  })

  test('equals the sum of what all processes have reported', () =>
    checkProperty(
      fc.array(fc.record({ server: fc.constantFrom('a', 'b'), does: fc.constantFrom('count', 'say', 'restart') })),
      200,
      async (steps, story) => {
        const total = new Total()
        const processes = new Map<string, { startedMs: number; value: number; reported: number }>()
        let expected = 0
        for (const [nowMs, { server, does }] of steps.entries()) {
          story.record(
            { count: `${server} counts 10`, say: `${server} is scraped`, restart: `${server} restarts` }[does],
          )
          const process = processes.get(server) ?? { startedMs: 0, value: 0, reported: 0 }
          processes.set(server, does === 'restart' ? { startedMs: nowMs + 1, value: 0, reported: 0 } : process)
          if (does === 'count') process.value += 10
          if (does !== 'say') continue
          total.note(server, { value: process.value, startedMs: process.startedMs })
          expected += process.value - process.reported
          process.reported = process.value
        }
        expect(total.value, 'the total').toBe(expected)
      },
    ))
})
