/** Consumer groups, as transcripts. `integration/against-redis.test.ts` compares far more commands with Redis. */

import { beforeEach, expect, test } from 'vitest'
import { entriesAfter, entriesIn } from '#streams-and-shards/stream/operations'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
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
  [5, 5],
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

test('reads respect their bounds and counts, and a missing stream is empty', () =>
  expectReplies(
    ['XLEN s', ':3'],
    ['XRANGE s - + COUNT 2', '1-0 2-0'],
    ['XRANGE s (1-0 (3-0', '2-0'],
    ['XREVRANGE s + 2', '3-0 2-0'],
    ['XADD s 3-1 f v', '3-1'],
    ['XRANGE s 3 3', '3-0 3-1'],
    ['XREAD COUNT 2 STREAMS none s 0 1', 's 2-0 3-0'],
    ['XREAD STREAMS s $', '*-1'],
    ['XRANGE none - +', ''],
    [
      'XLEN none\r\nXDEL none 1\r\nXTRIM none MAXLEN 0\r\nXACK none g 1\r\nXACK s none 1\r\nEXISTS none',
      ':0 :0 :0 :0 :0 :0',
    ],
    ['XPENDING s none', /^-NOGROUP/],
    ['XPENDING s none - + 9', /^-NOGROUP/],
    ['XINFO CONSUMERS s none', /^-NOGROUP/],
    ['XINFO STREAM none', '-ERR no such key'],
  ))

test('XADD stamps an entry with the time, and trims exactly', () => {
  node.service.nowMs = 70
  return expectReplies(
    ['XADD s 2-* f v', /^-ERR/],
    ['XADD s NOMKSTREAM MINID 2 5-* f v', '5-0'],
    ['XRANGE s - +', '2-0 3-0 5-0'],
    ['XADD s MAXLEN ~ 2 * f v', '70-0'],
    ['XRANGE s - +', '5-0 70-0'],
    ['XDEL s 5 6 70', ':2'],
    ['XADD s * f v f', /^-ERR wrong number/],
  )
})

test('each part of an ID is less than 9,007,199,254,740,991', () =>
  expectReplies(
    ['XADD s 9007199254740991-0 f v', /^-ERR each part/],
    ['XADD s 9-9007199254740991 f v', /^-ERR each part/],
    ['XADD s 18446744073709551615-* f v', /^-ERR each part/],
    ['XADD s 9007199254740990-9007199254740990 f v', '9007199254740990-9007199254740990'],
  ))

test('no counter exceeds the range that can be encoded', async () => {
  const most = Number.MAX_SAFE_INTEGER
  await expectReplies(
    [`XCLAIM s g ada 0 1 FORCE RETRYCOUNT ${most}`, '1-0'],
    ['XCLAIM s g ada 0 1', '1-0'],
    ['XPENDING s g - + 9', `1-0 ada :0 :${2 ** 32}`],
    [`XSETID s 5 ENTRIESADDED ${most}`, '+OK'],
    ['XADD s 6 f v', '6-0'],
    ['XINFO STREAM s', new RegExp(` entries-added :${most} `)],
  )
  expect([...node.service.capture()].length).toBeGreaterThan(0)
})

test('XGROUP ignores ENTRIESREAD, and moves a group to the last or the greatest ID', () =>
  expectReplies(
    ['XGROUP CREATE t g 0 ENTRIESREAD 7 MKSTREAM', '+OK'],
    ['XGROUP SETID s g $ ENTRIESREAD 7', '+OK'],
    ['XGROUP CREATECONSUMER s g ada', ':1'],
    ['XINFO GROUPS s', 'name g consumers :1 pending :0 last-delivered-id 3-0 entries-read :3 lag :0'],
    ['XGROUP SETID s g +', '+OK'],
    ['XGROUP DELCONSUMER s g ada', ':0'],
    ['XINFO GROUPS s', /consumers :0 .* 9007199254740991-9007199254740991 /],
    ['XGROUP DESTROY s none', ':0'],
    ['XGROUP HELP', /^\+XGROUP <subcommand>/],
  ))

test('XINFO describes a stream, its groups and their consumers', async () => {
  await ask('XADD s 4 f v\r\nXREADGROUP GROUP g ada COUNT 2 STREAMS s >\r\nXTRIM s MAXLEN 3')
  node.service.nowMs = 100
  await expectReplies(
    ['XDEL s 3', ':1'],
    ['XINFO STREAM s', /^length :2 .* last-generated-id 4-0 max-deleted-entry-id 3-0 entries-added :4 /],
    ['XINFO STREAM s', / recorded-first-entry-id 2-0 groups :1 first-entry 2-0 last-entry 4-0$/],
    [
      'XINFO STREAM s FULL',
      / entries 2-0 4-0 groups name g .* pel-count :2 pending 1-0 ada :0 :1 2-0 ada :0 :1 consumers/,
    ],
    ['XINFO STREAM s FULL COUNT 1', / entries 2-0 groups .* consumers name ada .* pel-count :2 pending 1-0 :0 :1$/],
    ['XINFO STREAM s FULL COUNT 0', / entries 2-0 4-0 groups /],
    ['XINFO GROUPS s', 'name g consumers :1 pending :2 last-delivered-id 2-0 entries-read :3 lag :1'],
    ['XINFO CONSUMERS s g', 'name ada pending :2 idle :100 inactive :100'],
    ['XINFO HELP', /^\+XINFO <subcommand>/],
    ['XPENDING s g - + 1', '1-0 ada :100 :1'],
    ['XREADGROUP GROUP g ada COUNT 1 STREAMS s 0', 's 1-0 *-1'],
  )
})

test('generic commands treat a stream as one key, and string commands reject it', () =>
  expectReplies(
    ['TYPE s\r\nEXISTS s\r\nKEYS *\r\nSCAN 0 TYPE stream', '+stream :1 s 0 s'],
    ['EXPIRE s 5\r\nXADD s 4 f v\r\nTTL s', ':1 4-0 :5'],
    ...['INCR s', 'APPEND s x', 'STRLEN s', 'GETRANGE s 0 1', 'GETEX s'].map((line): [string, RegExp] => [
      line,
      /^-WRONGTYPE/,
    ]),
    ['DEL s\r\nXLEN s', ':1 :0'],
  ))

test('a RENAME that would have to copy a stream changes nothing', () =>
  expectReplies(['RENAME s t', /^-ERR cannot rename this stream/], ['KEYS *', 's']))

test.each([
  'XRANGE s - +',
  'XREVRANGE s + -',
  'XREAD STREAMS s 0',
  'XREADGROUP GROUP g ada STREAMS s >',
  'XPENDING s g',
  'XCLAIM s g ada 0 1',
  'XAUTOCLAIM s g ada 0 0',
  'XINFO STREAM s',
])('a transaction can hold %s 31 times', (line) =>
  expectReplies([`MULTI\r\n${`${line}\r\n`.repeat(32)}EXEC`, /^\+OK(?: \+QUEUED){31} -ERR .* -EXECABORT/]),
)

test('inside MULTI, a read with BLOCK returns the entries that exist', () =>
  expectReplies(['MULTI\r\nXREAD BLOCK 0 STREAMS s 2\r\nEXEC', '+OK +QUEUED s 3-0']))

test('entriesIn reports whether entries after an ID were trimmed', async () => {
  await ask('XTRIM s MAXLEN 1')
  const found: unknown[] = []
  for (const ms of [1, 2])
    node.service.query(entriesAfter(fromText('s'), { ms, seq: 0 }, 9), (outcome) => found.push(entriesIn(outcome)))
  node.service.settleAll()
  expect(found).toMatchObject([true, false].map((isTrimmed) => ({ isTrimmed, entries: [{ fields: { f: 'v' } }] })))
})

test.each([
  ...[
    'XADD t 0-0 f v',
    'XADD s x f v',
    'XDEL s 1 x',
    'XTRIM s MAXLEN -1',
    'XTRIM s MAXLEN x',
    'XTRIM s MAXLEN 1 MINID 3',
  ],
  ...['XRANGE s - + LIMIT 1', 'XREAD STREAMS s t 0', 'XREAD BLOCK -1 STREAMS s 0', 'XREAD NOACK STREAMS s 0'],
  ...['XGROUP SETID t g 0', 'XGROUP CREATE s h -', 'XAUTOCLAIM s g ada 0 0 COUNT 0', 'XSETID t 1'],
])('%s is an error, and changes no entry', (line) => expectReplies([line, /^-ERR/], ['XLEN s\r\nDBSIZE', ':3 :1']))

test('the rarer options of the commands work as in Redis', () => {
  node.service.nowMs = 100
  return expectReplies(
    ['XREAD COUNT 0 STREAMS s 1', 's 2-0 3-0'],
    ['XCLAIM s g ada 0 1 FORCE TIME 70 LASTID 2', '1-0'],
    ['XPENDING s g - + 9', /^1-0 ada :30 /],
    ['XREADGROUP GROUP g ada STREAMS s >', 's 3-0'],
    ['XAUTOCLAIM s g ben 0 2', '0-0 3-0'],
    ['XTRIM s MAXLEN = 3', ':0'],
    ['XTRIM s MAXLEN ~ 0 LIMIT 1', ':1'],
    ['XSETID s 9 ENTRIESADDED 7 MAXDELETEDID 8', '+OK'],
    ['XINFO STREAM s', / max-deleted-entry-id 8-0 entries-added :7 /],
    ['HELLO 3\r\nXREAD STREAMS s 2\r\nXREADGROUP GROUP g ben STREAMS s 0', / %1 s 3-0 %1 s 3-0$/],
  )
})

test('in a long stream, the lag and the pending entries stay exact when a group is rewound', async () => {
  await ask(Array.from({ length: 297 }, (_, at) => `XADD s ${at + 4} f v`).join('\r\n'))
  await expectReplies(
    ['XGROUP SETID s g 1\r\nXREADGROUP GROUP g ada COUNT 289 STREAMS s >', / 290-0$/],
    ['XINFO GROUPS s', / pending :289 .* lag :10$/],
    ['XGROUP SETID s g 0\r\nXREADGROUP GROUP g ben COUNT 1 STREAMS s >', '+OK s 1-0'],
    ['XPENDING s g', ':290 1-0 290-0 ada 289 ben 1'],
    ['XINFO STREAM s FULL', / 9-0 10-0 groups /],
    ['XAUTOCLAIM s g ben 0 0', /^101-0 1-0 .* 100-0$/],
    ['XGROUP DELCONSUMER s g ben', ':100'],
    ['XPENDING s g', ':190 101-0 290-0 ada 190'],
  )
})
