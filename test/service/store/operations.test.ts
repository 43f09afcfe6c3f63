import { describe, expect, test } from 'vitest'
import type { Answer, Query, Refusal, Update } from '#key-value-service/operation'
import { KEY_BYTES_MAX, REMOVALS_MAX, Store, VALUE_BYTES_MAX } from '#key-value-service/store'
import { TEXT_BYTES_MAX } from '#key-value-service/store/binary-string'
import { fromText, inText } from '../../07-key-value-service/fixtures/store-bytes.ts'

const set = (key: string, value: string, more: Partial<Extract<Update, { kind: 'set' }>> = {}): Update => ({
  kind: 'set',
  key: fromText(key),
  value: fromText(value),
  ...more,
})
const increment = (key: string, by: bigint): Update => ({ kind: 'increment', key: fromText(key), by })
const append = (key: string, value: string): Update => ({ kind: 'append', key: fromText(key), value: fromText(value) })
const remove = (...keys: string[]): Update => ({ kind: 'delete', keys: keys.map(fromText) })
const nothing: Update = { kind: 'nothing' }

const done: Answer = { kind: 'done' }
const number = (number: number | bigint): Answer => ({ kind: 'number', number })
const refused = (reason: Refusal): Answer => ({ kind: 'refused', reason })

/** Returns a store that has applied these updates, all with timestamp 1,000. */
function storeWith(...updates: readonly Update[]): Store {
  const store = new Store()
  for (const update of updates) store.apply(1_000, update)
  return store
}

function get(store: Store, key: string): string | undefined {
  const answer = store.query({ kind: 'get', key: fromText(key) })
  return answer.kind === 'value' ? inText(answer.value) : undefined
}

function timeToLive(store: Store, key: string): Answer {
  return store.query({ kind: 'timeToLive', key: fromText(key) })
}

describe('an increment', () => {
  test.each([
    '',
    ' 1',
    '1 ',
    '+1',
    '01',
    '-0',
    '-',
    '1.0',
    '1e3',
    '0x1',
    '9223372036854775808',
    '-9223372036854775809',
  ])('rejects the value "%s", and leaves it unchanged', (value) => {
    const store = storeWith(set('n', value))
    expect(store.apply(1_000, increment('n', 1n))).toEqual(refused('not an integer'))
    expect(get(store, 'n')).toBe(value)
  })

  test('rejects a sum outside the signed 64-bit range, and leaves the value unchanged', () => {
    const [least, greatest] = ['-9223372036854775808', '9223372036854775807']
    const store = storeWith(set('least', least), set('greatest', greatest))
    expect(store.apply(1_000, increment('least', -1n))).toEqual(refused('overflow'))
    expect(store.apply(1_000, increment('greatest', 1n))).toEqual(refused('overflow'))
    expect([get(store, 'least'), get(store, 'greatest')]).toEqual([least, greatest])
    expect(store.apply(1_000, increment('least', BigInt(greatest)))).toEqual(number(-1n))
  })
})

describe('an expiration time', () => {
  const soon = { expiresAfterMs: 10 }

  test('is discarded by set, and kept by increment and append', () => {
    const store = storeWith(set('set', '1', soon), set('sum', '1', soon), set('text', '1', soon))
    store.apply(1_004, set('set', '2'))
    store.apply(1_004, increment('sum', 1n))
    store.apply(1_004, append('text', '2'))
    expect(['set', 'sum', 'text'].map((key) => timeToLive(store, key))).toEqual([number(-1), number(6), number(6)])
  })

  test('of a deleted key does not apply to a new key with that name', () => {
    const store = storeWith(set('a', '1', soon), remove('a'), set('a', '2'))
    store.apply(2_000, nothing)
    expect(get(store, 'a')).toBe('2')
  })
})

describe('keys', () => {
  test('may contain any bytes, and are listed in byte order', () => {
    const keys = ['b', '\xff', 'a\x00', '', 'a', 'a\xff', '\x7f', 'B', '\x80', 'aa']
    const store = storeWith(...keys.map((key) => set(key, key)))
    const found = (prefix: string) => {
      const answer = store.query({ kind: 'keys', prefix: fromText(prefix) })
      return answer.kind === 'keys' ? answer.keys.map(inText) : answer
    }
    expect(found('')).toEqual(['', 'B', 'a', 'a\x00', 'aa', 'a\xff', 'b', '\x7f', '\x80', '\xff'])
    expect(found('a')).toEqual(['a', 'a\x00', 'aa', 'a\xff'])
    expect(found('a\xff')).toEqual(['a\xff'])
  })

  test('that are listed twice count once in a delete, and twice in exists', () => {
    const store = storeWith(set('a', '1'), set('b', '1'))
    expect(store.query({ kind: 'exists', keys: ['a', 'a', 'c'].map(fromText) })).toEqual(number(2))
    expect(store.apply(1_000, remove('a', 'a', 'c'))).toEqual(number(1))
  })

  test('have a maximum length', () => {
    const store = new Store()
    const [longest, longer] = ['k'.repeat(KEY_BYTES_MAX), 'k'.repeat(KEY_BYTES_MAX + 1)]
    expect(store.apply(0, set(longest, '1'))).toEqual(done)
    for (const update of [set(longer, '1'), increment(longer, 1n), append(longer, '1')])
      expect(store.apply(0, update)).toEqual(refused('too long'))
    expect([get(store, longest), get(store, longer), store.size]).toEqual(['1', undefined, 1])
  })
})

describe('a value', () => {
  test('is copied out of the update’s buffer, whatever its length', () => {
    for (const length of [1, TEXT_BYTES_MAX, TEXT_BYTES_MAX + 1, 5_000]) {
      const packet = Buffer.alloc(10_000, 'a') // its `slice` and `subarray` are views
      const store = new Store()
      store.apply(0, { kind: 'set', key: packet.subarray(0, 3), value: packet.subarray(3, 3 + length) })
      packet.fill('b')
      expect(get(store, 'aaa')).toBe('a'.repeat(length))
    }
  })

  test('that was returned is not changed by later appends', () => {
    const store = storeWith(set('a', 'x'.repeat(TEXT_BYTES_MAX)))
    const answers = []
    for (let length = TEXT_BYTES_MAX; length < 3 * TEXT_BYTES_MAX; length++) {
      answers.push(get(store, 'a')?.length, store.query({ kind: 'get', key: fromText('a') }))
      expect(store.apply(1_000, append('a', 'y'))).toEqual(number(length + 1))
    }
    const lengths = answers.map((answer) =>
      typeof answer === 'object' && answer.kind === 'value' ? answer.value.length : answer,
    )
    expect(lengths).toEqual(lengths.map((_, index) => TEXT_BYTES_MAX + Math.floor(index / 2)))
    expect(get(store, 'a')).toBe('x'.repeat(TEXT_BYTES_MAX) + 'y'.repeat(2 * TEXT_BYTES_MAX))
  })

  test('has a maximum length, for both set and append', () => {
    const store = new Store()
    const longest = new Uint8Array(VALUE_BYTES_MAX)
    expect(store.apply(0, { kind: 'set', key: fromText('a'), value: longest })).toEqual(done)
    expect(store.apply(0, append('a', ''))).toEqual(number(VALUE_BYTES_MAX))
    expect(store.apply(0, append('a', 'x'))).toEqual(refused('too long'))
    const value = new Uint8Array(VALUE_BYTES_MAX + 1)
    expect(store.apply(0, { kind: 'set', key: fromText('a'), value })).toEqual(refused('too long'))
    const answer = store.query({ kind: 'get', key: fromText('a') })
    expect(answer.kind === 'value' && answer.value.length).toBe(VALUE_BYTES_MAX)
  })
})

test('a replacement has the same maximum length as any other value', () => {
  const value = new Uint8Array(VALUE_BYTES_MAX + 1)
  expect(new Store().apply(0, { kind: 'replace', key: fromText('a'), value })).toEqual(refused('too long'))
})

test('the command version never goes down', () => {
  expect(storeWith({ kind: 'allow', version: 11 }, { kind: 'allow', version: 7 }).commandVersion).toBe(11)
})

test('no query sees an expired key that is still in memory', () => {
  const earlier = Array.from({ length: REMOVALS_MAX }, (_, at) => set(`a${at}`, '1', { expiresAfterMs: 1 }))
  const [store, empty, key] = [storeWith(...earlier, set('k', '1', { expiresAfterMs: 2 })), new Store(), fromText('k')]
  store.apply(1_002, nothing)
  const queries: Query[] = [
    ...(['get', 'entry', 'timeToLive'] as const).map((kind) => ({ kind, key })),
    ...(['exists', 'values', 'revisions'] as const).map((kind) => ({ kind, keys: [key] })),
    ...(['keys', 'range'] as const).map((kind) => ({ kind, prefix: key, limit: 1 })),
  ]
  expect([store.size, ...queries.map((query) => store.query(query))]).toEqual([
    1,
    ...queries.map((query) => empty.query(query)),
  ])
})
