import { describe, expect, test } from 'vitest'
import { explainChange } from '#serialization/evolution'
import type { Change } from '#serialization/evolution/compatibility'
import {
  i64,
  list,
  literal,
  numbered,
  type Optional,
  optional,
  type Schema,
  string,
  struct,
  u32,
  u53,
  u64,
} from '#serialization/schema'
import { changesBetween } from './fixtures/claims.ts'

const Point = struct({ x: u32 })
const before = struct({ key: string })

describe('the list of changes', () => {
  test('names the field number, the old name, and the default that readers see', () => {
    const [isNew] = changesBetween(before, struct({ key: string, ttlMs: numbered(4, u32) }))
    expect(isNew?.what, 'the description must contain the added field’s number').toContain('4')
    expect(isNew?.oldReaders.text, 'the text must contain the preserved field’s number').toContain('4')
    expect(isNew?.newReaders.text, 'the text must contain the default that new readers see in old data').toContain('0')
    const [reused] = changesBetween(struct({}, { reserved: [4] }), struct({ ttlMs: numbered(4, u32) }))
    expect(reused?.what, 'the description must contain the reused number').toContain('4')
    expect(reused?.oldReaders.text, 'the text must contain the preserved field’s number').toContain('4')
    const [renamed] = changesBetween(before, struct({ name: string }))
    expect(renamed?.what, 'the description must contain the old name').toContain('key')
    const [said] = changesBetween(before, struct({ key: string, mode: literal('fast', 'slow') }))
    expect(said?.newReaders.text, 'the first value of a literal is its default').toContain('fast')
  })

  test.each([
    ['that was added', before, struct({ key: string, ttlMs: u32 })],
    ['that was added as optional', before, struct({ key: string, ttlMs: optional(u32) })],
    [
      'that was added with a reserved number',
      struct({ key: string }, { reserved: [2] }),
      struct({ key: string, ttlMs: u32 }),
    ],
    ['that was removed', struct({ key: string, ttlMs: u32 }), struct({ key: string }, { reserved: [2] })],
    [
      'that was optional and was removed',
      struct({ key: string, ttlMs: optional(u32) }),
      struct({ key: string }, { reserved: [2] }),
    ],
    ['that was renamed', before, struct({ name: string })],
  ])('does not use the fixed phrases for a field %s', (_, older, newer) => {
    const what = changesBetween(older, newer).map((change) => change.what)
    const rule =
      '`may be absent` and `may not be absent` apply only to fields in both versions, and `not reserved` only to freed numbers'
    expect(what.join('; '), rule).not.toMatch(/may be absent|may not be absent|not reserved/)
  })

  test('names the default that old readers see for a removed field', () => {
    const older = struct({ key: string, ttlMs: u32, mode: literal('fast', 'slow') })
    const [ttlMs, mode] = changesBetween(older, before)
    expect(
      ttlMs?.oldReaders.text,
      'the text must contain the default that old readers see for the removed field',
    ).toContain('0')
    expect(
      mode?.oldReaders.text,
      'the text must contain the default that old readers see for the removed field',
    ).toContain('fast')
  })

  test('names no default for an optional field', () => {
    const newer = struct({ key: string, mode: optional(literal('fast', 'slow')) })
    const [isNew] = changesBetween(before, newer)
    expect(
      isNew?.newReaders.text,
      'a missing optional field is absent, so the text must name no default',
    ).not.toContain('fast')
    const [isGone] = changesBetween(newer, before)
    expect(
      isGone?.oldReaders.text,
      'a missing optional field is absent, so the text must name no default',
    ).not.toContain('fast')
  })

  test('says whether a field may be absent in the newer version', () => {
    const [may, mayNot] = [struct({ ttlMs: optional(u32) }), struct({ ttlMs: u32 })]
    const rule = 'use `may be absent` or `may not be absent`, whichever is true of the newer version'
    const [mayNow, mayNoMore] = [changesBetween(mayNot, may)[0]?.what, changesBetween(may, mayNot)[0]?.what]
    expect(mayNow, rule).toContain('may be absent')
    expect(mayNow, `${rule}, and not both`).not.toContain('may not be absent')
    expect(mayNoMore, rule).toContain('may not be absent')
    expect(mayNoMore, `${rule}, and not both`).not.toContain('may be absent')
  })

  test('names the default from each reader’s own schema', () => {
    const [fast, slow] = [literal('fast', 'slow'), literal('slow', 'fast')]
    const may = changesOf(fast, optional(slow)).find(({ what }) => what.includes('may be absent'))
    const mayNot = changesOf(optional(fast), slow).find(({ what }) => what.includes('may not be absent'))
    expect(may, 'the field is now optional, but no change contains `may be absent`').toBeDefined()
    expect(mayNot, 'the field is now required, but no change contains `may not be absent`').toBeDefined()
    const rule = 'a reader fills in the default of its own schema, because it does not know the other version'
    expect(may?.oldReaders.text, rule).toContain('fast')
    expect(mayNot?.newReaders.text, rule).toContain('slow')
  })

  test('names the old kind before the new kind', () => {
    const [change] = changesBetween(struct({ at: u32 }), struct({ at: string }))
    expect(change?.what, 'the description must name the old kind first, and then the new kind').toMatch(/u32.*string/)
    const [items] = changesOf(list(u32), list(string))
    expect(items?.what, 'the description must name the old kind first, and then the new kind').toMatch(/u32.*string/)
    const [greater] = changesOf(list(u32), list(u53))
    expect(
      greater?.what,
      'the items changed from u32 to u53, which must be named even though they are wire-compatible',
    ).toMatch(/u32.*u53/)
  })

  test.each<[name: string, older: Schema, newer: Schema]>([
    ['i64', u64, i64],
    ['a struct', string, Point],
    ['string items', list(u32), list(string)],
    ['a list, which may be packed', string, list(u32)],
  ])('names the kind that a value is misread as: %s', (_, older, newer) => {
    const [change] = changesOf(older, newer)
    const areLists = older.kind === 'list' && newer.kind === 'list'
    const [oldKind, newKind] = areLists ? [older.item.kind, newer.item.kind] : [older.kind, newer.kind]
    expect(
      change?.oldReaders.text,
      'a misread must name the reader’s own kind: the old one for old readers, and the new one for new readers',
    ).toContain(oldKind)
    expect(
      change?.newReaders.text,
      'a misread must name the reader’s own kind: the old one for old readers, and the new one for new readers',
    ).toContain(newKind)
  })

  test('names the rejected kind or wire type', () => {
    const [change] = changesOf(string, u32)
    expect(
      change?.oldReaders.text,
      'a rejection must name what the writer wrote (old readers expect a string but get a number)',
    ).toMatch(/varint|u32/)
    expect(
      change?.newReaders.text,
      'a rejection must name what the writer wrote (new readers expect a number but get a string)',
    ).toMatch(/length|string/)
    const [texts] = changesOf(u32, list(string))
    expect(
      texts?.oldReaders.text,
      'a rejection must name what the writer wrote (old readers expect a number but get strings)',
    ).toMatch(/length|list|string/)
    expect(
      texts?.newReaders.text,
      'a rejection must name what the writer wrote (new readers expect a list of strings but get a number)',
    ).toMatch(/varint|u32/)
  })

  test('can be formatted as sentences', () => {
    for (const change of changesBetween(before, struct({ name: string, ttlMs: u32 }))) {
      const sentence = explainChange(change)
      for (const part of [change.path, change.what, change.oldReaders.text, change.newReaders.text])
        expect(sentence, 'the sentence must contain the path, the change, and what each side sees').toContain(part)
    }
  })
})

/** Returns the changes for a struct whose only field changes from `older` to `newer`. */
function changesOf(older: Schema | Optional, newer: Schema | Optional): readonly Change[] {
  return changesBetween(struct({ part: older }), struct({ part: newer }))
}
