import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Store } from '#key-value-service/store'
import { fromText, inText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { checkProperty } from '../../harness/property.ts'

const key = fromText('k')

/** Adds `by` to a key that holds `value`, and returns the sum or the reason for the rejection. */
function added(value: string | undefined, by: string): string {
  const store = new Store()
  if (value !== undefined) store.apply(0, { kind: 'set', key, value: fromText(value), expiresAfterMs: 5 })
  const answer = store.apply(0, { kind: 'addDecimal', key, by: fromText(by) })
  const kept = store.query({ kind: 'get', key })
  if (answer.kind === 'value') expect(kept, 'the key holds the returned sum').toEqual(answer)
  else if (value !== undefined)
    expect(kept, 'the value is unchanged').toEqual({ kind: 'value', value: fromText(value) })
  if (value !== undefined) expect(store.nextExpiryMs, 'the expiration time').toBe(5)
  if (answer.kind === 'refused') return answer.reason
  return answer.kind === 'value' ? inText(answer.value) : answer.kind
}

test.each([
  [undefined, '0.1', '0.1'],
  ['10.50', '0.1', '10.6'],
  ['5.0e3', '2.0e2', '5200'],
  ['0.1', '0.2', '0.3'],
  ['1234.1', '0.2', '1234.3'],
  ['-.5', '+5.', '4.5'],
  ['0.3', '-0.3', '0'],
  ['0', '-0.0000000000000000049', '0'],
  ['0', '-0.000000000000000005', '-0.00000000000000001'],
  ['1E-17', '1e-17', '0.00000000000000002'],
  ['9007199254740993', '0.00000000000000001', '9007199254740993.00000000000000001'],
  ['1e40', '1', `1${'0'.repeat(39)}1`],
  ['0e9', '0', '0'],
])('%s plus %s is %s', (value, by, sum) => {
  expect(added(value, by)).toBe(sum)
})

test.each([
  '',
  ' 1',
  '1 ',
  'one',
  '.',
  '-',
  'e5',
  '1e',
  '1.2.3',
  '0x10',
  'inf',
  'nan',
  '1e99999',
  '1e-99999',
  '1e5000',
])('the value "%s" is not a decimal', (value) => {
  expect(added(value, '1')).toBe('not a decimal')
})

test('a sum with too many digits is rejected', () => {
  const greatest = '9'.repeat(4_932)
  expect(added(greatest, '1')).toBe('too large')
  expect(added(greatest, '-1')).toBe(`${'9'.repeat(4_931)}8`)
})

test('sums are exact, whatever their order', () =>
  checkProperty(
    fc.array(fc.integer({ min: -1e9, max: 1e9 }), { minLength: 1, maxLength: 8 }),
    200,
    async (hundredths) => {
      const inDecimals = (n: number) => `${n / 100}`
      const sumOf = (all: readonly number[]) => all.reduce((sum, each) => added(sum, inDecimals(each)), '0')
      const exact = inDecimals(hundredths.reduce((sum, each) => sum + each, 0))
      expect(sumOf(hundredths)).toBe(exact === '-0' ? '0' : exact)
      expect(sumOf(hundredths.toReversed())).toBe(sumOf(hundredths))
    },
  ))
