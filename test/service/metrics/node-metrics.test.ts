import { describe, expect, test } from 'vitest'
import type { HttpService } from '#key-value-service/http/route'
import type { Outcome } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { exposition } from '#observability/metrics/exposition'
import { NodeMetrics } from '#observability/metrics/node-metrics'
import { BasicMetrics } from '#operations/dashboard/basic-metrics'
import { HeldService } from '../redis/redis-client.ts'

const KEY = new Uint8Array([107])

/** Sets up an instrumented node whose responses the test releases. */
function setUp() {
  const clock = new VirtualClock()
  const held = new HeldService()
  const metrics = new NodeMetrics(clock)
  const service: HttpService = metrics.instrument(held, 'redis')
  const outcomes: Outcome[] = []
  const settle = (outcome: Outcome) => void outcomes.push(outcome)
  const answer = async (afterMs: number, outcome?: Outcome) => {
    await clock.advance(afterMs)
    held.held.shift()?.settle(outcome)
  }
  const lines = (name: string) =>
    exposition(metrics.metrics())
      .split('\n')
      .filter((line) => line.startsWith(name))
  return { metrics, held, service, settle, outcomes, answer, lines }
}

describe('a node’s requests', () => {
  test('are counted by command and outcome when they complete', async () => {
    const { service, settle, outcomes, answer, lines } = setUp()
    service.read({ kind: 'get', key: KEY }, settle)
    service.update({ kind: 'set', key: KEY, value: KEY, condition: undefined, expiresAfterMs: undefined }, settle)
    expect(lines('distributed_requests_total'), 'no request has completed yet').toEqual([])
    await answer(1)
    await answer(1, { kind: 'not done', reason: 'no majority' })
    expect(
      outcomes.map(({ kind }) => kind),
      'the caller receives the node’s outcome',
    ).toEqual(['absent', 'not done'])
    expect(lines('distributed_requests_total')).toEqual([
      'distributed_requests_total{protocol="redis",command="get",outcome="done"} 1',
      'distributed_requests_total{protocol="redis",command="set",outcome="not_done"} 1',
    ])
    expect(lines('distributed_errors_total')).toContain('distributed_errors_total{outcome="not_done"} 1')
  })

  test('in a session are counted under the wrapped command', async () => {
    const { service, settle, answer, lines } = setUp()
    const write = { kind: 'increment', key: KEY, by: 1n } as const
    service.update({ kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write }, settle)
    await answer(1, { kind: 'number', number: 1n })
    expect(lines('distributed_requests_total')).toEqual([
      'distributed_requests_total{protocol="redis",command="increment",outcome="done"} 1',
    ])
  })

  test('have their latencies in the exported buckets', async () => {
    const { service, settle, answer, lines } = setUp()
    for (const tookMs of [1, 5, 7, 800]) {
      service.read({ kind: 'get', key: KEY }, settle)
      await answer(tookMs)
    }
    const counts = lines('distributed_request_duration_seconds_bucket').map((line) =>
      line.replace(/.*le="(.*)"} /, '$1 '),
    )
    expect(counts).toEqual(['0.001 1', '0.005 2', '0.01 3', '0.05 3', '0.1 3', '0.5 3', '1 4', '5 4', '+Inf 4'])
    expect(lines('distributed_request_duration_seconds_sum')).toEqual([
      'distributed_request_duration_seconds_sum{protocol="redis",kind="read",outcome="done"} 0.813',
    ])
  })

  test('that fail have a separate histogram, so that fast errors do not lower the latency', async () => {
    const { service, settle, answer, lines } = setUp()
    service.read({ kind: 'get', key: KEY }, settle)
    service.read({ kind: 'get', key: KEY }, settle)
    await answer(800)
    await answer(0, { kind: 'not done', reason: 'no majority' })
    expect(lines('distributed_request_duration_seconds_count')).toEqual([
      'distributed_request_duration_seconds_count{protocol="redis",kind="read",outcome="done"} 1',
      'distributed_request_duration_seconds_count{protocol="redis",kind="read",outcome="not_done"} 1',
    ])
  })

  test('are combined across protocols for the dashboard', async () => {
    const { metrics, held, service, settle, answer } = setUp()
    service.update({ kind: 'delete', keys: [KEY] }, settle)
    metrics.instrument(held, 'http').update({ kind: 'delete', keys: [KEY] }, settle)
    service.read({ kind: 'get', key: KEY }, settle)
    await answer(5)
    await answer(0)
    await answer(600_000, { kind: 'perhaps done', reason: 'no answer' })
    expect(metrics.writes).toEqual([[5, 2]])
    expect(metrics.reads, 'JSON cannot represent Infinity').toEqual([[60_000, 1]])
    expect(metrics.failed).toEqual(metrics.reads)
  })

  test('count a rejected write as failed for the dashboard, as the built-in measurements do', async () => {
    const { metrics, service, settle, answer } = setUp()
    const basic = new BasicMetrics(new VirtualClock())
    basic.around(service).update({ kind: 'delete', keys: [KEY] }, settle)
    await answer(5, { kind: 'refused', reason: 'out of memory' })
    expect([metrics.failed, basic.failed]).toMatchObject([[[5, 1]], [[expect.any(Number), 1]]])
  })
})

test.each<[Outcome, string, number]>([
  [{ kind: 'perhaps done', reason: 'a timeout' }, 'perhaps_done', 1],
  [{ kind: 'not done', reason: 'a redirect', elsewhere: 'b' }, 'moved', 0],
  [{ kind: 'not done', reason: 'no permission', isFinal: true }, 'refused', 0],
  [{ kind: 'refused', reason: 'out of memory' }, 'refused', 0],
])('the outcome %j is labelled %s, and counts as %i errors', async (outcome, label, errors) => {
  const { service, settle, answer, lines } = setUp()
  service.update({ kind: 'delete', keys: [KEY] }, settle)
  await answer(1, outcome)
  expect(lines('distributed_requests_total')).toEqual([expect.stringContaining(`outcome="${label}"`)])
  expect(lines('distributed_errors_total').map((line) => Number(line.split(' ')[1]))).toEqual([0, errors])
})
