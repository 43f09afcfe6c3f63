/** Edge cases of exercise 10.2, and property tests against a table of what each step reads and writes. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Change, Guard, LogOperation, Query, Step } from '#key-value-service/operation'
import { allows, type Need, needsOf, type Right } from '#production/permissions'
import { formatValue, fromText, inText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { checkProperty } from '../harness/property.ts'
import { isAllowed, isCovered } from './fixtures/is-allowed.ts'

const startsWith = (key: Uint8Array, prefix: Uint8Array) => inText(key).startsWith(inText(prefix))

test('`allows` compares bytes, even if they are not valid UTF-8', () => {
  const covers = (prefix: string, key: string) =>
    isCovered([{ right: 'read', prefix: fromText(prefix) }], { right: 'read', isPrefix: false, key: fromText(key) })
  expect(covers('\xfe', '\xff'), 'the bytes fe and ff differ, although both decode to U+FFFD').toBe(false)
  expect(covers('\xc3', '\xc3\xa9'), 'a prefix may end in the middle of a character').toBe(true)
  expect(covers('a', '\xef\xbb\xbfa'), 'a byte order mark is part of the key').toBe(false)
})

test('`allows` agrees with a byte-wise prefix test for any grants', () => {
  // Each key is a view into a larger buffer, as it is in a parsed request.
  const bytes = fc
    .array(fc.constantFrom(0, 1, 1, 12, 42, 65, 97, 0xfe, 0xff), { maxLength: 3 })
    .map((bytes) => Uint8Array.of(7, ...bytes, 1).subarray(1, -1))
  const right = fc.constantFrom<Right>('read', 'write')
  const grants = fc.array(fc.record({ prefix: bytes, right }), { maxLength: 4 })
  const need = fc.record({ key: bytes, right, isPrefix: fc.boolean() })
  return checkProperty(fc.tuple(grants, need, fc.nat(3)), 1_000, async ([others, need, shared], story) => {
    const start = need.key.subarray(0, shared)
    const grants = others.map((each, n) =>
      n % 2 === 0 ? { ...each, prefix: Uint8Array.of(...start, ...each.prefix) } : each,
    )
    story.record(`the grants are ${grants.map(({ right, prefix }) => `${right} [${prefix}]`).join(', ') || 'none'}`)
    story.record(`the need is ${need.right} [${need.key}]${need.isPrefix ? ' as a prefix' : ''}`)
    const expected = grants.some(({ right, prefix }) => right === need.right && startsWith(need.key, prefix))
    expect(allows(grants, need), 'whether a grant covers the need').toBe(expected)
  })
})

test('an unknown kind of step needs both rights on all keys, wherever it appears', () => {
  const step = { kind: 'flush' } as unknown as Change // as in a later release
  const transaction = { guards: [], steps: [], otherwise: [step] }
  const all = (right: Right) => ({ right, prefix: fromText('') })
  for (const operation of [step, { kind: 'batch', guards: [], transactions: [transaction] } as const]) {
    expect(isAllowed([all('read'), all('write')], operation), 'full access allows it').toBe(true)
    for (const right of ['read', 'write'] as const)
      expect(isAllowed([all(right)], operation), `${right} permission alone must not allow it`).toBe(false)
  }
})

/** A generated value, with the permissions that it needs. */
interface WithNeeds<T> {
  readonly value: T
  readonly needs: readonly Need[]
}

const key = fc.constantFrom('a', 'ab', 'b', 'c', 'd', 'e', '', '\xfe', '\xff').map(fromText)
const value = fromText('1')
const conditions = [
  { kind: 'absent' },
  { kind: 'present' },
  { kind: 'equal', value },
  { kind: 'unchanged', revision: 0 },
] as const
const needsFor = (keys: readonly Uint8Array[], rights: readonly Right[], isPrefix = false): readonly Need[] =>
  keys.flatMap((key) => rights.map((right) => ({ key, right, isPrefix })))

/** Returns every variant of every step on these keys. */
function stepsOn(key: Uint8Array, keys: Uint8Array[]): readonly WithNeeds<Step>[] {
  const all = (needs: readonly Need[], ...steps: readonly Step[]) => steps.map((value) => ({ value, needs }))
  const lifetimes = [{ kind: 'forever' }, { kind: 'lasting', ms: 5 }, { kind: 'until', atMs: 0 }] as const
  const from = fromText('c')
  return [
    ...all([], { kind: 'nothing' }),
    ...all(needsFor([key], ['write']), { kind: 'set', key, value }, { kind: 'replace', key, value }),
    ...all(needsFor([key], ['write']), { kind: 'set', key, value, condition: undefined, expiresAfterMs: 5 }),
    ...all(
      needsFor([key], ['read', 'write']),
      ...conditions.map((condition) => ({ kind: 'set', key, value, condition }) as const),
      ...lifetimes.map((lifetime) => ({ kind: 'expire', key, lifetime, only: [] }) as const),
      { kind: 'increment', key, by: 0n },
      { kind: 'addDecimal', key, by: value },
      { kind: 'append', key, value: fromText('') },
      { kind: 'other', key, type: 'stream', change: value },
    ),
    ...all(needsFor(keys, ['read', 'write']), { kind: 'delete', keys }),
    ...all(needsFor([key], ['read']), { kind: 'get', key }, { kind: 'entry', key }, { kind: 'timeToLive', key }),
    ...all(needsFor(keys, ['read']), { kind: 'exists', keys }, { kind: 'values', keys }, { kind: 'revisions', keys }),
    ...all(needsFor(keys, ['read']), { kind: 'look', keys, type: 'stream', question: value }),
    ...all(
      needsFor([key], ['read'], true),
      { kind: 'keys', prefix: key },
      { kind: 'keys', prefix: key, from, limit: 1 },
    ),
    ...all(needsFor([key], ['read'], true), { kind: 'range', prefix: key, from, limit: 1 }),
    ...all(needsFor([fromText('')], ['read'], true), { kind: 'size' }),
  ]
}

/** Fails unless `needsOf` returns the expected needs, apart from duplicates and needs that a prefix includes. */
function expectNeeds({ value: operation, needs }: WithNeeds<LogOperation | Query>): void {
  const includes = (one: Need, other: Need) =>
    one.right === other.right &&
    (one.isPrefix ? startsWith(other.key, one.key) : !other.isPrefix && `${one.key}` === `${other.key}`)
  const found = needsOf(operation)
  const fail = (problem: string, need: Need) => expect.fail(`${formatValue(operation)} ${problem} ${formatValue(need)}`)
  for (const need of needs) if (!found.some((each) => includes(each, need))) fail('also needs', need)
  for (const need of found) if (!needs.some((each) => includes(each, need))) fail('does not need', need)
}

test('every step needs exactly the keys that it reads and writes', () => {
  for (const keys of [[], ['a'], ['a', 'b', 'c', '\xfe', '\xff']])
    for (const step of stepsOn(fromText('order:'), keys.map(fromText))) expectNeeds(step)
})

test('a transaction or a batch needs exactly what its guards and steps need', () => {
  const listOf = <T>(each: fc.Arbitrary<WithNeeds<T>>): fc.Arbitrary<WithNeeds<T[]>> =>
    fc
      .array(each, { maxLength: 3 })
      .map((all) => ({ value: all.map(({ value }) => value), needs: all.flatMap(({ needs }) => needs) }))
  const guards = listOf<Guard>(
    fc
      .record({ key, condition: fc.constantFrom(...conditions) })
      .map((value) => ({ value, needs: needsFor([value.key], ['read']) })),
  )
  const steps = listOf(
    fc.tuple(key, fc.array(key, { maxLength: 3 }), fc.nat(999)).map(([key, keys, n]) => {
      const steps = stepsOn(key, keys)
      return steps[n % steps.length] ?? expect.fail('the index is in range')
    }),
  )
  const transaction = fc.tuple(guards, steps, steps).map(([guards, steps, otherwise]) => ({
    value: { guards: guards.value, steps: steps.value, otherwise: otherwise.value },
    needs: [...guards.needs, ...steps.needs, ...otherwise.needs],
  }))
  const operation = fc.oneof(
    transaction.map(({ value, needs }) => ({ value: { kind: 'transaction', ...value } as const, needs })),
    fc.tuple(guards, listOf(transaction)).map(([guards, transactions]) => ({
      value: { kind: 'batch', guards: guards.value, transactions: transactions.value } as const,
      needs: [...guards.needs, ...transactions.needs],
    })),
  )
  return checkProperty(operation, 300, async (example, story) => {
    story.record(`a client sends ${formatValue(example.value)}`)
    expectNeeds(example)
  })
})
