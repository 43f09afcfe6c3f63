import { describe, expect, test } from 'vitest'
import { type Cases, list, numbered, optional, string, struct, type Union, u32, union } from '#serialization/schema'
import { show, showOnFailure } from '../harness/input.ts'
import { listed } from '../harness/property.ts'
import { expectRejected } from './fixtures/faults.ts'

const empty = () => struct({})
const keyed = () => struct({ key: string })

/** Returns the union that `make` creates, and fails the check if `make` throws. */
function madeBy(make: () => Union, rule: string): Union {
  try {
    return make()
  } catch (error) {
    return expect.fail(`${rule}, but the union was rejected: ${error}`)
  }
}

describe('a union', () => {
  test('lists its cases in order, each with its struct and number', () => {
    const get = struct({ key: string })
    const put = struct({ key: string, value: string })
    const { kind, discriminator, cases } = union('kind', { get, put: numbered(7, put), clear: struct({}) })
    expect({ kind, discriminator }, 'union must return a schema of the kind union, with its discriminator').toEqual({
      kind: 'union',
      discriminator: 'kind',
    })
    expect(
      cases.map(({ name, number, schema }) => `${name} ${number}, fields: ${schema.fields.length}`),
      'only put has an explicit number, 7. Every other case has the previous number plus one',
    ).toEqual(['get 1, fields: 1', 'put 7, fields: 2', 'clear 8, fields: 0'])
    expect(cases[0]?.schema, 'the case must have the given struct').toEqual(get)
    expect(cases[1]?.schema, 'the case must have the struct inside `numbered`').toEqual(put)
  })

  test('keeps its cases in order, even if their numbers are not sorted', () => {
    const { cases } = union('kind', { put: numbered(7, empty()), get: numbered(2, empty()), clear: empty() })
    expect(
      cases.map(({ name, number }) => `${name} ${number}`),
      'formats without field numbers write the index of a case, so do not reorder the cases',
    ).toEqual(['put 7', 'get 2', 'clear 3'])
  })

  test('keeps its shape', () => {
    const shape = { get: struct({ key: string }), put: numbered(7, struct({ key: string })) }
    expect(
      union('kind', shape).shape,
      'the schema must keep the given shape, from which `Infer` derives the type',
    ).toEqual(shape)
  })

  test('keeps its reserved numbers in the given order', () => {
    const made = union('kind', { get: empty() }, { reserved: Object.freeze([9, 4, 10, 4]) })
    expect(listed(made.reserved), 'reserved must be kept, because versions are compared by it').toBe('9, 4, 10, 4')
    expect(listed(union('kind', { get: empty() }).reserved), 'reserved must be empty by default').toBe('nothing')
  })

  test('does not modify, freeze or alias its arguments', () => {
    const shape = Object.freeze({ get: empty(), put: numbered(7, empty()) })
    expect(() => union('kind', shape), 'the shape is frozen, and must not be modified').not.toThrow()
    const gone = [9, 4]
    const made = union('kind', { get: empty() }, { reserved: gone })
    expect(Object.isFrozen(gone), 'the caller’s reserved array must not be frozen').toBe(false)
    gone.push(1)
    const rule = 'reserved must be a copy, because numbers that the caller adds later are not validated'
    expect(listed(made.reserved), rule).toBe('9, 4')
  })

  const guarded: readonly (readonly [string, () => Cases])[] = [
    ['explicit', () => ({ get: empty(), late: numbered(3, empty()) })],
    ['automatic', () => ({ get: numbered(2, empty()), late: empty() })],
  ]
  test.each(guarded)('rejects a case with the reserved number of a removed case: %s', (_how, cases) => {
    showOnFailure(() => `Input: union('kind', ${show(cases())}, { reserved: [9, 3] })`)
    const make = () => union('kind', cases(), { reserved: [9, 3] })
    const rule = 'a case whose number is reserved must be rejected, whether that number is explicit or automatic'
    expectRejected(make, rule, ['late', 3])
  })

  test('rejects an invalid reserved number', () => {
    const make = () => union('kind', { get: empty() }, { reserved: [9, 19_000] })
    expectRejected(make, 'no case can have the number 19,000, so reserving it protects nothing', [19_000])
  })

  const apart: readonly (readonly [string, () => Union, string, string])[] = [
    [
      'a case may have a number that its own struct reserves',
      () => union('kind', { put: numbered(2, struct({ key: string }, { reserved: [2] })) }),
      'put 2',
      'nothing',
    ],
    [
      'a case may have a number that another case’s struct reserves',
      () => union('kind', { get: struct({ key: string }, { reserved: [2] }), put: empty() }),
      'get 1, put 2',
      'nothing',
    ],
    [
      'a field may have a number that the union reserves',
      () => union('kind', { put: numbered(2, struct({ key: string })) }, { reserved: [1] }),
      'put 2',
      '1',
    ],
    [
      'a case and one of its fields may have the same number',
      () => union('kind', { put: numbered(5, struct({ key: numbered(5, string) }, { reserved: [1] })) }),
      'put 5',
      'nothing',
    ],
  ]
  test.each(apart)('numbers its cases independently of their fields: %s', (how, make, cases, reserved) => {
    const made = madeBy(make, how)
    expect(listed(made.cases.map(({ name, number }) => `${name} ${number}`)), how).toBe(cases)
    const rule = 'reserved must contain only the union’s own reservations, not those of its structs'
    expect(listed(made.reserved), rule).toBe(reserved)
  })

  test('needs at least one case', () => {
    expectRejected(() => union('kind', {}), 'a union without cases must be rejected')
  })

  test.each(['', '1', 'a-b', '__proto__', 'constructor'])('rejects the discriminator %j', (discriminator) => {
    const one = empty()
    const rule = 'a discriminator is a property name, so the rules for field names apply'
    expectRejected(() => union(discriminator, { one }), rule, [discriminator])
  })

  test('rejects a case with a field that is named like the discriminator', () => {
    const valid = struct({ key: string })
    const doubtful = struct({ key: string, type: u32 })
    const rule = 'a case with a field that is named like the discriminator must be rejected'
    expectRejected(() => union('type', { valid, doubtful }), rule, ['doubtful'])
    expectRejected(() => union('type', { doubtful, valid }), `${rule}, in the first of two cases`, ['doubtful'])
    const given = numbered(7, doubtful)
    expectRejected(() => union('type', { given }), `${rule}, in a numbered case`, ['given'])
    const absent = struct({ type: optional(u32) })
    expectRejected(() => union('type', { absent }), `${rule}, even though the u32 is optional`, ['absent'])
    expect(union('kind', { valid, doubtful }).cases.length, 'the same cases are valid with another discriminator').toBe(
      2,
    )
  })

  test.each(['', '1', 'a-b', '__proto__', 'toString'])('rejects a case named %j', (name) => {
    const one = empty()
    expectRejected(() => union('kind', { [name]: one }), 'the rules for field names also apply to case names', [name])
  })

  test('can use the same struct for two cases', () => {
    const one = keyed()
    const made = madeBy(() => union('kind', { get: one, remove: one }), 'the case name distinguishes the two cases')
    expect(listed(made.cases.map(({ name }) => name)), 'the names of the cases').toBe('get, remove')
  })

  test('allows the discriminator’s name for a case and for a nested field', () => {
    const inside = struct({ key: struct({ kind: string }) })
    const made = madeBy(
      () => union('kind', { kind: keyed(), inside }),
      'only a direct field of a case conflicts with the discriminator',
    )
    expect(listed(made.cases.map(({ name }) => name)), 'the names of the cases').toBe('kind, inside')
  })

  test('rejects a duplicate case number', () => {
    const one = empty()
    const make = () => union('kind', { first: numbered(2, one), second: numbered(1, one), again: one })
    expectRejected(make, 'the case again would get the number 2, which first already has', ['again', 2])
  })

  test('can be nested in another schema', () => {
    const command = union('kind', { get: struct({ key: string }) })
    const batch = struct({ commands: list(command) })
    expect(batch.fields[0]?.schema, 'a list of the union').toEqual({ kind: 'list', item: command })
  })
})
