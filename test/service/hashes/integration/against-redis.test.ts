/** Compares the replies to hash commands with those of `redis-server`. */
import * as fc from 'fast-check'
import { expect, onTestFinished, type TestContext, test } from 'vitest'
import type { Reply } from '#networking/resp/reply'
import { checkProperty } from '../../../harness/property.ts'
import { encodeCommand, RedisServer, repliesIn } from '../../redis/redis-server.ts'
import { commands, HashNode } from '../hash-node.ts'

const key = fc.constantFrom('a', 'a', 'a', 'b', 'text')
const field = fc.constantFrom('x', 'y', 'xy', '', '7', '__proto__', '\x00\xff\r\n', '\xc3\xa9')
const LIMITS = ['9223372036854775807', '-9223372036854775808', '9223372036854775808']
const value = fc.constantFrom('0', '1', '-5', '01', '+1', '-0', ' 1', '1.5', '', '\xff\x00\r\n', ...LIMITS)
const cursor = fc.constantFrom('0', '0', '0', '17', '-1', '+1', '', ' 0', 'x', '18446744073709551615', '9'.repeat(20))
const scanOption = fc.constantFrom(
  ...['MATCH x*', 'match ?', 'MATCH *', 'MATCH', 'COUNT 1', 'COUNT 0', 'COUNT x', 'TYPE hash'].map((each) =>
    each.split(' '),
  ),
)

function words(...parts: readonly (string | fc.Arbitrary<string | readonly string[]>)[]): fc.Arbitrary<string[]> {
  return fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.flat())
}

function repeated(each: fc.Arbitrary<string | readonly string[]>, minLength = 1): fc.Arbitrary<string[]> {
  return fc.array(each, { minLength, maxLength: 3 }).map((all) => all.flat())
}

const anyCommand = fc.oneof(
  { weight: 6, arbitrary: words('hset', key, repeated(words(field, value))) },
  { weight: 2, arbitrary: words('hsetnx', key, field, value) },
  { weight: 5, arbitrary: words('hincrby', key, field, value) },
  { weight: 4, arbitrary: words('hdel', key, repeated(field)) },
  { weight: 3, arbitrary: words(fc.constantFrom('hget', 'hexists'), key, field) },
  { weight: 2, arbitrary: words('hmget', key, repeated(field)) },
  { weight: 5, arbitrary: words(fc.constantFrom('hgetall', 'hkeys', 'hvals', 'hlen'), key) },
  { weight: 4, arbitrary: words('hscan', key, cursor, repeated(scanOption, 0)) },
  { weight: 2, arbitrary: words(fc.constantFrom(...Object.keys(commands.handlers)), key, repeated(field, 0)) },
  { weight: 3, arbitrary: words(fc.constantFrom('type', 'get', 'getdel', 'incr', 'strlen', 'exists', 'persist'), key) },
  { weight: 1, arbitrary: words('expire', key, '1000', 'NX') },
  { weight: 1, arbitrary: words('del', fc.constantFrom('a', 'b')) },
  { weight: 1, arbitrary: words('set', 'b', 'x', fc.constantFrom([], ['GET'])) },
  { weight: 1, arbitrary: words('mget', 'a', 'text') },
  { weight: 1, arbitrary: words(fc.constantFrom('multi', 'exec')) },
)

async function startRedis(context: TestContext): Promise<RedisServer> {
  const redis = await RedisServer.start()
  if (redis === undefined)
    return context.skip('redis-server is not on the PATH, so nothing was compared: install redis-server')
  onTestFinished(() => redis.stop())
  return redis
}

test('RENAME, RENAMENX, SETRANGE and FLUSHALL treat hashes and TTLs as redis-server does', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async (context) => {
  const redis = await startRedis(context)
  const command = fc.oneof(
    { weight: 3, arbitrary: words('hset', key, repeated(words(field, value))) },
    { weight: 4, arbitrary: words(fc.constantFrom('rename', 'renamenx'), key, key) },
    { weight: 2, arbitrary: words('setrange', key, fc.constantFrom('0', '3'), value) },
    { weight: 1, arbitrary: words('pexpireat', key, fc.constantFrom('9000000000000', '9000000000001')) },
    { weight: 1, arbitrary: words(fc.constantFrom('flushall', 'dbsize')) },
  )
  const state = ['a', 'b', 'text'].flatMap((each) => ['hgetall', 'get', 'pexpiretime'].map((name) => [name, each]))
  await checkProperty(fc.array(command, { maxLength: 12, size: 'max' }), 100, async (asked, story) => {
    const all = [['flushall'], ['set', 'text', 'x'], ...asked.flatMap((each) => [each, ...state])]
    const text = all.map(encodeCommand).join('')
    for (const each of asked) story.record(JSON.stringify(each))
    expect(repliesIn(await new HashNode().client().ask(text))).toEqual(await redis.ask(text, all.length))
  })
})

test('hash commands return the same replies as redis-server, in RESP2 and RESP3', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async (context) => {
  const redis = await startRedis(context)
  const sessions = fc.tuple(fc.constantFrom('2', '3'), fc.array(anyCommand, { maxLength: 60, size: 'max' }))
  await checkProperty(sessions, 300, async ([version, asked], story) => {
    const all = [['hello', version], ['set', 'text', 'x'], ...asked]
    const text = all.map(encodeCommand).join('')
    const expected = (
      await redis.ask(encodeCommand(['reset']) + encodeCommand(['flushall']) + text, all.length + 2)
    ).slice(2)
    const replies = repliesIn(await new HashNode().client().ask(text))
    for (const [index, command] of all.entries()) {
      story.record(JSON.stringify(command))
      if (index > 0) expect(replies[index]).toEqual(expected[index])
    }
  })
})

/** Removes the command tips, which this service does not report. */
function withoutTips([reply]: readonly Reply[]): readonly Reply[] {
  const [info] = reply?.kind === 'array' ? reply.items : []
  return info?.kind === 'array' ? info.items.toSpliced(7, 1) : expect.fail('COMMAND INFO does not know the command')
}

test('COMMAND INFO and COMMAND GETKEYS describe the hash commands as redis-server does', async (context) => {
  const redis = await startRedis(context)
  const client = new HashNode().client()
  for (const name of Object.keys(commands.handlers)) {
    const info = `COMMAND INFO ${name}\r\n`
    expect(withoutTips(repliesIn(await client.ask(info))), name).toEqual(withoutTips(await redis.ask(info, 1)))
    for (const rest of ['a', 'a 0', 'a 0 1', 'a 0 1 2 3']) {
      const getKeys = `COMMAND GETKEYS ${name} ${rest}\r\n`
      expect(repliesIn(await client.ask(getKeys)), getKeys).toEqual(await redis.ask(getKeys, 1))
    }
  }
})
