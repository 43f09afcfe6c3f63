/** The hash value type in a store: scans, snapshots, limits, cost and the stored format. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Answer, Change } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { fromBinaryString, toBinaryString } from '#key-value-service/store/binary-string'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import { changeCodec, failure, HASH, type HashChange } from '#production/hashes/format'
import { Hash } from '#production/hashes/hash'
import { FIELD_NAME_BYTES_MAX, FIELD_VALUE_BYTES_MAX, FIELDS_MAX } from '#production/hashes/limits'
import { hashType } from '#production/hashes/value-type'
import { checkProperty } from '../../../harness/property.ts'
import { change, fieldNames, HashNode, hdel, hset, query, valueTypes } from '../hash-node.ts'

function storeWith(...changes: readonly Change[]): Store {
  const store = new Store(valueTypes)
  for (const each of changes) store.apply(1, each)
  return store
}

function texts(answer: Answer): readonly string[] {
  return answer.kind === 'values'
    ? answer.values.map((value) => toBinaryString(value ?? fromBinaryString('nil')))
    : expect.fail(answer.kind)
}

function contents(store: Store): readonly string[] {
  return texts(store.query(query({ kind: 'all', withNames: true, withValues: true })))
}

function scanPage(store: Store, cursor: number, count: number): readonly [cursor: number, names: readonly string[]] {
  const [next, ...items] = texts(store.query(query({ kind: 'scan', cursor, count })))
  return [Number(next), items.filter((_, index) => index % 2 === 0)]
}

async function restored(...parts: readonly Iterable<Uint8Array>[]): Promise<Store> {
  const store = new Store(valueTypes)
  await restore(
    store,
    (async function* () {
      for (const pieces of parts) yield* pieces
    })(),
  )
  return store
}

describe('a scan', () => {
  const range = fc.tuple(fc.nat(1_500), fc.nat(300)).map(([first, count]) => fieldNames(count, first))

  test('returns every field that exists throughout, while other fields come and go', { tags: 'exhaustive' }, () =>
    checkProperty(
      fc.tuple(fc.integer({ min: 1, max: 200 }), fc.array(fc.tuple(range, range))),
      40,
      async ([count, edits]) => {
        const store = storeWith(hset(fieldNames(1_200)))
        const missing = new Set(fieldNames(1_200))
        let [cursor, page] = [0, 0]
        do {
          const [next, names] = scanPage(store, cursor, count)
          const [deleted = [], written = []] = edits[page++] ?? []
          for (const name of [...names, ...deleted]) missing.delete(name)
          store.apply(1, hdel(deleted))
          store.apply(1, hset(written, 'new'))
          cursor = next
        } while (cursor !== 0)
        expect([...missing]).toEqual([])
      },
    ),
  )

  test('ends although fields are added faster than it advances', () => {
    const store = storeWith(hset(fieldNames(1_000)))
    const cursors = [0]
    for (let page = 1; page <= 10; page++) {
      cursors.push(scanPage(store, cursors.at(-1) ?? 0, 100)[0])
      store.apply(1, hset(fieldNames(500, page * 1_000)))
    }
    expect(cursors.indexOf(0, 1)).toBe(10)
  })
})

test('a snapshot that is being written does not see later changes', { tags: 'exhaustive' }, async () => {
  const store = storeWith(hset(fieldNames(3_000), 'x'.repeat(300)), hdel(fieldNames(100, 50)))
  const [before, usedBytes] = [contents(store), usedBytesOf(store)]
  const [unstarted, started] = [snapshotChunks(store), snapshotChunks(store)[Symbol.iterator]()]
  const taken = [started.next().value, started.next().value]
  for (const each of [hset(fieldNames(40_000, 2_000), 'new'), hdel(fieldNames(2_500))]) store.apply(2, each)
  const [between, later] = [contents(store), snapshotChunks(store)]
  store.apply(3, hdel(fieldNames(42_000)))
  expect(store.size).toBe(0)
  for (const copy of [await restored(unstarted), await restored(taken, { [Symbol.iterator]: () => started })])
    expect([contents(copy), usedBytesOf(copy)]).toEqual([before, usedBytes])
  expect(contents(await restored(later))).toEqual(between)
})

test('a partly restored hash yields a prefix of the pieces, so that a restore can resume', () => {
  const piecesIn = (store: Store) => [...(store.entries()[0]?.changes ?? [])]
  const pieces = piecesIn(storeWith(hset(fieldNames(3_000), 'x'.repeat(300))))
  expect(pieces.length).toBeGreaterThan(2)
  const partial = storeWith(...pieces.slice(0, 2).map(encodedChange))
  expect(piecesIn(partial).map(toBinaryString)).toEqual(pieces.slice(0, 2).map(toBinaryString))
})

function encodedChange(bytes: Uint8Array): Change {
  return { kind: 'other', key: fromBinaryString('h'), type: HASH, change: bytes }
}

describe('the stored format', () => {
  const [_name, value] = [fromBinaryString('a'), fromBinaryString('1')]

  test('is refused with an unknown version, malformed bytes or conflicting fields, and nothing changes', () => {
    const store = storeWith(hset(['a']))
    const piece = (...fields: readonly (readonly [number, string])[]) =>
      change({
        kind: 'restore',
        nextPosition: 9,
        fields: fields.map(([position, text]) => ({ position, name: fromBinaryString(text), value })),
      })
    const invalid = [
      encodedChange(Buffer.from('02000101610131', 'hex')),
      encodedChange(Buffer.from('0100', 'hex')),
      ...[piece([0, 'b']), piece([1, 'a']), piece([9, 'b']), piece([1, 'b'], [1, 'c']), piece([1, 'b'], [2, 'b'])],
      hset(['b', 'x'.repeat(FIELD_NAME_BYTES_MAX + 1)]),
      hset(['b'], 'x'.repeat(FIELD_VALUE_BYTES_MAX + 1)),
    ]
    for (const each of invalid) expect(store.apply(2, each).kind).toBe('refused')
    expect(contents(store)).toEqual(['a', 'v'])
  })
})

test('commands report names, values and replies that exceed a limit', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const ask = new HashNode().connect()
  const [name, value] = ['n'.repeat(FIELD_NAME_BYTES_MAX), 'v'.repeat(FIELD_VALUE_BYTES_MAX)]
  for (const command of ['HSET h a 1', 'HSETNX h', 'HINCRBY h'])
    expect(await ask(`${command} ${name}n 1`)).toBe('-ERR the field name has 16384 bytes, and the limit is 16383')
  expect(await ask(`HSET h a ${value}v`)).toBe('-ERR the field value has 1048577 bytes, and the limit is 1048576')
  expect(await ask('EXISTS h', `HSET h ${name} 1`, `HDEL h ${name}`)).toBe(':0|:1|:1')
  for (const each of fieldNames(8)) expect(await ask(`HSET h ${each} ${value}`)).toBe(':1')
  for (const command of ['HGETALL h', 'HVALS h', `HMGET h ${fieldNames(8).join(' ')}`])
    expect(await ask(command)).toBe('-ERR the reply would exceed 8388608 bytes; request fewer fields, or use HSCAN')
  expect(await ask('HKEYS h')).toMatch(/^\*8\|/)
  expect(await ask('MULTI', ...Array(31).fill('HKEYS none'))).not.toContain('-ERR')
  expect(await ask('HKEYS none')).toContain('-ERR')
})

test('a full hash rejects new fields, and its operations cost about as much as those of a small hash', {
  tags: 'exhaustive',
  timeout: 60_000,
}, () => {
  const filled = (size: number) => {
    const hash = new Hash()
    for (const name of fieldNames(size)) hash.set(name, '1')
    return hash
  }
  const apply = (hash: Hash, operation: HashChange) => hashType.change(hash, changeCodec.encode(operation), 1).answer
  const [small, full, name, value] = [
    filled(1_000),
    filled(FIELDS_MAX),
    fromBinaryString('f500'),
    fromBinaryString('2'),
  ]
  const fields = [name, fromBinaryString('new')].map((each) => ({ name: each, value }))
  expect(apply(full, { kind: 'set', fields })).toEqual(failure('too many fields'))
  expect(apply(full, { kind: 'increment', name, by: 1n })).toEqual({ kind: 'number', number: 2n })

  // CPU time, so that other processes do not count. A linear cost would make the ratio about 1,000.
  const cpuTimeOf = (hash: Hash) => {
    const start = process.cpuUsage()
    for (let round = 0; round < 20_000; round++) {
      hashType.capture(hash)
      apply(hash, { kind: 'delete', names: [name] })
      apply(hash, { kind: 'setIfAbsent', name, value })
    }
    const { user, system } = process.cpuUsage(start)
    return user + system
  }
  const baseline = cpuTimeOf(small)
  expect(Math.min(cpuTimeOf(full), cpuTimeOf(full))).toBeLessThan(10 * baseline)
})
