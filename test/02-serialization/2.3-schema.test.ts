import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { bool, list, literal, numbered, optional, type Shape, string, struct, u32 } from '#serialization/schema'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty, listed } from '../harness/property.ts'
import { expectRejected } from './fixtures/faults.ts'

/** Formats the fields of a struct with their numbers: `key 1, value 2`. */
function numbersIn(shape: Shape, reserved: readonly number[] = []): string {
  showOnFailure(() => `Input: struct(${show(shape)})`)
  return listed(struct(shape, { reserved }).fields.map(({ name, number }) => `${name} ${number}`))
}

describe('a literal', () => {
  test('keeps its values in the given order', () => {
    expect(
      literal('get', 'put', 'delete'),
      'a literal must keep its values in the given order, because binary formats write their index',
    ).toEqual({
      kind: 'literal',
      values: ['get', 'put', 'delete'],
    })
  })

  test('can have similar values of different types', () => {
    expect(literal(1, '1', true, 'true', '').values, 'values of different types are never duplicates').toEqual([
      1,
      '1',
      true,
      'true',
      '',
    ])
  })

  test('needs at least one value', () => {
    expectRejected(() => literal(), 'a literal without values must be rejected')
  })

  test.each([
    ['get', ['get', 'put', 'get']],
    ['again', ['get', 'put', 'again', 'again']],
    [1, [1, 2, 1]],
    [true, [true, true]],
  ])('rejects a duplicate value: %s', (twice, values) => {
    showOnFailure(() => `Input: literal(${values.map(show).join(', ')})`)
    expectRejected(() => literal(...values), 'a literal must reject a value that occurs twice', [twice])
  })

  test.each([Number.NaN, Infinity, 1.5, 2 ** 53, -(2 ** 53), -0])('rejects the number %s', (value) => {
    const shown = Object.is(value, -0) ? '-0' : String(value)
    const rule = `${shown} is -0 or not a safe integer, so it may not survive a round trip`
    expectRejected(() => literal(7, value), rule, [value])
  })

  test.each(['\ud83d', 'a\ude00b'])('rejects a lone surrogate, which UTF-8 cannot encode: %j', (value) => {
    expectRejected(() => literal('whole', value), `${JSON.stringify(value)} would not survive a round trip`, [value])
  })

  test('accepts any other string, and the largest and smallest safe integers', () => {
    const values = ['😀', '__proto__', '"\\', Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER, 0]
    expect(literal(...values).values, 'a complete surrogate pair is a valid character').toEqual(values)
  })
})

describe('a struct', () => {
  test('lists its fields in order, each with its schema and optionality', () => {
    const item = list(u32)
    const { kind, fields } = struct({ value: string, items: optional(item), others: item })
    expect(kind, 'struct must return a schema of the kind struct').toBe('struct')
    expect(
      fields,
      'fields must be listed in order, numbered from 1, each with its schema outside any `optional` or `numbered` wrapper',
    ).toEqual([
      { name: 'value', number: 1, optional: false, schema: string },
      { name: 'items', number: 2, optional: true, schema: item },
      { name: 'others', number: 3, optional: false, schema: item },
    ])
  })

  test('keeps its shape and its reserved numbers', () => {
    const shape = { key: string, ttlMs: numbered(7, optional(u32)) }
    const made = struct(shape, { reserved: Object.freeze([9, 4, 10]) })
    expect(made.shape, 'the schema must keep the given shape, from which `Infer` derives the type').toEqual(shape)
    expect(
      listed(made.reserved),
      'reserved must keep the given order, 9, 4, 10, because versions are compared by it',
    ).toBe('9, 4, 10')
    expect(listed(struct({}).reserved), 'reserved must be empty by default').toBe('nothing')
    expect(listed(struct({}).fields), 'a struct may have no fields').toBe('nothing')
  })

  test('does not modify, freeze or alias its arguments', () => {
    const shape = Object.freeze({ key: string, ttlMs: numbered(7, optional(u32)) })
    expect(() => struct(shape), 'the shape is frozen, and must not be modified').not.toThrow()
    const [gone, open] = [[9, 4], { key: string }]
    const made = struct(open, { reserved: gone })
    expect(Object.isFrozen(open), 'the caller’s shape must not be frozen').toBe(false)
    expect(Object.isFrozen(gone), 'the caller’s reserved array must not be frozen').toBe(false)
    gone.push(1)
    const rule = 'reserved must be a copy, because numbers that the caller adds later are not validated'
    expect(listed(made.reserved), rule).toBe('9, 4')
  })

  test('depends only on its arguments, even if the same shape was used before', () => {
    const shape = { key: string, owner: string }
    expect(
      numbersIn(shape),
      'a field without an explicit number must get the previous number plus one, starting at 1',
    ).toBe('key 1, owner 2')
    showOnFailure(() => 'Input: struct({ key: string, owner: string }), then with { reserved: [2] }, then without')
    const rule = 'a field whose number is reserved, like owner’s 2, must be rejected on every call'
    expectRejected(() => struct(shape, { reserved: [2] }), rule, ['owner', 2])
    expect(numbersIn(shape), 'the reservation must not carry over to the next struct').toBe('key 1, owner 2')
  })

  test('unwraps a field that is both numbered and optional', () => {
    const { fields } = struct({ a: numbered(9, optional(bool)), b: numbered(4, u32) })
    const inOrder = listed(fields.map(({ name, number }) => `${name} ${number}`))
    expect(inOrder, 'the fields must keep their order, whatever their numbers').toBe('a 9, b 4')
    const kinds = listed(fields.map(({ schema, optional }) => `${schema.kind}${optional ? ' or absent' : ''}`))
    expect(kinds, 'each field must have the unwrapped schema').toBe('bool or absent, u32')
  })
})

describe('a field number', () => {
  test('defaults to the field’s position, starting at 1', () => {
    expect(
      numbersIn({ first: u32, second: u32, third: u32 }),
      'a field without an explicit number must get the previous number plus one, starting at 1',
    ).toBe('first 1, second 2, third 3')
  })

  test('continues from the previous field, even after an explicit number', () => {
    const shape = { a: u32, b: numbered(5, u32), c: u32, d: numbered(2, u32), e: u32 }
    expect(numbersIn(shape), 'an automatic number is the previous field’s number plus one').toBe(
      'a 1, b 5, c 6, d 2, e 3',
    )
  })

  test.each([1, 18_999, 20_000, 2 ** 29 - 1])('can be %d', (number) => {
    expect(numbersIn({ a: numbered(number, u32) }), `Protobuf allows the field number ${number}`).toBe(`a ${number}`)
  })

  test.each([0, -1, 1.5, Number.NaN, 2 ** 29, 19_000, 19_500, 19_999])('cannot be %d', (number) => {
    const make = () => struct({ before: u32, late: numbered(number, u32) })
    expectRejected(make, `Protobuf does not allow the field number ${number}. Use validateFieldNumber`, [
      number,
      'late',
    ])
  })

  test('cannot continue into the range that Protobuf reserves', () => {
    const make = () => struct({ a: numbered(18_999, u32), next: u32 })
    const rule = 'the field after 18,999 would be 19,000. Validate automatic numbers too'
    expectRejected(make, rule, ['next', 19_000])
  })

  test('cannot continue past the maximum', () => {
    const make = () => struct({ a: numbered(2 ** 29 - 1, u32), next: u32 })
    expectRejected(make, 'the next number would exceed the maximum. Validate automatic numbers too', ['next', 2 ** 29])
  })

  const twice: readonly (readonly [string, Shape, string, number])[] = [
    ['two explicit numbers', { first: numbered(3, u32), again: numbered(3, u32) }, 'again', 3],
    ['an explicit number after an automatic one', { first: u32, again: numbered(1, u32) }, 'again', 1],
    [
      'an automatic number after an explicit one',
      { first: numbered(2, u32), second: numbered(1, u32), again: u32 },
      'again',
      2,
    ],
  ]
  test.each(twice)('must be unique: %s', (_how, shape, name, number) => {
    const rule = `a field must be rejected if an earlier one has its number, explicit or automatic (${name} reuses ${number})`
    showOnFailure(() => `Input: struct(${show(shape)})`)
    expectRejected(() => struct(shape), rule, [name, number])
  })

  const reserved: readonly (readonly [string, Shape])[] = [
    ['explicit', { first: u32, late: numbered(4, u32) }],
    ['automatic', { first: numbered(3, u32), late: u32 }],
  ]
  test.each(reserved)('cannot be the reserved number of a removed field: %s', (_how, shape) => {
    showOnFailure(() => `Input: struct(${show(shape)}, { reserved: [4, 9] })`)
    const make = () => struct(shape, { reserved: [4, 9] })
    const rule = '4 is reserved because old data has another field there. Reject it instead of skipping it'
    expectRejected(make, rule, ['late', 4])
  })

  test.each([0, -4, 1.5, Number.NaN, 2 ** 29, 19_000, 19_999])('cannot be reserved if it is invalid: %d', (number) => {
    const make = () => struct({ key: u32 }, { reserved: [4, number] })
    expectRejected(make, `the reserved number ${number} is invalid and protects nothing. Use validateFieldNumber`, [
      number,
    ])
    const rule = `the reserved number ${number} must be rejected even if the struct has no fields`
    expectRejected(() => struct({}, { reserved: [number] }), rule, [number])
  })

  test('may be reserved twice', () => {
    const made = struct({ key: u32 }, { reserved: [4, 4] })
    expect(listed(made.reserved), 'reserved may contain duplicates, because two fields may have had the number').toBe(
      '4, 4',
    )
  })

  const given = fc.record({ number: fc.option(fc.integer({ min: 1, max: 6 }), { nil: undefined }) })
  const cases = fc.tuple(
    fc.array(given, { maxLength: 4 }),
    fc.uniqueArray(fc.integer({ min: 1, max: 6 }), { maxLength: 2 }),
  )
  test('is kept as given, and the struct is rejected if any number is duplicate or reserved', () =>
    checkProperty(cases, 300, async ([fields, gone], story) => {
      const parts = fields.map(({ number }, index) => [`f${index}`, number === undefined ? u32 : numbered(number, u32)])
      const expectedNumbers: number[] = []
      for (const { number } of fields) expectedNumbers.push(number ?? (expectedNumbers.at(-1) ?? 0) + 1)
      const isValid =
        new Set(expectedNumbers).size === expectedNumbers.length &&
        expectedNumbers.every((number) => !gone.includes(number))
      story.record(`fields with the numbers ${listed(fields.map(({ number }) => number ?? 'automatic'))}`)
      story.record(`reserved: ${listed(gone)}`)
      const make = () => struct(Object.fromEntries(parts), { reserved: gone }).fields.map(({ number }) => number)
      if (isValid)
        expect(
          make(),
          'a field without an explicit number must get the previous number plus one, starting at 1',
        ).toEqual(expectedNumbers)
      else expectRejected(make, 'a field would get a duplicate or reserved number')
    }))
})

describe('a field name', () => {
  test.each(['', '1', '2nd', 'a-b', 'a b', 'a.b', 'é', 'x"]; boom('])('must be an identifier: not %j', (name) => {
    expectRejected(() => struct({ [name]: u32 }), 'a name must be an identifier. Use validateName', [name])
  })

  test.each(['__proto__', 'constructor', 'toString', 'hasOwnProperty', 'valueOf'])('must not be %s', (name) => {
    const rule = `every object inherits ${name}, so the field could never be absent. Use validateName`
    expectRejected(() => struct({ [name]: u32 }), rule, [name])
  })

  test('must not be __proto__, even in an object literal, where it sets the prototype', () => {
    const rule = '{ __proto__: u32 } has no own property. partsOf detects this, but Object.entries does not'
    expectRejected(() => struct({ __proto__: u32 }), rule, ['__proto__'])
  })

  test.each(['a', '$', '_private', 'class', 'await', 'A9', 'kind'])('may be %s', (name) => {
    expect(numbersIn({ [name]: u32 }), `${name} is an identifier that objects do not inherit`).toBe(`${name} 1`)
  })
})
