/** The details that docs/handbook/redis-commands.md promises for single commands and transactions. */

import { describe, expect, test } from 'vitest'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { Cursors } from '#key-value-service/redis/cursors'
import { KeyTurns } from '#key-value-service/redis/key-turns'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { VirtualClock } from '#message-passing/virtual-clock'
import { HashNode } from '../hashes/hash-node.ts'
import { ask, NOT_DONE, PERHAPS_DONE } from './conversation.ts'
import { RespClient } from './redis-client.ts'

const WRONGTYPE = '-WRONGTYPE Operation against a key holding the wrong kind of value'

/** Each row has commands, and the replies to the last of them, with `|` between lines. The store's time is 10 s. */
const transcripts: readonly (readonly [promise: string, commands: string, lastReplies: string])[] = [
  ['SETEX counts seconds, and PSETEX milliseconds', 'SETEX a 7 x|PSETEX b 7 y|PTTL a|PTTL b|GET a', ':7000|:7|$1|x'],
  ['SETEX rejects a TTL of 0', 'SET a 1|SETEX a 0 x|GET a', "-ERR invalid expire time in 'setex' command|$1|1"],
  ['SET PXAT names a point in time', 'SET a 1 PXAT 10500|PTTL a', ':500'],
  ['SET with a time in the past deletes the key', 'SET a 1|SET a 2 EXAT 10|EXISTS a', '+OK|:0'],
  ['SET GET applies its TTL', 'SET a 1|SET a 2 GET EX 5|TTL a', '$1|1|:5'],
  ['SET GET removes the TTL', 'SET a 1 EX 5|SET a 2 GET|TTL a', ':-1'],
  ['SET KEEPTTL obeys its condition', 'SET a 1|SET a 2 NX KEEPTTL|SET b 2 XX KEEPTTL|MGET a b', '$-1|$-1|*2|$1|1|$-1'],
  ['SET EXAT with a failed condition leaves the TTL', 'SET a 1 EX 5|SET a 2 NX EXAT 99|TTL a', '$-1|:5'],
  ['only the owner renews a lock', 'SET a me PX 5|SET a me IFEQ me PX 9|SET a x IFEQ m PX 1|PTTL a', '+OK|$-1|:9'],
  ['GETSET and MSET remove the TTL', 'SET a 1 EX 5|SET b 1 EX 5|GETSET a 2|MSET b 2|TTL a|TTL b', ':-1|:-1'],
  ['GETEX without an option keeps the TTL', 'SET a 1 EX 5|GETEX a|TTL a', '$1|1|:5'],
  ['GETEX sets a TTL on a key that has one', 'SET a 1 EX 5|GETEX a EXAT 30|TTL a', '$1|1|:20'],
  ['GETEX rejects a TTL of 0, and keeps the key', 'SET a 1|GETEX a EX 0|TTL a', ':-1'],
  [
    'APPEND, DECRBY and INCRBYFLOAT keep the TTL',
    'SET a 1 EX 5|APPEND a 0|DECRBY a 2|INCRBYFLOAT a .5|TTL a',
    '8.5|:5',
  ],
  ['MSETNX sets nothing if a later key exists', 'SET b 1|MSETNX a 2 b 2|MGET a b', ':0|*2|$-1|$1|1'],
  ['MSET with a key that lacks a value sets nothing', 'MSET a 1 b|DBSIZE', ':0'],
  ['TOUCH counts a key twice, and UNLINK once', 'MSET a 1 b 1|TOUCH a a|UNLINK a a b', ':2|:2'],
  ['GETRANGE clamps its offsets', 'SET a hello|GETRANGE a -99 1|SUBSTR a 3 99|GETRANGE a -1 -1', '$2|he|$2|lo|$1|o'],
  ['TTL rounds to the nearest second', 'SET a 1 PX 1499|SET b 1 PX 499|SET c 1 PX 500|TTL a|TTL b|TTL c', ':1|:0|:1'],
  ['EXPIRETIME is -1 without a TTL', 'SET a 1|EXPIRETIME a|PEXPIRETIME a', ':-1|:-1'],
  ['EXPIRE and PERSIST return 0 for a missing key', 'EXPIRE a 5|PERSIST a|EXISTS a', ':0|:0|:0'],
  ['EXPIRE 0 and a past EXPIREAT delete the key', 'MSET a 1 b 1|EXPIRE a 0|EXPIREAT b 9|DBSIZE', ':1|:1|:0'],
  ['PEXPIREAT counts milliseconds', 'SET a 1|PEXPIREAT a 10007|PTTL a', ':7'],
  ['EXPIRE NX sets only the first TTL', 'SET a 1|EXPIRE a 5 NX|EXPIRE a 9 NX|TTL a', ':1|:0|:5'],
  ['GT and LT reject an equal time', 'SET a 1 EX 5|EXPIRE a 5 GT|EXPIRE a 5 LT|EXPIRE a 6 GT', ':0|:0|:1'],
  ['GT and LT treat no TTL as the latest time', 'SET a 1|EXPIRE a 5 GT|EXPIRE a 5 LT', ':0|:1'],
  ['EXPIRE needs all of its conditions', 'SET a 1|EXPIRE a 5 XX LT|TTL a', ':0|:-1'],
  ['a huge TTL is capped', 'SET a 1 PX 9007199254740991|PEXPIRETIME a', `:${Number.MAX_SAFE_INTEGER}`],
  ['an increment of 5e-18 rounds to even', 'INCRBYFLOAT a 5e-18|INCRBYFLOAT a 25e-18', '$1|0|$19|0.00000000000000002'],
  ['a halfway sum rounds away from zero', 'SET a -25e-18|INCRBYFLOAT a 0', '-0.00000000000000003'],
  ['INCRBY accepts the smallest integer', 'INCRBY a -9223372036854775808', ':-9223372036854775808'],
  ['SETRANGE pads with zero bytes', 'SET a x|SETRANGE a 3 y|GET a', ':4|$4|x\0\0y'],
  ['an empty SETRANGE creates no key', 'SETRANGE a 3 ""|EXISTS a', ':0|:0'],
  ['SETRANGE rejects a negative offset', 'SETRANGE a -1 x', '-ERR offset is out of range'],
  ['SETRANGE leaves a hash alone', 'HSET h f v|SETRANGE h 0 x|HLEN h', `${WRONGTYPE}|:1`],
  ['RENAME to the same name keeps the key', 'SET a 1 EX 5|RENAME a a|RENAMENX a a|TTL a', '+OK|:0|:5'],
  ['RENAME of a missing key keeps the target', 'SET b 1|RENAME a b|GET b', '-ERR no such key|$1|1'],
  ['RENAMENX moves a key to a free name', 'SET a 1 EX 5|RENAMENX a b|EXISTS a|TTL b', ':1|:0|:5'],
  ['a failed RENAMENX keeps both keys', 'MSET a 1 b 2|RENAMENX a b|MGET a b', ':0|*2|$1|1|$1|2'],
  ['RENAME replaces a hash instead of merging', 'HSET a f 1|HSET b g 2|RENAME a b|HKEYS b', '*1|$1|f'],
  ['GETDEL and GETSET leave a hash alone', 'HSET h f v|GETDEL h|GETSET h x|HLEN h', `${WRONGTYPE}|${WRONGTYPE}|:1`],
  ['numbers leave a hash alone', 'HSET h f v|INCR h|INCRBYFLOAT h 1|HLEN h', `${WRONGTYPE}|${WRONGTYPE}|:1`],
  ['MGET returns nil for a hash', 'HSET h f v|MGET h', '*1|$-1'],
  ['SET replaces a hash', 'HSET h f v|SET h x|TYPE h|HLEN h', `+string|${WRONGTYPE}`],
  ['SCAN TYPE string skips hashes', 'HSET h f v|SET s 1|SCAN 0 TYPE STRING', '*2|$1|0|*1|$1|s'],
  ['SCAN applies the whole pattern', 'MSET a1 x a2 x|SCAN 0 MATCH a*2', '*2|$1|0|*1|$2|a2'],
  ['KEYS applies the whole pattern inside MULTI', 'MSET a1 x a2 x|MULTI|KEYS a*2|EXEC', '*1|*1|$2|a2'],
  ['HSETNX keeps an empty value', 'HSET h f ""|HSETNX h f v|HEXISTS h f|HGET h f', ':0|:1|$0|'],
  ['a failed HINCRBY changes nothing', 'HSET h f 9223372036854775807|HINCRBY h f 1|HGET h f', '9223372036854775807'],
  ['a field that is set again comes last', 'HSET h a 1 b 1|HDEL h a|HSET h a 2|HKEYS h', '*2|$1|b|$1|a'],
  ['HSET with a field that lacks a value sets nothing', 'HSET h a 1 b|EXISTS h', ':0'],
  ['WATCH notices a write of the same value', 'SET a 1|WATCH a|SET a 1|MULTI|EXEC', '*-1'],
  ['WATCH notices a new TTL', 'SET a 1|WATCH a|EXPIRE a 5|MULTI|PING|EXEC', '*-1'],
  ['WATCH notices a change of its last key', 'SET a 1|WATCH a b|SET b 1|MULTI|GET a|EXEC', '*-1'],
  ['WATCH ignores a key that came and went', 'WATCH a|SET a 1|DEL a|MULTI|PING|EXEC', '*1|+PONG'],
  ['WATCH ignores writes that fail', 'SET a x|WATCH a|SET a 2 NX|INCR a|PERSIST a|MULTI|PING|EXEC', '*1|+PONG'],
  ['UNWATCH has no effect inside MULTI', 'WATCH a|SET a 1|MULTI|UNWATCH|EXEC', '*-1'],
  ['an aborted EXEC ends the transaction', 'WATCH a|SET a 1|MULTI|NOPE|EXEC|MULTI|PING|EXEC', '+OK|+QUEUED|*1|+PONG'],
  ['RENAME can follow a read of its key in MULTI', 'SET a 1|MULTI|GETEX a|RENAME a b|EXEC', '*2|$1|1|+OK'],
  ['RENAME cannot follow a deletion of its key in MULTI', 'SET a 1|MULTI|DEL x a|RENAME a b|EXEC|KEYS *', '*1|$1|a'],
  ['RESET drops the watched keys', 'WATCH a|SET a 1|RESET|MULTI|PING|EXEC', '*1|+PONG'],
  ['RESET ends MULTI, the name and RESP3', 'HELLO 3 SETNAME me|MULTI|RESET|CLIENT GETNAME', '+RESET|$-1'],
  [
    'GETEX sets a TTL in seconds, or a point in time',
    'SET a 1|GETEX a EX 7|PTTL a|GETEX a PXAT 10500|PTTL a',
    ':7000|$1|1|:500',
  ],
  ['SET removes the TTL', 'SET a 1 EX 5|SET a 2|TTL a', ':-1'],
  ['a lock gets its TTL from its first owner', 'SET a me NX PX 10000|SET a x NX PX 1|PTTL a', '+OK|$-1|:10000'],
  ['SETNX keeps the old value', 'SETNX a 1|SETNX a 2|GET a', '1'],
  ['MSETNX sets all of its keys', 'MSETNX a 1 b 2|MGET a b', ':1|*2|$1|1|$1|2'],
  [
    'EXPIRE XX replaces a TTL, and LT rejects a later one',
    'SET a 1 EX 5|EXPIRE a 9 XX|EXPIRE a 10 LT|TTL a',
    ':1|:0|:9',
  ],
  [
    'an overflow below the range changes nothing',
    'SET a -9223372036854775808|DECR a|GET a',
    '-ERR increment or decrement would overflow|$20|-9223372036854775808',
  ],
  ['INCR reaches the largest integer', 'SET a 9223372036854775806|INCR a', ':9223372036854775807'],
  ['KEYS sorts by bytes', 'MSET \xff 1 a 1 B 1|KEYS *', '*3|$1|B|$1|a|$1|\xff'],
  ['SCAN rejects a cursor that is not a number', 'SCAN x|SCAN -1', '-ERR invalid cursor|-ERR invalid cursor'],
  ['TYPE names a hash', 'HSET h f v|TYPE h', '+hash'],
  ['a missing hash has no fields', 'HGET h f|HLEN h|HGETALL h|HDEL h f|EXISTS h', '$-1|:0|*0|:0|:0'],
  ['HGETALL returns a map in RESP3', 'HELLO 3|HSET h f v|HGETALL h', '%1|$1|f|$1|v'],
  ['HELLO without a version keeps the protocol', 'HELLO 3|HELLO|GET a', '_'],
  [
    'INFO inside MULTI reflects the later commands',
    'MULTI|INFO keyspace|SET a 1|EXEC',
    'db0:keys=1,expires=0,avg_ttl=0||+OK',
  ],
  ['ACL WHOAMI names the default user', 'ACL WHOAMI', 'default'],
  [
    'FLUSHALL aborts a transaction',
    'SET a 1|MULTI|FLUSHALL|EXEC|DBSIZE',
    '-EXECABORT Transaction discarded because of previous errors.|:1',
  ],
  ['CONFIG GET reports that every write is synced', 'CONFIG GET appendfsync', '$6|always'],
  ['a negative halfway increment rounds to even', 'SET a 1|INCRBYFLOAT a -15e-18', '0.99999999999999998'],
  ['any other increment is added exactly', 'SET a 4e-18|INCRBYFLOAT a 4e-18', '0.00000000000000001'],
  ['SET GET returns the value if its condition fails', 'SET a 1|SET a 2 NX GET|GET a', '$1|1|$1|1'],
  ['SET GET leaves a hash alone', 'HSET h f v|SET h x GET EX 5|TTL h|HLEN h', `${WRONGTYPE}|:-1|:1`],
  ['SETRANGE keeps the rest of the value, and the TTL', 'SET a xyz EX 5|SETRANGE a 1 -|GET a|TTL a', 'x-z|:5'],
  ['RENAME cannot read the target of another in MULTI', 'MSET a 1 b 2|MULTI|RENAME a b|RENAME b c|EXEC|DBSIZE', ':2'],
  ['DISCARD drops the watched keys', 'WATCH a|SET a 1|MULTI|DISCARD|MULTI|PING|EXEC', '*1|+PONG'],
  ['an empty client name removes the name', 'CLIENT SETNAME me|CLIENT SETNAME ""|CLIENT GETNAME', '$-1'],
  ['HSCAN rejects a cursor that is not a number', 'HSCAN h x', '-ERR invalid cursor'],
]

test.each(transcripts)('%s', async (_, commands, lastReplies) => {
  const client = new HashNode().client()
  client.service.nowMs = 10_000
  const replies = await ask(client, ...commands.split('|'))
  expect(`|${replies}`.slice(-lastReplies.length - 1)).toBe(`|${lastReplies}`)
})

test.each(['+1', '01', '-0', '1.0', ' 1', '1 ', '', '9223372036854775808', '-9223372036854775809'])(
  '%j is not a number, either as a value or as an increment',
  async (text) => {
    const client = new HashNode().client()
    await ask(client, `SET a "${text}"`)
    for (const line of ['INCR a', `INCRBY b "${text}"`, `DECRBY b "${text}"`, `HINCRBY b f "${text}"`])
      expect(await ask(client, line), line).toBe('-ERR value is not an integer or out of range')
    expect(await ask(client, 'GET a', 'EXISTS b')).toBe(`$${text.length}|${text}|:0`)
  },
)

test.each(['PUBLISH', 'SUBSCRIBE', 'PSUBSCRIBE', 'EVAL', 'EVALSHA', 'LPUSH', 'ZADD', 'HMSET', 'HINCRBYFLOAT'])(
  '%s is an unknown command',
  async (name) => expect(await ask(new HashNode().client(), `${name} a 1 1`)).toMatch(/^-ERR unknown command/),
)

test.each(['KEYS user:17:*x', 'SCAN 0 MATCH user:17:*x'])('%s asks only for the keys with its prefix', (line) => {
  const client = new RespClient()
  client.send(`${line}\r\n`)
  expect(client.service.held[0]?.operation).toMatchObject({ prefix: fromBinaryString('user:17:') })
})

describe('a command that reads before it writes', () => {
  test.each([
    ['RENAME a b', 'read', PERHAPS_DONE, 'NOTDONE'],
    ['RENAME a b', 'write', PERHAPS_DONE, 'UNCERTAIN'],
    ['SETRANGE a 0 x', 'write', NOT_DONE, 'NOTDONE'],
    ['MULTI\r\nSETRANGE a 0 x\r\nEXEC', 'write', PERHAPS_DONE, 'UNCERTAIN'],
  ])('is not retried after a failure: %j, in its %s', async (lines, phase, outcome, code) => {
    const client = new RespClient()
    await ask(client, 'SET a 1')
    client.send(`${lines}\r\n`)
    if (phase === 'write') client.service.settleAll()
    client.service.held.shift()?.settle(outcome)
    expect(client.service.held).toEqual([])
    expect((await ask(client)).split('|').at(-1)).toMatch(new RegExp(`^-${code} `))
  })

  test('succeeds in its 100th attempt', async () => {
    const client = new RespClient()
    client.send('SETRANGE a 0 x\r\n')
    for (let attempt = 1; attempt < 100; attempt++) {
      client.service.update({ kind: 'increment', key: fromBinaryString('a'), by: 1n }, () => {})
      client.service.settleAll() // the read
      client.service.settleAll() // the write
    }
    expect(await ask(client, 'GET a')).toBe(':2|$2|x9')
  })

  test('aborts EXEC if only one of several watched keys has changed', async () => {
    const lines = ['SET a 1', 'WATCH x y', 'SET y 1', 'MULTI', 'RENAME a b', 'EXEC', 'EXISTS a']
    expect(await ask(new RespClient(), ...lines)).toBe('+OK|+OK|+OK|+OK|+QUEUED|*-1|:1')
  })

  test('does not hold up the next SETRANGE of its key after an error', async () => {
    const client = new RespClient()
    client.send('SETRANGE a 0 x\r\n')
    client.service.held.shift()?.settle(NOT_DONE)
    expect(await ask(client, 'SETRANGE a 0 x', 'SETRANGE a 1 y')).toBe('-NOTDONE no leader|:1|:2')
  })
})

test('an EXEC that gets no answer returns UNCERTAIN rather than nil or EXECABORT', async () => {
  const client = new RespClient()
  client.send('MULTI\r\nINCR a\r\nEXEC\r\n')
  client.service.held.shift()?.settle(PERHAPS_DONE)
  expect(await ask(client)).toMatch(/\|-UNCERTAIN [^|]*$/)
})

test('UNWATCH forgets a failed WATCH', async () => {
  const client = new RespClient()
  client.send('WATCH a\r\n')
  client.service.held.shift()?.settle(NOT_DONE)
  expect(await ask(client, 'UNWATCH', 'MULTI', 'EXEC')).toBe('-NOTDONE no leader|+OK|+OK|*0')
})

test('a long KEYS listing waits for another one, and continues when that one fails', async () => {
  const memory = new ClientMemory({ clock: new VirtualClock() })
  const [first, second] = [new RespClient({}, undefined, { memory }), new RespClient({}, undefined, { memory })]
  await ask(second, 'SET a 1')
  for (const client of [first, second]) {
    client.send('KEYS *\r\n')
    expect(client.service.held[0]?.operation).toMatchObject({ limit: 10_000 })
    client.service.held.shift()?.settle({ kind: 'keys', keys: [], next: fromBinaryString('z') })
  }
  expect(second.service.held).toEqual([])
  first.service.held.shift()?.settle(NOT_DONE)
  expect([await ask(first), await ask(second)]).toEqual(['-NOTDONE no leader', '*1|$1|a'])
})

describe('a cursor', () => {
  const [a, b] = [fromBinaryString('a'), fromBinaryString('b')]
  const sixteenMiB = new Uint8Array(16 * 2 ** 20)

  test('is kept if its scan is among the 10,000 most recently used', () => {
    const cursors = new Cursors()
    const [oldest, idle, younger] = [cursors.add(a), cursors.add(a), cursors.add(a)]
    const continued = cursors.add(b, oldest)
    for (let count = 3; count <= 10_000; count++) cursors.add(a)
    expect([continued, idle, younger].map((cursor) => cursors.find(cursor))).toEqual([b, undefined, a])
  })

  test('is forgotten once the keys of all scans exceed 16 MiB', () => {
    const cursors = new Cursors()
    const oldest = cursors.add(a)
    cursors.add(new Uint8Array(16 * 2 ** 20 - 1))
    expect(cursors.find(oldest)).toEqual(a)
    cursors.add(b)
    expect(cursors.find(oldest)).toBeUndefined()
  })

  test('of a scan of many pages counts only its last two keys towards the 16 MiB', () => {
    const cursors = new Cursors()
    const idle = cursors.add(a)
    let cursor = 0
    for (let page = 1; page <= 300; page++) cursor = cursors.add(new Uint8Array(100).fill(page), cursor)
    cursors.add(sixteenMiB.subarray(a.length + 2 * 100))
    expect(cursors.find(idle), 'at the limit').toEqual(a)
    cursors.add(b)
    expect(cursors.find(idle), 'one byte over the limit').toBeUndefined()
    expect(cursors.find(cursor), 'forgetting one scan frees enough').toBeDefined()
  })

  test('evicts as many scans as its key needs, but never its own', () => {
    const cursors = new Cursors()
    const [first, second] = [cursors.add(a), cursors.add(a)]
    const long = cursors.add(sixteenMiB)
    expect([cursors.find(first), cursors.find(second)]).toEqual([undefined, undefined])
    expect(cursors.find(cursors.add(b, long))).toEqual(b)
  })

  test('can be retried after a lost reply, until the scan is two pages further', () => {
    const cursors = new Cursors()
    const [c, first] = [fromBinaryString('c'), cursors.add(a)]
    cursors.add(b, first)
    const second = cursors.add(b, first)
    expect([first, second].map((cursor) => cursors.find(cursor))).toEqual([a, b])
    const third = cursors.add(c, second)
    expect([first, second, third].map((cursor) => cursors.find(cursor))).toEqual([undefined, b, c])
  })

  test('is not mistaken for the previous cursor of its scan if their keys have the same checksum', () => {
    const [one, other] = [fromBinaryString('key:10878'), fromBinaryString('key:50606')]
    expect(new Cursors().add(one), 'the keys collide').toBe(new Cursors().add(other))
    const cursors = new Cursors()
    const first = cursors.add(one)
    expect([first, cursors.add(other, first)].map((cursor) => cursors.find(cursor))).toEqual([one, other])
  })

  test('keeps the shards of its own scan on every page', () => {
    const cursors = new Cursors()
    const [first, other] = [cursors.add(a, 0, [1, 3]), cursors.add(a, 0, [2])]
    const second = cursors.add(b, first, cursors.shardsOf(first))
    expect([second, other].map((cursor) => cursors.shardsOf(cursor))).toEqual([[1, 3], [2]])
  })

  test('of another node is not mistaken for a scan of this node', () => {
    const [here, there] = [new Cursors(), new Cursors()]
    here.add(a)
    expect(here.find(there.add(b))).toBeUndefined()
  })
})

test('every command that takes turns for a key runs exactly once, however many are waiting', () => {
  const turns = new KeyTurns()
  const running: (() => void)[] = []
  const settled: number[] = []
  for (let at = 0; at < 200; at++)
    turns.take('a', {
      run: (settle) => running.push(() => settle({ kind: 'integer', value: at })),
      settle: () => settled.push(at),
    })
  for (const finish of running) finish()
  expect([settled.length, new Set(settled).size]).toEqual([200, 200])
})

test.each([
  ['the copy of a hash', ['HSET a f v'], 'RENAME a b', 1],
  ['the watched keys after a conflict', ['SET a 1', 'WATCH w', 'SET w 1', 'MULTI', 'RENAME a b'], 'EXEC', 2],
])('a RENAME that cannot read %s returns NOTDONE, and keeps its key', async (_, before, line, rounds) => {
  const client = new HashNode().client()
  await ask(client, ...before)
  client.send(`${line}\r\n`)
  for (let round = 0; round < rounds; round++) client.service.settleAll()
  client.service.held.shift()?.settle(PERHAPS_DONE)
  expect(await ask(client, 'EXISTS a', 'EXISTS b')).toBe('-NOTDONE no answer|:1|:0')
})

test.each([
  ...['SCAN 0 COUNT 0', 'SCAN 0 COUNT x', 'SCAN 0 SORT a', 'HSCAN h 0 TYPE hash', 'GETRANGE a 0 x', 'SETRANGE a x y'],
  ...['EXPIRE a 5 GT LT', 'GETEX a EX 5 PERSIST', 'SET a 2 IFNE 3', 'SET a 2 EX 5 KEEPTTL'],
])('%s is an error, and changes nothing', async (line) => {
  const replies = await ask(new HashNode().client(), 'SET a 1', 'HSET h f v', line, 'GET a', 'TTL a')
  expect(replies).toMatch(/^\+OK\|:1\|-ERR [^|]*\|\$1\|1\|:-1$/)
})

test('SCAN with TYPE continues after a page without a match', async () => {
  const client = new HashNode().client()
  const cursor = (await ask(client, 'SET a 1', 'HSET h f v', 'SCAN 0 TYPE hash COUNT 1')).split('|').at(-2)
  expect(await ask(client, `SCAN ${cursor} TYPE hash COUNT 1`)).toBe('*2|$1|0|*1|$1|h')
})

test('a RENAME that must copy accepts a large string, and a hash that a string replaces meanwhile', async () => {
  const client = new HashNode().client()
  await ask(client, 'HSET a f v')
  client.send('RENAME a b\r\n')
  client.service.update({ kind: 'set', key: fromBinaryString('a'), value: new Uint8Array(16_385) }, () => {})
  expect(await ask(client, 'STRLEN b')).toBe('+OK|:16385')
})
