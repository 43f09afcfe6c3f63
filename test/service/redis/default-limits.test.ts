/** The limits in docs/handbook/redis-commands.md, each at its boundary. */

import { expect, test } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { refused } from '#key-value-service/operation'
import { ClientTransaction } from '#key-value-service/redis/client-transaction'
import { Store } from '#key-value-service/store'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { applyChange } from '#production/hashes/apply-change'
import { failure, type HashChange } from '#production/hashes/format'
import { Hash } from '#production/hashes/hash'
import { runQuery } from '#production/hashes/run-query'
import { fieldNames, HashNode, hset, query } from '../hashes/hash-node.ts'
import { ask, call, times } from './conversation.ts'
import { RespClient } from './redis-client.ts'

const MIB = 2 ** 20
const text = (length: number) => 'x'.repeat(length)

test.each<[string, number, (size: number) => readonly string[]]>([
  ['a key', 16_383, (size) => ['SET', text(size), '1']],
  ['a later key of MSET', 16_383, (size) => ['MSET', 'a', '1', text(size), '1']],
  ['a value', MIB, (size) => ['GETSET', 'a', text(size)]],
  ['the result of SETRANGE', 4 * MIB, (size) => ['SETRANGE', 'a', String(size - 1), 'x']],
  ['a field name', 16_383, (size) => ['HSET', 'h', 'a', '1', text(size), '1']],
  ['the field of HINCRBY', 16_383, (size) => ['HINCRBY', 'h', text(size), '1']],
  ['a field value', MIB, (size) => ['HSETNX', 'h', 'a', text(size)]],
])('%s can have %i bytes, and a longer one changes nothing', async (_, limit, commandOf) => {
  const client = new HashNode().client()
  expect(await call(client, commandOf(limit + 1))).toMatch(/^-ERR /)
  expect(await ask(client, 'DBSIZE')).toBe(':0')
  expect(await call(client, commandOf(limit))).toMatch(/^[+:$]/)
})

test.each([
  ['10,000 arguments', (extra: number) => `*${10_000 + extra}\r\n$3\r\nDEL\r\n`],
  ['an argument of 2 MiB', (extra: number) => `*2\r\n$3\r\nDEL\r\n$${2 * MIB + extra}\r\n`],
  [
    'about 4 MiB in total',
    (extra: number) => `*3\r\n$3\r\nDEL\r\n$${2 * MIB}\r\n${text(2 * MIB)}\r\n$${2 * MIB - 99 * (1 - extra)}\r\n`,
  ],
])('a command can announce %s, and more closes the connection', async (_, beginningOf) => {
  for (const extra of [0, 1]) {
    const client = new RespClient()
    client.sendBytes(Buffer.from(beginningOf(extra)))
    expect([(await client.receive()).slice(0, 4), client.acts]).toEqual(extra === 0 ? ['', []] : ['-ERR', ['end']])
  }
})

test('a connection has at most 1,024 commands in flight', () => {
  const client = new RespClient()
  client.send('INCR a\r\n'.repeat(1_025))
  expect(client.service.held).toHaveLength(1_024)
})

test('a reply of more than 32 MiB becomes an error that says that the command was executed', async () => {
  const client = new RespClient()
  client.send('MGET a\r\n')
  client.service.held.shift()?.settle({ kind: 'values', values: times(32, new Uint8Array(MIB)) })
  expect((await ask(client)).slice(0, 200)).toMatch(/^-ERR the command was executed, .*\(limit: 33554432\)$/)
})

test('a client can watch 1,000 different keys, and one more aborts EXEC', async () => {
  const client = new RespClient()
  expect(await ask(client, `WATCH ${fieldNames(1_000).join(' ')}`, 'WATCH f0')).toBe('+OK|+OK')
  expect(await ask(client, 'WATCH more', 'MULTI', 'EXEC')).toMatch(/^-ERR cannot watch .*\|\+OK\|-EXECABORT /)
})

test.each([
  [31, 'RENAME a b'],
  [31, 'SETRANGE a 0 x'],
  [31, 'HGETALL h'],
  [31, 'HKEYS h'],
  [31, 'HVALS h'],
  [31, 'HSCAN h 0'],
])('each transaction can hold %i times %s, and one more aborts it', async (limit, line) => {
  const client = new HashNode().client()
  const replies = (await ask(client, 'MULTI', ...times(limit + 1, line), 'EXEC', 'MULTI', line)).split('|')
  expect(replies.slice(limit).map((reply) => reply.split(' ')[0])).toEqual([
    '+QUEUED',
    '-ERR',
    '-EXECABORT',
    '+OK',
    '+QUEUED',
  ])
})

test.each([
  ['10,000 commands', 10_000, [new Uint8Array(1)]],
  ['8 MiB', 8, [new Uint8Array(MIB)]],
])('a transaction can hold %s, and no more', (_, count, command) => {
  const transaction = new ClientTransaction()
  transaction.open()
  const added = times(count + 1, command).map((each) => transaction.add({ respond() {} }, each))
  expect(added.indexOf(false)).toBe(count)
})

test('an oversized key in the last command of a transaction rejects all of it', async () => {
  const replies = await ask(new RespClient(), 'MULTI', 'SET a 1', `SET ${text(16_384)} 1`, 'EXEC', 'DBSIZE')
  expect(replies).toMatch(/\|-ERR the key is too large[^|]*\|:0$/)
})

/** A hash whose field names have four bytes each. */
function hashOf(valueLengths: readonly number[]): Hash {
  const hash = new Hash()
  for (const [at, length] of valueLengths.entries()) hash.set(String(at).padStart(4, '0'), new Uint8Array(length))
  return hash
}

test.each([
  ['512 fields and 64 KiB', times(512, 124), 1, 512],
  ['513 fields', times(513, 0), 1, 1],
  ['more than 64 KiB', [...times(511, 124), 125], 1, 1],
  ['fields that add up to 1 MiB in pairs', times(3, MIB / 2 - 4), 10, 2],
  ['fields of more than 1 MiB', times(2, MIB), 10, 1],
])('the first HSCAN page of a hash with %s has the documented size', (_, lengths, count, fields) => {
  const page = runQuery(hashOf(lengths), { kind: 'scan', cursor: 0, count })
  expect(page.kind === 'values' && (page.values.length - 1) / 2).toBe(fields)
})

test('a listing of a hash can have 8 MiB, counting 16 bytes for each name and value that it returns', () => {
  const hash = hashOf(times(8, MIB - 16))
  const names = Array.from({ length: 9 }, (_, at) => fromBinaryString(`000${at}`))
  const answers = [
    runQuery(hash, { kind: 'all', withNames: false, withValues: true }),
    runQuery(hash, { kind: 'get', names: names.slice(0, 8) }),
    runQuery(hash, { kind: 'all', withNames: true, withValues: false }),
    runQuery(hash, { kind: 'all', withNames: true, withValues: true }),
    runQuery(hash, { kind: 'get', names }),
  ]
  const tooLarge = failure('reply too large').kind
  expect(answers.map(({ kind }) => kind)).toEqual(['values', 'values', 'values', tooLarge, tooLarge])
})

test('a full hash accepts new values, but no write that adds a field', () => {
  const hash = hashOf([1])
  hash.size = 999_999
  const write = (...names: string[]) => {
    const fields = names.map((name) => ({ name: fromBinaryString(name), value: Uint8Array.of(1) }))
    return applyChange(hash, { kind: 'set', fields }).answer
  }
  expect([write('a', 'b'), write('a', 'a'), write('a'), write('0000', 'b')]).toEqual([
    failure('too many fields'),
    { kind: 'number', number: 1 },
    { kind: 'number', number: 0 },
    failure('too many fields'),
  ])
})

test.each<[HashChange['kind'], (name: Uint8Array, value: Uint8Array) => HashChange]>([
  ['set', (name, value) => ({ kind: 'set', fields: [{ name, value }] })],
  ['setIfAbsent', (name, value) => ({ kind: 'setIfAbsent', name, value })],
  ['increment', (name) => ({ kind: 'increment', name, by: 1n })],
  ['restore', (name, value) => ({ kind: 'restore', nextPosition: 9, fields: [{ position: 8, name, value }] })],
])('the hash change %s reports a full hash or an oversized name, and stores nothing', (kind, changeOf) => {
  for (const [size, name, answer] of [
    [1_000_000, 'a', kind === 'restore' ? refused('too long') : failure('too many fields')],
    [1, text(16_384), refused('too long')],
  ] as const) {
    const hash = hashOf([1])
    hash.size = size
    const result = applyChange(hash, changeOf(fromBinaryString(name), Uint8Array.of(1)))
    expect(result, `with ${size} fields`).toEqual({ answer, value: undefined, isOther: false })
    expect([hash.size, hash.get(name)]).toEqual([size, undefined])
  }
})

test('a page of entries ends before it exceeds 1 MiB, unless its only entry is larger', () => {
  const store = new Store()
  const sizes = { a: MIB, b: MIB / 2 - 1, c: MIB / 2 - 1, d: 0 }
  for (const [key, size] of Object.entries(sizes))
    store.apply(1, { kind: 'set', key: fromBinaryString(key), value: new Uint8Array(size) })
  const nextAfter = (from: string) => {
    const page = store.query({ kind: 'range', prefix: new Uint8Array(0), from: fromBinaryString(from), limit: 9 })
    return page.kind === 'range' && page.next
  }
  expect([nextAfter('a'), nextAfter('b')]).toEqual([fromBinaryString('b'), fromBinaryString('d')])
})

test('SCAN examines at most 10,000 keys, whatever its COUNT', () => {
  const client = new RespClient()
  client.send('SCAN 0 COUNT 10001\r\n')
  expect(client.service.held[0]?.operation).toMatchObject({ limit: 10_000 })
})

test.each([
  'SCAN 0 MATCH PATTERN',
  'SCAN 0 TYPE string MATCH PATTERN',
  'HSCAN h 0 MATCH PATTERN',
  'MULTI|KEYS PATTERN|EXEC',
])('%s returns an error instead of an incomplete list if the pattern is too costly', async (lines) => {
  const client = new HashNode().client()
  await ask(client, `SET ${text(6_000)} 1`, `HSET h ${text(6_000)} 1`)
  const replies = await ask(client, ...lines.replace('PATTERN', `*${text(3_000)}y`).split('|'))
  expect(replies).toMatch(/^(?:\+OK\|\+QUEUED\|\*1\|)?-ERR the pattern needs too much backtracking[^|]*$/)
})

test.each([
  ['the key of a read', ['MGET', 'a', text(16_384)]],
  ['the key of SETRANGE', ['SETRANGE', text(16_384), '0', 'x']],
  ['the value of SETRANGE', ['SETRANGE', 'a', '0', text(MIB + 1)]],
  ['the key of a hash', ['HSET', text(16_384), 'a', '1']],
])('%s is rejected before it reaches the service if it is too large', async (_, command) => {
  const client = new HashNode().client()
  client.service.update = client.service.query = () => expect.fail('the command was submitted')
  expect(await call(client, command)).toMatch(/^-ERR the (?:key|value) is too large/)
})

test.each(['HGETALL h', 'HKEYS h', 'HVALS h', 'HMGET h a', 'HSET h a 1', 'HSETNX h a 1', 'HINCRBY h a 1'])(
  '%s reports an exceeded limit as an error',
  async (line) => {
    const client = new HashNode().client()
    client.send(`${line}\r\n`)
    client.service.held.shift()?.settle(failure(line.includes(' 1') ? 'too many fields' : 'reply too large'))
    expect(await ask(client)).toMatch(line.includes(' 1') ? /^-ERR .*at most 1000000 fields/ : /^-ERR .*use HSCAN$/)
  },
)

test('a transaction can hold 250,000 arguments, and no more', () => {
  const transaction = new ClientTransaction()
  transaction.open()
  transaction.argumentCount = 249_998
  expect([2, 1].map((count) => transaction.add({ respond() {} }, times(count, Uint8Array.of(1))))).toEqual([
    true,
    false,
  ])
})

test('APPEND can produce 4 MiB, and no more', async () => {
  const replies = await ask(new RespClient(), `SETRANGE a ${4 * MIB - 2} x`, 'APPEND a x', 'APPEND a x', 'STRLEN a')
  expect(replies).toMatch(/\|:4194304\|-ERR [^|]*\|:4194304$/)
})

test('INCRBYFLOAT accepts 4,932 characters, and no more', async () => {
  const lines = [4_930, 4_931].map((zeros) => `INCRBYFLOAT a ${'0'.repeat(zeros)}12`)
  expect(await ask(new RespClient(), ...lines)).toBe('$2|12|-ERR value is not a valid float')
})

test('an HSCAN page has at most 10,000 fields, whatever its COUNT', () => {
  const client = new HashNode().client()
  client.send('HSCAN h 0 COUNT 10001\r\n')
  expect(client.service.held[0]?.operation).toMatchObject(query({ kind: 'scan', cursor: 0, count: 10_000 }))
})

test.each([
  [MIB - 100, /^\+OK\|:4$/],
  [MIB, /^-ERR cannot rename this hash.* 4194304 bytes.*\|:0$/],
])('a RENAME that has to copy four fields of %i bytes is limited to 4 MiB', async (length, replies) => {
  const client = new HashNode().client()
  client.service.update(hset(fieldNames(4), text(length)), () => {})
  expect(await ask(client, 'RENAME h g', 'HLEN g')).toMatch(replies)
})

test('a node admits requests until 8 MiB are in flight', () => {
  const admission = new AdmissionController()
  admission.acquire(8 * MIB - 1)
  expect(admission.isFull).toBe(false)
  admission.acquire(1)
  expect(admission.isFull).toBe(true)
})
