import { describe, expect, test } from 'vitest'
import { list, map, numbered, optional, type Schema, string, struct, u32, union } from '#serialization/schema'
import { changesBetween, expectChanges, inOrder, pathsOf } from './fixtures/claims.ts'

const Shape = union('kind', { circle: struct({ radius: u32 }) })

type Row = readonly [name: string, older: Schema, newer: Schema, expected: readonly string[]]

const perhapsReserved: readonly Row[] = [
  [
    'it is the second of two reserved numbers',
    struct({ key: string }, { reserved: [9, 2] }),
    struct({ key: string, owner: string }, { reserved: [9] }),
    ['owner: keeps, misreads'],
  ],
  [
    'only another number is reserved',
    struct({ key: string }, { reserved: [9] }),
    struct({ key: string, owner: string }, { reserved: [9] }),
    ['owner: keeps, default'],
  ],
  [
    'it is reserved, and the field is optional',
    struct({ key: string }, { reserved: [2] }),
    struct({ key: string, owner: optional(string) }),
    ['owner: keeps, misreads'],
  ],
  [
    'it is reserved, and the field has no default',
    struct({ key: string }, { reserved: [2] }),
    struct({ key: string, owner: Shape }),
    ['owner: keeps, misreads'],
  ],
  [
    'it is reserved, and the field is a list',
    struct({ key: string }, { reserved: [2] }),
    struct({ key: string, owners: list(u32) }),
    ['owners: keeps, misreads'],
  ],
  [
    'it is the first of two reserved numbers',
    struct({ key: string }, { reserved: [2, 9] }),
    struct({ key: string, owner: string }, { reserved: [9] }),
    ['owner: keeps, misreads'],
  ],
  [
    'it is between two reserved numbers',
    struct({ key: string }, { reserved: [2, 9] }),
    struct({ key: string, owner: numbered(5, string) }, { reserved: [2, 9] }),
    ['owner: keeps, default'],
  ],
  [
    'it is between two field numbers, and nothing is reserved',
    struct({ key: string, ttlMs: numbered(3, u32) }),
    struct({ key: string, owner: string, ttlMs: u32 }),
    ['owner: keeps, default'],
  ],
  [
    'it is reserved, and the newer version reserves another instead',
    struct({ key: string }, { reserved: [2] }),
    struct({ key: string, owner: string }, { reserved: [9] }),
    ['owner: keeps, misreads'],
  ],
  [
    'it is reserved, and the name had another number',
    struct({ key: string }, { reserved: [4] }),
    struct({ key: numbered(4, string) }, { reserved: [1] }),
    ['key: keeps, misreads', 'key: default, keeps'],
  ],
  [
    'it is reserved in a nested struct',
    struct({ at: struct({ key: string }, { reserved: [2] }) }),
    struct({ at: struct({ key: string, owner: string }) }),
    ['at.owner: keeps, misreads'],
  ],
]

type Gone = readonly [name: string, isFree: boolean, older: Schema, newer: Schema]

const gone: readonly Gone[] = [
  ['an optional field', true, struct({ key: string, ttlMs: optional(u32) }), struct({ key: string })],
  ['a list', true, struct({ key: string, all: list(u32) }), struct({ key: string })],
  ['a field without a default', true, struct({ key: string, shape: Shape }), struct({ key: string })],
  ['a field that was renumbered', true, struct({ key: string }), struct({ key: numbered(2, string) })],
  [
    'a number between two reserved numbers',
    true,
    struct({ key: string, ttlMs: numbered(5, u32) }),
    struct({ key: string }, { reserved: [2, 9] }),
  ],
  ['a field of a nested struct', true, struct({ at: struct({ x: u32 }) }), struct({ at: struct({}) })],
  [
    'a field of a nested struct that reserves its number',
    false,
    struct({ at: struct({ x: u32 }) }),
    struct({ at: struct({}, { reserved: [1] }) }),
  ],
]

describe('an added field', () => {
  test('that reuses a reserved number is misread', () => {
    const older = struct({ key: string }, { reserved: [2] })
    const rule =
      'new readers misread an added field whose number the older version reserved. Pass the newer fields to compareReserved, so that the number is reported only once'
    expectChanges(older, struct({ key: string, owner: string }), ['owner: keeps, misreads'], rule)
  })

  test.each(perhapsReserved)('is misread only if its number was reserved: %s', (_, older, newer, expected) => {
    const rule = 'only the older version’s reservation of this exact number matters'
    expectChanges(older, newer, expected, rule)
  })
})

describe('a removed field', () => {
  test('gets a warning if its number is not reserved', () => {
    const older = struct({ key: string, ttlMs: u32 })
    const [free] = changesBetween(older, struct({ key: string }))
    const [reserved] = changesBetween(older, struct({ key: string }, { reserved: [2] }))
    const rule = 'the number could be reused, so the description must contain `not reserved`'
    expect(free?.what, rule).toContain('not reserved')
    expect(reserved?.what, 'the number is reserved, so there must be no warning').not.toContain('not reserved')
    for (const change of [free, reserved]) {
      expect(change?.what, 'the description must contain the removed field’s number').toContain('2')
      expect(
        change?.newReaders.text,
        'the text must contain the number of the field that new readers preserve',
      ).toContain('2')
    }
  })

  test('counts as reserved only if the newer version reserves its number', () => {
    const fields = { key: string, ttlMs: u32 }
    const descriptionOf = (older: Schema, reserved: readonly number[]) =>
      changesBetween(older, struct({ key: string }, { reserved }))[0]?.what
    expect(
      descriptionOf(struct(fields), [9, 2]),
      'the description must say `not reserved` exactly if the newer version does not reserve the removed number (2 is one of two reserved numbers)',
    ).not.toContain('not reserved')
    expect(
      descriptionOf(struct(fields), [9]),
      'the description must say `not reserved` exactly if the newer version does not reserve the removed number (9 is reserved, but 2 is not)',
    ).toContain('not reserved')
    const rule = 'the older version’s reservations do not apply to a field that it still had'
    expect(descriptionOf(struct(fields, { reserved: [9] }), []), rule).toContain('not reserved')
  })

  test.each(gone)('warns exactly if its number is left unreserved: %s', (_, isFree, older, newer) => {
    const reported = changesBetween(older, newer).map(({ what }) => what)
    const warnings = reported.filter((what) => what.includes('not reserved'))
    const rule = '`not reserved` must appear for every removed field whose number is not reserved, at any depth'
    expect(warnings, `${rule}. Reported changes: ${reported.join('; ')}`).toHaveLength(isFree ? 1 : 0)
  })
})

const Key = struct({ key: string })
const Guarded = struct({ key: string }, { reserved: [4] })

const fields = { key: string }

const dropped: readonly Row[] = [
  ['a message', Guarded, Key, [': none, none']],
  ['a field', struct({ at: Guarded }), struct({ at: Key }), ['at: none, none']],
  ['the items of a list', struct({ all: list(Guarded) }), struct({ all: list(Key) }), ['all[]: none, none']],
  [
    'the values of a map',
    struct({ all: map(string, Guarded) }),
    struct({ all: map(string, Key) }),
    ['all{}: none, none'],
  ],
  ['a case of a union', union('kind', { put: Guarded }), union('kind', { put: Key }), ['put: none, none']],
  ['a union', union('kind', { put: Key }, { reserved: [4] }), union('kind', { put: Key }), [': none, none']],
  [
    'a union that is a field',
    struct({ at: union('kind', { put: Key }, { reserved: [4] }) }),
    struct({ at: union('kind', { put: Key }) }),
    ['at: none, none'],
  ],
  ['a struct without fields', struct({}, { reserved: [4] }), struct({}), [': none, none']],
  ['a struct with the same shape object', struct(fields, { reserved: [4] }), struct(fields), [': none, none']],
]

describe('a reservation', () => {
  const rule =
    'a dropped reservation is a separate change, because a later version could reuse the number unnoticed. Call compareReserved last'

  test.each(dropped)('that the newer version dropped is reported: in %s', (_, older, newer, expected) => {
    expectChanges(older, newer, expected, rule)
    const [change] = changesBetween(older, newer)
    expect(change?.what, 'the description must contain the number and `not reserved`').toMatch(
      /\b4\b.*not reserved|not reserved.*\b4\b/,
    )
  })

  test('that was dropped is reported separately, and only once', () => {
    const older = struct({ key: string }, { reserved: [9, 4, 9, 7] })
    const newer = struct({ key: string }, { reserved: [7] })
    const reported = changesBetween(older, newer).map(({ what }) => /\d+/.exec(what)?.[0])
    expect(reported.toSorted(), `${rule}. Of 4, 7 and 9, only 7 is still reserved`).toEqual(['4', '9'])
  })

  test('that was added or reordered is not a change', () => {
    const [older, newer] = [
      [9, 4],
      [4, 5, 9, 4],
    ].map((reserved) => struct({ key: string }, { reserved }))
    expectChanges(older ?? Key, newer ?? Key, [], 'every reserved number is still reserved')
  })

  test('whose number was reused is reported only as the added field', () => {
    const newer = struct({ key: string, owner: numbered(4, string) })
    expectChanges(Guarded, newer, ['owner: keeps, misreads'], 'the added field already reports the reused number')
  })

  test('is reported after all fields', () => {
    const older = struct({ gone: u32, key: numbered(2, string) }, { reserved: [9] })
    const newer = struct({ fresh: numbered(3, u32), key: numbered(2, string) }, { reserved: [1] })
    const rule = 'field changes must come before dropped reservations, so call compareReserved last'
    expect(pathsOf(older, newer), rule).toBe(inOrder('fresh', 'gone', ''))
    const inside = pathsOf(struct({ at: older }), struct({ at: newer, next: u32 }))
    const rules = `${rule}. The same order applies within each nested struct`
    expect(inside, rules).toBe(inOrder('at.fresh', 'at.gone', 'at', 'next'))
  })

  test('protects a case number like a field number', () => {
    const cases = { get: Key, put: Key }
    const older = union('kind', cases, { reserved: [7] })
    const free = changesBetween(older, union('kind', cases))
    expect(free.map(({ what }) => what).join(), rule).toMatch(/7.*not reserved/)
    const taken = union('kind', { ...cases, post: numbered(7, Key) })
    expectChanges(
      older,
      taken,
      ['post: refuses, misreads'],
      'data from before the older version has another case with this number',
    )
    const gone = changesBetween(older, union('kind', { get: Key }, { reserved: [7, 2] }))
    expect(
      gone.map(({ what }) => what).join(),
      'the description must say `not reserved` exactly if the newer version does not reserve the removed number (number 2 is reserved)',
    ).not.toContain('not reserved')
    const unguarded = changesBetween(older, union('kind', { get: Key }, { reserved: [7] }))
    expect(
      unguarded.map(({ what }) => what).join(),
      'the description must say `not reserved` exactly if the newer version does not reserve the removed number (number 2 is not reserved)',
    ).toContain('not reserved')
  })
})
