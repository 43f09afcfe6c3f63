import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { callerIn, continued, RANDOM_ID, SAMPLED } from '#observability/trace-context'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736'
const SPAN = '00f067aa0ba902b7'
const HEADER = `00-${TRACE}-${SPAN}-01`
const CALLER = { traceId: TRACE, parentId: SPAN, flags: SAMPLED }

/** Calls `callerIn`, and shows the header if the check fails. */
function parse(traceparent: string) {
  showOnFailure(() => `Input: the traceparent ${show(traceparent)}`)
  return callerIn({ traceparent })
}

describe('callerIn', () => {
  test('parses the trace ID, the parent ID and the flags', () => {
    expect(parse(HEADER), 'the caller').toEqual(CALLER)
  })

  test('accepts IDs with only digits or only letters', () => {
    const [digits, letters] = ['12345678901234567890123456789012', 'abcdefabcdefabcdefabcdefabcdefab']
    for (const traceId of [digits, letters]) {
      const parentId = traceId.slice(16)
      const found = parse(`00-${traceId}-${parentId}-01`)
      expect(found, `${traceId} is a valid ID`).toEqual({ traceId, parentId, flags: SAMPLED })
    }
  })

  test('reads each flag independently, and drops unknown flags', () => {
    const flagsOf = (flags: string) => parse(`00-${TRACE}-${SPAN}-${flags}`)?.flags
    for (const [hex, flags] of [
      ['00', 0],
      ['01', SAMPLED],
      ['02', RANDOM_ID],
      ['03', SAMPLED + RANDOM_ID],
    ] as const)
      expect(flagsOf(hex), `the flags for ${hex}`).toBe(flags)
    for (const [hex, flags] of [
      ['05', SAMPLED],
      ['fc', 0],
      ['ff', SAMPLED + RANDOM_ID],
    ] as const)
      expect(flagsOf(hex), `the flags for ${hex} (the upper six bits are reserved and must be dropped)`).toBe(flags)
  })

  test.each([
    ['the header is missing', undefined],
    ['the header is empty', ''],
    ['the header is arbitrary text', 'undefined'],
    ['the letters are uppercase', HEADER.toUpperCase()],
    ['an ID has a character that is not a hex digit', `00-${TRACE.replace('b', 'x')}-${SPAN}-01`],
    ['an ID is too short', `00-${TRACE.slice(1)}-${SPAN}-01`],
    ['an ID is too long', `00-${TRACE}-${SPAN}0-01`],
    ['the flags are missing', `00-${TRACE}-${SPAN}`],
    ['the version has three digits', `0${HEADER}`],
    ['a character precedes the version', ` ${HEADER}`],
    ['the trace ID is all zeros', `00-${'0'.repeat(32)}-${SPAN}-01`],
    ['the parent ID is all zeros', `00-${TRACE}-${'0'.repeat(16)}-01`],
    ['the version is ff', `ff-${TRACE}-${SPAN}-01`],
    ['version 00 has data after the flags', `${HEADER}-more`],
    ['the header is repeated and comma-separated', `${HEADER}, ${HEADER}`],
    ['the header is repeated as an array', [HEADER, HEADER]],
  ])('returns undefined when %s', (_, traceparent) => {
    const seen = traceparent === undefined ? 'no header' : JSON.stringify(traceparent)
    expect(callerIn({ traceparent }), `${seen} identifies no caller`).toBeUndefined()
  })

  test('parses the known fields of a later version', () => {
    const rule = 'rejecting later versions would split every trace when callers are upgraded first'
    expect(parse(`01-${TRACE}-${SPAN}-01`), rule).toEqual(CALLER)
    expect(parse(`cc-${TRACE}-${SPAN}-01-what-will-be`), rule).toEqual(CALLER)
    const other = parse(`cc-${TRACE}-${SPAN}-01.what-will-be`)
    expect(other, 'only a `-` may follow the flags').toBeUndefined()
    const twice = parse(`cc-${TRACE}-${SPAN}-01, cc-${TRACE}-${SPAN}-01`)
    expect(twice, 'the header is repeated and comma-separated').toBeUndefined()
  })

  test('never throws or returns an invalid ID for a corrupted header', () =>
    checkProperty(
      fc.tuple(fc.nat(HEADER.length), fc.nat(3), fc.string({ maxLength: 3 })),
      500,
      async ([at, length, put], story) => {
        const traceparent = HEADER.slice(0, at) + put + HEADER.slice(at + length)
        story.record(`a client sends ${JSON.stringify(traceparent)}`)
        const caller = callerIn({ traceparent })
        if (caller === undefined) return
        expect(caller.traceId, 'the trace ID').toMatch(/^[0-9a-f]{32}$/)
        expect(caller.parentId, 'the parent ID').toMatch(/^[0-9a-f]{16}$/)
      },
    ))
})

describe('continued', () => {
  test('continues the caller’s trace in a new span', () => {
    showOnFailure(() => `Input: the traceparent ${HEADER}`)
    const { spanId, ...others } = continued({ traceparent: HEADER }, new Random(1))
    expect(others, 'the trace ID and flags must be kept, and the caller’s span is the parent').toEqual(CALLER)
    expect(spanId, 'the span ID must have 16 hex digits').toMatch(/^[0-9a-f]{16}$/)
    expect(spanId, 'the span ID must differ from the parent ID').not.toBe(SPAN)
  })

  test('starts a new trace if there is no valid header', () => {
    const random = new Random(1)
    showOnFailure(() => `Input: a request without a traceparent, and one with ff-${TRACE}-${SPAN}-01`)
    const begun = [{}, { traceparent: `ff-${TRACE}-${SPAN}-01` }].map((headers) => continued(headers, random))
    for (const { traceId, spanId, parentId, flags } of begun) {
      expect(traceId, 'the new trace ID must have 32 hex digits').toMatch(/^[0-9a-f]{32}$/)
      expect(traceId, 'the trace ID of an invalid header must not be used').not.toBe(TRACE)
      expect(spanId, 'the span ID').toMatch(/^[0-9a-f]{16}$/)
      expect(parentId, 'the root of a trace has no parent').toBeUndefined()
      expect(flags, 'a new trace has `RANDOM_ID` as its only flag').toBe(RANDOM_ID)
    }
    expect(begun[0]?.traceId, 'each request must get its own trace ID').not.toBe(begun[1]?.traceId)
  })

  test('creates a new span ID on every call', () => {
    const random = new Random(1)
    const spans = Array.from({ length: 100 }, () => continued({ traceparent: HEADER }, random).spanId)
    expect(new Set(spans).size, `distinct span IDs after 100 calls with the traceparent ${HEADER}`).toBe(100)
  })
})
