import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Reply } from '#networking/resp/reply'
import { checkProperty } from '../../../harness/property.ts'
import { RespClient } from '../redis-client.ts'
import { encodeCommand, RedisServer, repliesIn } from '../redis-server.ts'

/** Commands, each with its usual number of arguments. */
const commands: Readonly<Record<string, number>> = {
  get: 1,
  set: 2,
  setnx: 2,
  append: 2,
  incr: 1,
  decr: 1,
  incrby: 2,
  decrby: 2,
  del: 2,
  exists: 3,
  ttl: 1,
  pttl: 1,
  PING: 1,
  eCHo: 1,
  foo: 2,
  mget: 3,
  mset: 4,
  msetnx: 4,
  getset: 2,
  getdel: 1,
  getex: 1,
  strlen: 1,
  unlink: 2,
  touch: 2,
  type: 1,
  dbsize: 0,
  persist: 1,
  multi: 0,
  exec: 0,
  discard: 0,
  watch: 2,
  unwatch: 0,
  rename: 2,
  renamenx: 2,
  setrange: 3,
  flushall: 0,
  flushdb: 0,
  time: 0,
}

/** The commands that take a time. */
const timed = ['setex', 'psetex', 'expire', 'pexpire', 'expireat', 'pexpireat']

const keys = ['a', 'b', 'user:1']
const key = fc.constantFrom(...keys)
const argument = fc.oneof(
  key,
  fc.constantFrom('1', '0', '-1', '100000', '9223372036854775807', '-9223372036854775808'),
  fc.constantFrom('01', '+1', ' 1', '1.5', '', '-', '-0', '9223372036854775808'),
)
const value = fc.constantFrom('1', 'a')
const pattern = fc.constantFrom('?', '[a-b]', '[^a]', 'user:[0-9]', '*:*', '\\a', '[b', 'u*1*')
const option = fc.constantFrom(
  ['nx'],
  ['XX'],
  ['EX', '100000'],
  ['px', '100000'],
  ['EX', '0'],
  ['px'],
  ['px', 'x'],
  ['y'],
  ['KEEPTTL'],
  ['GET'],
  ['exat', '9000000000'],
  ['PXAT', '1'],
)
const getexOption = fc.constantFrom(
  [],
  ['PERSIST'],
  ['EX', '100000'],
  ['pxat', '1'],
  ['EX'],
  ['x', '1'],
  ['px', 'x'],
  ['ex', '0'],
)
const expiryOption = fc.constantFrom('NX', 'xx', 'GT', 'lt', 'y')
const offset = fc.constantFrom('0', '1', '5', '-1', 'x', '536870912', '9223372036854775807')
const number = fc.constantFrom('0', '1', '-1', '2', '-2', '100000', '200000', 'x', '9223372036854775807')

/** No key expires during a run with these times. That matters because our clock is frozen, and Redis' is not. */
const time = fc.oneof(
  fc.constantFrom('0', '-1', '-2', '100000', '200000', 'x', '9223372036854775807'),
  fc.constantFrom('9223372036854770000', '-9223372036854770000', '9223372036854775', '9223372036854776'),
)

/** Excludes `EXEC`, for which Redis has a special error for too many arguments. */
const anyLength = Object.keys(commands).filter((name) => name !== 'exec')

const anyCommand = fc.oneof(
  {
    weight: 10,
    arbitrary: fc.constantFrom(...Object.entries(commands)).chain(([name, count]) => withArguments(name, count)),
  },
  { weight: 3, arbitrary: fc.constantFrom(...anyLength).chain((name) => withArguments(name, 0, 5)) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(key, argument, fc.array(option, { maxLength: 3 }))
      .map(([a, b, more]) => ['set', a, b, ...more.flat()]),
  },
  { weight: 1, arbitrary: fc.tuple(key, number, number).map(([a, from, to]) => ['getrange', a, from, to]) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.constantFrom(...timed), key, time, value)
      .map(([name, a, amount, b]) => [name, a, amount, ...(name.includes('setex') ? [b] : [])]),
  },
  {
    weight: 2,
    arbitrary: fc
      .tuple(fc.constantFrom('expire', 'pexpire'), key, time, fc.array(expiryOption, { minLength: 1, maxLength: 2 }))
      .map(([name, a, amount, more]) => [name, a, amount, ...more]),
  },
  { weight: 1, arbitrary: fc.tuple(key, getexOption).map(([a, more]) => ['getex', a, ...more]) },
  // Redis adds in binary floating point. These values have short binary forms, so its sums are exact too.
  {
    weight: 2,
    arbitrary: fc
      .tuple(
        fc.constantFrom('set', 'incrbyfloat'),
        fc.constantFrom('1.5', '-0.25', '3.0e3', '.5', '5.', '0', 'x', '', 'nan'),
      )
      .map(([name, amount]) => [name, 'decimal', amount]),
  },
  { weight: 1, arbitrary: fc.constantFrom('inf', '-INF', '+infinity').map((by) => ['incrbyfloat', 'decimal', by]) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(['x'], ['default', 'x'], ['a', 'x'], ['a', 'b', 'c']).map((a) => ['auth', ...a]),
  },
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom('rename', 'renamenx'), key, key) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('setrange'), key, offset, fc.constantFrom('', '1', 'xyz')) },
  { weight: 1, arbitrary: fc.tuple(fc.constantFrom('flushall', 'flushdb'), fc.constantFrom('ASYNC', 'sync', 'x')) },
  { weight: 1, arbitrary: pattern.map((each) => ['keys', each]) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(['keys', '*'], ['keys', 'user:*'], ['keys', 'c*'], ['keys'], ['keys', '*', '*']),
  },
  { weight: 1, arbitrary: fc.constantFrom(['select', '0'], ['select', 'x'], ['select', '99'], ['select']) },
)

/** Generates a command with `countMin` to `countMax` arguments, of which the first is a key. */
function withArguments(name: string, countMin: number, countMax = countMin): fc.Arbitrary<readonly string[]> {
  const args = fc.array(argument, { minLength: countMin, maxLength: countMax })
  return fc.tuple(key, args).map(([first, all]) => [name, ...all.map((each, index) => (index === 0 ? first : each))])
}

/** Normalizes a reply, so that it depends neither on the time nor on the order of Redis' keys. */
function comparable([name]: readonly string[], reply: Reply | undefined): Reply | undefined {
  if (reply?.kind === 'integer' && /ttl/.test(name ?? '') && reply.value > 0) return { kind: 'integer', value: 1 }
  if (reply?.kind !== 'array') return reply
  const isDigits = (item: Reply) => item.kind === 'bytes' && /^\d+$/.test(String.fromCharCode(...item.bytes))
  if (name === 'time' && reply.items.every(isDigits)) return { kind: 'integer', value: reply.items.length }
  const inText = (item: Reply) => (item.kind === 'bytes' ? String.fromCharCode(...item.bytes) : '')
  return { kind: 'array', items: reply.items.toSorted((left, right) => (inText(left) < inText(right) ? -1 : 1)) }
}

/** Redis counts an expired key until a command accesses it, so `DBSIZE` is preceded by a `TOUCH` of all keys. */
function countable(args: readonly string[]): readonly (readonly string[])[] {
  return args[0] === 'dbsize' ? [['touch', ...keys], args] : [args]
}

/**
 * Drops what the handbook lists as unsupported inside `MULTI`: the flushes, and commands that may read a key that the
 * transaction has written. It also drops `TIME` there, whose reply `comparable` would not find.
 */
function withoutDifferences(all: readonly (readonly string[])[]): readonly (readonly string[])[] {
  let queued: number | undefined
  return all.filter(([name = '', ...args]) => {
    const isDropped = /^flush|^time$/.test(name) || (/^rename|^setrange$/.test(name) && queued !== 0)
    if (queued !== undefined && isDropped) return false
    if (queued !== undefined) queued += 1
    if (args.length === 0 && name === 'multi') queued ??= 0
    if (args.length === 0 && (name === 'exec' || name === 'discard')) queued = undefined
    return true
  })
}

test('for any sequence of commands, the service returns the same replies as redis-server', async (context) => {
  const redis = await RedisServer.start()
  if (redis === undefined)
    return context.skip('redis-server is not on the PATH, so nothing was compared: install redis-server')
  try {
    await checkProperty(
      fc.tuple(fc.constantFrom('2', '3'), fc.array(anyCommand, { maxLength: 40 })),
      150,
      async ([version, generated], log) => {
        const all = [['hello', version], ...withoutDifferences(generated).flatMap(countable)]
        const text = all.map(encodeCommand).join('')
        const expected = (
          await redis.ask(encodeCommand(['reset']) + encodeCommand(['flushall']) + text, all.length + 2)
        ).slice(2)
        const client = new RespClient()
        client.service.nowMs = 1_700_000_000_000 // in 2023, so some absolute times are in the past
        const replies = repliesIn(await client.ask(text))
        for (const [index, args] of all.entries()) {
          log.record(args.join(' '))
          if (index === 0) continue // HELLO describes the server, so the replies differ
          expect(comparable(args, replies[index])).toEqual(comparable(args, expected[index]))
        }
      },
    )
  } finally {
    await redis.stop()
  }
})
