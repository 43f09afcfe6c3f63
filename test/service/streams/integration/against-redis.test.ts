/** Compares the service's replies to stream commands with those of `redis-server`. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Reply } from '#networking/resp/reply'
import { checkProperty } from '../../../harness/property.ts'
import { encodeCommand, RedisServer, repliesIn } from '../../redis/redis-server.ts'
import { StreamingNode } from '../streaming-client.ts'

const key = fc.constantFrom('a', 'b', 'text')
const group = fc.constantFrom('g', 'h')
const consumer = fc.constantFrom('ada', 'ben')
/** Small IDs, so that commands hit the same entries. None is generated from the time, because the clocks differ. */
const id = fc.constantFrom('0', '0-1', '0-0', '1', '1-0', '1-1', '2', '2-5', '3-0', '4', '5-1', '7', '9-9')
const wrongId = fc.constantFrom('x', '1-', '-1', '1-x', '', '-', '+')
const anyId = fc.oneof({ weight: 12, arbitrary: id }, { weight: 1, arbitrary: wrongId })
const newId = fc.oneof(
  { weight: 8, arbitrary: id },
  { weight: 3, arbitrary: fc.constantFrom('1-*', '3-*', '8-*', '10-*') },
)
const end = fc.oneof(id, fc.constantFrom('-', '+', '(1', '(2-5', '(0', '(x'))
const count = fc.constantFrom(
  [],
  ['COUNT', '1'],
  ['count', '2'],
  ['COUNT', '0'],
  ['COUNT', '-1'],
  ['COUNT', 'x'],
  ['COUNT'],
)
const trim = fc.constantFrom(
  ['MAXLEN', '2'],
  ['maxlen', '=', '1'],
  ['MAXLEN', '0'],
  ['MAXLEN', '-1'],
  ['MINID', '2'],
  ['MINID', '=', '3-0'],
  ['MAXLEN', '2', 'LIMIT', '1'],
  ['MAXLEN', '1', 'MINID', '1'],
  ['LIMIT', '5'],
  ['MAXLEN'],
)
const claimOption = fc.constantFrom(['JUSTID'], ['FORCE'], ['RETRYCOUNT', '7'], ['LASTID', '3-0'], ['x'], ['IDLE', 'x'])

type Words = fc.Arbitrary<readonly string[]>

function words(...parts: readonly (string | fc.Arbitrary<string | readonly string[]>)[]): Words {
  return fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.flat())
}

const some = (each: fc.Arbitrary<string>) => fc.array(each, { minLength: 1, maxLength: 3 })

const anyCommand = fc.oneof(
  { weight: 14, arbitrary: words('xadd', key, newId, 'field', fc.constantFrom('1', 'two', '')) },
  { weight: 2, arbitrary: words('xadd', key, trim, newId, 'field', 'x') },
  { weight: 1, arbitrary: words('xadd', key, 'NOMKSTREAM', newId, 'field', 'x', fc.constantFrom([], ['odd'])) },
  { weight: 2, arbitrary: words('xtrim', key, trim) },
  { weight: 2, arbitrary: words('xdel', key, some(id)) },
  { weight: 2, arbitrary: words('xlen', key) },
  { weight: 3, arbitrary: words(fc.constantFrom('xrange', 'xrevrange'), key, end, end, count) },
  { weight: 3, arbitrary: words('xread', count, 'streams', key, anyId) },
  { weight: 1, arbitrary: words('xread', 'streams', key, key, anyId, fc.constantFrom('$', '0')) },
  {
    weight: 4,
    arbitrary: words(
      'xgroup',
      'create',
      key,
      group,
      fc.constantFrom('0', '$', '2', '-'),
      fc.constantFrom([], ['MKSTREAM']),
    ),
  },
  {
    weight: 1,
    arbitrary: words('xgroup', fc.constantFrom('setid', 'SETID'), key, group, fc.constantFrom('0', '$', '2', '-')),
  },
  { weight: 1, arbitrary: words('xgroup', 'destroy', key, group) },
  { weight: 1, arbitrary: words('xgroup', fc.constantFrom('createconsumer', 'delconsumer'), key, group, consumer) },
  { weight: 8, arbitrary: words('xreadgroup', 'group', group, consumer, count, 'streams', key, '>') },
  { weight: 2, arbitrary: words('xreadgroup', 'group', group, consumer, 'streams', key, id) },
  { weight: 1, arbitrary: words('xreadgroup', 'group', group, consumer, 'noack', 'streams', key, '>') },
  { weight: 3, arbitrary: words('xack', key, group, some(id)) },
  { weight: 2, arbitrary: words('xpending', key, group) },
  {
    weight: 2,
    arbitrary: words(
      'xpending',
      key,
      group,
      end,
      end,
      fc.constantFrom('10', '1', '0', 'x'),
      fc.constantFrom([], ['ada']),
    ),
  },
  { weight: 3, arbitrary: words('xclaim', key, group, consumer, fc.constantFrom('0', '100000', 'x'), some(id)) },
  { weight: 2, arbitrary: words('xclaim', key, group, consumer, '0', some(id), claimOption) },
  {
    weight: 3,
    arbitrary: words(
      'xautoclaim',
      key,
      group,
      consumer,
      fc.constantFrom('0', '100000'),
      end,
      count,
      fc.constantFrom([], ['JUSTID']),
    ),
  },
  { weight: 1, arbitrary: words('xsetid', key, id) },
  { weight: 2, arbitrary: words('xinfo', 'stream', key) },
  { weight: 2, arbitrary: words('xinfo', 'groups', key) },
  { weight: 1, arbitrary: words('xinfo', 'consumers', key, group) },
  { weight: 1, arbitrary: words('del', fc.constantFrom('a', 'b')) },
  { weight: 1, arbitrary: words(fc.constantFrom('type', 'get', 'getdel', 'incr', 'strlen', 'exists', 'persist'), key) },
  { weight: 1, arbitrary: words('set', 'b', 'x', fc.constantFrom([], ['GET'], ['NX', 'GET'])) },
  { weight: 1, arbitrary: words('mget', 'a', 'text') },
  { weight: 1, arbitrary: words(fc.constantFrom('multi', 'exec')) },
)

/** Creates all consumers up front: Redis 7.0 creates one on its first delivery, later releases on its first read. */
function withConsumers(asked: readonly string[]): readonly (readonly string[])[] {
  const [name, what = '', key = '', group = ''] = asked
  if (name !== 'xgroup' || !/^(?:create|delconsumer)$/.test(what)) return [asked]
  return [asked, ...['ada', 'ben'].map((each) => ['xgroup', 'createconsumer', key, group, each])]
}

type Plain = string | readonly Plain[]

/** Fields that hold times or differ on purpose, as the commands page describes. */
const OWN = /^(?:radix-tree-keys|radix-tree-nodes|entries-read|lag|idle|inactive)$/

/** An error that later Redis releases return, but Redis 7.0 does not. */
const STRICTER = 'ERR The ID specified in XSETID is smaller than current max_deleted_entry_id'

const ABOUT_KEY = /^(?:NOGROUP|WRONGTYPE|ERR no such key|ERR The XGROUP subcommand requires)/

/** Accepts either error for a command with two faults, because Redis checks some keys before the arguments. */
function withoutOrder(own: Plain, other: Plain): Plain {
  if (typeof own === 'string')
    return typeof other === 'string' && ABOUT_KEY.test(other) && /^[A-Z]+ /.test(own) ? other : own
  return typeof other === 'string' ? own : own.map((each, place) => withoutOrder(each, other[place] ?? ''))
}

function plain(reply: Reply | undefined): Plain {
  switch (reply?.kind) {
    case 'array': {
      const items = reply.items.map(plain)
      return items.filter((each, place) => {
        const name = place % 2 === 0 ? each : items[place - 1]
        return typeof name !== 'string' || !OWN.test(name)
      })
    }
    case 'map':
      return reply.entries
        .map(([name, value]) => [plain(name), plain(value)])
        .filter(([name]) => !OWN.test(String(name)))
    case 'bytes':
      return String.fromCharCode(...reply.bytes)
    case 'error':
      return `${reply.code} ${reply.text}`
    case 'null':
      return 'nothing'
    default:
      return JSON.stringify(reply, (_, value) => (typeof value === 'bigint' ? Number(value) : value))
  }
}

test('the service replies to random stream commands as redis-server does', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async (context) => {
  const redis = await RedisServer.start()
  if (redis === undefined)
    return context.skip('redis-server is not on the PATH, so nothing was compared: install redis-server')
  try {
    await checkProperty(
      fc.tuple(fc.constantFrom('2', '3'), fc.array(anyCommand, { maxLength: 50, size: 'max' })),
      150,
      async ([version, asked], story) => {
        const all = [['hello', version], ['set', 'text', 'x'], ...asked.flatMap(withConsumers)]
        const text = all.map(encodeCommand).join('')
        const expected = (
          await redis.ask(encodeCommand(['reset']) + encodeCommand(['flushall']) + text, all.length + 2)
        ).slice(2)
        const client = new StreamingNode().client()
        client.service.nowMs = 1_700_000_000_000
        const replies = repliesIn(await client.ask(text))
        for (const [index, each] of all.entries()) {
          story.record(each.join(' '))
          const [own, other] = [plain(replies[index]), plain(expected[index])]
          if (own === STRICTER) return // the two streams differ from here on
          if (index > 0) expect(withoutOrder(own, other)).toEqual(other)
        }
      },
    )
  } finally {
    await redis.stop()
  }
})

test('XGROUP SETID moves a group to the start with - and past the end with +', async () => {
  const client = new StreamingNode().client()
  const read = 'XREADGROUP GROUP g ada STREAMS a >\r\n'
  await client.ask('XADD a 1-1 seat 12\r\nXGROUP CREATE a g $\r\n')
  expect(await client.ask(`XGROUP SETID a g -\r\n${read}`)).toMatch(/^\+OK\r\n.*1-1/s)
  await client.ask('XADD a 2-1 seat 13\r\n')
  expect(await client.ask(`XGROUP SETID a g +\r\n${read}`)).toBe('+OK\r\n*-1\r\n')
})
