/** The documented limits of `sim.redis`, and its lines in a timeline. */
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { converse } from '../redis-cases.ts'
import { passingRun } from '../single-run.ts'

/** Returns the last reply of a dialogue, and the run's timeline. */
async function play(dialogue: string, protocol = 2) {
  let reply = ''
  const timeline = await passingRun((sim) => {
    expect(sim.redis('cache').url).toBe('redis://cache:6379')
    sim.client('ada', async () => {
      reply = (await converse('cache', 6379, protocol, dialogue)).at(-1)?.split(' → ')[1] ?? ''
    })
  })
  return { reply, timeline }
}

test.each([
  '{double = 1}',
  '{map = {}}',
  '{set = {}}',
  "string.format('%d', 2^63)",
  'cmsgpack.pack(2^63)',
  ...[...'xou'].map((kind) => `string.format('%${kind}', -1)`),
  "tonumber('-1', 16)",
  "tonumber('20000000000002', 16)",
])('a script that returns %s is not supported', async (value) => {
  expect((await play(`lua return ${value}`)).reply).toMatch(/^ERR .* is not supported here$/)
})

test.each([
  ["lua return string.format('%d', 2^63 - 1024)", /^"9223372036854774784"$/],
  ["lua return tonumber('1fffffffffffff', 16)", /^9007199254740991$/],
  ['lua for i = 1, 10100000 do end return 1', /^1$/],
  ['lua for i = 1, 101000000 do end return 1', /Script killed/],
  ["lua return redis.call('blpop', 'jobs', 0)", /not allowed from script/],
  ["lua return redis.call('brpoplpush', 'jobs', 'done', 0)", /not allowed from script/],
  ['set k 1000|incrbyfloat k 0.1', /^"1000.09999999999999998"$/],
  ['hset h f 1000|hincrbyfloat h f 0.1', /^"1000.09999999999999998"$/],
  ['set k 9007199254740993|incrbyfloat k 0.1', /^"9007199254740993.099609375"$/],
  ['set k 0x1.8p3|incrbyfloat k -12.5', /^"-0.5"$/],
  ['set k 1e4932|incrbyfloat k 1e4932', /NaN or Infinity/],
  ['xadd s * a 1', /^"18934560000\d\d-0"$/],
  ['xadd s +1 a 1', /Invalid stream ID/],
  ['lrange l 0 9007199254740993', /^ERR/],
  ['script load (', /^"[\da-f]{40}"$/],
  ['auth ada secret', /^OK$/],
  ...[
    'wait 0 0',
    'object encoding k',
    'dump k',
    'save',
    'client pause 1',
    'client unblock 1',
    'client tracking on',
  ].map((command): [string, RegExp] => [command, /^ERR unknown (?:sub)?command/]),
])('the reply to "%s" matches %s', async (dialogue, expected) => {
  expect((await play(dialogue)).reply).toMatch(expected)
})

test('SPOP and the random numbers of Lua repeat in each run of a seed', async () => {
  const dialogue = "sadd s a b c d e f g h i j k l|lua return {redis.call('spop', 's', 6), math.random(1e6)}"
  const { reply } = await play(dialogue)
  expect(reply).toMatch(/^\W*(?:[a-l]\W+){6}\d+\W*$/)
  expect((await play(dialogue)).reply).toBe(reply)
})

test('a timeline names a script by its first comment or words, and lists its writes without their shared prefix', async () => {
  const source = "redis.call('incr','shop:sold')"
  const { timeline } = await play(
    `lua -- Takes a seat\\nredis.call('del', 'none') redis.call('set', 'shop:seat', 1) redis.call('incr', 'shop:sold')
    script load ${source}|evalsha ${createHash('sha1').update(source).digest('hex')} 0`,
  )
  expect(timeline.slice(2)).toMatchInlineSnapshot(`
    [
      "ada → cache EVAL "Takes a seat" 0",
      "cache the script runs SET …:seat 1; INCR …:sold",
      "cache → ada nil (to EVAL "Takes a seat")",
      "ada → cache SCRIPT load "redis.call('incr','shop:sold')"",
      "cache → ada "e6bcd9cb06bea85091cbeeba05d0a3897875b583" (to SCRIPT load)",
      "ada → cache EVALSHA "redis.call('incr','shop:sold')" 0",
      "cache the script runs INCR shop:sold",
      "cache → ada nil (to EVALSHA "redis.call('incr','shop:sold')")",
    ]
  `)
})

test.each([2, 3])('with RESP%i, only a message to a subscriber begins with "pushes"', async (protocol) => {
  const { timeline } = await play('b: subscribe news|b: psubscribe n*|publish news 1|b: read|b: read', protocol)
  expect(timeline.filter((line) => line.includes('pushes'))).toEqual([
    'cache → ada pushes ["message", "news", "1"]',
    'cache → ada pushes ["pmessage", "n*", "news", "1"]',
  ])
})
