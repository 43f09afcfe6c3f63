import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, inject, test } from 'vitest'
import type { LogEnd } from '#serialization/record'
import { runBatch } from '../../fuzz/02-serialization/batch.ts'
import type { Codecs } from '../../fuzz/02-serialization/oracle.ts'
import { FIXED_SCHEMAS } from '../../fuzz/02-serialization/schemas.ts'
import { type FuzzResult, reportOf } from '../../fuzz/report.ts'
import { addTally, newTally, type Tally, type Violation } from '../../fuzz/tally.ts'
import { gateRuns } from '../../harness/exhaustive.ts'

/** Two rounds through the fixed schemas, with a random schema after each. */
const BATCHES = 2 * FIXED_SCHEMAS.length
const INPUTS_OF_EACH = 1_430

describe('a slice of the fuzz campaign', { tags: 'exhaustive' }, () => {
  test('no decoder throws, accepts invalid input, or reports a wrong offset', {
    timeout: 60_000, // a large margin for a busy machine
  }, () => {
    const seed = inject('seed') ?? fc.readConfigureGlobal().seed ?? Math.floor(Math.random() * 2 ** 32)
    const tally = newTally()
    for (let number = 0; number < BATCHES; number++) runBatch(seed, number, tally, { last: INPUTS_OF_EACH - 1 })
    expect(tally.inputs).toBe(BATCHES * INPUTS_OF_EACH)
    const [first] = tally.violations
    const rule = 'a decoder violated an invariant. Its "command" reproduces the input'
    expect(first === undefined ? 'none' : JSON.stringify(first, undefined, 2), rule).toBe('none')
  })

  test('is deterministic for a seed, and its partial tallies add up', () => {
    const [whole, first, second] = [newTally(), newTally(), newTally()]
    for (const tally of [whole, first]) runBatch(7, 3, tally, { last: 300 })
    for (const tally of [whole, second]) runBatch(7, 4, tally, { last: 300 })
    addTally(second, first)
    expect(withoutTimes(second), 'the inputs must depend only on the seed').toEqual(withoutTimes(whole))
  })
})

function withoutTimes({ inputs, bytes, counts, expected, compared, violationCount }: Tally): object {
  return { inputs, bytes, counts, expected, compared, violationCount }
}

const broken: readonly (readonly [string, string, (codecs: Codecs) => Codecs])[] = [
  ['throws', 'the decoder threw', ({ json, ...rest }) => ({ ...rest, json: { ...json, decode: () => fail() } })],
  [
    'accepts everything',
    'the value is outside the schema',
    ({ protobuf, ...rest }) => ({
      ...rest,
      protobuf: protobuf && { ...protobuf, decode: () => ({ ok: true, value: null }) },
    }),
  ],
  [
    'ignores trailing bytes',
    'the value’s canonical encoding differs from the input',
    (codecs) => withCompact(codecs, decodeBeginning),
  ],
  [
    'reports an offset past the input',
    'the offset',
    (codecs) => withCompact(codecs, (bytes, decode) => withError(decode(bytes), { offset: bytes.length + 1 })),
  ],
  ['reports an offset one byte too late', 'the offset is after the fault', (codecs) => pointingBeside(codecs, 1)],
  ['reports an offset one byte too early', 'the error points into ', (codecs) => pointingBeside(codecs, -1)],
  [
    'drops an unknown field',
    'an unknown field is lost',
    ({ protobuf, ...rest }) => ({
      ...rest,
      protobuf: protobuf && { ...protobuf, decode: (bytes, onSpan) => withoutSymbols(protobuf.decode(bytes, onSpan)) },
    }),
  ],
  [
    'reports a path that does not exist',
    'the path',
    (codecs) => withCompact(codecs, (bytes, decode) => withError(decode(bytes), { path: 'kind[0]' })),
  ],
  [
    'writes to its input',
    'the decoder modified its input',
    (codecs) => withCompact(codecs, (bytes, decode) => decode(bytes.fill(0, 0, 1))),
  ],
  [
    'returns views of its input',
    'the reference result is a value',
    (codecs) => ({ ...codecs, compiled: codecs.views }),
  ],
  [
    'loses unknown fields when it re-encodes',
    'a round trip changes the value',
    ({ protobuf, ...rest }) => ({
      ...rest,
      protobuf: protobuf && { ...protobuf, encode: (value) => protobuf.encode(structuredClone(value)) },
    }),
  ],
  [
    'returns its previous value instead of an error',
    'another implementation, ',
    ({ protobuf, ...rest }) => ({
      ...rest,
      protobuf: protobuf && { ...protobuf, decode: neverRefusing(protobuf.decode) },
    }),
  ],
  [
    'rejects input that others accept, without a documented reason',
    'another implementation, ',
    ({ protobuf, ...rest }) => ({
      ...rest,
      protobuf: protobuf && { ...protobuf, decode: (bytes) => (bytes.length > 9 ? TOO_LONG : protobuf.decode(bytes)) },
    }),
  ],
  [
    'reports corruption as a torn write',
    'the log was modified inside a record, so the result must be ',
    (codecs) => withEnd(codecs, (end) => (end.kind === 'corrupt' ? { ...end, kind: 'torn' } : end)),
  ],
  [
    'reports a torn write as corruption',
    'the log was hit by a crash, so the result must be ',
    (codecs) => withEnd(codecs, (end) => (end.kind === 'torn' ? { ...end, kind: 'corrupt' } : end)),
  ],
  [
    'does not search for a record after a zeroed sector',
    'the log was zeroed in one sector, so the result must be ',
    (codecs) => withEnd(codecs, (end) => (isProvedByNext(end) ? { ...end, kind: 'torn' } : end)),
  ],
  [
    'accepts a trailing comma',
    'JSON.parse rejects the input',
    ({ json, ...rest }) => ({ ...rest, json: { ...json, decode: (bytes) => json.decode(lenient(bytes)) } }),
  ],
]

describe('the fuzzer detects a decoder that', () => {
  gateRuns().each(broken)('%s', (_, rule, brokenCodecs) => {
    const tally = newTally()
    let found = ''
    const isEnough = (violation: Violation) => {
      if (violation.rule.startsWith(rule)) found = violation.rule
      return found !== ''
    }
    for (let number = 2; number < 6 && found === ''; number++)
      runBatch(1, number, tally, { broken: brokenCodecs, isEnough })
    const rules = tally.violations.map((violation) => violation.rule)
    expect(found, `"${rule}" is not among\n${rules.join('\n')}`).not.toBe('')
  })
})

function fail(): never {
  throw new RangeError('Invalid typed array length: 4294967295')
}

type Decode = Codecs['compact']['decode']

function withCompact(codecs: Codecs, decode: (bytes: Uint8Array, decode: Decode) => ReturnType<Decode>): Codecs {
  const { compact } = codecs
  return { ...codecs, compact: { ...compact, decode: (bytes) => decode(bytes, compact.decode) } }
}

function withError(result: ReturnType<Decode>, error: { readonly path?: string; readonly offset?: number }) {
  return result.ok ? result : { ok: false as const, error: { ...result.error, ...error } }
}

function pointingBeside({ compact, ...rest }: Codecs, by: number): Codecs {
  const decode: Decode = (bytes, onSpan) => {
    const result = compact.decode(bytes, onSpan)
    if (result.ok) return result
    return withError(result, { offset: Math.min(Math.max(0, result.error.offset + by), bytes.length) })
  }
  return { ...rest, compact: { ...compact, decode } }
}

/** Removes the unknown fields, which are stored under symbols. */
function withoutSymbols(result: ReturnType<Decode>): ReturnType<Decode> {
  return result.ok ? { ok: true, value: structuredClone(result.value) } : result
}

function neverRefusing(decode: Decode): Decode {
  let last: ReturnType<Decode> | undefined
  return (bytes) => {
    const result = decode(bytes)
    if (result.ok) last = result
    return last ?? result
  }
}

const TOO_LONG: ReturnType<Decode> = {
  ok: false,
  error: { path: '', offset: 0, expected: 'a short message', found: 'a long one' },
}

function withEnd({ readRecords, ...rest }: Codecs, endOf: (end: LogEnd) => LogEnd): Codecs {
  return {
    ...rest,
    readRecords(file) {
      const { records, end } = readRecords(file)
      return { records, end: endOf(end) }
    },
  }
}

/** Returns whether a later record proves the corruption. Relies on the wording of the reference solution. */
function isProvedByNext(end: LogEnd): end is LogEnd & { readonly kind: 'corrupt' } {
  return end.kind === 'corrupt' && end.reason.includes('another record begins after it')
}

function decodeBeginning(bytes: Uint8Array, decode: Decode): ReturnType<Decode> {
  const result = decode(bytes)
  if (result.ok || result.error.expected !== 'the end') return result
  return decode(bytes.slice(0, result.error.offset))
}

/** Replaces the trailing comma in `,}` with a space. */
function lenient(bytes: Uint8Array): Uint8Array {
  return bytes.map((byte, index) => (byte === 0x2c && bytes[index + 1] === 0x7d ? 0x20 : byte))
}

test('the page shows the figures that the campaign saved', async () => {
  const file = join(import.meta.dirname, '../../fuzz/results/02-serialization.json')
  const campaign = JSON.parse(readFileSync(file, 'utf8')) as FuzzResult // `npm run fuzz 2 -- --save` writes it
  await expect(`${reportOf(campaign)}\n`).toMatchFileSnapshot('../golden/fuzz-campaign.txt')
})
