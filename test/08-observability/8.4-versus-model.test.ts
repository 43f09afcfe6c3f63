/** Edge cases of exercise 8.4, and property tests with headers and calls whose results are known by construction. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { callerIn, continued, RANDOM_ID, type RequestHeaders } from '#observability/trace-context'
import { type Span, type TracedRequest, traced } from '#observability/traced'
import type { Call } from '#resilience/call'
import { checkProperty } from '../harness/property.ts'

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736'
const SPAN = '00f067aa0ba902b7'
const BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

describe('callerIn', () => {
  test('accepts every version but ff, and every value of the flags', () => {
    for (const [byte, hex] of BYTES.entries()) {
      const caller = callerIn({ traceparent: `${hex}-${TRACE}-${SPAN}-01` })
      expect(caller !== undefined, `whether ${hex}-${TRACE}-${SPAN}-01 is accepted`).toBe(hex !== 'ff')
      expect(callerIn({ traceparent: `00-${TRACE}-${SPAN}-${hex}` })?.flags, `the flags for ${hex}`).toBe(byte % 4)
    }
  })

  test('rejects a header with one invalid character at any position', () => {
    for (const version of ['00', '1c']) {
      const header = `${version}-${TRACE}-${SPAN}-0b`
      for (let at = 0; at <= header.length; at++) {
        for (const character of 'Ag_ +.x\n') {
          const traceparent = header.slice(0, at) + character + header.slice(at + 1)
          if (callerIn({ traceparent }) !== undefined) expect.fail(`${JSON.stringify(traceparent)} must be rejected`)
        }
      }
    }
  })

  test('accepts a header if and only if each of its fields is valid', () => {
    const field = (valid: readonly string[], invalid: readonly string[]) =>
      fc.oneof(
        { weight: 6, arbitrary: fc.constantFrom(...valid).map((text) => ({ text, isValid: true })) },
        { weight: 1, arbitrary: fc.constantFrom(...invalid).map((text) => ({ text, isValid: false })) },
      )
    const id = (digits: number) => {
      const zeros = '0'.repeat(digits - 1)
      const valid = [`${zeros}1`, `1${zeros}`, `${zeros}a`, `0e${zeros.slice(2)}1`, 'f'.repeat(digits)]
      return field(valid, [`${zeros}0`, '1'.repeat(digits - 1), '1'.repeat(digits + 1), ''])
    }
    const version = field(['00', '00', '01', '0f', 'f0', 'fe'], ['ff', 'FF', '0', '000', ''])
    const flags = field(['00', '01', '0a', '10', 'ff'], ['1', '001', ''])
    const rest = fc.constantFrom('', '', '', '-', '-00', '-What.Comes_next-0', `-${TRACE.repeat(4)}`, '0', ' ')
    return checkProperty(fc.tuple(version, id(32), id(16), flags, rest), 500, async (example, story) => {
      const [version, trace, parent, flags, rest] = example
      const fields = [version, trace, parent, flags]
      const traceparent = fields.map(({ text }) => text).join('-') + rest
      story.record(`the header is ${JSON.stringify(traceparent)}`)
      if (!flags.isValid && rest === '0') return // may form valid flags
      const mayFollow = rest === '' || (version.text !== '00' && rest.startsWith('-'))
      const caller = { traceId: trace.text, parentId: parent.text, flags: Number.parseInt(flags.text, 16) % 4 }
      expect(callerIn({ traceparent }), 'the caller').toEqual(
        fields.every(({ isValid }) => isValid) && mayFollow ? caller : undefined,
      )
    })
  })

  test('rejects a repeated header of any version, even if only one copy is valid', () => {
    for (const version of ['00', '01']) {
      const header = `${version}-${TRACE}-${SPAN}-01`
      for (const copies of [[header, header], [header, 'x'], ['x', header], []])
        for (const traceparent of [copies, copies.join(','), copies.join(', ')])
          expect(
            callerIn({ traceparent }),
            `the caller for the traceparent ${JSON.stringify(traceparent)}`,
          ).toBeUndefined()
    }
  })
})

test('continued keeps the caller’s flags exactly, even if none is set', () => {
  for (const flags of [0, 1, 2, 3]) {
    const trace = continued({ traceparent: `00-${TRACE}-${SPAN}-0${flags}` }, new Random(1))
    expect(trace, `the caller’s flags are 0${flags}`).toMatchObject({ traceId: TRACE, parentId: SPAN, flags })
  }
})

describe('traced', () => {
  const context = { dueMs: 90_000, signal: new AbortController().signal }

  function setUp(inner: (clock: VirtualClock) => Call<TracedRequest, unknown>) {
    const clock = new VirtualClock()
    const spans: Span[] = []
    const tracer = { clock, random: new Random(1), onSpan: (span: Span) => void spans.push(span) }
    const call = traced<TracedRequest, unknown>(tracer, 'order')(inner(clock))
    return { clock, spans, call: async (headers: RequestHeaders) => call({ headers }, context) }
  }

  test('reports a failed span if the inner call throws synchronously', async () => {
    const error = new Error('invalid seat')
    const { spans, call } = setUp(() => () => {
      throw error
    })
    await call({}).then(
      () => expect.fail('the error must reach the caller'),
      (thrown) => (thrown === error ? undefined : Promise.reject(thrown)),
    )
    expect(spans, '`next` can throw before it returns a promise').toMatchObject([{ hasFailed: true }])
  })

  test('passes on tracestate only if it continues the caller’s trace', async () => {
    const { call } = setUp(() => async (request) => request.headers.tracestate)
    expect(
      await call({ traceparent: `00-${TRACE}-${SPAN}-01`, tracestate: 'shop=1' }),
      '`tracestate` in the inner call, if the caller sends shop=1 with a valid traceparent',
    ).toBe('shop=1')
    const rule =
      'with the traceparent "invalid", the `tracestate` shop=1 belongs to another trace. Use the result of `headersFrom` as it is'
    expect(await call({ traceparent: 'invalid', tracestate: 'shop=1' }), rule).toBeUndefined()
  })

  test('reports one accurate span for each of any overlapping calls', () => {
    const call = fc.record({
      afterMs: fc.constantFrom(0, 1, 50),
      takesMs: fc.constantFrom(0, 0.5, 20, 100),
      flags: fc.constantFrom(undefined, 0, 1, 3),
      isFailing: fc.boolean(),
      result: fc.constantFrom<unknown>(undefined, null, 0, false, 'text', new Error('an error')),
    })
    return checkProperty(fc.array(call, { minLength: 1, maxLength: 5 }), 60, async (calls, story) => {
      const received: RequestHeaders[] = []
      const { clock, spans, call } = setUp((clock) => async ({ headers }, { dueMs, signal }) => {
        const { takesMs = 0, isFailing, result } = calls[received.push(headers) - 1] ?? {}
        if (dueMs !== context.dueMs || signal !== context.signal) expect.fail('the context must be passed on')
        await sleep(clock, takesMs)
        return isFailing ? Promise.reject(result) : result
      })
      const started = []
      for (const each of calls) {
        await clock.advance(each.afterMs)
        const traceparent = each.flags === undefined ? undefined : `00-${TRACE}-${SPAN}-0${each.flags}`
        const ending = `${each.isFailing ? 'rejects' : 'resolves'} with ${each.result} after ${each.takesMs} ms`
        story.record(`at ${clock.now()} ms, a call with the header ${traceparent} ${ending}`)
        started.push({ ...each, startMs: clock.now(), settled: Promise.allSettled([call({ traceparent })]) })
      }
      await clock.runUntilIdle()
      for (const [n, { startMs, takesMs, flags, isFailing, result, settled }] of started.entries()) {
        const [outcome] = await settled
        if (outcome.status === 'rejected' && outcome.reason !== result) throw outcome.reason
        const expected = isFailing ? { status: 'rejected', reason: result } : { status: 'fulfilled', value: result }
        expect(outcome, `the outcome of call ${n + 1}`).toEqual(expected)
        const sent = callerIn(received[n] ?? {})
        const trace = flags === undefined ? { traceId: sent?.traceId, flags: RANDOM_ID } : { traceId: TRACE, flags }
        expect(sent, `the header that call ${n + 1} passes on`).toMatchObject(trace)
        const span = spans.find(({ spanId }) => spanId === sent?.parentId)
        const times = { startMs, endMs: startMs + takesMs }
        expect(span, `the span of call ${n + 1}`).toMatchObject({
          ...trace,
          ...times,
          name: 'order',
          hasFailed: isFailing,
        })
        expect(span?.parentId, `the parent of call ${n + 1}`).toBe(flags === undefined ? undefined : SPAN)
      }
      expect([received.length, spans.length], 'the inner calls and the spans').toEqual([calls.length, calls.length])
    })
  })
})
