/** Checks of the hash ring: examples with chosen positions, and a property test against a linear walk. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { hash32 } from '#eventual-consistency/hash'
import { buildRing, preferenceList, type Ring, type Token, tokenName } from '#eventual-consistency/ring'
import { expectFor } from '../harness/input.ts'
import { checkProperty, listed } from '../harness/property.ts'
import { frozen } from './fixtures/frozen.ts'

/** A ring with the tokens 10 a, 20 b, 30 b and 40 c, on which a key is its own position. */
const EXAMPLE: Ring = frozen({
  tokens: [...'abbc'].map((node, index) => ({ position: 10 * (index + 1), node })),
  nodeCount: 3,
  hash: (key: string) => Number(key),
})
const formatToken = ({ position, node }: Token) => `${position} ${node}`

/** Expects the nodes, one letter each, that `EXAMPLE` lists for a key at `position`. */
function expectList(position: number, count: number, nodes: string): void {
  const input = `with the tokens 10 a, 20 b, 30 b and 40 c, the list for a key at ${position} and a count of ${count}`
  expectFor(
    preferenceList(EXAMPLE, `${position}`, count),
    input,
    'the list has the first distinct nodes at or after the key, wrapping around',
  ).toEqual([...nodes])
}

test('each node has one token per virtual node, sorted by position', () => {
  const positions: Readonly<Record<string, number>> = { 'a#0': 100, 'a#1': 9, 'b#0': 2 ** 32 - 1, 'b#1': 20 }
  const ring = buildRing(frozen(['b', 'a']), 2, (name) => positions[name] ?? Number.NaN)
  const input = 'the tokens of the nodes b and a, where a#0 hashes to 100, a#1 to 9, b#0 to 4294967295 and b#1 to 20'
  expectFor(ring.tokens.map(formatToken), input).toEqual(['9 a', '20 b', '100 a', '4294967295 b'])
  expectFor(
    ring.nodeCount,
    '`nodeCount` for the nodes b and a, with 2 tokens each',
    '`nodeCount` counts distinct nodes',
  ).toBe(2)
})

test('a node that is listed twice counts once', () => {
  const ring = buildRing(['a', 'b', 'a'], 3)
  expectFor(ring.tokens.length, 'the number of tokens for the nodes a, b and a, with 3 tokens each').toBe(6)
  expectFor(ring.nodeCount, '`nodeCount` for the nodes a, b and a').toBe(2)
})

test('tokens at the same position are all kept, in the order of their names', () => {
  const ownersFor = (nodes: readonly string[]) => buildRing(nodes, 1, () => 7).tokens.map(({ node }) => node)
  expectFor(ownersFor(['b', 'a', 'B']), 'the nodes b, a and B, all at 7', 'compare names with `<`').toEqual([
    'B',
    'a',
    'b',
  ])
  expectFor(
    ownersFor(['db 2', 'db', 'db1']),
    'the nodes "db 2", "db" and "db1", all at 7',
    'compare the names of the nodes, not of their tokens',
  ).toEqual(['db', 'db 2', 'db1'])
})

test('a key belongs to the first token at or after its position', () => {
  for (const position of [0, 10]) expectList(position, 1, 'a')
  for (const position of [11, 30]) expectList(position, 1, 'b')
  for (const position of [31, 40]) expectList(position, 1, 'c')
})

test('the walk wraps around at the end of the ring', () => {
  expectList(41, 2, 'ab')
  expectList(35, 3, 'cab')
})

test('a preference list names no node twice', () => {
  expectList(15, 2, 'bc')
})

test('the walk continues past any number of tokens of one node', () => {
  const tokens = Array.from({ length: 1_000 }, (_, position): Token => ({ position, node: position === 0 ? 'b' : 'a' }))
  const ring = { tokens, nodeCount: 2, hash: Number }
  expectFor(
    preferenceList(ring, '1', 2),
    'a key at 1 and a count of 2, where b has a token at 0 and a has tokens at 1 to 999',
  ).toEqual(['a', 'b'])
})

test('a list is never longer than the count or the number of nodes', () => {
  expectList(15, 5, 'bca')
  expectList(15, 0, '')
  expectFor(preferenceList(buildRing([], 8), 'key', 3), 'a ring without nodes, and a count of 3').toEqual([])
  expectFor(
    preferenceList(buildRing(['a'], 0), 'key', 3),
    'a ring whose only node has 0 tokens, and a count of 3',
  ).toEqual([])
})

test('a lookup reads only a few of 10,000 tokens', () => {
  let reads = 0
  const all = Array.from({ length: 10_000 }, (_, position): Token => ({ position, node: `n${position % 5}` }))
  const tokens = new Proxy(all, {
    get(target, property) {
      if (typeof property === 'string' && /^\d/.test(property)) reads += 1
      return Reflect.get(target, property)
    },
  })
  const ring = { tokens, nodeCount: 5, hash: Number }
  const input = 'n0 to n4 take turns at the positions 0 to 9,999'
  expectFor(
    preferenceList(ring, '7001', 3),
    `${input}; a key at 7001 and a count of 3`,
    'the list starts at the key’s position',
  ).toEqual(['n1', 'n2', 'n3'])
  expectFor(
    preferenceList(ring, '2500', 9),
    `${input}; a key at 2500 and a count of 9`,
    'the list has each node at most once',
  ).toEqual(['n0', 'n1', 'n2', 'n3', 'n4'])
  expectFor(
    reads,
    'the tokens read by two lookups',
    'use a binary search, and stop walking when the list is complete',
  ).toBeLessThan(200)
})

test('when a node joins, keys move only to that node', () => {
  const [before, after] = [buildRing([...'abcd'], 64), buildRing([...'abcde'], 64)]
  const keys = Array.from({ length: 500 }, (_, n) => `cart:${n}`)
  const moved = keys.filter((key) => preferenceList(before, key, 1)[0] !== preferenceList(after, key, 1)[0])
  expectFor(
    [...new Set(moved.flatMap((key) => preferenceList(after, key, 1)))],
    'the new owners of the keys that move when e joins a, b, c and d',
  ).toEqual(['e'])
})

test('every preference list matches a walk around the whole ring', () => {
  const cases = fc.record({
    nodes: fc.array(fc.constantFrom('a', 'A', 'b', '2', '10', 'node-1', 'constructor', '__proto__', 'é')),
    virtualNodes: fc.constantFrom(1, 2, 3, 11),
    size: fc.constantFrom(1, 5, 30, 2 ** 32),
    count: fc.nat(10),
    key: fc.string(),
  })
  return checkProperty(cases, 200, async ({ nodes, virtualNodes, size, count, key }, log) => {
    log.record(`nodes [${nodes}], ${virtualNodes} tokens each, ${size} positions, key "${key}", count ${count}`)
    const hash = (text: string) => hash32(text) % size
    const distance = (node: string, index: number) => (hash(tokenName(node, index)) - hash(key) + size) % size
    const nearest = (node: string) => Math.min(...Array.from({ length: virtualNodes }, (_, n) => distance(node, n)))
    const expected = [...new Set(nodes)].sort().sort((a, b) => nearest(a) - nearest(b))
    const ring = frozen(buildRing(frozen(nodes), virtualNodes, hash))
    log.record(`the key is at ${hash(key)}, and the tokens are ${listed(ring.tokens.map(formatToken))}`)
    expect(preferenceList(ring, key, count), 'the list must have the first distinct nodes at or after the key').toEqual(
      expected.slice(0, count),
    )
  })
})
