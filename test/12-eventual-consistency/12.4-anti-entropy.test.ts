/** Checks of Merkle trees, their comparison, and the reconciliation of entries. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  bucketOf,
  buildTree,
  compareHashes,
  type Entries,
  hashAt,
  type MerkleTree,
  reconcile,
  type TreeHash,
} from '#eventual-consistency/merkle'
import { fingerprint, mergeVersions, NO_VERSIONS, type Versions } from '#eventual-consistency/versions'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { format, state } from './fixtures/states.ts'

const OLD = state({ a: 1 }, 'a:1')
const NEW = state({ a: 2 }, 'a:2')
const OTHER = state({ b: 1 }, 'b:1')
const DELETED = state({ a: 3 })
const TREE: MerkleTree = { depth: 2, hashes: ['', 'h1', 'h2', 'h3', 'h4', 'h5', 'h6', 'h7'] }

const entries = (states: Readonly<Record<string, Versions>>): Entries => new Map(Object.entries(states))
const rootOf = (states: Readonly<Record<string, Versions>>) => buildTree(entries(states), 0).hashes[1]
const listed = (all: Entries) => [...all].map(([key, versions]) => `${key}: ${format(versions)}`).sort()
const ascending = (numbers: Iterable<number>) => [...numbers].sort((a, b) => a - b)
const formatEntries = (all: Entries) => `[${listed(all).join(' | ')}]`
const comparing = (differences: string) => `in a tree of depth 2, where the peer’s hashes ${differences}`

/** Reconciles two replicas, and describes them for a failure. */
function reconciled(ours: Entries, theirs: Entries) {
  const input = `for ours ${formatEntries(ours)} and theirs ${formatEntries(theirs)}`
  return { ...reconcile(ours, theirs), input }
}

test('equal entries give equal hashes, in whatever order they were stored', () => {
  const [one, other] = [state({ a: 1, b: 1 }, 'a:1', 'b:1'), state({ b: 1, a: 1 }, 'b:1', 'a:1')]
  expectFor(
    rootOf({ x: OLD, y: one }),
    'the roots of two replicas that stored the keys x and y, and the siblings a:1 and b:1 of y, in opposite orders',
  ).toBe(rootOf({ y: other, x: OLD }))
})

test('the order of storage does not matter for keys that a collation treats as equal', () => {
  for (const [one, other] of [
    ['caf\u00e9', 'cafe\u0301'],
    ['cart', 'Cart'],
    ['cart:1', 'cart:01'],
  ] as const) {
    const message = `the keys "${one}" and "${other}" differ: sort by code units, and not with localeCompare`
    expect(rootOf({ [one]: OLD, [other]: OLD }), message).toBe(rootOf({ [other]: OLD, [one]: OLD }))
  }
})

test('keys that differ only in Unicode form, case or spaces give different hashes', () => {
  for (const [one, other] of [
    ['caf\u00e9', 'cafe\u0301'],
    ['cart', 'Cart'],
    ['cart', ' cart '],
  ] as const) {
    const message = `the keys "${one}" and "${other}" differ: hash each key as it is, without normalizing it`
    expect(rootOf({ [one]: OLD }), message).not.toBe(rootOf({ [other]: OLD }))
  }
})

test('a key that contains separators is not confused with two keys', () => {
  const separators = ['', ' ', ':', '=', ',', ';', '|', '\t', '\n', '\0']
  const twoKeys = rootOf({ x: OLD, y: OLD })
  const keys = separators.flatMap((inner) => separators.map((outer) => `x${inner}${fingerprint(OLD)}${outer}y`))
  const confused = keys.find((key) => rootOf({ [key]: OLD }) === twoKeys)
  expect(confused, 'this key has the same hash as the keys x and y together: quote or hash each key').toBeUndefined()
})

test('the hash depends on every key, every state and every tombstone', () => {
  const replicas: Readonly<Record<string, Versions>>[] = [
    ...[{}, { x: OLD }, { y: OLD }, { x: NEW }, { x: OLD, y: OLD }],
    ...[{ x: OLD, y: NEW }, { x: NEW, y: OLD }, { x: DELETED }, { x: state({ a: 4 }) }],
  ]
  const replicaByRoot = new Map<string | undefined, string>()
  for (const replica of replicas) {
    const [root, input] = [rootOf(replica), formatEntries(entries(replica))]
    if (replicaByRoot.has(root))
      expect.fail(`${replicaByRoot.get(root)} and ${input} differ, but both have the root hash ${root}`)
    replicaByRoot.set(root, input)
  }
})

test('every hash is a digest, however many keys are below it', () => {
  const { depth, hashes } = buildTree(new Map(Array.from({ length: 100 }, (_, n) => [`${n}`, OLD])), 3)
  expectFor(
    [depth, hashes.length],
    'the depth and the length of `hashes`, for 100 keys and a depth of 3',
    'a tree has 2 ** (depth + 1) entries in `hashes`',
  ).toEqual([3, 16])
  for (let index = 1; index < hashes.length; index++)
    expect(hashes[index], `hash ${index} of a tree of depth 3 with 100 keys must come from \`digest\``).toMatch(
      /^[0-9a-f]{16}$/,
    )
})

test('equal hashes end the comparison', () => {
  expectFor(compareHashes(TREE, [hashAt(TREE, 1), hashAt(TREE, 7)]), comparing('1 and 7 equal ours')).toEqual({
    next: [],
    buckets: [],
  })
})

test('a differing inner hash gives our hashes of both children', () => {
  const { next, buckets } = compareHashes(TREE, [hashAt(TREE, 2), { index: 3, hash: 'other' }])
  const input = comparing('2 and 3 are compared, and only 3 differs')
  expectFor(
    next.toSorted((a, b) => a.index - b.index),
    `\`next\` ${input}`,
  ).toEqual([hashAt(TREE, 6), hashAt(TREE, 7)])
  expectFor(buckets, `\`buckets\` ${input} (3 is not a leaf)`).toEqual([])
})

test('a differing leaf gives its bucket', () => {
  const { next, buckets } = compareHashes(TREE, [{ index: 4, hash: 'x' }, hashAt(TREE, 5), { index: 7, hash: 'y' }])
  const input = comparing('4, 5 and 7 are compared, and 4 and 7 differ')
  expectFor(next, `\`next\` ${input}`, 'a leaf has no children').toEqual([])
  expectFor(ascending(buckets), `\`buckets\` ${input} (the leaves are 4 to 7)`).toEqual([0, 3])
})

test('a key that one side lacks is copied to that side', () => {
  const { toStore, toSend, input } = reconciled(
    entries({ x: OLD, same: NEW }),
    entries({ y: OLD, same: structuredClone(NEW) }),
  )
  expectFor([...toStore.keys()], `the keys in \`toStore\` ${input}`).toEqual(['y'])
  expectFor([...toSend.keys()], `the keys in \`toSend\` ${input}`).toEqual(['x'])
})

test('both sides get the merge of concurrent writes', () => {
  const { toStore, toSend, input } = reconciled(entries({ x: OLD }), entries({ x: OTHER }))
  expectFor(listed(toStore), `\`toStore\` ${input}`).toEqual(['x: siblings a:1 b:1; seen a:1 b:1'])
  expectFor(listed(toSend), `\`toSend\` ${input}`).toEqual(['x: siblings a:1 b:1; seen a:1 b:1'])
})

test('a tombstone spreads like any other state', () => {
  const tombstones = entries({ x: DELETED, y: DELETED })
  const sending = reconciled(tombstones, entries({ x: OLD }))
  expectFor(listed(sending.toSend), `\`toSend\` ${sending.input}`).toEqual(listed(tombstones))
  const storing = reconciled(entries({ x: OLD }), tombstones)
  expectFor(listed(storing.toStore), `\`toStore\` ${storing.input}`).toEqual(listed(tombstones))
})

test('a round finds exactly the buckets that differ, and makes the replicas equal', () => {
  const held = fc.constantFrom(undefined, OLD, NEW, OTHER, DELETED, state({ a: 2, b: 1 }, 'a:2'))
  const key = fc.oneof(fc.constantFrom('', '__proto__', 'a\nb'), fc.string())
  const cases = fc.tuple(fc.nat(5), fc.array(fc.tuple(key, held, held), { maxLength: 6 }), fc.constantFrom(0, 20))
  return checkProperty(cases, 100, async ([depth, changes, sharedCount], log) => {
    const ours = new Map(Array.from({ length: sharedCount }, (_, n) => [`cart:${n}`, OLD]))
    const theirs = new Map([...ours].reverse())
    log.record(`trees of depth ${depth}; both replicas have ${sharedCount} equal keys, stored in opposite orders`)
    for (const [name, our, their] of changes) {
      const [ourText, theirText] = [our, their].map((each) => (each ? `"${format(each)}"` : 'nothing'))
      log.record(
        `key ${JSON.stringify(name)} in bucket ${bucketOf(name, depth)}: we store ${ourText}, they store ${theirText}`,
      )
      if (our !== undefined) ours.set(name, our)
      if (their !== undefined) theirs.set(name, their)
    }
    const differing = [...new Set([...ours.keys(), ...theirs.keys()])].filter((k) => ours.get(k) !== theirs.get(k))
    const expected = new Set(differing.map((name) => bucketOf(name, depth)))
    const trees = [buildTree(ours, depth), buildTree(theirs, depth)] as const
    const found: number[] = []
    let sent: readonly TreeHash[] = [hashAt(trees[1], 1)]
    for (let level = 0; level <= depth; level++) {
      expectFor(
        sent.length,
        `the number of hashes sent for level ${level}`,
        'only the children of differing hashes are sent',
      ).toBeLessThanOrEqual(level === 0 ? 1 : 2 * expected.size)
      const { next, buckets } = compareHashes(trees[level % 2 === 0 ? 0 : 1], sent)
      found.push(...buckets)
      sent = next
    }
    expect(
      [sent, ascending(found)],
      'no hash may be left to compare, and exactly the differing buckets must be found',
    ).toEqual([[], ascending(expected)])

    const before = [listed(ours), listed(theirs)]
    const { toStore, toSend } = reconcile(ours, theirs)
    expect([listed(ours), listed(theirs)], 'the arguments must not be modified').toEqual(before)
    const merged = differing.map(
      (k) => [k, mergeVersions(ours.get(k) ?? NO_VERSIONS, theirs.get(k) ?? NO_VERSIONS)] as const,
    )
    const lackedBy = (side: Entries) =>
      listed(new Map(merged.filter(([k, versions]) => format(versions) !== format(side.get(k) ?? NO_VERSIONS))))
    expect(listed(toStore), '`toStore` must have exactly the merged states that we lack').toEqual(lackedBy(ours))
    expect(listed(toSend), '`toSend` must have exactly the merged states that the peer lacks').toEqual(lackedBy(theirs))
  })
})
