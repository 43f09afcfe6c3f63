/** How the checks read the messages between nodes, whatever their framing. */
import { expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { encodeRecord } from '#minikv/record'
import { showLog, showMessage } from '#minikv-checks/diagnosis/show-nodes'
import { findFrames } from '#minikv-checks/inspection/framing'
import { peerMessages } from '#minikv-checks/inspection/peer-messages'
import type { Entry, Flow } from '#sim/recording'

const VOTE = '{"type":"vote","term":2}'
const textsOf = (bytes: string | Uint8Array) => findFrames(Buffer.from(bytes)).map(({ text }) => text)

test.for([
  ['a record', encodeRecord(JSON.parse(VOTE)), ['{type:vote term:2}']],
  ['lines', `${VOTE}\n${VOTE}\n`, ['{type:vote term:2}', '{type:vote term:2}']],
  ['a prefix that looks like JSON', `\0\0{"${VOTE}`, ['{type:vote term:2}']],
  ['HTTP', 'POST /vote HTTP/1.1\r\nhost: b\r\n\r\n{"term":2}', ['/vote {term:2}']],
  ['an array', '["vote",2,"}"]', ['[vote 2 }]']],
  ['RESP', '*2\r\n$4\r\nVOTE\r\n$1\r\n2\r\n', ['VOTE 2']],
  ['plain text', 'VOTE 2\n', ['VOTE 2']],
  ['binary data', Uint8Array.of(1, 0, 0, 0, 2), ['<5 bytes: 01 00 00 00 02>']],
] as const)('a message in %s is readable', ([, bytes, texts]) => {
  expect(textsOf(bytes)).toEqual(texts)
})

test('keepalives are hidden', () => {
  expect(['.', 'PING\r\n', '{"type":"keepalive"}\n', encodeRecord(null)].flatMap(textsOf)).toEqual([])
})

test('any bytes become short lines without control characters', () => {
  const random = new Random(1)
  const pieces = [
    '{"',
    '"',
    '}',
    '[',
    ']',
    ':',
    ',',
    '\\',
    '\\u001b',
    '\u001b',
    '\n',
    '\0',
    'ÿ',
    '1',
    VOTE,
    '{"a":"\\u009b"}',
  ]
  for (let run = 0; run < 500; run++) {
    const parts = Array.from({ length: random.integer(1, 30) }, () => pieces[random.integer(0, pieces.length)])
    for (const text of textsOf(parts.join(''))) expect(text, JSON.stringify(parts)).toMatch(/^\P{Cc}{0,1700}$/u)
  }
})

test('a message is read with its last byte, and lost if its connection closes first', () => {
  const flow: Flow = { from: 'a', to: 'b', requests: undefined }
  const append = '{"type":"append","from":"a","entries":[{"term":1},{"term":2}],"term":2}'
  const recording: Entry[] = [
    { atMs: 1, kind: 'write', flow, bytes: Uint8Array.of(0, append.length) },
    { atMs: 1, kind: 'write', flow, bytes: Buffer.from(append) },
    { atMs: 2, kind: 'write', flow, bytes: Buffer.from(VOTE) },
    { atMs: 3, kind: 'read', flow, length: append.length },
    { atMs: 4, kind: 'read', flow, length: 5 },
    { atMs: 5, kind: 'close', flow },
  ]
  const messages = peerMessages(recording, ['a', 'b'])
  expect(messages).toMatchObject([
    { sentMs: 1, readMs: 4, isLost: false },
    { sentMs: 2, readMs: undefined, isLost: true },
  ])
  expect(messages.map(showMessage)).toEqual(['append term:2 entries:[1 2]', 'vote term:2'])
})

test('a long log is shown in runs, with a bar after the committed entries', () => {
  const log = [
    { term: 1, lastIndex: 300 },
    { term: 3, lastIndex: 303 },
  ]
  expect(showLog(log, 301)).toBe('1×300 3 | 3 3')
})
