/** Consumer groups, as transcripts. `integration/against-redis.test.ts` compares far more commands with Redis. */
import { beforeEach, expect, test } from 'vitest'
import { StreamingNode } from './streaming-client.ts'

let node: StreamingNode

/** Returns the reply's strings and numbers, without its structure and the entries' one field. */
async function ask(line: string): Promise<string> {
  const parts = (await node.client().ask(`${line}\r\n`)).split('\r\n')
  return parts.filter((part) => !/^(?:[*$]\d+|f|v|)$/.test(part)).join(' ')
}

async function expectReplies(...transcript: [line: string, reply: string | RegExp][]): Promise<void> {
  for (const [line, reply] of transcript)
    expect(await ask(line), line).toEqual(typeof reply === 'string' ? reply : expect.stringMatching(reply))
}

beforeEach(async () => {
  node = new StreamingNode()
  for (const line of ['XADD s 1 f v', 'XADD s 2 f v', 'XADD s 3 f v', 'XGROUP CREATE s g 0']) await ask(line)
})

test('each entry goes to one consumer, and stays pending until it is acknowledged', () =>
  expectReplies(
    ['XREADGROUP GROUP g ada COUNT 2 STREAMS s >', 's 1-0 2-0'],
    ['XREADGROUP GROUP g ben STREAMS s >', 's 3-0'],
    ['XREADGROUP GROUP g ben STREAMS s >', '*-1'],
    ['XPENDING s g', ':3 1-0 3-0 ada 2 ben 1'],
    ['XREADGROUP GROUP g ada STREAMS s 1', 's 2-0'],
    ['XACK s g 1 1 9', ':1'],
    ['XPENDING s g - + 9 ada', '2-0 ada :0 :2'],
    ['XGROUP DELCONSUMER s g ada', ':1'],
    ['XPENDING s g - + 9', '3-0 ben :0 :1'],
  ))

test('groups are created, rewound and destroyed, and NOACK leaves nothing pending', () =>
  expectReplies(
    ['XGROUP CREATE s g 0', /^-BUSYGROUP/],
    ['XGROUP CREATE none g 0', /^-ERR/],
    ['XGROUP CREATE s late $', '+OK'],
    ['XREADGROUP GROUP late ada STREAMS s >', '*-1'],
    ['XGROUP SETID s late 1', '+OK'],
    ['XREADGROUP GROUP late ada NOACK STREAMS s >', 's 2-0 3-0'],
    ['XREADGROUP GROUP late ada STREAMS s >', '*-1'],
    ['XPENDING s late - + 9', ''],
    ['XINFO GROUPS s', /^name g .* lag :3 name late .* lag :0$/],
    ['XGROUP CREATECONSUMER s late ada', ':0'],
    ['XGROUP DESTROY s late', ':1'],
    ['XREADGROUP GROUP late ada STREAMS s >', /^-NOGROUP/],
  ))

test('only an entry that has been idle for long enough is claimed, and a claim restarts its idle time', async () => {
  await ask('XREADGROUP GROUP g ada STREAMS s >')
  node.service.nowMs = 100
  await expectReplies(
    ['XCLAIM s g ben 101 1', ''],
    ['XAUTOCLAIM s g ben 101 0', '0-0'],
    ['XCLAIM s g ben 100 1', '1-0'],
    ['XCLAIM s g eve 100 1', ''],
    ['XPENDING s g IDLE 50 - + 9', '2-0 ada :100 :1 3-0 ada :100 :1'],
    ['XAUTOCLAIM s g eve 100 0 COUNT 1', '3-0 2-0'],
    ['XDEL s 3', ':1'],
    ['XAUTOCLAIM s g eve 100 3', '0-0 3-0'],
    ['XPENDING s g - + 9', '1-0 ben :0 :2 2-0 eve :0 :2'],
  )
})

test('IDs only rise, and ranges and trimming respect their bounds', () =>
  expectReplies(
    ['XADD s 3 f v', /^-ERR/],
    ['XADD s 3-* f v', '3-1'],
    ['XADD s MAXLEN ~ 4 * f v', '3-2'],
    ['XRANGE s (2 +', /3-0 3-1 3-2$/],
    ['XREVRANGE s (3-2 - COUNT 2', '3-1 3-0'],
    ['XTRIM s MINID 3-1', ':2'],
    ['XTRIM s MAXLEN 0', ':2'],
    ['XADD s 3-2 f v', /^-ERR/],
    ['XSETID s 9', '+OK'],
    ['XADD s * f v', '9-1'],
    ['XADD none NOMKSTREAM * f v', '$-1'],
    ['GET s', /^-WRONGTYPE/],
  ))

test('the options of a claim set the idle time and the delivery count', async () => {
  await ask('XREADGROUP GROUP g ada COUNT 2 STREAMS s >')
  node.service.nowMs = 100
  await expectReplies(
    ['XCLAIM s g ben 0 1 3 JUSTID', '1-0'],
    ['XAUTOCLAIM s g ben 50 0 JUSTID', '0-0 2-0'],
    ['XPENDING s g - + 9', '1-0 ben :0 :1 2-0 ben :0 :1'],
    ['XCLAIM s g eve 0 3 9 FORCE IDLE 40 RETRYCOUNT 7', '3-0'],
    ['XPENDING s g IDLE 40 - + 9', '3-0 eve :40 :7'],
    ['XPENDING s g 2 2 9', '2-0 ben :0 :1'],
    ['XGROUP SETID s g +', '+OK'],
    ['XSETID s 2', /^-ERR/],
    ['XGROUP SETID s g -', '+OK'],
    ['XREADGROUP GROUP g ada COUNT 1 STREAMS s >', 's 1-0'],
  )
})

test.each([
  [4, 8],
  [7, 4],
  [8, 3],
  [28, 1],
  [29, 0],
])('XREADGROUP on %i streams returns %i entries from each', async (count, each) => {
  const keys = Array.from({ length: count }, (_, index) => `k${index}`)
  const lines = [...keys.map((key) => `XGROUP CREATE ${key} g 0 MKSTREAM`), ...Array(8).fill('XADD k0 * f v')]
  await ask(lines.join('\r\n'))
  const reply = await ask(`XREADGROUP GROUP g ada STREAMS ${keys.join(' ')}${' >'.repeat(count)}`)
  expect([reply.startsWith('-ERR'), reply.match(/\d-\d/g)?.length ?? 0]).toEqual([each === 0, each])
})

test('the ID of a deleted entry is never used again', () =>
  expectReplies(['XDEL s 3', ':1'], ['XSETID s 2', /^-ERR/], ['XADD s 3 f v', /^-ERR/]))
