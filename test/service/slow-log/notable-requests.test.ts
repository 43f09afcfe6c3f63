import { describe, expect, test } from 'vitest'
import type { Outcome, RequestHeaders } from '#key-value-service/service'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Noted } from '#observability/marks'
import { NodeMetrics } from '#observability/metrics/node-metrics'
import type { NodeSpan } from '#observability/tracing/otlp'
import { TailSampler } from '#observability/tracing/tail-sampler'
import { HeldService } from '../redis/redis-client.ts'

const KEY = new Uint8Array([107])
const [TRACE, CALLER] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7']
const ORIGIN_MS = 1_000_000
const NO_MAJORITY: Outcome = { kind: 'perhaps done', reason: 'no answer in 5 s' }

/** The nodes' timings for entry 16, as node a fetched them. The leader is b. */
const NOTED: ReadonlyMap<string, Noted> = new Map([
  ['a', { appendedMs: ORIGIN_MS + 20, durableMs: ORIGIN_MS + 900 }],
  ['b', { appendedMs: ORIGIN_MS + 10, durableMs: ORIGIN_MS + 15, committedMs: ORIGIN_MS + 190 }],
  ['c', { appendedMs: ORIGIN_MS + 12, durableMs: ORIGIN_MS + 188 }],
])

/** Sets up node a, whose responses the test releases. */
function setUp({ isCollected = true } = {}) {
  const clock = new VirtualClock()
  const held = new HeldService()
  const [lines, traces, fetched]: [Record<string, unknown>[], (readonly NodeSpan[])[], (number | undefined)[]] = [
    [],
    [],
    [],
  ]
  const requests = new TailSampler({
    clock,
    originMs: () => ORIGIN_MS,
    random: new Random(1),
    log: (line) => void lines.push(JSON.parse(line)),
    timestampOf: String,
    fetchTimings: async ({ index }) => {
      fetched.push(index)
      return NOTED
    },
    ...(isCollected && { onTrace: (spans: readonly NodeSpan[]) => void traces.push(spans) }),
  })
  const service = new NodeMetrics(clock).instrument(held, 'http', requests.listenerFor(held, 'http'))
  const remove = (headers?: RequestHeaders) => service.update({ kind: 'delete', keys: [KEY] }, () => {}, headers)
  const answer = async (afterMs: number, outcome?: Outcome) => {
    await clock.advance(afterMs)
    for (const { settle } of held.held.splice(0)) settle(outcome)
  }
  return { clock, service, remove, answer, lines, traces, fetched }
}

function headersOf(flags: string): RequestHeaders {
  return { traceparent: `00-${TRACE}-${CALLER}-${flags}`, tracestate: 'shop=1' }
}

describe('a slow request', () => {
  test('is logged with its trace ID and the ID of the node’s span', async () => {
    const { clock, remove, answer, lines, traces } = setUp()
    remove(headersOf('00'))
    await answer(200)
    await clock.runUntilIdle()
    const [request] = traces[0] ?? []
    expect(request).toMatchObject({ traceId: TRACE, parentId: CALLER, name: 'delete', traceState: 'shop=1' })
    const whose = { trace_id: TRACE, span_id: request?.spanId }
    const what = {
      body: 'delete took 200 ms',
      node: 'a',
      protocol: 'http',
      command: 'delete',
      outcome: 'done',
      tookMs: 200,
      index: 16,
    }
    expect(lines).toEqual([{ timestamp: '1000200', level: 'warn', ...what, ...whose }])
  })

  test('gets a trace of what it waited for, with spans from all nodes involved', async () => {
    const { clock, remove, answer, traces } = setUp()
    remove()
    await answer(200)
    await clock.runUntilIdle()
    const [request, ...parts] = traces[0] ?? []
    expect(request, 'the node starts a new trace').toMatchObject({ parentId: undefined, startMs: ORIGIN_MS })
    expect(new Set(parts.map(({ parentId }) => parentId))).toEqual(new Set([request?.spanId]))
    const seen = parts.map(({ name, node, startMs, endMs, attributes }) =>
      [name, node, endMs - startMs, attributes['quorum.waited_for']].join(' '),
    )
    expect(seen).toEqual([
      'way to the leader b 10 yes',
      'way to a follower c 2 yes',
      'disk c 176 yes',
      'commit b 2 yes',
      'answer a 10 yes',
      'disk a 880 no',
      'disk b 5 no',
    ])
  })

  test.each([
    ['that is malformed', `00-${TRACE}-${CALLER}`],
    ['that is repeated', [`00-${TRACE}-${CALLER}-01`, `00-${TRACE}-${CALLER}-01`]],
  ])('with a header %s starts a new trace', async (_, traceparent) => {
    const { clock, remove, answer, lines, traces } = setUp()
    remove({ traceparent, tracestate: 'shop=1' })
    await answer(200)
    await clock.runUntilIdle()
    expect(traces[0]?.[0]).toMatchObject({ parentId: undefined, traceState: undefined })
    expect(lines[0]?.trace_id).not.toBe(TRACE)
  })

  test('that is a read has no log entry, so no timings are fetched', async () => {
    const { clock, service, answer, lines, traces, fetched } = setUp()
    service.read({ kind: 'get', key: KEY }, () => {})
    await answer(200)
    await clock.runUntilIdle()
    expect(lines).toMatchObject([{ body: 'get took 200 ms' }])
    expect(lines[0]).not.toHaveProperty('index')
    expect(traces.map((spans) => spans.length)).toEqual([1])
    expect(fetched).toEqual([])
  })

  test('is logged even if no collector is configured', async () => {
    const { clock, remove, answer, lines, fetched } = setUp({ isCollected: false })
    remove()
    await answer(200)
    await clock.runUntilIdle()
    expect(lines).toMatchObject([{ trace_id: expect.stringMatching(/^[0-9a-f]{32}$/) }])
    expect(fetched).toEqual([])
  })
})

test('a failed request is logged with its reason, and traced by the entry that it waited for', async () => {
  const { clock, remove, answer, lines, traces, fetched } = setUp()
  remove()
  await answer(5, NO_MAJORITY)
  await clock.runUntilIdle()
  expect(lines).toMatchObject([{ body: 'delete took 5 ms: no answer in 5 s', outcome: 'perhaps_done' }])
  expect(fetched, 'the entry after the last applied one').toEqual([17])
  const [request, ...parts] = traces[0] ?? []
  expect(request?.hasFailed).toBe(true)
  expect(
    parts.map(({ name, node }) => `${name} ${node}`),
    'that entry arrived after the request ended, which explains the failure',
  ).toEqual(['way to the leader b'])
})

test('concurrent slow requests each get their own log line', async () => {
  const { remove, answer, lines } = setUp()
  const traces = Array.from({ length: 5 }, (_, n) => `${n}`.repeat(32).replace(/^0+$/, 'f'.repeat(32)))
  for (const trace of traces) remove({ traceparent: `00-${trace}-${CALLER}-00` })
  await answer(200)
  expect(lines.map(({ trace_id }) => trace_id)).toEqual(traces)
})

test('in a burst of slow requests, a few are logged and the rest are counted', async () => {
  const { remove, answer, lines } = setUp()
  for (let n = 0; n < 1_000; n++) remove()
  await answer(200)
  expect(lines).toHaveLength(20)
  remove()
  await answer(1_000)
  expect(lines.at(-1)).toMatchObject({ leftOut: 980 })
})

describe('a fast request', () => {
  test.each([
    ['without a trace', undefined],
    ['that its caller does not sample', headersOf('00')],
    ['with a malformed header', { traceparent: `00-${TRACE}-${CALLER}` }],
  ])('%s is neither logged nor traced', async (_, headers) => {
    const { clock, remove, answer, lines, traces, fetched } = setUp()
    remove(headers)
    await answer(100)
    await clock.runUntilIdle()
    expect([lines, traces, fetched]).toEqual([[], [], []])
  })

  test('is traced if its caller samples it, at most ten times per second', async () => {
    const { clock, remove, answer, lines, traces } = setUp()
    for (let n = 0; n < 1_000; n++) remove(headersOf('01'))
    await answer(1)
    await clock.runUntilIdle()
    expect(traces).toHaveLength(10)
    expect(traces[0]?.[0]).toMatchObject({ traceId: TRACE, parentId: CALLER })
    expect(lines, 'a fast request is not logged').toEqual([])
  })
})

test('after a burst, ten failed requests a second are logged, and ten sampled ones are traced besides', async () => {
  const { clock, remove, answer, lines, traces } = setUp()
  for (const _ of ['burst', 'next second']) {
    for (const list of [lines, traces]) list.length = 0
    for (const outcome of [NO_MAJORITY, undefined]) {
      for (let n = 0; n < 25; n++) remove(headersOf('01'))
      await answer(0, outcome)
    }
    await clock.advance(1_000)
  }
  expect([lines.map(({ leftOut }) => leftOut), traces.length]).toEqual([[5, ...Array(9).fill(undefined)], 20])
})
