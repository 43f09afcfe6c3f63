import { describe, expect, test } from 'vitest'
import type { Precondition } from '#key-value-service/operation'
import { VALUE_BYTES_MAX } from '#key-value-service/store'
import { RecordedFixture } from './fixtures/recorded-fixture.ts'
import { fromText } from './fixtures/store-bytes.ts'
import { countRevisions, increment, nothing, remove, set } from './fixtures/store-fixture.ts'

const soon = { expiresAfterMs: 10 }
const absent: Precondition = { kind: 'absent' }
const present: Precondition = { kind: 'present' }
const equal = (value: string): Precondition => ({ kind: 'equal', value: fromText(value) })
const unchanged = (revision: number): Precondition => ({ kind: 'unchanged', revision })

describe('set', () => {
  test('writes a value, and overwrites an existing one', () => {
    const fixture = new RecordedFixture().at(0, set('a', '1'), set('b', '2'), set('a', '3'))
    expect(fixture.answers, 'a set without a condition must write its value, and return done').toEqual([
      'done',
      'done',
      'done',
    ])
    expect(fixture.state, 'a set without a condition must write its value, and return done').toBe('a=3 b=2')
  })

  test('without a TTL discards the key’s previous expiration time', () => {
    const fixture = new RecordedFixture().at(1_000, set('a', '1', soon), set('a', '2')).at(1_010, nothing)
    expect(fixture.get('a'), 'a set without a TTL must discard the key’s previous expiration time').toBe('"2"')
  })

  test('with a TTL restarts the key’s lifetime', () => {
    const fixture = new RecordedFixture()
      .at(1_000, set('a', '1', soon))
      .at(1_006, set('a', '2', soon))
      .at(1_012, nothing)
    expect(
      fixture.get('a'),
      'a set with a TTL must replace the expiration time with the store’s time plus that TTL',
    ).toBe('"2"')
  })

  test('rejects a value that is too long, and leaves the key unchanged', () => {
    const fixture = new RecordedFixture().at(0, set('a', '1'))
    fixture.at(0, { kind: 'set', key: fromText('a'), value: new Uint8Array(VALUE_BYTES_MAX + 1) })
    expect(fixture.lastAnswer, 'one byte more than `VALUE_BYTES_MAX`').toBe('refused: too long')
    expect(fixture.state, 'the keys').toBe('a=1')
    fixture.at(0, { kind: 'set', key: fromText('b'), value: new Uint8Array(VALUE_BYTES_MAX) })
    expect(fixture.lastAnswer, '`VALUE_BYTES_MAX` bytes').toBe('done')
  })

  test('stores a copy of the value, because the caller may reuse the update’s bytes', () => {
    const update = set('a', '1')
    const fixture = new RecordedFixture().at(0, update)
    update.value.fill(0x39)
    expect(fixture.get('a'), 'the caller overwrote its bytes with a 9; `#write` makes a copy').toBe('"1"')
  })
})

describe('a condition', () => {
  test.each([
    ['absent holds for a missing key', '', absent, true],
    ['absent fails for an existing key', 'a=1', absent, false],
    ['absent fails for a key with an empty value', 'a=', absent, false],
    ['present fails for a missing key', '', present, false],
    ['present holds for an existing key', 'a=1', present, true],
    ['equal fails for a missing key', '', equal('1'), false],
    ['equal to an empty value fails for a missing key', '', equal(''), false],
    ['equal holds for the same value', 'a=1', equal('1'), true],
    ['equal fails for a prefix of the value', 'a=12', equal('1'), false],
    ['equal compares bytes that are not valid UTF-8 exactly', 'a=\xfe', equal('\xff'), false],
    ['equal holds for the same value of 300 bytes', `a=${'x'.repeat(300)}`, equal('x'.repeat(300)), true],
  ])('%s', (_, state, condition, holds) => {
    const fixture = new RecordedFixture().at(0, ...(state === '' ? [] : [set('a', state.slice(2))]))
    fixture.at(0, set('a', 'new', { condition }))
    const meaning =
      condition.kind === 'equal'
        ? '`equal` needs an existing key with exactly the same bytes'
        : 'a key is present if it has a record, even with an empty value'
    fixture.expectLast(
      holds ? 'done' : 'absent',
      holds ? 'a=new' : state,
      `a set must write and return done only if its condition holds, and ${meaning}`,
    )
  })

  test('equal holds for a value that an increment produced', () => {
    const fixture = new RecordedFixture().at(
      0,
      set('a', '41'),
      increment('a'),
      set('a', 'new', { condition: equal('42') }),
    )
    fixture.expectLast(
      'done',
      'a=new',
      'an increment must store `digitsOf` its sum, and `equal` must compare with isValue',
    )
  })

  test('that fails changes nothing, not even the expiration time', () => {
    const fixture = new RecordedFixture().at(1_000, countRevisions, set('a', '1', soon))
    const before = [fixture.store.revision, fixture.modified('a')]
    fixture.at(1_000, set('a', '2', { condition: absent }))
    expect(
      fixture.get('a'),
      'a set whose condition fails must change neither the value, nor the TTL, nor any revision',
    ).toBe('"1"')
    expect(
      fixture.timeToLive('a'),
      'a set whose condition fails must change neither the value, nor the TTL, nor any revision',
    ).toBe('10')
    expect(
      [fixture.store.revision, fixture.modified('a')],
      'a set whose condition fails must change neither the value, nor the TTL, nor any revision',
    ).toEqual(before)
  })

  test('treats an expired key as absent', () => {
    const fixture = new RecordedFixture().at(1_000, set('lock', 'anna', soon))
    fixture.at(1_010, set('lock', 'ben', { condition: absent }))
    expect(
      fixture.get('lock'),
      'a key must count as missing from its expiration time on, by the store’s time, which comes only from the updates’ timestamps',
    ).toBe('"ben"')
  })

  test('on a revision admits only one of two clients that read that revision', () => {
    const fixture = new RecordedFixture().at(0, countRevisions, set('seats', '7'))
    const condition = unchanged(fixture.modified('seats'))
    fixture.at(0, set('seats', '6', { condition }), set('seats', '6', { condition }))
    expect(
      fixture.answers.slice(2),
      '`unchanged` must hold exactly if its revision is that of the key’s last change',
    ).toEqual(['done', 'absent'])
  })

  test('on a revision fails if the key was deleted and recreated with the same value', () => {
    const fixture = new RecordedFixture().at(0, countRevisions, set('a', '1'))
    const condition = unchanged(fixture.modified('a'))
    fixture.at(0, remove('a'), set('a', '1'), set('a', '2', { condition }))
    expect(fixture.lastAnswer, '`unchanged` must hold exactly if its revision is that of the key’s last change').toBe(
      'absent',
    )
  })

  test('on revision 0 holds only for a missing key', () => {
    const fixture = new RecordedFixture().at(0, countRevisions, set('a', '1', { condition: unchanged(0) }))
    expect(fixture.lastAnswer, 'for `unchanged`, a missing key has revision 0, and an existing key never has').toBe(
      'done',
    )
    expect(
      fixture.at(0, set('a', '2', { condition: unchanged(0) })).lastAnswer,
      'for `unchanged`, a missing key has revision 0, and an existing key never has',
    ).toBe('absent')
  })
})

describe('increment', () => {
  test('starts from 0, adds positive and negative amounts, and returns the sum', () => {
    const fixture = new RecordedFixture().at(0, increment('n'), increment('n', 9n), increment('n', -12n))
    expect(fixture.answers, 'an increment must count a missing key as 0, store the sum, and return it').toEqual([
      '1',
      '10',
      '-2',
    ])
    expect(fixture.state, 'an increment must count a missing key as 0, store the sum, and return it').toBe('n=-2')
  })

  test('keeps the key’s expiration time', () => {
    const fixture = new RecordedFixture().at(1_000, set('visits', '1', soon)).at(1_004, increment('visits'))
    expect(fixture.timeToLive('visits'), 'an increment must keep the key’s expiration time (the TTL at 1,004)').toBe(
      '6',
    )
  })

  test('is exact above 2^53', () => {
    const fixture = new RecordedFixture().at(0, set('n', '9007199254740993'), increment('n'))
    expect(fixture.get('n'), 'an increment must be exact above 2^53, so the sum must stay a bigint').toBe(
      '"9007199254740994"',
    )
  })

  test('rejects a non-integer and a sum that overflows 64 bits, and leaves the value unchanged', () => {
    const fixture = new RecordedFixture().at(0, set('text', '1 '), set('n', '9223372036854775807'))
    fixture.at(0, increment('text'), increment('n'))
    expect(
      fixture.answers.slice(2),
      'an increment that addInteger refuses must return that refusal, and leave the key unchanged',
    ).toEqual(['refused: not an integer', 'refused: overflow'])
    expect(
      fixture.state,
      'an increment that addInteger refuses must return that refusal, and leave the key unchanged',
    ).toBe('n=9223372036854775807 text=1 ')
  })
})
