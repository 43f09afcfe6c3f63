/** Tests the size limits of streams. They matter because an error while applying a log entry would crash all nodes. */
import { beforeEach, expect, test } from 'vitest'
import { appendTo } from '#streams-and-shards/stream/operations'
import type { RespClient } from '../../redis/redis-client.ts'
import { StreamingNode } from '../streaming-client.ts'

let node: StreamingNode
let client: RespClient

beforeEach(() => {
  node = new StreamingNode()
  client = node.client()
})

const ask = (line: string) => client.ask(`${line}\r\n`)

/** Counts the one-megabyte entries in a reply. */
const countIn = (reply: string) => reply.split('\r\n$1000000\r\n').length - 1

/** Appends one-megabyte entries directly, because the test client sends RESP byte by byte. */
function fill(count: number): void {
  const key = new TextEncoder().encode('a')
  for (let ms = 1; ms <= count; ms++) {
    node.service.update(appendTo(key, { f: 'x'.repeat(1_000_000) }, { ms, seq: 0 }), () => {})
  }
  node.service.settleAll()
}

test('a reply has at most 4 MiB of entries, and the next call continues after them', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  fill(6)
  await ask('XGROUP CREATE a g 0')
  expect(countIn(await ask('XREAD STREAMS a 0'))).toBe(4)
  expect(countIn(await ask('XREADGROUP GROUP g ada STREAMS a >'))).toBe(4)
  expect(countIn(await ask('XREADGROUP GROUP g ada STREAMS a >'))).toBe(2)
  const claimed = await ask('XAUTOCLAIM a g ben 0 0 COUNT 100')
  expect([countIn(claimed), claimed.split('\r\n')[2]]).toEqual([4, '4-1'])
  expect(await ask('XRANGE a - +')).toBe('-ERR the reply would exceed 4 MiB; request fewer entries with COUNT\r\n')
  expect([...node.service.capture()].length, 'a snapshot includes all entries').toBeGreaterThan(6)
})

test('XREADGROUP on many streams delivers only what fits in a reply, and the next call continues', {
  tags: 'exhaustive',
}, async () => {
  const read = (count: number) => {
    const keys = Array.from({ length: count }, (_, place) => `s${place}`)
    return ask(`XREADGROUP GROUP g ada STREAMS ${[...keys, ...keys.map(() => '>')].join(' ')}`)
  }
  for (let place = 0; place < 9; place++) {
    for (let ms = 1; ms <= 4; ms++) await ask(`XADD s${place} ${ms} f v`)
    await ask(`XGROUP CREATE s${place} g 0`)
  }
  const counts = [await read(9), await read(9), await read(9)].map((reply) => reply.split('\r\nv\r\n').length - 1)
  expect(counts, 'an entry may have 1 MiB, and a reply 32 MiB').toEqual([27, 9, 0])
  expect(await read(29)).toBe('-ERR XREADGROUP accepts at most 28 streams, got 29\r\n')
})

test('no counter exceeds the range that can be encoded', async () => {
  const most = Number.MAX_SAFE_INTEGER
  await ask('XADD a 1 f v')
  await ask('XGROUP CREATE a g 0')
  await ask('XREADGROUP GROUP g ada STREAMS a >')
  await ask(`XCLAIM a g ada 0 1 RETRYCOUNT ${most}`)
  await ask('XCLAIM a g ada 0 1')
  await ask(`XSETID a 5 ENTRIESADDED ${most}`)
  expect(await ask('XADD a 6 f v')).toContain('6-0')
  expect(await ask('XADD a 18446744073709551615-1 f v')).toMatch(/^-ERR each part of an ID must be less than/)
  expect(await ask('XPENDING a g - + 10')).toContain(`:${2 ** 32}\r\n`)
  expect(await ask('XINFO STREAM a')).toContain(`:${most}\r\n`)
  expect([...node.service.capture()].length).toBeGreaterThan(0)
})

test('group and consumer names share a size limit, so that they fit in a snapshot', async () => {
  const name = 'n'.repeat(60_000)
  await ask('XGROUP CREATE a g 0 MKSTREAM')
  const send = (consumer: string) => {
    const words = ['XGROUP', 'CREATECONSUMER', 'a', 'g', consumer]
    return client.ask([`*${words.length}`, ...words.flatMap((each) => [`$${each.length}`, each]), ''].join('\r\n'))
  }
  const replies: string[] = []
  for (let n = 10; n < 30; n++) replies.push(await send(`${name}${n}`))
  expect(replies.filter((each) => each === ':1\r\n')).toHaveLength(17)
  expect(replies.at(-1)).toMatch(/^-ERR the group and consumer names/)
  await ask('XGROUP DESTROY a g')
  await ask('XGROUP CREATE a g 0')
  expect(await send(name), 'deleting a group frees the space of its names').toBe(':1\r\n')
})

test('MULTI queues only a limited number of commands that read entries', async () => {
  const replies = await ask(['MULTI', ...new Array(40).fill('XRANGE a - +'), 'EXEC'].join('\r\n'))
  expect(replies.split('+QUEUED').length - 1).toBe(31)
  expect(replies).toMatch(/-EXECABORT/)
})
