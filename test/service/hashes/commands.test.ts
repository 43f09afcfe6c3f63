/** The hash commands, as a transcript. `integration/against-redis.test.ts` compares far more cases with Redis. */
import { expect, test } from 'vitest'
import { memoryOf } from '#key-value-service/limits/reply-backpressure'
import { Store } from '#key-value-service/store'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import { changeCodec, type HashChange } from '#production/hashes/format'
import { hashType } from '#production/hashes/value-type'
import { change, fieldNames, HashNode, hdel, hset, query, valueTypes } from './hash-node.ts'

test('the hash commands reply as documented', async () => {
  const ask = new HashNode().connect()
  for (const [line, reply] of [
    ['HSET h b 1 a x b 2', /^:2$/],
    ['HSET h b 3 c 4', /^:1$/],
    ['HSETNX h a y', /^:0$/],
    ['HSETNX h d 9223372036854775807', /^:1$/],
    ['HINCRBY h d 1', /^-ERR .*overflow/],
    ['HINCRBY h a 1', /^-ERR .*not an integer/],
    ['HINCRBY h e -2', /^:-2$/],
    ['HDEL h d d c none', /^:2$/],
    ['HGETALL h', /^b 3 a x e -2$/],
    ['HKEYS h', /^b a e$/],
    ['HVALS h', /^3 x -2$/],
    ['HMGET h a c', /^x \$-1$/],
    ['HEXISTS h c', /^:0$/],
    ['HLEN h', /^:3$/],
    ['HSCAN h 0 MATCH [ab] COUNT 1', /^0 b 3 a x$/],
    ['APPEND h x', /^-WRONGTYPE/],
    ['HDEL h a b e', /^:3$/],
    ['TYPE h', /^\+none$/],
  ] as const)
    expect((await ask(line)).replace(/[*$]\d+\|/g, '').replaceAll('|', ' '), line).toMatch(reply)
})

test('HSCAN pages through a large hash, and misses no field while others are deleted', async () => {
  const node = new HashNode()
  node.service.update(hset(fieldNames(600)), () => {})
  const ask = node.connect()
  const pages: string[][] = []
  let cursor = '0'
  do {
    const parts = (await ask(`HSCAN h ${cursor} COUNT 100`)).split('|')
    cursor = parts[2] ?? '0'
    const names = parts.filter((part) => part.startsWith('f'))
    pages.push(names)
    await ask(`HDEL h ${names[0]}`)
  } while (cursor !== '0')
  expect([pages.length > 1, new Set(pages.flat()).size]).toEqual([true, 600])
})

const [name, value] = [fromBinaryString('a'), fromBinaryString('1')]

test.each<readonly [HashChange, string]>([
  [{ kind: 'set', fields: [{ name, value }] }, '01000101610131'],
  [{ kind: 'setIfAbsent', name, value }, '010101610131'],
  [{ kind: 'delete', names: [name] }, '0102010161'],
  [{ kind: 'increment', name, by: -2n }, '0103016103'],
  [{ kind: 'restore', nextPosition: 5, fields: [{ position: 4, name, value }] }, '010405010401610131'],
])('the stored format of version 1 is fixed: %#', (operation, hex) => {
  expect(Buffer.from(changeCodec.encode(operation)).toString('hex')).toBe(hex)
})

test('a snapshot has a hash as it was at the start, with the same cursors and usage', async () => {
  const [store, copy] = [new Store(valueTypes), new Store(valueTypes)]
  for (const each of [hset(fieldNames(520)), hdel(['f3', 'f519'])]) store.apply(1, each)
  const summaryOf = (each: Store) => [usedBytesOf(each), each.query(query({ kind: 'scan', cursor: 6, count: 4 }))]
  const [before, chunks] = [summaryOf(store), snapshotChunks(store)]
  for (const each of [hset(['f4'], 'new'), hdel(['f2'])]) store.apply(1, each)
  await restore(
    copy,
    (async function* () {
      yield* chunks
    })(),
  )
  expect(summaryOf(copy)).toEqual(before)
  for (const each of [store, copy]) each.apply(1, hset(['new']))
  const newest = query({ kind: 'scan', cursor: 0, count: 1 })
  expect(copy.query(newest), 'new fields get the same positions').toEqual(store.query(newest))
})

test('the usage of a hash depends only on the fields that it has now', () => {
  const usageAfter = (...changes: readonly ReturnType<typeof hset>[]) => {
    const store = new Store(valueTypes)
    for (const each of changes) store.apply(1, each)
    return usedBytesOf(store)
  }
  const usage = usageAfter(hset(['a'], 'xy'))
  expect(usageAfter(hset(['a', 'other'], 'longer'), hset(['a'], 'xy'), hdel(['other']))).toBe(usage)
  expect(usageAfter(hset(['a', 'bcd'], 'xy')) - usage).toBe(128 + 3 + 2)
})

test.each<readonly [HashChange, number]>([
  [
    {
      kind: 'set',
      fields: [
        { name, value },
        { name, value },
      ],
    },
    2,
  ],
  [{ kind: 'delete', names: [name, name, name] }, 3],
  [{ kind: 'restore', nextPosition: 2, fields: [0, 1].map((position) => ({ position, name, value })) }, 2],
  [{ kind: 'increment', name, by: 1n }, 1],
])('every field of a change counts toward the work of a transaction: %#', (operation, count) => {
  const encoded = changeCodec.encode(operation)
  expect([hashType.elementsIn?.(encoded), hashType.change(undefined, encoded, 0).work]).toEqual([count, count])
})

test.each([
  ['a name that exists', [[5, 'f0']]],
  ['a position that is in use', [[0, 'a']]],
  ['a position that a later field would get', [[9, 'a']]],
  [
    'the same name twice',
    [
      [5, 'a'],
      [6, 'a'],
    ],
  ],
  [
    'the same position twice',
    [
      [5, 'a'],
      [5, 'b'],
    ],
  ],
] as const)('a restored chunk with %s is refused, and changes nothing', (_, pairs) => {
  const store = new Store(valueTypes)
  store.apply(1, hset(['f0']))
  const fields = pairs.map(([position, text]) => ({ position, name: fromBinaryString(text), value }))
  expect(store.apply(1, change({ kind: 'restore', nextPosition: 9, fields })).kind).toBe('refused')
  expect(store.query(query({ kind: 'length' }))).toEqual({ kind: 'number', number: 1 })
})

test('a large hash is listed in insertion order, as it was when the command ran', async () => {
  const client = new HashNode().client()
  const names = fieldNames(300)
  client.service.update(hset(names), () => {})
  const replies = await client.ask('MULTI\r\nHKEYS h\r\nHVALS h\r\nHGETALL h\r\nHDEL h f7\r\nHSET h f8 new\r\nEXEC\r\n')
  const [values, pairs] = [names.map(() => 'v'), names.flatMap((each) => [each, 'v'])]
  expect(replies.match(/^[*fv]\d*/gm)).toEqual(['*5', '*300', ...names, '*300', ...values, '*600', ...pairs])
})

test('the fields of a large hash count toward the memory for clients before its reply is built', () => {
  const store = new Store(valueTypes)
  store.apply(1, hset(['a'], 'x'.repeat(50_000)))
  expect(memoryOf(store.query(query({ kind: 'all', withNames: true, withValues: true })))).toBeGreaterThan(50_000)
})
