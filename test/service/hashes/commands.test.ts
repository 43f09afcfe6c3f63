/** The hash commands, as a transcript. `integration/against-redis.test.ts` compares far more cases with Redis. */
import { expect, test } from 'vitest'
import { fieldNames, HashNode, hset } from './hash-node.ts'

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
