import { expect, test } from 'vitest'
import { expectCalls, show } from '../harness/input.ts'

test('show writes values as in code, and bytes in hex', () => {
  const value = { seat: 12n, row: 'A\n', id: Uint8Array.of(172, 2), sold: new Map([['a', new Set([1])]]), rest: [{}] }
  expect(show(value)).toBe("{ seat: 12n, row: 'A\\n', id: <ac 02>, sold: Map {'a' => Set {1}}, rest: [{}] }")
})

test('show abbreviates long and cyclic values', () => {
  const cyclic: unknown[] = []
  cyclic.push(cyclic)
  expect(show(cyclic)).toBe('[[[[[...]]]]]')
  expect(show(new Uint8Array(1_000))).toMatch(/^<(00 ){24}\.\.\. 976 more>$/)
  expect(show('a'.repeat(1_000))).toMatch(/^'a{80}\.\.\.' \(1000 characters\)$/)
})

test('show does not call getters, because a check may count their calls', () => {
  const value = {
    get seat(): number {
      throw new Error('the getter was called')
    },
  }
  expect(show(value)).toBe('{ seat: a getter }')
})

test('a table of calls fails with the first wrong call and its reason', () => {
  const quorum = (members: number) => Math.ceil(members / 2)
  const check = () =>
    expectCalls('quorum', quorum, [
      [[3], 2],
      [[4], 3, 'half is not a majority'],
    ])
  expect(check).toThrow('half is not a majority: expected 2 to deeply equal 3')
})
